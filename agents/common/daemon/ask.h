/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What another agent asks the xosd of its machine, over the control socket, without waiting
 * for the answer.
 */
#ifndef _XOS_DAEMON_ASK_H
#define _XOS_DAEMON_ASK_H

#include <common/base/bytes.h>
#include <common/env/env_uv.h>

/* Longest message of an answer that is understood. */
#define ASK_MESSAGE_MAX (64 * 1024)
/* xosd may take so long for all of an answer. */
#define ASK_ANSWER_NS	(10 * ENV_SEC)

/**
 * struct ask - a question
 * @env: event loop
 * @agent: the agent to ask; NULL for xosd
 * @item: a message of the answer came; NULL when there are none but the last
 * @done: the answer is complete, or will not come: 0 or a negative errno, and why, for people. Never
 *	from inside of ask_begin(); the next question may begin there
 * @ctx: argument of both
 * @fd: private: control socket of xosd; only while @poll is set
 * @poll: private: watches @fd; NULL while nothing is asked
 * @timer: private: gives up
 * @message: private: the message that is being looked at
 */
struct ask {
	struct env_uv *env;
	const char *agent;
	void (*item)(void *ctx, uint16_t type, struct bytes msg);
	void (*done)(void *ctx, int err, struct bytes text);
	void *ctx;
	int fd;
	struct env_uv_poll *poll;
	struct env_timer timer;
	uint8_t message[ASK_MESSAGE_MAX];
};

/**
 * ask_begin() - send a question
 * @a: zeroed before the first one, the fields that are not private are set; nothing is being asked
 * @run_dir: folder of the socket
 * @request: whole message
 *
 * Return: 0 or a negative errno: xosd does not run, most likely.
 */
int ask_begin(struct ask *a, const char *run_dir, struct bytes request);

/**
 * ask_end() - do not want the answer any more; harmless when nothing is asked
 * @a: question
 */
void ask_end(struct ask *a);

#endif
