// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/log_file.h>

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include <common/base/assert.h>
#include <common/store/durable.h>
#include <common/store/log_job.h>
#include <common/store/migrate/migrate.h>
#include <common/store/record.h>
#include <common/store/segment.h>
#include <common/store/writer.h>

#define SEGMENT_BYTES	  (8ULL * 1024 * 1024)
#define BYTES_MAX	  (1024ULL * 1024 * 1024)
#define PENDING_BYTES_MAX (4ULL * 1024 * 1024)
/* Records written with one system call, at least one of the greatest. */
#define CHUNK_BYTES	  (512 * 1024)
#define RECORD_BYTES_MAX  (STORE_RECORD_HDR + STORE_LOG_RECORD_MAX + STORE_RECORD_ALIGN)
#define LAZY_NS		  (5 * 1000000ULL)
/* Bytes of the segments that stay although all in them is trimmed, at most. */
#define TRIMMED_KEPT	  (256ULL * 1024 * 1024)
/* Of the next spare segment so much is written between two groups: they hardly notice. */
#define SPARE_BYTES	  (256 * 1024)

/**
 * struct store_log_file - the log
 * @log: interface
 * @config: as opened, defaults filled in
 * @next_seq: of the next record; loop's thread, as all down to @replayed
 * @appended: records accepted
 * @refused: records refused
 * @path: of the directory, for messages
 * @lost: first synced record that the replay did not find, or 0
 * @lost_in: first record of the segment that should have it
 * @skipped: see struct store_log_file_stats
 * @replayed: the log was read; until then the writer has nothing to do
 * @jobs: spare jobs
 * @room: bytes that can be written without asking the disk for more; the
 *	writer sets it, the loop reads it
 * @spare_err: why there is no spare segment, 0: there is one, or none was wanted; in the same way
 * @shed: keep no trimmed segments for later; the loop sets it
 * @trim_seq: records up to this one are no longer needed; the loop sets it
 * @segments_n: for the counters; the writer sets it
 * @recycled: for the counters; the writer sets it
 * @syncs: for the counters; the writer sets it
 * @dir: folder; the writer's, once it runs, as all below
 * @mark_fd: file "durable"
 * @current: segment that is written
 * @firsts: first records of all segments in order, the current one included
 * @firsts_n: how many
 * @firsts_max: room in @firsts
 * @spare: the file "spare" is there
 * @next_spare: it is being made
 * @durable: highest record that is synced
 * @chunk: what @current has from @current.at on, and records that are not written; memory of blocks
 * @written: bytes of @chunk that are written
 * @synced_at: @current.at after the last successful sync
 * @synced_tail: contents of @chunk at that time: the last block, as far as it is used
 * @synced_len: bytes in @synced_tail
 * @stale_tail: @current may have unsynced records of an earlier run after its end
 * @writer: thread
 */
struct store_log_file {
	struct store_log log;
	struct store_log_file_config config;
	uint64_t next_seq;
	uint64_t appended;
	uint64_t refused;
	char path[STORE_LOG_REASON_MAX / 2];
	uint64_t lost;
	uint64_t lost_in;
	bool skipped;
	bool replayed;
	struct log_jobs jobs;
	_Atomic uint64_t room;
	_Atomic int spare_err;
	_Atomic bool shed;
	_Atomic uint64_t trim_seq;
	_Atomic uint64_t segments_n;
	_Atomic uint64_t recycled;
	_Atomic uint64_t syncs;
	int dir;
	int mark_fd;
	struct segment current;
	uint64_t *firsts;
	size_t firsts_n;
	size_t firsts_max;
	bool spare;
	struct segment_spare next_spare;
	uint64_t durable;
	struct buf chunk;
	size_t written;
	uint64_t synced_at;
	uint8_t synced_tail[SEGMENT_BLOCK];
	size_t synced_len;
	bool stale_tail;
	struct store_writer writer;
};

static struct store_log_file *file_of(struct store_log *log)
{
	return caa_container_of(log, struct store_log_file, log);
}

/* --- the writer's thread --------------------------------------------------------- */

static int sync_fd(struct store_log_file *l, int fd)
{
	if (l->config.sync)
		return l->config.sync(fd);
	return fdatasync(fd) ? -errno : 0;
}

static int flush_chunk(struct store_log_file *l)
{
	int err;

	if (l->chunk.len == l->written)
		return 0;
	err = segment_write(&l->current, &l->chunk);
	l->written = l->chunk.len;
	return err;
}

/* Everything up to record @last is on the disk. A commit that finds the disk full restarts here. */
static void mark_synced(struct store_log_file *l, uint64_t last)
{
	xassert(l->chunk.len == l->written && l->written < SEGMENT_BLOCK);
	l->durable = last;
	l->synced_at = l->current.at;
	l->synced_len = l->chunk.len;
	memcpy(l->synced_tail, l->chunk.data, l->synced_len);
}

/* After a failed write or sync nothing since the last sync can be trusted: write all of it again. */
static void rewind_to_synced(struct store_log_file *l)
{
	l->current.at = l->synced_at;
	l->chunk.len = l->written = l->synced_len;
	memcpy(l->chunk.data, l->synced_tail, l->synced_len);
}

static int sync_records(struct store_log_file *l, uint64_t last)
{
	int err = flush_chunk(l);

	if (!err)
		err = sync_fd(l, l->current.fd);
	if (!err)
		mark_synced(l, last);
	return err;
}

/* Room for records in the segment that is written. */
static uint64_t segment_room(const struct store_log_file *l)
{
	return l->current.fd >= 0 ? l->current.size - l->current.at - l->chunk.len : 0;
}

/* Everything before is synced when the next segment gets its name. */
static int rotate(struct store_log_file *l, uint64_t first)
{
	int err = l->current.fd >= 0 ? sync_records(l, first - 1) : 0;

	if (err)
		return err;
	segment_close(&l->current);
	xassert(l->firsts_n < l->firsts_max);
	err = segment_begin(l->dir, l->config.segment_bytes, first, &l->current);
	if (err)
		return err;
	segment_direct(&l->current);
	l->chunk.len = l->written = 0;
	l->spare = false;
	mark_synced(l, first - 1);
	l->firsts[l->firsts_n++] = first;
	return 0;
}

static int write_record(struct store_log_file *l, uint64_t seq, struct bytes payload)
{
	struct store_record r = { .seq = seq, .durable = l->durable, .payload = payload };
	size_t size = store_record_size(payload.len);
	int err = 0;

	if (size > segment_room(l)) {
		err = rotate(l, seq);
		r.durable = l->durable;
	} else if (size > l->chunk.cap - l->chunk.len) {
		err = flush_chunk(l);
	}
	return err ? err : store_record_encode(&r, l->current.salt, &l->chunk);
}

/*
 * Let go of segments that hold nothing but trimmed records. While there is a
 * spare, some of them stay: each is the next spare in its turn. To make one takes writing it twice.
 */
static void trim_segments(struct store_log_file *l)
{
	size_t most = TRIMMED_KEPT / l->config.segment_bytes;
	size_t kept = l->firsts_max / 4 < most ? l->firsts_max / 4 : most;
	uint64_t seq = atomic_load(&l->trim_seq);
	size_t old = 0, n;

	if (atomic_load(&l->shed))
		kept = 0;
	while (old + 1 < l->firsts_n && l->firsts[old + 1] <= seq + 1)
		old++;
	for (n = 0; n < old && !(l->spare && old - n <= kept); n++) {
		if (segment_retire(l->dir, l->firsts[n], !l->spare))
			break;
		if (!l->spare)
			l->recycled++;
		l->spare = true;
	}
	l->firsts_n -= n;
	memmove(l->firsts, l->firsts + n, l->firsts_n * sizeof(*l->firsts));
}

static void publish_room(struct store_log_file *l)
{
	uint64_t room = segment_room(l);

	if (l->spare && l->firsts_n < l->firsts_max)
		room += l->config.segment_bytes - SEGMENT_HDR;
	atomic_store(&l->room, l->stale_tail ? 0 : room);
	atomic_store(&l->segments_n, l->firsts_n);
}

/* Is there little room without the next segment: may what waits already need it? */
static bool is_urgent(const struct store_log_file *l)
{
	return segment_room(l) <= l->config.pending_bytes_max + RECORD_BYTES_MAX;
}

/* No record may be appended before this has succeeded. */
static int erase_stale_tail(struct store_log_file *l)
{
	int err;

	if (!l->stale_tail)
		return 0;
	err = segment_erase(&l->current, l->synced_at + l->synced_len);
	if (!err)
		err = sync_fd(l, l->current.fd);
	if (err)
		return err;
	l->stale_tail = false;
	segment_direct(&l->current);
	return 0;
}

/* The disk or the limit may not give a spare: then there is little room. */
static void make_room(struct store_log_file *l)
{
	int tail_err = erase_stale_tail(l), err = 0;

	trim_segments(l);
	/* A recycled segment may have become the spare while a new one was being made. */
	if (l->spare && atomic_load(&l->shed))
		segment_spare_drop(&l->next_spare, l->dir);
	if (!l->spare && l->firsts_n == l->firsts_max)
		err = -EFBIG;
	else if (!l->spare)
		err = segment_spare_make(&l->next_spare, l->dir, l->config.segment_bytes,
					 is_urgent(l) ? UINT64_MAX : SPARE_BYTES);
	l->spare = !err;
	atomic_store(&l->spare_err, tail_err ?: err == -EAGAIN ? 0 : err);
	publish_room(l);
}

static int write_records(struct store_log_file *l, struct cds_list_head *jobs)
{
	uint64_t last = l->durable;
	struct store_job *job;
	int err;

	cds_list_for_each_entry(job, jobs, node) {
		const struct log_job *j = caa_container_of(job, struct log_job, job);
		struct bytes payload;
		size_t pos = 0;

		for (uint64_t seq = j->seq; log_job_next(j, &pos, &payload); seq++) {
			/* An earlier attempt synced it, at the end of a segment. */
			if (seq <= l->durable)
				continue;
			err = write_record(l, seq, payload);
			if (err)
				return err;
			last = seq;
		}
	}
	return sync_records(l, last);
}

static int log_commit(void *ctx, struct cds_list_head *jobs)
{
	struct store_log_file *l = ctx;
	int err;

	if (cds_list_empty(jobs)) {
		make_room(l);
		return 0;
	}
	err = write_records(l, jobs);
	if (err) {
		rewind_to_synced(l);
		return err;
	}
	l->syncs++;
	durable_write(l->mark_fd, l->durable);
	/*
	 * What takes longer comes after the report, with an empty group; but not when all that
	 * can be appended until then might be refused for that.
	 */
	if (!l->spare && l->firsts_n < l->firsts_max) {
		if (is_urgent(l))
			make_room(l);
		else
			store_writer_kick(&l->writer);
	}
	publish_room(l);
	return 0;
}

/* --- the loop's thread ----------------------------------------------------------- */

static void log_release(void *ctx, struct store_job *job)
{
	struct store_log_file *l = ctx;

	log_job_put(&l->jobs, caa_container_of(job, struct log_job, job));
}

/*
 * The last segment goes on where its records end. They are written again: after a sync that failed
 * the system shows what the disk may not have, and takes it for synced. What lies behind must never
 * be read again; that it looks empty says as little.
 *
 * On a full disk even that may fail. The log then opens read-only if the disk itself has the
 * records, and erases the rest of the segment when there is space.
 */
static int resume(struct store_log_file *l, struct segment *s, struct bytes records, uint64_t last)
{
	int err = segment_resume(s, records);

	/* What is visited now counts as durable, whoever wrote it. */
	if (!err)
		err = sync_fd(l, s->fd);
	if (!err && fsync(l->dir))
		err = -errno;
	l->stale_tail = store_no_space(err);
	if (err && !(l->stale_tail && segment_on_disk(s, records)))
		return err;
	l->current = *s;
	if (!l->stale_tail)
		segment_direct(&l->current);
	l->written = (SEGMENT_HDR + records.len) % SEGMENT_BLOCK;
	err = buf_append(&l->chunk, records.data + records.len - l->written, l->written);
	mark_synced(l, last);
	return err;
}

static int record_lost(struct store_log_file *l, uint64_t segment, uint64_t seq)
{
	l->lost_in = segment;
	l->lost = seq;
	return -EBADMSG;
}

static bool segment_is_obsolete(const struct store_log_file *l, size_t i)
{
	return i + 1 < l->firsts_n && l->firsts[i + 1] <= l->config.obsolete + 1;
}

/* @scan has ended at an obsolete record: continue it after them. Return: where the intact run begins. */
static size_t obsolete_skip(struct store_log_file *l, const struct segment *s, struct bytes all,
			    struct store_record_scan *scan)
{
	l->skipped = true;
	for (uint64_t seq = l->config.obsolete; seq <= l->config.obsolete + 1; seq++) {
		size_t at = store_record_find(all, seq, s->salt);

		if (at < all.len) {
			store_record_scan(all, at, seq, s->salt, scan);
			return at;
		}
	}
	/* With a lower number there, the whole log is old, and later records may be lost with it. */
	if (durable_read(l->mark_fd) >= l->config.obsolete)
		scan->next = l->config.obsolete + 1;
	return scan->end;
}

/* Read one segment; @next: number of its first record, then of the one behind its last. */
static int replay_segment(struct store_log_file *l, struct segment *s, uint64_t *next, bool last,
			  store_log_visit_fn visit, void *ctx)
{
	struct store_record_scan scan;
	struct store_record r;
	struct bytes all;
	size_t at = 0;
	int err = segment_read(s, &all);

	if (err)
		return err == -EBADMSG ? record_lost(l, s->first, *next) : err;
	store_record_scan(all, 0, *next, s->salt, &scan);
	if (scan.next <= l->config.obsolete)
		at = obsolete_skip(l, s, all, &scan);
	if (scan.durable >= scan.next || (last && durable_read(l->mark_fd) >= scan.next))
		err = record_lost(l, s->first, scan.next);
	for (; at < scan.end && !err; at += r.size) {
		err = store_record_decode(bytes_of(all.data + at, all.len - at), s->salt, &r);
		xassert(!err);
		if (visit)
			err = visit(ctx, r.seq, r.payload);
	}
	*next = scan.next;
	if (!err && last)
		err = resume(l, s, bytes_of(all.data, scan.end), *next - 1);
	free((void *)all.data);
	return err;
}

static int log_replay(struct store_log *log, store_log_visit_fn visit, void *ctx)
{
	struct store_log_file *l = file_of(log);
	uint64_t next = l->firsts_n ? l->firsts[0] : 1;
	int err = 0;

	xassert(!l->replayed);
	for (size_t i = 0; i < l->firsts_n && !err; i++) {
		bool last = i + 1 == l->firsts_n;
		struct segment s;

		if (segment_is_obsolete(l, i)) {
			next = l->firsts[i + 1];
			continue;
		}
		/* A segment has its name from the record behind the last of the one before. */
		if (l->firsts[i] != next)
			return record_lost(l, l->firsts[i - 1], next);
		err = segment_open(l->dir, next, &s);
		if (err)
			return err;
		err = replay_segment(l, &s, &next, last, visit, ctx);
		if (err || !last)
			segment_close(&s);
	}
	/* Not even segments: never taken for an empty log. */
	if (!err && durable_read(l->mark_fd) >= next)
		err = record_lost(l, next, next);
	if (err)
		return err;
	l->next_seq = next;
	l->durable = next - 1;
	durable_write(l->mark_fd, l->durable);
	l->replayed = true;
	make_room(l);
	return 0;
}

static int append_check(struct store_log_file *l, size_t size, bool lazy)
{
	int err = l->replayed ? 0 : log_replay(&l->log, NULL, NULL);

	if (!err)
		err = store_writer_check(&l->writer, size, lazy);
	if (err)
		return err;
	/* The end of a segment that a record does not fit into stays empty. */
	if (l->writer.pending_bytes + size + RECORD_BYTES_MAX <= atomic_load(&l->room))
		return 0;
	store_writer_kick(&l->writer);
	return -ENOSPC;
}

static int log_append(struct store_log *log, struct bytes record, struct store_ticket *ticket)
{
	struct store_log_file *l = file_of(log);
	size_t size = store_record_size(record.len);
	int err = record.len > STORE_LOG_RECORD_MAX ? -EMSGSIZE :
						      append_check(l, size, ticket->lazy);

	if (!err)
		err = log_job_submit(&l->jobs, &l->writer, l->next_seq, record, ticket);
	if (err) {
		l->refused++;
		return err;
	}
	l->next_seq++;
	l->appended++;
	return 0;
}

static void log_trim(struct store_log *log, uint64_t seq)
{
	struct store_log_file *l = file_of(log);

	if (seq <= atomic_load(&l->trim_seq))
		return;
	atomic_store(&l->trim_seq, seq);
	if (l->replayed)
		store_writer_kick(&l->writer);
}

static uint64_t log_last(struct store_log *log)
{
	return file_of(log)->next_seq - 1;
}

static const struct store_log_ops log_ops = {
	.append = log_append,
	.replay = log_replay,
	.trim = log_trim,
	.last = log_last,
};

/* --- opening and closing ----------------------------------------------------------- */

static int by_number(const void *a, const void *b)
{
	uint64_t x = *(const uint64_t *)a, y = *(const uint64_t *)b;

	return x < y ? -1 : x > y;
}

static int list_segments(struct store_log_file *l, const char *path, char *reason)
{
	DIR *d = opendir(path);
	struct dirent *e;
	int err = d ? 0 : -errno;

	if (err) {
		snprintf(reason, STORE_LOG_REASON_MAX, "%s: %s", path, strerror(-err));
		return err;
	}
	while (!err && (e = readdir(d))) {
		uint64_t first;

		if (!segment_first(e->d_name, &first))
			continue;
		if (l->firsts_n < l->firsts_max) {
			l->firsts[l->firsts_n++] = first;
			continue;
		}
		snprintf(reason, STORE_LOG_REASON_MAX, "%s: more than %zu segments, the limit",
			 path, l->firsts_max);
		err = -EINVAL;
	}
	closedir(d);
	qsort(l->firsts, l->firsts_n, sizeof(*l->firsts), by_number);
	return err;
}

/* A damaged or foreign header is told at once, not at the replay. */
static int check_segments(struct store_log_file *l, const char *path, char *reason)
{
	for (size_t i = 0; i < l->firsts_n; i++) {
		char name[SEGMENT_NAME_MAX];
		struct segment s;
		int err = segment_open(l->dir, l->firsts[i], &s);

		if (!err)
			segment_close(&s);
		else if (err == -EPROTO)
			err = migrate_segment1(l->dir, l->firsts[i]);
		if (!err)
			continue;
		if (err == -EBADMSG && segment_is_obsolete(l, i))
			continue;
		segment_name(l->firsts[i], name);
		snprintf(reason, STORE_LOG_REASON_MAX, "%s/%s: %s", path, name,
			 err == -EBADMSG ? "the header is damaged" :
			 err == -EPROTO	 ? "unsupported format" :
					   strerror(-err));
		return err;
	}
	return 0;
}

static int open_dir(struct store_log_file *l, const char *path, char *reason)
{
	int err = 0;

	if (mkdir(path, 0700) && errno != EEXIST)
		err = -errno;
	if (!err) {
		l->dir = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
		if (l->dir >= 0)
			l->mark_fd = openat(l->dir, "durable", O_RDWR | O_CREAT | O_CLOEXEC, 0600);
		if (l->mark_fd < 0)
			err = -errno;
	}
	if (err)
		snprintf(reason, STORE_LOG_REASON_MAX, "%s: %s", path, strerror(-err));
	return err;
}

static void log_free(struct store_log_file *l)
{
	log_jobs_free(&l->jobs);
	segment_close(&l->current);
	segment_spare_drop(&l->next_spare, l->dir);
	if (l->mark_fd >= 0)
		close(l->mark_fd);
	if (l->dir >= 0)
		close(l->dir);
	free(l->chunk.data);
	free(l->firsts);
	free(l);
}

static struct store_log_file *log_alloc(const struct store_log_file_config *config)
{
	struct store_log_file *l = calloc(1, sizeof(*l));

	if (!l)
		return NULL;
	l->log.ops = &log_ops;
	l->config = *config;
	snprintf(l->path, sizeof(l->path), "%s", config->path);
	if (!l->config.segment_bytes)
		l->config.segment_bytes = SEGMENT_BYTES;
	if (!l->config.bytes_max)
		l->config.bytes_max = BYTES_MAX;
	if (!l->config.pending_bytes_max)
		l->config.pending_bytes_max = PENDING_BYTES_MAX;
	if (!l->config.lazy_ns)
		l->config.lazy_ns = LAZY_NS;
	l->config.segment_bytes -= l->config.segment_bytes % SEGMENT_BLOCK;
	/* What waits must fit while the spare segment is still being made. */
	if (l->config.pending_bytes_max > l->config.segment_bytes / 2)
		l->config.pending_bytes_max = l->config.segment_bytes / 2;
	l->next_seq = 1;
	l->dir = l->mark_fd = l->current.fd = l->next_spare.fd = -1;
	l->firsts_max = l->config.bytes_max / l->config.segment_bytes;
	l->firsts = calloc(l->firsts_max ? l->firsts_max : 1, sizeof(*l->firsts));
	l->chunk = buf_of(aligned_alloc(SEGMENT_BLOCK, CHUNK_BYTES + SEGMENT_BLOCK), CHUNK_BYTES);
	if (l->firsts && l->chunk.data)
		return l;
	log_free(l);
	return NULL;
}

int store_log_file_open(const struct store_log_file_config *config, struct store_log_file **out,
			char *reason)
{
	struct store_log_file *l = log_alloc(config);
	struct store_writer_config writer = {
		.commit = log_commit,
		.release = log_release,
		.ctx = l,
		.wakeup = config->wakeup,
		.wakeup_ctx = config->wakeup_ctx,
	};
	int err;

	if (!l) {
		snprintf(reason, STORE_LOG_REASON_MAX, "out of memory");
		return -ENOMEM;
	}
	writer.pending_bytes_max = l->config.pending_bytes_max;
	writer.lazy_ns = l->config.lazy_ns;
	writer.flushed = l->config.flushed;
	if (l->config.segment_bytes < STORE_LOG_SEGMENT_MIN || !l->firsts_max) {
		snprintf(reason, STORE_LOG_REASON_MAX, "%s: segments of %llu bytes do not fit",
			 config->path, (unsigned long long)l->config.segment_bytes);
		log_free(l);
		return -EINVAL;
	}
	err = open_dir(l, config->path, reason);
	if (!err)
		err = list_segments(l, config->path, reason);
	if (!err)
		err = check_segments(l, config->path, reason);
	if (!err) {
		err = store_writer_start(&l->writer, &writer);
		if (err)
			snprintf(reason, STORE_LOG_REASON_MAX, "cannot start a thread: %s",
				 strerror(-err));
	}
	if (err) {
		log_free(l);
		return err;
	}
	*out = l;
	return 0;
}

void store_log_file_close(struct store_log_file *l)
{
	if (!l)
		return;
	store_writer_stop(&l->writer);
	log_free(l);
}

struct store_log *store_log_file_log(struct store_log_file *l)
{
	return &l->log;
}

void store_log_file_flush(struct store_log_file *l)
{
	store_writer_flush(&l->writer);
}

void store_log_file_poll(struct store_log_file *l)
{
	store_writer_poll(&l->writer);
}

bool store_log_file_failed(struct store_log_file *l)
{
	return store_writer_failed(&l->writer);
}

bool store_log_file_error(struct store_log_file *l, char *reason)
{
	char name[SEGMENT_NAME_MAX];
	int err = l->writer.failed;

	segment_name(l->lost_in, name);
	if (l->lost)
		snprintf(reason, STORE_LOG_REASON_MAX,
			 "%s/%s: synced record %llu is damaged, or its segment is missing", l->path,
			 name, (unsigned long long)l->lost);
	else if (err)
		snprintf(reason, STORE_LOG_REASON_MAX, "%s: %s", l->path, strerror(-err));
	return l->lost || err;
}

int store_log_file_full(struct store_log_file *l)
{
	int err = store_writer_full(&l->writer);

	if (err)
		return err;
	return atomic_load(&l->room) < 2 * RECORD_BYTES_MAX ? atomic_load(&l->spare_err) : 0;
}

void store_log_file_retry(struct store_log_file *l)
{
	if (store_log_file_full(l))
		store_writer_kick(&l->writer);
}

uint32_t store_log_file_stalled(struct store_log_file *l)
{
	return store_writer_stalled(&l->writer);
}

void store_log_file_stats(struct store_log_file *l, struct store_log_file_stats *out)
{
	*out = (struct store_log_file_stats){
		.appended = l->appended,
		.refused = l->refused,
		.syncs = atomic_load(&l->syncs),
		.segments = atomic_load(&l->segments_n),
		.recycled = atomic_load(&l->recycled),
		.skipped = l->skipped,
	};
}

void store_log_file_shed(struct store_log_file *l, bool shed)
{
	if (atomic_exchange(&l->shed, shed) != shed && shed && l->replayed)
		store_writer_kick(&l->writer);
}
