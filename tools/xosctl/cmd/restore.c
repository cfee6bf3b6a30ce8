// SPDX-License-Identifier: GPL-2.0-or-later
/* Keys from a backup into a grid (backup.c has the file). */
#include "cmd.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include <common/wire/generated/control.h>

#include "agent.h"
#include "backup.h"

/* Of one transaction, so that its limits hold (txn/txn.h). */
#define STEPS_MAX 64
#define BYTES_MAX (80 * 1024)
#define KEYS_MAX  (14 * 1024)
/* How often one is tried while others come first, or a node is gone. */
#define TRIES_MAX 20

/**
 * struct batch - changes on their way
 * @steps: what they are; keys and values lie in @room
 * @n: how many
 * @keys: bytes of their keys
 * @room: memory
 * @used: bytes of it
 * @put: keys written so far
 * @removed: keys removed so far
 */
struct batch {
	struct wire_ctl_txn_step steps[STEPS_MAX];
	uint32_t n;
	size_t keys;
	uint8_t room[BYTES_MAX + WIRE_CTL_KEY_MAX + WIRE_CTL_VALUE_MAX];
	size_t used;
	uint64_t put;
	uint64_t removed;
};

/**
 * struct there - keys that are in the grid, in their order
 * @b: each with its length, two bytes, before it
 * @len: bytes
 * @cap: room
 * @at: those before are done with
 */
struct there {
	uint8_t *b;
	size_t len;
	size_t cap;
	size_t at;
};

static int ignore(void *ctx, uint16_t type, struct bytes msg)
{
	return 0;
}

static int try_batch(struct client *c, const struct batch *b)
{
	struct buf out = buf_of(agent_request, sizeof(agent_request));
	struct wire_ctl_txn m = { .seq = client_next_seq(c),
				  .strict = false,
				  .steps = { .v = b->steps, .n = b->n } };

	return wire_ctl_txn_encode(&m, &out) ? -EMSGSIZE :
					       client_call(c, buf_bytes(&out), ignore, NULL);
}

/* To write the same again does no harm. */
static int flush(struct batch *b)
{
	const struct timespec pause = { .tv_nsec = 200 * 1000000 };
	struct client *c;
	int status, err = -EAGAIN;

	if (!b->n)
		return EXIT_OK;
	status = agent_open(AGENT_XOSD, &c);
	if (status != EXIT_OK)
		return status;
	for (int i = 0; i < TRIES_MAX && (err == -EAGAIN || err == -ECANCELED ||
					  err == -ETIMEDOUT || err == -EHOSTUNREACH);
	     i++) {
		if (i)
			nanosleep(&pause, NULL);
		err = try_batch(c, b);
	}
	b->n = 0;
	b->used = 0;
	b->keys = 0;
	return agent_verdict(c, err);
}

static struct bytes keep(struct batch *b, struct bytes data)
{
	uint8_t *to = b->room + b->used;

	if (data.len)
		memcpy(to, data.data, data.len);
	b->used += data.len;
	return bytes_of(to, data.len);
}

static int change(struct batch *b, struct bytes key, const struct bytes *value)
{
	struct wire_ctl_txn_step *s;
	int status = EXIT_OK;

	if (b->n == STEPS_MAX || b->used + key.len + (value ? value->len : 0) > BYTES_MAX ||
	    b->keys + key.len > KEYS_MAX)
		status = flush(b);
	s = &b->steps[b->n++];
	*s = (struct wire_ctl_txn_step){ .kind = value ? WIRE_CTL_TXN_KIND_WRITE :
							 WIRE_CTL_TXN_KIND_DELETE };
	s->key = keep(b, key);
	b->keys += key.len;
	if (value) {
		s->value = keep(b, *value);
		s->has_value = true;
	}
	b->put += value != NULL;
	b->removed += !value;
	return status;
}

/* --- what is there already ---------------------------------------------------------------- */

static int there_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_ctl_key_item m;
	struct there *t = ctx;

	if (type != WIRE_CTL_KEY_ITEM || wire_ctl_key_item_decode(msg, &m))
		return -EPROTO;
	if (t->len + 2 + m.key.len > t->cap) {
		t->cap = 2 * t->cap + 2 + m.key.len;
		t->b = realloc(t->b, t->cap);
		if (!t->b)
			return -ENOMEM;
	}
	t->b[t->len++] = (uint8_t)(m.key.len >> 8);
	t->b[t->len++] = (uint8_t)m.key.len;
	memcpy(t->b + t->len, m.key.data, m.key.len);
	t->len += m.key.len;
	return 0;
}

static int there_read(struct there *t, const struct backup_range *r, uint64_t limit)
{
	t->len = 0;
	t->at = 0;
	return AGENT_REQUEST(AGENT_XOSD, ctl_key_range, there_item, t,
			     .from = backup_key_of(&r->from), .to = backup_key_of(&r->to),
			     .limit = limit);
}

/* Remove what lies before a key of the backup, or (NULL) all that is left. */
static int remove_before(struct there *t, struct batch *b, const struct bytes *key)
{
	int status = EXIT_OK;

	while (t->at < t->len && status == EXIT_OK) {
		size_t len = (size_t)t->b[t->at] << 8 | t->b[t->at + 1];
		struct bytes old = bytes_of(t->b + t->at + 2, len);
		int c = key ? bytes_cmp(old, *key) : -1;

		if (c > 0)
			break;
		t->at += 2 + len;
		if (c < 0)
			status = change(b, old, NULL);
	}
	return status;
}

/* --- the file ----------------------------------------------------------------------------- */

/**
 * struct restore - a restore
 * @file: backup
 * @want: the keys that are wanted of it
 * @part: those of the part that is being read
 * @there: what the grid has there
 * @batch: changes
 */
struct restore {
	struct backup_file file;
	struct backup_range want;
	struct backup_range part;
	struct there there;
	struct batch batch;
};

/* What two ranges have in common; false: nothing. */
static bool narrow(struct backup_range *r, const struct backup_range *to)
{
	if (bytes_cmp(backup_key_of(&r->from), backup_key_of(&to->from)) < 0)
		r->from = to->from;
	if (!r->to.len ||
	    (to->to.len && bytes_cmp(backup_key_of(&r->to), backup_key_of(&to->to)) > 0))
		r->to = to->to;
	return !r->to.len || bytes_cmp(backup_key_of(&r->from), backup_key_of(&r->to)) < 0;
}

static bool inside(const struct backup_range *r, struct bytes key)
{
	return bytes_cmp(key, backup_key_of(&r->from)) >= 0 &&
	       (!r->to.len || bytes_cmp(key, backup_key_of(&r->to)) < 0);
}

/* Is it whole? Then its range becomes that of @r, as far as it is wanted. */
static bool check_file(struct restore *r, bool *moment)
{
	struct wire_ctl_key_range all;
	struct wire_ctl_done done;
	struct backup_range range;
	uint16_t type = 0;
	struct bytes msg = backup_next(&r->file, &type);

	if (type != WIRE_CTL_KEY_RANGE || wire_ctl_key_range_decode(msg, &all))
		return false;
	backup_key_set(&range.from, all.from);
	backup_key_set(&range.to, all.to);
	while (msg.len && type != WIRE_CTL_DONE)
		msg = backup_next(&r->file, &type);
	if (!msg.len || wire_ctl_done_decode(msg, &done) || !backup_sum_ok(&r->file))
		return false;
	*moment = !done.error;
	if (!narrow(&r->want, &range))
		r->want.to = r->want.from;
	rewind(r->file.f);
	backup_next(&r->file, &type);
	return true;
}

/* The part before has come to its end. */
static int end_part(struct restore *r)
{
	return remove_before(&r->there, &r->batch, NULL);
}

static int begin_part(struct restore *r, struct bytes msg)
{
	struct wire_ctl_key_range m;
	int status = end_part(r);

	if (status != EXIT_OK || wire_ctl_key_range_decode(msg, &m))
		return status == EXIT_OK ? EXIT_REFUSED : status;
	/* The same part may come again: what was changed has to be there by then. */
	status = flush(&r->batch);
	backup_key_set(&r->part.from, m.from);
	backup_key_set(&r->part.to, m.to);
	r->there.len = 0;
	r->there.at = 0;
	if (status == EXIT_OK && narrow(&r->part, &r->want))
		status = there_read(&r->there, &r->part, 0);
	return status;
}

static int take_item(struct restore *r, struct bytes msg)
{
	struct wire_ctl_key_item m;
	int status;

	if (wire_ctl_key_item_decode(msg, &m))
		return EXIT_REFUSED;
	if (!inside(&r->want, m.key))
		return EXIT_OK;
	status = remove_before(&r->there, &r->batch, &m.key);
	return status == EXIT_OK ? change(&r->batch, m.key, &m.value) : status;
}

static int restore_all(struct restore *r)
{
	int status = EXIT_OK;
	uint16_t type = 0;
	struct bytes msg;

	while (status == EXIT_OK) {
		msg = backup_next(&r->file, &type);
		if (!msg.len || type == WIRE_CTL_DONE)
			break;
		status = type == WIRE_CTL_KEY_RANGE ? begin_part(r, msg) : take_item(r, msg);
	}
	status = status == EXIT_OK ? end_part(r) : status;
	return status == EXIT_OK ? flush(&r->batch) : status;
}

static int restore_file(struct restore *r, const char *path, bool replace)
{
	bool moment;
	int status;

	if (!check_file(r, &moment))
		return fail(EXIT_REFUSED, "%s: not a whole backup of keys", path);
	if (!moment)
		fprintf(stderr, "xosctl: keys changed while this backup was made: "
				"they are not all of one moment\n");
	status = there_read(&r->there, &r->want, 1);
	if (status == EXIT_OK && r->there.len && !replace)
		return fail(EXIT_REFUSED, "there are keys already; 'replace' makes them what they "
					  "are in the backup, and removes others");
	r->there.len = 0;
	status = status == EXIT_OK ? restore_all(r) : status;
	if (status != EXIT_OK)
		return status;
	print_open_object(NULL);
	print_uint(PRINT_ANY, "written", "%s keys written", r->batch.put);
	print_uint(PRINT_ANY, "removed", ", %s removed", r->batch.removed);
	print_close_object();
	print_nl();
	return EXIT_OK;
}

static int restore(struct args *args)
{
	static struct restore r;
	const char *path = args_next(args);
	bool replace = false;
	int status = EXIT_OK;

	if (!path)
		return fail(EXIT_SYNTAX, "a file is expected");
	r = (struct restore){ .want = { .from = { 0 } } };
	while (args->argc && status == EXIT_OK) {
		if (args_match(args, "replace"))
			replace = true;
		else if (!backup_take_prefix(args, &r.want, &status))
			status = args_end(args);
	}
	if (status != EXIT_OK)
		return status;
	r.file.f = fopen(path, "r");
	if (!r.file.f)
		return fail(EXIT_REFUSED, "%s: %s", path, strerror(errno));
	status = restore_file(&r, path, replace);
	fclose(r.file.f);
	free(r.there.b);
	return status;
}

static const struct command commands[] = {
	{ "", "FILE [ prefix KEY ] [ replace ]",
	  "write the keys of a backup; where there are keys already, 'replace' makes all as it "
	  "was, and removes what was not there",
	  restore },
	{ 0 },
};

const struct object object_restore = {
	.name = "restore",
	.help = "keys from such a file into the grid",
	.commands = commands,
	.direct = true,
};
