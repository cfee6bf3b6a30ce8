// SPDX-License-Identifier: GPL-2.0-or-later
#include "spool.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>
#include <uv.h>

#include <common/base/minmax.h>

#include "age.h"
#include "reserve.h"
#include "stream.h"

/* The place of a segment in the file. age adds a header, and 16 bytes for each 64 KiB. */
constexpr size_t SLOT = SPOOL_SEGMENT + 4096;
/* A restore has up to three spools: the backup, its index, and one virtual node. */
constexpr unsigned int MEMORY_SHARE = 16;

/**
 * struct segment - SPOOL_SEGMENT bytes
 * @data: its contents, or NULL if they are only in the file
 * @stored: its length in the file; 0 if it was never written there
 * @dirty: @data is newer than the file
 * @used: the spool's @clock at the last access
 */
struct segment {
	uint8_t *data;
	size_t stored;
	bool dirty;
	uint64_t used;
};

struct spool {
	FILE *file;
	/* Made when the first segment leaves the memory. */
	FILE *identity;
	char recipient[AGE_RECIPIENT_SIZE];
	struct segment *segments;
	size_t n;
	size_t cached;
	size_t cached_max;
	uint64_t clock;
	uint64_t size;
	/* Of the stream. */
	uint64_t position;
};

size_t spool_memory()
{
	return min_u64(uv_get_total_memory(), uv_get_constrained_memory() ?: UINT64_MAX) /
	       MEMORY_SHARE;
}

struct spool *spool_new(size_t memory)
{
	struct spool *s = calloc(1, sizeof(*s));

	if (!s) {
		fail(EXIT_REFUSED, "out of memory");
		return nullptr;
	}
	s->cached_max = max_u64(memory / SPOOL_SEGMENT, 1);
	if (stream_temp_file(&s->file) == EXIT_OK)
		return s;
	free(s);
	return nullptr;
}

static void release(struct spool *s, struct segment *g)
{
	munmap(g->data, SPOOL_SEGMENT);
	g->data = nullptr;
	s->cached--;
}

void spool_free(struct spool *s)
{
	for (size_t i = 0; i < s->n; i++) {
		if (s->segments[i].data)
			release(s, &s->segments[i]);
	}
	stream_close(&s->identity);
	fclose(s->file);
	free(s->segments);
	free(s);
}

uint64_t spool_size(const struct spool *s)
{
	return s->size;
}

static off_t slot_of(const struct spool *s, const struct segment *g)
{
	return (off_t)((size_t)(g - s->segments) * SLOT);
}

static int make_key(struct spool *s)
{
	struct secure_blob key = {};

	if (age_generate(&key, s->recipient) == EXIT_OK)
		s->identity = age_memory_file(bytes_of(key.data, key.len));
	secure_blob_wipe(&key);
	return s->identity ? 0 : -EIO;
}

static int store(struct spool *s, struct segment *g)
{
	struct secure_blob sealed = {};
	int err = reserve_check(fileno(s->file), SLOT) ?: s->identity ? 0 : make_key(s);

	if (!err && (age_encrypt_bytes(bytes_of(g->data, SPOOL_SEGMENT), s->recipient, &sealed) ||
		     sealed.len > SLOT))
		err = -EIO;
	errno = ENOSPC;
	if (!err &&
	    pwrite(fileno(s->file), sealed.data, sealed.len, slot_of(s, g)) != (ssize_t)sealed.len)
		err = -errno;
	if (!err) {
		g->stored = sealed.len;
		g->dirty = false;
	}
	free(sealed.data);
	return err;
}

static int load(struct spool *s, struct segment *g)
{
	struct secure_blob clear = {};
	uint8_t *sealed = malloc(g->stored);
	bool good = sealed && stream_read_at(s->file, sealed, g->stored, slot_of(s, g)) &&
		    !age_decrypt_bytes(bytes_of(sealed, g->stored), s->identity, "a temporary file",
				       &clear) &&
		    clear.len == SPOOL_SEGMENT;

	if (good)
		memcpy(g->data, clear.data, SPOOL_SEGMENT);
	free(sealed);
	secure_blob_wipe(&clear);
	return good ? 0 : -EIO;
}

static int evict(struct spool *s)
{
	struct segment *oldest = nullptr;
	int err;

	for (struct segment *g = s->segments; g < s->segments + s->n; g++) {
		if (g->data && (!oldest || g->used < oldest->used))
			oldest = g;
	}
	if (!oldest)
		return 0;
	err = oldest->dirty ? store(s, oldest) : 0;
	if (!err)
		release(s, oldest);
	return err;
}

static int grow(struct spool *s, size_t n)
{
	struct segment *v = reallocarray(s->segments, n, sizeof(*v));

	if (!v)
		return -ENOMEM;
	memset(v + s->n, 0, (n - s->n) * sizeof(*v));
	s->segments = v;
	s->n = n;
	return 0;
}

/* Bring a segment into memory. */
static int fetch(struct spool *s, size_t number)
{
	int err = number < s->n ? 0 : grow(s, 2 * number + 1);
	struct segment *g;
	void *memory;

	if (err)
		return err;
	g = &s->segments[number];
	g->used = ++s->clock;
	if (g->data)
		return 0;
	err = s->cached < s->cached_max ? 0 : evict(s);
	if (err)
		return err;
	memory = mmap(nullptr, SPOOL_SEGMENT, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS,
		      -1, 0);
	if (memory == MAP_FAILED)
		return -errno;
	/* Otherwise each start of age would copy the page tables of all segments. */
	madvise(memory, SPOOL_SEGMENT, MADV_DONTFORK);
	madvise(memory, SPOOL_SEGMENT, MADV_DONTDUMP);
	g->data = memory;
	s->cached++;
	err = g->stored ? load(s, g) : 0;
	if (err)
		release(s, g);
	return err;
}

/* Read into @to, or write @from; the other one is NULL. */
static int transfer(struct spool *s, uint8_t *to, const uint8_t *from, size_t len, uint64_t at)
{
	for (size_t done = 0, step; done < len; done += step) {
		size_t number = (at + done) / SPOOL_SEGMENT, offset = (at + done) % SPOOL_SEGMENT;
		int err = fetch(s, number);

		if (err)
			return err;
		step = min_u64(len - done, SPOOL_SEGMENT - offset);
		if (from) {
			memcpy(s->segments[number].data + offset, from + done, step);
			s->segments[number].dirty = true;
			s->size = max_u64(s->size, at + done + step);
		} else if (to) {
			memcpy(to + done, s->segments[number].data + offset, step);
		}
	}
	return 0;
}

int spool_read(struct spool *s, void *to, size_t len, uint64_t at)
{
	return transfer(s, to, nullptr, len, at);
}

int spool_write(struct spool *s, const void *from, size_t len, uint64_t at)
{
	return transfer(s, nullptr, from, len, at);
}

static ssize_t cookie_read(void *spool, char *to, size_t len)
{
	struct spool *s = spool;
	size_t n = s->position < s->size ? min_u64(len, s->size - s->position) : 0;
	int err = spool_read(s, to, n, s->position);

	if (err) {
		errno = -err;
		return -1;
	}
	s->position += n;
	return (ssize_t)n;
}

static ssize_t cookie_write(void *spool, const char *from, size_t len)
{
	struct spool *s = spool;
	int err = spool_write(s, from, len, s->position);

	if (err) {
		errno = -err;
		return 0;
	}
	s->position += len;
	return (ssize_t)len;
}

static int cookie_seek(void *spool, off64_t *offset, int whence)
{
	struct spool *s = spool;

	if (whence != SEEK_SET)
		*offset += (off64_t)(whence == SEEK_CUR ? s->position : s->size);
	if (*offset < 0) {
		errno = EINVAL;
		return -1;
	}
	s->position = (uint64_t)*offset;
	return 0;
}

static int cookie_close(void *spool)
{
	spool_free(spool);
	return 0;
}

int spool_open(FILE **out)
{
	const cookie_io_functions_t io = { cookie_read, cookie_write, cookie_seek, cookie_close };
	struct spool *s = spool_new(spool_memory());

	*out = s ? fopencookie(s, "w+", io) : nullptr;
	if (s && !*out) {
		spool_free(s);
		return fail(EXIT_REFUSED, "out of memory");
	}
	return s ? EXIT_OK : EXIT_REFUSED;
}
