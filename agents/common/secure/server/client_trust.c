// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/secure/server/client_trust.h>

#include <errno.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <urcu.h>

#include <common/base/tsan.h>
#include <common/secure/secure_impl.h>

/* Changes whenever the contents of a snapshot would. */
struct trust_version {
	uint64_t authorities;
	uint64_t records;
	uint64_t reloads;
	uint32_t certificate;
	uint32_t is_issuer;
};

/* @view refers to @trust, and that to @records. */
struct trust_snapshot {
	struct trust_version version;
	struct client_trust view;
	struct trust trust;
	struct records records;
};

struct client_trust client_trust_current(const struct secure *s)
{
	const struct credentials *c = &s->member->credentials;

	return (struct client_trust){ &c->trust,
				      { c->issuer, c->chain_n > 1 ? c->chain[1] : NULL } };
}

static struct trust_version version_of(const struct secure *s)
{
	const struct credentials *c = &s->member->credentials;

	return (struct trust_version){ .authorities = trust_digest(&c->trust),
				       .records = c->trust.records->n,
				       .reloads = s->counters.reloads,
				       .certificate = c->who.seq,
				       .is_issuer = c->issuer != NULL };
}

static void snapshot_free(struct trust_snapshot *t)
{
	if (!t)
		return;
	for (int i = 0; i < CLIENT_TRUST_ISSUERS; i++)
		gnutls_x509_crt_deinit(t->view.issuers[i]);
	trust_exit(&t->trust);
	records_exit(&t->records);
	free(t);
}

static void *array_copy(const void *from, size_t size)
{
	void *to = malloc(size + 1);

	return to && size ? memcpy(to, from, size) : to;
}

/* The revocation lists themselves are not needed, only their entries. */
static bool snapshot_fill(struct trust_snapshot *t, struct client_trust current)
{
	const struct trust *from = current.trust;
	gnutls_x509_crt_t copy;

	t->view.trust = &t->trust;
	trust_init(&t->trust, from->vo);
	t->trust.revoked = array_copy(from->revoked, from->revoked_n * sizeof(*from->revoked));
	t->trust.revoked_n = from->revoked_n;
	t->trust.records = &t->records;
	t->records = *from->records;
	t->records.v = array_copy(from->records->v, t->records.n * sizeof(*t->records.v));
	for (; t->trust.n < from->n; t->trust.n++) {
		if (sign_crt_copy(from->authorities[t->trust.n], &t->trust.authorities[t->trust.n]))
			return false;
	}
	for (int i = 0; i < CLIENT_TRUST_ISSUERS; i++) {
		if (!current.issuers[i])
			continue;
		if (sign_crt_copy(current.issuers[i], &copy))
			return false;
		t->view.issuers[i] = copy;
	}
	return t->trust.revoked && t->records.v;
}

int client_trust_publish(struct secure *s)
{
	struct server *server = &s->member->server;
	struct trust_snapshot *old = server->snapshot, *fresh;
	const struct trust_version version = version_of(s);

	if (old && !memcmp(&old->version, &version, sizeof(version)))
		return 0;
	fresh = calloc(1, sizeof(*fresh));
	if (!fresh || !snapshot_fill(fresh, client_trust_current(s))) {
		snapshot_free(fresh);
		return -ENOMEM;
	}
	fresh->version = version;
	atomic_store_explicit(&server->snapshot, fresh, memory_order_release);
	synchronize_rcu();
	tsan_acquire(server);
	snapshot_free(old);
	return 0;
}

struct client_trust client_trust_lock(struct secure *s)
{
	rcu_read_lock();
	return atomic_load_explicit(&s->member->server.snapshot, memory_order_acquire)->view;
}

void client_trust_unlock(struct secure *s)
{
	tsan_release(&s->member->server);
	rcu_read_unlock();
}

void client_trust_exit(struct secure *s)
{
	snapshot_free(s->member->server.snapshot);
}
