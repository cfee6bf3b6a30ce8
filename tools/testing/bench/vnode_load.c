// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Load on a virtual node of the service vn-counter.so: clients, each with a connection of its own
 * to one of the vnoded, ask one request after the other through libxos. Prints one JSON object a
 * line, for tools/testing/bench/run.
 *
 *	vnode_load ROW add|get|keyed|gap CLIENTS AMOUNT NAME RUN-DIR...
 *
 * add has ARGS_BYTES of arguments and goes through the log; get is read-only. keyed is get with
 * those arguments and a new idempotency key, which takes it through the log. AMOUNT is how
 * many requests, of gap for how many milliseconds. A request that fails ends the run with
 * status 1. gap is add, with a little time between two requests of a client; what failed is
 * asked again, and the row is the longest time that one request took from the first try to
 * its answer.
 */
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "fleet.h"
#include "row.h"

#define ARGS_BYTES 100
#define TOOK_MAX   1000000
#define TIMEOUT_MS 30000
#define AGAIN_US   5000
#define PACE_US	   10000

enum mode { ADD, GET, KEYED, GAP };

/**
 * struct run - what all clients share
 * @mode: what they ask
 * @name: of the virtual node
 * @left: requests still to be begun
 * @until_us: when to end, of GAP
 * @busy: clients that have not ended
 * @took_us: time of each request
 * @taken: how many are in @took_us
 * @failed: a client failed; all end
 */
static struct run {
	enum mode mode;
	const char *name;
	uint64_t left;
	uint64_t until_us;
	uint32_t busy;
	uint32_t *took_us;
	uint64_t taken;
	bool failed;
} run;

/**
 * struct caller - a client
 * @xos: connection
 * @start_us: when its request began
 * @due_us: when it goes on, of GAP; 0 while it waits for an answer
 * @again: it asks the same again then
 */
static struct caller {
	struct xos *xos;
	uint64_t start_us;
	uint64_t due_us;
	bool again;
} callers[FLEET_MAX];

static size_t callers_n;

static void answered(void *ctx, int err);

static void ask(struct caller *c)
{
	static const char number[ARGS_BYTES] = "1";
	char key[48];
	int err;

	if (run.mode == GET) {
		err = xos_call_read_async(c->xos, run.name, "get", NULL, 0, NULL, answered, c);
	} else if (run.mode == KEYED) {
		snprintf(key, sizeof(key), "%llu-%llu", (unsigned long long)c->start_us,
			 (unsigned long long)run.left);
		err = xos_call_async(c->xos, run.name, "get", number, sizeof(number), NULL, key,
				     answered, c);
	} else {
		err = xos_call_async(c->xos, run.name, "add", number, sizeof(number), NULL, NULL,
				     answered, c);
	}
	if (err)
		answered(c, err);
}

static bool goes_on(void)
{
	if (run.failed || run.taken >= TOOK_MAX - FLEET_MAX)
		return false;
	return run.mode == GAP ? now_us() < run.until_us : run.left && run.left--;
}

static void begin(struct caller *c)
{
	if (!goes_on()) {
		run.busy--;
		return;
	}
	c->start_us = now_us();
	ask(c);
}

static void answered(void *ctx, int err)
{
	struct caller *c = ctx;

	if (err && run.mode != GAP) {
		fprintf(stderr, "vnode_load: %s %s\n", strerror(abs(err)), xos_error(c->xos));
		run.failed = true;
	}
	if (!err)
		run.took_us[run.taken++] = (uint32_t)(now_us() - c->start_us);
	if (run.mode != GAP) {
		begin(c);
		return;
	}
	c->again = err != 0;
	c->due_us = now_us() + (err ? AGAIN_US : PACE_US);
}

static void go_on(void)
{
	uint64_t now = now_us();

	for (size_t i = 0; i < callers_n; i++) {
		struct caller *c = &callers[i];

		if (!c->due_us || c->due_us > now)
			continue;
		c->due_us = 0;
		if (c->again)
			ask(c);
		else
			begin(c);
	}
}

static int callers_run(char **dirs, size_t dirs_n)
{
	struct xos *x[FLEET_MAX];

	for (size_t i = 0; i < callers_n; i++) {
		int err = xos_vnode_open(dirs[i % dirs_n], TIMEOUT_MS, &callers[i].xos);

		if (err) {
			fprintf(stderr, "vnode_load: %s: %s\n", dirs[i % dirs_n], strerror(-err));
			return err;
		}
		x[i] = callers[i].xos;
	}
	run.busy = (uint32_t)callers_n;
	for (size_t i = 0; i < callers_n; i++)
		begin(&callers[i]);
	return fleet_run(x, callers_n, &run.busy, run.mode == GAP ? go_on : NULL);
}

static int usage(void)
{
	fprintf(stderr, "usage: vnode_load ROW add|get|keyed|gap CLIENTS AMOUNT NAME RUN-DIR...\n");
	return 2;
}

int main(int argc, char **argv)
{
	static const char *const modes[] = { "add", "get", "keyed", "gap" };
	unsigned long amount;
	uint64_t start;
	int err;

	if (argc < 7)
		return usage();
	run.mode = GAP + 1;
	for (enum mode m = ADD; m <= GAP; m++)
		if (!strcmp(argv[2], modes[m]))
			run.mode = m;
	callers_n = strtoul(argv[3], NULL, 10);
	amount = strtoul(argv[4], NULL, 10);
	if (run.mode > GAP || !callers_n || callers_n > FLEET_MAX || !amount ||
	    amount >= TOOK_MAX - FLEET_MAX)
		return usage();
	run.name = argv[5];
	run.left = amount;
	run.took_us = calloc(TOOK_MAX, sizeof(*run.took_us));
	if (!run.took_us)
		return 1;
	start = now_us();
	run.until_us = start + amount * 1000;
	err = callers_run(argv + 6, (size_t)argc - 6);
	if (!err && !run.failed && run.taken)
		row_print(argv[1], run.took_us, run.taken, now_us() - start, run.mode == GAP);
	for (size_t i = 0; i < callers_n; i++)
		xos_close(callers[i].xos);
	free(run.took_us);
	return err || run.failed || !run.taken ? 1 : 0;
}
