// SPDX-License-Identifier: GPL-2.0-or-later
/* Operations of clients, one after another, and what they should find. */
#include "dir.h"

#include <stdio.h>

#include <common/base/assert.h>

#define STEP_NS	  (50 * ENV_MS)
#define STEPS_MAX 1000
/* A record may end so much early: its time is counted in whole milliseconds at each step. */
#define EARLY_NS  ENV_SEC
/* And so much late, as it counts from when a message arrives. */
#define LATE_NS	  (100 * ENV_MS)

static void done(struct directory_op *op)
{
	struct dir_world *w = op->ctx;

	w->done = true;
}

int dir_op_run(struct dir_world *w, uint32_t at)
{
	struct query_error err;

	w->done = false;
	w->op.done = done;
	w->op.ctx = w;
	xassert(!directory_start(w->node[at].d, &w->op, &err));
	for (uint32_t i = 0; i < STEPS_MAX && !w->done; i++)
		dir_pass(w, STEP_NS);
	if (w->done)
		return w->op.status;
	dir_fail(w, "dir-end", "an operation at node %u does not end", at);
	directory_cancel(w->node[at].d, &w->op);
	return -ETIMEDOUT;
}

static struct dir_truth *truth_of(struct dir_world *w, uint32_t node, uint32_t key)
{
	for (uint32_t i = 0; i < w->records; i++) {
		if (w->truth[i].node == node && w->truth[i].key == key)
			return &w->truth[i];
	}
	return NULL;
}

static struct bytes key_of(uint32_t key, char room[16])
{
	return bytes_of(room, (size_t)snprintf(room, 16, "k%u", key));
}

int dir_provide(struct dir_world *w, const char *space, uint32_t node, uint32_t key, int64_t load,
		uint32_t ttl_ms)
{
	struct attr a = { .name = bytes_str("load"), .type = ATTR_INT, .unit = ATTR_MILLI };
	struct dir_truth *t = truth_of(w, node, key);
	static struct attr_set set;
	uint64_t begin = w->now_ns;
	char room[16];
	int err;

	attr_set_init(&set);
	a.num = load;
	xassert(!attr_set_put(&set, &a));
	w->op = (struct directory_op){ .kind = DIRECTORY_PROVIDE,
				       .space = bytes_str(space),
				       .key = key_of(key, room),
				       .attrs = &set,
				       .ttl_ms = ttl_ms };
	err = dir_op_run(w, node);
	if (err)
		return err;
	if (!t) {
		xassert(w->records < DIR_RECORDS_MAX);
		t = &w->truth[w->records++];
	}
	*t = (struct dir_truth){ node, key, load, begin + ttl_ms * ENV_MS };
	return 0;
}

int dir_withdraw(struct dir_world *w, const char *space, uint32_t record)
{
	struct dir_truth *t = &w->truth[record];
	char room[16];
	int err;

	w->op = (struct directory_op){ .kind = DIRECTORY_WITHDRAW,
				       .space = bytes_str(space),
				       .key = key_of(t->key, room) };
	err = dir_op_run(w, t->node);
	if (!err && !t->until_ns)
		dir_fail(w, "dir-withdraw", "k%u of %u is withdrawn a second time", t->key,
			 t->node);
	if (err == -ESRCH && t->until_ns <= w->now_ns + EARLY_NS)
		err = 0;
	if (!err)
		t->until_ns = 0;
	return err;
}

static uint32_t provider_of(const struct dir_world *w, const struct xos_id *id)
{
	uint32_t i = 0;

	while (i < w->n && !xos_id_eq(&w->node[i].self.id, id))
		i++;
	return i;
}

static void found(struct directory_op *op, const struct directory_item *item)
{
	struct dir_world *w = op->ctx;
	uint32_t node = provider_of(w, &item->provider), key = 0;
	struct dir_truth *t;
	struct attr a = { .num = 0 };

	for (size_t i = 1; i < item->key.len; i++)
		key = key * 10 + (item->key.data[i] - '0');
	t = truth_of(w, node, key);
	attr_set_get(item->attrs, bytes_str("load"), &a);
	if (!t || !t->until_ns)
		snprintf(w->strange, sizeof(w->strange), "k%u of %u, which is withdrawn", key,
			 node);
	else if (t->until_ns + LATE_NS < w->now_ns)
		snprintf(w->strange, sizeof(w->strange), "k%u of %u, whose time is over", key,
			 node);
	else if (t->load != a.num)
		snprintf(w->strange, sizeof(w->strange), "k%u of %u with %lld instead of %lld", key,
			 node, (long long)a.num, (long long)t->load);
	else if (w->found[t - w->truth])
		snprintf(w->strange, sizeof(w->strange), "k%u of %u twice", key, node);
	else
		w->found[t - w->truth] = true;
}

void dir_expect(struct dir_world *w, const char *space, uint32_t at, int64_t below,
		const char *when)
{
	char text[64];
	int err;

	snprintf(text, sizeof(text), "load < %lld.%03lld", (long long)below / 1000,
		 (long long)below % 1000);
	memset(w->found, 0, sizeof(w->found));
	w->strange[0] = 0;
	w->op = (struct directory_op){ .found = found,
				       .kind = DIRECTORY_QUERY,
				       .space = bytes_str(space),
				       .text = bytes_str(text) };
	err = dir_op_run(w, at);
	if (err)
		dir_fail(w, "dir-query", "%s at node %u: error %d %s", text, at, err, when);
	else if (w->strange[0])
		dir_fail(w, "dir-true", "%s at node %u shows %s %s", text, at, w->strange, when);
	for (uint32_t i = 0; i < w->records && !err; i++) {
		const struct dir_truth *t = &w->truth[i];

		if (t->until_ns > w->now_ns + EARLY_NS && t->load < below && !w->found[i] &&
		    !w->node[t->node].dead)
			dir_fail(w, "dir-found", "%s at node %u misses k%u of %u %s", text, at,
				 t->key, t->node, when);
	}
}

void dir_forge(struct dir_world *w, const char *space, uint32_t record)
{
	const struct dir_truth *t = &w->truth[record];
	struct attr a = { .name = bytes_str("load"), .type = ATTR_INT, .unit = ATTR_MILLI };
	struct wire_dir_record m = { .space = bytes_str(space),
				     .provider = w->node[t->node].self.id,
				     .version = UINT64_MAX / 2,
				     .ttl_ms = 1000000 };
	struct wire_dir_store store = { .ask_id = 1,
					.stamp = UINT64_MAX / 2,
					.held.left_ms = 1000000 };
	uint8_t record_room[DIR_RECORD_MAX], room[2 * DIR_RECORD_MAX];
	struct buf b = buf_of(record_room, sizeof(record_room)), out = buf_of(room, sizeof(room));
	static struct attr_set set;
	char key[16];

	m.key = key_of(t->key, key);
	a.num = 1;
	attr_set_init(&set);
	xassert(!attr_set_put(&set, &a) && !dir_record_encode(&m, &set, &b));
	store.held.record = buf_bytes(&b);
	xassert(!wire_dir_store_encode(&store, &out));
	for (uint32_t i = 0; i < w->n; i++) {
		const struct dir_node *liar = &w->node[(t->node + 1) % w->n];

		if (!w->node[i].dead)
			directory_recv(w->node[i].d, &liar->self, buf_bytes(&out));
	}
}
