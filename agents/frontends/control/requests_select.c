// SPDX-License-Identifier: GPL-2.0-or-later
/* Requests about machines: select, attr. */
#include "requests_impl.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <select/attributes/attr_devices.h>
#include <select/routing/rank.h>

#include "claim_query.h"
#include "nodes_check.h"

#include <common/base/assert.h>
#include <common/env/file_work.h>

/* Of a key, so many first bits are looked at: a grid of half a million machines is cut by them. */
#define AXIS_BITS 16

struct select_request {
	struct request req;
	struct select_op op;
	uint32_t where_at;
	size_t len;
	char text[QUERY_TEXT_MAX];
	struct nodes_check check;
	char owner[USER_NAME_MAX + 1];
	bool one_machine;
	uint8_t refused;
	bool claims;
	struct claim_query claim[];
};

static const char *const outcomes[] = {
	[SELECT_COMPLETE] = "complete",
	[SELECT_PARTIAL] = "partial",
	[SELECT_LIMIT] = "limit-reached",
};

static void cancel_select(struct request *req)
{
	struct select_request *r = (struct select_request *)req;

	nodes_check_stop(&r->check);
	select_cancel(req->all->select, &r->op);
	if (r->claims && r->claim->all)
		claim_query_stop(r->claim);
}

static void machine_found(struct select_op *op, const struct found *f)
{
	struct select_request *r = op->ctx;
	struct wire_ctl_shown shown[QUERY_SHOW_MAX];
	const char *value = f->extra ? f->extra->show : "", *end = value;

	end += f->extra ? f->extra->show_len : 0;
	for (uint32_t i = 0; i < op->show_n; i++) {
		size_t len = strnlen(value, (size_t)(end - value));

		shown[i] = (struct wire_ctl_shown){ .name = bytes_str(op->show[i]),
						    .value = bytes_of(value, len) };
		value += value + len < end ? len + 1 : len;
	}
	REQUEST_SAY(&r->req, ctl_select_item, .id = f->peer.id, .addr = f->peer.addr,
		    .machine = bytes_str(f->name), .shown = { .v = shown, .n = op->show_n });
}

static void claim_found(struct select_op *op, const struct found *f,
			const struct wire_select_reservation *claim)
{
	request_say_claim(op->ctx, f, claim);
}

/* "min" decides on a partial claim. A renewal or a release has taken effect. */
static uint8_t faults_of(const struct select_request *r)
{
	const struct select_op *op = &r->op;

	if (r->claims && op->claims != QUERY_CLAIM_TAKE)
		return 0;
	return r->refused & query_faults(op->outcome == SELECT_PARTIAL && !r->claims,
					 notes_ambiguous(&op->notes));
}

/* A query that will fail keeps no claims. */
static bool result_wanted(const struct select_op *op)
{
	const struct select_request *r = op->ctx;

	return control_client_open(r->req.client) && !(faults_of(r) & FAULT_AMBIGUOUS);
}

void request_end_query(struct request *req, uint8_t faults, int status, const char *text)
{
	if (faults & FAULT_AMBIGUOUS && (!status || status == -ENOENT))
		request_end(
			req, -EDOM,
			"the result depends on whether values such as 3.10 are decimals or versions; write version(NAME) or number(NAME) in the query, or in the option accept if the query has 'with'");
	else if (faults & FAULT_PARTIAL && !status)
		request_end(
			req, -EHOSTUNREACH,
			"the result is partial, so matches may be missing; try again, or accept that with 'partial' or xos_accept_partial()");
	else
		request_end(req, status, text);
}

static void say_conditions(struct select_request *r)
{
	for (uint32_t i = 0; i < r->op.conditions_n; i++) {
		const struct select_condition *c = &r->op.conditions[i];
		size_t len = (size_t)(c->to - c->from);

		len = len < WIRE_CTL_TEXT_MAX ? len : WIRE_CTL_TEXT_MAX;
		REQUEST_SAY(&r->req, ctl_select_clause, .text = bytes_of(r->text + c->from, len),
			    .removed = c->removed, .untrue = c->untrue, .unknown = c->unknown);
	}
}

void request_select_warnings(struct requests *all, const struct select_op *op, struct bytes text,
			     char out[NOTES_TEXT_MAX])
{
	struct attr_set known = *select_attributes(all->select);
	const struct attr_set *dynamic;
	struct notes_context c = { .text = text, .noun = "machine", .known = &known };
	struct query_error err;
	struct query q;
	struct attr a;

	out[0] = 0;
	if (query_parse(text, &q, &err))
		return;
	c.exhaustive = op->outcome != SELECT_LIMIT || q.orders_n;
	dynamic = q.dynamic ? select_dynamic(all->select) : NULL;
	for (uint32_t i = 0; dynamic && i < dynamic->n; i++) {
		attr_set_at(dynamic, i, &a);
		attr_set_put(&known, &a);
	}
	select_usage(all->select, &known);
	notes_format(&op->notes, &q, &c, out);
}

void request_where_columns(const char *lines, uint32_t where_at, char *out, size_t size)
{
	size_t len = 0;

	out[0] = 0;
	while (*lines && len < size) {
		char *rest;
		unsigned long column = strtoul(lines + strlen("column "), &rest, 10);
		bool where = where_at && column > where_at;
		size_t n = strcspn(rest, "\n");

		n += rest[n] != 0;
		len += (size_t)snprintf(out + len, size - len, "%scolumn %lu%.*s",
					where ? "where: " : "", where ? column - where_at : column,
					(int)n, rest);
		lines = rest + n;
	}
}

static void select_done(struct select_op *op)
{
	struct select_request *r = op->ctx;
	char notes[NOTES_TEXT_MAX], warnings[2 * NOTES_TEXT_MAX];
	const char *error = r->claims ? r->claim->error :
					"fewer machines match, or are free, than are needed";

	if (rank_error(op->status)) {
		request_end(&r->req, op->status, rank_error(op->status));
		return;
	}
	/* The query has not run. */
	if (op->status == -EPERM || op->status == -ENOBUFS) {
		request_end(&r->req, op->status, error);
		return;
	}
	request_select_warnings(r->req.all, op, bytes_of(r->text, r->len), notes);
	request_where_columns(notes, r->where_at, warnings, sizeof(warnings));
	say_conditions(r);
	REQUEST_SAY(&r->req, ctl_select_summary, .outcome = bytes_str(outcomes[op->outcome]),
		    .found = op->count, .visited = op->visited, .has_visited = true,
		    .depth = op->depth, .has_depth = true, .missing = op->missing,
		    .has_missing = true, .matched = op->matched,
		    .has_matched = op->matched != op->count, .cursor = bytes_str(op->cursor),
		    .has_cursor = op->cursor[0] != 0, .refused = op->refused,
		    .has_refused = op->refused != 0, .warnings = bytes_str(warnings),
		    .has_warnings = warnings[0] != 0);
	request_end_query(&r->req, faults_of(r), op->status, op->status ? error : NULL);
}

static void claim_ran(struct select_op *op)
{
	claim_query_ran(((struct select_request *)op->ctx)->claim);
}

static void run(struct request *req)
{
	struct select_request *r = (struct select_request *)req;
	struct bytes text = bytes_of(r->text, r->len);
	struct query_error why;
	struct query q;

	if (r->claims) {
		xassert(!query_parse(text, &q, &why));
		r->claim->all = req->all;
		r->claim->op = &r->op;
		r->claim->text = text;
		r->claim->done = select_done;
		r->claim->one_machine = r->one_machine;
		claim_query_start(r->claim, &q, control_client_user(req->client),
				  bytes_str(r->owner));
	} else if (select_start(req->all->select, &r->op, text, &why)) {
		request_end(req, -ENOBUFS, "the node has too many queries in flight; try again");
	}
}

void request_select(struct requests *all, struct control_client *client, uint32_t seq,
		    const struct select_args *args)
{
	char line[QUERY_ERROR_MAX + 24], moved[QUERY_ERROR_MAX + 32];
	const struct xos_user *user = control_client_user(client);
	struct select_request *r;
	struct query_error why;
	struct query q;
	int err = query_parse(args->text, &q, &why) ?:
			  notes_check_static(&q, args->text, select_attributes(all->select), &why);
	bool claims = !err && query_changes_claims(&q);

	r = request_start(all, client, seq, sizeof(*r) + claims * sizeof(*r->claim), cancel_select);
	if (!r)
		return;
	r->claims = claims;
	r->refused = args->refused;
	r->where_at = args->where_at;
	r->op = (struct select_op){ .found = machine_found,
				    .listed = claim_found,
				    .done = claims ? claim_ran : select_done,
				    .wanted = result_wanted,
				    .ctx = r };
	r->len = args->text.len < sizeof(r->text) ? args->text.len : sizeof(r->text);
	memcpy(r->text, args->text.data, r->len);
	if (err) {
		query_error_format(&why, line, sizeof(line));
		request_where_columns(line, r->where_at, moved, sizeof(moved));
		request_end(&r->req, -EINVAL, moved);
		return;
	}
	xassert(args->owner.len < sizeof(r->owner));
	if (args->owner.len)
		memcpy(r->owner, args->owner.data, args->owner.len);
	r->one_machine = args->one_machine;
	nodes_check_query(&r->check, &r->req, bytes_of(r->text, r->len),
			  args->reader ? *args->reader : bytes_str(user->admin ? "" : user->name),
			  run);
}

void handle_select(struct requests *all, struct control_client *client,
		   const struct wire_ctl_select *m)
{
	request_select(all, client, m->seq,
		       &(struct select_args){ .text = m->query, .refused = FAULTS_REFUSED(m) });
}

/* How many of the first bits of a key are of this attribute? */
static uint8_t axis_bits(const struct space *s, struct bytes name)
{
	int k = space_axis_find(s, name);
	uint8_t n = 0;

	for (uint32_t i = 0; i < s->bits && i < AXIS_BITS; i++)
		n += s->turn[i] == k;
	return n;
}

void handle_attr_show(struct requests *all, struct control_client *client,
		      const struct wire_ctl_attr_show *m)
{
	static const char *const types[ATTR_TYPE_COUNT] = {
		[ATTR_NONE] = "none", [ATTR_INT] = "number",	  [ATTR_STRING] = "string",
		[ATTR_BOOL] = "bool", [ATTR_VERSION] = "version",
	};
	const struct attr_set *set = select_attributes(all->select);
	const struct space *space = select_space(all->select);
	struct request req = { .client = client };
	char text[ATTR_STR_MAX + 1];
	struct attr a;

	req.seq = m->seq;
	for (uint32_t i = 0; i < set->n; i++) {
		size_t len;

		attr_set_at(set, i, &a);
		len = attr_format(&a, text, sizeof(text));
		REQUEST_SAY(&req, ctl_attr_item, .name = a.name,
			    .type = bytes_str(a.type == ATTR_INT && a.unit == ATTR_BYTES ?
						      "bytes" :
						      types[a.type]),
			    .value = bytes_of(text,
					      len < WIRE_CTL_TEXT_MAX ? len : WIRE_CTL_TEXT_MAX),
			    .long_value = bytes_of(text, len),
			    .has_long_value = len > WIRE_CTL_TEXT_MAX,
			    .axis_bits = axis_bits(space, a.name),
			    .has_axis_bits = space_axis_find(space, a.name) >= 0);
	}
	control_done(client, m->seq, 0, NULL);
}

/* "attr set" in the background. @text has the name, and then the value. */
struct attr_job {
	struct file_job job;
	struct requests *all;
	struct control_client *client;
	struct wire_ctl_attr_set m;
	int err;
	char reason[SECURE_REASON_MAX];
	uint8_t text[];
};

static void attr_write(struct file_job *job)
{
	struct attr_job *j = caa_container_of(job, struct attr_job, job);

	j->err = attr_files_keep(j->all->attributes, j->m.name, j->m.has_value ? &j->m.value : NULL,
				 j->reason);
}

static void attr_written(struct file_job *job)
{
	struct attr_job *j = caa_container_of(job, struct attr_job, job);

	if (j->err) {
		control_done(j->client, j->m.seq, j->err, "%s", j->reason);
	} else {
		j->all->attributes_changed(j->all->ctx);
		control_done(j->client, j->m.seq, 0, NULL);
	}
	control_client_put(j->client);
	free(j);
}

void handle_attr_set(struct requests *all, struct control_client *client,
		     const struct wire_ctl_attr_set *m)
{
	char what[WIRE_CTL_NAME_MAX + 16];
	struct attr_job *j;

	snprintf(what, sizeof(what), "attr set %.*s", (int)m->name.len, (const char *)m->name.data);
	if (!request_admin(all, client, m->seq, what))
		return;
	j = malloc(sizeof(*j) + m->name.len + m->value.len);
	xassert(j);
	*j = (struct attr_job){ .job = { .work = attr_write, .done = attr_written },
				.all = all,
				.client = control_client_get(client),
				.m = *m };
	j->m.name.data = memcpy(j->text, m->name.data, m->name.len);
	if (m->value.len)
		j->m.value.data = memcpy(j->text + m->name.len, m->value.data, m->value.len);
	file_work_submit(&j->job);
}
