// SPDX-License-Identifier: GPL-2.0-or-later
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <cmocka.h>

#include <common/base/be.h>
#include <common/base/crc32c.h>
#include <grid/desired/placement.h>
#include <grid/desired/retention.h>
#include <grid/desired/vnode_spec.h>

#define ORIGIN 7

static struct desired_state *s;

static int apply(const struct desired_change *changes, uint32_t n)
{
	struct desired_state *next;
	int err = desired_state_apply(s, changes, n, ORIGIN + s->version, &next);

	if (!err) {
		free(s);
		s = next;
	}
	return err;
}

static int put(const char *kind, const char *name, struct bytes value)
{
	return apply(&(struct desired_change){ .kind = kind, .name = name, .value = value }, 1);
}

static int setup(void **state)
{
	return desired_state_decode(bytes_of(NULL, 0), &s) || put("user", "b", bytes_str("1")) ||
	       put("secret-key", "k", bytes_str("hidden")) || put("user", "a", bytes_str(""));
}

static int teardown(void **state)
{
	free(s);
	return 0;
}

static void test_conditional_update_is_atomic(void **state)
{
	struct desired_change c[] = { { .kind = "user", .name = "a", .remove = true },
				      { .kind = "user", .name = "b", .conditional = true } };

	assert_int_equal(apply(c, 2), -EEXIST);
	assert_string_equal(desired_next(s, "user", NULL)->name, "a");
	c[1].expected = 1;
	assert_int_equal(apply(c, 2), 0);
	assert_null(desired_find(s, "user", "a"));
	assert_int_equal(desired_find(s, "user", "b")->version, 4);
	assert_int_equal(s->origin, ORIGIN);
	assert_null(desired_next(s, "use", NULL));
	c[0].name = "b";
	assert_int_equal(apply(c, 2), -EINVAL);
	assert_int_equal(put("user", "", bytes_str("x")), -EINVAL);
	assert_int_equal(put("user", "c", bytes_of(NULL, DESIRED_STATE_MAX)), -E2BIG);
}

static void test_unchanged_entry_keeps_its_version(void **state)
{
	struct desired_change c[] = { { .kind = "user", .name = "b", .value = bytes_str("1") },
				      { .kind = "user", .name = "absent", .remove = true },
				      { .kind = "user", .name = "c" } };

	assert_int_equal(apply(c, 2), 0);
	assert_int_equal(s->version, 3);
	assert_int_equal(apply(c, 3), 0);
	assert_int_equal(desired_find(s, "user", "b")->version, 1);
	assert_int_equal(desired_find(s, "user", "c")->version, 4);
	c[0].touch = true;
	assert_int_equal(apply(c, 1), 0);
	assert_int_equal(desired_find(s, "user", "b")->version, 5);
}

/* What put_recorded() passes on, and the sums of its results. */
static struct recording {
	enum history_mode mode;
	uint64_t now;
	uint32_t archives, archived, dropped;
	uint64_t last_archived;
} recording;

/* Every record that leaves the state is in an archive, in order. */
static void check_archive(const struct history_archive *a)
{
	struct wire_history_archive archive;
	struct wire_history_item item;

	assert_non_null(desired_find(s, HISTORY_ARCHIVE_KIND, a->name));
	assert_int_equal(
		wire_set_decode(&wire_history_archive_set, buf_bytes(&a->records), &archive), 0);
	for (size_t pos = 0; wire_history_item_list_next(&archive.items, &pos, &item);) {
		assert_true(item.version > recording.last_archived);
		recording.last_archived = item.version;
		recording.archived++;
	}
}

/* Return: the number of recent records afterwards; the latest is in @last. */
static int put_recorded(const char *kind, struct bytes value, struct wire_history_record *last)
{
	const struct desired_change c = { .kind = kind, .name = "b", .value = value };
	const struct wire_history_record author = { .time = recording.now,
						    .person = bytes_str("admin") };
	struct history_update u;
	uint32_t listed = 0;
	int n = 0;

	assert_int_equal(history_apply(s, &c, 1, ORIGIN, &author, recording.mode, &u), 0);
	if (u.state) {
		assert_int_equal(u.state->version, s->version + 1);
		free(s);
		s = u.state;
		u.state = NULL;
	}
	for (uint32_t i = 0; i < u.added_n; i++)
		check_archive(&u.added[i]);
	recording.archives += u.added_n - u.expired;
	recording.dropped += u.dropped;
	history_update_free(&u);
	desired_for_each(e, s, HISTORY_ARCHIVE_KIND)
		listed++;
	assert_int_equal(listed, recording.archives);
	desired_for_each(e, s, HISTORY_KIND)
		n += history_decode(e, last);
	return n;
}

static void test_history_has_changes_but_no_secrets(void **state)
{
	struct wire_history_record r;
	struct wire_history_change c;
	size_t pos = 0;

	assert_int_equal(put_recorded("user", bytes_str("1"), &r), 0);
	assert_int_equal(put_recorded("vip-placement", bytes_str("1"), &r), 0);
	assert_int_equal(put_recorded("user", bytes_str("2"), &r), 1);
	assert_true(wire_history_change_list_next(&r.changes, &pos, &c));
	assert_true(bytes_eq(c.before, bytes_str("1")) && bytes_eq(c.after, bytes_str("2")));
	put_recorded(DESIRED_SECRET_VALUE, bytes_str("first"), &r);
	put_recorded(DESIRED_SECRET_VALUE, bytes_str("second"), &r);
	pos = 0;
	assert_true(wire_history_change_list_next(&r.changes, &pos, &c));
	assert_true(c.has_before && c.has_after && bytes_eq(c.name, bytes_str("b")));
	assert_null(memmem(s->encoded.data, s->encoded.len, "first", 5));
}

static void test_history_is_bounded_and_blocks_no_change(void **state)
{
	uint8_t *large = test_calloc(1, DESIRED_STATE_MAX);
	struct wire_history_record r;
	int n = 0;

	for (int i = 0; i < HISTORY_RECORDS_MAX + 5; i++)
		n = put_recorded("user", bytes_of(large, i), &r);
	assert_int_equal(n, HISTORY_RECORDS_MAX);
	for (int i = 0; i < 5; i++)
		n = put_recorded("user", bytes_of(large, DESIRED_VALUE_MAX - i), &r);
	assert_int_equal(n, HISTORY_BYTES_MAX / (2 * DESIRED_VALUE_MAX));
	assert_int_equal(put("user", "c", bytes_of(large, DESIRED_STATE_MAX - s->encoded.len - 32)),
			 0);
	assert_int_equal(put_recorded(DESIRED_REVOKED, bytes_str(""), &r), 0);
	assert_non_null(desired_find(s, DESIRED_REVOKED, "b"));
	test_free(large);
}

static void test_old_records_are_archived(void **state)
{
	static uint8_t large[DESIRED_VALUE_MAX];
	struct wire_history_record r;
	uint32_t n = 0;

	recording = (struct recording){ .mode = HISTORY_ARCHIVE, .now = 1 };
	for (int i = 0; i < 1000; i++) {
		n = put_recorded("user", bytes_of(large, i % 100 ? i : DESIRED_VALUE_MAX), &r);
		assert_in_range(n, 1, HISTORY_RECORDS_MAX);
		/* A node that learns of the level late must leave no gap. */
		if (recording.archives)
			recording.mode = HISTORY_DROP;
	}
	assert_int_equal(recording.archived + n, 1000);
	assert_int_equal(recording.dropped, 0);

	recording.mode = HISTORY_POSTPONE;
	for (uint32_t i = 0; i < HISTORY_RECORDS_MAX; i++)
		assert_int_equal(put_recorded("user", bytes_of(large, i), &r), ++n);
	recording.mode = HISTORY_ARCHIVE;

	recording.now += HISTORY_DAYS * 86400 + 1;
	for (int i = 0; !recording.dropped; i++) {
		assert_true(i < 1000);
		n = put_recorded("user", bytes_of(large, i), &r);
	}
	assert_in_range(recording.archived + n - recording.dropped, HISTORY_RECORDS_MAX,
			3 * HISTORY_RECORDS_MAX);

	for (int i = 0; i < 400; i++)
		put_recorded("user", bytes_of(large, sizeof(large) - i % 2), &r);
	assert_in_range(recording.archives, 1, HISTORY_ARCHIVED_MAX / (4 * sizeof(large) - 8));
	recording = (struct recording){};
}

static void test_full_state_archives_all_records(void **state)
{
	uint8_t *large = test_calloc(1, DESIRED_STATE_MAX);
	struct wire_history_record r;

	recording = (struct recording){ .mode = HISTORY_ARCHIVE };
	put_recorded("user", bytes_of(large, 1000), &r);
	assert_int_equal(put("user", "c", bytes_of(large, DESIRED_STATE_MAX - s->encoded.len - 32)),
			 0);
	assert_int_equal(put_recorded(DESIRED_REVOKED, bytes_str(""), &r), 0);
	assert_int_equal(recording.archived, 2);
	assert_int_equal(recording.dropped, 0);
	recording = (struct recording){};
	test_free(large);
}

static void test_secrets_are_filtered(void **state)
{
	struct desired_state *shown;

	assert_int_equal(desired_state_public(s, &shown), 0);
	assert_int_equal(shown->n, 2);
	assert_null(memmem(shown->encoded.data, shown->encoded.len, "hidden", 6));
	free(shown);
}

static void test_older_state_never_wins(void **state)
{
	struct desired_state empty = { .version = 0 };

	assert_true(desired_state_supersedes(s, false, ORIGIN, 2));
	assert_true(desired_state_supersedes(s, false, 0, 0));
	assert_false(desired_state_supersedes(s, true, ORIGIN, 3));
	assert_false(desired_state_supersedes(s, true, ORIGIN, 4));
	assert_false(desired_state_supersedes(s, false, ORIGIN + 1, 1));
	assert_true(desired_state_supersedes(s, true, ORIGIN + 1, 9));
	assert_false(desired_state_supersedes(&empty, true, ORIGIN, 3));
}

/* With a corrected checksum, a change may decode, but only to entries inside the encoding. */
static void test_every_changed_bit(void **state)
{
	size_t len = s->encoded.len;
	uint8_t *copy = test_malloc(len);

	for (size_t bit = 0; bit < 8 * len; bit++) {
		struct desired_state *d = NULL;

		memcpy(copy, s->encoded.data, len);
		copy[bit / 8] ^= 1 << bit % 8;
		assert_int_equal(desired_state_decode(bytes_of(copy, len), &d), -EBADMSG);
		be32_store(copy + len - 4, crc32c(0, copy, len - 4));
		if (desired_state_decode(bytes_of(copy, len), &d))
			continue;
		for (const struct desired_entry *e = d->entries; e < d->entries + d->n; e++)
			assert_true(e->value.data + e->value.len <= d->encoded.data + len - 4);
		free(d);
	}
	test_free(copy);
}

static void test_placement_spreads_over_racks(void **state)
{
	struct placement_machine v[] = {
		{ .name = "a", .rack = "1", .used = true },
		{ .name = "b", .rack = "1", .used = true },
		{ .name = "c", .rack = "1" },
		{ .name = "d", .rack = "2" },
		{ .name = "e", .rack = "2" },
		{ .name = "f", .rack = "3" },
	};

	placement_spread(v, 6);
	for (int i = 0; i < 6; i++)
		assert_int_equal(v[i].name[0], "abdfec"[i]);
}

static void test_placement_spreads_over_sites(void **state)
{
	struct placement_machine v[] = {
		{ .name = "a", .site = "east", .rack = "1", .used = true },
		{ .name = "b", .site = "east", .rack = "1" },
		{ .name = "c", .site = "east", .rack = "2" },
		{ .name = "d", .site = "west", .rack = "1" },
		{ .name = "e", .site = "west", .rack = "1" },
		{ .name = "f", .site = "north", .rack = "1" },
	};

	placement_spread(v, 6);
	for (int i = 0; i < 6; i++)
		assert_int_equal(v[i].name[0], "adfceb"[i]);
}

/* Store an entry as release 0.3.0 writes it, with one member. */
static void put_old_vnode(const char *name, uint32_t replicas, const char *where)
{
	const struct wire_deploy_member member = { .machine = bytes_str("m1") };
	const struct wire_deploy_entry m = { .group = 9,
					     .members = { .v = &member, .n = 1 },
					     .replicas = replicas,
					     .where = bytes_str(where) };
	uint8_t memory[512];
	struct buf b = buf_of(memory, sizeof(memory));

	assert_int_equal(wire_set_encode(&wire_deploy_entry_set, &m, &b), 0);
	assert_int_equal(put(VNODE_KIND, name, buf_bytes(&b)), 0);
}

static bool is_stored(const char *text)
{
	return memmem(s->encoded.data, s->encoded.len, text, strlen(text));
}

static void test_old_placement_is_migrated(void **state)
{
	struct wire_deploy_entry entry;
	struct vnode_spec spec;

	put_old_vnode("db", 3, "ssd");
	assert_true(vnode_spec_find(s, "db", &spec));
	assert_int_equal(spec.replicas, 3);
	assert_string_equal(spec.where, "ssd");
	assert_true(vnode_entry_find(s, "db", &entry));
	assert_true(entry.follows_spec && entry.group == 9 && entry.members.n == 1);
	assert_int_equal(desired_find(s, VNODE_SPEC_KIND, "db")->version, s->version);
	/* Agents compare the encoding with the store's, so only an update may change it. */
	assert_false(is_stored(VNODE_SPEC_KIND));
	put_old_vnode("by-hand", 0, "");
	assert_true(is_stored(VNODE_SPEC_KIND));
	assert_null(desired_find(s, VNODE_SPEC_KIND, "by-hand"));

	/* During its upgrade, release 0.3.0 could write the entry after 0.4.0 had stored a spec. */
	put_old_vnode("db", 5, "");
	assert_true(vnode_spec_find(s, "db", &spec) && spec.replicas == 5 && !*spec.where);
	put_old_vnode("db", 0, "");
	assert_false(vnode_spec_find(s, "db", &spec));
	assert_non_null(desired_find(s, "user", "b"));
}

static void test_migrated_spec_can_be_changed(void **state)
{
	uint8_t memory[VNODE_SPEC_SIZE_MAX];
	struct desired_change change;
	struct vnode_spec spec;

	put_old_vnode("db", 3, "");
	assert_true(vnode_spec_find(s, "db", &spec));
	change = vnode_spec_change(s, "db", &(struct vnode_spec){ .replicas = 0 }, memory);
	assert_int_equal(apply(&change, 1), 0);
	assert_false(vnode_spec_find(s, "db", &spec));
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_conditional_update_is_atomic),
		TEST(test_old_records_are_archived),
		TEST(test_full_state_archives_all_records),
		TEST(test_secrets_are_filtered),
		TEST(test_unchanged_entry_keeps_its_version),
		TEST(test_history_has_changes_but_no_secrets),
		TEST(test_history_is_bounded_and_blocks_no_change),
		TEST(test_older_state_never_wins),
		TEST(test_every_changed_bit),
		TEST(test_placement_spreads_over_racks),
		TEST(test_placement_spreads_over_sites),
		TEST(test_old_placement_is_migrated),
		TEST(test_migrated_spec_can_be_changed),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
