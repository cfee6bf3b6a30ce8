// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The machine's files in the root of an installed command.
 *
 * Linux detaches a mount when its mount point is removed in another namespace. The mount points, and
 * all directories above them, are therefore in a tmpfs. Each other entry of these directories is a
 * bind mount of the machine's entry, and is renewed when the machine replaces that.
 */
#include "runner.h"

#include <dirent.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <sys/xattr.h>
#include <time.h>
#include <unistd.h>

/* An entry is prepared here, out of the program's reach, and then renamed into place. */
#define STAGE	  ".xos"
#define NEW	  "new"
#define ACL	  "system.posix_acl_access"
#define LINKS_MAX 40
#define IN_MEMORY \
	"%s/%s is outside the volume and only in memory, so it is lost when the program stops"

/**
 * struct node - an entry of the tmpfs that does not follow the machine
 * @parent: its directory
 * @child: first of its own such entries
 * @next: sibling
 * @dir: descriptor of a directory whose other entries do follow; otherwise -1
 * @source: the machine's directory, or -1
 * @stage: the STAGE in the same mount as @dir
 * @seen: state of @source at the last update
 * @written: when @dir had last changed then
 * @covered: the machine's directory is mounted on it
 * @empty: it gets none of the entries of @source
 * @warned: the program was told that its new files here are private
 * @name: in @parent
 */
struct node {
	struct node *parent, *child, *next;
	int dir, source, stage;
	struct stat seen;
	struct timespec written;
	bool covered, empty, warned;
	char name[NAME_MAX + 1];
};

static struct node top = { .parent = &top, .name = "/" };
static dev_t tmpfs;
/* This process is the one that follows the machine. */
static bool watching;

static struct node *find(const struct node *in, const char *name)
{
	struct node *n = in->child;

	while (n && strcmp(n->name, name) != 0)
		n = n->next;
	return n;
}

static struct node *add(const struct job *j, struct node *in, const char *name, bool follows)
{
	struct node *n = malloc(sizeof(*n));

	if (!n || (follows && mkdirat(in->dir, name, 0755)))
		job_die(j, "cannot create '%s' in the program's root: %m", name);
	*n = (struct node){ .parent = in,
			    .next = in->child,
			    .stage = in->stage,
			    .dir = follows ? open_directory(in->dir, name) : -1,
			    .source = follows ? open_directory(in->source, name) : -1 };
	snprintf(n->name, sizeof(n->name), "%s", name);
	in->child = n;
	return n;
}

static bool read_link(int dir, const char *name, char target[PATH_MAX])
{
	ssize_t len = readlinkat(dir, name, target, PATH_MAX - 1);

	target[len > 0 ? len : 0] = '\0';
	return len > 0;
}

static struct node *reserve(const struct job *j, const char *path, mode_t type, bool follows)
{
	char left[PATH_MAX], target[2 * PATH_MAX], *rest = left, *name;
	struct node *at = &top;
	int links = 0;

	snprintf(left, sizeof(left), "%s", path);
	while (!top.seen.st_mode && at->dir >= 0 && (name = strtok_r(rest, "/", &rest))) {
		bool last = !follows && !rest[strspn(rest, "/")];

		if (!strcmp(name, ".") || !strcmp(name, "..")) {
			at = name[1] ? at->parent : at;
		} else if ((!last || S_ISDIR(type)) && read_link(at->source, name, target)) {
			if (!symlinkat(target, at->dir, name))
				add(j, at, name, false);
			snprintf(target + strlen(target), PATH_MAX, "/%s", rest);
			if (++links > LINKS_MAX || strlen(target) >= sizeof(left))
				job_die(j, "%s: too many levels of symbolic links", path);
			rest = memcpy(left, target, strlen(target) + 1);
			at = *left == '/' ? &top : at;
		} else {
			if (last && S_ISDIR(type))
				mkdirat(at->dir, name, 0755);
			at = find(at, name) ?: add(j, at, name, !last);
		}
	}
	return at;
}

void mirror_reserve(const struct job *j, const char *path, mode_t type)
{
	reserve(j, path, type, false);
}

void mirror_empty(const struct job *j, const char *path)
{
	struct node *n = reserve(j, path, S_IFDIR, true);

	n->empty = true;
}

bool mirror_cover(const struct job *j, const char *path)
{
	struct node *n = reserve(j, path, S_IFDIR, true);

	n->covered = n->dir >= 0;
	return n->covered;
}

static void open_mount(const struct job *j, struct node *n, const char *path)
{
	isolate_switch(j, true);
	n->dir = n != &top && mount(path, path, NULL, MS_BIND, NULL) ?
			 -1 :
			 open_directory(AT_FDCWD, path);
	if (n->dir < 0 || mkdirat(n->dir, STAGE, 0700))
		job_die(j, "cannot create the program's %s: %m", path);
	isolate_switch(j, false);
	n->stage = open_directory(n->dir, STAGE);
	add(j, n, STAGE, false);
}

void mirror_separate(const struct job *j, const char *path)
{
	struct node *n = reserve(j, path, S_IFDIR, true);

	close(n->dir);
	open_mount(j, n, path);
}

/* Uses cached attributes, because the entry may be the mount of a file server that is down. */
static bool identify(int dir, const char *name, struct statx *st)
{
	return !statx(dir, name, AT_SYMLINK_NOFOLLOW | AT_NO_AUTOMOUNT | AT_STATX_DONT_SYNC,
		      STATX_TYPE | STATX_INO | STATX_UID | STATX_GID, st);
}

static dev_t device_of(const struct statx *st)
{
	return makedev(st->stx_dev_major, st->stx_dev_minor);
}

/* The caller is not in the program's namespace, so this also detaches the bind mount. */
static void drop(int dir, const char *name)
{
	if (unlinkat(dir, name, 0))
		unlinkat(dir, name, AT_REMOVEDIR);
}

static bool stage_link(const struct node *n, const char *name, const struct statx *st)
{
	char target[PATH_MAX], old[PATH_MAX];

	read_link(n->dir, name, old);
	return read_link(n->source, name, target) && strcmp(target, old) != 0 &&
	       !symlinkat(target, n->stage, NEW) &&
	       !fchownat(n->stage, NEW, st->stx_uid, st->stx_gid, AT_SYMLINK_NOFOLLOW);
}

static bool stage_mount(const struct job *j, const struct node *n, const char *name, mode_t type)
{
	int tree = root_clone(n->source, name), err;

	isolate_switch(j, true);
	err = (S_ISDIR(type) ? mkdirat(n->stage, NEW, 0) : mknodat(n->stage, NEW, S_IFREG, 0)) ||
	      move_mount(tree, "", n->stage, NEW, MOVE_MOUNT_F_EMPTY_PATH);
	isolate_switch(j, false);
	close(tree);
	return !err;
}

/* Files in a directory like /tmp are not meant to last, so they are only logged. */
static void warn_of_file(const struct job *j, struct node *n, const char *name)
{
	if (!watching || n->warned)
		return;
	n->warned = true;
	if (n->seen.st_mode & S_ISVTX)
		fprintf(stderr, "xos-runner: " IN_MEMORY "\n", n->name, name);
	else
		job_warn(
			j,
			IN_MEMORY
			"; move it into 'data', or create it on the machines and restart the program",
			n->name, name);
}

static void update_entry(const struct job *j, struct node *n, const char *name)
{
	struct statx want, have;
	bool exists = identify(n->dir, name, &have);

	if (exists && device_of(&have) == tmpfs && !S_ISLNK(have.stx_mode)) {
		warn_of_file(j, n, name);
	} else if (!identify(n->source, name, &want)) {
		if (exists && (device_of(&have) != tmpfs || have.stx_uid != j->uid))
			drop(n->dir, name);
	} else if (!exists || device_of(&have) != device_of(&want) ||
		   have.stx_ino != want.stx_ino) {
		if (exists && S_ISDIR(have.stx_mode) != S_ISDIR(want.stx_mode))
			drop(n->dir, name);
		if (!(S_ISLNK(want.stx_mode) ? stage_link(n, name, &want) :
					       stage_mount(j, n, name, want.stx_mode)) ||
		    renameat(n->stage, NEW, n->dir, name))
			drop(n->stage, NEW);
	}
}

static void update_entries(const struct job *j, struct node *n, int listed)
{
	struct dirent **names = NULL;

	for (int i = scandirat(listed, ".", &names, NULL, NULL); i-- > 0; free(names[i])) {
		const char *name = names[i]->d_name;

		if (strcmp(name, ".") != 0 && strcmp(name, "..") != 0 && !find(n, name))
			update_entry(j, n, name);
	}
	free(names);
}

/*
 * A new file in the tmpfs would be lost at the next start, so the program may not create one. It gets
 * an owner's other permissions through its group, because an owner could change the mode back. The
 * group bits also limit the entries of an ACL.
 */
static void deny_writing(const struct job *j, struct stat *st)
{
	if (st->st_uid == j->uid) {
		st->st_uid = 0;
		st->st_gid = j->gid;
		st->st_mode = (st->st_mode & ~(mode_t)S_IRWXG) | (st->st_mode & S_IRWXU) >> 3;
	}
	st->st_mode &= ~(mode_t)(S_IWGRP | S_IWOTH);
}

static void copy_permissions(const struct job *j, const struct node *n)
{
	struct stat st = n->seen;
	char acl[4096];
	ssize_t len = fgetxattr(n->source, ACL, acl, sizeof(acl));

	if (!j->spec.volatile_files && !root_is_temporary(&st))
		deny_writing(j, &st);
	if (len <= 0 || st.st_uid != n->seen.st_uid || fsetxattr(n->dir, ACL, acl, (size_t)len, 0))
		fremovexattr(n->dir, ACL);
	if (fchown(n->dir, st.st_uid, st.st_gid) || fchmod(n->dir, st.st_mode & 07777))
		job_die(j, "cannot set the permissions of '%s' in the program's root: %m", n->name);
}

static void update_directory(const struct job *j, struct node *n, bool all)
{
	struct stat st = { 0 }, own;

	close(n->source);
	n->source = open_directory(n->parent->source, n->name);
	if (n->covered || fstat(n->dir, &own))
		return;
	all |= own.st_mtime != n->written.tv_sec || own.st_mtim.tv_nsec != n->written.tv_nsec;
	n->written = own.st_mtim;
	/* Root has only 128 inotify instances. A directory like /tmp changes too often, and is polled. */
	if (watching && !(n->seen.st_mode & S_ISVTX))
		fcntl(n->source, F_NOTIFY, DN_CREATE | DN_DELETE | DN_RENAME);
	fstat(n->source, &st);
	if (!all && st.st_ino == n->seen.st_ino && st.st_ctime == n->seen.st_ctime)
		return;
	n->seen = st;
	/* Another change in the same second would go unnoticed. */
	if (st.st_ctime == time(NULL))
		n->seen.st_ctime = 0;
	if (n->source >= 0)
		copy_permissions(j, n);
	if (n->empty)
		return;
	update_entries(j, n, n->dir);
	update_entries(j, n, n->source);
}

void mirror_watch(void)
{
	watching = true;
}

void mirror_update(const struct job *j, bool all)
{
	int lock = open_directory(top.stage, ".");

	flock(lock, LOCK_EX);
	for (struct node *n = &top; n; n = n->next) {
		for (; n->dir >= 0; n = n->child) {
			update_directory(j, n, all);
			if (!n->child)
				break;
		}
		while (!n->next && n != &top)
			n = n->parent;
	}
	close(lock);
}

void mirror_begin(const struct job *j)
{
	struct stat st;

	open_mount(j, &top, "/");
	top.source = open_directory(AT_FDCWD, "/");
	if (fstat(top.dir, &st))
		job_die(j, "cannot create the program's root: %m");
	tmpfs = st.st_dev;
}
