// SPDX-License-Identifier: GPL-2.0-or-later
/* ext4 on a loop device on one FUSE file, which vnoded serves. */
#include "runner.h"

#include <dirent.h>
#include <endian.h>
#include <fcntl.h>
#include <fts.h>
#include <stdio.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <vnode/volume/volume.h>

#include "loop.h"

/* In the scratch directory. */
#define ROOT "volume"
#define SEED ROOT "/seed"
#define DATA ROOT "/" LOOP_DATA_DIR

/* Positions of superblock fields on the device. */
#define EXT4_BLOCKS_AT	  (1024 + 0x04)
#define EXT4_STATE_AT	  (1024 + 0x3a)
#define EXT4_STATE_ERRORS 2
#define E2FSCK_CORRECTED  3

/* The loop device and the top directory of its file system; -1 without a volume. */
static int device = -1, mounted = -1;

int mount_attach(const struct job *j, enum wire_run_role role, const char *label, char *path)
{
	int fuse = open("/dev/fuse", O_RDWR | O_CLOEXEC | O_NONBLOCK), file, loop;
	char options[96], name[PATH_MAX];

	/* losetup shows this name. */
	snprintf(name, sizeof(name), "%s%s/device", label, strstr(j->data, "..") ? "" : j->data);
	if (!make_path(name, S_IFREG, 0))
		job_die(j, "cannot use %s as a mount point: %m", j->data);
	snprintf(options, sizeof(options), "fd=%d,rootmode=%o,user_id=0,group_id=0,allow_other",
		 fuse, S_IFREG);
	if (fuse < 0 || mount("xos", name, "fuse", MS_NOSUID | MS_NODEV, options))
		job_die(j, "cannot use /dev/fuse: %m; load the module fuse");
	/* vnoded must have the only descriptor: its death then fails all I/O instead of blocking it. */
	job_pass(j, role, fuse);
	file = open(name, (role == WIRE_RUN_ROLE_IMAGE ? O_RDONLY : O_RDWR) | O_DIRECT | O_CLOEXEC);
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
	if (loop_tool((const char *[]){ "resize2fs", "-f", path, NULL })) {
		fputs("xos-runner: resize2fs failed; the file system keeps its size\n", stderr);
		/* With the error flag, mount_report() would end every start. */
		loop_tool((const char *[]){ "e2fsck", "-fy", path, NULL });
	}
}

/* The top directory changes last, and so marks completion. */
static void change_owner(const struct job *j, char *top, uid_t uid, gid_t gid)
{
	FTS *tree = fts_open((char *[]){ top, NULL }, FTS_PHYSICAL, NULL);
	const FTSENT *e;

	if (!tree)
		job_die(j, "cannot read the volume: %m");
	while ((e = fts_read(tree))) {
		if (e->fts_info != FTS_D && lchown(e->fts_accpath, uid, gid))
			job_die(j, "cannot change the owner of %s: %m", e->fts_name);
	}
	fts_close(tree);
}

static bool is_empty(const char *path)
{
	DIR *dir = opendir(path);
	int entries = 0;

	if (!dir)
		return false;
	while (readdir(dir))
		entries++;
	closedir(dir);
	return entries <= 2;
}

/* A volume that is new to images gets its owner, and if empty the contents of the image's directory. */
static void seed(const struct job *j)
{
	bool root = j->uid == IMAGE_ID_BASE;
	struct stat like;
	char source[32];
	int dir;

	isolate_switch(j, true);
	make_path(j->data, S_IFDIR, IMAGE_ID_BASE);
	dir = open(j->data, O_RDONLY | O_DIRECTORY);
	isolate_switch(j, false);
	if (dir < 0 || fstat(dir, &like))
		job_die(j, "cannot use %s as a mount point: %m", j->data);
	snprintf(source, sizeof(source), "/proc/self/fd/%d", dir);
	if (!is_empty(DATA)) {
		change_owner(j, DATA, root ? like.st_uid : j->uid, root ? like.st_gid : j->gid);
	} else {
		bool copied = !loop_tool((const char *[]){ "rm", "-rf", (SEED), NULL }) &&
			      !loop_tool((const char *[]){ "cp", "-aHT", source, (SEED), NULL });

		if (copied && !root)
			change_owner(j, SEED, j->uid, j->gid);
		if (!copied || syncfs(mounted) || rename(SEED, DATA))
			job_die(j,
				"cannot copy the image's %s into the volume; if it is full, give a larger size",
				j->data);
	}
	close(dir);
}

/* An account may have other IDs on this machine. An image's owners stay, because an update may be undone. */
static void take_ownership(const struct job *j)
{
	struct stat top;

	if (lstat(DATA, &top) || !S_ISDIR(top.st_mode))
		job_die(j, "the volume has no directory '" LOOP_DATA_DIR "'; restore a backup");
	if (j->image && top.st_uid - IMAGE_ID_BASE >= IMAGE_IDS)
		seed(j);
	else if (!j->image && (top.st_uid != j->uid || top.st_gid != j->gid))
		change_owner(j, DATA, j->uid, j->gid);
}

void mount_volume(const struct job *j)
{
	char path[LOOP_PATH_MAX];

	mkdir(ROOT, 0700);
	device = mount_attach(j, WIRE_RUN_ROLE_DEVICE, "xos-volume", path);
	check_and_grow(j, device, path);
	if (!mount(path, ROOT, "ext4", MS_NOSUID | MS_NODEV | MS_NOATIME,
		   "discard,noinit_itable,errors=remount-ro"))
		mounted = open_directory(AT_FDCWD, ROOT);
	if (mounted < 0)
		job_die(j, "cannot mount the volume: %m; see the kernel's log");
	take_ownership(j);
	dirty_limit(j, device, path, mounted);
	root_bind(j, DATA, j->data);
}

void mount_sync(const struct job *j)
{
	if (mounted >= 0 && syncfs(mounted))
		job_die(j, "cannot sync the volume: %m");
}

/*
 * Current kernels do not mark a failed ext4 as read-only, and a write as a probe would be replicated.
 * After an error, the superblock in the device's page cache has the flag that makes the next start run
 * e2fsck. After a shutdown, reading any attribute fails.
 */
static bool has_failed(void)
{
	uint16_t state;

	return pread(device, &state, sizeof(state), EXT4_STATE_AT) != sizeof(state) ||
	       le16toh(state) & EXT4_STATE_ERRORS ||
	       (fgetxattr(mounted, "user.xos", NULL, 0) < 0 && errno == EIO);
}

void mount_report(const struct job *j)
{
	struct wire_run_usage m;
	struct statvfs fs;

	if (mounted < 0)
		return;
	if (fstatvfs(mounted, &fs) || fs.f_flag & ST_RDONLY || has_failed()) {
		fsync(device);
		job_die(j,
			"the file system of the volume has failed, and is repaired at the next start; see the kernel's log");
	}
	m = (struct wire_run_usage){ .available = fs.f_favail ? fs.f_bavail * fs.f_frsize : 0 };
	job_send(j, &wire_run_usage_msg, &m);
}
