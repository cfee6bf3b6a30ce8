// SPDX-License-Identifier: GPL-2.0-or-later
/* Directed checks of what a namespace promises beyond the results of queries. */
#include "dir.h"

#include <stdio.h>
#include <stdlib.h>

#include <common/base/assert.h>

#define NODES	 4
/* Clients that compete, at all nodes. */
#define RIVALS	 12
#define ROUNDS	 5
#define LOG_KEEP 32
#define HELD	 16

static const char spaces[] = "jobs backend=ring\n"
			     "full replicas=4\n"
			     "other replicas=4\n"
			     "few backend=ring quota=5\n"
			     "private backend=ring readers=reader writers=writer\n"
			     "sealed signed=yes replicas=2\n";

static struct attr_set attrs;

static void expect(struct dir_world *w, const char *what, int64_t got, int64_t want)
{
	if (got != want)
		dir_fail(w, "dir-rules", "%s: %lld instead of %lld", what, (long long)got,
			 (long long)want);
}

static void set_state(const char *state)
{
	const struct attr a = { .name = bytes_str("state"),
				.type = ATTR_STRING,
				.text = bytes_str(state) };

	attr_set_init(&attrs);
	xassert(!attr_set_put(&attrs, &a));
}

static struct directory_op provide_op(const char *space, const char *key)
{
	return (struct directory_op){ .kind = DIRECTORY_PROVIDE,
				      .space = bytes_str(space),
				      .key = bytes_str(key),
				      .attrs = &attrs,
				      .ttl_ms = 3600 * 1000 };
}

static void ignore(struct directory_op *op, const struct directory_item *item)
{
}

static int query(struct dir_world *w, uint32_t at, const char *space, const char *text,
		 const char *user)
{
	w->op = (struct directory_op){ .found = ignore,
				       .kind = DIRECTORY_QUERY,
				       .space = bytes_str(space),
				       .text = bytes_str(text),
				       .user = bytes_str(user) };
	return dir_op_run(w, at);
}

/* Start all at once. Return: how many succeeded; the others must fail with @refusal. */
static uint32_t race(struct dir_world *w, struct directory_op ops[RIVALS], int refusal)
{
	struct query_error err;
	uint32_t won = 0;

	for (uint32_t i = 0; i < RIVALS; i++)
		xassert(!directory_start(w->node[i % NODES].d, &ops[i], &err));
	dir_pass(w, DIRECTORY_OP_NS + ENV_SEC);
	for (uint32_t i = 0; i < RIVALS; i++) {
		won += !ops[i].status;
		expect(w, "the status of a loser", ops[i].status ? ops[i].status : refusal,
		       refusal);
	}
	return won;
}

static int changes(struct dir_world *w, uint64_t after)
{
	w->op = (struct directory_op){ .found = ignore,
				       .kind = DIRECTORY_CHANGES,
				       .space = bytes_str("jobs"),
				       .resume = after != 0,
				       .position = after };
	return dir_op_run(w, dir_alive(w));
}

/* The rivals are different providers: nodes, and then users. */
static void one_creator(struct dir_world *w)
{
	static const char names[] = "abcdefghijklmnopqrstuvwxyz";
	static struct directory_op ops[RIVALS];

	set_state("new");
	for (uint32_t owned = 0; owned < 2; owned++) {
		for (uint32_t i = 0; i < RIVALS; i++) {
			ops[i] = provide_op("jobs", owned ? "leader" : "leader2");
			ops[i].owner = bytes_of(names + i, owned);
			ops[i].conditional = true;
		}
		expect(w, "winners of if-absent", race(w, ops, -EEXIST), 1);
	}
}

static void conditions_and_log(struct dir_world *w)
{
	static struct directory_op ops[RIVALS];
	uint64_t version = 0, start;
	char state[16];

	expect(w, "the start of a watch", changes(w, 0), 0);
	start = w->op.position;
	for (uint32_t round = 0; round < ROUNDS; round++) {
		(void)snprintf(state, sizeof(state), "s%u", round);
		set_state(state);
		for (uint32_t i = 0; i < RIVALS; i++) {
			ops[i] = provide_op("jobs", "job");
			ops[i].owner = bytes_str("scheduler");
			ops[i].permanent = ops[i].conditional = true;
			ops[i].if_version = version;
		}
		expect(w, "winners of a conditional update", race(w, ops, -EEXIST), 1);
		for (uint32_t i = 0; i < RIVALS; i++)
			version = ops[i].status ? version : ops[i].version;
	}
	expect(w, "reading the log", changes(w, start), 0);
	expect(w, "changes in the log", w->op.count, ROUNDS);
	for (uint32_t i = 0; i < LOG_KEEP; i++) {
		(void)snprintf(state, sizeof(state), "k%u", i);
		w->op = provide_op("jobs", state);
		expect(w, "a change", dir_op_run(w, dir_alive(w)), 0);
	}
	expect(w, "a position that is lost", changes(w, start + ROUNDS - 1), -ESTALE);
	expect(w, "the oldest position that is kept", changes(w, start + ROUNDS), 0);
	expect(w, "changes after it", w->op.count, LOG_KEEP);
}

static void quota_and_permissions(struct dir_world *w)
{
	static struct directory_op ops[RIVALS];
	static char keys[RIVALS][8];

	for (uint32_t i = 0; i < RIVALS; i++) {
		(void)snprintf(keys[i], sizeof(keys[i]), "k%u", i);
		ops[i] = provide_op("few", keys[i]);
	}
	expect(w, "records within a quota", race(w, ops, -EDQUOT), 5);
	w->op = provide_op("private", "k");
	w->op.user = bytes_str("reader");
	expect(w, "a write of a reader", dir_op_run(w, 0), -EACCES);
	w->op = provide_op("private", "k");
	w->op.user = bytes_str("writer");
	expect(w, "a write of a writer", dir_op_run(w, 0), 0);
	expect(w, "a query of a reader", query(w, 1, "private", "", "reader"), 0);
	expect(w, "a query of another user", query(w, 1, "private", "", "other"), -EACCES);
}

static uint32_t fill(struct dir_world *w, const char *space, bool unattended)
{
	uint32_t stored = 0;
	char key[16];

	for (uint32_t i = 0; i < 2 * HELD; i++) {
		(void)snprintf(key, sizeof(key), "k%u", i);
		w->op = provide_op(space, key);
		w->op.unattended = unattended;
		stored += !dir_op_run(w, i % NODES);
	}
	return stored;
}

/* Every node holds every record of these namespaces. */
static void full_holders(struct dir_world *w)
{
	expect(w, "records of a full namespace", fill(w, "full", false), HELD);
	expect(w, "the last refusal", w->op.status, -EDQUOT);
	query(w, 1, "full", "count", "");
	expect(w, "its outcome when clients know of the refusals", w->op.outcome,
	       DIRECTORY_COMPLETE);
	expect(w, "records of another one", fill(w, "other", true), HELD);
	query(w, 1, "other", "count", "");
	expect(w, "its outcome when nobody knows", w->op.outcome, DIRECTORY_PARTIAL);
	w->op = provide_op(DIR_NODES, "machine");
	expect(w, "the record of a machine", dir_op_run(w, 2), 0);
}

static void signatures(struct dir_world *w)
{
	uint32_t partial = 0;

	set_state("true");
	w->op = provide_op("sealed", "k");
	expect(w, "a signed record", dir_op_run(w, 0), 0);
	for (uint32_t i = 0; i < NODES; i++) {
		query(w, i, "sealed", "", "");
		expect(w, "signed records", w->op.count, 1);
	}
	w->tampers = true;
	for (uint32_t i = 0; i < NODES; i++) {
		query(w, i, "sealed", "state != other", "");
		partial += w->op.outcome == DIRECTORY_PARTIAL && !w->op.count;
	}
	expect(w, "readers that hold no copy and reject the altered ones", partial, NODES - 2);
}

void dir_run_rules(uint64_t seed, const struct run_options *opt, struct run_result *out)
{
	struct dir_world *w = calloc(1, sizeof(*w));

	xassert(w);
	dir_world_init(w, seed, out);
	w->limits = (struct directory_config){ .held_max = HELD, .log_keep = LOG_KEEP };
	dir_ring_start(w, NODES, spaces);
	conditions_and_log(w);
	one_creator(w);
	quota_and_permissions(w);
	full_holders(w);
	signatures(w);
	out->hash = w->hash;
	dir_world_exit(w);
	free(w);
}
