/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What a grid does without its authority: it revokes, copies its issuer key, and signs users.
 * All of it uses the streams between agents and no quorum, because a node needs it before it can
 * reach the store. Except where noted, the functions require a guard with certificates.
 */
#ifndef _XOS_SECURE_GRID_H
#define _XOS_SECURE_GRID_H

#include <common/secure/file_batch.h>
#include <common/secure/grid/records.h>
#include <common/secure/secure.h>

/* Certificates of users that have been signed for this node and wait to be fetched. */
#define SECURE_SIGNED_MAX 16

/* NULL in insecure mode. One of the next two functions must follow any addition. */
struct records *secure_records(struct secure *s);

/*
 * Enforce, save and send the added records. Return: 0 if all revocations are durable, -EINPROGRESS while
 * they are being saved, or the negative errno of the last attempt.
 */
[[nodiscard]] int secure_records_commit(struct secure *s);

/* The same for a caller that reports success to no one. A failed save is logged and repeated. */
void secure_records_changed(struct secure *s);

/* Set @timer to fire at once after each new revocation. Does nothing in insecure mode. */
void secure_on_revocation(struct secure *s, struct env_timer *timer);

/**
 * struct secure_holding - how an agent takes part in keeping the issuer key; xosd only
 * @accepts: this machine may be given the key
 * @peer_changed: set to fire at once when a peer connects or gets a key; may be NULL
 */
struct secure_holding {
	bool accepts;
	struct env_timer *peer_changed;
};

/* Record the issuer on this machine, and send and accept issuer keys from now on. */
void secure_hold_issuer(struct secure *s, const struct secure_holding *config);

/* Does this machine hold a usable issuer key? And may it copy that key? */
bool secure_is_issuer(const struct secure *s);
bool secure_shares_issuer(const struct secure *s);

/* Durably allow or forbid copies. @done may be NULL. */
void secure_share_issuer(struct secure *s, bool share, file_batch_fn done, void *ctx);

/* Delete the key, and accept none until the next start. */
void secure_drop_issuer(struct secure *s, file_batch_fn done, void *ctx);

/* A peer with an open stream. @issuer: it has an issuer key. @accepts: it would take one. */
struct secure_peer {
	struct xos_id id;
	bool issuer;
	bool accepts;
};

void secure_peers_visit(const struct secure *s,
			void (*visit)(void *ctx, const struct secure_peer *peer), void *ctx);

/* Replace the nodes to ask when there is no stream to an issuer; at most SECURE_SEEDS_MAX. */
void secure_set_seeds(struct secure *s, const struct xos_addr *seeds, uint32_t n);

/*
 * Get a client certificate from the issuer on this or another machine. Return: the chain as PEM,
 * valid until the next call; empty if the call is to be repeated shortly.
 */
struct bytes secure_sign_user(struct secure *s, const struct wire_peer_user_request *request);

#endif
