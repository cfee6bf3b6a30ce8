// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Calls of other virtual nodes. The thread waits like one that sleeps; what the
 * call came to arrives by the log, maybe before a slow host's thread has called.
 */
#include "runtime.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <common/base/assert.h>
#include <common/base/bounds.h>
#include <common/wire/generated/vnode.h>

#define ARRIVED_BUCKETS 1024

/**
 * struct vn_call - a thread that waits for a call; on its stack
 * @self: thread
 * @wait: number of its wait
 * @needs: decisions that have to be in the log before anybody may hear of it
 * @said: vnoded knows it
 * @m: the call
 * @next: next one that waits
 */
struct vn_call {
	struct vn_thread *self;
	uint32_t wait;
	uint64_t needs;
	bool said;
	struct wire_vh_call m;
	struct vn_call *next;
};

/* What a call came to, until its thread takes it. */
struct returned {
	struct index_node by_request;
	uint64_t thread;
	uint32_t wait;
	uint32_t result;
	uint32_t error;
	size_t len;
	uint8_t data[] counted_by(len);
};

static struct vn_call *waiting;
/* Its buckets are fixed, so the newest result for a wait is found first. */
static struct index_node *buckets[ARRIVED_BUCKETS];
static struct index arrived = { .bucket = buckets, .mask = ARRIVED_BUCKETS - 1 };
static uint64_t stable;

/* --- the call goes out ------------------------------------------------------------------ */

static void say(struct vn_call *c)
{
	c->said = true;
	link_send(&wire_vh_call_msg, &c->m);
}

void calls_begin(struct vn_thread *self, uint64_t needs)
{
	struct vn_call *c = self->call;

	c->wait = self->t.waits;
	c->needs = needs;
	c->m.index = self->t.request;
	c->m.thread = self->t.name;
	c->m.wait = c->wait;
	c->next = waiting;
	waiting = c;
	/* another virtual node must not know what no other replica could do again */
	if (needs <= stable)
		say(c);
}

void calls_stable(uint64_t count)
{
	stable = count;
	for (struct vn_call *c = waiting; c; c = c->next) {
		if (!c->said && c->needs <= count)
			say(c);
	}
}

void calls_again(void)
{
	for (struct vn_call *c = waiting; c; c = c->next) {
		if (c->said)
			say(c);
	}
}

/* --- and comes back --------------------------------------------------------------------- */

void calls_return(const struct wire_vh_return *m)
{
	struct returned *r;

	/* a request that was cut off, or ended, has no use for it */
	if (!vsched_knows(runtime.sched, m->index))
		return;
	r = malloc(sizeof(*r) + m->data.len);
	xassert(r);
	*r = (struct returned){ .thread = m->thread,
				.wait = m->wait,
				.result = m->result,
				.error = m->error,
				.len = m->data.len };
	if (r->len)
		memcpy(r->data, m->data.data, r->len);
	index_link(&arrived, &r->by_request, m->index);
}

void calls_over(uint64_t request)
{
	struct index_node *node;

	while ((node = index_find(&arrived, request, NULL))) {
		index_del(&arrived, node);
		free(index_entry(node, struct returned, by_request));
	}
}

static void waits_no_more(const struct vn_call *c)
{
	struct vn_call **w = &waiting;

	while (*w != c)
		w = &(*w)->next;
	*w = c->next;
}

void calls_leave(struct vn_thread *self)
{
	if (!self->call)
		return;
	runtime_lock();
	waits_no_more(self->call);
	runtime_unlock();
	self->call = NULL;
}

static struct returned *take(const struct vn_call *c)
{
	struct returned *r;

	waits_no_more(c);
	index_for_each_hash(r, &arrived, c->m.index, by_request) {
		if (r->thread != c->m.thread || r->wait != c->wait)
			continue;
		index_del(&arrived, &r->by_request);
		return r;
	}
	return NULL;
}

static int error_of(const struct returned *r)
{
	switch (r->result) {
	case WIRE_VN_RESULT_OK:
		return (int)r->error;
	case WIRE_VN_RESULT_FAILED:
		return -EIO;
	case WIRE_VN_RESULT_NO_GROUP:
		return -ENOENT;
	case WIRE_VN_RESULT_BAD:
		return r->error ? -(int)r->error : -EINVAL;
	default:
		return -ETIMEDOUT;
	}
}

static int call(struct vn_thread *self, struct vn_call *c, void *reply, size_t *reply_len)
{
	size_t room = reply_len ? *reply_len : 0;
	struct returned *r;
	int err;

	self->call = c;
	runtime_op(self, VOP_EXTERN, NULL, NULL);
	self->call = NULL;
	vn_inside++;
	runtime_lock();
	r = take(c);
	runtime_unlock();
	xassert(r);
	if (room && r->len)
		memcpy(reply, r->data, room < r->len ? room : r->len);
	if (reply_len)
		*reply_len = r->len;
	err = error_of(r);
	free(r);
	vn_inside--;
	return err;
}

int xos_vnode_call(const char *node, const char *operation, const void *args, size_t len,
		   void *reply, size_t *reply_len)
{
	struct vn_thread *self = scheduled();
	struct vn_call c = { .self = self,
			     .m = { .node = bytes_str(node),
				    .operation = bytes_str(operation),
				    .args = bytes_of(args, len) } };

	if (!self)
		return -EPERM;
	if (changes_kept())
		return -EOPNOTSUPP;
	if (!c.m.node.len || c.m.node.len > WIRE_VH_NODE_MAX || !c.m.operation.len ||
	    c.m.operation.len > WIRE_VH_OP_MAX || len > WIRE_VH_ARGS_MAX)
		return -EINVAL;
	return call(self, &c, reply, reply_len);
}
