// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * xos-scale-directory: what queries of backend kad cost in a large grid, and how available its
 * records are under churn, with fixed and with adaptive numbers of replicas.
 */
#include <stdio.h>
#include <stdlib.h>

#include <common/base/assert.h>

#include "net.h"

#define TTL_MS	   (24 * 3600 * 1000)
#define RECORDS	   (160 * PROVIDERS)
#define QUERIES	   5
/* Under churn: providers, which do not fail; time to learn the failure rate; time measured. */
#define PROVIDERS  64
#define WARM_S	   300
#define MEASURED_S 600
#define TARGET	   0.999

static const char spaces[] = "index index=n parts=64\n"
			     "scan parts=64\n"
			     "r1 replicas=1 parts=64\n"
			     "r2 replicas=2 parts=64\n"
			     "r3 replicas=3 parts=64\n"
			     "r5 replicas=5 parts=64\n"
			     "adaptive availability=0.999 parts=64\n";
static const char *const policies[] = { "r1", "r2", "r3", "r5", "adaptive" };
#define POLICIES (sizeof(policies) / sizeof(*policies))

static bool failed;

static void check(bool good, const char *what)
{
	if (!good)
		printf("FAILED: %s\n", what);
	failed |= !good;
}

static void ignore(struct directory_op *op, const struct directory_item *item)
{
}

/* Node i provides the record with the number (@first + i) * @step % @modulus; all at once. */
static void provide(const char *space, uint32_t first, uint64_t step, uint32_t modulus)
{
	static struct directory_op ops[PROVIDERS];
	static struct attr_set sets[PROVIDERS];
	char key[PROVIDERS][16];
	struct query_error err;

	for (uint32_t i = 0; i < PROVIDERS; i++) {
		uint32_t number = (uint32_t)((first + i) * step % modulus);
		const struct attr a = { .name = bytes_str("n"), .type = ATTR_INT, .num = number };

		(void)snprintf(key[i], sizeof(key[i]), "%u", number);
		attr_set_init(&sets[i]);
		ops[i] = (struct directory_op){ .kind = DIRECTORY_PROVIDE,
						.space = bytes_str(space),
						.key = bytes_str(key[i]),
						.attrs = &sets[i],
						.ttl_ms = TTL_MS };
		xassert(!attr_set_put(&sets[i], &a) &&
			!directory_start(net.machine[i].d, &ops[i], &err));
	}
	for (uint32_t i = 0; i < PROVIDERS; i++) {
		while (ops[i].state)
			net_pass(ENV_MS);
		check(!ops[i].status, "a record could not be provided");
	}
}

/* --- cost of queries -------------------------------------------------------------------- */

/* Return: requests of a query that matches @size records, on average. */
static double cost_of(const char *space, uint32_t records, uint32_t size)
{
	uint64_t asked = 0;
	char text[64];

	for (uint32_t i = 0; i < QUERIES; i++) {
		uint32_t from = (uint32_t)rng_below(&net.rng, records - size + 1);
		struct directory_op op = { .found = ignore,
					   .kind = DIRECTORY_QUERY,
					   .space = bytes_str(space) };

		(void)snprintf(text, sizeof(text), "n in %u..<%u count", from, from + size);
		op.text = bytes_str(text);
		check(!net_run((uint32_t)rng_below(&net.rng, net.n), &op) &&
			      op.outcome == DIRECTORY_COMPLETE && op.count == size,
		      "a query has a wrong result");
		asked += op.asked;
	}
	return (double)asked / QUERIES;
}

static void measure_queries(void)
{
	uint32_t records = RECORDS;

	/* In a scattered order, as a step that is prime to the count gives. */
	for (uint32_t i = 0; i < records; i += PROVIDERS) {
		provide("index", i, 1000003, records);
		provide("scan", i, 1000003, records);
	}
	printf("requests of a range query among %u records\n%8s %8s %8s\n", records, "matches",
	       "index", "scan");
	for (uint32_t size = 1; size <= records / 10; size *= 10) {
		double index = cost_of("index", records, size),
		       scan = cost_of("scan", records, size);

		printf("%8u %8.0f %8.0f\n", size, index, scan);
		check(size > 10 || index < scan / 4, "the index does not pay for a small result");
	}
}

/* --- availability ----------------------------------------------------------------------- */

struct tally {
	uint64_t samples;
	uint64_t lost;
	uint64_t replicas;
};

static struct own_bucket *bucket_of(uint32_t provider, const char *space)
{
	struct trie_key place;
	char key[16];
	struct bytes name = bytes_of(key, (size_t)snprintf(key, sizeof(key), "%u", provider));

	dir_place(bytes_str(space), (uint8_t)(dir_key_hash(name) % DIR_PARTS_MAX), &place);
	return bucket_find(net.machine[provider].d, place.w[0]);
}

/* A record is available while a live node has a copy of it. */
static void sample(uint32_t provider, const char *space, struct tally *t)
{
	const struct own_bucket *b = bucket_of(provider, space);
	uint64_t id = table_from(&b->d->own.table, b->by_id.major, 0)->by_id.minor;
	bool held = false;

	for (const struct own_holder *h = b->holder; h < b->holder + OWN_HOLDERS_MAX; h++) {
		const uint8_t *ip = h->peer.addr.ip;
		const struct machine *m =
			&net.machine[(uint32_t)ip[13] << 16 | (uint32_t)ip[14] << 8 | ip[15]];
		const struct table_entry *e =
			h->used ? table_find(&m->d->held, dir_space_hash(bytes_str(space)), id) :
				  NULL;

		held |= e && !e->dropped;
	}
	t->samples++;
	t->lost += !held;
	t->replicas += b->replicas;
}

static void churn(uint32_t lifetime_s, uint32_t seconds, struct tally *tally)
{
	uint32_t mortal = net.n - PROVIDERS;
	uint64_t due = 0;

	for (uint32_t s = 0; s < seconds; s++) {
		for (due += mortal; due >= lifetime_s; due -= lifetime_s)
			net_replace(PROVIDERS + (uint32_t)rng_below(&net.rng, mortal));
		net_pass(ENV_SEC);
		for (uint32_t i = 0; tally && i < PROVIDERS * POLICIES; i++)
			sample(i % PROVIDERS, policies[i / PROVIDERS], &tally[i / PROVIDERS]);
	}
}

static void measure_availability(uint32_t lifetime_s)
{
	struct tally tally[POLICIES] = { { 0 } };
	const struct tally *adaptive = &tally[POLICIES - 1];

	for (uint32_t i = 0; i < POLICIES; i++)
		provide(policies[i], 0, 1, PROVIDERS);
	churn(lifetime_s, WARM_S, NULL);
	churn(lifetime_s, MEASURED_S, tally);
	printf("mean lifetime of a node %u s\n%10s %14s %18s\n", lifetime_s, "replicas",
	       "availability", "stores per update");
	for (uint32_t i = 0; i < POLICIES; i++)
		printf("%10s %14.5f %18.2f\n", policies[i],
		       1 - (double)tally[i].lost / (double)tally[i].samples,
		       (double)tally[i].replicas / (double)tally[i].samples);
	/* A single loss in a run this short is about half of what the target allows. */
	check((double)adaptive->lost <= 3 * (1 - TARGET) * (double)adaptive->samples,
	      "adaptive replicas miss their target");
}

int main(int argc, char **argv)
{
	unsigned long nodes = argc > 2 ? strtoul(argv[1], NULL, 10) : 0;

	if (nodes < 2UL * PROVIDERS || nodes > 100000) {
		(void)fprintf(
			stderr,
			"usage: xos-scale-directory NODES SEED [ LIFETIME ]..\n"
			"Measure queries among NODES nodes (128 to 100000), or availability with each mean\n"
			"LIFETIME of a node, in seconds.\n");
		return 2;
	}
	(void)setvbuf(stdout, NULL, _IOLBF, 0);
	for (int i = 3; i < argc || i == 3; i++) {
		uint32_t lifetime_s = i < argc ? (uint32_t)strtoul(argv[i], NULL, 10) : 0;

		net_start((uint32_t)nodes, spaces, strtoull(argv[2], NULL, 10));
		printf("%lu nodes: ", nodes);
		if (lifetime_s)
			measure_availability(lifetime_s);
		else
			measure_queries();
		net_exit();
	}
	return failed;
}
