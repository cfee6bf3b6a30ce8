/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Inside of the guard, shared by secure.c, member.c, trust_spread.c, dgram.c and stream.c. */
#ifndef _XOS_SECURE_SECURE_IMPL_H
#define _XOS_SECURE_SECURE_IMPL_H

#include <gnutls/crypto.h>
#include <gnutls/gnutls.h>

#include <common/base/list.h>
#include <common/env/queue.h>
#include <common/env/ratelimit.h>
#include <common/secure/pki/sign.h>
#include <common/secure/grid/grid_impl.h>
#include <common/secure/keyring.h>
#include <common/secure/other_grid.h>
#include <common/secure/pair.h>
#include <common/secure/release.h>
#include <common/secure/renewal/renewal.h>
#include <common/secure/replay.h>
#include <common/secure/secure.h>
#include <common/secure/server/server.h>
#include <common/secure/tls_io.h>
#include <common/wire/generated/peer.h>

#define TICKETS_MAX 256
/* Longest saved session: a ticket and the certificates of the peer. */
#define TICKET_LEN  8192

/**
 * struct member_keys - credentials as TLS wants them
 * @refs: sessions that use them, and the guard
 * @tls: of GnuTLS
 */
struct member_keys {
	uint32_t refs;
	gnutls_certificate_credentials_t tls;
};

/**
 * struct ticket - how to resume the session with a peer
 * @addr: the peer
 * @data: of gnutls_session_get_data2()
 */
struct ticket {
	struct xos_addr addr;
	gnutls_datum_t data;
};

/* Certificates whose check proof.c caches, and for how long. */
#define SIGNERS_MAX 64
#define SIGNER_NS   (10 * ENV_SEC)

/**
 * struct signer - certificates that were found valid
 * @digest: SHA-256 of their encoding
 * @until_ns: when they must be checked again
 * @who: their holder
 * @key: its public key
 */
struct signer {
	uint8_t digest[32];
	uint64_t until_ns;
	struct cert_who who;
	uint8_t key[SIGN_PUBLIC_LEN];
};

/**
 * struct member - the part of the guard that has certificates
 * @signers: cache of proof.c
 * @credentials: of this agent; their trust is what counts
 * @rebuild: the rebuild ID of its grid
 * @peers: see struct secure_config; NULL: all
 * @keys: the same for TLS
 * @ticket_key: seals the tickets that this agent gives out
 * @tickets: those that it got; the place of one follows from the address
 * @sessions: all sessions
 * @guests: clients of services (guest.h)
 * @pairs: keys of datagrams with their other ends
 * @renewal: of the certificate
 * @server: TLS for clients
 * @records: trust records
 * @holder: copies of the issuer key
 * @signed_users: certificates for "xosctl user"
 * @list_reported: the log has said that the revocation list is old
 * @fast_cipher: see sender_fast_cipher()
 * @keyring: keys of datagrams that prove membership
 * @rotate_at: when the newest of them is to be replaced, in seconds of uptime
 * @keys_changed: tells somebody that they have changed, or NULL
 * @keys_ctx: argument of @keys_changed
 * @claim: uses a token up in the whole grid, or NULL
 * @claim_ctx: argument of @claim
 * @claims: tokens that are being used up
 * @timer: looks at files and times
 * @stamp: of the files when they were read
 * @writes: batches of writes to them in progress; a reload would see half of one
 */
struct member {
	struct signer signers[SIGNERS_MAX];
	struct credentials credentials;
	struct rebuild_id rebuild;
	char *peers;
	struct member_keys *keys;
	gnutls_datum_t ticket_key;
	struct ticket *tickets;
	struct cds_list_head sessions;
	struct cds_list_head guests;
	struct pairs pairs;
	struct renewal renewal;
	struct server server;
	struct records_state records;
	struct holder_state holder;
	struct signed_users signed_users;
	bool list_reported;
	gnutls_cipher_algorithm_t fast_cipher;
	struct keyring keyring;
	int64_t rotate_at;
	void (*keys_changed)(void *ctx);
	void *keys_ctx;
	secure_claim_fn claim;
	void *claim_ctx;
	struct cds_list_head claims;
	struct env_timer timer;
	uint64_t stamp;
	uint32_t writes;
};

/**
 * struct secure - the guard
 * @guard: interface
 * @env: clock and log
 * @id: of this agent
 * @grid: name of the grid, PSK identity
 * @program: told to peers
 * @dgram_key: key of datagrams
 * @stream_key: PSK
 * @key_id: number of @dgram_key
 * @counter: of the next datagram
 * @hmac: keyed with @dgram_key
 * @psk_client: credentials of outgoing streams
 * @psk_server: credentials of incoming streams
 * @priority: what TLS may negotiate
 * @member: certificates; NULL in insecure mode
 * @hash_key: random key of hash tables
 * @senders_max: see struct secure_config
 * @replay: datagrams seen, in insecure mode; otherwise each key has its own
 * @opened: the datagram that was opened last, when it was encrypted
 * @spare: memory for sessions to read into
 * @releases: of the peers
 * @other_grid: see secure_other_grid()
 * @limit: for log lines that peers can provoke
 * @counters: counters
 */
struct secure {
	struct env_guard guard;
	struct env *env;
	struct xos_id id;
	char grid[SECURE_GRID_MAX];
	char program[SECURE_PROGRAM_MAX];
	char machine[WIRE_PEER_HELLO_MACHINE_LEN_MAX + 1];
	secure_twin_fn twin;
	void *twin_ctx;
	struct secure_key dgram_key;
	struct secure_key stream_key;
	uint16_t key_id;
	uint64_t counter;
	gnutls_hmac_hd_t hmac;
	gnutls_psk_client_credentials_t psk_client;
	gnutls_psk_server_credentials_t psk_server;
	gnutls_priority_t priority;
	struct member *member;
	uint64_t hash_key[2];
	uint32_t senders_max;
	struct replay replay;
	uint8_t opened[ENV_DGRAM_MSG_MAX];
	struct queue_spares spare;
	struct peer_releases releases;
	struct other_grid other_grid;
	struct ratelimit limit;
	struct secure_counters counters;
};

static inline struct secure *secure_of(struct env_guard *guard)
{
	return caa_container_of(guard, struct secure, guard);
}

/**
 * secure_refuse() - count and log a refusal
 * @s: guard
 * @counter: of this reason
 * @what: what is refused
 * @why: reason, for people
 */
void secure_refuse(struct secure *s, uint64_t *counter, const char *what, const char *why);

/*
 * STEP_LAPSED: this end's certificate has expired; STEP_GRANTED: the other end's (renewal.h).
 * STEP_OUTDATED: the other end is refused, but may send the newer authority that signed for it.
 */
enum session_step {
	STEP_HANDSHAKE,
	STEP_JOIN,
	STEP_LAPSED,
	STEP_GRANTED,
	STEP_OUTDATED,
	STEP_HELLO,
	STEP_OPEN
};

/**
 * struct env_session - one end of a stream
 * @node: in member.sessions
 * @secure: guard
 * @owner: callbacks
 * @self: what the greeting says
 * @addr: where the other end is
 * @client: this end opened the stream
 * @io: TLS
 * @link: if set, its I/O thread owns @io and @record_err
 * @record_err: the error of GnuTLS that has ended the input there, or 0
 * @keys: what it authenticates with; NULL in insecure mode
 * @rebuild: the rebuild IDs of both ends
 * @pair: keys of datagrams with the other end
 * @dgrams: counters of @pair when secure_session_needed() was called last
 * @leaf: certificate of the other end, between handshake and greeting
 * @who: the other end, once the handshake is done
 * @issuer: who signed its certificate, when @has_issuer
 * @has_issuer: it was an issuer
 * @saved: the session can be resumed later
 * @is_issuer: the other end can sign certificates
 * @ended: the owner was told to close the stream
 * @claim: of the token that the other end joins with, while it is being used up
 * @granted_at: when the other end was last given a certificate on this stream, or 0
 * @granted_by: rank of the issuer that signed it
 * @grid: exchange of trust records and issuer keys
 * @early: bytes received before the greeting
 * @offered: messages received in STEP_OUTDATED
 * @step: how far it is
 * @plain: received text up to the end of a message
 */
struct env_session {
	struct cds_list_head node;
	struct secure *secure;
	struct env_session_owner owner;
	struct env_peer self;
	struct xos_addr addr;
	bool client;
	struct tls_io io;
	struct io_link *link;
	int record_err;
	struct member_keys *keys;
	struct rebuild_exchange rebuild;
	struct pair pair;
	uint64_t dgrams;
	gnutls_x509_crt_t leaf;
	struct cert_who who;
	struct cert_who issuer;
	bool has_issuer;
	bool saved;
	bool is_issuer;
	bool ended;
	struct secure_claim *claim;
	int64_t granted_at;
	uint64_t granted_by;
	struct grid_peer grid;
	size_t early;
	uint32_t offered;
	enum session_step step;
	struct queue plain;
};

/* Seconds since 1970. */
static inline int64_t secure_wall_s(const struct secure *s)
{
	return (int64_t)(env_wall(s->env) / ENV_SEC);
}

/* Seconds of uptime. */
static inline int64_t secure_up_s(const struct secure *s)
{
	return (int64_t)(env_now(s->env) / ENV_SEC);
}

/**
 * member_create() - get ready to authenticate with certificates
 * @s: guard
 * @config: its credentials are moved into the guard
 *
 * Return: 0, -ENOMEM, -EIO; @s->member is set and to be given to member_destroy().
 */
int member_create(struct secure *s, const struct secure_config *config);

void member_destroy(struct secure *s);

/* What this member seals with when it has the choice: 0 or -EIO. */
int member_set_cipher(struct secure *s, gnutls_cipher_algorithm_t cipher);

/* Take other credentials; trust stays what both say. They are moved, or left on failure. */
int member_replace(struct secure *s, struct credentials *fresh);

/* Use another chain of CERT_CHAIN_MAX for the same key; on success @chain holds the old one. */
int member_swap_chain(struct secure *s, gnutls_x509_crt_t *chain);

/* Keys with one reference: 0, -ENOMEM, or -EIO if @key does not fit @chain. Both are copied. */
int member_keys_new(gnutls_x509_crt_t *chain, uint32_t n, gnutls_x509_privkey_t key,
		    struct member_keys **out);

/* Keys for a session; they are given back when it is over. */
struct member_keys *member_keys_get(struct member *m);
void member_keys_put(struct member_keys *k);

/* Tell the other end why it is refused. */
void member_alert(gnutls_session_t tls, enum trust_verdict v);
/* Nodes also send certificate_revoked for a certificate that they have not enrolled yet. */
#define ALERT_NODE_REVOKED GNUTLS_A_CERTIFICATE_UNKNOWN

/* Count and log a certificate that is bound to other addresses. */
void member_refuse_address(struct secure *s);

/* Is a certificate that was good still good, and those that signed it? */
enum trust_verdict member_still_good(const struct secure *s, const struct cert_who *who,
				     const struct cert_who *issuer);

/* The part of member_recheck() that is about guests. */
void guests_recheck(struct secure *s);

/* A new session gets its keys and, to resume an older one, its ticket: 0 or -EIO. */
int member_session_init(struct env_session *session);

/* The session is over. */
void member_session_exit(struct env_session *session);

/* The handshake is done: is it somebody who may talk to us? 0, or -EACCES after an alert. */
int member_session_check(struct env_session *session);

/* The greeting came: does the certificate bear out what it claims? 0 or -EACCES. */
int member_session_claim(struct env_session *session, const struct env_peer *claimed);

/* Keep the session's ticket when there is one. */
void member_session_save(struct env_session *session);

/* Authorities or lists have changed, or time has passed: close what may not be open. */
void member_recheck(struct secure *s);

/* Forget all tickets. */
void member_forget_tickets(struct secure *s);

/* Begin to look at files and times every few seconds. */
void trust_start(struct secure *s);

/* An authority or a list is new: store it, enforce it, and tell all peers but @from. */
void trust_changed(struct secure *s, const struct env_session *from);

/* Send all authorities and lists on a session. */
int trust_send(struct env_session *session);

/* After the greeting: send the authorities to a peer that may have missed a rotation. */
int trust_introduce(struct env_session *session);

/* A message arrived in STEP_OUTDATED: 0, or a negative errno to end the session. */
int trust_catch_up(struct env_session *session, uint16_t type, struct bytes msg);

/* A message about trust arrived: 0, or -EBADMSG to end the session. */
int trust_recv(struct env_session *session, uint16_t type, struct bytes msg);

/* A PEER_JOIN arrived from somebody without a certificate: 0 or a negative errno. */
int join_recv(struct env_session *session, struct bytes msg);

/* The session is over: nobody waits for its claim. */
void join_session_exit(struct env_session *session);

/* The guard goes, and what waits for claims with it. */
void joins_destroy(struct member *m);

enum issued_kind { ISSUED_JOIN, ISSUED_RENEWAL };

/* Send a PEER_ISSUED with a certificate of this issuer, or with a refusal: 0 or a negative errno. */
int issued_send(struct env_session *session, gnutls_x509_crt_t crt, enum issued_kind kind);
int issued_send_message(struct env_session *session, struct wire_peer_issued *m);
int issued_send_refusal(struct env_session *session, int err, const char *why);

/* The other end has said which keys of datagrams it has (@digest, 0: none). */
int keys_meet(struct env_session *session, uint64_t digest);

/* A PEER_KEYS arrived: 0, or -EBADMSG to end the session. */
int keys_recv(struct env_session *session, struct bytes msg);

/* Time has passed: make, use and forget keys. */
void keys_tick(struct secure *s);

/* Somebody was revoked who knows the keys: replace them soon. */
void keys_replace(struct secure *s);

/* Count and log a refusal by a verdict. */
void trust_refuse(struct secure *s, enum trust_verdict verdict, const struct cert_who *who);

/* Send whole messages on an open session: 0 or a negative errno. */
int session_send(struct env_session *session, struct bytes msgs);

/* The functions behind env_guard_ops. */
int secure_dgram_seal(struct env_guard *guard, const struct env_peer *to, struct bytes msg,
		      struct buf *out);
int secure_dgram_open(struct env_guard *guard, struct bytes dgram, struct xos_id *from,
		      struct bytes *msg);
int secure_session_new(struct env_guard *guard, bool client, const struct env_peer *self,
		       const struct xos_addr *addr, const struct env_session_owner *owner,
		       struct env_session **out);
int secure_session_start(struct env_session *session);
int secure_session_feed(struct env_session *session, struct bytes in);
int secure_session_write(struct env_session *session, struct bytes msgs);
bool secure_session_needed(struct env_session *session);
void secure_session_close(struct env_session *session);
void secure_session_cut(struct env_session *session);
void secure_session_offload(struct env_session *session, struct io_link *link);
void secure_session_free(struct env_session *session);

#endif
