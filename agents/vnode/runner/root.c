// SPDX-License-Identifier: GPL-2.0-or-later
/* The program's root directory: an image or the machine's files, and what is mounted there. */
#include "runner.h"

#include <fcntl.h>
#include <glob.h>
#include <libgen.h>
#include <signal.h>
#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/statvfs.h>
#include <sys/wait.h>
#include <unistd.h>

#include "oci.h"

/* In the scratch directory. */
#define ROOT_DIR  "root"
#define IMAGE_DIR "image"

/* From the kernel's ipc/mqueue.c; no header has it. */
constexpr long MQUEUE_MAGIC = 0x19800202;

/* A new mount changes no directory, so some updates compare every entry. */
#define FULL_UPDATE_ROUNDS 10
#define UPDATE_PAUSE_US	   50000

/*
 * With shared-parents, a program gets the machine's directories above its volume. @top is the
 * highest that it can write to, or "". The path is private again from @anchor, below the lowest.
 */
static struct {
	char top[PATH_MAX], anchor[PATH_MAX];
	dev_t volume;
} parents;

int root_clone(int at, const char *path)
{
	return open_tree(at, path,
			 OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC | AT_RECURSIVE | AT_SYMLINK_NOFOLLOW |
				 AT_NO_AUTOMOUNT);
}

void root_bind(const struct job *j, const char *source, const char *path)
{
	int tree = root_clone(AT_FDCWD, source);
	struct stat st;

	if (tree < 0 || fstat(tree, &st))
		job_die(j, "cannot prepare the program's %s: %m", path);
	if (!j->image)
		mirror_reserve(j, path, st.st_mode);
	isolate_switch(j, true);
	if (!make_path(path, st.st_mode, job_id_base(j)) ||
	    move_mount(tree, "", AT_FDCWD, path,
		       MOVE_MOUNT_F_EMPTY_PATH | (S_ISDIR(st.st_mode) ? MOVE_MOUNT_T_SYMLINKS : 0)))
		job_die(j, "cannot use %s as a mount point: %m", path);
	isolate_switch(j, false);
	close(tree);
}

int root_add_file(const struct job *j, const char *path, uid_t owner, mode_t mode)
{
	char name[] = "file.XXXXXX";
	int fd = mkostemp(name, O_CLOEXEC);

	if (fd < 0 || fchown(fd, owner, j->gid) || fchmod(fd, mode))
		job_die(j, "cannot create the program's %s: %m", path);
	root_bind(j, name, path);
	return fd;
}

static void add_directory(const struct job *j, const char *path, uid_t owner, gid_t group,
			  mode_t mode)
{
	char name[] = "directory.XXXXXX";

	if (!mkdtemp(name) || chown(name, owner, group) || chmod(name, mode))
		job_die(j, "cannot create the program's %s: %m", path);
	root_bind(j, name, path);
}

static void mount_new(const struct job *j, const char *type, const char *path, const char *options)
{
	isolate_switch(j, true);
	mkdir(path, 0755);
	if (mount(type, path, type, MS_NOSUID, options))
		job_die(j, "cannot mount the program's %s: %m", path);
	isolate_switch(j, false);
}

static void image_tree(struct job *j)
{
	if (mkdir(IMAGE_DIR, 0700) || mkdir("work", 0700) ||
	    !make_path("upper", S_IFDIR, IMAGE_ID_BASE))
		job_die(j, "cannot create the program's root: %m");
	oci_mount(j, IMAGE_DIR);
	if (mount("overlay", ROOT_DIR, "overlay", MS_NOSUID | MS_NODEV,
		  "lowerdir=" IMAGE_DIR ",upperdir=upper,workdir=work"))
		job_die(j, "cannot mount the image: %m; load the module overlay");
	isolate_root(j, ROOT_DIR);
	isolate_switch(j, true);
	account_of_image(j);
	if (!make_path(j->workdir, S_IFDIR, j->uid))
		job_die(j, "cannot create the image's working directory %s: %m", j->workdir);
	isolate_switch(j, false);
}

static void image_devices(const struct job *j)
{
	static const char *const shared[] = { "/dev/null",    "/dev/zero",
					      "/dev/full",    "/dev/random",
					      "/dev/urandom", "/dev/tty",
					      "/sys",	      NULL };

	mount_new(j, "tmpfs", "/dev", "mode=755,size=64m");
	mount_new(j, "devpts", "/dev/pts", "ptmxmode=666");
	isolate_switch(j, true);
	if (chown("/dev", IMAGE_ID_BASE, IMAGE_ID_BASE) || symlink("pts/ptmx", "/dev/ptmx") ||
	    symlink("/proc/self/fd", "/dev/fd") || symlink("fd/0", "/dev/stdin") ||
	    symlink("fd/1", "/dev/stdout") || symlink("fd/2", "/dev/stderr") ||
	    mkdir("/dev/shm", 0755) || !make_path("/proc", S_IFDIR, IMAGE_ID_BASE))
		job_die(j, "cannot fill the program's /dev: %m");
	isolate_switch(j, false);
	for (const char *const *path = shared; *path; path++)
		root_bind(j, *path, *path);
}

/* Every account can write to these, so programs would find each other's files there. */
static const char *const temporary[] = { "/tmp", "/var/tmp", "/run/lock", "/var/crash",
					 "/var/lib/php/sessions" };

static void add_temporary_directories(const struct job *j)
{
	struct stat st;

	for (size_t i = 0; i < countof(temporary); i++) {
		if (!stat(temporary[i], &st) && S_ISDIR(st.st_mode))
			mirror_empty(j, temporary[i]);
	}
}

static bool is_at(const struct stat *dir, const char *path)
{
	struct stat st;

	return !stat(path, &st) && st.st_dev == dir->st_dev && st.st_ino == dir->st_ino;
}

bool root_is_temporary(const struct stat *dir)
{
	for (size_t i = 0; i < countof(temporary); i++) {
		if (is_at(dir, temporary[i]))
			return true;
	}
	return is_at(dir, "/dev/shm");
}

/* Files in memory would be lost at the next start, which only a cache can afford. */
static void add_home(const struct job *j)
{
	char cache[PATH_MAX];

	if (j->spec.volatile_files) {
		add_directory(j, j->home, j->uid, j->gid, 0700);
		return;
	}
	snprintf(cache, sizeof(cache), "%s/.cache", j->home);
	add_directory(j, j->home, 0, j->gid, 0750);
	add_directory(j, cache, j->uid, j->gid, 0700);
}

/* The machine's mount shows the message queues of the machine's IPC namespace. */
static void replace_message_queues(const struct job *j)
{
	struct statfs fs;

	if (!statfs("/dev/mqueue", &fs) && fs.f_type == MQUEUE_MAGIC)
		mount_new(j, "mqueue", "/dev/mqueue", NULL);
}

static void machine_tree(const struct job *j)
{
	/* These would resolve names without the program's resolv.conf and hosts. */
	static const char *const hidden[] = { "/run/nscd",
					      "/run/systemd/resolve/io.systemd.Resolve", NULL };
	glob_t found = { 0 };
	struct stat st;

	/* As a part of the scratch directory, the root shares its limit. */
	if (mount(ROOT_DIR, ROOT_DIR, NULL, MS_BIND, NULL))
		job_die(j, "cannot create the program's root: %m");
	isolate_root(j, ROOT_DIR);
	mirror_begin(j);
	mirror_reserve(j, "/proc", S_IFDIR);
	for (const char *const *path = hidden; *path; path++) {
		if (!access(*path, F_OK))
			mirror_reserve(j, *path, S_IFREG);
	}
	if (!j->spec.shared_tmp)
		add_temporary_directories(j);
	/* Sockets there would bypass the gateway, and lock files would collide with another instance's. */
	glob("/run/*", 0, NULL, &found);
	for (size_t i = 0; i < found.gl_pathc; i++) {
		if (!lstat(found.gl_pathv[i], &st) && S_ISDIR(st.st_mode) && st.st_uid == j->uid)
			add_directory(j, found.gl_pathv[i], j->uid, st.st_gid, st.st_mode & 07777);
	}
	globfree(&found);
	if (!*j->data)
		add_home(j);
}

static void add_secret(const struct job *j, const char *path, const char *value)
{
	int fd;

	if (bytes_has_prefix(bytes_str(path), bytes_str("/dev/")))
		job_die(j, "the secret file %s cannot be in /dev; use /run/secrets", path);
	/* An image that starts as root may read it after it has switched to another user. */
	fd = root_add_file(j, path, j->uid, j->uid == IMAGE_ID_BASE ? 0444 : 0400);
	if (dprintf(fd, "%s", value) < 0 || close(fd))
		job_die(j, "cannot write the secret file %s: %m", path);
}

static void require_secret(const struct job *j, const char *path, const char *value)
{
	struct statx st;

	if (statx(AT_FDCWD, path, 0, 0, &st) || !(st.stx_attributes & STATX_ATTR_MOUNT_ROOT))
		job_die(j,
			"the secret file %s cannot be in %s, which the program shares with the machine; use /run/secrets",
			path, parents.top);
}

static void each_secret(const struct job *j, __typeof__(add_secret) *visit)
{
	const char *pairs = (const char *)j->files.data;

	for (size_t at = 0; at < j->files.len; at += strlen(pairs + at) + 1) {
		const char *value = strchrnul(pairs + at, '=');
		char path[PATH_MAX];

		snprintf(path, sizeof(path), "%.*s", (int)(value - pairs - at), pairs + at);
		visit(j, path, value + (*value == '='));
	}
}

static bool may_write(const struct job *j, const char *dir)
{
	pid_t pid = job_fork(j);
	int status;

	if (!pid) {
		command_become_user(j);
		_exit(access(dir, W_OK) != 0);
	}
	return waitpid(pid, &status, 0) == pid && !status;
}

static void find_shared_parents(const struct job *j)
{
	char data[PATH_MAX], dir[PATH_MAX];

	if (!j->spec.shared_parents || j->image || !*j->data ||
	    bytes_has_prefix(j->spec.data, bytes_str("/dev/shm")) ||
	    !make_path(j->data, S_IFDIR, 0) || !realpath(j->data, data))
		return;
	for (const char *end = data; (end = strchr(end + 1, '/'));) {
		snprintf(dir, sizeof(dir), "%.*s", (int)(end - data), data);
		if (!may_write(j, dir) || !mirror_cover(j, dir))
			continue;
		if (!*parents.top)
			memcpy(parents.top, dir, sizeof(dir));
		memcpy(parents.anchor, data, (size_t)(strchrnul(end + 1, '/') - data));
	}
	if (*parents.top && strcmp(parents.anchor, data) != 0)
		mirror_separate(j, parents.anchor);
}

static void share_parents(const struct job *j)
{
	int tree = root_clone(AT_FDCWD, parents.top), anchor;
	struct stat st;

	isolate_switch(j, true);
	anchor = open_directory(AT_FDCWD, parents.anchor);
	if (stat(j->data, &st) ||
	    move_mount(tree, "", AT_FDCWD, parents.top, MOVE_MOUNT_F_EMPTY_PATH) ||
	    move_mount(anchor, "", AT_FDCWD, parents.anchor, MOVE_MOUNT_F_EMPTY_PATH))
		job_die(j, "cannot use %s as a mount point: %m", parents.anchor);
	parents.volume = st.st_dev;
	each_secret(j, require_secret);
	for (char *dir = strdupa(parents.anchor); strcmp(dir, parents.top) != 0;)
		fcntl(open_directory(AT_FDCWD, dirname(dir)), F_NOTIFY,
		      DN_DELETE | DN_RENAME | DN_MULTISHOT);
	isolate_switch(j, false);
	close(anchor);
	close(tree);
}

bool root_lost_volume(const struct job *j)
{
	struct stat st;
	bool lost;

	if (!parents.volume)
		return false;
	isolate_switch(j, true);
	lost = stat(j->data, &st) || st.st_dev != parents.volume;
	isolate_switch(j, false);
	return lost;
}

void root_build(struct job *j)
{
	mkdir(ROOT_DIR, 0700);
	if (j->image)
		image_tree(j);
	else
		machine_tree(j);
	find_shared_parents(j);
	if (*j->data)
		mount_volume(j);
	name_files_create(j);
	each_secret(j, add_secret);
	/* Up to here, no symbolic link in the image or the volume can lead to a file of the machine. */
	if (j->image)
		image_devices(j);
	else
		mirror_update(j, true);
	if (*parents.top)
		share_parents(j);
	/* If the volume is below /dev/shm, that is private already. */
	if (!bytes_has_prefix(j->spec.data, bytes_str("/dev/shm")))
		mount_new(j, "tmpfs", "/dev/shm", "mode=1777");
	else if (j->image)
		job_die(j, "an image cannot have its volume in /dev; choose another 'data'");
	if (!j->image && !j->spec.shared_tmp)
		replace_message_queues(j);
	mount_new(j, "proc", "/proc", NULL);
}

void root_follow(const struct job *j)
{
	bool full = false;
	struct statvfs fs;
	sigset_t changed;

	sigemptyset(&changed);
	sigaddset(&changed, SIGIO);
	sigprocmask(SIG_BLOCK, &changed, NULL);
	mirror_watch();
	for (unsigned int round = 1;; round++) {
		if (!full && !statvfs(".", &fs) && !fs.f_bavail) {
			job_warn(
				j,
				"the program's files outside its volume have filled their %llu MiB of memory; move them into 'data', or raise 'memory'",
				(unsigned long long)fs.f_blocks * fs.f_frsize >> 20);
			job_count(j, WIRE_RUN_BOUND_SCRATCH);
			full = true;
		}
		names_update(j);
		if (!j->image)
			mirror_update(j, round % FULL_UPDATE_ROUNDS == 0);
		usleep(UPDATE_PAUSE_US);
		sigtimedwait(&changed, NULL, &(struct timespec){ .tv_sec = 1 });
	}
}
