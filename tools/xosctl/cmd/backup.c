// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Backups of the key store. A file is what the agent answers, as it comes: the range that
 * was asked for, then for each part of it a ctl-key-range with the ctl-key-items that are
 * in it, a ctl-done, and a checksum of all (CRC-32C). Of two parts with the same range
 * the later one counts.
 *
 * The store goes on while a snapshot of it is read (agents/kv/dht/snapshot.h). What has changed since is
 * read again, until all was the same twice (the double collect of Afek et al., Atomic Snapshots of
 * Shared Memory, 1993). So it does no harm that an owner which was restarted lets a late transaction
 * into the snapshot; and where none can be kept, keys that are at rest are still of one moment.
 */
#include "cmd.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include <common/base/be.h>
#include <common/base/siphash.h>
#include <common/wire/generated/control.h>

#include "agent.h"
#include "backup.h"
#include "text.h"

#define PART_ITEMS    256
/* How often all is read, at most; then the file tells of no single moment. */
#define PASSES_MAX    10
/* Snapshots that are tried before the keys are read as they are. */
#define SNAPSHOTS_MAX 3
/* A third of the time for which one is kept. */
#define PIN_AGAIN_S   10
/* In the place of an exit status: the snapshot is lost, and nothing was said of it. */
#define SNAPSHOT_LOST (-1)

/**
 * struct part - keys that were read together
 * @next: the part behind it
 * @sum: of keys, versions and values
 * @items: how many
 * @from: its first key
 * @to: key behind it; empty: there is no end
 */
struct part {
	struct part *next;
	uint64_t sum;
	uint64_t items;
	struct backup_key from;
	struct backup_key to;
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
 * @sum: see struct part
 * @last: last key
 */
struct reading {
	struct client *agent;
	uint64_t at;
	time_t pinned;
	uint8_t *data;
	size_t len;
	size_t cap;
	uint64_t items;
	uint64_t sum;
	struct backup_key last;
};

void backup_key_set(struct backup_key *k, struct bytes from)
{
	k->len = from.len;
	if (from.len)
		memcpy(k->b, from.data, from.len);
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
	r->len += msg.len;
	r->items++;
	be64_store(version, m.version);
	sum_add(r, m.key);
	sum_add(r, bytes_of(version, sizeof(version)));
	sum_add(r, m.value);
	backup_key_set(&r->last, m.key);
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
	struct buf b = buf_of(agent_request, sizeof(agent_request));

	r->pinned = time(NULL);
	return !wire_ctl_key_pin_encode(&m, &b) &&
	       !client_call(r->agent, buf_bytes(&b), item_pinned, r);
}

static int read_part(struct reading *r, struct bytes from, struct bytes to, uint64_t limit)
{
	struct wire_ctl_key_range m = {
		.from = from, .to = to, .limit = limit, .at = r->at, .has_at = r->at
	};
	struct buf b = buf_of(agent_request, sizeof(agent_request));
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

static int write_range(struct backup_file *f, struct bytes from, struct bytes to, uint64_t items)
{
	struct wire_ctl_key_range m = { .from = from, .to = to, .limit = items };
	struct buf b = buf_of(agent_request, sizeof(agent_request));

	return wire_ctl_key_range_encode(&m, &b) ? -EMSGSIZE : backup_put(f, buf_bytes(&b));
}

static int write_part(struct backup_file *f, struct part *p, const struct reading *r)
{
	int err = write_range(f, backup_key_of(&p->from), backup_key_of(&p->to), r->items);

	p->sum = r->sum;
	p->items = r->items;
	err = err ? err : backup_put(f, bytes_of(r->data, r->len));
	return err ? fail(EXIT_REFUSED, "the file cannot be written: %s", strerror(-err)) : EXIT_OK;
}

/* The first key behind another one. The longest have no longer ones behind them. */
static void key_after(struct backup_key *k)
{
	if (k->len < sizeof(k->b)) {
		k->b[k->len++] = 0;
		return;
	}
	while (k->len && k->b[k->len - 1] == 0xff)
		k->len--;
	if (k->len)
		k->b[k->len - 1]++;
}

/* All for the first time: a part ends where so many items are full. */
static int first_pass(struct backup_file *f, struct bytes from, struct bytes to, struct reading *r,
		      struct part **parts)
{
	struct backup_key at;
	int status = EXIT_OK;
	bool more = true;

	backup_key_set(&at, from);
	while (status == EXIT_OK && more) {
		struct part *p = calloc(1, sizeof(*p));

		if (!p)
			return fail(EXIT_REFUSED, "there is no memory");
		*parts = p;
		parts = &p->next;
		p->from = at;
		backup_key_set(&p->to, to);
		status = read_part(r, backup_key_of(&at), to, PART_ITEMS);
		more = r->items == PART_ITEMS;
		if (status == EXIT_OK && more) {
			at = r->last;
			key_after(&at);
			p->to = at;
			more = at.len;
		}
		status = status == EXIT_OK ? write_part(f, p, r) : status;
	}
	return status;
}

static int next_pass(struct backup_file *f, struct part *parts, struct reading *r,
		     uint64_t *changed)
{
	int status = EXIT_OK;

	*changed = 0;
	for (struct part *p = parts; p && status == EXIT_OK; p = p->next) {
		status = read_part(r, backup_key_of(&p->from), backup_key_of(&p->to), 0);
		if (status != EXIT_OK || (r->sum == p->sum && r->items == p->items))
			continue;
		++*changed;
		status = write_part(f, p, r);
	}
	return status;
}

static int write_end(struct backup_file *f, bool moment)
{
	struct wire_ctl_done m = { .error = moment ? 0 : EAGAIN };
	struct buf b = buf_of(agent_request, sizeof(agent_request));
	int err = wire_ctl_done_encode(&m, &b) ? -EMSGSIZE : backup_put(f, buf_bytes(&b));

	err = err ? err : backup_finish(f);
	return err ? fail(EXIT_REFUSED, "the file cannot be written: %s", strerror(-err)) : EXIT_OK;
}

static void say_done(uint64_t items, uint64_t changed)
{
	print_open_object(NULL);
	print_uint(PRINT_ANY, "items", "%s items", items);
	print_bool(PRINT_JSON, "moment", NULL, !changed);
	if (!changed)
		print_text(", all as they were at one moment");
	else
		print_text(", each as it was at some moment: %" PRIu64
			   " parts still changed when they were read for the last time",
			   changed);
	print_close_object();
	print_nl();
}

/**
 * struct job - a backup
 * @range: of which keys
 * @strict: it has to be of one moment
 * @snapshots: that may still be tried
 */
struct job {
	struct backup_range range;
	bool strict;
	int snapshots;
};

static int backup_to(struct backup_file *f, struct job *job, uint64_t *items, uint64_t *changed)
{
	struct bytes from = backup_key_of(&job->range.from), to = backup_key_of(&job->range.to);
	struct reading r = { .data = NULL };
	struct part *parts = NULL, *next;
	int status = write_range(f, from, to, 0) ? EXIT_REFUSED : agent_open(AGENT_XOSD, &r.agent);

	if (status == EXIT_OK && job->snapshots-- > 0 && !pin(&r))
		status = SNAPSHOT_LOST;
	if (status == EXIT_OK)
		status = first_pass(f, from, to, &r, &parts);
	*changed = 1;
	for (int i = 1; i < PASSES_MAX && status == EXIT_OK && *changed; i++)
		status = next_pass(f, parts, &r, changed);
	if (status == EXIT_OK && *changed && job->strict)
		status = fail(EXIT_REFUSED,
			      "no snapshot is kept, and the keys change faster than they are read");
	if (status == EXIT_OK)
		status = write_end(f, !*changed);
	for (*items = 0; parts; parts = next) {
		next = parts->next;
		*items += parts->items;
		free(parts);
	}
	free(r.data);
	return status;
}

static int backup(struct args *args)
{
	struct job job = { .snapshots = SNAPSHOTS_MAX };
	const char *path = args_next(args);
	int status = EXIT_OK, err;
	uint64_t items, changed;
	struct backup_file f;

	if (!path)
		return fail(EXIT_SYNTAX, "a file is expected");
	while (args->argc && status == EXIT_OK) {
		if (args_match(args, "strict"))
			job.strict = true;
		else if (!backup_take_prefix(args, &job.range, &status))
			status = args_end(args);
	}
	if (status != EXIT_OK)
		return status;
	do {
		err = backup_create(&f, path);
		if (err)
			return fail(EXIT_REFUSED, "%s: %s", path, strerror(-err));
		status = backup_to(&f, &job, &items, &changed);
		if (backup_close(&f, path, status == EXIT_OK))
			return fail(EXIT_REFUSED, "%s: %s", path, strerror(errno));
	} while (status == SNAPSHOT_LOST);
	if (status == EXIT_OK)
		say_done(items, changed);
	return status;
}

static const struct command commands[] = {
	{ "", "FILE [ prefix KEY ] [ strict ]",
	  "write all keys into a file, as they were at one moment; 'strict' fails when that "
	  "cannot be done",
	  backup },
	{ 0 },
};

const struct object object_backup = {
	.name = "backup",
	.help = "the keys of the grid into a file, while it serves",
	.commands = commands,
	.direct = true,
};
