/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/identity.yaml
 * by scripts/gen.
 *
 * Requests of administrators to xosd about revocations, issuers and users, and the values
 * of users in the desired state. Each response ends with ctl-done.
 */
#ifndef _XOS_COMMON_WIRE_GENERATED_IDENTITY_H
#define _XOS_COMMON_WIRE_GENERATED_IDENTITY_H

#include <common/wire/wire.h>
#include <common/wire/generated/common.h>
#include <common/wire/generated/peer.h>

/* Identities in one request. */
#define WIRE_IDENTITY_IDS_MAX 256

/* Permissions of one user on virtual nodes. */
#define WIRE_IDENTITY_CALLS_MAX 64

#define WIRE_IDENTITY_USER_CALL_LEN_MAX	  128
#define WIRE_IDENTITY_USER_CALL_COUNT_MAX 64

/**
 * struct wire_identity_user - Value of the kind "user"
 * @call: Prefixes of the virtual nodes that the user may call (at most 128 bytes, at most
 *   64 elements)
 * @deleted: The user was deleted. Without rules of its own, the name has no permissions
 */
struct wire_identity_user {
	struct wire_bytes_list call;
	bool deleted;
};

extern const struct wire_set wire_identity_user_set;

#define WIRE_IDENTITY_CREDENTIAL_USER_LEN_MAX	  63
#define WIRE_IDENTITY_CREDENTIAL_PASSWORD_LEN_MAX 32

/**
 * struct wire_identity_credential - Value of the kind "credential", whose name is its
 *   identity
 * @user: The user that it authenticates (at most 63 bytes, UTF-8)
 * @password: SHA-256 of a password of 192 random bits (32 bytes)
 * @fingerprint: Of the certificate with this identity
 * @expires: When that certificate expires, in seconds since 1970
 * @uid: A Unix account on every machine
 * @has_password: is @password there?
 * @has_fingerprint: is @fingerprint there?
 * @has_expires: is @expires there?
 * @has_uid: is @uid there?
 */
struct wire_identity_credential {
	struct bytes user;
	struct bytes password;
	struct xos_id fingerprint;
	uint64_t expires;
	uint32_t uid;
	bool has_password;
	bool has_fingerprint;
	bool has_expires;
	bool has_uid;
};

extern const struct wire_set wire_identity_credential_set;

#define WIRE_IDENTITY_UPDATE_REVOKE_COUNT_MAX 256
#define WIRE_IDENTITY_UPDATE_MACHINE_LEN_MAX  63

/**
 * struct wire_identity_update - Make the given changes, if any
 * @seq: Number of the request
 * @reload: Read the credentials directory again
 * @revoke: Identities to revoke (at most 256 elements)
 * @invite: Digest of a token that issuers are to accept
 * @share: 1 if this machine may copy its issuer key to others, 0 if not
 * @machine: A machine to look up (at most 63 bytes, UTF-8)
 * @has_invite: is @invite there?
 * @has_share: is @share there?
 * @has_machine: is @machine there?
 */
struct wire_identity_update {
	uint32_t seq;
	bool reload;
	struct wire_id_list revoke;
	struct xos_id invite;
	uint8_t share;
	struct bytes machine;
	bool has_invite;
	bool has_share;
	bool has_machine;
};

extern const struct wire_set wire_identity_update_set;

#define WIRE_IDENTITY_STATUS_CREDENTIALS_LEN_MAX 512

/**
 * struct wire_identity_status - The node's view
 * @seq: Number of the request
 * @credentials: Its credentials directory; empty in insecure mode (at most 512 bytes)
 * @address: Its address
 * @shares: It holds an issuer key and may copy it
 * @issuer: Another running node that holds an issuer key
 * @stored: A version of the desired state that has all revocations known to the node
 * @redis: Its Redis listener with TLS
 * @https: Its HTTP listener with TLS
 * @node: A node of the requested machine that is not revoked, even if it was removed
 * @several: There is more than one such node
 * @has_issuer: is @issuer there?
 * @has_stored: is @stored there?
 * @has_redis: is @redis there?
 * @has_https: is @https there?
 * @has_node: is @node there?
 */
struct wire_identity_status {
	uint32_t seq;
	struct bytes credentials;
	struct xos_addr address;
	bool shares;
	struct xos_addr issuer;
	uint64_t stored;
	struct xos_addr redis;
	struct xos_addr https;
	struct xos_id node;
	bool several;
	bool has_issuer;
	bool has_stored;
	bool has_redis;
	bool has_https;
	bool has_node;
};

extern const struct wire_set wire_identity_status_set;

#define WIRE_IDENTITY_SIGN_NAME_LEN_MAX 63
#define WIRE_IDENTITY_SIGN_KEY_LEN_MAX	128

/**
 * struct wire_identity_sign - Request a client certificate
 * @seq: Number of the request
 * @name: The user (at most 63 bytes, UTF-8)
 * @key: SubjectPublicKeyInfo as DER (at most 128 bytes)
 * @days: Lifetime
 */
struct wire_identity_sign {
	uint32_t seq;
	struct bytes name;
	struct bytes key;
	uint16_t days;
};

extern const struct wire_set wire_identity_sign_set;

#define WIRE_IDENTITY_SIGNED_CHAIN_LEN_MAX 8192

/**
 * struct wire_identity_signed - A client certificate
 * @seq: Number of the request
 * @chain: The certificates of user and issuer as PEM (at most 8192 bytes)
 */
struct wire_identity_signed {
	uint32_t seq;
	struct bytes chain;
};

extern const struct wire_set wire_identity_signed_set;

/* A whole identity-update message is never longer. */
#define WIRE_IDENTITY_UPDATE_SIZE_MAX 5762

extern const struct wire_msg wire_identity_update_msg;

/**
 * wire_identity_update_encode() - append a whole message: Make the given changes, if any
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_identity_update_encode(const struct wire_identity_update *m, struct buf *out)
{
	return wire_encode(&wire_identity_update_msg, m, out);
}

/**
 * wire_identity_update_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_identity_update_decode(struct bytes in, struct wire_identity_update *m)
{
	return wire_decode(&wire_identity_update_msg, in, m);
}

/**
 * wire_identity_update_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_identity_update_body_decode(const struct wire_header *h,
						   struct wire_identity_update *m)
{
	return wire_body_decode(&wire_identity_update_msg, h, m);
}

/* A whole identity-status message is never longer. */
#define WIRE_IDENTITY_STATUS_SIZE_MAX 688

extern const struct wire_msg wire_identity_status_msg;

/**
 * wire_identity_status_encode() - append a whole message: The node's view
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_identity_status_encode(const struct wire_identity_status *m, struct buf *out)
{
	return wire_encode(&wire_identity_status_msg, m, out);
}

/**
 * wire_identity_status_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_identity_status_decode(struct bytes in, struct wire_identity_status *m)
{
	return wire_decode(&wire_identity_status_msg, in, m);
}

/**
 * wire_identity_status_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_identity_status_body_decode(const struct wire_header *h,
						   struct wire_identity_status *m)
{
	return wire_body_decode(&wire_identity_status_msg, h, m);
}

/* A whole identity-sign message is never longer. */
#define WIRE_IDENTITY_SIGN_SIZE_MAX 237

extern const struct wire_msg wire_identity_sign_msg;

/**
 * wire_identity_sign_encode() - append a whole message: Request a client certificate
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_identity_sign_encode(const struct wire_identity_sign *m, struct buf *out)
{
	return wire_encode(&wire_identity_sign_msg, m, out);
}

/**
 * wire_identity_sign_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_identity_sign_decode(struct bytes in, struct wire_identity_sign *m)
{
	return wire_decode(&wire_identity_sign_msg, in, m);
}

/**
 * wire_identity_sign_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_identity_sign_body_decode(const struct wire_header *h,
						 struct wire_identity_sign *m)
{
	return wire_body_decode(&wire_identity_sign_msg, h, m);
}

/* A whole identity-signed message is never longer. */
#define WIRE_IDENTITY_SIGNED_SIZE_MAX 8224

extern const struct wire_msg wire_identity_signed_msg;

/**
 * wire_identity_signed_encode() - append a whole message: A client certificate
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_identity_signed_encode(const struct wire_identity_signed *m, struct buf *out)
{
	return wire_encode(&wire_identity_signed_msg, m, out);
}

/**
 * wire_identity_signed_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_identity_signed_decode(struct bytes in, struct wire_identity_signed *m)
{
	return wire_decode(&wire_identity_signed_msg, in, m);
}

/**
 * wire_identity_signed_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_identity_signed_body_decode(const struct wire_header *h,
						   struct wire_identity_signed *m)
{
	return wire_body_decode(&wire_identity_signed_msg, h, m);
}

#endif
