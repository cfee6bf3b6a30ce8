// SPDX-License-Identifier: GPL-2.0-or-later
#include "hostile/aging.h"

#include <stdlib.h>

#include <common/base/assert.h>
#include <common/secure/pki/authority.h>
#include <common/secure/pki/issuer.h>
#include <common/secure/secure_impl.h>

#include "chance.h"
#include "hostile/ward.h"
#include "machine.h"

/* Fewer than the issuer's grace period has days, so that every node may return. */
#define JUMPS_MAX (GRACE_DAYS_DEFAULT - 2)

/**
 * struct aging - the state of a run
 * @rng: its randomness
 * @offset_s: see aging_offset_s()
 * @jumps: so far
 * @root: the authority's newest certificate
 * @signer: the issuer as it was installed, for machines that start for the first time
 * @disks: credentials of each machine; empty before its first start
 */
struct aging {
	struct rng rng;
	int64_t offset_s;
	uint32_t jumps;
	gnutls_x509_crt_t root;
	struct credentials signer;
	struct credentials *disks;
};

static int64_t now_s(const struct sim *s)
{
	return WARD_WALL_S + aging_offset_s(s) + (int64_t)(s->now_ns / ENV_SEC);
}

int64_t aging_offset_s(const struct sim *s)
{
	return s->aging ? s->aging->offset_s : 0;
}

static gnutls_x509_crt_t crt_copy(gnutls_x509_crt_t crt)
{
	gnutls_x509_crt_t out;

	xassert(!sign_crt_copy(crt, &out));
	return out;
}

/* Machine 0 uses one key for its node and its issuer. */
static void copy(const struct credentials *from, struct credentials *to)
{
	*to = (struct credentials){ .who = from->who, .chain_n = from->chain_n };
	for (uint32_t i = 0; i < from->chain_n; i++)
		to->chain[i] = crt_copy(from->chain[i]);
	xassert(!gnutls_x509_privkey_init(&to->key) &&
		!gnutls_x509_privkey_cpy(to->key, from->key));
	if (from->issuer) {
		to->issuer = crt_copy(from->issuer);
		to->issuer_key = ward_signer(to->key);
	}
	trust_init(&to->trust, from->trust.vo);
	xassert(trust_add_crt(&to->trust, from->trust.authorities[0], true, 0) == 1);
}

static gnutls_x509_crt_t root_sign(const struct aging *a, struct cert_who who,
				   const struct credentials *holder, int64_t at_s)
{
	struct sign_request request = { .who = who };
	uint8_t public[SIGN_PUBLIC_LEN];
	gnutls_x509_crt_t out;
	struct cert_who root;

	xassert(!cert_read(a->root, &root) && !sign_key_public(holder->key, public));
	request.who.seq++;
	request.who.not_before = at_s;
	request.who.not_after = lifetime_end(
		&who.id, lifetime_staggered(&who.id, LIFETIME_OFFLINE_DAYS), &root, at_s);
	xassert(!sign_certificate(&request, public, a->root, ward_authority_key(), &out));
	return out;
}

static void install(struct aging *a, struct credentials *c)
{
	xassert(!sign_key_new(&c->key));
	trust_init(&c->trust, "sim");
	xassert(trust_add_crt(&c->trust, a->root, true, 0) == 1);
}

static struct aging *aging_of(struct sim *s)
{
	const struct cert_who issuer = {
		.vo = "sim", .name = "issuer", .role = SECURE_ROLE_ISSUER, .id = { { 2 } }
	};
	struct aging *a = s->aging;

	if (a)
		return a;
	a = s->aging = calloc(1, sizeof(*a));
	xassert(a);
	a->disks = calloc(s->plan.nodes, sizeof(*a->disks));
	xassert(a->disks);
	rng_seed(&a->rng, s->plan.seed ^ 0x6167696e67ULL);
	a->root = crt_copy(ward_authority());
	install(a, &a->signer);
	a->signer.issuer = root_sign(a, issuer, &a->signer, WARD_WALL_S);
	a->signer.issuer_key = ward_signer(a->signer.key);
	return a;
}

/* Every machine got its credentials on the first day, however late it starts. */
static void first_start(struct aging *a, bool founder, const struct xos_id *id,
			struct credentials *c)
{
	const struct cert_who who = {
		.vo = "sim", .name = "sim", .role = SECURE_ROLE_NODE, .id = *id
	};
	uint8_t public[SIGN_PUBLIC_LEN];

	if (founder) {
		copy(&a->signer, c);
		c->chain[c->chain_n++] = root_sign(a, who, c, WARD_WALL_S);
	} else {
		install(a, c);
		xassert(!sign_key_public(c->key, public));
		xassert(!issuer_renew(&a->signer, &who, public, LIFETIME_NODE_DAYS, WARD_WALL_S,
				      &c->chain[0]));
		c->chain[1] = crt_copy(a->signer.issuer);
		c->chain_n = CERT_CHAIN_MAX;
	}
	xassert(!cert_read(c->chain[0], &c->who));
}

void aging_load(struct machine *m, const struct xos_id *id, struct credentials *out)
{
	struct aging *a = aging_of(m->sim);
	struct credentials *disk = &a->disks[m->index];

	if (!disk->key)
		first_start(a, m->index == 0, id, disk);
	copy(disk, out);
}

void aging_save(struct machine *m)
{
	struct aging *a = m->sim->aging;

	if (!a)
		return;
	m->sim->stats.renewals += secure_counters(m->ward->secure)->renewed;
	credentials_exit(&a->disks[m->index]);
	copy(&m->ward->secure->member->credentials, &a->disks[m->index]);
}

enum aging_state aging_state(const struct machine *m)
{
	int64_t left_s = secure_who(m->ward->secure)->not_after - now_s(m->sim);

	if (left_s <= 0)
		return AGING_EXPIRED;
	return left_s <= WARD_SKEW_S ? AGING_BORDERLINE : AGING_VALID;
}

/* --- the operator ------------------------------------------------------------------------ */

static void renew_root(struct aging *a, int64_t at_s)
{
	struct sign_request request = { .addrs_n = 0 };
	uint8_t public[SIGN_PUBLIC_LEN];

	xassert(!cert_read(a->root, &request.who) && !sign_crt_public(a->root, public));
	request.who.not_after = at_s + AUTHORITY_DAYS * LIFETIME_DAY_S;
	gnutls_x509_crt_deinit(a->root);
	xassert(!sign_certificate(&request, public, NULL, ward_authority_key(), &a->root));
}

/* As "xosctl vo renew credentials" on a machine, whether its agent runs or not. */
static void renew(struct sim *s, struct machine *m)
{
	const struct xos_id id = ward_id(m);
	struct aging *a = s->aging;
	struct credentials *c = &a->disks[m->index];
	struct credentials fresh;
	struct cert_who issuer;

	sim_say(s, (int)m->index, "the authority renews its certificates");
	if (!c->key)
		first_start(a, m->index == 0, &id, c);
	renew_root(a, now_s(s));
	xassert(trust_add_crt(&c->trust, a->root, false, now_s(s)) >= 0);
	while (c->chain_n)
		gnutls_x509_crt_deinit(c->chain[--c->chain_n]);
	c->chain[c->chain_n++] = root_sign(a, c->who, c, now_s(s));
	xassert(!cert_read(c->chain[0], &c->who));
	if (c->issuer) {
		xassert(!cert_read(c->issuer, &issuer));
		gnutls_x509_crt_deinit(c->issuer);
		c->issuer = root_sign(a, issuer, c, now_s(s));
	}
	if (!m->ward)
		return;
	copy(c, &fresh);
	machine_enter(m);
	xassert(!member_replace(m->ward->secure, &fresh));
	machine_leave(m);
}

/* Would machine 0 report a problem? */
static bool issuer_is_due(const struct sim *s)
{
	const struct credentials *c = &s->aging->disks[0];
	int64_t soon_s = now_s(s) + LIFETIME_WARN_DAYS * LIFETIME_DAY_S;

	return c->who.not_after < soon_s || gnutls_x509_crt_get_expiration_time(c->issuer) < soon_s;
}

static void jump(void *ctx, uint64_t arg);

static void jump_later(struct sim *s)
{
	sim_after(s, chance_exp(&s->aging->rng, s->plan.net.aging_every_ms * ENV_MS) + 1, jump, s,
		  0);
}

static void jump(void *ctx, uint64_t arg)
{
	static const uint32_t most_days[] = { 30, 200, 200, 500, 4000 };
	struct sim *s = ctx;
	struct aging *a = s->aging;
	uint64_t days;

	if (!s->faults || a->jumps++ == JUMPS_MAX)
		return;
	jump_later(s);
	if (issuer_is_due(s) && chance_hit(&a->rng, CHANCE_CERTAIN / 2)) {
		renew(s, &s->machines[0]);
		return;
	}
	days = 1 + rng_below(&a->rng, most_days[rng_below(&a->rng, 5)]);
	a->offset_s += (int64_t)days * LIFETIME_DAY_S;
	s->stats.date_jumps++;
	sim_fold(s, days);
	sim_say(s, -1, "%llu days pass", (unsigned long long)days);
}

void aging_start(struct sim *s)
{
	if (s->aging)
		jump_later(s);
}

void aging_stop(struct sim *s)
{
	if (!s->aging)
		return;
	if (!s->machines[0].gone && issuer_is_due(s))
		renew(s, &s->machines[0]);
	/* Without an issuer it takes one command on each machine. */
	for (uint32_t i = 1; i < s->plan.nodes && s->machines[0].gone; i++)
		renew(s, &s->machines[i]);
}

void aging_outage(struct sim *s)
{
	bool expired = false;

	if (!s->aging || s->machines[0].node)
		return;
	for (uint32_t i = 1; i < s->plan.nodes; i++)
		expired |= s->machines[i].ward && aging_state(&s->machines[i]) != AGING_VALID;
	for (uint32_t i = 1; i < s->plan.nodes && expired; i++)
		renew(s, &s->machines[i]);
}

void aging_exit(struct sim *s)
{
	struct aging *a = s->aging;

	if (!a)
		return;
	for (uint32_t i = 0; i < s->plan.nodes; i++)
		credentials_exit(&a->disks[i]);
	credentials_exit(&a->signer);
	gnutls_x509_crt_deinit(a->root);
	free(a->disks);
	free(a);
	s->aging = NULL;
}
