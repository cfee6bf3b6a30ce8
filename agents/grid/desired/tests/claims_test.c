// SPDX-License-Identifier: GPL-2.0-or-later
/* What a deleted program may take back from the program "new". */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>

#include <cmocka.h>

#include <common/wire/generated/deploy.h>
#include <grid/desired/claims.h>
#include <grid/desired/vnode_spec.h>

struct program {
	uint16_t listen;
	const char *https;
	const char *where;
	uint16_t machine;
};

static struct wire_deploy_kept describe(struct program p, struct wire_deploy_member *member,
					uint8_t claim[CLAIM_SIZE_MAX])
{
	const struct wire_prog_spec spec = {
		.port = 80, .listen = p.listen, .https = bytes_str(p.https), .has_https = *p.https
	};

	*member = (struct wire_deploy_member){ .addr.port = p.machine };
	return (struct wire_deploy_kept){
		.entry = { .group = 1,
			   .members = { .v = member, .n = 1 },
			   .where = bytes_str(p.where) },
		.claim = claim_encode(1, &spec, NULL, claim),
		.has_claim = true,
	};
}

static bool taken(struct program deleted, struct program new)
{
	uint8_t claims[2][CLAIM_SIZE_MAX], memory[256];
	struct buf entry = buf_of(memory, sizeof(memory));
	struct wire_deploy_member members[2];
	const struct wire_deploy_kept ours = describe(deleted, &members[0], claims[0]);
	const struct wire_deploy_kept theirs = describe(new, &members[1], claims[1]);
	struct desired_change changes[] = {
		{ .kind = VNODE_KIND, .name = "new" },
		{ .kind = CLAIM_KIND, .name = "new", .value = theirs.claim }
	};
	struct desired_state *empty, *s;
	char why[CLAIM_WHY_SIZE];
	bool result;

	assert_int_equal(wire_set_encode(&wire_deploy_entry_set, &theirs.entry, &entry), 0);
	changes[0].value = buf_bytes(&entry);
	assert_int_equal(desired_state_decode(bytes_of(NULL, 0), &empty), 0);
	assert_int_equal(desired_state_apply(empty, changes, 2, 1, &s), 0);
	result = claim_taken(s, &ours, why);
	free(empty);
	free(s);
	return result;
}

static void test_port_is_shared_only_on_separate_machines(void **state)
{
	const struct program old = { 3000, "", "rack == a", 1 };

	assert_false(taken(old, (struct program){ 3001, "", "rack == a", 1 }));
	assert_false(taken(old, (struct program){ 3000, "", "rack == b", 2 }));
	assert_true(taken(old, (struct program){ 3000, "", "rack == a", 2 }));
	assert_true(taken(old, (struct program){ 3000, "", "rack == b", 1 }));
}

static void test_host_name_is_not_shared(void **state)
{
	const struct program old = { 0, "a.example,b.example", "", 1 };

	assert_false(taken(old, (struct program){ 0, "c.example", "", 1 }));
	assert_true(taken(old, (struct program){ 0, "c.example,b.example", "", 2 }));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_port_is_shared_only_on_separate_machines),
		cmocka_unit_test(test_host_name_is_not_shared),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
