// SPDX-License-Identifier: GPL-2.0-or-later
/* The decisions and the status of scheduled backups. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <cmocka.h>

#include <common/daemon/health_table.h>
#include <grid/hub/backup_plan.h>
#include <grid/hub/backup_status.h>

constexpr uint64_t HOUR = 3600;
constexpr uint64_t DAY = 24 * HOUR;
constexpr uint64_t START = 1000 * DAY;
constexpr uint64_t SET_BYTES = 100;

static struct desired_state *s;
static struct wire_backup_schedule schedule;
static struct backup_stored stored[16];
static struct backup_sets all;

static void put(const char *kind, const char *name, const struct wire_set *set, const void *v)
{
	uint8_t mem[512];
	struct buf b = buf_of(mem, sizeof(mem));
	struct desired_change c = { .kind = kind, .name = name, .touch = true };
	struct desired_state *next;

	assert_int_equal(wire_set_encode(set, v, &b), 0);
	c.value = buf_bytes(&b);
	assert_int_equal(desired_state_apply(s, &c, 1, 7, &next), 0);
	free(s);
	s = next;
}

static void put_schedule(const char *upload)
{
	schedule.upload = bytes_str(upload);
	schedule.has_upload = *upload;
	put(BACKUP_SCHEDULE_KIND, BACKUP_SCHEDULE_NAME, &wire_backup_schedule_set, &schedule);
}

/* The first @chosen of m1 and m2 have been chosen since START. */
static void put_result(const char *machine, uint32_t chosen, struct wire_backup_result r)
{
	const struct wire_backup_chosen v[] = { { bytes_str("m1"), START },
						{ bytes_str("m2"), START } };

	r.chosen = (struct wire_backup_chosen_list){ .v = v, .n = chosen };
	r.has_retained = r.has_pruned = r.has_uploaded = r.has_upload_ended = true;
	r.has_upload_error = true;
	put(BACKUP_RESULT_KIND, machine, &wire_backup_result_set, &r);
}

static const char *problem_at(uint64_t now_s)
{
	static struct health_table health;

	health = (struct health_table){};
	backups_report(&health, s, nullptr, now_s);
	return health.problems[HEALTH_backup].level ? health.problems[HEALTH_backup].text : "";
}

static struct backups_summary summary_at(uint64_t now_s)
{
	struct backups_summary sum;

	assert_true(backups_summarize(s, now_s, &sum));
	return sum;
}

static void test_a_machine_that_misses_backups_is_reported(void **state)
{
	put_schedule("");
	put_result("m1", 2, (struct wire_backup_result){ .complete = START, .ended = START });
	assert_string_equal(problem_at(START + HOUR), "");
	assert_non_null(strstr(problem_at(START + 13 * HOUR), "m2 has completed no"));
	put_result("m2", 2, (struct wire_backup_result){ .complete = START + 14 * HOUR });
	assert_string_equal(problem_at(START + DAY + HOUR), "");
	put_result("m1", 2, (struct wire_backup_result){ .complete = START + 48 * DAY });
	assert_non_null(strstr(problem_at(START + 48 * DAY), "m2 has completed no"));
	put_result("m1", 1, (struct wire_backup_result){ .complete = START + 48 * DAY });
	assert_string_equal(problem_at(START + 48 * DAY), "");
	assert_non_null(strstr(problem_at(START + 50 * DAY), "no scheduled backup has completed"));
}

static void test_a_failure_lasts_while_its_machine_is_chosen(void **state)
{
	const struct wire_backup_result good = { .complete = START };

	put_schedule("");
	put_result("m2", 2,
		   (struct wire_backup_result){ .ended = START, .error = bytes_str("broken") });
	put_result("m1", 2, good);
	assert_non_null(strstr(problem_at(START + HOUR), "on m2 failed: broken"));
	put_result("m1", 1, good);
	assert_non_null(strstr(problem_at(START + 60), "on m2 failed"));
	assert_string_equal(problem_at(START + HOUR), "");
}

static void test_a_backup_from_the_future_is_not_the_newest(void **state)
{
	assert_false(backups_summarize(s, START, &(struct backups_summary){}));
	put_schedule("");
	assert_int_equal(summary_at(START + 2 * DAY).state, BACKUP_OVERDUE);
	put_result("m1", 0, (struct wire_backup_result){ .complete = START + 100 });
	put_result("m2", 0, (struct wire_backup_result){ .complete = START + 9 * DAY });
	assert_int_equal(summary_at(START + 300).age_s, 200);
}

static void test_only_a_successful_upload_counts(void **state)
{
	struct wire_backup_result r = { .complete = START, .ended = START };

	put_schedule("copy");
	put_result("m1", 1, r);
	assert_int_equal(summary_at(START).uploaded_s, 0);
	/* As release 0.4.0 records it. */
	r.error = bytes_str(SET_UPLOAD_FAILED ": token");
	put_result("m1", 1, r);
	assert_int_equal(summary_at(START).state, BACKUP_UPLOAD_FAILED);
	assert_null(strstr(problem_at(START), "token"));
	r = backups_result(s, "m1");
	assert_false(backup_is_due(&schedule, &r, START + HOUR));
	assert_false(backup_upload_is_due(&schedule, &r, START + 60));
	assert_true(backup_upload_is_due(&schedule, &r, START + HOUR));
	put_result("m1", 1, (struct wire_backup_result){ .complete = START, .uploaded = START });
	assert_int_equal(summary_at(START).uploaded_s, START);
	schedule.since = START + 10;
	put_schedule("elsewhere");
	assert_int_equal(summary_at(START + 20).uploaded_s, 0);
}

static void test_deleting_for_space_is_reported(void **state)
{
	struct wire_backup_result r = { .complete = START, .pruned = 1, .retained = 3 };

	put_schedule("");
	put_result("m1", 1, r);
	assert_string_equal(problem_at(START), "");
	r.retained = 2;
	put_result("m1", 1, r);
	assert_non_null(strstr(problem_at(START), "lack of disk space, and retains 2"));
}

/* One set for each letter, @step_s apart: Complete, complete and Upload due, Incomplete, No keys. */
static void sets_of(const char *kinds, uint64_t step_s)
{
	all = (struct backup_sets){ .v = stored };
	for (; *kinds; kinds++, all.n++)
		stored[all.n] = (struct backup_stored){ .time_s = START + all.n * step_s,
							.bytes = SET_BYTES,
							.every_s = DAY,
							.keep = schedule.keep,
							.parts = 1,
							.complete = *kinds == 'C' || *kinds == 'U',
							.has_keys = *kinds != 'N',
							.upload_due = *kinds == 'U' };
}

/* An x for each set that is removed. */
static const char *marks()
{
	static char text[17];

	for (uint32_t i = 0; i < all.n; i++)
		text[i] = stored[i].remove ? 'x' : '.';
	text[all.n] = '\0';
	return text;
}

static const char *retention(const char *kinds, uint64_t step_s, bool timer)
{
	sets_of(kinds, step_s);
	backup_plan_retention(&schedule, &all, &stored[all.n - 1], timer, false);
	return marks();
}

static void test_retention(void **state)
{
	assert_string_equal(retention("CCCCC", DAY, true), "xx...");
	assert_string_equal(retention("CCCCIIII", DAY, true), "....x...");
	assert_string_equal(retention("INNNN", DAY, true), ".x...");
	assert_string_equal(retention("ICCC", DAY, true), "x...");
	assert_string_equal(retention("IC", HOUR, true), "x.");
	assert_string_equal(retention("II", HOUR, true), ".x");
	assert_string_equal(retention("II", HOUR, false), "x.");
	assert_string_equal(retention("NI", HOUR, true), "x.");
	assert_string_equal(retention("IN", HOUR, false), "..");
}

static const char *pruning(const char *kinds, uint64_t free, uint64_t need)
{
	sets_of(kinds, DAY);
	backup_plan_space(&all, (struct backup_disk){ .free = free, .reserve = 1000 }, need);
	return marks();
}

static void test_space(void **state)
{
	assert_string_equal(pruning("CCCC", 1100, 100), "....");
	assert_string_equal(pruning("CCCC", 1050, 200), "xx..");
	assert_string_equal(pruning("UCCC", 1000, 100), ".x..");
	/* Deleting would not make it fit. */
	assert_string_equal(pruning("CCCC", 1000, 301), "....");
	assert_string_equal(pruning("CCCC", 950, 900), "x...");
	assert_string_equal(pruning("CCCC", 0, 0), "xxx.");
	assert_string_equal(pruning("CCI", 0, 0), "x.x");
	assert_string_equal(pruning("IIN", 0, 0), "x.x");
	/* The clock has been set back. */
	sets_of("CCC", DAY);
	all.latest_s = START;
	backup_plan_space(&all, (struct backup_disk){ .reserve = 1000 }, 0);
	assert_string_equal(marks(), ".x.");
}

static void test_a_file_that_does_not_fit(void **state)
{
	const struct backup_disk disk = { .free = 1300, .reserve = 1000 };

	sets_of("CCCC", DAY);
	assert_int_equal(backup_plan_more_space(&all, disk, 100), 2);
	sets_of("CC", DAY);
	assert_int_equal(backup_plan_more_space(&all, disk, 401), 0);
	assert_int_equal(backup_plan_more_space(&all, disk, 100), 1);
	sets_of("C", DAY);
	assert_int_equal(backup_plan_more_space(&all, disk, 100), 0);
	assert_int_equal(backup_reserve(128 << 20), 64 << 20);
	assert_int_equal(backup_reserve(100ULL << 30), 5ULL << 30);
	assert_int_equal(backup_reserve(1ULL << 50), BACKUP_RESERVE_MAX);
}

static int setup(void **state)
{
	schedule = (struct wire_backup_schedule){ .every_s = DAY, .keep = 3, .since = START };
	return desired_state_decode(bytes_of(nullptr, 0), &s);
}

static int teardown(void **state)
{
	free(s);
	return 0;
}

#define TEST(fn) cmocka_unit_test_setup_teardown(fn, setup, teardown)

int main()
{
	const struct CMUnitTest tests[] = {
		TEST(test_a_machine_that_misses_backups_is_reported),
		TEST(test_a_failure_lasts_while_its_machine_is_chosen),
		TEST(test_a_backup_from_the_future_is_not_the_newest),
		TEST(test_only_a_successful_upload_counts),
		TEST(test_deleting_for_space_is_reported),
		TEST(test_retention),
		TEST(test_space),
		TEST(test_a_file_that_does_not_fit),
	};

	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
