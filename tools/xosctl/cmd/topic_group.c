// SPDX-License-Identifier: GPL-2.0-or-later
#include "topic_group.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include <common/wire/generated/sctl.h>
#include <pubsub/reader.h>
#include <select/lang/number.h>

#include "agent.h"
#include "text.h"

#define US_IN_S	    1000000
#define TIME_MAX_MS (24 * 3600 * 1000)
/* Of one request. */
#define WAIT_MAX_MS 5000

struct fetched {
	uint32_t n;
	bool lost;
};

int topic_take_bytes(struct args *args, const char *what, struct bytes *out)
{
	char *word = args_next(args);

	if (!word || !*word)
		return fail(EXIT_SYNTAX, "%s is missing", what);
	return text_parse(what, word, out);
}

void topic_warn(bool *warned)
{
	struct client *c;

	if (*warned || agent_open(AGENT_XOSD, &c) || !c->text[0])
		return;
	fprintf(stderr, "Warning: %s.\n", c->text);
	*warned = true;
}

static int take_group(struct args *args, struct bytes *topic, struct bytes *group)
{
	int status = topic_take_bytes(args, "the topic", topic);

	return status == EXIT_OK ? topic_take_bytes(args, "the group", group) : status;
}

static int take_time(struct args *args, const char *what, uint32_t *ms)
{
	const char *word = args_next(args);
	struct number n;

	if (!word || number_parse(bytes_str(word), &n) || n.unit != ATTR_MS || n.value < 0 ||
	    n.value > TIME_MAX_MS)
		return fail(EXIT_SYNTAX, "'%s' takes a time up to 1d, such as 30s", what);
	*ms = (uint32_t)n.value;
	return EXIT_OK;
}

static int message(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_sctl_group_fetched end;
	struct wire_sctl_group_message m;
	struct fetched *f = ctx;

	if (!wire_sctl_group_fetched_decode(msg, &end)) {
		f->lost = end.lost;
		return 0;
	}
	if (wire_sctl_group_message_decode(msg, &m))
		return -EPROTO;
	f->n++;
	print_open_object(NULL);
	print_uint(PRINT_ANY, "number", "%s", m.number);
	print_uint(PRINT_JSON, "time", NULL, m.time / US_IN_S);
	print_uint(PRINT_ANY, "deliveries", "\t%s", m.deliveries);
	print_bytes(PRINT_ANY, "message", "\t%s", m.message);
	print_close_object();
	print_nl();
	return 0;
}

int topic_fetch(struct args *args)
{
	uint32_t most = xosctl.timeout_ms / 2 < WAIT_MAX_MS ? xosctl.timeout_ms / 2 + 1 :
							      WAIT_MAX_MS;
	uint32_t wait = 0, ack = 0, now;
	struct bytes topic = { 0 }, group = { 0 };
	struct fetched f = { 0 };
	unsigned long count = 1;
	bool latest = false, warned = false;
	int status = take_group(args, &topic, &group);

	while (status == EXIT_OK && args->argc) {
		if (args_match(args, "count"))
			status = args_uint(args, "count", WIRE_SCTL_FETCH_MAX, &count);
		else if (args_match(args, "wait"))
			status = take_time(args, "wait", &wait);
		else if (args_match(args, "redeliver"))
			status = take_time(args, "redeliver", &ack);
		else if (args_match(args, "latest"))
			latest = true;
		else
			status = args_end(args);
	}
	if (status != EXIT_OK)
		return status;
	print_open_array(NULL);
	do {
		now = wait < most ? wait : most;
		wait -= now;
		status = AGENT_REQUEST(AGENT_XOSD, sctl_group_fetch, message, &f, .topic = topic,
				       .group = group, .has_count = true, .count = (uint32_t)count,
				       .has_wait_ms = true, .wait_ms = now, .has_ack_ms = true,
				       .ack_ms = ack, .latest = latest);
		if (status == EXIT_OK)
			topic_warn(&warned);
	} while (status == EXIT_OK && wait && !f.n && !f.lost);
	print_close_array();
	if (status == EXIT_OK && f.lost)
		return fail(
			EXIT_REFUSED,
			"messages were discarded before this group acknowledged them: it was created too late, it is lossy (xosctl topic groups TOPIC), or the topic was deleted");
	return status;
}

static int create_group(struct args *args, struct bytes topic)
{
	struct bytes group = { 0 };
	bool latest = false, lossy = false, has_attempts = false;
	int status = topic_take_bytes(args, "the group", &group);
	unsigned long attempts = 0;
	struct fetched f = { 0 };

	while (status == EXIT_OK && args->argc) {
		if (args_match(args, "latest")) {
			latest = true;
		} else if (args_match(args, "lossy")) {
			lossy = true;
		} else if (args_match(args, "attempts")) {
			status = args_uint(args, "attempts", GROUP_ATTEMPTS_MAX, &attempts);
			has_attempts = true;
		} else {
			status = args_end(args);
		}
	}
	if (status != EXIT_OK)
		return status;
	status = AGENT_REQUEST(AGENT_XOSD, sctl_group_create, message, &f, .topic = topic,
			       .group = group, .latest = latest, .lossy = lossy,
			       .has_attempts = has_attempts, .attempts = (uint32_t)attempts);
	if (status == EXIT_OK && f.lost)
		return fail(
			EXIT_REFUSED,
			"the group was created, but the topic has already discarded messages; it starts with the oldest one that is left");
	return status;
}

static int create_subscriber(struct args *args, struct bytes topic)
{
	struct bytes name = { 0 };
	int status = topic_take_bytes(args, "the name", &name);
	bool oldest = false, lossy = false;

	while (status == EXIT_OK && args->argc) {
		if (args_match(args, "oldest"))
			oldest = true;
		else if (args_match(args, "lossy"))
			lossy = true;
		else
			status = args_end(args);
	}
	if (status != EXIT_OK)
		return status;
	return AGENT_REQUEST(AGENT_XOSD, sctl_subscriber_create, NULL, NULL, .topic = topic,
			     .name = name, .oldest = oldest, .lossy = lossy);
}

int topic_create(struct args *args)
{
	struct bytes topic = { 0 };

	if (topic_take_bytes(args, "the topic", &topic) != EXIT_OK)
		return EXIT_SYNTAX;
	if (args_match(args, "group"))
		return create_group(args, topic);
	if (args_match(args, "subscriber"))
		return create_subscriber(args, topic);
	return fail(EXIT_SYNTAX, "'group GROUP' or 'subscriber NAME' must follow the topic");
}

/* NUMBER or NUMBER:DELIVERY. Return: EXIT_OK or EXIT_SYNTAX. @delivery is 0 if it is not named. */
static int take_delivery(struct args *args, uint64_t *number, uint32_t *delivery)
{
	char *colon = args->argc ? strchr(args->argv[0], ':') : NULL;
	unsigned long value = 0;
	int status;

	*delivery = 0;
	if (colon)
		*colon++ = 0;
	status = args_uint(args, "the number of a message", LONG_MAX, &value);
	*number = value;
	value = 0;
	if (status == EXIT_OK && colon)
		status = args_uint(&(struct args){ .argc = 1, .argv = &colon }, "the delivery",
				   UINT32_MAX, &value);
	if (status == EXIT_OK && colon && !value)
		return fail(EXIT_SYNTAX, "the first delivery of a message is 1");
	*delivery = (uint32_t)value;
	return status;
}

static int acknowledge(struct args *args, bool retry)
{
	struct bytes topic = { 0 }, group = { 0 };
	uint32_t deliveries[WIRE_SCTL_FETCH_MAX];
	uint64_t numbers[WIRE_SCTL_FETCH_MAX];
	int status = take_group(args, &topic, &group);
	uint32_t n = 0, ms = 0;
	bool named = false;

	while (status == EXIT_OK && (args->argc || !n)) {
		if (retry && n && args_match(args, "after")) {
			status = take_time(args, "after", &ms);
			continue;
		}
		if (n == WIRE_SCTL_FETCH_MAX)
			return fail(EXIT_SYNTAX, "at most %u messages can be named", n);
		status = take_delivery(args, &numbers[n], &deliveries[n]);
		if (status != EXIT_OK)
			return status;
		named |= deliveries[n] > 0;
		deliveries[n] = deliveries[n] ?: 1;
		n++;
	}
	if (status != EXIT_OK)
		return status;
	return AGENT_REQUEST(AGENT_XOSD, sctl_group_ack, NULL, NULL, .topic = topic, .group = group,
			     .numbers = { .v = numbers, .n = n },
			     .deliveries = { .v = deliveries, .n = named ? n : 0 },
			     .has_retry_ms = retry, .retry_ms = ms);
}

int topic_ack(struct args *args)
{
	return acknowledge(args, false);
}

int topic_retry(struct args *args)
{
	return acknowledge(args, true);
}

static void print_state(bool lossy, bool abandoned)
{
	print_bool(lossy ? PRINT_ANY : PRINT_JSON, "lossy", " lossy %s", lossy);
	if (abandoned)
		print_bool(PRINT_ANY, "abandoned", " abandoned %s", true);
}

static int group_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_sctl_group m;

	if (wire_sctl_group_decode(msg, &m))
		return -EPROTO;
	print_open_object(NULL);
	print_bytes(PRINT_ANY, "group", "%s", m.group);
	print_uint(PRINT_ANY, "waiting", " waiting %s", m.waiting);
	print_uint(PRINT_ANY, "pending", " pending %s", m.pending);
	print_uint(PRINT_ANY, "losses", " losses %s", m.losses);
	if (m.has_attempts)
		print_uint(PRINT_JSON, "attempts", NULL, m.attempts);
	print_state(m.lossy, m.abandoned);
	print_close_object();
	print_nl();
	return 0;
}

int topic_groups(struct args *args)
{
	struct bytes topic = { 0 };
	int status = topic_take_bytes(args, "the topic", &topic);

	if (status != EXIT_OK || args_end(args) != EXIT_OK)
		return EXIT_SYNTAX;
	print_open_array(NULL);
	status = AGENT_REQUEST(AGENT_XOSD, sctl_group_list, group_item, NULL, .topic = topic);
	print_close_array();
	return status;
}

int topic_ungroup(struct args *args)
{
	struct bytes topic = { 0 }, group = { 0 };

	if (take_group(args, &topic, &group) != EXIT_OK || args_end(args) != EXIT_OK)
		return EXIT_SYNTAX;
	return AGENT_REQUEST(AGENT_XOSD, sctl_group_delete, NULL, NULL, .topic = topic,
			     .group = group);
}

static int subscriber_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_sctl_subscriber m;

	if (wire_sctl_subscriber_decode(msg, &m))
		return -EPROTO;
	print_open_object(NULL);
	print_bytes(PRINT_ANY, "name", "%s", m.name);
	print_uint(PRINT_ANY, "waiting", " waiting %s", m.waiting);
	print_state(m.lossy, m.abandoned);
	print_close_object();
	print_nl();
	return 0;
}

int topic_names(struct args *args)
{
	struct bytes topic = { 0 };
	int status = topic_take_bytes(args, "the topic", &topic);

	if (status != EXIT_OK || args_end(args) != EXIT_OK)
		return EXIT_SYNTAX;
	print_open_array(NULL);
	status = AGENT_REQUEST(AGENT_XOSD, sctl_subscriber_list, subscriber_item, NULL,
			       .topic = topic);
	print_close_array();
	return status;
}

int topic_unsubscribe(struct args *args)
{
	struct bytes topic = { 0 }, name = { 0 };

	if (topic_take_bytes(args, "the topic", &topic) != EXIT_OK ||
	    topic_take_bytes(args, "the name", &name) != EXIT_OK || args_end(args) != EXIT_OK)
		return EXIT_SYNTAX;
	return AGENT_REQUEST(AGENT_XOSD, sctl_subscriber_delete, NULL, NULL, .topic = topic,
			     .name = name);
}
