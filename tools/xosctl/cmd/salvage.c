// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Keys out of the data folders of agents that do not run, into a backup. For when too
 * many machines are lost for a majority of the copies of a key: no grid can tell then what was
 * acknowledged last, so of each key the newest of the copies that are left is taken. The writes of
 * undecided transactions are added by recover/votes.c.
 */
#include "cmd.h"

#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <common/base/be.h>
#include <common/base/crc32c.h>
#include <common/base/hex.h>
#include <kv/api/chunk.h>
#include <kv/api/outcome.h>
#include <overlay/ring/quorum.h>
#include <overlay/ring/transfer/page.h>
#include <common/store/store_disk.h>
#include <common/wire/generated/control.h>
#include <common/wire/generated/dht.h>
#include <grid/agent/copy_file.h>
#include <grid/desired/vnode_spec.h>
#include <grid/hub/sync.h>
#include <grid/syskeys/image.h>
#include <grid/syskeys/syskeys.h>

#include "agent.h"
#include "backup/check.h"
#include "backup/coverage.h"
#include "backup/lack.h"
#include "backup/secrets.h"
#include "identity/revoke.h"
#include "recover/merged.h"
#include "recover/votes.h"
#include "salvage.h"
#include "scratch.h"
#include "stream.h"

#define PATH_LEN 4096
/* A merged record: both parts of its version, whether it was deleted, and its value. */
#define HEAD_LEN 17

constexpr int OPEN_DIRECTORIES = 8;

/**
 * struct source - a data directory
 * @dir: its path
 * @stored: its ranges
 * @has_basis: items of its basis have been skipped
 * @filling: it is being read again, for those of them that no directory covers
 * @filled: their number
 * @outdated: tombstones may have been collected without its node
 * @doubtful: some of its items were used although they may have been deleted
 */
struct source {
	const char *dir;
	struct ring_stored stored;
	bool has_basis;
	bool filling;
	uint64_t filled;
	bool outdated;
	bool doubtful;
};

/* The newest intact copy of a system key in the files SYSKEYS_FILE. */
struct cached {
	struct wire_syskeys_version version;
	struct buf value;
};

/**
 * struct salvage - keys found so far
 * @merged: the newest record of each
 * @status: of writing them to @file
 * @source: the directory that is being read
 * @page: items that are being read
 * @votes: of the transactions that were in flight
 * @aborted: those of them that are left out
 * @writes_lost: writes of the others whose value no directory has
 * @large_lost: values in chunks that could not be put together
 * @unreadable: the store of the current data directory could not be read to its end
 * @coverage: ranges that the data directories have a copy of
 * @current: how many of them are from directories that are not outdated; these come first
 * @minority: some keys are from less than a majority of their current replicas
 * @header: of the backup
 * @report: what the backup contains
 * @file: backup
 * @cached: by enum syskey
 * @records: trust records of all directories
 * @revocations_saved: the backup has the revocations in @records
 * @sealing: exit status of writing the desired state with encrypted secrets
 * @recovery: for "xosctl recover", the version of the desired state that it has; otherwise NULL
 */
struct salvage {
	struct merged *merged;
	int status;
	struct source *source;
	struct page page;
	struct votes votes;
	uint64_t aborted;
	uint64_t writes_lost;
	uint64_t large_lost;
	bool unreadable;
	struct coverage coverage;
	size_t current;
	bool minority;
	struct backup_header header;
	struct backup_report report;
	struct backup_file file;
	struct cached cached[SYSKEYS];
	struct records records;
	bool revocations_saved;
	int sealing;
	const uint64_t *recovery;
};

/* Nothing is written to the stores that are read. */
static void wakeup(void *ctx)
{
}

/* Keep the record if it is the newest of its key so far. */
static int merge(void *ctx, struct bytes key, const struct wire_dht_stored *r)
{
	static uint8_t memory[HEAD_LEN + DHT_INLINE_MAX];
	struct buf record = buf_of(memory, sizeof(memory));
	struct salvage *s = ctx;
	int err = merged_get(s->merged, key, &record);
	uint8_t head[HEAD_LEN];

	be64_store(head, r->counter);
	be64_store(head + 8, r->writer);
	head[16] = r->tombstone;
	if (err && err != -ENOENT)
		return err;
	if (!err && memcmp(head, memory, sizeof(struct dht_version)) <= 0)
		return 0;
	record.len = 0;
	err = buf_append(&record, head, sizeof(head)) ?:
		      buf_append(&record, r->value.data, r->value.len);
	return err ?: merged_put(s->merged, key, buf_bytes(&record));
}

/* A basis may have deleted keys whose tombstones are gone, so it is the last resort. */
static bool item_select(struct salvage *s, uint8_t class, struct bytes key)
{
	struct source *src = s->source;

	if (!coverage_in_basis(&src->stored, class, key))
		return !src->filling;
	src->has_basis = true;
	if (!src->filling || coverage_classes(&s->coverage, key))
		return false;
	src->filled++;
	return true;
}

/*
 * Only an old write can have been deleted without a trace. If it was not, every current majority has it.
 * Return: the counter up to which the writes of @key in this directory are ignored.
 */
static uint64_t superseded_until(const struct salvage *s, struct bytes key)
{
	const struct coverage current = { .ranges = s->coverage.ranges, .n = s->current };

	if (!s->source->outdated ||
	    ring_bits(coverage_classes(&current, key)) < quorum_majority(s->coverage.replicas))
		return 0;
	return s->coverage.removed;
}

static bool item_counts(struct salvage *s, struct bytes key, uint64_t counter)
{
	if (counter <= superseded_until(s, key))
		return false;
	s->source->doubtful |= s->source->outdated && counter <= s->coverage.removed;
	return true;
}

static int take_page(struct salvage *s, uint8_t class)
{
	int err = 0;

	for (uint32_t i = 0; i < s->page.n && !err; i++) {
		const struct page_item *item = &s->page.item[i];
		struct wire_dht_stored r = { 0 };

		if (!item_select(s, class, item->key))
			continue;
		if (wire_set_decode(&wire_dht_stored_set, item->record, &r)) {
			err = -EBADMSG;
			break;
		}
		err = coverage_owns(&s->source->stored, class, item->key) ?
			      votes_add(&s->votes, class, item->key, &r,
					superseded_until(s, item->key)) :
			      0;
		/* Even an item that no backup has can prove a commit. */
		if (!err && r.counter && item_counts(s, item->key, r.counter))
			err = merge(s, item->key, &r);
	}
	return err;
}

static int take_store(struct salvage *s, struct store *store)
{
	int err = 0;

	for (uint8_t class = 0; class < RING_CLASSES_MAX && !err; class ++) {
		struct ring_key from = { .len = 0 };

		do {
			err = page_fill(&s->page, store, class, ring_key_bytes(&from),
					bytes_of(NULL, 0), true, 0, 0);
			s->unreadable = err != 0;
			err = err ? err : take_page(s, class);
			from = s->page.next;
		} while (!err && s->page.more);
	}
	return err;
}

/* What can be read of a damaged store is used, but its ranges do not count as covered. */
static int take_covered(struct salvage *s, struct store *store)
{
	size_t covered = s->coverage.n;
	int err = s->source->filling ? 0 : coverage_add(&s->coverage, store, &s->source->stored);

	if (err)
		return err;
	err = take_store(s, store);
	if (!s->unreadable)
		return err;
	if (!s->source->filling)
		backup_notice("%s: only a part of the store is readable: %s", s->source->dir,
			      strerror(-err));
	s->coverage.n = covered;
	return 0;
}

/* Read only the horizon and the place in the ring. */
static int take_horizon(struct salvage *s, struct store *store)
{
	int err = coverage_add(&s->coverage, store, &s->source->stored);

	s->coverage.n = 0;
	return err;
}

/* The owner of the database that is being read. nftw() passes no context. */
static struct stat store_owner;

static int entry_give_back(const char *path, const struct stat *file, int type, struct FTW *at)
{
	if (at->level == 1 && strncmp(path + at->base, "store.", strlen("store.")) != 0)
		return FTW_SKIP_SUBTREE;
	if (!at->level || type == FTW_NS || file->st_uid == store_owner.st_uid ||
	    (!S_ISDIR(file->st_mode) && file->st_nlink > 1))
		return FTW_CONTINUE;
	return lchown(path, store_owner.st_uid, store_owner.st_gid) ? FTW_STOP : FTW_CONTINUE;
}

/* Opening a store creates and replaces files. If they belonged to root, its agent could not start. */
static int give_back(const char *dir)
{
	char path[PATH_LEN];

	snprintf(path, sizeof(path), "%s/.", dir);
	if (geteuid() ||
	    !nftw(path, entry_give_back, OPEN_DIRECTORIES, FTW_PHYS | FTW_ACTIONRETVAL))
		return EXIT_OK;
	return fail(EXIT_REFUSED, "%s: cannot restore the owner of the store: %s", dir,
		    strerror(errno));
}

/* An agent that runs holds the lock of its folder. */
static int take_folder(struct salvage *s, struct source *src,
		       int (*take)(struct salvage *s, struct store *store))
{
	const char *dir = src->dir;
	char path[PATH_LEN], lock[PATH_LEN], reason[STORE_REASON_MAX];
	struct store_disk_config config = { .folder = dir, .wakeup = wakeup, .wakeup_ctx = s };
	struct store_disk *disk;
	int fd, err, status;

	snprintf(path, sizeof(path), "%s/store.db", dir);
	snprintf(lock, sizeof(lock), "%s/lock", dir);
	if (access(path, R_OK | W_OK) || stat(path, &store_owner))
		return fail(EXIT_REFUSED, "%s: %s", path, strerror(errno));
	fd = open(lock, O_RDWR | O_CLOEXEC);
	if (fd < 0 || flock(fd, LOCK_EX | LOCK_NB))
		return fail(EXIT_REFUSED, "%s: an agent uses it; stop the agent first", dir);
	if (store_disk_open(&config, &disk, reason)) {
		give_back(dir);
		close(fd);
		return fail(EXIT_REFUSED, "%s", reason);
	}
	s->source = src;
	err = take(s, store_disk_store(disk));
	store_disk_close(disk);
	status = give_back(dir);
	close(fd);
	if (err == -EXDEV)
		return fail(EXIT_REFUSED,
			    "%s belongs to another grid than the directories before it", dir);
	return err ? fail(EXIT_REFUSED, "%s: %s", dir, strerror(-err)) : status;
}

/* --- transactions in flight ----------------------------------------------------------------- */

static uint32_t classes_of(void *ctx, struct bytes key, uint32_t *all)
{
	const struct salvage *s = ctx;

	*all = (1U << s->coverage.replicas) - 1;
	return coverage_classes(&s->coverage, key);
}

static int version_of(void *ctx, struct bytes key, struct dht_version *out)
{
	static uint8_t record[HEAD_LEN + DHT_INLINE_MAX];
	struct buf b = buf_of(record, sizeof(record));
	struct salvage *s = ctx;
	int err = merged_get(s->merged, key, &b);

	*out = (struct dht_version){ 0 };
	if (!err)
		*out = (struct dht_version){ be64_load(record), be64_load(record + 8) };
	return err == -ENOENT ? 0 : err;
}

static void write_lost(void *ctx, struct bytes key)
{
	struct salvage *s = ctx;
	char text[KEY_TEXT_MAX];

	if (!key_in_backup(key, true) || dht_key_outcome(key))
		return;
	backup_notice("%s: a committed transaction wrote this key, but no directory has the value",
		      key_text(key, text));
	s->writes_lost++;
}

static int take_votes(struct salvage *s)
{
	const struct votes_grid grid = { .majority = quorum_majority(s->coverage.replicas ?: 1),
					 .classes = classes_of,
					 .version = version_of,
					 .apply = merge,
					 .lost = write_lost,
					 .ctx = s };
	int err = votes_decide(&s->votes, &grid, &s->aborted);

	if (err)
		return fail(EXIT_REFUSED, "cannot decide the transactions in flight: %s",
			    strerror(-err));
	return EXIT_OK;
}

/* --- cached system keys ------------------------------------------------------------------- */

/* Every node caches these. A grid without its permission rules would be open to all clients. */
static const struct bytes cached_keys[SYSKEYS] = {
	[SYSKEY_ACL] = { (const uint8_t *)ACL_KEY, ACL_KEY_LEN },
	[SYSKEY_SPACES] = { (const uint8_t *)DIR_SPACES_KEY, DIR_SPACES_KEY_LEN },
};

static int cached_take(struct cached *best, enum syskey key, struct bytes image)
{
	struct cached c = { .value = buf_of(malloc(image.len + 1), image.len) };
	struct wire_syskeys_part part;

	if (!c.value.data)
		return -ENOMEM;
	while (syskeys_image_next(&image, &part)) {
		if (part.version.key == key && !buf_append(&c.value, part.data.data, part.data.len))
			c.version = part.version;
	}
	if (c.value.len != c.version.len || c.version.order <= best->version.order) {
		free(c.value.data);
		return 0;
	}
	free(best->value.data);
	*best = c;
	return 0;
}

static void cached_read(struct salvage *s, const char *dir)
{
	struct copy_file file = { .ctx = NULL };
	struct buf image;
	int err = copy_file_read(&file, dir, SYSKEYS_FILE, &image);

	for (enum syskey i = 0; i < SYSKEYS && !err; i++) {
		if (cached_keys[i].len)
			err = cached_take(&s->cached[i], i, buf_bytes(&image));
	}
	free(image.data);
	if (err)
		backup_notice("%s/" SYSKEYS_FILE ": %s", dir, strerror(-err));
}

static const struct cached *cached_find(const struct salvage *s, struct bytes key)
{
	for (enum syskey i = 0; i < SYSKEYS; i++) {
		if (s->cached[i].value.len && bytes_eq(key, cached_keys[i]))
			return &s->cached[i];
	}
	return NULL;
}

/* A tombstone older than any item makes the scan of the merged store visit each cached key. */
static int cached_mark(struct salvage *s)
{
	const struct wire_dht_stored oldest = { .tombstone = true };
	int err = 0;

	for (enum syskey i = 0; i < SYSKEYS && !err; i++) {
		if (cached_keys[i].len)
			err = merge(s, cached_keys[i], &oldest);
	}
	return err;
}

/* --- the backup --------------------------------------------------------------------------- */

void salvage_records(struct records *records, const char *dir)
{
	char path[SECURE_PATH_MAX], reason[SECURE_REASON_MAX];

	if (records_load(records, secure_path(path, dir, "credentials"), reason) < 0)
		backup_notice("%s; after the restore, repeat the revocations made without a quorum",
			      reason);
}

static int put_record(struct salvage *s, struct bytes key, struct bytes value, uint64_t version)
{
	struct buf b = agent_buffer();
	struct wire_ctl_key_item m = { .key = key, .value = value, .version = version };

	return wire_ctl_key_item_encode(&m, &b) ? -EMSGSIZE : backup_put(&s->file, buf_bytes(&b));
}

static int put_desired(struct salvage *s, struct bytes key, struct bytes value, uint64_t version)
{
	struct desired_state *state, *revoked = NULL;
	int err = 0;

	if (desired_state_decode(value, &state))
		return put_record(s, key, value, version);
	if (!s->recovery && desired_next(state, VNODE_KIND, NULL))
		backup_notice(
			"the data of virtual nodes is not in this file, and a new grid cannot "
			"open it; to keep it, leave the data directories in their places and "
			"run 'xosctl recover' instead of 'init'");
	s->revocations_saved = !revoke_in_state(state, &s->records, &revoked);
	if (!s->recovery)
		s->sealing = secrets_seal_salvaged(&s->file, revoked ?: state);
	else if (state->version > *s->recovery)
		err = put_record(s, key, revoked ? revoked->encoded : value, version);
	free(revoked);
	free(state);
	return err;
}

static void warn_unsaved_revocations(const struct salvage *s)
{
	char id[ID_TEXT_MAX];

	if (s->revocations_saved)
		return;
	records_for_each(i, &s->records, RECORD_REVOKED)
		backup_notice(
			"this file may lack a revocation; after the restore, run 'xosctl vo revoke %s'",
			hex_format(s->records.v[i].id.b, XOS_ID_LEN, id));
}

static int put_value(struct salvage *s, struct bytes key, struct bytes value, uint64_t version)
{
	if (bytes_eq(key, bytes_of(DESIRED_KEY, DESIRED_KEY_LEN)))
		return put_desired(s, key, value, version);
	return put_record(s, key, value, version);
}

static int large_lost(struct salvage *s, struct bytes key)
{
	const struct cached *c = cached_find(s, key);
	char text[KEY_TEXT_MAX];

	if (c)
		return put_value(s, key, buf_bytes(&c->value), c->version.counter);
	backup_notice("%s: a part of this large value is missing", key_text(key, text));
	s->large_lost++;
	return 0;
}

/* Put a value together from its chunks, which must be of one write or match the checksum in its head. */
static int put_large(struct salvage *s, struct bytes key, struct bytes merged)
{
	static uint8_t record[HEAD_LEN + DHT_INLINE_MAX];
	struct bytes head = bytes_of(merged.data + HEAD_LEN, DHT_HEAD_LEN), data;
	uint8_t *value = LARGE_STATIC(DHT_VALUE_MAX), version[sizeof(struct dht_version)];
	uint32_t len = dht_head_len(head), sum;
	bool partial = dht_head_partial(head, &sum);

	memcpy(version, merged.data, sizeof(version));
	for (uint16_t i = 0; i < dht_chunks(len); i++) {
		struct buf b = buf_of(record, sizeof(record));
		uint8_t name[DHT_CHUNK_KEY_LEN];
		int err = merged_get(s->merged, dht_chunk_key(key, i, name), &b);
		uint32_t written;

		if (err)
			return err == -ENOENT ? large_lost(s, key) : err;
		written = dht_chunk_parse(bytes_of(record + HEAD_LEN, b.len - HEAD_LEN), i, &data);
		if (!partial && !i) {
			len = written;
			memcpy(version, record, sizeof(struct dht_version));
		}
		if (!written ||
		    (!partial && memcmp(version, record, sizeof(struct dht_version)) != 0))
			return large_lost(s, key);
		memcpy(value + i * DHT_CHUNK_LEN, data.data, data.len);
	}
	if (partial && crc32c(0, value, len) != sum)
		return large_lost(s, key);
	return put_value(s, key, bytes_of(value, len), be64_load(version));
}

static bool put_item(void *ctx, struct bytes key, struct bytes record)
{
	struct bytes value = bytes_of(record.data + HEAD_LEN, record.len - HEAD_LEN);
	struct salvage *s = ctx;
	const struct cached *c = cached_find(s, key);

	if (c && !coverage_classes(&s->coverage, key)) {
		s->status = put_value(s, key, buf_bytes(&c->value), c->version.counter);
		return !s->status;
	}
	if (record.data[16] || !key_in_backup(key, true))
		return true;
	s->status = dht_head_len(value) ? put_large(s, key, record) :
					  put_value(s, key, value, be64_load(record.data));
	return !s->status;
}

/* One part with everything in it. */
static int put_all(struct salvage *s)
{
	int err = coverage_gaps(&s->coverage, &s->header);

	err = err ? err : format_write_header(&s->file, &s->header);
	err = err ? err : format_write_range(&s->file, &s->header.range);
	err = err ? err : cached_mark(s);
	err = err ? err : merged_scan(s->merged, put_item, s) ?: s->status;
	err = err ? err : format_write_end(&s->file, !s->minority);
	return s->sealing ?: backup_write_status(&s->file, err);
}

static int check_file(struct salvage *s, const char *path)
{
	int status = EXIT_OK;
	struct backup_index ix = { .name = path, .status = &status };

	index_open(&ix, s->file.f);
	backup_check(&ix, &s->header.range, true, &s->report);
	index_close(&ix);
	s->report.incomplete += s->large_lost + s->writes_lost;
	if (status != EXIT_OK || s->header.partial || (!s->report.gaps && !s->report.incomplete))
		return status;
	return fail(EXIT_REFUSED,
		    "data is missing (key ranges: %" PRIu64 ", incomplete objects: %" PRIu64
		    "), so %s was not written; name more data directories, or add 'partial' to "
		    "accept the loss",
		    s->report.gaps, s->report.incomplete, path);
}

static void print_gaps(const struct salvage *s)
{
	print_open_array("missing");
	for (uint32_t i = 0; i < s->header.gaps_n; i++) {
		print_open_object(NULL);
		print_bytes(PRINT_JSON, "from", NULL, backup_key_of(&s->header.gaps[i].from));
		print_bytes(PRINT_JSON, "to", NULL, backup_key_of(&s->header.gaps[i].to));
		print_close_object();
	}
	print_close_array();
	print_uint(PRINT_JSON, "incomplete", NULL, s->report.incomplete);
	print_text("; missing: %" PRIu64 " key ranges, parts of %" PRIu64 " objects",
		   s->report.gaps, s->report.incomplete);
}

static void say_done(const struct salvage *s)
{
	print_open_object(NULL);
	print_uint(PRINT_ANY, "items", "%s items", s->report.items);
	print_uint(PRINT_JSON, "doubts", NULL, s->aborted);
	print_bool(PRINT_JSON, "majority", NULL, !s->minority);
	if (s->report.gaps || s->report.incomplete)
		print_gaps(s);
	print_close_object();
	print_nl();
}

static void warn_outdated(const struct source *src)
{
	if (src->filled)
		backup_notice("%s: using %" PRIu64 " outdated items in ranges that no directory "
			      "covers; they may bring back deleted keys",
			      src->dir, src->filled);
	if (src->doubtful)
		backup_notice(
			"%s: this replica is older than a fence or takeover in its class, and "
			"the other directories are no majority, so it may bring back deleted keys; "
			"leave it out if its node was fenced or replaced and the others cover all keys",
			src->dir);
}

static int take_sources(struct salvage *s, struct args *args)
{
	size_t n = (size_t)args->argc;
	struct source *all = calloc(n, sizeof(*all));
	int status = EXIT_OK;

	if (!all)
		return fail(EXIT_REFUSED, "out of memory");
	for (size_t i = 0; i < n && status == EXIT_OK; i++) {
		all[i].dir = args_next(args);
		status = take_folder(s, &all[i], take_horizon);
	}
	for (size_t i = 0; i < n && status == EXIT_OK; i++) {
		all[i].outdated = coverage_outdated(&s->coverage, &all[i].stored);
		if (!all[i].outdated)
			status = take_folder(s, &all[i], take_covered);
	}
	s->current = s->coverage.n;
	for (size_t i = 0; i < n && status == EXIT_OK; i++) {
		if (all[i].outdated)
			status = take_folder(s, &all[i], take_covered);
	}
	s->minority = coverage_minority(&s->coverage);
	for (size_t i = 0; i < n && status == EXIT_OK; i++) {
		all[i].filling = all[i].has_basis && s->header.partial;
		if (all[i].filling)
			status = take_folder(s, &all[i], take_covered);
		s->minority |= all[i].doubtful;
		warn_outdated(&all[i]);
		cached_read(s, all[i].dir);
		if (!s->recovery)
			salvage_records(&s->records, all[i].dir);
	}
	s->source = NULL;
	free(all);
	return status;
}

static int salvage_to(struct salvage *s, struct args *args, const char *path)
{
	int status = take_sources(s, args) ?: take_votes(s);
	const char *lacks = NULL;

	/* The administrator has confirmed that loss for a recovery. */
	if (s->minority && !s->recovery)
		lacks = "the directories are no majority of the replicas of some keys, so acknowledged "
			"writes may be missing; name more of them";
	if (status != EXIT_OK)
		return status;
	status = backup_create(&s->file, path);
	if (status != EXIT_OK)
		return status;
	status = put_all(s);
	if (status == EXIT_OK)
		status = check_file(s, path);
	status = backup_close_lacking(&s->file, &path, status, lacks, s->header.partial);
	if (status == EXIT_OK)
		warn_unsaved_revocations(s);
	if (status == EXIT_OK && !s->recovery)
		say_done(s);
	return status ?:
			lack_report(scratch_printf("%s is written", path), lacks, s->header.partial);
}

static int salvage_with(struct args *args, const char *path, const uint64_t *recovery)
{
	static struct salvage s;
	struct arena arena;
	void *memory;
	mode_t mask;
	int status;

	s = (struct salvage){ .header.system = true, .recovery = recovery };
	s.header.partial = args->argc && !strcmp(args->argv[args->argc - 1], "partial");
	args->argc -= s.header.partial;
	if (!path || !args->argc)
		return fail(EXIT_SYNTAX, "a file and data directories are expected");
	memory = calloc(1, PAGE_ARENA_SIZE);
	if (!memory)
		return fail(EXIT_REFUSED, "out of memory");
	arena_init(&arena, memory, PAGE_ARENA_SIZE);
	page_init(&s.page, &arena);
	/* The backup has all keys, so only its owner may read it. */
	mask = umask(0077);
	s.merged = merged_new();
	status = s.merged ? salvage_to(&s, args, path) : EXIT_REFUSED;
	merged_free(s.merged);
	umask(mask);
	votes_free(&s.votes);
	free(s.coverage.ranges);
	free(s.header.gaps);
	records_exit(&s.records);
	free(memory);
	for (enum syskey i = 0; i < SYSKEYS; i++)
		free(s.cached[i].value.data);
	return status;
}

int salvage_for_recovery(const char *path, struct args *args, uint64_t desired_version)
{
	return salvage_with(args, path, &desired_version);
}

static int salvage(struct args *args)
{
	const char *path = args_next(args);

	if (path && stream_check_name(path))
		return EXIT_SYNTAX;
	return (path && stream_is_output(path) ? stream_check_binary(path) : EXIT_OK) ?:
		       salvage_with(args, path, NULL);
}

static const struct command commands[] = {
	{ "", "FILE DATA-DIR... [ partial ]",
	  "write the newest copy of each key that is left in these directories into a backup; their "
	  "agents must not run; 'partial' accepts that keys or writes may be missing",
	  salvage },
	{ 0 },
};

const struct object object_salvage = {
	.name = "salvage",
	.help = "make a backup from the data directories of a failed grid",
	.commands = commands,
	.direct = true,
};
