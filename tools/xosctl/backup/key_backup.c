// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Backups of the key store; backup/format.h describes the file.
 *
 * The store goes on while a snapshot of it is read (agents/kv/api/snapshot.h). What has changed since is
 * read again, until all was the same twice (the double collect of Afek et al., Atomic Snapshots of
 * Shared Memory, 1993). So it does no harm that an owner which was restarted lets a late transaction
 * into the snapshot; and where none can be kept, keys that are at rest are still of one moment.
 */
#include "cmd/cmd.h"

#include <errno.h>
#include <inttypes.h>
#include <search.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>

#include <common/base/be.h>
#include <common/base/bounds.h>
#include <common/base/siphash.h>
#include <common/wire/generated/control.h>

#include "agent.h"
#include "backup/age.h"
#include "backup/authority.h"
#include "backup/check.h"
#include "backup/grid.h"
#include "backup/grid_key.h"
#include "backup/lack.h"
#include "backup/migrate/format3.h"
#include "backup/scheduled.h"
#include "backup/secrets.h"
#include "backup/vnodes.h"
#include "config/replicas.h"
#include "confirm.h"
#include "desired.h"
#include "identity/revoke.h"
#include "progress.h"
#include "scratch.h"
#include "stream.h"
#include "usage.h"
#include "vnode/deploy.h"

#define FILE_USAGE \
	"FILE [ prefix KEY ] [ no-vnodes ] [ strict ] [ partial ] [ encrypt RECIPIENT ]..."

#define PART_ITEMS    256
/* How often all is read, at most; then the file tells of no single moment. */
#define PASSES_MAX    10
/* Snapshots that are tried before the keys are read as they are. */
#define SNAPSHOTS_MAX 3
/* Without a snapshot: how often a collection is read until it holds still. */
#define REREADS_MAX   20
/* A third of the time for which one is kept. */
#define PIN_AGAIN_S   10
/* In the place of an exit status: the snapshot is lost, and nothing was said of it. */
#define SNAPSHOT_LOST (-1)
/* Five times the interval at which xosd tries to report a pending restore. */
#define RESTORE_REPORT_MS 500

/**
 * struct part - keys that were read together
 * @next: the part behind it
 * @sum: of keys, versions and values
 * @system: it includes system keys
 * @from_len: length of its first key
 * @to_len: length of the key after it; 0: there is no end
 * @keys: those two keys
 */
struct part {
	struct part *next;
	uint64_t sum;
	bool system;
	uint16_t from_len;
	uint16_t to_len;
	uint8_t keys[];
};

/**
 * struct collection - a hash, list or set whose header was read
 * @next: the one that was found before it
 * @id: in the keys of its elements
 * @len: length of @key
 * @key: its key
 */
struct collection {
	struct collection *next;
	struct redis_id id;
	uint16_t len;
	uint8_t key[] counted_by(len);
};

/**
 * struct reading - one part being read
 * @agent: who is asked
 * @at: time of the snapshot, 0: there is none
 * @pinned: when it was pinned last
 * @data: its items, as they came
 * @len: bytes of them
 * @cap: room in @data
 * @items: how many
 * @total: items read in all parts and passes
 * @sum: see struct part
 * @last: last key
 * @value: its value, in @data
 * @desired: the desired state, which is in no part; in scratch memory
 * @any_keys: there was an item that is no reserved key
 * @file: the backup
 * @parts: all parts so far
 * @parts_end: where the next one is linked
 * @collect: add the collections that are read to @found
 * @found: collections, the latest first
 * @expanded: the latest of them whose elements have parts
 * @ids: @found as a search tree
 */
struct reading {
	struct client *agent;
	uint64_t at;
	time_t pinned;
	uint8_t *data;
	size_t len;
	size_t cap;
	uint64_t items;
	uint64_t total;
	uint64_t sum;
	struct backup_key last;
	struct bytes value;
	struct bytes desired;
	bool any_keys;
	struct backup_file *file;
	struct part *parts;
	struct part **parts_end;
	bool collect;
	struct collection *found;
	struct collection *expanded;
	void *ids;
};

static int by_id(const void *a, const void *b)
{
	const struct collection *x = a, *y = b;

	return memcmp(&x->id, &y->id, sizeof(x->id));
}

static int collection_add(struct reading *r, struct bytes key, const struct redis_id *id)
{
	struct collection *c = malloc(sizeof(*c) + key.len), **in_tree;

	if (!c)
		return -ENOMEM;
	*c = (struct collection){ .next = r->found, .id = *id, .len = (uint16_t)key.len };
	memcpy(c->key, key.data, key.len);
	in_tree = tsearch(c, &r->ids, by_id);
	if (in_tree && *in_tree == c)
		r->found = c;
	else
		free(c);
	return in_tree ? 0 : -ENOMEM;
}

/* The whole name of a long Redis key is stored like the only element of a collection. */
static int name_add(struct reading *r, struct bytes key)
{
	uint8_t buf[NAME_ITEM_LEN];
	struct bytes name = name_item_key(key, buf);
	struct redis_id id;

	if (collection_part(name, bytes_of(NULL, 0), &id) != PART_ELEMENT)
		return 0;
	return collection_add(r, name, &id);
}

static void sum_add(struct reading *r, struct bytes b)
{
	const uint64_t key[2] = { r->sum, b.len };

	r->sum = siphash(key, b.data, b.len);
}

static int item_read(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_ctl_key_item m;
	struct reading *r = ctx;
	struct redis_value v;
	uint8_t version[8];

	if (type != WIRE_CTL_KEY_ITEM || wire_ctl_key_item_decode(msg, &m))
		return -EPROTO;
	while (r->len + msg.len > r->cap) {
		r->cap = r->cap ? 2 * r->cap : 1024 * 1024;
		r->data = realloc(r->data, r->cap);
		if (!r->data)
			return -ENOMEM;
	}
	memcpy(r->data + r->len, msg.data, msg.len);
	r->value = bytes_of(r->data + r->len + (m.value.len ? m.value.data - msg.data : 0),
			    m.value.len);
	/* Its secrets must not reach the file as they are. */
	if (bytes_eq(m.key, bytes_of(DESIRED_KEY, DESIRED_KEY_LEN)))
		r->desired = scratch_copy(m.value);
	else
		r->len += msg.len;
	r->any_keys |= !dht_key_reserved(m.key);
	r->items++;
	progress_show("backup: %" PRIu64 " items read", ++r->total);
	be64_store(version, m.version);
	sum_add(r, m.key);
	sum_add(r, bytes_of(version, sizeof(version)));
	sum_add(r, m.value);
	backup_key_set(&r->last, m.key);
	if (r->collect && name_add(r, m.key))
		return -ENOMEM;
	if (r->collect && collection_decode(m.key, m.value, &v))
		return collection_add(r, m.key, &v.id);
	return 0;
}

static int item_pinned(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_ctl_key_pinned m;
	struct reading *r = ctx;

	if (type != WIRE_CTL_KEY_PINNED || wire_ctl_key_pinned_decode(msg, &m))
		return -EPROTO;
	r->at = m.at;
	return 0;
}

/* Make a snapshot, or keep the one that there is. */
static bool pin(struct reading *r)
{
	struct wire_ctl_key_pin m = { .seq = client_next_seq(r->agent), .at = r->at };
	struct buf b = agent_buffer();

	r->pinned = time(NULL);
	return !wire_ctl_key_pin_encode(&m, &b) &&
	       !client_call(r->agent, buf_bytes(&b), item_pinned, r);
}

static int read_part(struct reading *r, const struct backup_range *range, bool system,
		     uint64_t limit)
{
	struct wire_ctl_key_range m = {
		.from = backup_key_of(&range->from),
		.to = backup_key_of(&range->to),
		.limit = limit,
		.at = r->at,
		.has_at = r->at,
		.system = system,
		.subkeys = true,
	};
	struct buf b = agent_buffer();
	int err;

	if (r->at && labs(time(NULL) - r->pinned) >= PIN_AGAIN_S)
		pin(r);
	r->len = 0;
	r->items = 0;
	r->sum = 0;
	m.seq = client_next_seq(r->agent);
	err = wire_ctl_key_range_encode(&m, &b);
	if (!err)
		err = client_call(r->agent, buf_bytes(&b), item_read, r);
	return err == -ESTALE && r->at ? SNAPSHOT_LOST : agent_verdict(r->agent, err);
}

/* Write what was read last as the content of @range. */
static int write_part(struct reading *r, const struct backup_range *range)
{
	int err = format_write_range(r->file, range);

	return backup_write_status(r->file,
				   err ? err : backup_put(r->file, bytes_of(r->data, r->len)));
}

static int part_add(struct reading *r, const struct backup_range *range, bool system)
{
	struct part *p = malloc(sizeof(*p) + range->from.len + range->to.len);

	if (!p)
		return fail(EXIT_REFUSED, "out of memory");
	*p = (struct part){ .sum = r->sum,
			    .system = system,
			    .from_len = (uint16_t)range->from.len,
			    .to_len = (uint16_t)range->to.len };
	memcpy(p->keys, range->from.b, p->from_len);
	memcpy(p->keys + p->from_len, range->to.b, p->to_len);
	*r->parts_end = p;
	r->parts_end = &p->next;
	return write_part(r, range);
}

/* Read a range into new parts of PART_ITEMS items each. */
static int read_range(struct reading *r, const struct backup_range *range, bool system)
{
	struct backup_range part = *range;

	for (;;) {
		int status = read_part(r, &part, system, PART_ITEMS);
		bool more;

		if (status != EXIT_OK)
			return status;
		more = r->items == PART_ITEMS && key_advance(&r->last) &&
		       range_has(range, backup_key_of(&r->last));
		if (more)
			part.to = r->last;
		status = part_add(r, &part, system);
		if (status != EXIT_OK || !more)
			return status;
		part = (struct backup_range){ .from = part.to, .to = range->to };
	}
}

/* Elements are stored outside the prefix of their key: add those of newly found collections. */
static int read_elements(struct reading *r)
{
	struct collection *end = r->expanded;
	struct backup_range elements;
	int status = EXIT_OK;

	r->expanded = r->found;
	for (struct collection *c = r->found; c != end && status == EXIT_OK; c = c->next) {
		range_of_elements(&elements, &c->id);
		status = read_range(r, &elements, false);
	}
	return status;
}

static int next_pass(struct reading *r, uint64_t *changed)
{
	struct backup_range range;
	int status = EXIT_OK;

	*changed = 0;
	for (struct part *p = r->parts; p && status == EXIT_OK; p = p->next) {
		backup_key_set(&range.from, bytes_of(p->keys, p->from_len));
		backup_key_set(&range.to, bytes_of(p->keys + p->from_len, p->to_len));
		status = read_part(r, &range, p->system, 0);
		if (status != EXIT_OK || r->sum == p->sum)
			continue;
		++*changed;
		p->sum = r->sum;
		status = write_part(r, &range);
	}
	return status;
}

/* The header changes with every element, so equal headers enclose a consistent reading. */
static int reread_collection(struct reading *r, struct bytes key)
{
	struct backup_range header, elements;
	int status = EXIT_OK;
	struct redis_value v;
	uint64_t sum = 0;

	range_of_key(&header, key);
	for (int i = 0; i < REREADS_MAX && status == EXIT_OK; i++) {
		status = read_part(r, &header, false, 0);
		if (status != EXIT_OK || (i && r->sum == sum))
			break;
		sum = r->sum;
		status = write_part(r, &header);
		if (status != EXIT_OK || !r->items || !collection_decode(key, r->value, &v))
			break;
		range_of_elements(&elements, &v.id);
		status = read_range(r, &elements, false);
	}
	return status;
}

/* The keys never held still together: get at least each object from one moment. */
static int reread_objects(struct reading *r, bool system)
{
	struct backup_range range;
	int status = EXIT_OK;

	r->collect = false;
	for (struct collection *c = r->found; c && status == EXIT_OK; c = c->next)
		status = reread_collection(r, bytes_of(c->key, c->len));
	if (status != EXIT_OK || !system)
		return status;
	/* A batch that the grid moves meanwhile is in one of the ranges. A topic precedes its batches. */
	format3_batches(&range, bytes_of(NULL, 0));
	status = read_range(r, &range, true);
	range_of_topics(&range, TOPIC_HEAD);
	return status != EXIT_OK ? status : read_range(r, &range, true);
}

static void reading_free(struct reading *r)
{
	struct part *next;

	for (struct part *p = r->parts; p; p = next) {
		next = p->next;
		free(p);
	}
	tdestroy(r->ids, free);
	free(r->data);
}

/**
 * struct job - a backup
 * @path: of its file
 * @recipients: the keys to encrypt it to; may be empty
 * @header: what it is of
 * @archive: the authority and the trust records, if it is encrypted
 * @strict: an incomplete backup is discarded
 * @partial: an incomplete backup is a success
 * @no_vnodes: leave the virtual nodes out
 * @restoring: a machine with a pending restore, of which the user has been warned; or NULL
 * @snapshots: that may still be tried
 * @changed: parts that changed in the last pass
 * @vnodes: virtual nodes in the file
 * @lacks: see lack.h
 * @report: what the file contains
 */
struct job {
	const char *path;
	char recipients[AGE_RECIPIENTS_SIZE];
	struct backup_header header;
	struct secure_blob archive;
	bool strict;
	bool partial;
	bool no_vnodes;
	const char *restoring;
	int snapshots;
	uint64_t changed;
	uint32_t vnodes;
	const char *lacks;
	struct backup_report report;
};

static void say_done(const struct job *job)
{
	print_open_object(NULL);
	print_uint(PRINT_ANY, "items", "%s items", job->report.items);
	print_bool(PRINT_JSON, "moment", NULL, !job->changed);
	print_text(job->changed ? ", each as it was at some moment" :
				  ", all as they were at one moment");
	if (job->vnodes)
		print_uint(PRINT_ANY, "vnodes",
			   job->vnodes > 1 ? "; %s virtual nodes" : "; %s virtual node",
			   job->vnodes);
	print_close_object();
	print_nl();
}

static int read_all(struct reading *r, struct job *job)
{
	bool prefix = !range_is_all(&job->header.range);
	struct backup_range range;
	int status = EXIT_OK;

	r->collect = prefix || !r->at;
	for (uint8_t db = 0; db < REDIS_DATABASES && status == EXIT_OK; db++) {
		if (range_in_database(&range, &job->header.range, db))
			status = read_range(r, &range, job->header.system);
	}
	/* The index of the file needs the flush record to omit flushed keys. */
	range_of_key(&range, bytes_str(REDIS_FLUSH_KEY));
	if (status == EXIT_OK && prefix)
		status = read_range(r, &range, false);
	/* With the rules, a restore of the prefix can warn if its grid has none. */
	range_of_key(&range, bytes_of(ACL_KEY, ACL_KEY_LEN));
	if (status == EXIT_OK && prefix)
		status = read_range(r, &range, true);
	job->changed = 1;
	for (int i = 1; i < PASSES_MAX && status == EXIT_OK && job->changed; i++) {
		if (prefix)
			status = read_elements(r);
		if (status == EXIT_OK)
			status = next_pass(r, &job->changed);
	}
	if (status != EXIT_OK || !job->changed)
		return status;
	if (job->strict)
		return fail(EXIT_REFUSED,
			    "no snapshot is kept, and the keys change faster than they are read");
	return reread_objects(r, job->header.system);
}

/* Read the new file back before it replaces the previous backup. */
static int check_file(struct job *job, FILE *f)
{
	int status = EXIT_OK;
	struct backup_index ix = { .name = job->path, .status = &status };

	index_open(&ix, f);
	backup_check(&ix, &job->header.range, true, &job->report);
	index_close(&ix);
	if (job->report.incomplete)
		lack_add(&job->lacks, "%" PRIu64 " objects in it are incomplete: %s",
			 job->report.incomplete,
			 job->changed ? "they changed while they were read" :
					"they are damaged in the grid; delete or restore them");
	if (status == EXIT_OK && job->lacks && job->strict)
		return fail(EXIT_REFUSED, "%s was not written: %s", job->path, job->lacks);
	return status;
}

/* What "init from" needs besides the contents of the store. */
static int write_grid_items(struct backup_file *f, const struct secure_blob *archive)
{
	const uint8_t replicas = '0' + replicas_count();
	int err = 0;

	if (replicas != '0')
		err = format_write_item(f, BACKUP_KEY_REPLICAS, bytes_of(&replicas, 1));
	if (!err && archive->len)
		err = format_write_item(f, BACKUP_KEY_ARCHIVE,
					bytes_of(archive->data, archive->len));
	return backup_write_status(f, err);
}

static int check_target(const struct job *job)
{
	struct stat st;

	/* It may be the file that "init from" has read. */
	if (job->strict || (strcmp(job->path, "-") != 0 && !stat(job->path, &st) &&
			    S_ISREG(st.st_mode) && st.st_size))
		return fail(EXIT_REFUSED,
			    "%s has not finished restoring the grid, so %s is not %s; wait, or run "
			    "\"xosctl init abandon\" if that machine is lost",
			    job->restoring, job->path, job->strict ? "written" : "replaced");
	return confirm("%s has not finished restoring the grid, so this backup is incomplete.",
		       job->restoring);
}

static int check_restoring(struct job *job)
{
	struct desired_state *state = NULL;
	int status;

	if (job->restoring)
		return EXIT_OK;
	status = desired_read_if_allowed(&state);
	if (state && backups_pending_restore(state))
		job->restoring = scratch_printf("%s", backups_pending_restore(state)->name);
	free(state);
	return job->restoring ? check_target(job) : status;
}

/* A rebuilt grid reports its restore just after it begins to serve, and is empty until then. */
static int check_restoring_again(struct job *job, const struct reading *r)
{
	if (!r->any_keys && !job->restoring)
		pause_ms(RESTORE_REPORT_MS);
	return check_restoring(job);
}

/* The desired state and its virtual nodes. @encoded is empty if the user may not read the secrets. */
static int write_desired(struct backup_file *f, struct job *job, struct bytes encoded)
{
	struct desired_state *state = NULL;
	int status = encoded.len ? EXIT_OK : desired_read_if_allowed(&state);

	if (encoded.len && desired_state_decode(encoded, &state))
		return fail(EXIT_REFUSED, "cannot decode the grid's desired state");
	if (!state)
		return status;
	if (!encoded.len && state->n && !local_reachable())
		lack_add(&job->lacks, "only root can save the users, settings and secrets");
	if (encoded.len && *job->recipients)
		status = backup_write_status(
			f, format_write_item(f, bytes_of(DESIRED_KEY, DESIRED_KEY_LEN), encoded));
	else if (encoded.len)
		status = secrets_seal(f, state);
	if (status == EXIT_OK && !job->no_vnodes)
		status = vnodes_write(f, state, &job->vnodes, &job->lacks);
	free(state);
	return status;
}

static int backup_to(struct backup_file *f, struct client *agent, struct job *job)
{
	struct reading r = { .agent = agent, .file = f, .parts_end = &r.parts };
	int status = backup_write_status(f, format_write_header(f, &job->header));

	if (status == EXIT_OK && job->snapshots-- > 0 && !pin(&r))
		status = SNAPSHOT_LOST;
	/* During the read, a restore may end, or a new grid may begin to serve. */
	status = status ?: check_restoring(job) ?: read_all(&r, job);
	status = status ?: check_restoring_again(job, &r);
	reading_free(&r);
	if (status != EXIT_OK)
		return status;
	if (job->restoring)
		lack_add(&job->lacks, "%s has not finished restoring the grid", job->restoring);
	if (job->changed)
		lack_add(
			&job->lacks,
			"it is not consistent, because no snapshot was kept and the keys kept changing");
	if (job->header.system)
		status = write_grid_items(f, &job->archive) ?: write_desired(f, job, r.desired);
	status = status ?: backup_write_status(f, format_write_end(f, !job->changed));
	return status ?: check_file(job, f->f);
}

static int write_file(struct job *job, struct client *agent)
{
	struct backup_file f;
	int status;

	do {
		status = backup_create_for(&f, job->path, job->recipients);
		if (status != EXIT_OK)
			break;
		status = backup_to(&f, agent, job);
		status = backup_close_lacking(&f, &job->path, status, job->lacks, job->partial);
	} while (status == SNAPSHOT_LOST);
	return status;
}

/* Set *@unexported if the secrets get a key that only the grid has. */
static int prepare_key(bool *unexported)
{
	struct desired_state *state = NULL;
	int status = desired_read(&state);

	if (status == EXIT_OK && secrets_exist(state)) {
		*unexported = grid_key_needs_export(state) || !grid_key_current(state);
		status = grid_key_ensure(state);
	}
	free(state);
	return status;
}

static int run_job(struct job *job)
{
	struct client *agent;
	int status = agent_open(AGENT_XOSD, &agent);
	bool unexported = false;

	job->header.system = range_is_all(&job->header.range);
	job->header.databases = !job->header.system;
	status = status ?: check_restoring(job);
	/* An agent of release 0.4.0 does not list the outcomes. */
	job->header.outcomes = status == EXIT_OK && job->header.system && grid_is_upgraded();
	if (status == EXIT_OK && job->header.system && local_reachable())
		status = revoke_await_stored()	  ?:
				 *job->recipients ? EXIT_OK :
						    prepare_key(&unexported);
	/* Before the snapshot, so that the trust records enrol no user that it lacks. */
	if (status == EXIT_OK && job->header.system && *job->recipients)
		status = authority_archive(&job->archive);
	status = status ?: write_file(job, agent);
	secure_blob_wipe(&job->archive);
	if (status != EXIT_OK)
		return status;
	say_done(job);
	if (!job->report.items && job->report.topics && !print_options.json)
		backup_notice("the backup also has %" PRIu64 " topics, which do not count as items",
			      job->report.topics);
	if (job->header.system && !*job->recipients)
		backup_warn_unencrypted();
	if (unexported && !print_options.json)
		fputs("Warning: " GRID_KEY_ADVICE ".\n", stderr);
	return lack_report(scratch_printf("%s was written", job->path), job->lacks, job->partial);
}

/* Alone, or before an option of a backup, these words are no command. */
static bool match_command(struct args *args, const char *word)
{
	struct args rest = *args;

	if (!args_match(&rest, word) || !rest.argc || args_match(&rest, "strict") ||
	    args_match(&rest, "prefix") || args_match(&rest, "no-vnodes") ||
	    args_match(&rest, "partial"))
		return false;
	*args = rest;
	return true;
}

int backup_keys_strictly(const char *path, const char *recipients)
{
	struct job job = {
		.snapshots = SNAPSHOTS_MAX, .path = path, .strict = true, .no_vnodes = true
	};

	snprintf(job.recipients, sizeof(job.recipients), "%s", recipients);
	return run_job(&job);
}

static int backup(struct args *args)
{
	struct job job = { .snapshots = SNAPSHOTS_MAX };
	int status = EXIT_OK;

	if (args_match(args, "verify"))
		return backup_verify(args);
	if (args->argc && (args->argc == 1 || !usage_has_keyword(FILE_USAGE, args->argv[1])) &&
	    args_match(args, "key"))
		return grid_key_command(args);
	if (match_command(args, "schedule"))
		return backup_schedule(args);
	if (match_command(args, "run"))
		return backup_run(args);
	if (args->argc == 1 && usage_has_keyword("list ls show status", *args->argv))
		return backup_list();
	job.path = args_next(args);
	if (!job.path)
		return fail(EXIT_SYNTAX, "a file is expected");
	/* Before an option of a backup, any word names its file. */
	if (!args->argc || !usage_has_keyword(FILE_USAGE, *args->argv))
		status = stream_check_name(job.path);
	while (args->argc && status == EXIT_OK) {
		if (args_match(args, "strict"))
			job.strict = true;
		else if (args_match(args, "partial"))
			job.partial = true;
		else if (args_match(args, "no-vnodes"))
			job.no_vnodes = true;
		else if (args_match(args, "encrypt"))
			status = age_take_recipients(args, job.recipients);
		else if (!backup_take_prefix(args, &job.header.range, &status))
			status = args_end(args);
	}
	if (status == EXIT_OK && job.strict && job.partial)
		return fail(EXIT_SYNTAX, "'strict' and 'partial' exclude each other");
	return status == EXIT_OK ? run_job(&job) : status;
}

static const struct command commands[] = {
	{ "", FILE_USAGE,
	  "write keys, topics, users, settings, services and programs to a file ('-': standard output); "
	  "'strict' discards an incomplete backup, 'partial' accepts it",
	  backup },
	{ "", "verify FILE [ identity FILE ]",
	  "check that a backup is undamaged and complete; needs no grid", backup_verify },
	{ "", GRID_KEY_USAGE,
	  "save the key that decrypts the secrets in backups; 'renew' first makes a new one",
	  backup },
	{ "", "schedule " BACKUP_SCHEDULE_USAGE,
	  "let the grid back up keys and virtual nodes regularly", backup_schedule },
	{ "", "schedule { show | off }", "show the schedule and the newest backups, or end it",
	  backup_schedule },
	{ "", "schedule authority [ DIRECTORY ]",
	  "add the certificate authority on this machine to the encrypted backups",
	  backup_schedule },
	{ "", "list", "show the schedule, and the scheduled backups on this machine", backup },
	{ "", "run { now | due }",
	  "make a scheduled backup on this machine, at once or if it is due", backup_run },
	{ 0 },
};

const struct object object_backup = {
	.name = "backup",
	.help = "write a backup while the grid serves",
	.commands = commands,
	.direct = true,
};
