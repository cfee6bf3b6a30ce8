// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * How authorities and revocation lists get round: from the files of the credentials, and
 * from peer to peer. Who learns something tells all whom it has a stream to.
 */
#include <common/secure/secure_impl.h>

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include <common/base/be.h>
#include <common/secure/file_batch.h>
#include <common/wire/generated/peer.h>

#define TICK_NS	      (2 * ENV_SEC)
#define TRUST_MSG_MAX WIRE_PEER_REVOKED_SIZE_MAX

static int send_authority(struct env_session *session, gnutls_x509_crt_t crt, struct buf *out)
{
	struct wire_peer_authority m = { .certificate = { NULL, 0 } };
	gnutls_datum_t der;
	int err;

	if (gnutls_x509_crt_export2(crt, GNUTLS_X509_FMT_DER, &der))
		return -ENOMEM;
	m.certificate = bytes_of(der.data, der.size);
	err = wire_peer_authority_encode(&m, out);
	gnutls_free(der.data);
	return err ? err : session_send(session, buf_bytes(out));
}

/* @which: a bit for each authority in the table. */
static int send_trust(struct env_session *session, uint32_t which, bool lists)
{
	const struct trust *t = &session->secure->member->credentials.trust;
	uint8_t *mem = malloc(TRUST_MSG_MAX);
	int err = mem ? 0 : -ENOMEM;

	for (uint32_t i = 0; i < t->n && !err; i++) {
		struct wire_peer_revoked m = { .list = bytes_of(t->lists[i].der.data,
								t->lists[i].der.size) };
		struct buf out = buf_of(mem, TRUST_MSG_MAX);

		if (!(which >> i & 1))
			continue;
		err = send_authority(session, t->authorities[i], &out);
		if (err || !lists || !t->lists[i].der.data)
			continue;
		out.len = 0;
		/* A list that has grown too long for a message does not spread this way. */
		if (!wire_peer_revoked_encode(&m, &out))
			err = session_send(session, buf_bytes(&out));
	}
	free(mem);
	return err;
}

int trust_send(struct env_session *session)
{
	return send_trust(session, UINT32_MAX, true);
}

/* The authority @id and its predecessors, as bits. The table has each before its successors. */
static uint32_t lineage(const struct trust *t, const struct xos_id *id)
{
	gnutls_x509_crt_t last = NULL;
	struct cert_who who;
	uint32_t bits = 0;

	for (uint32_t i = t->n; i--;) {
		if (last ? gnutls_x509_crt_check_issuer(last, t->authorities[i]) :
			   !cert_read(t->authorities[i], &who) && xos_id_eq(&who.id, id)) {
			last = t->authorities[i];
			bits |= 1U << i;
		}
	}
	return bits;
}

/* A peer that refuses this end sends no greeting, and so no digest of its trust. */
int trust_introduce(struct env_session *session)
{
	const struct member *m = session->secure->member;

	if (xos_id_eq(&session->who.anchor, &m->renewal.anchor.id))
		return 0;
	/* The peer follows one line of successors only, and a copy of the directory can begin a second. */
	return send_trust(session, lineage(&m->credentials.trust, &m->renewal.anchor.id), false);
}

static void tell_all(struct secure *s, const struct env_session *but)
{
	struct env_session *session, *next;

	cds_list_for_each_entry_safe(session, next, &s->member->sessions, node) {
		if (session != but && session->step == STEP_OPEN && !session->ended &&
		    trust_send(session))
			session->owner.end(session->owner.ctx);
	}
}

static uint64_t files_stamp(const struct credentials *c)
{
	static const char *const files[] = { CREDENTIALS_CERTIFICATE, CREDENTIALS_KEY,
					     CREDENTIALS_AUTHORITIES, CREDENTIALS_REVOKED,
					     CREDENTIALS_ISSUER };
	char path[SECURE_PATH_MAX];
	uint64_t stamp = 0;
	struct stat st;

	for (size_t i = 0; i < sizeof(files) / sizeof(*files); i++) {
		if (stat(secure_path(path, c->dir, files[i]), &st))
			memset(&st, 0, sizeof(st));
		stamp = stamp * 31 + (uint64_t)st.st_mtim.tv_sec * ENV_SEC +
			(uint64_t)st.st_mtim.tv_nsec + st.st_ino;
	}
	return stamp;
}

static void trust_saved(void *ctx, int err, const char *reason)
{
	struct secure *s = ctx;

	s->member->writes--;
	if (err)
		env_log(s->env, ENV_WARN, ENV_SUB_NET,
			"cannot store the authorities and revocation lists received from peers: %s",
			reason);
}

/* Something new is known: it must not be forgotten, and open streams must obey it. */
void trust_changed(struct secure *s, const struct env_session *from)
{
	struct member *m = s->member;

	renewal_survey(s);
	if (*m->credentials.dir) {
		struct file_batch *b = file_batch_new();

		credentials_batch_trust(b, &m->credentials.trust, m->credentials.dir);
		m->writes++;
		file_batch_submit(b, trust_saved, s);
	}
	/* The stamp stays old: another file may have changed meanwhile, and a reload finds it. */
	member_forget_tickets(s);
	member_recheck(s);
	keys_replace(s);
	tell_all(s, from);
	grid_keep_revocations(s);
}

int trust_recv(struct env_session *session, uint16_t type, struct bytes msg)
{
	struct secure *s = session->secure;
	struct trust *t = &s->member->credentials.trust;
	struct wire_peer_authority authority;
	struct wire_peer_revoked revoked;
	gnutls_datum_t der;
	int ret;

	if (type == WIRE_PEER_AUTHORITY) {
		if (wire_peer_authority_decode(msg, &authority))
			return -EBADMSG;
		der = (gnutls_datum_t){ (unsigned char *)authority.certificate.data,
					(unsigned int)authority.certificate.len };
		ret = trust_add(t, &der, false, secure_wall_s(s));
	} else {
		if (wire_peer_revoked_decode(msg, &revoked))
			return -EBADMSG;
		der = (gnutls_datum_t){ (unsigned char *)revoked.list.data,
					(unsigned int)revoked.list.len };
		ret = trust_add_list(t, &der);
	}
	if (ret < 0) {
		secure_refuse(s, &s->counters.trust_refused, "authority or revocation list",
			      "it is not signed by a trusted authority");
	} else if (ret) {
		s->counters.trust_taken++;
		env_log(s->env, ENV_INFO, ENV_SUB_NET, "audit: %s learnt from node %s",
			type == WIRE_PEER_AUTHORITY ? "an authority was" : "a revocation list was",
			session->who.name);
		trust_changed(s, session);
	}
	return 0;
}

/* Has the newest known authority signed @der as its successor, and is it still valid itself? */
static bool is_successor(const struct secure *s, const gnutls_datum_t *der)
{
	const struct trust *t = &s->member->credentials.trust;
	int64_t now_s = secure_wall_s(s);
	struct cert_who who;
	gnutls_x509_crt_t crt = trust_newest(t, &who);
	struct trust newest;
	bool good;

	if (!crt || now_s >= who.not_after)
		return false;
	trust_init(&newest, t->vo);
	trust_add_crt(&newest, crt, true, now_s);
	good = newest.n == 1 && trust_add(&newest, der, false, now_s) > 0 && newest.n == 2;
	trust_exit(&newest);
	return good;
}

/* The peer is not authenticated. After one successor, the next connection is checked again. */
int trust_catch_up(struct env_session *session, uint16_t type, struct bytes msg)
{
	struct secure *s = session->secure;
	struct wire_peer_authority m;
	gnutls_datum_t der;

	if (session->offered++ > TRUST_AUTHORITIES_MAX)
		return -EACCES;
	if (type == WIRE_PEER_HELLO)
		return 0;
	if (type != WIRE_PEER_AUTHORITY || wire_peer_authority_decode(msg, &m))
		return -EACCES;
	der = cert_datum(m.certificate);
	if (!is_successor(s, &der) ||
	    trust_add(&s->member->credentials.trust, &der, false, secure_wall_s(s)) <= 0)
		return 0;
	s->counters.trust_taken++;
	env_log(s->env, ENV_INFO, ENV_SUB_NET, "audit: the successor of the authority was learnt");
	trust_changed(s, session);
	return -ECONNRESET;
}

void secure_reload(struct secure *s)
{
	struct credentials fresh;
	struct member *m = s->member;
	char reason[SECURE_REASON_MAX];
	uint64_t digest, stamp;
	int err;

	if (!m)
		return;
	digest = trust_digest(&m->credentials.trust);
	stamp = files_stamp(&m->credentials);
	err = credentials_load_node(m->credentials.dir, secure_wall_s(s), &fresh, reason);
	if (!err) {
		/* Loading leaves a reason for files that need not be there, too. */
		err = member_replace(s, &fresh);
		snprintf(reason, sizeof(reason), "%s",
			 err == -ESTALE ? "the certificate has expired" :
			 err == -ENOMEM ? "out of memory" :
					  "they belong to another node");
		credentials_exit(&fresh);
	}
	m->stamp = stamp;
	if (err) {
		s->counters.reload_failed++;
		env_log(s->env, ENV_ERR, ENV_SUB_NET, "the credentials were not reloaded: %s",
			reason);
		return;
	}
	s->counters.reloads++;
	env_log(s->env, ENV_INFO, ENV_SUB_NET, "audit: credentials read again, certificate %u",
		m->credentials.who.seq);
	if (trust_digest(&m->credentials.trust) != digest)
		trust_changed(s, NULL);
}

static void check_lists(struct secure *s)
{
	const struct trust *t = &s->member->credentials.trust;
	int64_t newest = 0;

	for (uint32_t i = 0; i < t->n; i++) {
		if (t->lists[i].next_update > newest)
			newest = t->lists[i].next_update;
	}
	if (!newest || newest >= secure_wall_s(s))
		return;
	s->counters.trust_stale++;
	if (!s->member->list_reported)
		env_log(s->env, ENV_INFO, ENV_SUB_NET,
			"the revocation list is past its nominal expiry and stays in force; no action is needed");
	s->member->list_reported = true;
}

static void tick(void *ctx)
{
	struct secure *s = ctx;

	env_timer_set(s->env, &s->member->timer, TICK_NS);
	if (*s->member->credentials.dir && !s->member->writes &&
	    files_stamp(&s->member->credentials) != s->member->stamp)
		secure_reload(s);
	secure_records_changed(s);
	member_recheck(s);
	keys_tick(s);
	grant_tick(s);
	renew_tick(s);
	server_reload(s);
	server_request(s);
	check_lists(s);
}

void trust_start(struct secure *s)
{
	struct member *m = s->member;

	m->stamp = files_stamp(&m->credentials);
	m->timer = (struct env_timer){ .fire = tick, .ctx = s };
	env_timer_set(s->env, &m->timer, TICK_NS);
}
