// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Clients of a real grid, by the Redis protocol (hiredis), while others kill, stop and cut off
 * its nodes. What they did and saw is a history like that of the simulator, and the same
 * checkers judge it: each key is a register (checkers/linear.c), and transactions that append
 * to lists, move amounts, and read both are serialisable in real-time order (checkers/txns.c).
 *
 *   xos-chaos --until FILE [--clients N] [--reads PERCENT] [--seed S] [--password TEXT]
 *             ADDRESS:PORT...
 *
 * Clients stop when there is FILE. Then every node has to serve each kind of request within
 * a time, the whole is read, and judged. Exit status 0: nothing was wrong.
 */
#include <errno.h>
#include <getopt.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include <common/base/assert.h>

#include "chaos.h"

#define CLIENTS_MAX 64
/* Seconds in which every node serves again when the trouble is over. */
#define HEAL_S	    120
/* Between two requests of a client, so that histories of minutes can be searched. */
#define THINK_US    3000

static struct chaos chaos = { .lock = PTHREAD_MUTEX_INITIALIZER };

static void *client_main(void *arg)
{
	struct chaos_client *c = arg;

	while (access(chaos.until, F_OK) && !chaos.sim->failed) {
		if (chaos.reads && rng_below(&c->rng, 100) < chaos.reads)
			chaos_read(c);
		else if (rng_below(&c->rng, 2))
			chaos_register(c);
		else
			chaos_txn(c, (enum txnwork_kind)rng_below(&c->rng, TXNWORK_PAIR_READ + 1));
		usleep((useconds_t)rng_below(&c->rng, 2 * THINK_US));
	}
	return NULL;
}

static void client_init(struct chaos_client *c, uint32_t index, uint64_t seed)
{
	*c = (struct chaos_client){ .all = &chaos, .index = index, .node = index % chaos.nodes_n };
	rng_seed(&c->rng, seed * CLIENTS_MAX + index);
}

/* One request of each kind through one node, until it is served. */
static bool node_heals(struct chaos_client *c, uint32_t node, time_t until)
{
	bool done = false;

	c->fixed = true;
	for (int kind = -1; kind <= (int)TXNWORK_PAIR_READ; kind++, done = false) {
		while (!done && time(NULL) < until) {
			chaos_move(c, node);
			done = kind < 0 ? chaos_register(c) : chaos_txn(c, (enum txnwork_kind)kind);
			if (!done)
				usleep(100 * 1000);
		}
		if (!done) {
			printf("node %u does not serve %s %d s after the trouble: %s\n", node,
			       kind < 0 ? "keys" : "transactions", HEAL_S, c->error);
			return false;
		}
	}
	return true;
}

static bool heal_and_read(struct chaos_client *c)
{
	time_t until = time(NULL) + HEAL_S;

	for (uint32_t i = 0; i < chaos.nodes_n; i++) {
		if (!node_heals(c, i, until))
			return false;
	}
	c->fixed = false;
	while (!chaos_read_all(c)) {
		if (time(NULL) >= until) {
			printf("not all can be read: %s\n", c->error);
			return false;
		}
	}
	return true;
}

static void tell(const struct sim *s)
{
	uint32_t ops[HISTORY_OUTCOMES] = { 0 }, txns[HISTORY_OUTCOMES] = { 0 };

	for (size_t i = 0; i < s->history.count; i++)
		ops[s->history.ops[i].outcome]++;
	for (size_t i = 0; i < s->txnwork.count; i++)
		txns[s->txnwork.txns[i].outcome]++;
	printf("%u operations done, %u refused, %u unknown; "
	       "%u transactions done, %u refused, %u unknown\n",
	       ops[HISTORY_OK], ops[HISTORY_FAILED], ops[HISTORY_UNKNOWN], txns[HISTORY_OK],
	       txns[HISTORY_FAILED], txns[HISTORY_UNKNOWN]);
}

static bool judge(struct sim *s)
{
	s->verbose = true;
	check_linear(s);
	if (!s->failed)
		check_txns(s);
	if (s->failed)
		printf("%s: %s\n", s->checker, s->reason);
	return !s->failed;
}

static int usage(void)
{
	fprintf(stderr, "usage: xos-chaos --until FILE [--clients N] [--reads PERCENT] [--seed S] "
			"[--password TEXT] ADDRESS:PORT...\n");
	return 2;
}

static int args_read(int argc, char **argv, uint32_t *clients, uint64_t *seed)
{
	static const struct option options[] = { { "until", required_argument, NULL, 'u' },
						 { "clients", required_argument, NULL, 'c' },
						 { "reads", required_argument, NULL, 'r' },
						 { "seed", required_argument, NULL, 's' },
						 { "password", required_argument, NULL, 'p' },
						 { 0 } };
	int o;

	while ((o = getopt_long(argc, argv, "", options, NULL)) >= 0) {
		if (o == 'u')
			chaos.until = optarg;
		else if (o == 'c')
			*clients = (uint32_t)strtoul(optarg, NULL, 10);
		else if (o == 'r')
			chaos.reads = (uint32_t)strtoul(optarg, NULL, 10);
		else if (o == 's')
			*seed = strtoull(optarg, NULL, 10);
		else if (o == 'p')
			chaos.password = optarg;
		else
			return -1;
	}
	for (; optind < argc && chaos.nodes_n < CHAOS_NODES_MAX; optind++) {
		char *colon = strrchr(argv[optind], ':');

		if (!colon)
			return -1;
		*colon = 0;
		chaos.host[chaos.nodes_n] = argv[optind];
		chaos.port[chaos.nodes_n++] = atoi(colon + 1);
	}
	return chaos.until && chaos.nodes_n && *clients && *clients < CLIENTS_MAX ? 0 : -1;
}

int main(int argc, char **argv)
{
	static struct chaos_client client[CLIENTS_MAX];
	pthread_t thread[CLIENTS_MAX];
	uint32_t clients = 8;
	uint64_t seed = 1;
	bool ok;

	if (args_read(argc, argv, &clients, &seed))
		return usage();
	setvbuf(stdout, NULL, _IOLBF, 0);
	chaos.sim = calloc(1, sizeof(*chaos.sim));
	xassert(chaos.sim);
	chaos.sim->history.key_count = CHAOS_KEYS;
	for (uint32_t i = 0; i <= clients; i++)
		client_init(&client[i], i, seed);
	for (uint32_t i = 0; i < clients; i++)
		xassert(!pthread_create(&thread[i], NULL, client_main, &client[i]));
	for (uint32_t i = 0; i < clients; i++)
		pthread_join(thread[i], NULL);
	ok = heal_and_read(&client[clients]);
	tell(chaos.sim);
	return judge(chaos.sim) && ok ? 0 : 1;
}
