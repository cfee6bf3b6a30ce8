// SPDX-License-Identifier: GPL-2.0-or-later
/* Requests about the records of the directory. */
#include "requests_impl.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <select/routing/rank.h>
#include <directory/directory.h>
#include <kv/acl/acl.h>
#include <kv/api/txn.h>

_Static_assert(WIRE_DCTL_SPACES_MAX == DIR_SPACES_TEXT &&
		       WIRE_DCTL_ATTRS_MAX == WIRE_DIR_ATTRS_MAX &&
		       WIRE_DCTL_KEY_MAX == DIR_KEY_MAX && WIRE_DCTL_SPACE_MAX == DIR_SPACE_MAX,
	       "sizes of the directory");

#define PAGE_RETRY_NS (20 * ENV_MS)

/* The message is copied whole: the operation borrows from it. */
struct dir_request {
	struct request req;
	struct directory_op op;
	struct attr_set attrs;
	char user[DIR_USER_MAX + 1];
	char owner[DIR_USER_MAX + 1];
	/* Of a query, over all of its pages. */
	char after[DIRECTORY_CURSOR_MAX];
	char warnings[NOTES_TEXT_MAX];
	struct env_timer retry;
	bool progress;
	uint8_t faults;
	uint8_t refused;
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
	case -ENOKEY:
		return "the namespace requires signed records, and this node has no certificate (xosctl vo)";
	case -EDQUOT:
		return "the namespace is full; withdraw records, or raise its quota (xosctl dir namespace set)";
	case -EACCES:
		return "the namespace does not list this user as a reader or writer (xosctl dir namespace)";
	case -EPERM:
		return "a machine or another user has the record with this key; choose another key";
	case -EEXIST:
		return "the record does not have the expected version; read it again";
	case -EALREADY:
		return "the record is permanent; repeat 'permanent' to keep it so, or give it a ttl";
	case -EOPNOTSUPP:
		return "owners, permanent records, conditions and positions need a namespace with backend ring";
	case -ESTALE:
		return "the changes after this position are no longer kept; watch again without a position";
	case -ECANCELED:
		return "the record was changed concurrently; try again";
	case -EHOSTUNREACH:
		return "a node that stores the record, or the key store, does not respond; try again, or see 'xosctl status'";
	default:
		return status == -EDOM ? rank_error(status) : request_txn_text(status);
	}
}

static void cancel_dir(struct request *req)
{
	struct dir_request *r = (struct dir_request *)req;

	env_timer_cancel(env_uv_env(req->all->env), &r->retry);
	directory_cancel(req->all->directory, &r->op);
}

/* A user of this machine has the name that the access rules use. */
static struct bytes local_user(const struct control_client *client, char name[DIR_USER_MAX + 1])
{
	uid_t uid;
	pid_t pid;

	control_client_who(client, &uid, &pid);
	(void)snprintf(name, DIR_USER_MAX + 1, "@%u", uid);
	return bytes_str(name);
}

bool request_dir_user(struct request *req, struct bytes named, char name[DIR_USER_MAX + 1],
		      struct directory_op *op)
{
	/* The request of a mapped account names its user (access/permit.c). */
	if (control_client_admin(req->client) ||
	    (named.len && control_client_mapped(req->client))) {
		if (named.len)
			memcpy(name, named.data, named.len);
		op->user = bytes_of(name, named.len);
	} else if (named.len) {
		req->all->denied++;
		request_end(req, -EPERM,
			    "only root and the agent's own user may act as another user");
		return false;
	} else {
		op->user = local_user(req->client, name);
	}
	return true;
}

int request_dir_start(struct request *req, struct directory_op *op, char text[CONTROL_TEXT_MAX])
{
	struct query_error why;
	int err = directory_start(req->all->directory, op, &why);

	if (err == -EINVAL)
		query_error_format(&why, text, CONTROL_TEXT_MAX);
	else if (err)
		snprintf(text, CONTROL_TEXT_MAX, "the directory has too many operations in flight");
	return err;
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

static void changed(struct directory_op *op)
{
	struct dir_request *r = op->ctx;
	const char *text = request_dir_text(op->status);

	/* Clients know ENOBUFS as a reason to try again. */
	if (op->status == -EBUSY) {
		request_end(&r->req, -ENOBUFS,
			    "this node's disk is too slow or does not respond; nothing was done");
		return;
	}
	if (op->status == -EROFS) {
		text = "this user has no permission 'write' (xosctl acl), and the namespace does not list it as a writer";
		if (bytes_eq(op->space, bytes_str(DIR_NODES)))
			text = "the namespace does not list this user as a writer; an administrator can run 'xosctl dir namespace set nodes writers USER'";
		request_end(&r->req, -EACCES, text);
		return;
	}
	if (!op->status)
		REQUEST_SAY(&r->req, dctl_provided, .holders = op->holders, .version = op->version,
			    .has_version = op->kind == DIRECTORY_PROVIDE);
	if (op->status == -ESRCH && op->owner.len)
		text = "this owner has no such record";
	if (op->status == -EEXIST && !op->if_version)
		text = "the record exists already";
	request_end(&r->req, op->status, text);
}

/* Attributes as configuration writes them. Return: NULL, or what is wrong, perhaps in @text. */
static const char *take_attrs(const struct wire_ctl_shown_list *list, struct attr_set *set,
			      char text[CONTROL_TEXT_MAX])
{
	struct wire_ctl_shown in;
	struct attr a;
	size_t pos = 0;

	attr_set_init(set);
	while (wire_ctl_shown_list_next(list, &pos, &in)) {
		int err = dir_attr_parse(in.name, in.value, &a);
		uint32_t before = set->n;

		if (attr_word_eq(in.name, "key"))
			return "the attribute name 'key' is reserved for the record's key; choose another name";
		if (!err && a.text.len > DIR_VALUE_MAX)
			err = -EMSGSIZE;
		err = err ? err : attr_set_put(set, &a);
		if (err)
			return err == -EINVAL	? "an attribute has a bad name or value" :
			       err == -EMSGSIZE ? "a value is too long" :
						  "there are too many attributes";
		if (set->n == before) {
			(void)snprintf(
				text, CONTROL_TEXT_MAX,
				"attribute '%.*s' is given more than once; join its values with commas, and query them with 'contains'",
				(int)in.name.len, (const char *)in.name.data);
			return text;
		}
	}
	return NULL;
}

/* Return: false if the user may not write the records of that owner. */
static bool take_owner(struct dir_request *r, const struct wire_dctl_update *m)
{
	struct directory_op *op = &r->op;

	op->owner = m->owner;
	if (m->owned && !m->owner.len)
		op->owner = op->user.len ? op->user : local_user(r->req.client, r->owner);
	return !op->owner.len || !op->user.len || bytes_eq(op->owner, op->user);
}

/* The name of a machine is reserved at every node, whether or not its record exists. */
static bool names_machine(const struct requests *all, const struct wire_dctl_update *m)
{
	if (!bytes_eq(m->space, bytes_str(DIR_NODES)))
		return false;
	for (uint32_t i = 0; i < all->roster->n; i++) {
		if (bytes_eq(m->key, bytes_str(all->roster->members[i]->ring.machine)))
			return true;
	}
	return false;
}

/*
 * Must the namespace list this user as a writer? No administrator has chosen to open the built-in
 * namespace, and its records change what every user's queries find, so it takes all keys.
 */
static bool must_be_listed(const struct request *req, struct bytes space)
{
	const struct xos_user *u = control_client_user(req->client);
	const struct acl *acl = req->all->acl;

	if (u->admin || user_is_local(u))
		return false;
	if (!acl || acl_read_only(acl, u->name))
		return true;
	return bytes_eq(space, bytes_str(DIR_NODES)) &&
	       !acl_allows(acl, u->name, ACL_WRITE, bytes_str(""));
}

/* @m borrows from the request's copy of the message. */
static void update(struct dir_request *r, const struct wire_dctl_update *m)
{
	char text[CONTROL_TEXT_MAX];
	const char *wrong = take_attrs(&m->attrs, &r->attrs, text);
	int err;

	if (!wrong && m->has_ttl_ms && (m->ttl_ms < DIR_TTL_MIN_MS || m->ttl_ms > DIR_TTL_MAX_MS))
		wrong = "the ttl of a record must be from 1s to 7d";
	if (!wrong && m->has_ttl_ms && m->permanent)
		wrong = "a permanent record has no ttl";
	if (!wrong && m->has_owner && !m->owner.len)
		wrong = "the name of the owner is empty";
	if (wrong) {
		request_end(&r->req, -EINVAL, wrong);
		return;
	}
	if (!request_dir_user(&r->req, m->user, r->user, &r->op))
		return;
	if (!take_owner(r, m)) {
		r->req.all->denied++;
		request_end(&r->req, -EPERM,
			    "only an administrator may change the records of another user");
		return;
	}
	if (r->op.user.len && !m->withdraw && names_machine(r->req.all, m)) {
		r->req.all->denied++;
		request_end(&r->req, -EPERM, request_dir_text(-EPERM));
		return;
	}
	r->op.read_only = must_be_listed(&r->req, m->space);
	r->op.kind = m->withdraw ? DIRECTORY_WITHDRAW : DIRECTORY_PROVIDE;
	r->op.done = changed;
	r->op.space = m->space;
	r->op.key = m->key;
	r->op.attrs = &r->attrs;
	r->op.ttl_ms = m->ttl_ms;
	r->op.permanent = m->permanent;
	r->op.conditional = m->has_if_version;
	r->op.if_version = m->if_version;
	err = request_dir_start(&r->req, &r->op, text);
	if (err)
		request_end(&r->req, err, text);
}

void handle_dir_update(struct requests *all, struct control_client *client, struct bytes msg)
{
	struct wire_dctl_update m;
	struct dir_request *r;

	if (wire_dctl_update_decode(msg, &m)) {
		control_undecoded(client, msg);
		return;
	}
	r = dir_request(all, client, m.seq, msg);
	if (!r)
		return;
	xassert(!wire_dctl_update_decode(bytes_of(r->msg, msg.len), &m));
	update(r, &m);
}

void handle_dir_provide(struct requests *all, struct control_client *client, struct bytes msg)
{
	struct wire_dctl_provide m;
	struct dir_request *r;

	if (wire_dctl_provide_decode(msg, &m)) {
		control_undecoded(client, msg);
		return;
	}
	r = dir_request(all, client, m.seq, msg);
	if (!r)
		return;
	xassert(!wire_dctl_provide_decode(bytes_of(r->msg, msg.len), &m));
	update(r, &(struct wire_dctl_update){ .space = m.space,
					      .key = m.key,
					      .attrs = m.attrs,
					      .ttl_ms = m.ttl_ms,
					      .has_ttl_ms = m.has_ttl_ms,
					      .user = m.user });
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
	update(r, &(struct wire_dctl_update){
			  .space = m.space, .key = m.key, .withdraw = true, .user = m.user });
}

struct wire_dctl_item request_dir_item(const struct directory_item *item)
{
	static char text[ATTR_SET_MAX][DIR_VALUE_MAX + 1];
	static struct wire_ctl_shown attrs[ATTR_SET_MAX];
	struct attr a;

	for (uint32_t i = 0; i < item->attrs->n; i++) {
		size_t len;

		attr_set_at(item->attrs, i, &a);
		len = attr_format(&a, text[i], sizeof(text[i]));
		attrs[i] =
			(struct wire_ctl_shown){ .name = a.name, .value = bytes_of(text[i], len) };
	}
	return (struct wire_dctl_item){ .key = item->key,
					.provider = item->provider,
					.version = item->version,
					.left_ms = item->left_ms,
					.attrs = { .v = attrs, .n = item->attrs->n },
					.owner = item->owner,
					.has_owner = item->owner.len != 0,
					.permanent = item->permanent,
					.position = item->position,
					.has_position = item->position != 0 };
}

void request_dir_send(struct request *req, struct wire_dctl_item *m)
{
	struct buf b = control_room();

	m->seq = req->seq;
	if (!wire_dctl_item_encode(m, &b))
		control_send(req->client, buf_bytes(&b));
}

static void record_found(struct directory_op *op, const struct directory_item *item)
{
	struct wire_dctl_item m = request_dir_item(item);

	request_dir_send(op->ctx, &m);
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

static bool query_progress(struct directory_op *op)
{
	struct dir_request *r = op->ctx;

	if (r->progress)
		REQUEST_SAY(&r->req, dctl_progress);
	return control_client_open(r->req.client);
}

static void query_page(void *ctx)
{
	struct dir_request *r = ctx;
	char text[CONTROL_TEXT_MAX];
	int err;

	if (!control_client_open(r->req.client)) {
		request_end(&r->req, -ECONNRESET, NULL);
		return;
	}
	err = request_dir_start(&r->req, &r->op, text);
	/* A result that has begun is not given up because the directory is busy. */
	if (err == -ENOBUFS && r->op.given)
		env_timer_set(env_uv_env(r->req.all->env), &r->retry, PAGE_RETRY_NS);
	else if (err)
		request_end(&r->req, err, text);
}

static void say_summary(struct dir_request *r)
{
	const struct directory_op *op = &r->op;

	REQUEST_SAY(&r->req, dctl_summary,
		    .outcome = bytes_str(request_dir_outcome(
			    r->faults & FAULT_PARTIAL ? DIRECTORY_PARTIAL : op->outcome)),
		    .found = op->given + op->count, .matched = op->given + op->matched,
		    .asked = op->asked, .hops = op->hops, .warnings = bytes_str(r->warnings),
		    .has_warnings = r->warnings[0] != 0, .cursor = bytes_str(op->cursor),
		    .has_cursor = op->cursor[0] != 0, .at_least = op->at_least,
		    .examined = op->examined, .has_examined = true, .plan = bytes_str(op->plan),
		    .has_plan = op->plan[0] != 0);
}

/* The directory returns a page; the next one is read when the client has taken it. */
static void query_done(struct directory_op *op)
{
	struct dir_request *r = op->ctx;

	r->faults |= query_faults(op->outcome == DIRECTORY_PARTIAL, op->ambiguous);
	if (!op->given)
		memcpy(r->warnings, op->warnings, sizeof(r->warnings));
	if (!op->status && op->more) {
		memcpy(r->after, op->cursor, sizeof(r->after));
		op->after = bytes_str(r->after);
		op->given += op->count;
		r->req.wait = (struct control_wait){ .drained = query_page, .ctx = r };
		control_on_drain(r->req.client, &r->req.wait);
		return;
	}
	if (!op->status || op->status == -ENOENT)
		say_summary(r);
	request_end_query(&r->req, r->faults & r->refused, op->status,
			  request_dir_text(op->status));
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
	r->op.after = m.after;
	r->op.progress = query_progress;
	r->progress = m.progress;
	r->refused = FAULTS_REFUSED(&m);
	r->retry = (struct env_timer){ .fire = query_page, .ctx = r };
	if (request_dir_user(&r->req, m.user, r->user, &r->op))
		query_page(r);
}
