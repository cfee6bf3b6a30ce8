// SPDX-License-Identifier: GPL-2.0-or-later
#include "cmd.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>

#include <common/wire/generated/control.h>

#include "agent.h"
#include "stream.h"
#include "text.h"
#include "topic_group.h"

#define US_IN_S	 1000000
/* An answer comes at least so often while there are no messages. */
#define WAIT_MAX 5000

static int topic_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_ctl_topic_item m;
	uint32_t *n = ctx;

	if (type != WIRE_CTL_TOPIC_ITEM || wire_ctl_topic_item_decode(msg, &m))
		return -EPROTO;
	print_open_object(NULL);
	print_bytes(PRINT_ANY, "topic", "%s", m.topic);
	print_uint(PRINT_ANY, "messages", " messages %s", m.next - m.first);
	print_uint(PRINT_ANY, "bytes", " bytes %s", m.bytes);
	print_uint(PRINT_JSON, "first", NULL, m.first);
	print_uint(PRINT_JSON, "next", NULL, m.next);
	print_uint(PRINT_JSON, "time", NULL, m.time / US_IN_S);
	print_close_object();
	print_nl();
	++*n;
	return 0;
}

static int list(struct args *args)
{
	uint32_t n = 0;
	int status;

	if (args_end(args) != EXIT_OK)
		return EXIT_SYNTAX;
	print_open_array(NULL);
	status = AGENT_REQUEST(AGENT_XOSD, ctl_topic_list, topic_item, &n);
	print_close_array();
	return status;
}

static int show(struct args *args)
{
	struct bytes topic;
	uint32_t n = 0;
	int status = topic_take_bytes(args, "the topic", &topic);

	if (status != EXIT_OK || args_end(args) != EXIT_OK)
		return EXIT_SYNTAX;
	status = AGENT_REQUEST(AGENT_XOSD, ctl_topic_list, topic_item, &n, .has_topic = true,
			       .topic = topic);
	return status == EXIT_OK && !n ? fail(EXIT_REFUSED, "there is no such topic") : status;
}

static int published(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_ctl_topic_published m;

	if (type != WIRE_CTL_TOPIC_PUBLISHED || wire_ctl_topic_published_decode(msg, &m))
		return -EPROTO;
	print_open_object(NULL);
	print_uint(PRINT_ANY, "number", "message %s", m.number);
	print_uint(PRINT_ANY, "subscribers", " subscribers %s", m.receivers);
	print_close_object();
	print_nl();
	return 0;
}

static int publish(struct args *args)
{
	struct bytes topic, message;
	int status = topic_take_bytes(args, "the topic", &topic);

	if (status == EXIT_OK)
		status = text_take_value(args, "the message",
					 WIRE_CTL_TOPIC_PUBLISH_MESSAGE_LEN_MAX, &message);
	if (status != EXIT_OK || args_end(args) != EXIT_OK)
		return EXIT_SYNTAX;
	return AGENT_REQUEST(AGENT_XOSD, ctl_topic_publish, published, NULL, .topic = topic,
			     .message = message);
}

/**
 * struct progress - what a subscriber has had
 * @next: the first message that it has not had
 * @left: how many more it wants, if @counted
 * @counted: it wants a number of messages
 * @named: it acknowledges its messages, but only those that were read from its output
 * @lost: it has missed messages
 * @unread: the reader of its output has gone
 * @output: the status of its last write
 */
struct progress {
	uint64_t next;
	unsigned long left;
	bool counted;
	bool named;
	bool lost;
	bool unread;
	int output;
};

static bool wants_more(const struct progress *p)
{
	return (!p->counted || p->left) && !p->unread && p->output == EXIT_OK;
}

static void report_loss(struct progress *p)
{
	p->lost = true;
	fail(EXIT_REFUSED,
	     "messages were discarded before this subscriber read them; only a named subscriber that is not lossy holds them (xosctl topic names TOPIC)");
	if (!print_options.json)
		return;
	print_open_object(NULL);
	print_bool(PRINT_JSON, "lost", NULL, true);
	print_close_object();
	print_flush_line();
}

static int message(void *ctx, uint16_t type, struct bytes msg)
{
	struct progress *p = ctx;
	struct wire_ctl_topic_message m;
	struct wire_ctl_topic_next end;

	if (type == WIRE_CTL_TOPIC_NEXT && !wire_ctl_topic_next_decode(msg, &end)) {
		if (end.lost)
			report_loss(p);
		if (end.next > p->next && wants_more(p))
			p->next = end.next;
		return 0;
	}
	if (type != WIRE_CTL_TOPIC_MESSAGE || wire_ctl_topic_message_decode(msg, &m))
		return -EPROTO;
	if (!wants_more(p))
		return 0;
	print_open_object(NULL);
	print_uint(PRINT_JSON, "number", NULL, m.number);
	print_uint(PRINT_JSON, "time", NULL, m.time / US_IN_S);
	print_bytes(PRINT_ANY, "message", "%s", m.message);
	print_close_object();
	print_nl();
	p->output = p->named ? stream_drain_stdout(&p->unread) : stream_flush_stdout();
	if (!wants_more(p))
		return 0;
	p->next = m.number + 1;
	p->left -= p->counted;
	return 0;
}

static int subscribe(struct args *args)
{
	unsigned int wait = xosctl.timeout_ms / 2 < WAIT_MAX ? xosctl.timeout_ms / 2 : WAIT_MAX;
	struct bytes topic, name = { 0 };
	struct progress p = { 0 };
	bool oldest = false, warned = false;
	sigset_t broken_pipe, mask;
	int status = topic_take_bytes(args, "the topic", &topic);

	while (status == EXIT_OK && args->argc) {
		if (args_match(args, "as")) {
			status = topic_take_bytes(args, "the name", &name);
		} else if (args_match(args, "count")) {
			status = args_uint(args, "count", 1UL << 40, &p.left);
			p.counted = true;
		} else if (args_match(args, "oldest")) {
			oldest = true;
		} else {
			status = args_end(args);
		}
	}
	p.named = name.len;
	/* SIGPIPE takes effect once the last request has acknowledged what was read. */
	sigemptyset(&broken_pipe);
	sigaddset(&broken_pipe, SIGPIPE);
	sigprocmask(SIG_BLOCK, p.named ? &broken_pipe : NULL, &mask);
	while (status == EXIT_OK && wants_more(&p)) {
		status = AGENT_REQUEST(AGENT_XOSD, ctl_topic_read, message, &p, .topic = topic,
				       .has_name = name.len, .name = name, .has_confirm = p.next,
				       .confirm = p.next, .oldest = oldest, .wait_ms = wait);
		if (status == EXIT_OK)
			topic_warn(&warned);
	}
	if (status == EXIT_OK && p.named)
		status = AGENT_REQUEST(AGENT_XOSD, ctl_topic_read, message, &p, .topic = topic,
				       .has_name = true, .name = name, .has_confirm = true,
				       .confirm = p.next, .wait_ms = 0);
	sigprocmask(SIG_SETMASK, &mask, NULL);
	if (p.unread)
		raise(SIGPIPE);
	return status ?: p.output ?: (p.lost || p.unread ? EXIT_REFUSED : EXIT_OK);
}

static int del(struct args *args)
{
	struct bytes topic;
	int status = topic_take_bytes(args, "the topic", &topic);

	if (status != EXIT_OK || args_end(args) != EXIT_OK)
		return EXIT_SYNTAX;
	return AGENT_REQUEST(AGENT_XOSD, ctl_topic_delete, NULL, NULL, .topic = topic);
}

static const struct command commands[] = {
	{ "list", "", "list the topics and their retained messages", list },
	{ "show", "TOPIC", "one topic", show },
	{ "publish", "TOPIC { MESSAGE | - }", "publish a message, or standard input", publish },
	{ "subscribe", "TOPIC [ as NAME ] [ oldest ] [ count N ]",
	  "print messages as they arrive; a named subscriber resumes at its last position",
	  subscribe },
	{ "create",
	  "TOPIC { group GROUP [ latest ] [ attempts N ] | subscriber NAME [ oldest ] } [ lossy ]",
	  "create a group or a named subscriber, or set its options", topic_create },
	{ "fetch", "TOPIC GROUP [ count N ] [ wait TIME ] [ redeliver TIME ] [ latest ]",
	  "take messages for a consumer group: number, deliveries, message", topic_fetch },
	{ "ack", "TOPIC GROUP NUMBER ..", "acknowledge messages that were fetched", topic_ack },
	{ "retry", "TOPIC GROUP NUMBER:DELIVERY .. [ after TIME ]",
	  "have them redelivered now, or after a time", topic_retry },
	{ "groups", "TOPIC", "its consumer groups", topic_groups },
	{ "ungroup", "TOPIC GROUP", "remove a consumer group", topic_ungroup },
	{ "names", "TOPIC", "its named subscribers", topic_names },
	{ "unsubscribe", "TOPIC NAME", "remove a named subscriber", topic_unsubscribe },
	{ "delete", "TOPIC",
	  "delete a topic's messages, and the topic itself if it has no subscribers", del },
	{ 0 },
};

const struct object object_topic = {
	.name = "topic",
	.verbatim = true,
	.help = "topics: publish and subscribe",
	.commands = commands,
};
