// SPDX-License-Identifier: GPL-2.0-or-later
/* ext4 on a loop device on one FUSE file, which vnoded serves. */
#include "runner.h"

#include <endian.h>
#include <fcntl.h>
#include <fts.h>
#include <stdio.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include <vnode/volume/volume.h>

#include "loop.h"

/* Names in a private tmpfs at the program's directory, which the volume covers in the end. */
#define DEVICE_FILE "xos-volume"
#define ROOT	    "root"
#define DATA	    ROOT "/" LOOP_DATA_DIR

/* Positions of superblock fields on the device. */
#define EXT4_BLOCKS_AT	  (1024 + 0x04)
#define EXT4_STATE_AT	  (1024 + 0x3a)
#define EXT4_STATE_ERRORS 2
#define E2FSCK_CORRECTED  3

static void enter_mount_point(const struct job *j)
{
	if (access(j->data, F_OK))
		loop_tool((const char *[]){ "mkdir", "-p", j->data, NULL });
	if (mount("tmpfs", j->data, "tmpfs", MS_NOSUID | MS_NODEV, "mode=700") || chdir(j->data) ||
	    mknod(DEVICE_FILE, S_IFREG | 0600, 0) || mkdir(ROOT, 0700))
		job_die(j, "cannot use %s as a mount point: %m", j->data);
}

static int attach_device(const struct job *j, char *path)
{
	int fuse = open("/dev/fuse", O_RDWR | O_CLOEXEC | O_NONBLOCK), file, loop;
	char options[96];

	snprintf(options, sizeof(options), "fd=%d,rootmode=%o,user_id=0,group_id=0,allow_other",
		 fuse, S_IFREG);
	if (fuse < 0 || mount("xos", DEVICE_FILE, "fuse", MS_NOSUID | MS_NODEV, options))
		job_die(j, "cannot use /dev/fuse: %m; load the module fuse");
	/* vnoded must have the only descriptor: its death then fails all I/O instead of blocking it. */
	job_pass(j, WIRE_RUN_ROLE_DEVICE, fuse);
	file = open(DEVICE_FILE, O_RDWR | O_DIRECT | O_CLOEXEC);
	/* The loop driver uses the cached size, which lseek() fetches. */
	loop = file < 0 || lseek(file, 0, SEEK_END) < 0 ? -1 : loop_attach(file, true, path);
	if (loop < 0)
		job_die(j, "cannot set up a loop device: %m");
	close(file);
	return loop;
}

/* An interrupted resize2fs leaves the error flag set, so the next start checks and repeats it. */
static void check_and_grow(const struct job *j, int loop, const char *path)
{
	uint32_t blocks;
	uint16_t state;
	int status;

	if (pread(loop, &blocks, sizeof(blocks), EXT4_BLOCKS_AT) != sizeof(blocks) ||
	    pread(loop, &state, sizeof(state), EXT4_STATE_AT) != sizeof(state))
		job_die(j, "cannot read the volume: %m");
	if (!(le16toh(state) & EXT4_STATE_ERRORS) &&
	    le32toh(blocks) >= lseek(loop, 0, SEEK_END) / VOLUME_BLOCK)
		return;
	status = loop_tool((const char *[]){ "e2fsck", "-fy", path, NULL });
	if (status > E2FSCK_CORRECTED)
		job_die(j, "e2fsck failed on the volume with status %d", status);
	if (loop_tool((const char *[]){ "resize2fs", "-f", path, NULL }))
		fputs("xos-runner: resize2fs failed; the file system keeps its size\n", stderr);
}

/* The account may have other IDs here. The top directory changes last, and so marks completion. */
static void take_ownership(const struct job *j)
{
	const FTSENT *e;
	struct stat top;
	FTS *tree;

	if (lstat(DATA, &top) || !S_ISDIR(top.st_mode))
		job_die(j, "the volume has no directory '" LOOP_DATA_DIR "'; restore a backup");
	if (top.st_uid == j->uid && top.st_gid == j->gid)
		return;
	tree = fts_open((char *[]){ DATA, NULL }, FTS_PHYSICAL, NULL);
	if (!tree)
		job_die(j, "cannot read the volume: %m");
	while ((e = fts_read(tree))) {
		if (e->fts_info != FTS_D && lchown(e->fts_accpath, j->uid, j->gid))
			job_die(j, "cannot change the owner of %s: %m", e->fts_name);
	}
	fts_close(tree);
}

int mount_volume(const struct job *j)
{
	char path[LOOP_PATH_MAX];
	int loop, dir;

	enter_mount_point(j);
	loop = attach_device(j, path);
	check_and_grow(j, loop, path);
	if (mount(path, ROOT, "ext4", MS_NOSUID | MS_NODEV | MS_NOATIME,
		  "discard,noinit_itable,errors=remount-ro"))
		job_die(j, "cannot mount the volume: %m; see the kernel's log");
	close(loop);
	take_ownership(j);
	/* The volume may now cover system files, so root executes and looks up nothing after this. */
	if (mount(DATA, j->data, NULL, MS_BIND, NULL) || chdir(j->data))
		job_die(j, "cannot mount the volume at %s: %m", j->data);
	dir = open(".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (dir < 0)
		job_die(j, "cannot open %s: %m", j->data);
	return dir;
}
