// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The host of services, driven by a log: one host decides (its waits become
 * wake-ups of the log), others replay the log at another pace. All must answer
 * the same, grant each mutex in the same order, and write the same snapshot.
 */
#include "vnode_host_rig.h"

/* --- services ---------------------------------------------------------------------- */

static void counter_under(enum vsched_kind kind)
{
	struct call calls[60];

	for (uint32_t i = 0; i < 60; i++) {
		calls[i].operation = i % 7 == 6 ? "get" : "add";
		snprintf(calls[i].args, sizeof(calls[i].args), "%u", i);
	}
	run("vn-counter", kind, calls, 60);
}

static void test_counter(void **state)
{
	for (int kind = 0; kind < VSCHED_COUNT; kind++)
		counter_under(kind);
}

static void test_bank(void **state)
{
	static const enum vsched_kind kinds[] = { VSCHED_SEQ, VSCHED_SAT, VSCHED_MAT };
	struct call calls[80];
	struct rng r;

	rng_seed(&r, 7);
	for (uint32_t i = 0; i < 80; i++) {
		calls[i].operation = i < 16	 ? "open" :
				     i % 10 == 9 ? "audit" :
				     i % 10 == 4 ? "total" :
						   "move";
		if (i < 16)
			snprintf(calls[i].args, sizeof(calls[i].args), "%u 1000", i);
		else
			snprintf(calls[i].args, sizeof(calls[i].args), "%u %u %u",
				 (unsigned int)rng_below(&r, 16), (unsigned int)rng_below(&r, 16),
				 (unsigned int)rng_below(&r, 50));
	}
	for (size_t i = 0; i < 3; i++)
		run("vn-bank", kinds[i], calls, 80);
}

static void test_queue(void **state)
{
	static const enum vsched_kind kinds[] = { VSCHED_SAT, VSCHED_MAT, VSCHED_LSA };
	struct call calls[60];

	for (uint32_t i = 0; i < 60; i++) {
		calls[i].operation = i % 3 == 0 ? "take" : i % 3 == 1 ? "put" : "stamp";
		snprintf(calls[i].args, sizeof(calls[i].args), "%s",
			 i % 6 == 3 ? "5" :
			 i % 3	    ? "item" :
				      "");
	}
	for (size_t i = 0; i < 3; i++)
		run("vn-queue", kinds[i], calls, 60);
}

static void test_sqlite(void **state)
{
	static const enum vsched_kind kinds[] = { VSCHED_SEQ, VSCHED_SAT, VSCHED_MAT };
	struct call calls[60];

	for (uint32_t i = 0; i < 60; i++) {
		calls[i].operation = "sql";
		if (!i)
			strcpy(calls[i].args,
			       "CREATE TABLE t(id INTEGER PRIMARY KEY, v, at, dice)");
		else if (i % 10 == 9)
			strcpy(calls[i].args, "SELECT count(*), sum(v), max(dice) FROM t");
		else
			snprintf(calls[i].args, sizeof(calls[i].args),
				 "INSERT INTO t(v, at, dice) VALUES(%u, strftime('%%f','now'), "
				 "random())",
				 i);
	}
	for (size_t i = 0; i < 3; i++)
		run("vn-sqlite", kinds[i], calls, 60);
}

/* The same key is changed from many requests; the library's own mutex orders them. */
static void test_tokyo(void **state)
{
	static const enum vsched_kind kinds[] = { VSCHED_SEQ, VSCHED_SAT, VSCHED_MAT, VSCHED_LSA };
	static const char *const operations[] = { "append", "add", "put", "range", "out" };
	struct call calls[80];

	for (uint32_t i = 0; i < 80; i++) {
		calls[i].operation = operations[i % 5];
		snprintf(calls[i].args, sizeof(calls[i].args), i % 5 == 3 ? "k" : "k%u %u",
			 i % 5 == 1 ? 100 : i % 7, i);
	}
	for (size_t i = 0; i < 4; i++)
		run("vn-tokyo", kinds[i], calls, 80);
}

/* Names that the C library does not come to by those of POSIX, and locks with a time limit. */
static void test_c11(void **state)
{
	static const enum vsched_kind kinds[] = { VSCHED_SEQ, VSCHED_SAT, VSCHED_MAT, VSCHED_LSA };
	static const char *const operations[] = { "add", "hold", "try" };
	struct replica *r;
	struct call calls[60];

	for (uint32_t i = 0; i < 60; i++)
		calls[i] = (struct call){ .operation = operations[i % 3] };
	for (size_t i = 0; i < 4; i++)
		run("vn-c11", kinds[i], calls, 60);
	calls[4].operation = "twice";
	r = decide("vn-c11", VSCHED_SEQ, calls, 5);
	assert_memory_equal(r->answer[1].text, "3 ", 2);
	assert_int_equal(r->answer[2].error, 0);
	assert_int_equal(r->answer[3].error, 0);
	assert_memory_equal(r->answer[4].text, "6 ", 2);
	assert_int_equal(r->answer[5].error, 0);
	replica_free(r);
}

#define READ (1ULL << 63)

static void do_request(struct replica *r, uint64_t index, const char *operation, const char *args)
{
	struct item e = { .kind = REQUEST, .index = index, .operation = operation };
	uint32_t before = r->answers;

	snprintf(e.args, sizeof(e.args), "%s", args);
	send_item(r, &e);
	while (r->answers == before) {
		pump(r);
		assert_false(r->gone);
	}
}

/* Many reads at once between requests; they leave no trace, also not in random numbers. */
static void test_reads(void **state)
{
	static const char insert[] = "INSERT INTO t VALUES(random()); SELECT v FROM t";
	struct replica *r = replica_new("vn-sqlite", VSCHED_SAT, true);
	struct replica *other = replica_new("vn-sqlite", VSCHED_SAT, true);

	assert_int_equal(r->read_only, 2);
	do_request(r, 1, "sql", "CREATE TABLE t(v)");
	do_request(other, 1, "sql", "CREATE TABLE t(v)");
	for (uint32_t i = 0; i < 40; i++)
		SEND(r, vh_read, .number = READ | i, .time_ns = TIME_NS,
		     .operation = bytes_str("query"),
		     .args = bytes_str(i % 2 ? "SELECT count(*) FROM t" :
					       "SELECT count(*) + (random() & 0) FROM t"));
	SEND(r, vh_read, .number = READ | 40, .operation = bytes_str("query"),
	     .args = bytes_str("DELETE FROM t"));
	while (r->results < 41) {
		pump(r);
		assert_false(r->gone);
	}
	for (uint32_t i = 0; i < 40; i++) {
		assert_int_equal(r->result[i].error, 0);
		assert_string_equal(r->result[i].text, "0\n");
	}
	assert_int_equal(r->result[40].error, EROFS);
	do_request(r, 2, "sql", insert);
	do_request(other, 2, "sql", insert);
	compare(r, other, 2);
	replica_free(r);
	replica_free(other);
}

/* More requests than there are processors never come back: the next one gets a thread all the same. */
static void test_behind_hanging(void **state)
{
	struct replica *r = replica_new("vn-counter", VSCHED_LSA, true);
	uint64_t n = (uint64_t)sysconf(_SC_NPROCESSORS_ONLN) % 64 + 1;

	for (uint64_t i = 1; i <= n; i++)
		SEND(r, vh_request, .index = i, .operation = bytes_str("hang"));
	do_request(r, n + 1, "add", "7");
	assert_int_equal(r->answer[n + 1].error, 0);
	replica_free(r);
}

/* Clocks are real, chance is chance, and whoever replays sees the same. */
static void test_semi_active(void **state)
{
	static const enum vsched_kind kinds[] = { VSCHED_SEQ, VSCHED_SAT, VSCHED_MAT, VSCHED_LSA };
	struct call calls[30] = { { .operation = "stamp" } };
	struct replica *a, *b;
	char *end;

	observing = true;
	for (uint32_t i = 1; i < 30; i++)
		calls[i].operation = "stamp";
	for (size_t i = 0; i < 4; i++)
		run("vn-queue", kinds[i], calls, 30);
	a = decide("vn-queue", VSCHED_SAT, calls, 1);
	b = decide("vn-queue", VSCHED_SAT, calls, 1);
	assert_true(strtoull(a->answer[1].text, &end, 10) > TIME_NS / 1000000000 + 1000);
	assert_string_not_equal(strchr(a->answer[1].text, ' '), strchr(b->answer[1].text, ' '));
	replica_free(a);
	replica_free(b);
	observing = false;
}

/* An operation that says that it is not deterministic sees the machine under every policy. */
static void test_nondeterministic(void **state)
{
	static const enum vsched_kind kinds[] = { VSCHED_SEQ, VSCHED_MAT, VSCHED_LSA };
	struct call calls[20] = { { "stamp", "" }, { "now", "" } };
	struct replica *r;

	for (uint32_t i = 2; i < 20; i++)
		calls[i].operation = i % 2 ? "now" : "stamp";
	for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++)
		run("vn-queue", kinds[i], calls, 20);
	r = decide("vn-queue", VSCHED_SAT, calls, 2);
	assert_true(strtoull(r->answer[1].text, NULL, 10) < TIME_NS / 1000000000 + 1000);
	assert_true(strtoull(r->answer[2].text, NULL, 10) > TIME_NS / 1000000000 + 1000);
	replica_free(r);
}

/* No reply leaves before what it rests on is in the log. */
static void test_stable(void **state)
{
	struct item e = { .kind = REQUEST, .index = 1, .operation = "sql" };
	struct pollfd p = { .events = POLLIN };
	struct replica *r;

	observing = true;
	r = replica_new("vn-sqlite", VSCHED_SAT, true);
	r->withholds = true;
	snprintf(e.args, sizeof(e.args), "SELECT random()");
	send_item(r, &e);
	while (!r->decisions)
		pump(r);
	p.fd = r->p.fd;
	while (poll(&p, 1, 100) == 1)
		pump(r);
	assert_int_equal(r->answers, 0);
	SEND(r, vh_stable, .count = r->decisions);
	while (!r->answers)
		pump(r);
	replica_free(r);
	observing = false;
}

/* A slow host has the reply before its thread calls. */
static void test_calls(void **state)
{
	struct call calls[60];

	for (uint32_t i = 0; i < 60; i++) {
		calls[i].operation = i % 9 == 8 ? "log" : "buy";
		snprintf(calls[i].args, sizeof(calls[i].args), "till %u", i);
	}
	for (int kind = 0; kind < VSCHED_COUNT; kind++)
		run("vn-shop", kind, calls, 60);
}

/* Another virtual node hears of nothing that a new leader might not do again. */
static void test_calls_stable(void **state)
{
	struct item e = { .kind = REQUEST, .index = 1, .operation = "log" };
	struct replica *r = replica_new("vn-shop", VSCHED_LSA, true);
	struct pollfd p = { .fd = r->p.fd, .events = POLLIN };

	entry_count = 0;
	r->withholds = true;
	send_item(r, &e);
	while (!r->decisions)
		pump(r);
	e = (struct item){ .kind = REQUEST, .index = 2, .operation = "buy", .args = "till 3" };
	send_item(r, &e);
	while (poll(&p, 1, 100) == 1)
		pump(r);
	assert_int_equal(r->calls, 0);
	r->withholds = false;
	SEND(r, vh_stable, .count = r->decisions);
	while (r->answers < 2)
		pump(r);
	assert_int_equal(r->calls, 1);
	assert_string_equal(r->answer[2].text, "3 1");
	/* who leads anew is told of all that wait: of none */
	SEND(r, vh_lead, .leader = true);
	take_snapshot(r);
	assert_int_equal(r->calls, 1);
	replica_free(r);
}

/* Requests @from to @to run at one host; the other one takes over what they changed. */
static void do_batch(struct replica *r, struct replica *backup, const char *operation,
		     const char *args, uint32_t from, uint32_t to)
{
	struct item e = { .kind = REQUEST, .operation = operation };

	r->backup = backup;
	r->ended = 0;
	r->updated = false;
	for (uint32_t i = from; i <= to; i++) {
		e.index = i;
		snprintf(e.args, sizeof(e.args), args, i);
		send_item(r, &e);
	}
	while (r->ended < to - from + 1)
		pump(r);
	assert_false(r->updated);
	SEND(r, vh_collect, .unused = 0);
	while (!r->updated)
		pump(r);
	take_snapshot(r);
	take_snapshot(backup);
	assert_int_equal(r->crc, backup->crc);
}

/* Nothing has to be deterministic: LSA, whose decisions nobody is told. */
static void hot_service(const char *service, const char *first, const char *first_args,
			const char *operation, const char *args)
{
	struct replica *a, *b;

	a = replica_new(service, VSCHED_LSA, true);
	b = replica_new(service, VSCHED_LSA, true);
	/* what was before is no change */
	do_request(a, 1, first, first_args);
	do_request(b, 1, first, first_args);
	SEND(a, vh_schedule, .scheduler = VSCHED_LSA, .changes = true);
	SEND(b, vh_schedule, .scheduler = VSCHED_LSA, .changes = true);
	do_batch(a, b, operation, args, 2, 60);
	do_batch(b, a, operation, args, 61, 100);
	do_batch(a, b, operation, args, 101, 200);
	assert_int_equal(a->answer[101].error, 0);
	assert_int_equal(a->answers, 1 + 59 + 100);
	replica_free(a);
	replica_free(b);
}

static void test_hot(void **state)
{
	hot_service("vn-counter", "add", "1", "add", "%u");
	hot_service("vn-queue", "put", "first", "put", "item %u");
	hot_service("vn-sqlite", "sql", "CREATE TABLE t(v)", "sql",
		    "INSERT INTO t VALUES(%u + random())");
}

/* What a state of 64 MiB may add to a host, in KiB; sanitizers have much of their own. */
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
#define PEAK_MAX ULONG_MAX
#else
#define PEAK_MAX (72 * 1024)
#endif

/* The most memory that a host had, in KiB. */
static unsigned long peak_of(const struct replica *r)
{
	char path[64], line[256];
	unsigned long kib = 0;
	FILE *f;

	snprintf(path, sizeof(path), "/proc/%d/status", (int)r->p.pid);
	f = fopen(path, "r");
	assert_non_null(f);
	while (!kib && fgets(line, sizeof(line), f))
		sscanf(line, "VmHWM: %lu", &kib);
	fclose(f);
	return kib;
}

/* The peak of a host with almost no state. Under qemu-user it includes the emulator. */
static unsigned long base_peak(void)
{
	struct replica *r = replica_new("vn-counter", VSCHED_SAT, true);
	unsigned long kib = peak_of(r);

	replica_free(r);
	return kib;
}

/* A large state goes from one host to another, which never has more than a little of it twice. */
static void test_large_state(void **state)
{
	struct replica *a = replica_begin("vn-ballast", VSCHED_SAT, true, "64", false), *b;
	struct item e = { .kind = REQUEST, .operation = "add", .args = "7" };

	for (e.index = 1; e.index <= 9; e.index++)
		send_item(a, &e);
	while (a->answers < 9)
		pump(a);
	a->heir = b = replica_begin("vn-ballast", VSCHED_SAT, false, "64", true);
	take_snapshot(a);
	while (!b->ready) {
		pump(b);
		assert_false(b->gone);
	}
	take_snapshot(b);
	assert_int_equal(a->crc, b->crc);
	assert_true(peak_of(b) >= 64 * 1024);
	assert_in_range(peak_of(b) - base_peak(), 0, PEAK_MAX);
	replica_free(a);
	replica_free(b);
}

/* A crash says which request it was; others that were running do not matter. */
static void test_crash(void **state)
{
	struct replica *r = replica_new("vn-counter", VSCHED_SAT, true);
	struct item e = { .kind = REQUEST, .index = 1, .operation = "add", .args = "5" };
	int status;

	send_item(r, &e);
	while (!r->answers)
		pump(r);
	e.index = 2;
	e.operation = "crash";
	send_item(r, &e);
	while (!r->gone)
		pump(r);
	assert_int_equal(r->p.progress->culprit, 2);
	assert_int_equal(r->p.progress->signo, 6);
	status = process_stop(r->p.pid);
	process_detach(&r->p);
	assert_true(WIFSIGNALED(status));
	free(r);
}

/* What is allocated in sum is limited; sanitizers have an allocator of their own. */
static void test_memory(void **state)
{
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
	skip();
#else
	struct replica *r = replica_new("vn-counter", VSCHED_SAT, true);
	struct item e = { .kind = REQUEST, .index = 7, .operation = "eat", .args = "" };

	send_item(r, &e);
	while (!r->gone)
		pump(r);
	assert_int_equal(r->p.progress->culprit, 7);
	replica_free(r);
#endif
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_counter),
		cmocka_unit_test(test_bank),
		cmocka_unit_test(test_queue),
		cmocka_unit_test(test_sqlite),
		cmocka_unit_test(test_large_state),
		cmocka_unit_test(test_crash),
		cmocka_unit_test(test_memory),
		cmocka_unit_test(test_reads),
		cmocka_unit_test(test_behind_hanging),
		cmocka_unit_test(test_semi_active),
		cmocka_unit_test(test_nondeterministic),
		cmocka_unit_test(test_stable),
		cmocka_unit_test(test_hot),
		cmocka_unit_test(test_tokyo),
		cmocka_unit_test(test_c11),
		cmocka_unit_test(test_calls),
		cmocka_unit_test(test_calls_stable),
	};

	find_folder();
	return cmocka_run_group_tests(tests, NULL, NULL);
}
