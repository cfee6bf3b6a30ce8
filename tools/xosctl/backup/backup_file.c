// SPDX-License-Identifier: GPL-2.0-or-later
#include "backup.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <common/base/be.h>
#include <common/base/crc32c.h>
#include <common/base/minmax.h>

#include "agent.h"
#include "backup/age.h"
#include "backup/keys.h"
#include "backup/reserve.h"
#include "backup/spool.h"
#include "scratch.h"
#include "stream.h"
#include "cmd/text.h"

#define HEADER	16
#define SUM_LEN 4
/* The free space is checked once for this many bytes. */
#define CHECK_BYTES (256 * 1024)

void backup_key_set(struct backup_key *k, struct bytes from)
{
	k->len = from.len;
	if (from.len)
		memcpy(k->b, from.data, from.len);
}

bool backup_take_prefix(struct args *args, struct backup_range *range, int *status)
{
	struct bytes prefix;
	char *word;

	if (!args_match(args, "prefix"))
		return false;
	word = args_next(args);
	*status = EXIT_OK;
	if (!range_is_all(range)) {
		*status = fail(EXIT_SYNTAX, "prefix: give only one; run the command for each");
		return true;
	}
	if (!word || text_unescape(word, &prefix) || !prefix.len || prefix.len > WIRE_CTL_KEY_MAX) {
		*status = fail(EXIT_SYNTAX, "prefix: a key of 1 to %d bytes is expected",
			       WIRE_CTL_KEY_MAX);
		return true;
	}
	range_of_prefix(range, prefix);
	return true;
}

static const char *backup_part_path(const char *path)
{
	static char text[PATH_MAX + sizeof(".part")];

	snprintf(text, sizeof(text), "%s.part", path);
	return text;
}

/* Open it for nobody but this program. Return: the descriptor, or -errno. */
static int open_alone(const char *path)
{
	struct stat held, there;
	int fd;

	for (;;) {
		fd = open(path, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
		if (fd < 0)
			return -errno;
		if (flock(fd, LOCK_EX | LOCK_NB) && errno == EWOULDBLOCK) {
			close(fd);
			return -EBUSY;
		}
		/* Whoever had it until now may have put it in its place. */
		if (!fstat(fd, &held) && !stat(path, &there) && held.st_ino == there.st_ino)
			return fd;
		close(fd);
	}
}

int backup_create(struct backup_file *f, const char *path)
{
	int fd, err, status;

	*f = (struct backup_file){ .spooled = stream_is_output(path) };
	if (f->spooled)
		return stream_check_binary(path) ?: spool_open(&f->f);
	status = stream_target(path, f->target);
	if (status != EXIT_OK)
		return status;
	fd = open_alone(backup_part_path(f->target));
	if (fd < 0)
		return fail(EXIT_REFUSED, "%s: %s",
			    fd == -ELOOP ? backup_part_path(f->target) : path, strerror(-fd));
	f->f = ftruncate(fd, 0) ? NULL : fdopen(fd, "w+");
	if (f->f)
		return EXIT_OK;
	err = errno;
	close(fd);
	return fail(EXIT_REFUSED, "%s: %s", path, strerror(err));
}

int backup_create_for(struct backup_file *f, const char *path, const char *recipients)
{
	int status;

	*f = (struct backup_file){ .spooled = true, .recipients = recipients };
	status = *recipients ? stream_check_binary(path) ?: spool_open(&f->f) :
			       backup_create(f, path);
	reserve_guard(status == EXIT_OK);
	return status;
}

int backup_write_status(const struct backup_file *f, int err)
{
	if (err && f->spooled)
		return stream_temp_failed(-err);
	if (!err)
		return EXIT_OK;
	return fail(EXIT_REFUSED, BACKUP_UNWRITABLE ": %s%s", reserve_strerror(-err),
		    err == -ENOSPC ? "; free space, or use another file system" : "");
}

/* A spool checks the space itself. */
static int take_space(struct backup_file *f, size_t len)
{
	if (f->spooled)
		return 0;
	if (f->checked < len) {
		int err = reserve_check(fileno(f->f), max_u64(len, CHECK_BYTES));

		if (err)
			return err;
		f->checked = max_u64(len, CHECK_BYTES);
	}
	f->checked -= len;
	return 0;
}

int backup_put(struct backup_file *f, struct bytes data)
{
	int err = take_space(f, data.len);

	f->sum = crc32c(f->sum, data.data, data.len);
	return err ?: !data.len || fwrite(data.data, 1, data.len, f->f) == data.len ? 0 : -errno;
}

int backup_restart(struct backup_file *f)
{
	FILE *empty;

	f->sum = 0;
	rewind(f->f);
	if (!f->spooled)
		return ftruncate(fileno(f->f), 0) ? -errno : 0;
	if (spool_open(&empty))
		return -EIO;
	fclose(f->f);
	f->f = empty;
	return 0;
}

int backup_sync(struct backup_file *f)
{
	return fflush(f->f) || (!f->spooled && fsync(fileno(f->f))) ? -errno : 0;
}

int backup_finish(struct backup_file *f)
{
	uint8_t sum[SUM_LEN];

	be32_store(sum, f->sum);
	return fwrite(sum, 1, sizeof(sum), f->f) == sizeof(sum) ? backup_sync(f) : -errno;
}

/* Make the rename of @f to @path durable. Return: 0 or an errno. */
static int sync_directory(const struct backup_file *f, const char *path)
{
	char copy[PATH_MAX];
	int fd, err;

	snprintf(copy, sizeof(copy), "%s", path);
	fd = open(dirname(copy), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	/* A directory may be writable without being readable. */
	if (fd < 0)
		return syncfs(fileno(f->f)) ? errno : 0;
	/* EINVAL: the file system does not sync directories. */
	err = fsync(fd) && errno != EINVAL ? errno : 0;
	close(fd);
	return err;
}

static int rename_into_place(struct backup_file *f, const char *path)
{
	const char *name = f->aside ? scratch_printf("%s" BACKUP_ASIDE, path) : path;
	int err = rename(backup_part_path(path), name) ? errno : 0;

	if (err)
		unlink(backup_part_path(path));
	else
		err = sync_directory(f, path);
	return err ? fail(EXIT_REFUSED, "%s: %s", path, strerror(err)) : EXIT_OK;
}

static int copy_to_stream(struct backup_file *f, const char *path)
{
	int status;

	/* The shell may have redirected it to a file. */
	if (stream_is_stdout(path) && !fseeko(f->f, 0, SEEK_END) &&
	    reserve_check(STDOUT_FILENO, (uint64_t)ftello(f->f)))
		return backup_write_status(&(struct backup_file){}, -ENOSPC);
	status = stream_deliver(f->f, path);
	if (status == EXIT_OK && stream_is_stdout(path) && dup2(STDERR_FILENO, STDOUT_FILENO) < 0)
		return fail(EXIT_REFUSED, "cannot close standard output: %s", strerror(errno));
	return status;
}

static int deliver(struct backup_file *f, const char *path, int status)
{
	if (status == EXIT_OK)
		status = f->spooled ? copy_to_stream(f, path) : rename_into_place(f, f->target);
	else if (!f->spooled)
		unlink(backup_part_path(f->target));
	fclose(f->f);
	return status;
}

/* The output of age passes through backup_put(). After an error, the rest is discarded. */
struct sink {
	struct backup_file *to;
	int err;
};

static ssize_t sink_write(void *sink, const char *data, size_t len)
{
	struct sink *s = sink;

	s->err = s->err ?: backup_put(s->to, bytes_of(data, len));
	return (ssize_t)len;
}

static int encrypt_to(const struct backup_file *f, struct backup_file *out)
{
	struct sink sink = { .to = out };
	FILE *stream = fopencookie(&sink, "w", (cookie_io_functions_t){ .write = sink_write });
	int status;

	if (!stream)
		return fail(EXIT_REFUSED, "out of memory");
	status = age_encrypt(f->f, stream, f->recipients);
	fclose(stream);
	return status ?: backup_write_status(out, sink.err ?: backup_sync(out));
}

static int deliver_encrypted(struct backup_file *f, const char *path)
{
	struct backup_file out;
	int status = backup_create(&out, path);

	out.aside = f->aside;
	status = status ?: deliver(&out, path, encrypt_to(f, &out));
	fclose(f->f);
	return status;
}

int backup_close(struct backup_file *f, const char *path, int status)
{
	status = status == EXIT_OK && f->recipients ? deliver_encrypted(f, path) :
						      deliver(f, path, status);
	reserve_guard(false);
	return status;
}

int backup_close_lacking(struct backup_file *f, const char **path, int status, const char *lacks,
			 bool accepted)
{
	char target[PATH_MAX];
	struct stat st;

	f->aside = status == EXIT_OK && lacks && !accepted && !stream_is_output(*path) &&
		   !stat(*path, &st) && S_ISREG(st.st_mode) && st.st_size;
	status = backup_close(f, *path, status);
	if (status == EXIT_OK && f->aside && !stream_target(*path, target))
		*path = scratch_printf("%s" BACKUP_ASIDE, target);
	return status;
}

struct bytes backup_next(struct backup_file *f, uint16_t *type)
{
	const size_t most = CLIENT_MSG_MAX + WIRE_CTL_LARGE_MAX;
	uint8_t *room = LARGE_STATIC(most);
	struct wire_header h;
	struct bytes msg;
	size_t len;

	if (fread(room, 1, HEADER, f->f) != HEADER ||
	    wire_local_frame_len(bytes_of(room, HEADER), &len) || len < HEADER || len > most ||
	    fread(room + HEADER, 1, len - HEADER, f->f) != len - HEADER)
		return bytes_of(NULL, 0);
	msg = bytes_of(room, len);
	if (wire_header_decode(msg, &h))
		return bytes_of(NULL, 0);
	*type = h.type;
	f->sum = crc32c(f->sum, msg.data, msg.len);
	return msg;
}

bool backup_sum_ok(struct backup_file *f)
{
	uint8_t sum[SUM_LEN];

	return fread(sum, 1, sizeof(sum), f->f) == sizeof(sum) && be32_load(sum) == f->sum &&
	       fgetc(f->f) == EOF;
}
