// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/daemon/datadir.h>

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>

#include <common/base/crc32c.h>
#include <common/daemon/log.h>
#include <common/secure/file.h>

#define GRID_MAX 64
#define TEXT_MAX 256
#define IDENTITY "identity"
#define COPY	 "identity.copy"
#define CHECKSUM "checksum "

/* @text: the contents that the file should have. @restored: it has others. @copied: the copy is intact. */
struct identity {
	char file[256];
	char text[TEXT_MAX];
	bool restored;
	bool copied;
};

static int complain(char *reason, const char *path, const char *what, int err)
{
	snprintf(reason, DATADIR_REASON_MAX, "%.160s: %s", path, what ? what : strerror(-err));
	return err;
}

/* Make the parents that are missing, as mkdir -p does. */
static int make_parents(const char *path)
{
	char part[256];

	if (strlen(path) >= sizeof(part))
		return -ENAMETOOLONG;
	strcpy(part, path);
	for (char *p = strchr(part + 1, '/'); p; p = strchr(p + 1, '/')) {
		*p = 0;
		if (mkdir(part, 0755) && errno != EEXIST)
			return -errno;
		*p = '/';
	}
	return 0;
}

int datadir_make(const char *path, unsigned int mode, const struct privs *p, char *reason)
{
	int err = make_parents(path);
	struct stat st;

	if (!err && mkdir(path, mode) && errno != EEXIST)
		err = -errno;
	/* The service manager may have made it, for root. */
	if (!err && p->change &&
	    (lstat(path, &st) ||
	     (S_ISDIR(st.st_mode) && !st.st_uid && lchown(path, p->uid, p->gid))))
		err = -errno;
	return err ? complain(reason, path, NULL, err) : 0;
}

static int lock_dir(const char *path, int *lock_fd, char *reason)
{
	char file[256];
	int fd, err;

	snprintf(file, sizeof(file), "%.240s/lock", path);
	fd = open(file, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
	if (fd < 0)
		return complain(reason, file, NULL, -errno);
	if (flock(fd, LOCK_EX | LOCK_NB)) {
		err = errno == EWOULDBLOCK ? -EBUSY : -errno;
		close(fd);
		return complain(
			reason, path,
			err == -EBUSY ?
				"another agent uses it; stop that one, or choose another data-dir" :
				NULL,
			err);
	}
	*lock_fd = fd;
	return 0;
}

static int parse_id(const char *hex, struct xos_id *id)
{
	for (int i = 0; i < XOS_ID_LEN; i++) {
		unsigned int byte;

		if (sscanf(hex + 2 * i, "%2x", &byte) != 1)
			return -EBADMSG;
		id->b[i] = (uint8_t)byte;
	}
	return 0;
}

void datadir_checksum_add(char *text, size_t size)
{
	size_t len = strlen(text);

	snprintf(text + len, size - len, CHECKSUM "%08x\n", crc32c(0, text, len));
}

int datadir_checksum_remove(char *text)
{
	char *line = strstr(text, "\n" CHECKSUM);
	unsigned long sum;

	if (!line++)
		return -ENODATA;
	sum = strtoul(line + strlen(CHECKSUM), NULL, 16);
	*line = 0;
	return sum == crc32c(0, text, strlen(text)) ? 0 : -EBADMSG;
}

/* @text: TEXT_MAX zeroed bytes. */
static int text_read(const char *file, char *text)
{
	int fd = open(file, O_RDONLY | O_CLOEXEC), err;

	if (fd < 0)
		return -errno;
	err = read(fd, text, TEXT_MAX - 1) < 0 ? -errno : 0;
	close(fd);
	return err;
}

/* A later release need not maintain the copy, so only a single changed bit counts as damage here. */
static bool is_newer(const char *text, const char *copy)
{
	unsigned int format;
	int bits = 0;

	for (size_t i = 0; copy[i]; i++)
		bits += __builtin_popcount((uint8_t)(text[i] ^ copy[i]));
	return bits > 1 && sscanf(text, "format %u", &format) == 1 && format > DATADIR_FORMAT;
}

/* Return: 0, -ENOENT for a new directory, or the error of reading the file. */
static int identity_load(const char *path, struct identity *out)
{
	char copy[TEXT_MAX] = "", file[256];
	int err;

	*out = (struct identity){ 0 };
	snprintf(out->file, sizeof(out->file), "%.240s/" IDENTITY, path);
	snprintf(file, sizeof(file), "%.240s/" COPY, path);
	err = text_read(out->file, out->text);
	out->copied = !text_read(file, copy) && !datadir_checksum_remove(copy);
	if (!out->copied || (err && err != -ENOENT && err != -EIO) || is_newer(out->text, copy))
		return err;
	out->restored = strcmp(out->text, copy);
	strcpy(out->text, copy);
	return 0;
}

/* One intact file is enough to start, so a full disk only postpones this. */
static void identity_repair(const char *path, struct identity *i)
{
	char reason[DATADIR_REASON_MAX];

	if (i->restored)
		log_say(ENV_WARN, "%s is damaged or missing; restoring it from " COPY, i->file);
	else if (!i->copied)
		datadir_checksum_add(i->text, sizeof(i->text));
	else
		return;
	if (datadir_write(path, i->restored ? IDENTITY : COPY, i->text, reason))
		log_say(ENV_WARN, "%s", reason);
}

static int read_identity(const char *text, const char *file, const char *grid, struct xos_id *id,
			 char *reason)
{
	struct xos_id wanted = *id;
	char hex[2 * XOS_ID_LEN + 1], name[GRID_MAX];
	unsigned int format = 0;
	int fields = sscanf(text, "format %u node %32[0-9a-f] grid %63[^\n]", &format, hex, name);

	if (format > DATADIR_FORMAT)
		return complain(
			reason, file,
			"has a format that this version cannot read; install a later release",
			-EPROTO);
	if (fields != 3 || !format || strlen(hex) != 2 * XOS_ID_LEN || parse_id(hex, id))
		return complain(
			reason, file,
			"is damaged; restore it, or empty the directory to join as a new node",
			-EBADMSG);
	if (strcmp(name, grid))
		return complain(reason, file, "belongs to a node of another grid", -EEXIST);
	if (!xos_id_is_zero(&wanted) && !xos_id_eq(&wanted, id))
		return complain(
			reason, file,
			"belongs to another node than the credentials; restore them or move the directory away",
			-EEXIST);
	return 0;
}

int datadir_identity(const char *path, const char *grid, struct xos_id *id, char *reason)
{
	struct identity i;
	int err = identity_load(path, &i);

	return err ? complain(reason, i.file, NULL, err) :
		     read_identity(i.text, i.file, grid, id, reason);
}

int datadir_check(const char *path, const char *grid, const struct xos_id *id, char *reason)
{
	struct xos_id found = *id;
	int err = datadir_identity(path, grid, &found, reason);

	return err == -ENOENT ? 0 : err;
}

/* Written aside, synced, renamed: it is there whole or not at all. */
int datadir_write(const char *path, const char *name, const char *text, char *reason)
{
	ssize_t n = (ssize_t)strlen(text);
	char aside[300], file[280];
	int fd, dir, err = 0;

	snprintf(file, sizeof(file), "%.255s/%.20s", path, name);
	snprintf(aside, sizeof(aside), "%s.new", file);
	fd = open(aside, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW, 0600);
	if (fd < 0)
		return complain(reason, aside, NULL, -errno);
	errno = 0;
	if (write(fd, text, (size_t)n) != n || fsync(fd) || rename(aside, file))
		err = errno ? -errno : -EIO;
	close(fd);
	dir = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (!err && (dir < 0 || fsync(dir)))
		err = -errno;
	if (dir >= 0)
		close(dir);
	return err ? complain(reason, file, NULL, err) : 0;
}

static int write_identity(const char *path, struct identity *out, const char *grid,
			  struct xos_id *id, char *reason)
{
	char *text = out->text;
	int n;

	if (xos_id_is_zero(id) && getrandom(id->b, sizeof(id->b), 0) != sizeof(id->b))
		return complain(reason, out->file, NULL, -EIO);
	n = snprintf(text, TEXT_MAX, "format %d\nnode ", DATADIR_FORMAT);
	for (int i = 0; i < XOS_ID_LEN; i++)
		n += snprintf(text + n, TEXT_MAX - (size_t)n, "%02x", id->b[i]);
	snprintf(text + n, TEXT_MAX - (size_t)n, "\ngrid %s\n", grid);
	return datadir_write(path, IDENTITY, text, reason);
}

int datadir_open(const char *path, const char *grid, struct xos_id *id, int *lock_fd, char *reason)
{
	struct identity i;
	int err;

	err = lock_dir(path, lock_fd, reason);
	if (err)
		return err;
	err = identity_load(path, &i);
	if (!err)
		err = read_identity(i.text, i.file, grid, id, reason);
	else if (err == -ENOENT)
		err = write_identity(path, &i, grid, id, reason);
	else
		complain(reason, i.file, NULL, err);
	if (err)
		close(*lock_fd);
	else
		identity_repair(path, &i);
	return err;
}

bool datadir_has(const char *path, const char *name)
{
	char file[SECURE_PATH_MAX];

	return !access(secure_path(file, path, name), F_OK);
}

void datadir_mark(const char *path, const char *name)
{
	char file[SECURE_PATH_MAX];
	int fd = open(secure_path(file, path, name), O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW,
		      0600);

	if (fd >= 0)
		close(fd);
}
