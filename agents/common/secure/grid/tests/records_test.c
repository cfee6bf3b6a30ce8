// SPDX-License-Identifier: GPL-2.0-or-later
/* Trust records and copies of the issuer key, between guards with streams in memory. */
#include <common/secure/grid/reserve.h>
#include <common/secure/tests/test_members.h>

#include <common/secure/pki/issuer.h>

static void record(struct secure *s, enum record_kind kind, struct xos_id id)
{
	assert_true(records_add(secure_records(s), kind, &id) >= 0);
	assert_int_equal(secure_records_commit(s), 0);
}

static bool meet(struct secure *from, struct secure *to)
{
	bool good;

	open_between(from, to);
	tick(from);
	pump(1000);
	good = opened();
	close_both();
	return good;
}

static struct secure *node(const char *name)
{
	issue(&vo, SECURE_ROLE_NODE, name, 10, NULL);
	return make(name);
}

/* As xosd; with an issuer of this name, unless that is NULL. */
static struct secure *holder(const char *name, const char *issuer)
{
	struct secure *s;

	if (issuer)
		issue_to(&vo, SECURE_ROLE_ISSUER, issuer, 10, name);
	s = node(name);
	secure_hold_issuer(s, &(struct secure_holding){ .accepts = true });
	return s;
}

/* A node with a new key, signed with the issuer key of @by; with the identity of @as, if any. */
static struct secure *signed_node(struct secure *by, const char *name, struct secure *as)
{
	const struct credentials *c = &by->member->credentials;
	char path[SECURE_PATH_MAX];
	uint8_t public[SIGN_PUBLIC_LEN];
	struct secure *s = node(name);
	gnutls_x509_crt_t crt;

	assert_int_equal(sign_key_public(s->member->credentials.key, public), 0);
	assert_int_equal(issuer_renew(c, secure_who(as ?: s), public, 5, NOW, &crt), 0);
	write_pair(secure_path(path, dir(name), CREDENTIALS_CERTIFICATE), crt, c->issuer);
	gnutls_x509_crt_deinit(crt);
	destroy(s);
	return make(name);
}

static void test_concurrent_revocations(void **state)
{
	struct secure *x = node("x"), *y = node("y");

	record(a, RECORD_REVOKED, x->id);
	record(b, RECORD_REVOKED, y->id);
	assert_true(meet(a, b));
	destroy(b);
	b = make("b");
	assert_false(meet(x, b) || meet(y, b) || meet(x, a) || meet(y, a));
	destroy(x);
	destroy(y);
}

static void test_old_authority_backup(void **state)
{
	struct secure *first = node("first"), *second = node("second");
	struct authority backup;

	assert_int_equal(authority_open(dir("vo"), PASSWORD, NOW, &backup, reason), 0);
	assert_int_equal(authority_revoke(&vo, "first", NOW, reason), 0);
	copy_list("a");
	tick(a);
	assert_int_equal(authority_revoke(&backup, "second", NOW + 9, reason), 0);
	assert_int_equal(credentials_write_trust(&backup.trust, dir("a"), reason), 0);
	destroy(a);
	a = make("a");
	assert_false(meet(first, a));
	assert_false(meet(second, a));
	authority_close(&backup);
	destroy(first);
	destroy(second);
}

static void test_name_revoked_until(void **state)
{
	const struct trust *t = &a->member->credentials.trust;
	struct cert_who who = { .name = "ann",
				.role = SECURE_ROLE_CLIENT,
				.id.b = { 1 },
				.seq = 1,
				.not_before = NOW };

	record(a, RECORD_REVOKED, records_name_id("ann", NOW - 9));
	record(a, RECORD_REVOKED, records_name_id("bob", NOW + 9));
	assert_false(trust_cert_revoked(t, &who));
	record(a, RECORD_REVOKED, records_name_id("ann", NOW));
	assert_true(trust_cert_revoked(t, &who));
	who.role = SECURE_ROLE_NODE;
	assert_false(trust_cert_revoked(t, &who));
	who.role = SECURE_ROLE_CLIENT;
	who.not_before = trust_first_valid_s(t, &who, NOW);
	assert_int_equal(who.not_before, NOW + 1);
	assert_false(trust_cert_revoked(t, &who));
}

static void test_authority_stays(void **state)
{
	record(a, RECORD_REVOKED, vo.self.id);
	assert_true(meet(a, b));
}

static void test_key_needs_record(void **state)
{
	struct secure *from = holder("from", "from-issuer"), *to = holder("to", NULL);

	assert_true(meet(from, to));
	assert_false(secure_is_issuer(to));
	record(from, RECORD_HOLDER, to->id);
	assert_true(meet(from, to));
	assert_true(secure_shares_issuer(to));
	assert_true(secure_file_stamp(dir("to/" SERVER_ROOT_FILE)));
	destroy(from);
	destroy(to);
}

static void test_key_kept(void **state)
{
	struct secure *from = holder("kept", "i0"), *to = holder("eager", NULL);

	record(to, RECORD_HOLDER, to->id);
	assert_true(meet(from, to));
	assert_false(secure_is_issuer(to));
	assert_false(from->member->credentials.trust.invitations);
	secure_share_issuer(from, true, NULL, NULL);
	assert_true(meet(from, to));
	assert_true(secure_is_issuer(to));
	destroy(from);
	destroy(to);
}

static void test_revoked_holder(void **state)
{
	struct secure *lost = holder("lost", "lost-issuer");
	struct secure *member = signed_node(lost, "member", NULL);
	struct secure *unknown = signed_node(lost, "unknown", NULL);
	struct secure *twin = signed_node(lost, "twin", member);

	assert_true(meet(lost, a) && meet(member, a));
	record(a, RECORD_REVOKED, lost->id);
	assert_true(meet(member, a));
	assert_false(meet(unknown, a));
	assert_false(meet(twin, a));
	destroy(lost);
	destroy(member);
	destroy(unknown);
	destroy(twin);
}

static void test_records_full(void **state)
{
	struct records set = { .n = 0 }, copy = { .n = 0 };
	struct cert_who user = { .role = SECURE_ROLE_CLIENT, .fingerprint = { { 1 } } };
	const struct trust trust = { .records = &set };
	struct xos_id id = { { 0 } };

	assert_false(trust_unenrolled(&trust, &user));
	memcpy(user.id.b + CERT_USER_MARK_AT, CERT_USER_MARK, CERT_USER_MARK_LEN);
	assert_true(trust_unenrolled(&trust, &user));
	for (uint32_t i = 0; i <= RECORDS_OTHER_MAX; i++) {
		id = (struct xos_id){ { (uint8_t)(i >> 8), (uint8_t)i } };
		assert_int_equal(records_add(&set, RECORD_INVITED, &id),
				 i < RECORDS_OTHER_MAX ? 1 : -ENOSPC);
	}
	/* A full set cannot enrol a new user, and must not lock it out. */
	assert_false(trust_unenrolled(&trust, &user));
	assert_int_equal(records_add(&set, RECORD_REVOKED, &id), 1);
	assert_int_equal(records_save(&set, top, reason), 0);
	assert_int_equal(records_load(&copy, top, reason), RECORDS_OTHER_MAX + 1);
	assert_int_equal(copy.digest, set.digest);
	assert_int_equal(truncate(dir(RECORDS_FILE), 1000), 0);
	assert_int_equal(records_load(&copy, top, reason), -EBADMSG);
	records_exit(&set);
	records_exit(&copy);
}

static void test_reserve(void **state)
{
	struct records set = {}, copy = {};
	struct xos_id id = {};

	unlink(dir(RECORDS_FILE));
	assert_int_equal(reserve_create(top), 0);
	for (uint32_t i = 1; i <= RESERVE_SLOTS + 1; i++) {
		id = (struct xos_id){ { (uint8_t)(i >> 8), (uint8_t)i } };
		records_add(&set, RECORD_REVOKED, &id);
		if (i == 1 || i >= RESERVE_SLOTS)
			assert_int_equal(records_save_revocations(&set, top),
					 i <= RESERVE_SLOTS ? 0 : -ENOSPC);
	}
	assert_int_equal(records_load(&copy, top, reason), 0);
	assert_int_equal(copy.n, RESERVE_SLOTS);

	/* Slots are free again once the trust records have their revocations. */
	assert_int_equal(records_save(&copy, top, reason), 0);
	assert_int_equal(records_save_revocations(&set, top), 0);
	records_exit(&copy);
	assert_int_equal(records_load(&copy, top, reason), RESERVE_SLOTS);
	assert_int_equal(copy.digest, set.digest);
	unlink(dir(RESERVE_FILE));
	unlink(dir(RECORDS_FILE));
	records_exit(&set);
	records_exit(&copy);
}

static void test_retirement_stays(void **state)
{
	const struct cert_who old = other.self;
	struct authority backup;

	assert_int_equal(authority_rotate(&other, PASSWORD, 0, NOW, reason), 0);
	issue(&other, SECURE_ROLE_CLIENT, "any", 1, NULL);
	assert_int_equal(authority_open(dir("other"), PASSWORD, NOW, &backup, reason), 0);
	assert_int_equal(authority_retire(&other, NOW, reason), 0);
	assert_int_equal(authority_revoke(&backup, "any", NOW + 9, reason), 0);
	assert_int_equal(trust_add_list(&other.trust, &backup.trust.lists[1].der), -EACCES);
	assert_true(trust_revoked(&other.trust, &old.id, old.seq));
	authority_close(&backup);
}

static bool learns_of_revocation(struct secure *s, struct secure *peer)
{
	struct secure_expiry e;

	assert_false(meet(s, peer));
	secure_expiry(s, &e);
	return e.node.critical;
}

/* A peer that was down may not know a new certificate, and must not put its owner out of service. */
static void test_node_learns_of_its_revocation(void **state)
{
	struct secure *signer = holder("lost", "lost-issuer"), *peer = node("stale");
	struct secure *s = signed_node(signer, "renewed", NULL);

	record(peer, RECORD_HOLDER, signer->id);
	record(peer, RECORD_REVOKED, signer->id);
	assert_false(learns_of_revocation(s, peer));
	record(peer, RECORD_REVOKED, s->id);
	assert_true(learns_of_revocation(s, peer));
	record(s, RECORD_REVOKED, peer->id);
	assert_false(learns_of_revocation(s, peer));
	destroy(s);
	destroy(peer);
	destroy(signer);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_concurrent_revocations, setup, teardown),
		cmocka_unit_test_setup_teardown(test_old_authority_backup, setup, teardown),
		cmocka_unit_test_setup_teardown(test_name_revoked_until, setup, teardown),
		cmocka_unit_test_setup_teardown(test_authority_stays, setup, teardown),
		cmocka_unit_test_setup_teardown(test_key_needs_record, setup, teardown),
		cmocka_unit_test_setup_teardown(test_key_kept, setup, teardown),
		cmocka_unit_test_setup_teardown(test_revoked_holder, setup, teardown),
		cmocka_unit_test_setup_teardown(test_records_full, setup, teardown),
		cmocka_unit_test_setup_teardown(test_reserve, setup, teardown),
		cmocka_unit_test_setup_teardown(test_retirement_stays, setup, teardown),
		cmocka_unit_test_setup_teardown(test_node_learns_of_its_revocation, setup,
						teardown),
	};

	return cmocka_run_group_tests(tests, group_setup, group_teardown);
}
