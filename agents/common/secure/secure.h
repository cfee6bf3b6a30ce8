/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Authentication of everything between agents: the guard that stands between
 * the sockets of env_uv.h and the cores. Peers prove that they are nodes of the
 * virtual organisation by their certificates (cert.h); nothing above this interface
 * knows how they do it.
 *
 * In insecure mode, for tests, they prove only that they have a group key.
 *
 * Datagrams: an envelope around one message, all big-endian
 *	 0 u32 magic "XOSD"    6 u16 key id	16 sender[16]	last 16 bytes:
 *	 4 u8 version 1	       8 u64 counter	32 message	authentication code
 *	 5 u8 kind
 * The code covers all before it. Questions that change nothing, and their answers, are
 * sealed with a key of all members (keyring.h): lookups, which the kernel answers, with
 * HMAC-SHA256, truncated, in clear (kind 0; in insecure mode all datagrams, with a
 * key of HKDF, "xos datagram v1"); others encrypted with AES-128-GCM (kind 3) or
 * ChaCha20-Poly1305 (kind 2), as the sender likes (senders.h). Everything else is encrypted
 * with a key of the two peers (kind 1, pair.h). Of the former a sender counts up from its wall
 * clock at start, so that a restart does not look like a replay. Replays are refused within the memory of the
 * receiver (replay.h), which it has of each sender and key: who gets it wrong, by a clock that was
 * set back or because a member forges another's name, is heard again with the next key. One that
 * just started takes the first datagram of each sender.
 * Messages of the lookup family are outside of the window: the kernel answers
 * them with counters of its own, and they carry a query number.
 *
 * Streams: mutual TLS 1.3, Ed25519 certificates, ephemeral ECDHE, ALPN "xos/1", no
 * other version; sessions are resumed with tickets, and a resumed one is checked as
 * a new one is. In insecure mode an external PSK (HKDF, "xos stream v1";
 * identity: the grid's name). The first message each way is PEER_HELLO, whose
 * identity must be the certificate's. Authorities and revocation lists spread on
 * streams (PEER_AUTHORITY, PEER_REVOKED), which the guard keeps for itself. An issuer
 * (issuer.h) also takes streams without a certificate, ALPN "xos-join/1": one PEER_JOIN
 * with a token, one answer, the end.
 */
#ifndef _XOS_SECURE_SECURE_H
#define _XOS_SECURE_SECURE_H

#include <stdint.h>

#include <common/base/counter.h>
#include <common/env/env.h>
#include <common/env/guard.h>
#include <common/secure/pki/credentials.h>
#include <common/secure/key.h>

#define SECURE_GRID_MAX	   64
#define SECURE_PROGRAM_MAX 64

#define SECURE_DGRAM_HDR 32
#define SECURE_DGRAM_MAC 16

#define SECURE_SEEDS_MAX  16
#define SECURE_NOTICE_MAX 512
#define SECURE_NAMES_MAX  1024
#define SECURE_OPTION_MAX 256

struct secure;

/**
 * struct secure_renewal_config - how certificates are renewed (renewal/renewal.h)
 * @node_days: on an issuer, lifetime of the node certificates that it signs; 0: this and
 *	@grace_days have their defaults
 * @grace_days: on an issuer, the grace period of expired node certificates (renewal/grace.h)
 * @keeps_remaining: @node_days is not the grid's setting, so a renewal must not shorten a
 *	certificate to it
 * @seeds: nodes to ask when there is no stream to an issuer
 * @seeds_n: how many
 */
struct secure_renewal_config {
	uint32_t node_days;
	uint32_t grace_days;
	bool keeps_remaining;
	struct xos_addr seeds[SECURE_SEEDS_MAX];
	uint32_t seeds_n;
};

/**
 * struct secure_config - who this agent is, and its secrets
 * @credentials: of this agent, role node; they belong to the guard from now on, whatever
 *	the result. NULL: insecure mode
 * @key: group key of insecure mode; may be wiped after secure_create()
 * @id: identity of this agent; with credentials theirs
 * @grid: name of the grid
 * @program: name and version of the program, told to peers
 * @peers: names of the nodes that may be peers, separated by blanks; NULL or empty: all of the
 *	virtual organisation. Names are in certificates only
 * @senders_max: senders of datagrams remembered against replay, for each key; 0: 4096
 * @renewal: renewal of certificates
 * @machine: name of the machine, told to peers; NULL: none
 * @counter_min: above the counter of every datagram that this agent has sent before
 */
struct secure_config {
	struct credentials *credentials;
	const struct secure_key *key;
	struct xos_id id;
	const char *grid;
	const char *program;
	const char *peers;
	uint32_t senders_max;
	struct secure_renewal_config renewal;
	const char *machine;
	uint64_t counter_min;
};

/* Each refusal has a counter. */
#define SECURE_COUNTERS(X)                                                                        \
	X(dgram_sealed, "secure_dgram_sealed", "Datagrams protected for sending.");               \
	X(dgram_opened, "secure_dgram_opened", "Datagrams authenticated and accepted.");          \
	X(dgram_malformed, "secure_dgram_malformed",                                              \
	  "Datagrams refused because of their length, magic number or version.");                 \
	X(dgram_key_id, "secure_dgram_key_id",                                                    \
	  "Datagrams refused because they used an unknown key.");                                 \
	X(dgram_mac, "secure_dgram_mac",                                                          \
	  "Datagrams refused because their authentication code was wrong.");                      \
	X(dgram_self, "secure_dgram_self",                                                        \
	  "Datagrams refused because they were this agent's own, reflected.");                    \
	X(dgram_replay, "secure_dgram_replay",                                                    \
	  "Datagrams refused as duplicates or as older than the replay window.");                 \
	X(dgram_weak, "secure_dgram_weak",                                                        \
	  "Datagrams refused because they lacked the pairwise key or the encryption that their "  \
	  "type requires.");                                                                      \
	X(dgram_evicted, "secure_dgram_evicted",                                                  \
	  "Senders evicted from the replay table because it was full.");                          \
	X(stream_opened, "secure_stream_opened", "Streams authenticated.");                       \
	X(stream_resumed, "secure_stream_resumed",                                                \
	  "Streams authenticated by TLS session resumption.");                                    \
	X(stream_auth, "secure_stream_auth",                                                      \
	  "Peer handshakes refused because of a wrong key, grid or TLS version.");                \
	X(stream_malformed, "secure_stream_malformed",                                            \
	  "Peer certificates refused because they were not those of a virtual organisation.");    \
	X(stream_authority, "secure_stream_authority",                                            \
	  "Peer certificates refused because no trusted authority signed them.");                 \
	X(stream_not_yet, "secure_stream_not_yet",                                                \
	  "Peer certificates refused because they were not valid yet.");                          \
	X(stream_expired, "secure_stream_expired",                                                \
	  "Peer certificates refused because they had expired.");                                 \
	X(stream_revoked, "secure_stream_revoked",                                                \
	  "Peer certificates refused because they were revoked.");                                \
	X(stream_vo, "secure_stream_vo",                                                          \
	  "Peer certificates refused because they belong to another virtual organisation.");      \
	X(stream_rebuild, "secure_stream_rebuild",                                                \
	  "Streams refused because one of the two grids was rebuilt from a backup.");             \
	X(stream_role, "secure_stream_role",                                                      \
	  "Peer certificates refused because the role was not node, or their issuer may not "     \
	  "grant it.");                                                                           \
	X(stream_peer, "secure_stream_peer",                                                      \
	  "Streams refused because the node is not in the list of peers.");                       \
	X(release_refused, "secure_release_refused",                                              \
	  "Streams and datagrams refused because the peer's release is too old.");                \
	X(release_evicted, "secure_release_evicted",                                              \
	  "Peers of a release that is too old that were evicted from the full list of such "      \
	  "peers.");                                                                              \
	X(stream_name, "secure_stream_name",                                                      \
	  "Peer certificates refused because their identity or address did not match.");          \
	X(stream_closed, "secure_stream_closed",                                                  \
	  "Open streams closed because a certificate was revoked or had expired.");               \
	X(guest_opened, "secure_guest_opened", "TLS client sessions established.");               \
	X(guest_refused, "secure_guest_refused",                                                  \
	  "TLS client sessions that failed in the handshake or violated the protocol.");          \
	X(guest_closed, "secure_guest_closed",                                                    \
	  "TLS client sessions closed because the certificate was revoked or had expired.");      \
	X(trust_taken, "secure_trust_taken",                                                      \
	  "Authorities and revocation lists accepted from peers.");                               \
	X(trust_refused, "secure_trust_refused",                                                  \
	  "Authorities and revocation lists from peers that were refused as invalid.");           \
	X(trust_stale, "secure_trust_stale",                                                      \
	  "Certificate checks that found the newest revocation list out of date.");               \
	X(records_full, "secure_records_full",                                                    \
	  "Revocations and other trust records that were refused because their table was full."); \
	X(joins, "secure_joins", "Certificates issued in exchange for a token.");                 \
	X(join_refused, "secure_join_refused", "Join tokens refused.");                           \
	X(renewals, "secure_renewals", "Certificates renewed for other members.");                \
	X(renew_refused, "secure_renew_refused",                                                  \
	  "Requests to renew a certificate that were refused.");                                  \
	X(renewed, "secure_renewed", "Renewed certificates that this agent received.");           \
	X(keys_made, "secure_keys_made", "Datagram keys generated by this agent.");               \
	X(keys_taken, "secure_keys_taken",                                                        \
	  "Messages from peers that contained new datagram keys.");                               \
	X(keys_refused, "secure_keys_refused",                                                    \
	  "Datagram keys from peers that were refused as invalid.");                              \
	X(reloads, "secure_reloads", "Reloads of the credentials.");                              \
	X(reload_failed, "secure_reload_failed",                                                  \
	  "Reloads of the credentials that failed; the previous credentials stay in use.");       \
	X(stream_hello, "secure_stream_hello",                                                    \
	  "Streams closed because the greeting was missing, malformed or repeated.");             \
	X(stream_self, "secure_stream_self",                                                      \
	  "Streams refused because they were this agent's own, reflected.");                      \
	X(stream_record, "secure_stream_record",                                                  \
	  "Streams closed because a TLS record was invalid or failed authentication.");           \
	X(stream_frame, "secure_stream_frame",                                                    \
	  "Streams closed because of an invalid message frame.");                                 \
	X(stream_cut, "secure_stream_cut", "Streams that ended without a TLS close notification.")

struct secure_counters {
	SECURE_COUNTERS(COUNTER_FIELD);
};

/**
 * secure_create() - derive the keys, ready to guard
 * @env: for clock, randomness and log; must outlive the result
 * @config: copied
 * @out: result
 *
 * Return: 0, -EINVAL for a name that is empty or too long, -ENOMEM, -EIO.
 */
int secure_create(struct env *env, const struct secure_config *config, struct secure **out);

/**
 * secure_stop() - cancel timers, while there is an environment still
 * @s: object; NULL is ignored
 */
void secure_stop(struct secure *s);

/**
 * secure_destroy() - wipe the keys and free; after all sessions are gone, and after
 *	secure_stop(): the environment may be gone, too
 * @s: object; NULL is ignored
 */
void secure_destroy(struct secure *s);

/**
 * secure_guard() - the interface that env_uv_listen() gets
 * @s: object
 *
 * Return: the guard, as long as @s.
 */
struct env_guard *secure_guard(struct secure *s);

/**
 * secure_reload() - read the credentials again, at once; the guard looks itself every few
 *	seconds whether their files have changed
 * @s: object
 *
 * Streams go on. What cannot be used is reported in the log and changes nothing.
 */
void secure_reload(struct secure *s);

/**
 * secure_who() - what this agent's certificate says
 * @s: object
 *
 * Return: that, NULL in insecure mode.
 */
const struct cert_who *secure_who(const struct secure *s);

/**
 * struct secure_server_config - the certificate of the client ports (server/server.h)
 * @certificate: file of the administrator's own chain; empty if there is none
 * @key: file of its private key; empty if it is in @certificate
 * @names: host names and addresses, separated by spaces, to request a server certificate for;
 *	empty in an agent that uses the one which xosd requests
 * @in_use: the agent has a client port with TLS
 */
struct secure_server_config {
	char certificate[SECURE_OPTION_MAX];
	char key[SECURE_OPTION_MAX];
	char names[SECURE_NAMES_MAX];
	bool in_use;
};

/**
 * secure_serve() - configure the certificate of the client ports
 * @s: object; nothing is done in insecure mode
 * @config: copied
 * @reason: SECURE_REASON_MAX bytes for what is wrong
 *
 * Return: 0, or a negative errno if the administrator's certificate cannot be used.
 */
int secure_serve(struct secure *s, const struct secure_server_config *config, char *reason);

/* Would secure_serve() accept this configuration? Returns as it does. */
int secure_server_check(const struct secure_server_config *config, char *reason);

/**
 * struct secure_notice - something about a certificate that needs an administrator
 * @critical: peers no longer accept this agent
 * @text: what is wrong and what to do; empty if nothing is
 */
struct secure_notice {
	bool critical;
	char text[SECURE_NOTICE_MAX];
};

/**
 * struct secure_expiry - the state of the certificates that an agent depends on
 * @until: earliest expiry of its certificate, its issuer, the issuer on its machine and their
 *	authorities, seconds since 1970; 0 in insecure mode
 * @node: about its own chain
 * @issuer: about the issuer on its machine
 * @user: about a client that has connected
 * @server: about the certificate of the client ports
 */
struct secure_expiry {
	int64_t until;
	struct secure_notice node;
	struct secure_notice issuer;
	struct secure_notice user;
	struct secure_notice server;
};

/**
 * secure_expiry() - report what expires soon or has expired
 * @s: object
 * @out: result
 */
void secure_expiry(const struct secure *s, struct secure_expiry *out);

/**
 * struct secure_dgram_key - a key of datagrams that proves membership
 * @id: its number in the envelope
 * @key: the key
 */
struct secure_dgram_key {
	uint16_t id;
	struct secure_key key;
};

/* A member has so many at most. */
#define SECURE_DGRAM_KEYS_MAX 4

/**
 * secure_dgram_keys() - the keys that prove membership, for the kernel's responder
 * @s: object
 * @keys: SECURE_DGRAM_KEYS_MAX of them; the caller wipes them
 *
 * Return: how many there are.
 */
uint32_t secure_dgram_keys(const struct secure *s, struct secure_dgram_key *keys);

/**
 * secure_on_keys() - say who wants to know when these keys change
 * @s: object
 * @keys_changed: called from the event loop
 * @ctx: its argument
 */
void secure_on_keys(struct secure *s, void (*keys_changed)(void *ctx), void *ctx);

struct secure_claim;

/**
 * typedef secure_claim_fn - use a token up in the whole grid
 * @ctx: argument given with the function
 * @claim: to be given to secure_claimed() once, now or later, unless the guard is destroyed
 *	before
 * @token: number of the token
 */
typedef void (*secure_claim_fn)(void *ctx, struct secure_claim *claim, const struct xos_id *token);

/**
 * secure_on_claim() - ask somebody before this issuer redeems a token
 * @s: object
 * @fn: who is asked; without one the issuer's own notes are all that counts
 * @ctx: its argument
 */
void secure_on_claim(struct secure *s, secure_claim_fn fn, void *ctx);

/**
 * secure_claimed() - the answer of a secure_claim_fn
 * @claim: claim; gone afterwards
 * @status: 0: nobody has used the token before, and nobody can from now on; -EEXIST:
 *	somebody has; -EAGAIN: the grid has no memory yet, the issuer's notes have to do;
 *	another negative errno: it could not be found out
 */
void secure_claimed(struct secure_claim *claim, int status);

/**
 * secure_counters() - counters
 * @s: object
 *
 * Return: the counters, as long as @s.
 */
const struct secure_counters *secure_counters(const struct secure *s);

/**
 * secure_counter() - counter of the next datagram that is sealed with a key of all members
 * @s: guard
 *
 * Return: the counter; it starts at the wall clock in nanoseconds, or at @counter_min.
 */
uint64_t secure_counter(const struct secure *s);

/**
 * typedef secure_twin_fn - a stream was refused: its other end runs this program with this identity
 * @ctx: argument of secure_on_twin()
 * @addr: where the other end listens; not where this agent does
 * @machine: its machine; may be empty
 * @outgoing: this agent opened the stream
 */
typedef void (*secure_twin_fn)(void *ctx, const struct xos_addr *addr, const char *machine,
			       bool outgoing);

/**
 * secure_on_twin() - be notified of other processes with this agent's identity
 * @s: guard
 * @twin: called from inside the guard
 * @ctx: its argument
 */
void secure_on_twin(struct secure *s, secure_twin_fn twin, void *ctx);

#endif
