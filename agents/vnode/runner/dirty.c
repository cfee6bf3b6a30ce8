// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Without "nosync", all output waits until the volume's dirty pages are replicated. A limit on them
 * slows down a large write instead of the other requests. Linux has such limits since 6.2;
 * on older kernels a helper process holds up the writers of growing files.
 */
#include "runner.h"

#include <fcntl.h>
#include <glob.h>
#include <stdlib.h>
#include <sys/fanotify.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <common/wire/program_spec.h>
#include <common/wire/send_fd.h>
#include <vnode/volume/volume.h>

#define DIRTY_BYTES_MAX (2 << 20)
/* The helper flushes this much of the end of a file, and pauses so that events merge. */
#define FLUSH_BYTES	(1L << 30)
#define FLUSH_PAUSE_US	2000

/* A limit outlasts the use of its device. A descriptor in this channel reserves the device until it is reset. */
static int channel[2] = { -1, -1 };

static int open_device(dev_t device)
{
	char path[64];

	snprintf(path, sizeof(path), "/sys/dev/block/%u:%u/.", major(device), minor(device));
	return open_directory(AT_FDCWD, path);
}

/* Closes @dir. Return: whether the device has a limit now. */
static bool set_limit(int dir, bool on)
{
	file_put(dir, "bdi/max_ratio", "100");
	on = on && file_put(dir, "bdi/max_bytes", "%d", DIRTY_BYTES_MAX);
	file_put(dir, "bdi/strict_limit", "%d", on);
	close(dir);
	return on;
}

void dirty_reset_unused(void)
{
	glob_t found = { 0 };
	char strict[2];

	glob("/sys/block/loop*/.", 0, NULL, &found);
	for (size_t i = 0; i < found.gl_pathc; i++) {
		int dir = open_directory(AT_FDCWD, found.gl_pathv[i]);

		if (file_get(dir, "bdi/strict_limit", strict, sizeof(strict)) && *strict == '1' &&
		    faccessat(dir, "loop", F_OK, 0))
			set_limit(dir, false);
		else
			close(dir);
	}
	globfree(&found);
}

/*
 * Unlike fsync(), a direct read holds the inode's lock while it writes its range back. That blocks
 * the file's writers, but no reader. The read then fails, because @nowhere is not accessible.
 */
static bool flush_locked(int fd, void *nowhere)
{
	off_t end = (lseek(fd, 0, SEEK_END) / VOLUME_BLOCK + 1) * VOLUME_BLOCK;

	return !fcntl(fd, F_SETFL, O_DIRECT) &&
	       pread(fd, nowhere, FLUSH_BYTES, end > FLUSH_BYTES ? end - FLUSH_BYTES : 0) < 0 &&
	       errno == EFAULT;
}

static _Noreturn void hold_writers(const struct job *j, const char *device, int mounted)
{
	void *nowhere = mmap(NULL, FLUSH_BYTES, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	int events = fanotify_init(FAN_CLASS_NOTIF, O_RDONLY | O_NONBLOCK);
	struct fanotify_event_metadata batch[128];
	char path[PATH_MAX], blocks[32];

	snprintf(path, sizeof(path), "/sys/fs/ext4/%s/delayed_allocation_blocks", basename(device));
	if (events < 0 ||
	    fanotify_mark(events, FAN_MARK_ADD | FAN_MARK_FILESYSTEM, FAN_MODIFY, mounted, NULL)) {
		fprintf(stderr,
			"xos-runner: a large write will delay all responses (fanotify: %m)\n");
		_exit(0);
	}
	for (;; usleep(FLUSH_PAUSE_US)) {
		ssize_t len = read(events, batch, sizeof(batch));

		for (struct fanotify_event_metadata *e = batch; FAN_EVENT_OK(e, len);
		     e = FAN_EVENT_NEXT(e, len)) {
			file_get(AT_FDCWD, path, blocks, sizeof(blocks));
			if (strtol(blocks, NULL, 10) > DIRTY_BYTES_MAX / VOLUME_BLOCK &&
			    flush_locked(e->fd, nowhere))
				job_count(j, WIRE_RUN_BOUND_DIRTY);
			close(e->fd);
		}
	}
}

void dirty_prepare(const struct job *j)
{
	if (spec_syncs(&j->spec) && socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, channel))
		job_die(j, "cannot create a descriptor: %m");
}

void dirty_limit(const struct job *j, int loop, const char *device, int mounted)
{
	struct stat st = { 0 };
	bool on = !fstat(loop, &st) && channel[1] >= 0 &&
		  !wire_send_fd(channel[1], bytes_of(&st.st_rdev, sizeof(st.st_rdev)), loop, 0);

	on = set_limit(open_device(st.st_rdev), on);
	if (!on && channel[1] >= 0 && !job_fork(j))
		hold_writers(j, device, mounted);
}

void dirty_reset(void)
{
	dev_t device;

	if (channel[0] < 0)
		return;
	if (recv(channel[0], &device, sizeof(device), MSG_PEEK | MSG_DONTWAIT) == sizeof(device))
		set_limit(open_device(device), false);
	close(channel[0]);
}
