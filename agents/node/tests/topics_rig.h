/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Publishers, named subscribers and consumers on top of script_rig.h. */
#ifndef _XOS_NODE_TOPICS_RIG_H
#define _XOS_NODE_TOPICS_RIG_H

#include <common/tests/script_rig.h>

#include <common/env/level.h>
#include <common/wire/generated/changes.h>
#include <node/tune.h>
#include <pubsub/atomic.h>
#include <pubsub/pubsub_priv.h>

#define MANY   60
#define TOPICS 1000

static char names[TOPICS][8];
static uint32_t ended, received;

static inline struct bytes name(uint32_t i)
{
	snprintf(names[i], sizeof(names[i]), "n%u", i % TOPICS);
	return bytes_str(names[i]);
}

static inline struct pubsub *topics(uint32_t node)
{
	return node_pubsub(node_at(node));
}

static inline void begin(void)
{
	ended = received = 0;
	start(3);
}

static inline void await_ended(uint32_t n)
{
	WAIT_UNTIL(ended == n);
	ended = 0;
}

static inline void on_posted(struct pubsub_post *post)
{
	assert_int_equal(post->status, 0);
	post->ctx = post;
}

/* Each message gets a batch of its own. Return: the number of the last. */
static inline uint64_t publish_sized(uint32_t topic, uint32_t n, size_t len)
{
	static const uint8_t data[DHT_INLINE_MAX / 2];
	struct pubsub_post post = { .done = on_posted,
				    .topic = name(topic),
				    .data = bytes_of(data, len) };

	while (n--) {
		post.ctx = NULL;
		assert_int_equal(pubsub_publish(topics(0), &post), 0);
		WAIT_UNTIL(post.ctx);
	}
	return post.number;
}

static inline uint64_t publish(uint32_t topic, uint32_t n)
{
	return publish_sized(topic, n, 1);
}

static inline void on_read(struct pubsub_read *read)
{
	struct pubsub_read_pos pos = { 0 };
	struct pubsub_message m;

	assert_int_equal(read->status, 0);
	while (pubsub_read_next(read, &pos, &m))
		received++;
	ended++;
}

static inline void read_start(struct pubsub_read *read, uint32_t reader)
{
	*read = (struct pubsub_read){ .done = on_read, .oldest = true, .wait_ns = 20 * ENV_SEC };
	read->topic = name(0);
	read->name = name(reader);
	read->may_hold = true;
	assert_int_equal(pubsub_read(topics(1), read), 0);
}

static inline uint64_t removed(void)
{
	uint64_t n = 0;

	for (uint32_t i = 0; i < 3; i++)
		n += pubsub_counters(topics(i))->removed;
	return n;
}

static struct group_call call[MANY];
static struct group_memory memory[MANY];

static inline void on_call(struct group_call *c)
{
	received += c->n;
	ended++;
}

static inline void call_start(uint32_t i, uint32_t via, struct group_call c)
{
	c.done = on_call;
	c.mem = &memory[i];
	c.name = c.name.len ? c.name : name(0);
	c.user.shares = !c.user.name.len;
	c.topic = c.topic.len ? c.topic : name(0);
	c.count = c.count ? c.count : 1;
	if (!c.retry && !c.ack_ns)
		c.ack_ns = 600 * ENV_SEC;
	call[i] = c;
	assert_int_equal(group_call_start(topics(via), &call[i]), 0);
}

#define CALL(i, via, ...) call_start(i, via, (struct group_call){ __VA_ARGS__ })

static inline void on_committed(struct txn_run *run)
{
	assert_int_equal(run->status, 0);
	free(run->ctx);
	ended++;
}

#endif
