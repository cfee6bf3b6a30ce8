// SPDX-License-Identifier: GPL-2.0-or-later
/* Claims, topics and consumer groups through libxos, for claims.sh. $1: run directory, $2: a new name. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <libxos/xos.h>

#define CHECK(condition)                                                                          \
	do {                                                                                      \
		if (!(condition)) {                                                               \
			fprintf(stderr, "line %d: %s: %s\n", __LINE__, #condition, xos_error(x)); \
			exit(1);                                                                  \
		}                                                                                 \
	} while (0)

static struct xos *x;
static char seen[256];
static uint64_t last;

static int message(void *ctx, const struct xos_message *m)
{
	snprintf(seen + strlen(seen), sizeof(seen) - strlen(seen), "%.*s%u ", (int)m->len,
		 (const char *)m->data, m->deliveries);
	last = m->number;
	return 0;
}

static int claim(void *ctx, const struct xos_claim *c)
{
	CHECK(!strcmp(xos_claim_owner(c), "@0"));
	snprintf(seen, sizeof(seen), "%s %s=%s", c->machine, c->parts[0].name, c->parts[0].amount);
	return 0;
}

static int group(void *ctx, const struct xos_group *g)
{
	snprintf(seen, sizeof(seen), "%s %u %u ", g->name, (unsigned int)g->waiting, g->pending);
	return 0;
}

static void claims(const char *job)
{
	struct xos_answer a;
	char query[256];

	snprintf(query, sizeof(query),
		 "machine == m1 where load1 >= 0 limit 1 claim 1h as %s take speed = 1", job);
	CHECK(!xos_select(x, query, NULL, NULL, &a) && a.found == 1);
	CHECK(!xos_claim_list(x, job, claim, NULL, &a) && !strcmp(seen, "m1 speed=1"));
	CHECK(!xos_claim_renew(x, job, 60000, 1, NULL, NULL, &a) && a.found == 1);
	CHECK(xos_claim_renew(x, job, 60000, 2, NULL, NULL, &a) == -ENOENT);
	CHECK(!xos_claim_release(x, job, NULL));
	CHECK(xos_claim_release(x, job, NULL) == -ENOENT);
	CHECK(!xos_select_from(x, "speed > 10", "nodes", "queue > 10", NULL, NULL, &a) &&
	      a.found == 1);
	CHECK(!xos_select(x, "memroy > 1GiB", NULL, NULL, &a) && !a.found);
	CHECK(!xos_select_report(x)->partial &&
	      strstr(xos_select_report(x)->warnings, "did you mean 'memory'?"));
	CHECK(!xos_select(x, "memory > 1MiB", NULL, NULL, &a) && !*xos_select_report(x)->warnings);
}

static void topics(const char *topic)
{
	struct xos_consumer c = { .topic = topic, .group = "g", .wait_ms = 5000 };
	struct xos_subscriber s = { .topic = topic, .oldest = 1, .wait_ms = 5000 };
	struct xos_step steps[] = {
		{ .kind = XOS_ACK,
		  .key = topic,
		  .key_len = strlen(topic),
		  .value = "g",
		  .value_len = 1 },
		{ .kind = XOS_PUBLISH,
		  .key = topic,
		  .key_len = strlen(topic),
		  .value = "b",
		  .value_len = 1 },
	};
	uint64_t number;

	CHECK(!xos_group_create(x, &c, 0, -1) && !c.lost);
	CHECK(!xos_publish(x, topic, "a", 1, &number));
	seen[0] = 0;
	CHECK(!xos_group_fetch(x, &c, message, NULL) && last == number);
	CHECK(!xos_group_retry(x, &c, &last, 1, 0));
	CHECK(!xos_group_fetch(x, &c, message, NULL) && !strcmp(seen, "a1 a2 "));
	CHECK(xos_group_retry_deliveries(x, &c, &last, &(uint32_t){ 1 }, 1, 0) == -EALREADY);
	CHECK(!xos_group_retry(x, &c, &last, 1, 60000));
	steps[0].number = (int64_t)number;
	CHECK(!xos_txn_run(x, NULL, steps, 2) && (uint64_t)steps[1].number == number + 1);
	CHECK(xos_group_ack(x, &c, &number, 1) == -EALREADY);
	CHECK(!xos_group_list(x, topic, group, NULL) && !strcmp(seen, "g 1 0 "));
	seen[0] = 0;
	CHECK(!xos_topic_read(x, &s, message, NULL) && !strcmp(seen, "a0 b0 ") &&
	      s.next == number + 2);
	CHECK(!xos_group_delete(x, topic, "g"));
	s.name = "s";
	CHECK(!xos_topic_subscriber_create(x, &s, 1) && !xos_topic_unsubscribe(x, topic, "s"));
}

int main(int argc, char **argv)
{
	if (argc != 3 || xos_open(argv[1], 30000, &x))
		return 2;
	claims(argv[2]);
	topics(argv[2]);
	xos_close(x);
	return 0;
}
