// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/tests/test_msg.h>

#include <stdlib.h>

#include <common/base/assert.h>

static void deliver(void *ctx)
{
	struct test_msg *m = ctx;

	m->arrive(m);
	free(m);
}

struct test_msg *test_msg_new(void *from, void *to, enum env_channel channel, struct bytes bytes)
{
	struct test_msg *m = malloc(sizeof(*m) + bytes.len);

	xassert(m);
	*m = (struct test_msg){ .from = from, .to = to, .channel = channel };
	memcpy(m->data, bytes.data, bytes.len);
	m->bytes = bytes_of(m->data, bytes.len);
	return m;
}

void test_msg_post(struct timers *timers, struct test_msg *m, uint64_t due_ns,
		   void (*arrive)(const struct test_msg *m))
{
	m->timer = (struct env_timer){ .fire = deliver, .ctx = m };
	m->arrive = arrive;
	timers_set(timers, &m->timer, due_ns);
}

void test_msgs_drop(struct timers *timers)
{
	struct env_timer *timer;

	while ((timer = timers_pop(timers, UINT64_MAX - 1))) {
		if (timer->fire == deliver)
			free(timer->ctx);
	}
}
