// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Requests about the namespaces of the directory. A deletion is one transaction, and leaves the
 * records to garbage collection. Before the name is added again, its remaining keys are purged.
 * Every write expects the version of the namespaces that was read first, in which the name is
 * absent, so a purge never touches a live namespace.
 */
#include "requests_impl.h"

#include <errno.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <directory/deleted.h>
#include <directory/directory.h>
#include <directory/index.h>
#include <kv/api/txn.h>

#define SPACES_KEY  bytes_of(DIR_SPACES_KEY, DIR_SPACES_KEY_LEN)
#define PURGE_BATCH (TXN_SMALL_KEYS - 1)

struct spaces_request {
	struct request req;
	struct txn_run run;
	struct txn_step read[2];
};

struct spaces_change {
	struct spaces_request base;
	struct wire_dctl_spaces_set m;
	struct dir_spaces old, new;
	struct dir_deleted deleted;
	/* The purge: its namespace in @new, the rest of this pass, and whether that found keys. */
	uint32_t at;
	struct dir_range range;
	bool found;
	/* The first step expects the version of the namespaces. */
	struct txn_step write[1 + PURGE_BATCH];
	uint8_t key[PURGE_BATCH][DHT_KEY_MAX];
	uint8_t msg[];
};

static void cancel_spaces(struct request *req)
{
	struct spaces_request *s = (struct spaces_request *)req;

	txn_run_stop(node_txns(req->all->node), &s->run);
}

static void spaces_start(struct spaces_request *s, struct txn_step *steps, uint32_t n,
			 void (*done)(struct txn_run *run))
{
	int err;

	s->run = (struct txn_run){
		.done = done, .ctx = s, .steps = steps, .steps_n = n, .strict = true
	};
	err = txn_own_start(node_txns(s->req.all->node), &s->run);
	if (err)
		request_end(&s->req, err, request_txn_text(err));
}

static void spaces_read(struct txn_run *run)
{
	struct spaces_request *s = run->ctx;
	int status = run->status ? run->status : s->read->status;

	if (!status || status == -ENOENT)
		REQUEST_SAY(&s->req, dctl_spaces, .text = s->read->result, .has_text = !status);
	status = status == -ENOENT ? 0 : status;
	request_end(&s->req, status, request_txn_text(status));
}

void handle_dir_spaces_show(struct requests *all, struct control_client *client,
			    const struct wire_dctl_spaces_show *m)
{
	struct spaces_request *s;

	s = request_start(all, client, m->seq, sizeof(*s), cancel_spaces);
	if (!s)
		return;
	s->read[0] = (struct txn_step){ .kind = TXN_READ, .key = SPACES_KEY };
	spaces_start(s, s->read, 1, spaces_read);
}

static void change_end(struct spaces_change *c, int status)
{
	struct request *req = &c->base.req;

	directory_changed(req->all->directory);
	if (status == -ECANCELED)
		request_end(req, -EEXIST, "the namespaces were changed concurrently; try again");
	else
		request_end(req, status, request_txn_text(status));
}

static uint64_t hash_of(const struct dir_space *s)
{
	return dir_space_hash(bytes_str(s->name));
}

/* Records whose definition was lost, not deleted, are kept. */
static bool is_added_again(const struct spaces_change *c, const struct dir_space *s)
{
	return !dir_spaces_line(c->m.old, bytes_str(s->name)).len &&
	       dir_deleted_cutoff(&c->deleted, hash_of(s));
}

static void change_written(struct txn_run *run)
{
	change_end(run->ctx, run->status);
}

static void change_write(struct spaces_change *c)
{
	uint64_t now = txn_now(node_txns(c->base.req.all->node));

	/* Nodes may have accepted records after the deletion, from their caches. */
	for (const struct dir_space *s = c->new.v; s < c->new.v + c->new.n; s++) {
		if (is_added_again(c, s))
			dir_deleted_put(&c->deleted, hash_of(s), now);
	}
	for (const struct dir_space *s = c->old.v; s < c->old.v + c->old.n; s++) {
		if (!dir_spaces_find(&c->new, bytes_str(s->name)))
			dir_deleted_put(&c->deleted, hash_of(s), now);
	}
	c->write[1] = (struct txn_step){ .kind = TXN_WRITE, .key = SPACES_KEY, .value = c->m.new };
	c->write[2] = (struct txn_step){ .kind = TXN_WRITE,
					 .key = DIR_DELETED_KEY,
					 .value = bytes_of(c->deleted.data, c->deleted.len) };
	spaces_start(&c->base, c->write, c->deleted.len ? 3 : 2, change_written);
}

static void purge_listed(struct txn_run *run);

static void purge_next(struct spaces_change *c)
{
	while (c->at < c->new.n &&
	       (c->new.v[c->at].backend != DIR_RING || !is_added_again(c, &c->new.v[c->at])))
		c->at++;
	if (c->at == c->new.n) {
		change_write(c);
		return;
	}
	if (!c->range.from_len) {
		dir_index_space(&c->new.v[c->at], &c->range);
		c->found = false;
	}
	c->base.read[0] = (struct txn_step){ .kind = TXN_RANGE,
					     .key = dir_range_from(&c->range),
					     .to = dir_range_to(&c->range),
					     .limit = PURGE_BATCH,
					     .listing = true };
	spaces_start(&c->base, c->base.read, 1, purge_listed);
}

static void purge_done(struct txn_run *run)
{
	struct spaces_change *c = run->ctx;

	/* This restarts the client's timeout. */
	REQUEST_SAY(&c->base.req, dctl_progress);
	if (run->status || !control_client_open(c->base.req.client)) {
		change_end(c, run->status ?: -ECONNRESET);
		return;
	}
	/* A node with an old cache may still write, so the last pass must find nothing. */
	c->at += !c->range.from_len && !c->found;
	purge_next(c);
}

static void purge_listed(struct txn_run *run)
{
	struct spaces_change *c = run->ctx;
	const struct txn_step *page = run->steps;
	struct dht_item item;
	size_t pos = 0;
	uint32_t n;

	if (run->status) {
		change_end(c, run->status);
		return;
	}
	for (n = 0; n < PURGE_BATCH && txn_step_item(page, &pos, &item); n++) {
		memcpy(c->key[n], item.key.data, item.key.len);
		c->write[1 + n] = (struct txn_step){ .kind = TXN_DELETE,
						     .key = bytes_of(c->key[n], item.key.len) };
		c->found = true;
	}
	if (page->more)
		dir_range_raise(&c->range, page->resume);
	else
		c->range.from_len = 0;
	if (n)
		spaces_start(&c->base, c->write, 1 + n, purge_done);
	else
		purge_done(run);
}

static void change_read(struct txn_run *run)
{
	struct spaces_change *c = run->ctx;
	const struct txn_step *text = &run->steps[0], *deleted = &run->steps[1];
	bool exists = !text->status;

	if (run->status || exists != c->m.has_old ||
	    (exists && !bytes_eq(text->result, c->m.old))) {
		change_end(c, run->status ?: -ECANCELED);
		return;
	}
	if (!deleted->status)
		dir_deleted_load(&c->deleted, deleted->result);
	c->write[0] = (struct txn_step){ .kind = TXN_EXPECT,
					 .key = SPACES_KEY,
					 .version = text->version };
	purge_next(c);
}

/* The agents must understand what they will read. */
static int spaces_check(struct control_client *client, uint32_t seq, struct bytes text)
{
	struct dir_spaces *all = malloc(sizeof(*all));
	uint32_t line = 0;
	int err = all ? dir_spaces_parse(text, all, &line) : -ENOMEM;

	free(all);
	if (err == -EINVAL)
		control_done(client, seq, err, "line %u is not a valid namespace definition", line);
	else if (err)
		control_done(client, seq, err, "there are too many namespaces");
	return err;
}

void handle_dir_spaces_set(struct requests *all, struct control_client *client, struct bytes msg)
{
	struct wire_dctl_spaces_set m;
	struct spaces_change *c;
	uint32_t line;

	if (wire_dctl_spaces_set_decode(msg, &m)) {
		control_undecoded(client, msg);
		return;
	}
	if (spaces_check(client, m.seq, m.new))
		return;
	c = request_start(all, client, m.seq, sizeof(*c) + msg.len, cancel_spaces);
	if (!c)
		return;
	memcpy(c->msg, msg.data, msg.len);
	xassert(!wire_dctl_spaces_set_decode(bytes_of(c->msg, msg.len), &c->m));
	xassert(!dir_spaces_parse(m.new, &c->new, &line));
	(void)dir_spaces_parse(m.old, &c->old, &line);
	c->base.read[0] = (struct txn_step){ .kind = TXN_READ, .key = SPACES_KEY };
	c->base.read[1] = (struct txn_step){ .kind = TXN_READ, .key = DIR_DELETED_KEY };
	spaces_start(&c->base, c->base.read, 2, change_read);
}
