// SPDX-License-Identifier: GPL-2.0-or-later
#include "access.h"

#include <errno.h>
#include <stdlib.h>

#include <common/base/bounds.h>

#include "permit.h"

/* What permit_check() may add to a message, and to each step of a transaction. */
#define GROWTH	    256
#define STEP_GROWTH 32

/* Its client is not read meanwhile, so that requests keep their order. */
struct waiting {
	struct cds_list_head node;
	struct control_client *client;
	struct control_wait hold;
	uint16_t type;
	size_t len;
	uint8_t msg[] counted_by(len);
};

/* Return: the steps as an array for free(), which @m then uses; NULL without memory. */
static struct wire_ctl_txn_step *steps_unpack(struct wire_ctl_txn *m)
{
	struct wire_ctl_txn_step *v = calloc(m->steps.n + 1, sizeof(*v));
	size_t pos = 0;
	uint32_t n = 0;

	while (v && n < m->steps.n && wire_ctl_txn_step_list_next(&m->steps, &pos, &v[n]))
		n++;
	m->steps = (struct wire_ctl_txn_step_list){ .v = v, .n = n };
	return v;
}

/* The handler gets the message as it was checked. @out->data is for free() in any case. */
static int rewrite(struct permit *p, struct bytes msg, struct buf *out)
{
	struct wire_ctl_txn_step *steps = NULL;
	size_t size = msg.len + GROWTH;
	int err = wire_decode(p->type, msg, p->m) ? -EBADMSG : 0;

	if (!err && p->type == &wire_ctl_txn_msg) {
		struct wire_ctl_txn *txn = p->m;

		steps = steps_unpack(txn);
		size += (size_t)txn->steps.n * STEP_GROWTH;
		err = steps ? 0 : -ENOMEM;
	}
	err = err ?: permit_check(p);
	if (!err) {
		*out = buf_of(malloc(size), size);
		err = out->data ? wire_encode(p->type, p->m, out) : -ENOMEM;
	}
	free(steps);
	return err;
}

static void check(struct access *a, struct control_client *client, uint16_t type, struct bytes msg)
{
	char error[CONTROL_TEXT_MAX] = "";
	struct permit p = { .type = wire_msg_find(type),
			    .acl = a->acl,
			    .user = control_client_user(client)->name,
			    .error = error };
	struct env *env = env_uv_env(a->requests->env);
	struct buf out = { 0 };
	int err = -EOPNOTSUPP;
	uint32_t more;

	if (p.type) {
		p.m = calloc(1, p.type->set->size + 1);
		err = p.m ? rewrite(&p, msg, &out) : -ENOMEM;
	}
	a->requests->denied += err == -EACCES;
	if (err == -EACCES && ratelimit_ok(&a->refusals, env_now(env), &more))
		control_audit(env, client, wire_type_name(type), bytes_of(NULL, 0), false);
	if (err)
		control_done(client, control_number(msg), err, "%s",
			     err == -EACCES ? error : strerror(-err));
	else
		dispatch_admit(&a->requests->dispatcher, client,
			       dispatch_find(&requests_table, type), buf_bytes(&out));
	free(out.data);
	free(p.m);
}

static void waiting_free(void *ctx)
{
	struct waiting *w = ctx;

	cds_list_del(&w->node);
	control_client_put(w->client);
	free(w);
}

static void wait_for_rules(struct access *a, struct control_client *client, uint16_t type,
			   struct bytes msg)
{
	struct waiting *w = malloc(sizeof(*w) + msg.len);

	if (!w) {
		control_done(client, control_number(msg), -ENOMEM, NULL);
		return;
	}
	*w = (struct waiting){ .client = control_client_get(client),
			       .hold = { .drained = waiting_free, .ctx = w },
			       .type = type,
			       .len = msg.len };
	memcpy(w->msg, msg.data, msg.len);
	cds_list_add_tail(&w->node, &a->waiting);
	control_hold(client, &w->hold);
}

void access_request(void *requests, struct control_client *client, uint16_t type, struct bytes msg)
{
	struct access *a = ((struct requests *)requests)->access;

	switch (acl_state(a->acl)) {
	case ACL_READY:
		check(a, client, type, msg);
		break;
	case ACL_WAIT:
		wait_for_rules(a, client, type, msg);
		break;
	case ACL_FAILED:
		control_done(client, control_number(msg), -EAGAIN,
			     "the permissions cannot be read from the grid; try again");
		break;
	}
}

static void rules_read(void *ctx)
{
	struct access *a = ctx;

	while (!cds_list_empty(&a->waiting) && acl_state(a->acl) != ACL_WAIT) {
		struct waiting *w = cds_list_first_entry(&a->waiting, struct waiting, node);

		/* NOLINTNEXTLINE(clang-analyzer-unix.Malloc): waiting_free() unlinks the entry */
		control_release(w->client, &w->hold);
		access_request(a->requests, w->client, w->type, bytes_of(w->msg, w->len));
		waiting_free(w);
	}
	if (a->ready)
		a->ready(a->ctx);
}

static void users_changed(void *acl)
{
	acl_outdate(acl);
}

int access_init(struct access *a, struct requests *requests, struct users *users)
{
	const struct acl_config config = { .env = env_uv_env(requests->env),
					   .dht = node_dht(requests->node),
					   .ready = rules_read,
					   .ctx = a,
					   .insecure = users_insecure(users) };
	struct arena arena;

	*a = (struct access){ .requests = requests, .memory = calloc(1, acl_arena_size()) };
	if (!a->memory)
		return -ENOMEM;
	arena_init(&arena, a->memory, acl_arena_size());
	a->acl = acl_init(&arena, &config);
	acl_deleted_set(a->acl, users_deleted, users);
	CDS_INIT_LIST_HEAD(&a->waiting);
	a->watch = (struct desired_watch){ .changed = users_changed, .ctx = a->acl };
	users_watch(users, &a->watch);
	requests->access = a;
	requests->acl = a->acl;
	return 0;
}

void access_exit(struct access *a)
{
	desired_unwatch(&a->watch);
	if (a->acl)
		acl_stop(a->acl);
	free(a->memory);
}
