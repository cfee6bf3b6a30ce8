// SPDX-License-Identifier: GPL-2.0-or-later
/* Certificates over streams: for nodes and clients that join with a token. */
#include <common/secure/pki/issuer.h>
#include <common/secure/secure_impl.h>

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <common/env/file_work.h>
#include <common/wire/generated/peer.h>

#define ISSUED_MSG_MAX WIRE_PEER_ISSUED_SIZE_MAX

static bool name_of(struct bytes in, char out[CERT_NAME_MAX])
{
	if (in.len >= CERT_NAME_MAX)
		return false;
	memcpy(out, in.data, in.len);
	out[in.len] = 0;
	return cert_name_good(out);
}

/* As DER into @list; @der holds the memory. */
static int put_crt(gnutls_x509_crt_t crt, struct wire_bytes_list *list, struct bytes *v,
		   gnutls_datum_t *der)
{
	if (gnutls_x509_crt_export2(crt, GNUTLS_X509_FMT_DER, der))
		return -ENOMEM;
	v[list->n] = bytes_of(der->data, der->size);
	list->v = v;
	list->n++;
	return 0;
}

int issued_send_message(struct env_session *session, struct wire_peer_issued *m)
{
	uint8_t *mem = malloc(ISSUED_MSG_MAX);
	struct buf out = buf_of(mem, ISSUED_MSG_MAX);
	int err = mem ? wire_peer_issued_encode(m, &out) : -ENOMEM;

	if (!err)
		err = session_send(session, buf_bytes(&out));
	if (mem)
		explicit_bzero(mem, ISSUED_MSG_MAX);
	free(mem);
	return err;
}

/* The certificate with all that its holder needs; the seed for a new node only. */
int issued_send(struct env_session *session, gnutls_x509_crt_t crt, enum issued_kind kind)
{
	const struct credentials *c = &session->secure->member->credentials;
	gnutls_datum_t der[CERT_CHAIN_MAX + TRUST_AUTHORITIES_MAX] = { { NULL, 0 } };
	struct bytes chain[CERT_CHAIN_MAX], authorities[TRUST_AUTHORITIES_MAX];
	struct wire_peer_issued m = { .error = 0 };
	int err;

	err = put_crt(crt, &m.chain, chain, &der[0]);
	if (!err)
		err = put_crt(c->issuer, &m.chain, chain, &der[1]);
	for (uint32_t i = 0; i < c->trust.n && !err; i++)
		err = put_crt(c->trust.authorities[i], &m.authorities, authorities,
			      &der[CERT_CHAIN_MAX + i]);
	m.seed = bytes_of(c->seed.b, SECURE_KEY_LEN);
	m.has_seed = kind == ISSUED_JOIN;
	if (!err)
		err = issued_send_message(session, &m);
	for (size_t i = 0; i < sizeof(der) / sizeof(*der); i++)
		gnutls_free(der[i].data);
	return err;
}

int issued_send_refusal(struct env_session *session, int err, const char *why)
{
	struct wire_peer_issued m = { .error = (uint32_t)-err,
				      .text = bytes_of(why, strnlen(why, 127)),
				      .has_text = true };

	return issued_send_message(session, &m);
}

/**
 * struct secure_claim - a token that is being used up in the whole grid
 * @node: in member.claims
 * @secure: guard
 * @session: who joins; NULL when it is gone
 * @token: token
 * @name: name that the holder would like
 * @public: its public key
 * @crt: its certificate, which is sent once the token's use is durable
 * @job: records that use; the remaining members belong to it
 * @dir: of the issuer's credentials
 * @now_s: seconds since 1970
 * @err: result
 * @why: its reason
 */
struct secure_claim {
	struct cds_list_head node;
	struct secure *secure;
	struct env_session *session;
	struct token token;
	char name[CERT_NAME_MAX];
	uint8_t public[SIGN_PUBLIC_LEN];
	gnutls_x509_crt_t crt;
	struct file_job job;
	char dir[SECURE_PATH_MAX];
	int64_t now_s;
	int err;
	char why[SECURE_REASON_MAX];
};

static void claim_free(struct secure_claim *claim)
{
	if (claim->session)
		claim->session->claim = NULL;
	cds_list_del(&claim->node);
	if (claim->crt)
		gnutls_x509_crt_deinit(claim->crt);
	explicit_bzero(claim, sizeof(*claim));
	free(claim);
}

void join_session_exit(struct env_session *session)
{
	if (session->claim)
		session->claim->session = NULL;
}

void joins_destroy(struct member *m)
{
	struct secure_claim *claim, *next;

	cds_list_for_each_entry_safe(claim, next, &m->claims, node)
		claim_free(claim);
}

static int refuse_join(struct env_session *session, int err, const char *why)
{
	struct secure *s = session->secure;

	secure_refuse(s, &s->counters.join_refused, "token", why);
	issued_send_refusal(session, err, why);
	return err;
}

static void grant(const struct secure_claim *claim)
{
	struct secure *s = claim->secure;
	struct cert_who who;
	int err;

	grid_enrol(s, claim->crt);
	err = issued_send(claim->session, claim->crt, ISSUED_JOIN);
	if (err) {
		refuse_join(claim->session, err,
			    "the certificate could not be sent; try again with a new token");
		return;
	}
	s->counters.joins++;
	if (!cert_read(claim->crt, &who))
		env_log(s->env, ENV_INFO, ENV_SUB_NET,
			"audit: %s %s joins with a token, identity %02x%02x%02x%02x",
			secure_role_name(who.role), who.name, who.id.b[0], who.id.b[1], who.id.b[2],
			who.id.b[3]);
}

static void use_up(struct file_job *job)
{
	struct secure_claim *claim = caa_container_of(job, struct secure_claim, job);

	claim->err = issuer_use_up(claim->dir, &claim->token, claim->now_s, claim->why);
}

static void reply(struct file_job *job)
{
	struct secure_claim *claim = caa_container_of(job, struct secure_claim, job);

	if (claim->session && claim->err)
		refuse_join(claim->session, claim->err, claim->why);
	else if (claim->session)
		grant(claim);
	claim_free(claim);
}

/* Consumes @claim. The token is used up first, so a crash costs a token, never a second certificate. */
static void redeem(struct secure_claim *claim)
{
	const struct member *m = claim->secure->member;
	gnutls_x509_crt_t crt;

	claim->job = (struct file_job){ .work = use_up, .done = reply };
	claim->now_s = secure_wall_s(claim->secure);
	snprintf(claim->dir, sizeof(claim->dir), "%s", m->credentials.dir);
	claim->err = issuer_redeem(&m->credentials, &claim->token, claim->name, claim->public,
				   m->renewal.config.node_days, claim->now_s, &crt, claim->why);
	if (!claim->err)
		claim->crt = crt;
	if (claim->err || claim->token.reusable)
		reply(&claim->job);
	else
		file_work_submit(&claim->job);
}

void secure_claimed(struct secure_claim *claim, int status)
{
	struct env_session *session = claim->session;

	/* Who has gone has lost the token: it may come again with another one. */
	if (session && (!status || status == -EAGAIN)) {
		redeem(claim);
		return;
	}
	if (session && status == -EEXIST)
		refuse_join(session, status, "the token was used before");
	else if (session)
		refuse_join(session, status,
			    "the grid is unavailable, so the token cannot be checked; try again");
	claim_free(claim);
}

static struct secure_claim *claim_new(struct env_session *session, struct bytes msg, int *err,
				      char *why)
{
	struct secure *s = session->secure;
	const struct credentials *c = &s->member->credentials;
	struct secure_claim *claim = calloc(1, sizeof(*claim));
	struct wire_peer_join m;
	const char *name;

	*err = -ENOMEM;
	if (!claim)
		return NULL;
	claim->secure = s;
	claim->session = session;
	session->claim = claim;
	cds_list_add_tail(&claim->node, &s->member->claims);
	name = claim->name;
	*err = -EBADMSG;
	if (c->issuer && !wire_peer_join_decode(msg, &m) && !token_read(m.token, &claim->token) &&
	    name_of(m.name, claim->name)) {
		memcpy(claim->public, m.public.data, SIGN_PUBLIC_LEN);
		*err = issuer_check(c, &claim->token, &name, secure_wall_s(s), why);
	}
	if (!*err)
		return claim;
	claim_free(claim);
	return NULL;
}

int join_recv(struct env_session *session, struct bytes msg)
{
	char why[SECURE_REASON_MAX] = "the request is malformed";
	const struct member *m = session->secure->member;
	struct secure_claim *claim;
	int err;

	/* One answer a stream; the other end closes it, or time does. */
	if (session->ended)
		return -EPROTO;
	session->ended = true;
	claim = claim_new(session, msg, &err, why);
	if (!claim)
		return refuse_join(session, err, why);
	if (m->claim && !claim->token.reusable)
		m->claim(m->claim_ctx, claim, &claim->token.id);
	else
		redeem(claim);
	return 0;
}
