/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Messages in flight in a test's network. Each is a timer, so equal deadlines keep their order. */
#ifndef _XOS_TESTS_MSG_H
#define _XOS_TESTS_MSG_H

#include <common/env/timers.h>

/* @from and @to are the test's own nodes. */
struct test_msg {
	struct env_timer timer;
	void (*arrive)(const struct test_msg *m);
	void *from;
	void *to;
	enum env_channel channel;
	struct bytes bytes;
	uint8_t data[];
};

/* Copies @bytes. The caller posts the message or frees it. */
struct test_msg *test_msg_new(void *from, void *to, enum env_channel channel, struct bytes bytes);

/* When @timers reaches @due_ns, @arrive is called and @m is freed. */
void test_msg_post(struct timers *timers, struct test_msg *m, uint64_t due_ns,
		   void (*arrive)(const struct test_msg *m));

/* Cancel everything in @timers, and free the messages among it. */
void test_msgs_drop(struct timers *timers);

#endif
