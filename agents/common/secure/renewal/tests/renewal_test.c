// SPDX-License-Identifier: GPL-2.0-or-later
/* Renewal by issuers and by the authority, before and after expiry, and the warnings. */
#include "../../tests/test_members.h"

#include <sys/stat.h>

#include <common/secure/pki/bundle.h>
#include <common/secure/pki/issuer.h>
#include <common/secure/pki/roots.h>

#define YEAR (365 * DAY)

static char names[3][32];
#define ISSUER names[0]
#define NODE   names[1]
#define HOME   names[2]

static struct secure *issuer, *node;
static struct secure_renewal_config policy;
static gnutls_privkey_t shared_key;

static int fake_send(struct env *env, const struct xos_addr *to, enum env_channel channel,
		     struct bytes msg)
{
	env_log(env, ENV_INFO, ENV_SUB_NET, "sent to port %u", to->port);
	return 0;
}

static struct secure *start(const char *name)
{
	struct secure_config config = { .grid = "grid", .program = "test 1", .renewal = policy };
	struct credentials c;
	struct secure *s = NULL;

	assert_int_equal(credentials_load_node(dir(name), fake.now_s, &c, reason), 0);
	config.id = c.who.id;
	config.credentials = &c;
	assert_int_equal(secure_create(&fake.env, &config, &s), 0);
	return s;
}

static void restart(struct secure **s, const char *name)
{
	destroy(*s);
	*s = start(name);
}

/* The credentials of @name become those of a node that joined through the issuer. */
static void join(const char *name, uint32_t days)
{
	const struct credentials *c = &issuer->member->credentials;
	struct cert_who who = { .role = SECURE_ROLE_NODE, .id = authority_new_id() };
	uint8_t public[SIGN_PUBLIC_LEN];
	char path[SECURE_PATH_MAX];
	struct credentials own;
	gnutls_x509_crt_t crt;

	issue_to(&vo, SECURE_ROLE_NODE, "placeholder", 1, name);
	assert_int_equal(credentials_load(dir(name), SECURE_ROLE_NODE, fake.now_s, &own, reason),
			 0);
	assert_int_equal(sign_key_public(own.key, public), 0);
	snprintf(who.name, sizeof(who.name), "%s", name);
	assert_int_equal(issuer_renew(c, &who, public, days, fake.now_s, &crt), 0);
	write_pair(secure_path(path, dir(name), CREDENTIALS_CERTIFICATE), crt, c->issuer);
	gnutls_x509_crt_deinit(crt);
	credentials_exit(&own);
}

/* Tests change the authority, so each has its own. Decrypting the key is slow, so it is reused. */
static int grid_setup(void **state)
{
	static int n;
	char command[3 * SECURE_PATH_MAX];
	gnutls_privkey_t key = vo.key;

	fake_init();
	fake.time.test.ops.send = fake_send;
	policy = (struct secure_renewal_config){ .node_days = 0 };
	for (int i = 0; i < 3; i++)
		snprintf(names[i], sizeof(names[i]), "%c%d", "inv"[i], n);
	n++;
	snprintf(command, sizeof(command), "cp -a '%s' '%s'", dir("vo"), dir(HOME));
	/* NOLINTNEXTLINE(cert-env33-c) */
	assert_int_equal(system(command), 0);
	vo.key = NULL;
	authority_close(&vo);
	assert_int_equal(authority_open(dir(HOME), NULL, NOW, &vo, reason), 0);
	vo.key = key;
	issue(&vo, SECURE_ROLE_NODE, ISSUER, 0, NULL);
	issue_to(&vo, SECURE_ROLE_ISSUER, "signer", 0, ISSUER);
	issuer = start(ISSUER);
	join(NODE, LIFETIME_NODE_DAYS);
	node = start(NODE);
	return 0;
}

static int grid_teardown(void **state)
{
	destroy(issuer);
	destroy(node);
	if (shared_key) {
		gnutls_privkey_deinit(vo.key);
		vo.key = shared_key;
		shared_key = NULL;
	}
	return 0;
}

/* Connect once, and let both ends do what is due. Returns whether a stream opened. */
static bool meet(struct secure *from, struct secure *to)
{
	bool open;

	open_between(from, to);
	open = opened();
	assert_int_equal(client.opened, server.opened);
	if (open) {
		tick(from);
		tick(to);
		pump(1000);
	}
	close_both();
	return open;
}

static int renew_by_authority(const char *name, uint32_t days)
{
	struct bundle request, reply = { .chain_n = 0 };
	int err = bundle_request(dir(name), &request, reason);

	if (!err)
		err = bundle_renew(&vo, &request, days, fake.now_s, &reply, reason);
	if (!err)
		err = bundle_install(&reply, dir(name), fake.now_s, reason);
	bundle_exit(&request);
	bundle_exit(&reply);
	return err;
}

static void revoke_id(const struct xos_id *id)
{
	char hex[2 * XOS_ID_LEN + 1];

	for (size_t i = 0; i < XOS_ID_LEN; i++)
		snprintf(hex + 2 * i, 3, "%02x", id->b[i]);
	assert_int_equal(authority_revoke(&vo, hex, fake.now_s, reason), 0);
}

static const struct secure_expiry *expiry(const struct secure *s)
{
	static struct secure_expiry e;

	secure_expiry(s, &e);
	return &e;
}

static void assert_quiet(const struct secure *s)
{
	assert_string_equal(expiry(s)->node.text, "");
	assert_string_equal(expiry(s)->issuer.text, "");
}

static void test_years_unattended(void **state)
{
	for (; fake.now_s < NOW + 8 * YEAR + YEAR / 2; fake.now_s += 45 * DAY) {
		assert_true(meet(node, issuer));
		assert_quiet(node);
		assert_quiet(issuer);
	}
	assert_null(strstr(fake.lines, "refused"));
	restart(&node, NODE);
	assert_true(secure_who(node)->not_after > fake.now_s);
}

/* Also when the issuer's expiry cuts them all short. */
static void test_staggered(void **state)
{
	const struct cert_who *held = &issuer->member->renewal.held;
	const int64_t times[] = { NOW, held->not_after - 100 * DAY };

	assert_true(held->not_after != secure_who(issuer)->not_after);
	assert_true(held->not_after < vo.self.not_after - 300 * DAY);
	for (int k = 0; k < 2; k++) {
		int64_t first = INT64_MAX, last = 0;

		for (uint8_t i = 0; i < 20; i++) {
			const struct xos_id id = { { 0x40, i } };
			int64_t end =
				lifetime_end(&id, lifetime_staggered(&id, 365), held, times[k]);

			first = end < first ? end : first;
			last = end > last ? end : last;
		}
		assert_in_range(last - first, 3 * DAY, 8 * DAY);
		assert_true(last <= held->not_after);
	}
}

/* Whichever end connects; the connection itself carries nothing else. */
static void test_expired_node_returns(void **state)
{
	for (int i = 0; i < 2; i++) {
		fake.now_s += 3 * YEAR;
		restart(&node, NODE);
		restart(&issuer, ISSUER);
		assert_true(expiry(node)->node.critical);
		assert_false(i ? meet(issuer, node) : meet(node, issuer));
		assert_int_equal(secure_counters(node)->renewed, 1);
		assert_int_equal(node->member->keyring.n, 0);
		assert_quiet(node);
		restart(&node, NODE);
		assert_true(meet(node, issuer));
	}
}

static void test_renewed_while_ahead(void **state)
{
	fake.now_s = NOW + YEAR / 2;
	assert_true(meet(node, issuer));
	assert_int_equal(secure_who(node)->not_before, fake.now_s);
	fake.now_s = NOW + 1;
	restart(&issuer, ISSUER);
	restart(&node, NODE);
	assert_true(meet(node, issuer));
	assert_int_equal(secure_who(node)->not_before, fake.now_s);
}

static void test_grace_ends(void **state)
{
	fake.now_s = secure_who(node)->not_after;
	for (int day = 0; day < GRACE_DAYS_DEFAULT; day++) {
		fake.now_s += DAY;
		tick(issuer);
	}
	restart(&issuer, ISSUER);
	assert_false(meet(node, issuer));
	assert_int_equal(secure_counters(issuer)->renewals, 0);
	assert_non_null(strstr(expiry(node)->node.text, "expired too long ago"));
	policy = (struct secure_renewal_config){ .node_days = 90,
						 .grace_days = GRACE_DAYS_DEFAULT + 1 };
	restart(&issuer, ISSUER);
	assert_false(meet(node, issuer));
	assert_in_range(secure_who(node)->not_after - fake.now_s, 88 * DAY, 90 * DAY);
	policy.grace_days = 0;
	restart(&issuer, ISSUER);
	fake.now_s = secure_who(node)->not_after;
	assert_false(meet(node, issuer));
	assert_int_equal(secure_counters(issuer)->renewals, 0);
}

/* A new issuer has no record of its own days, and must not admit every old key for that reason. */
static void test_grace_of_other_issuer(void **state)
{
	issue_to(&vo, SECURE_ROLE_ISSUER, "second", 0, ISSUER);
	fake.now_s = secure_who(node)->not_after + GRACE_DAYS_DEFAULT * DAY;
	restart(&issuer, ISSUER);
	assert_false(meet(node, issuer));
	assert_int_equal(secure_counters(issuer)->renewals, 0);
	fake.now_s--;
	assert_false(meet(node, issuer));
	assert_true(meet(node, issuer));
}

static void assert_stays_out(void)
{
	copy_list(ISSUER);
	fake.now_s += 2 * YEAR;
	restart(&issuer, ISSUER);
	assert_false(meet(node, issuer));
	assert_false(meet(issuer, node));
	assert_int_equal(secure_counters(issuer)->renewals, 0);
	assert_int_equal(renew_by_authority(NODE, 0), -EACCES);
	assert_non_null(strstr(reason, "revoked"));
}

static void test_revoked_node_stays_out(void **state)
{
	revoke_id(&secure_who(node)->id);
	assert_stays_out();
}

static void test_revoked_issuer_stays_out(void **state)
{
	revoke_id(&issuer->member->renewal.held.id);
	issue_to(&vo, SECURE_ROLE_ISSUER, "signer", 0, ISSUER);
	fake.now_s = secure_who(node)->not_after - 2 * YEAR;
	assert_stays_out();
}

/* A lifetime that the authority chose is not an issuer's to extend. */
static void test_short_lifetime_holds(void **state)
{
	issue(&vo, SECURE_ROLE_NODE, NODE, 10, NULL);
	restart(&node, NODE);
	fake.now_s += 10 * DAY;
	assert_false(meet(node, issuer));
	assert_int_equal(secure_counters(issuer)->renewals, 0);
}

static void test_warnings(void **state)
{
	int64_t end;
	uint64_t renewals;

	fake.now_s = secure_who(node)->not_after - 59 * DAY;
	assert_non_null(strstr(expiry(node)->node.text, "no issuer has renewed it"));
	assert_false(expiry(node)->node.critical);
	assert_int_equal(renew_by_authority(ISSUER, 400), 0);
	tick(issuer);
	end = issuer->member->renewal.held.not_after;
	fake.now_s = end - 61 * DAY;
	meet(node, issuer);
	assert_quiet(node);
	assert_quiet(issuer);
	fake.now_s = end - 59 * DAY;
	assert_non_null(strstr(expiry(node)->node.text, "issuer signer expires in 59 days"));
	assert_non_null(strstr(expiry(issuer)->issuer.text, "issuer signer expires in 59 days"));
	assert_int_equal(expiry(issuer)->until, end);
	renewals = secure_counters(issuer)->renewals;
	assert_true(meet(node, issuer));
	assert_int_equal(secure_counters(issuer)->renewals, renewals);
	assert_int_equal(renew_by_authority(ISSUER, 0), 0);
	tick(issuer);
	fake.now_s += 30;
	assert_true(meet(node, issuer));
	assert_quiet(node);
	assert_quiet(issuer);
}

static void test_client_warning(void **state)
{
	struct cert_who who = {
		.name = "alice", .role = SECURE_ROLE_CLIENT, .id = { { 1 } }, .seq = 1
	};

	who.not_before = NOW - 330 * DAY;
	who.not_after = NOW + 35 * DAY;
	renewal_user_seen(node, &who);
	assert_non_null(strstr(expiry(node)->user.text, "client alice expires in 35 days"));
	who.not_after += YEAR;
	renewal_user_seen(node, &who);
	assert_string_equal(expiry(node)->user.text, "");
}

/* The node has never seen the authority's new certificate. */
static void test_everything_expired(void **state)
{
	const struct xos_id id = secure_who(issuer)->id;
	struct sign_request request = { .who = { .name = "late", .role = SECURE_ROLE_NODE } };

	fake.now_s += 12 * YEAR;
	restart(&node, NODE);
	restart(&issuer, ISSUER);
	assert_false(meet(node, issuer));
	assert_true(expiry(issuer)->node.critical && expiry(node)->node.critical);
	assert_int_equal(authority_issue(&vo, &request, 0, dir("late"), fake.now_s, reason),
			 -ESTALE);
	assert_int_equal(renew_by_authority(ISSUER, 0), 0);
	tick(issuer);
	assert_true(xos_id_eq(&secure_who(issuer)->id, &id));
	assert_false(meet(node, issuer));
	restart(&node, NODE);
	assert_true(meet(node, issuer));
	assert_quiet(node);
	assert_quiet(issuer);
}

static void test_forged_extension(void **state)
{
	struct trust *t = &node->member->credentials.trust;
	struct sign_request request = { .who = vo.self };
	uint8_t public[SIGN_PUBLIC_LEN];
	gnutls_x509_crt_t crt;

	request.who.not_after += YEAR;
	assert_int_equal(sign_crt_public(vo.crt, public), 0);
	assert_int_equal(sign_certificate(&request, public, vo.crt, other.key, &crt), 0);
	assert_int_equal(trust_add_crt(t, crt, false, NOW), -EACCES);
	gnutls_x509_crt_deinit(crt);
	assert_int_equal(sign_certificate(&request, public, NULL, vo.key, &crt), 0);
	assert_int_equal(trust_add_crt(t, crt, false, NOW), 1);
	assert_int_equal(trust_add_crt(t, vo.crt, false, NOW), 0);
	gnutls_x509_crt_deinit(crt);
}

static void test_reply_is_checked(void **state)
{
	struct bundle request, reply;

	assert_int_equal(bundle_request(dir(NODE), &request, reason), 0);
	assert_int_equal(bundle_renew(&other, &request, 0, NOW, &reply, reason), -EACCES);
	assert_int_equal(bundle_renew(&vo, &request, 0, NOW, &reply, reason), 0);
	assert_int_equal(bundle_install(&reply, dir(ISSUER), NOW, reason), -EACCES);
	assert_int_equal(bundle_install(&request, dir(NODE), NOW, reason), -EINVAL);
	/* An old reply must not undo a later revocation. */
	revoke_id(&secure_who(issuer)->id);
	copy_list(NODE);
	assert_int_equal(bundle_install(&reply, dir(NODE), NOW, reason), 0);
	restart(&node, NODE);
	assert_false(meet(node, issuer));
	bundle_exit(&request);
	bundle_exit(&reply);
}

static void test_addresses_stay(void **state)
{
	issue(&vo, SECURE_ROLE_NODE, NODE, 10, "127.0.0.9");
	assert_int_equal(renew_by_authority(NODE, 0), 0);
	restart(&node, NODE);
	assert_true(cert_at(node->member->credentials.chain[0],
			    &(struct xos_addr){ .ip = { [10] = 0xff, 0xff, 127, 0, 0, 9 } }));
	open_between(node, issuer);
	assert_false(opened());
	close_both();
}

static void test_unwritable(void **state)
{
	char path[SECURE_PATH_MAX];

	assert_int_equal(mkdir(secure_path(path, dir(NODE), CREDENTIALS_CERTIFICATE ".new"), 0), 0);
	fake.now_s += 2 * YEAR;
	assert_false(meet(node, issuer));
	secure_reload(node);
	assert_true(meet(node, issuer));
	fake.now_s += 600;
	assert_non_null(strstr(expiry(node)->node.text, "in memory only"));
	assert_int_equal(rmdir(path), 0);
	tick(node);
	assert_quiet(node);
	restart(&node, NODE);
	assert_true(meet(node, issuer));
}

/* A resumed session shows the certificate of the first handshake. */
static void test_no_stale_ticket(void **state)
{
	fake.now_s = secure_who(node)->not_after - 1;
	assert_true(meet(issuer, node));
	assert_int_equal(secure_counters(node)->renewed, 1);
	fake.now_s += 2;
	assert_true(meet(issuer, node));
}

static void test_seeds_are_asked(void **state)
{
	policy.seeds[policy.seeds_n++] = addr_of("127.0.0.2");
	restart(&node, NODE);
	tick(node);
	assert_null(strstr(fake.lines, "sent to port 7400"));
	fake.now_s += YEAR / 2;
	tick(node);
	assert_non_null(strstr(fake.lines, "sent to port 7400"));
}

static void test_issuer_renews_itself(void **state)
{
	issue_to(&vo, SECURE_ROLE_ISSUER, "second", 0, NODE);
	fake.now_s += 2 * YEAR;
	tick(node);
	assert_true(meet(node, issuer));
	/* The clock was wrong. */
	fake.now_s = NOW + DAY;
	restart(&node, NODE);
	tick(node);
	assert_true(meet(node, issuer));
}

/* The policy of agents other than xosd. */
static void restart_without_setting(void)
{
	policy = (struct secure_renewal_config){ .node_days = LIFETIME_CLIENT_DAYS,
						 .keeps_remaining = true };
	restart(&issuer, ISSUER);
	restart(&node, NODE);
}

static void test_remaining_days_are_limited(void **state)
{
	struct cert_who who = { .not_before = NOW, .not_after = NOW + 200 * DAY + 1 };

	policy.node_days = 90;
	restart(&issuer, ISSUER);
	assert_int_equal(grant_days(issuer, &who), 90);
	restart_without_setting();
	assert_int_equal(grant_days(issuer, &who), 200);
	who.not_after = NOW + 5 * YEAR;
	assert_int_equal(grant_days(issuer, &who), LIFETIME_NODE_DAYS);
	who.not_before = NOW + YEAR;
	assert_int_equal(grant_days(issuer, &who), LIFETIME_CLIENT_DAYS);
	who = (struct cert_who){ .not_before = NOW - YEAR, .not_after = NOW - DAY };
	assert_int_equal(grant_days(issuer, &who), LIFETIME_CLIENT_DAYS);
}

/* The new key would otherwise replace the one that all tests share. */
static void rotate(void)
{
	shared_key = vo.key;
	vo.key = NULL;
	authority_close(&vo);
	assert_int_equal(authority_open(dir(HOME), PASSWORD, NOW, &vo, reason), 0);
	assert_int_equal(authority_rotate(&vo, PASSWORD, 0, NOW, reason), 0);
}

/* Rotate the authority, and let the node get a certificate from a new issuer on @holder. */
static void assert_rotation_keeps_lifetime(const char *holder)
{
	int64_t end = secure_who(node)->not_after;

	restart_without_setting();
	rotate();
	fake.now_s += DAY;
	issue_to(&vo, SECURE_ROLE_ISSUER, "second", 0, holder);
	restart(&issuer, ISSUER);
	restart(&node, NODE);
	assert_true(meet(node, issuer));
	assert_int_equal(secure_counters(node)->renewed, 1);
	assert_in_range(secure_who(node)->not_after, end - 9 * DAY, end);
}

static void test_rotation_keeps_lifetime(void **state)
{
	assert_rotation_keeps_lifetime(ISSUER);
}

static void test_rotation_keeps_own_lifetime(void **state)
{
	assert_rotation_keeps_lifetime(NODE);
}

static void test_rotation_reaches_nodes(void **state)
{
	rotate();
	copy_list(ISSUER);
	tick(issuer);
	assert_true(meet(node, issuer));
	assert_non_null(strstr(expiry(node)->node.text, "has a successor"));
	fake.now_s += 300;
	assert_int_equal(renew_by_authority(ISSUER, 0), 0);
	tick(issuer);
	assert_true(meet(node, issuer));
	assert_quiet(node);
	assert_int_equal(authority_retire(&vo, fake.now_s, reason), 0);
	copy_list(ISSUER);
	tick(issuer);
	assert_true(meet(node, issuer));
}

/* Renew ISSUER through the text of a request. Return: is its issuer in the reply? */
static bool issuer_is_renewed(void)
{
	struct bundle request, parsed, reply;
	gnutls_datum_t text;
	bool renewed;

	assert_int_equal(bundle_request(dir(ISSUER), &request, reason), 0);
	assert_int_equal(bundle_print(&request, &text, reason), 0);
	assert_int_equal(
		bundle_parse(&(struct secure_blob){ text.data, text.size }, &parsed, reason), 0);
	assert_int_equal(bundle_renew(&vo, &parsed, 0, fake.now_s, &reply, reason), 0);
	assert_int_equal(bundle_install(&reply, dir(ISSUER), fake.now_s, reason), 0);
	renewed = reply.issuer;
	gnutls_free(text.data);
	bundle_exit(&request);
	bundle_exit(&parsed);
	bundle_exit(&reply);
	tick(issuer);
	return renewed;
}

static void issue_newer_issuer(const char *name)
{
	fake.now_s += DAY;
	issue_to(&vo, SECURE_ROLE_ISSUER, name, 0, NODE);
	tick(node);
	fake.now_s += DAY;
}

static void test_replaced_issuer_ends_with_its_authority(void **state)
{
	secure_share_issuer(issuer, true, NULL, NULL);
	rotate();
	issue_newer_issuer("second");
	assert_false(issuer_is_renewed());
	assert_int_equal(issuer->member->renewal.anchor.seq, 2);
	assert_int_equal(issuer->member->renewal.held_anchor.seq, 1);

	/* An issuer that stays on its machine exists beside the others. */
	secure_share_issuer(issuer, false, NULL, NULL);
	assert_true(issuer_is_renewed());
	assert_int_equal(issuer->member->renewal.held_anchor.seq, 2);
}

/* The new key has the same name and identity, and is older than the rotation. */
static void test_replaced_key_ends_with_its_authority(void **state)
{
	secure_share_issuer(issuer, true, NULL, NULL);
	issue_newer_issuer("signer");
	assert_true(issuer_is_renewed());
	assert_true(holder_announcement(issuer).rank < holder_announcement(node).rank);
	rotate();
	assert_false(issuer_is_renewed());
}

static void test_replacement_by_earlier_release(void **state)
{
	secure_share_issuer(issuer, true, NULL, NULL);
	rotate();
	issue_newer_issuer("second");
	for (uint32_t i = 0; i < vo.issued_n; i++)
		vo.issued[i].key_s = 0;
	assert_false(issuer_is_renewed());
}

static void test_revoked_issuer_replaces_none(void **state)
{
	secure_share_issuer(issuer, true, NULL, NULL);
	rotate();
	issue_newer_issuer("mistake");
	assert_int_equal(authority_revoke(&vo, "mistake", fake.now_s, reason), 0);
	assert_true(issuer_is_renewed());
}

/* Releases up to 0.3.0 wrote five fields. */
static void test_records_of_retired_authority(void **state)
{
	static const char line[] = "40000000000000000000000000000001 1 client 1900000000 old\n";
	char path[SECURE_PATH_MAX];

	assert_int_equal(secure_file_write(secure_path(path, dir(HOME), "issued"), 0600, line,
					   strlen(line), reason),
			 0);
	rotate();
	authority_close(&vo);
	assert_int_equal(authority_open(dir(HOME), PASSWORD, NOW, &vo, reason), 0);
	issue_to(&vo, SECURE_ROLE_CLIENT, "new", 0, "new");
	assert_string_equal(vo.issued[0].who.name, "old");
	assert_false(authority_record_revoked(&vo, &vo.issued[0]));
	assert_int_equal(authority_retire(&vo, NOW, reason), 0);
	assert_true(authority_record_revoked(&vo, &vo.issued[0]));
	assert_false(authority_record_revoked(&vo, &vo.issued[1]));
}

static int open_with_record(const char *rest)
{
	char path[SECURE_PATH_MAX], line[128];
	int len = snprintf(line, sizeof(line),
			   "40000000000000000000000000000001 1 client 1900000000 x %s\n", rest);

	assert_int_equal(secure_file_write(secure_path(path, dir(HOME), "issued"), 0600, line,
					   (size_t)len, reason),
			 0);
	authority_close(&vo);
	return authority_open(dir(HOME), PASSWORD, NOW, &vo, reason);
}

static void test_record_versions(void **state)
{
	assert_int_equal(open_with_record("v3 1 0"), -EPROTONOSUPPORT);
	assert_non_null(strstr(reason, "later release"));
	assert_int_equal(open_with_record("v2 1"), -EBADMSG);
	assert_int_equal(open_with_record("v2 7 9"), 0);
	assert_int_equal(vo.issued[0].signer, 7);
	assert_int_equal(vo.issued[0].key_s, 9);
}

/* Does the CA file have exactly the self-signed authorities from @first to @last? */
static void assert_roots(const char *at, const char *file, uint32_t first, uint32_t last)
{
	char path[SECURE_PATH_MAX];
	struct secure_blob text;
	struct trust t;

	assert_int_equal(secure_file_read(secure_path(path, dir(at), file), false, &text, reason),
			 0);
	trust_init(&t, "grid");
	assert_int_equal(trust_load(&t, text.data, text.len, NOW), 1);
	assert_int_equal(t.n, last - first + 1);
	for (uint32_t i = 0; i < t.n; i++) {
		assert_int_equal(cert_signer_seq(t.authorities[i]), first + i);
		assert_true(cert_signed_by_itself(t.authorities[i], t.authorities[i]));
	}
	trust_exit(&t);
	secure_blob_wipe(&text);
}

static void test_clients_get_roots(void **state)
{
	char path[SECURE_PATH_MAX];
	struct credentials c;

	issue(&vo, SECURE_ROLE_CLIENT, "early", 0, NULL);
	/* As in a directory of an earlier release. */
	assert_int_equal(remove(secure_path(path, dir(HOME), ROOTS_FILE)), 0);
	rotate();
	assert_int_equal(authority_rotate(&vo, PASSWORD, 0, NOW, reason), 0);
	assert_roots(HOME, ROOTS_FILE, 1, 3);
	issue(&vo, SECURE_ROLE_ADMIN, "late", 0, NULL);
	assert_roots("late", CREDENTIALS_AUTHORITIES, 1, 3);
	assert_int_equal(renew_by_authority("early", 0), 0);
	assert_roots("early", CREDENTIALS_AUTHORITIES, 1, 3);

	assert_int_equal(authority_retire(&vo, NOW, reason), 0);
	assert_roots(HOME, ROOTS_FILE, 3, 3);
	issue(&vo, SECURE_ROLE_ADMIN, "late", 0, NULL);
	assert_roots("late", CREDENTIALS_AUTHORITIES, 3, 3);
	for (int i = 0; i < 2; i++) {
		assert_int_equal(renew_by_authority("early", 0), 0);
		assert_roots("early", CREDENTIALS_AUTHORITIES, 3, 3);
	}
	assert_int_equal(credentials_load(dir("early"), SECURE_ROLE_CLIENT, NOW, &c, reason), 0);
	credentials_exit(&c);
}

static void test_server_certificate_follows_rotation(void **state)
{
	static const struct secure_server_config config = { .names = "db.example.org" };

	assert_int_equal(secure_serve(issuer, &config, reason), 0);
	assert_int_equal(secure_serve(node, &config, reason), 0);
	assert_true(meet(node, issuer));
	assert_int_equal(node->member->server.anchor.seq, 1);
	rotate();
	issue_to(&vo, SECURE_ROLE_ISSUER, "second", 0, ISSUER);
	for (int i = 0; i < 2; i++) {
		fake.now_s += 30;
		tick(issuer);
		assert_true(meet(node, issuer));
	}
	assert_int_equal(issuer->member->server.anchor.seq, 2);
	assert_int_equal(node->member->server.anchor.seq, 2);
}

static __attribute__((noinline)) void fill_stack(void)
{
	volatile char area[128 * 1024];

	for (size_t i = 0; i < sizeof(area); i++)
		area[i] = '#';
}

static void assert_only_pem(const char *file)
{
	static const char end[] = "-----END CERTIFICATE-----\n";
	char path[SECURE_PATH_MAX];
	struct secure_blob text;

	assert_int_equal(
		secure_file_read(secure_path(path, dir(ISSUER), file), false, &text, reason), 0);
	assert_null(memchr(text.data, '#', text.len));
	assert_true(text.len > strlen(end));
	assert_memory_equal(text.data + text.len - strlen(end), end, strlen(end));
	secure_blob_wipe(&text);
}

static void test_server_files_have_no_stack_data(void **state)
{
	static const struct secure_server_config config = { .names = "db.example.org" };

	fill_stack();
	assert_int_equal(secure_serve(issuer, &config, reason), 0);
	assert_only_pem(SERVER_FILE);
	assert_only_pem(SERVER_BROWSER_FILE);
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, grid_setup, grid_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_years_unattended),
		TEST(test_staggered),
		TEST(test_expired_node_returns),
		TEST(test_renewed_while_ahead),
		TEST(test_grace_ends),
		TEST(test_grace_of_other_issuer),
		TEST(test_revoked_node_stays_out),
		TEST(test_revoked_issuer_stays_out),
		TEST(test_short_lifetime_holds),
		TEST(test_warnings),
		TEST(test_client_warning),
		TEST(test_everything_expired),
		TEST(test_forged_extension),
		TEST(test_reply_is_checked),
		TEST(test_addresses_stay),
		TEST(test_unwritable),
		TEST(test_no_stale_ticket),
		TEST(test_seeds_are_asked),
		TEST(test_server_files_have_no_stack_data),
		TEST(test_issuer_renews_itself),
		TEST(test_remaining_days_are_limited),
		TEST(test_rotation_keeps_lifetime),
		TEST(test_rotation_keeps_own_lifetime),
		TEST(test_rotation_reaches_nodes),
		TEST(test_replaced_issuer_ends_with_its_authority),
		TEST(test_replaced_key_ends_with_its_authority),
		TEST(test_replacement_by_earlier_release),
		TEST(test_revoked_issuer_replaces_none),
		TEST(test_records_of_retired_authority),
		TEST(test_record_versions),
		TEST(test_clients_get_roots),
		TEST(test_server_certificate_follows_rotation),
	};

	return cmocka_run_group_tests(tests, group_setup, group_teardown);
}
