// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/secure/pki/join.h>

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>

#include <gnutls/crypto.h>

#include <common/secure/pki/dial.h>
#include <common/wire/generated/peer.h>
#include <common/wire/wire.h>

#define TIMEOUT_S	10
#define PROBE_TIMEOUT_S 2

/**
 * struct join - a join under way
 * @token: token
 * @trust: authorities of the token file
 * @key: new key of this node
 * @name: wanted name
 * @dir: folder of the credentials
 * @now_s: seconds since 1970
 * @rebuild: the issuer's rebuild ID
 * @reason: what is wrong
 */
struct join {
	struct token token;
	struct trust trust;
	gnutls_x509_privkey_t key;
	const char *name;
	const char *dir;
	int64_t now_s;
	struct rebuild_id rebuild;
	char *reason;
};

static int complain(struct join *j, int err, const char *what)
{
	snprintf(j->reason, SECURE_REASON_MAX, "%s", what);
	return err;
}

static int send_request(struct join *j, gnutls_session_t tls)
{
	uint8_t public[SIGN_PUBLIC_LEN], mem[WIRE_PEER_JOIN_SIZE_MAX];
	struct wire_peer_join m = { .token = bytes_of(j->token.raw, j->token.raw_len),
				    .public = bytes_of(public, sizeof(public)),
				    .name = bytes_str(j->name) };
	struct buf out = buf_of(mem, sizeof(mem));

	if (sign_key_public(j->key, public) || wire_peer_join_encode(&m, &out))
		return complain(j, -EIO, "cannot encode the request");
	if (gnutls_record_send(tls, out.data, out.len) != (ssize_t)out.len)
		return complain(j, -EIO, "the request cannot be sent");
	explicit_bzero(mem, sizeof(mem));
	return 0;
}

static time_t seconds(void)
{
	struct timespec ts;

	clock_gettime(CLOCK_MONOTONIC, &ts);
	return ts.tv_sec;
}

/* A whole message into @mem. */
static int read_answer(struct join *j, gnutls_session_t tls, uint8_t *mem, size_t cap, size_t *len)
{
	time_t end = seconds() + TIMEOUT_S;
	size_t have = 0, want;
	ssize_t n;
	int err;

	for (;;) {
		n = gnutls_record_recv(tls, mem + have, cap - have);
		/* Also after a message of TLS itself; only the clock knows a timeout. */
		if (n < 0 && !gnutls_error_is_fatal((int)n) && seconds() < end)
			continue;
		if (n <= 0)
			return complain(j, -ECONNRESET,
					n ? gnutls_strerror((int)n) :
					    "the node closed the connection without a response");
		have += (size_t)n;
		err = wire_frame_len(bytes_of(mem, have), &want);
		if (!err && want <= have) {
			*len = want;
			return 0;
		}
		if ((err && err != -EAGAIN) || have == cap)
			return complain(j, -EBADMSG, "the response is malformed");
	}
}

static int write_key(struct join *j)
{
	char path[SECURE_PATH_MAX];
	gnutls_datum_t pem;
	int err;

	if (gnutls_x509_privkey_export2_pkcs8(j->key, GNUTLS_X509_FMT_PEM, NULL, GNUTLS_PKCS_PLAIN,
					      &pem))
		return complain(j, -EIO, "key cannot be written");
	err = secure_file_write(secure_path(path, j->dir, CREDENTIALS_KEY), 0600, pem.data,
				pem.size, j->reason);
	explicit_bzero(pem.data, pem.size);
	gnutls_free(pem.data);
	return err;
}

/* The certificate comes last: a folder without it is one of nobody yet. */
static int write_all(struct join *j, const struct wire_peer_issued *m)
{
	char path[SECURE_PATH_MAX];
	struct secure_key seed;
	struct bytes der;
	size_t pos = 0;
	int err;

	while (wire_bytes_list_next(&m->authorities, &pos, &der)) {
		gnutls_datum_t in = { (unsigned char *)der.data, (unsigned int)der.len };

		/* What the token's authorities vouch for is believed, too. */
		trust_add(&j->trust, &in, false, j->now_s);
	}
	if (mkdir(j->dir, 0700) && errno != EEXIST)
		return complain(j, -errno, j->dir);
	err = write_key(j);
	if (!err && m->has_seed) {
		memcpy(seed.b, m->seed.data, SECURE_KEY_LEN);
		err = secure_key_store(secure_path(path, j->dir, CREDENTIALS_SEED), &seed,
				       j->reason);
		secure_key_wipe(&seed);
	}
	if (!err && j->token.role == SECURE_ROLE_NODE)
		err = rebuild_id_store(j->dir, &j->rebuild, j->reason);
	if (!err)
		err = credentials_write_trust(&j->trust, j->dir, j->reason);
	if (!err)
		err = credentials_take(j->dir, &j->trust, j->key, m, j->token.role, NULL, j->now_s,
				       j->reason);
	return err;
}

static int talk(struct join *j, gnutls_session_t tls)
{
	uint8_t *mem = malloc(WIRE_PEER_ISSUED_SIZE_MAX);
	struct wire_peer_issued m;
	size_t len = 0;
	int err = mem ? 0 : complain(j, -ENOMEM, "no memory");

	if (!err)
		err = send_request(j, tls);
	if (!err)
		err = read_answer(j, tls, mem, WIRE_PEER_ISSUED_SIZE_MAX, &len);
	if (!err && wire_peer_issued_decode(bytes_of(mem, len), &m))
		err = complain(j, -EBADMSG, "the response is malformed");
	if (!err && m.error) {
		snprintf(j->reason, SECURE_REASON_MAX, "refused: %.*s", (int)m.text.len,
			 m.has_text ? (const char *)m.text.data : "");
		err = -EACCES;
	}
	if (!err)
		err = write_all(j, &m);
	if (mem)
		explicit_bzero(mem, WIRE_PEER_ISSUED_SIZE_MAX);
	free(mem);
	return err;
}

/* The token goes only to a node of its virtual organisation. */
static int ask(struct join *j, const struct xos_addr *addr)
{
	enum trust_verdict v;
	struct cert_who who;
	struct dial d;
	int err = dial_open(&d, addr, ALPN_JOIN, TIMEOUT_S, j->reason);

	if (err == -EACCES)
		complain(j, err, "the node is not an issuer; use the address of one");
	if (!err) {
		j->rebuild = d.rebuild.peer;
		v = dial_check(&d, &j->trust, j->now_s, &who);
		if (v != TRUST_GOOD)
			err = complain(j, -EACCES, trust_verdict_text(v));
		else if (!cert_at(d.chain[0], addr))
			err = complain(j, -EACCES, "the node's certificate is for another address");
		else
			err = talk(j, d.tls);
	}
	dial_close(&d, !err);
	return err;
}

int join_grid(const struct secure_blob *token_text, const struct xos_addr *addrs, uint32_t n,
	      const char *name, const char *dir, int64_t now_s, char *reason)
{
	struct join j = { .name = name, .dir = dir, .now_s = now_s, .reason = reason };
	int err;

	if (token_load(token_text, now_s, &j.token, &j.trust))
		return complain(&j, -EBADMSG, "the token file is damaged");
	err = n ? sign_key_new(&j.key) : complain(&j, -EINVAL, "no seed node is configured");
	for (uint32_t i = 0; i < n && j.key; i++) {
		err = ask(&j, &addrs[i]);
		if (!err)
			break;
	}
	if (j.key)
		gnutls_x509_privkey_deinit(j.key);
	trust_exit(&j.trust);
	explicit_bzero(&j.token, sizeof(j.token));
	return err;
}

bool join_is_other_grid(const char *dir, const struct xos_addr *addr)
{
	char reason[SECURE_REASON_MAX];
	struct rebuild_id own;
	struct dial d;
	int err = dial_open(&d, addr, ALPN_PEER, PROBE_TIMEOUT_S, reason);

	dial_close(&d, !err);
	return !err && !rebuild_id_load(dir, &own, reason) && !rebuild_id_eq(&own, &d.rebuild.peer);
}

bool join_probe(const struct trust *trust, const struct xos_id *id, const struct xos_addr *addr,
		int64_t now_s, enum trust_verdict *verdict)
{
	char reason[SECURE_REASON_MAX];
	struct cert_who who = { .role = SECURE_ROLE_NONE };
	struct dial d;
	int err = dial_open(&d, addr, ALPN_PEER, PROBE_TIMEOUT_S, reason);

	*verdict = err ? TRUST_MALFORMED : dial_check(&d, trust, now_s, &who);
	dial_close(&d, !err);
	return !err && xos_id_eq(&who.id, id);
}
