/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The state behind grid.h, and its entry points for the rest of the guard. */
#ifndef _XOS_SECURE_GRID_IMPL_H
#define _XOS_SECURE_GRID_IMPL_H

#include <common/secure/grid/grid.h>

/**
 * struct records_state - owned by spread.c
 * @set: the records
 * @sent: their number when they were last sent
 * @saved: their number in the file
 * @reserved: revocations that are in the file or in the reserved space
 * @attempted: revocations in the last save that has ended
 * @saving: a save is in progress
 * @has_reserve: that space exists
 * @enforced: revocations when connections were last checked
 * @save_error: of the last attempt to save
 * @stamp: of the file when it was last read
 * @revoked: from secure_on_revocation()
 */
struct records_state {
	struct records set;
	uint32_t sent;
	uint32_t saved;
	uint32_t reserved;
	uint32_t attempted;
	bool saving;
	bool has_reserve;
	uint32_t enforced;
	int save_error;
	uint64_t stamp;
	struct env_timer *revoked;
};

/*
 * Owned by holder.c. @changes: of the issuer's files, in progress. @send_at: earliest time to send the key
 * after a failure, in seconds of uptime.
 */
struct holder_state {
	bool enabled;
	struct secure_holding config;
	enum issuer_sharing sharing;
	uint32_t changes;
	int64_t send_at;
};

/* Owned by user.c. @key is a digest; @chain is on the heap, or NULL until the response. */
struct signed_users {
	struct signed_user {
		struct xos_id key;
		int64_t ask_at;
		char *chain;
	} v[SECURE_SIGNED_MAX];
	uint32_t next;
};

/**
 * struct grid_peer - per stream
 * @theirs: what the peer has announced
 * @ours: what was announced to it
 * @offer_at: earliest time to send the issuer key again, in seconds of uptime
 */
struct grid_peer {
	struct wire_peer_issuer theirs;
	struct wire_peer_issuer ours;
	int64_t offer_at;
};

/* spread.c */
void grid_start(struct secure *s);
void grid_exit(struct secure *s);
/* Record the entries of the revocation lists, which a later list then cannot withdraw. */
void grid_keep_revocations(struct secure *s);
/* Record a certificate that the issuer on this machine has signed. */
void grid_enrol(struct secure *s, gnutls_x509_crt_t crt);
void grid_hello_fill(struct env_session *session, struct wire_peer_hello *hello);
bool grid_session_ready(const struct env_session *session);

/* These return 0, or a negative errno that ends the session. */
int grid_hello_recv(struct env_session *session, const struct wire_peer_hello *hello);
int grid_recv(struct env_session *session, uint16_t type, struct bytes msg);
int grid_send(struct env_session *session, const struct wire_msg *type, const void *m);
int holder_announcement_recv(struct env_session *session, struct bytes msg);
int holder_key_recv(struct env_session *session, struct bytes msg);
int user_request_recv(struct env_session *session, struct bytes msg);
int user_issued_recv(struct secure *s, struct bytes msg);

/* holder.c */
struct wire_peer_issuer holder_announcement(const struct secure *s);
void holder_peer_set(struct env_session *session, const struct wire_peer_issuer *m);
/* Announce a changed issuer, and send its key to the recorded holders that lack it. */
void holder_sync(struct secure *s);

#endif
