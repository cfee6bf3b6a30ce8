// SPDX-License-Identifier: GPL-2.0-or-later
/* Requests about the directory: records, and the namespaces that they are in. */
#include "requests_impl.h"

#include <errno.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <directory/directory.h>
#include <kv/txn/txn.h>

_Static_assert(WIRE_DCTL_SPACES_MAX == DIR_SPACES_TEXT && WIRE_DCTL_ATTRS_MAX == ATTR_SET_MAX &&
		       WIRE_DCTL_KEY_MAX == DIR_KEY_MAX && WIRE_DCTL_SPACE_MAX == DIR_SPACE_MAX,
	       "sizes of the directory");

/* --- records --------------------------------------------------------------------------- */

/* The message is copied whole: the operation borrows from it. */
struct dir_request {
	struct request req;
	struct directory_op op;
	struct attr_set attrs;
	uint8_t msg[];
};

const char *request_dir_text(int status)
{
	switch (status) {
	case -ENODEV:
		return "there is no such namespace";
	case -ENOENT:
		return "fewer records match than are needed";
	case -ESRCH:
		return "this node provides no such record; only its provider can withdraw a record";
	case -EMSGSIZE:
		return "the record is too long";
	case -ENOBUFS:
		return "this node provides too many records";
	case -ECANCELED:
		return "the record was changed by somebody else at the same time";
	case -EHOSTUNREACH:
		return "nobody keeps the record, or the key store does not answer";
	default:
		return request_txn_text(status);
	}
}

static void cancel_dir(struct request *req)
{
	struct dir_request *r = (struct dir_request *)req;

	directory_cancel(req->all->directory, &r->op);
}

static struct dir_request *dir_request(struct requests *all, struct control_client *client,
				       uint32_t seq, struct bytes msg)
{
	struct dir_request *r = request_start(all, client, seq, sizeof(*r) + msg.len, cancel_dir);

	if (!r)
		return NULL;
	memcpy(r->msg, msg.data, msg.len);
	r->op.ctx = r;
	return r;
}

static void dir_start(struct dir_request *r)
{
	char text[QUERY_ERROR_MAX + 24];
	struct query_error why;
	int err = directory_start(r->req.all->directory, &r->op, &why);

	if (err == -EINVAL) {
		query_error_format(&why, text, sizeof(text));
		request_end(&r->req, err, text);
	} else if (err) {
		request_end(&r->req, err, "the directory has too many operations in flight");
	}
}

static void changed(struct directory_op *op)
{
	struct dir_request *r = op->ctx;

	if (!op->status)
		REQUEST_SAY(&r->req, dctl_provided, .holders = op->holders);
	request_end(&r->req, op->status, request_dir_text(op->status));
}

/* Attributes as configuration writes them. Return: NULL, or what is wrong with them. */
static const char *take_attrs(const struct wire_ctl_shown_list *list, struct attr_set *set)
{
	struct wire_ctl_shown in;
	struct attr a;
	size_t pos = 0;

	attr_set_init(set);
	while (wire_ctl_shown_list_next(list, &pos, &in)) {
		int err = dir_attr_parse(in.name, in.value, &a);

		if (!err && a.text.len > DIR_VALUE_MAX)
			err = -EMSGSIZE;
		err = err ? err : attr_set_put(set, &a);
		if (err)
			return err == -EINVAL	? "an attribute has a bad name or value" :
			       err == -EMSGSIZE ? "a value is too long" :
						  "there are too many attributes";
	}
	return NULL;
}

void handle_dir_provide(struct requests *all, struct control_client *client, struct bytes msg)
{
	struct wire_dctl_provide m;
	struct dir_request *r;
	const char *wrong;

	if (wire_dctl_provide_decode(msg, &m)) {
		control_undecoded(client, msg);
		return;
	}
	r = dir_request(all, client, m.seq, msg);
	if (!r)
		return;
	xassert(!wire_dctl_provide_decode(bytes_of(r->msg, msg.len), &m));
	wrong = take_attrs(&m.attrs, &r->attrs);
	if (!wrong && m.has_ttl_ms && (m.ttl_ms < DIR_TTL_MIN_MS || m.ttl_ms > DIR_TTL_MAX_MS))
		wrong = "a record counts from 1s to 7d";
	if (wrong) {
		request_end(&r->req, -EINVAL, wrong);
		return;
	}
	r->op.kind = DIRECTORY_PROVIDE;
	r->op.done = changed;
	r->op.space = m.space;
	r->op.key = m.key;
	r->op.attrs = &r->attrs;
	r->op.ttl_ms = m.ttl_ms;
	dir_start(r);
}

void handle_dir_withdraw(struct requests *all, struct control_client *client, struct bytes msg)
{
	struct wire_dctl_withdraw m;
	struct dir_request *r;

	if (wire_dctl_withdraw_decode(msg, &m)) {
		control_undecoded(client, msg);
		return;
	}
	r = dir_request(all, client, m.seq, msg);
	if (!r)
		return;
	xassert(!wire_dctl_withdraw_decode(bytes_of(r->msg, msg.len), &m));
	r->op.kind = DIRECTORY_WITHDRAW;
	r->op.done = changed;
	r->op.space = m.space;
	r->op.key = m.key;
	dir_start(r);
}

static void record_found(struct directory_op *op, const struct directory_item *item)
{
	static char text[ATTR_SET_MAX][DIR_VALUE_MAX + 1];
	struct wire_ctl_shown attrs[ATTR_SET_MAX];
	struct dir_request *r = op->ctx;
	struct attr a;

	for (uint32_t i = 0; i < item->attrs->n; i++) {
		size_t len;

		attr_set_at(item->attrs, i, &a);
		len = attr_format(&a, text[i], sizeof(text[i]));
		attrs[i] =
			(struct wire_ctl_shown){ .name = a.name, .value = bytes_of(text[i], len) };
	}
	REQUEST_SAY(&r->req, dctl_item, .key = item->key, .provider = item->provider,
		    .version = item->version, .left_ms = item->left_ms,
		    .attrs = { .v = attrs, .n = item->attrs->n });
}

const char *request_dir_outcome(enum directory_outcome outcome)
{
	static const char *const names[] = {
		[DIRECTORY_COMPLETE] = "complete",
		[DIRECTORY_PARTIAL] = "partial",
		[DIRECTORY_LIMIT] = "limit-reached",
	};

	return names[outcome];
}

static void query_done(struct directory_op *op)
{
	struct dir_request *r = op->ctx;

	if (!op->status || op->status == -ENOENT)
		REQUEST_SAY(&r->req, dctl_summary,
			    .outcome = bytes_str(request_dir_outcome(op->outcome)),
			    .found = op->count, .matched = op->matched, .asked = op->asked,
			    .hops = op->hops, .warnings = bytes_str(op->warnings),
			    .has_warnings = op->warnings[0] != 0);
	request_end(&r->req, op->status, request_dir_text(op->status));
}

void handle_dir_query(struct requests *all, struct control_client *client, struct bytes msg)
{
	struct wire_dctl_query m;
	struct dir_request *r;

	if (wire_dctl_query_decode(msg, &m)) {
		control_undecoded(client, msg);
		return;
	}
	r = dir_request(all, client, m.seq, msg);
	if (!r)
		return;
	xassert(!wire_dctl_query_decode(bytes_of(r->msg, msg.len), &m));
	r->op.kind = DIRECTORY_QUERY;
	r->op.found = record_found;
	r->op.done = query_done;
	r->op.space = m.space;
	r->op.key = m.key;
	r->op.by_key = m.has_key;
	r->op.text = m.query;
	dir_start(r);
}

/* --- namespaces ------------------------------------------------------------------------- */

/* One step: the text is read, or replaced when it is still what somebody saw. */
struct spaces_request {
	struct request req;
	struct txn_run run;
	struct txn_step step;
	uint8_t msg[];
};

static void cancel_spaces(struct request *req)
{
	struct spaces_request *s = (struct spaces_request *)req;

	txn_run_stop(node_txns(req->all->node), &s->run);
}

static void spaces_start(struct spaces_request *s, void (*done)(struct txn_run *run))
{
	int err;

	s->step.key = bytes_of(DIR_SPACES_KEY, DIR_SPACES_KEY_LEN);
	s->run = (struct txn_run){
		.done = done, .ctx = s, .steps = &s->step, .steps_n = 1, .strict = true
	};
	err = txn_own_start(node_txns(s->req.all->node), &s->run);
	if (err)
		request_end(&s->req, err, request_txn_text(err));
}

static void spaces_read(struct txn_run *run)
{
	struct spaces_request *s = run->ctx;
	int status = run->status ? run->status : s->step.status;

	if (!status || status == -ENOENT)
		REQUEST_SAY(&s->req, dctl_spaces, .text = s->step.result, .has_text = !status);
	status = status == -ENOENT ? 0 : status;
	request_end(&s->req, status, request_txn_text(status));
}

void handle_dir_spaces_show(struct requests *all, struct control_client *client, struct bytes msg)
{
	struct wire_dctl_spaces_show m;
	struct spaces_request *s;

	if (wire_dctl_spaces_show_decode(msg, &m)) {
		control_undecoded(client, msg);
		return;
	}
	s = request_start(all, client, m.seq, sizeof(*s), cancel_spaces);
	if (!s)
		return;
	s->step.kind = TXN_READ;
	spaces_start(s, spaces_read);
}

static void spaces_written(struct txn_run *run)
{
	struct spaces_request *s = run->ctx;

	directory_changed(s->req.all->directory);
	request_end(&s->req, run->status,
		    run->status == -EEXIST ? "somebody else has just changed the namespaces" :
					     request_txn_text(run->status));
}

/* The agents must understand what they will read. */
static int spaces_check(struct control_client *client, uint32_t seq, struct bytes text)
{
	struct dir_spaces *all = malloc(sizeof(*all));
	uint32_t line = 0;
	int err = all ? dir_spaces_parse(text, all, &line) : -ENOMEM;

	free(all);
	if (err == -EINVAL)
		control_done(client, seq, err, "line %u is no namespace", line);
	else if (err)
		control_done(client, seq, err, "there are too many namespaces");
	return err;
}

void handle_dir_spaces_set(struct requests *all, struct control_client *client, struct bytes msg)
{
	struct wire_dctl_spaces_set m;
	struct spaces_request *s;

	if (wire_dctl_spaces_set_decode(msg, &m)) {
		control_undecoded(client, msg);
		return;
	}
	if (!request_admin(all, client, m.seq, "change the namespaces of the directory") ||
	    spaces_check(client, m.seq, m.new))
		return;
	s = request_start(all, client, m.seq, sizeof(*s) + msg.len, cancel_spaces);
	if (!s)
		return;
	memcpy(s->msg, msg.data, msg.len);
	xassert(!wire_dctl_spaces_set_decode(bytes_of(s->msg, msg.len), &m));
	s->step = (struct txn_step){
		.kind = TXN_TEST_SET, .absent = !m.has_old, .expect = m.old, .value = m.new
	};
	spaces_start(s, spaces_written);
}
