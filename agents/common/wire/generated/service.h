/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/service.yaml
 * by scripts/gen.
 *
 * What a server program (through libxos) and the agent handoffd of its machine say to
 * each other over a UNIX socket of type SOCK_SEQPACKET. Descriptors travel beside the
 * messages (SCM_RIGHTS). A connection that neither side may use at the moment is parked -
 * both hold its descriptor, so that it survives the end of either.
 */
#ifndef _XOS_COMMON_WIRE_GENERATED_SERVICE_H
#define _XOS_COMMON_WIRE_GENERATED_SERVICE_H

#include <common/wire/wire.h>
#include <common/wire/generated/common.h>
#include <common/wire/generated/dserver.h>

/* Bytes of a connection that are copied, each way, and both together. */
#define WIRE_SVC_BYTES_MAX 98304

/* Longest state of the application in a copy, in bytes. */
#define WIRE_SVC_STATE_MAX 4096

#define WIRE_SVC_LISTEN_NAME_LEN_MAX 64

/**
 * struct wire_svc_listen - Program to agent
 * @server: Address and port it listens on
 * @name: Name of the program (at most 64 bytes, UTF-8)
 * @rescues: It can go on with connections of a member that died
 * @exclusive: The state of a connection must never be continued twice
 * @has_name: is @name there?
 */
struct wire_svc_listen {
	struct xos_addr server;
	struct bytes name;
	bool rescues;
	bool exclusive;
	bool has_name;
};

extern const struct wire_set wire_svc_listen_set;

#define WIRE_SVC_WELCOME_MEMBER_LEN_MAX 64

/**
 * struct wire_svc_welcome - Agent to program
 * @error: 0, or a positive errno
 * @member: Name of the node in the group (at most 64 bytes, UTF-8)
 * @has_member: is @member there?
 */
struct wire_svc_welcome {
	uint32_t error;
	struct bytes member;
	bool has_member;
};

extern const struct wire_set wire_svc_welcome_set;

/**
 * struct wire_svc_release - Agent to program
 * @tx: The move
 * @client: Address and port of the client end
 * @peer: Agent that the connection goes to; kept while the connection is parked
 */
struct wire_svc_release {
	struct xos_id tx;
	struct xos_addr client;
	struct xos_addr peer;
};

extern const struct wire_set wire_svc_release_set;

#define WIRE_SVC_RELEASED_APP_LEN_MAX 65536

/**
 * struct wire_svc_released - Program to agent
 * @tx: The move
 * @error: 0, or a positive errno
 * @app: State of the application (at most 65536 bytes)
 * @term: As in svc-copy
 * @has_app: is @app there?
 * @has_term: is @term there?
 */
struct wire_svc_released {
	struct xos_id tx;
	uint32_t error;
	struct bytes app;
	uint32_t term;
	bool has_app;
	bool has_term;
};

extern const struct wire_set wire_svc_released_set;

#define WIRE_SVC_PARK_APP_LEN_MAX 65536

/**
 * struct wire_svc_park - Agent to program, with a descriptor
 * @tx: The move
 * @client: Address and port of the client end
 * @peer: Agent that the connection comes from
 * @app: State of the application (at most 65536 bytes)
 * @rescued: Its member died; this is what was copied
 * @missing: Bytes of the client that are lost; it will not send them again
 * @committed: The move was decided before a restart, so the program cannot refuse it
 * @has_app: is @app there?
 * @has_missing: is @missing there?
 */
struct wire_svc_park {
	struct xos_id tx;
	struct xos_addr client;
	struct xos_addr peer;
	struct bytes app;
	bool rescued;
	uint32_t missing;
	bool committed;
	bool has_app;
	bool has_missing;
};

extern const struct wire_set wire_svc_park_set;

/**
 * struct wire_svc_parked - Program to agent
 * @tx: The move
 * @error: 0, or a positive errno
 */
struct wire_svc_parked {
	struct xos_id tx;
	uint32_t error;
};

extern const struct wire_set wire_svc_parked_set;

/**
 * struct wire_svc_go - Agent to program
 * @tx: The move
 * @term: Of a connection that arrived, as in svc-copied
 * @has_term: is @term there?
 */
struct wire_svc_go {
	struct xos_id tx;
	uint32_t term;
	bool has_term;
};

extern const struct wire_set wire_svc_go_set;

/**
 * struct wire_svc_drop - Agent to program
 * @tx: The move
 */
struct wire_svc_drop {
	struct xos_id tx;
};

extern const struct wire_set wire_svc_drop_set;

#define WIRE_SVC_REOFFER_APP_LEN_MAX 65536

/**
 * struct wire_svc_reoffer - Program to agent, with the descriptor, after svc-listen on a
 *   new socket - a connection that was parked when the agent went away
 * @tx: The move
 * @client: Address and port of the client end
 * @peer: Agent that it goes to or comes from
 * @arriving: It was parked by svc-park
 * @app: State of the application (at most 65536 bytes)
 * @has_app: is @app there?
 */
struct wire_svc_reoffer {
	struct xos_id tx;
	struct xos_addr client;
	struct xos_addr peer;
	bool arriving;
	struct bytes app;
	bool has_app;
};

extern const struct wire_set wire_svc_reoffer_set;

#define WIRE_SVC_COPY_IN_LEN_MAX  98304
#define WIRE_SVC_COPY_OUT_LEN_MAX 98304
#define WIRE_SVC_COPY_APP_LEN_MAX 4096

/**
 * struct wire_svc_copy - Program to agent, with the descriptor
 * @client: Address and port of the client end
 * @number: Of this copy
 * @in: Bytes that were read and are to be read again there (at most 98304 bytes)
 * @out: Bytes that are written next (at most 98304 bytes)
 * @app: State of the application (at most 4096 bytes)
 * @keeper: As svc-copied said last. The agent may have been restarted since
 * @term: As svc-copied said last
 * @next_epoch: As svc-copied said last
 * @version: From the last svc-copied
 * @authority: From the last svc-copied
 * @has_in: is @in there?
 * @has_out: is @out there?
 * @has_app: is @app there?
 * @has_keeper: is @keeper there?
 * @has_term: is @term there?
 * @has_next_epoch: is @next_epoch there?
 * @has_version: is @version there?
 * @has_authority: is @authority there?
 */
struct wire_svc_copy {
	struct xos_addr client;
	uint64_t number;
	struct bytes in;
	struct bytes out;
	struct bytes app;
	uint32_t keeper;
	uint32_t term;
	uint32_t next_epoch;
	uint64_t version;
	uint64_t authority;
	bool has_in;
	bool has_out;
	bool has_app;
	bool has_keeper;
	bool has_term;
	bool has_next_epoch;
	bool has_version;
	bool has_authority;
};

extern const struct wire_set wire_svc_copy_set;

/**
 * struct wire_svc_copied - Agent to program
 * @client: Address and port of the client end
 * @number: Of the copy
 * @error: Positive errno
 * @keeper: Number of the member that has it. To an exclusive program, also with an error:
 *   the assigned backup, or 0
 * @term: As in ds-copy
 * @next_epoch: One more than the epoch in which the copy was made
 * @version: To an exclusive program: as in ds-copy
 * @authority: To an exclusive program: as in ds-copy
 * @has_error: is @error there?
 * @has_keeper: is @keeper there?
 * @has_term: is @term there?
 * @has_next_epoch: is @next_epoch there?
 * @has_version: is @version there?
 * @has_authority: is @authority there?
 */
struct wire_svc_copied {
	struct xos_addr client;
	uint64_t number;
	uint32_t error;
	uint32_t keeper;
	uint32_t term;
	uint32_t next_epoch;
	uint64_t version;
	uint64_t authority;
	bool has_error;
	bool has_keeper;
	bool has_term;
	bool has_next_epoch;
	bool has_version;
	bool has_authority;
};

extern const struct wire_set wire_svc_copied_set;

/**
 * struct wire_svc_uncopy - Program to agent
 * @client: Address and port of the client end
 */
struct wire_svc_uncopy {
	struct xos_addr client;
};

extern const struct wire_set wire_svc_uncopy_set;

#define WIRE_SVC_TLS_RX_SECRET_LEN_MAX 48
#define WIRE_SVC_TLS_TX_SECRET_LEN_MAX 48

/**
 * struct wire_svc_tls - Not sent on this socket - a TLS 1.3 connection after its
 *   handshake, as part of a program's state
 * @cipher: AEAD algorithm, as GnuTLS numbers it
 * @rx_secret: Traffic secret of the client; its length selects the hash (at most 48
 *   bytes)
 * @rx_seq: Number of the client's next record
 * @tx_secret: Traffic secret of the server (at most 48 bytes)
 * @tx_seq: Number of the server's next record
 * @send_max: Longest record that the client accepts (1 to 16384)
 * @update_due: The client has requested a KeyUpdate
 * @clear: The input begins with this many bytes that are already decrypted
 * @has_clear: is @clear there?
 */
struct wire_svc_tls {
	uint32_t cipher;
	struct bytes rx_secret;
	uint64_t rx_seq;
	struct bytes tx_secret;
	uint64_t tx_seq;
	uint32_t send_max;
	bool update_due;
	uint32_t clear;
	bool has_clear;
};

extern const struct wire_set wire_svc_tls_set;

#define WIRE_SVC_GUEST_TLS_LEN_MAX	   4096
#define WIRE_SVC_GUEST_CERTIFICATE_LEN_MAX 4096
#define WIRE_SVC_GUEST_ISSUER_LEN_MAX	   4096

/**
 * struct wire_svc_guest - Not sent on this socket - a TLS client of an agent
 * @tls: An encoded svc-tls (at most 4096 bytes)
 * @certificate: The client's certificate, DER (at most 4096 bytes)
 * @issuer: The certificate of its issuer, DER (at most 4096 bytes)
 * @has_certificate: is @certificate there?
 * @has_issuer: is @issuer there?
 */
struct wire_svc_guest {
	struct bytes tls;
	struct bytes certificate;
	struct bytes issuer;
	bool has_certificate;
	bool has_issuer;
};

extern const struct wire_set wire_svc_guest_set;

#define WIRE_SVC_FRONT_TLS_LEN_MAX     65536
#define WIRE_SVC_FRONT_IN_LEN_MAX      65536
#define WIRE_SVC_FRONT_OUT_LEN_MAX     65536
#define WIRE_SVC_FRONT_REQUEST_LEN_MAX 65536
#define WIRE_SVC_FRONT_ETAG_LEN_MAX    256

/**
 * struct wire_svc_front - Not sent on this socket - the state of a connection of frontd
 * @tls: An encoded svc-guest (at most 65536 bytes)
 * @in: Input that was read and decrypted, and not forwarded (at most 65536 bytes)
 * @out: Output that was encrypted, and not sent (at most 65536 bytes)
 * @request: During a download - the head of its request (at most 65536 bytes)
 * @etag: Its strong validator (at most 256 bytes)
 * @offset: Position of its next byte in the resource
 * @left: Bytes that the client is still to get
 * @last: The connection closes after the download
 * @has_tls: is @tls there?
 * @has_request: is @request there?
 * @has_etag: is @etag there?
 * @has_offset: is @offset there?
 * @has_left: is @left there?
 */
struct wire_svc_front {
	struct bytes tls;
	struct bytes in;
	struct bytes out;
	struct bytes request;
	struct bytes etag;
	uint64_t offset;
	uint64_t left;
	bool last;
	bool has_tls;
	bool has_request;
	bool has_etag;
	bool has_offset;
	bool has_left;
};

extern const struct wire_set wire_svc_front_set;

/**
 * struct wire_svc_drain - Program to agent
 * @unused: the set has no attribute
 */
struct wire_svc_drain {
	uint8_t unused;
};

extern const struct wire_set wire_svc_drain_set;

/**
 * struct wire_svc_draining - Agent to program
 * @error: 0: new clients go elsewhere. EINPROGRESS: not yet. EHOSTDOWN: no other member
 *   can take them
 */
struct wire_svc_draining {
	uint32_t error;
};

extern const struct wire_set wire_svc_draining_set;

/* A whole svc-listen message is never longer. */
#define WIRE_SVC_LISTEN_SIZE_MAX 122

extern const struct wire_msg wire_svc_listen_msg;

/**
 * wire_svc_listen_encode() - append a whole message: Program to agent
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_svc_listen_encode(const struct wire_svc_listen *m, struct buf *out)
{
	return wire_encode(&wire_svc_listen_msg, m, out);
}

/**
 * wire_svc_listen_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_svc_listen_decode(struct bytes in, struct wire_svc_listen *m)
{
	return wire_decode(&wire_svc_listen_msg, in, m);
}

/**
 * wire_svc_listen_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_svc_listen_body_decode(const struct wire_header *h,
					      struct wire_svc_listen *m)
{
	return wire_body_decode(&wire_svc_listen_msg, h, m);
}

/* A whole svc-welcome message is never longer. */
#define WIRE_SVC_WELCOME_SIZE_MAX 96

extern const struct wire_msg wire_svc_welcome_msg;

/**
 * wire_svc_welcome_encode() - append a whole message: Agent to program
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_svc_welcome_encode(const struct wire_svc_welcome *m, struct buf *out)
{
	return wire_encode(&wire_svc_welcome_msg, m, out);
}

/**
 * wire_svc_welcome_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_svc_welcome_decode(struct bytes in, struct wire_svc_welcome *m)
{
	return wire_decode(&wire_svc_welcome_msg, in, m);
}

/**
 * wire_svc_welcome_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_svc_welcome_body_decode(const struct wire_header *h,
					       struct wire_svc_welcome *m)
{
	return wire_body_decode(&wire_svc_welcome_msg, h, m);
}

/* A whole svc-release message is never longer. */
#define WIRE_SVC_RELEASE_SIZE_MAX 86

extern const struct wire_msg wire_svc_release_msg;

/**
 * wire_svc_release_encode() - append a whole message: Agent to program
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_svc_release_encode(const struct wire_svc_release *m, struct buf *out)
{
	return wire_encode(&wire_svc_release_msg, m, out);
}

/**
 * wire_svc_release_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_svc_release_decode(struct bytes in, struct wire_svc_release *m)
{
	return wire_decode(&wire_svc_release_msg, in, m);
}

/**
 * wire_svc_release_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_svc_release_body_decode(const struct wire_header *h,
					       struct wire_svc_release *m)
{
	return wire_body_decode(&wire_svc_release_msg, h, m);
}

/* A whole svc-released message is never longer. */
#define WIRE_SVC_RELEASED_SIZE_MAX 65600

extern const struct wire_msg wire_svc_released_msg;

/**
 * wire_svc_released_encode() - append a whole message: Program to agent
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_svc_released_encode(const struct wire_svc_released *m, struct buf *out)
{
	return wire_encode(&wire_svc_released_msg, m, out);
}

/**
 * wire_svc_released_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_svc_released_decode(struct bytes in, struct wire_svc_released *m)
{
	return wire_decode(&wire_svc_released_msg, in, m);
}

/**
 * wire_svc_released_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_svc_released_body_decode(const struct wire_header *h,
						struct wire_svc_released *m)
{
	return wire_body_decode(&wire_svc_released_msg, h, m);
}

/* A whole svc-park message is never longer. */
#define WIRE_SVC_PARK_SIZE_MAX 65650

extern const struct wire_msg wire_svc_park_msg;

/**
 * wire_svc_park_encode() - append a whole message: Agent to program, with a descriptor
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_svc_park_encode(const struct wire_svc_park *m, struct buf *out)
{
	return wire_encode(&wire_svc_park_msg, m, out);
}

/**
 * wire_svc_park_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_svc_park_decode(struct bytes in, struct wire_svc_park *m)
{
	return wire_decode(&wire_svc_park_msg, in, m);
}

/**
 * wire_svc_park_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_svc_park_body_decode(const struct wire_header *h, struct wire_svc_park *m)
{
	return wire_body_decode(&wire_svc_park_msg, h, m);
}

/* A whole svc-parked message is never longer. */
#define WIRE_SVC_PARKED_SIZE_MAX 48

extern const struct wire_msg wire_svc_parked_msg;

/**
 * wire_svc_parked_encode() - append a whole message: Program to agent
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_svc_parked_encode(const struct wire_svc_parked *m, struct buf *out)
{
	return wire_encode(&wire_svc_parked_msg, m, out);
}

/**
 * wire_svc_parked_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_svc_parked_decode(struct bytes in, struct wire_svc_parked *m)
{
	return wire_decode(&wire_svc_parked_msg, in, m);
}

/**
 * wire_svc_parked_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_svc_parked_body_decode(const struct wire_header *h,
					      struct wire_svc_parked *m)
{
	return wire_body_decode(&wire_svc_parked_msg, h, m);
}

/* A whole svc-go message is never longer. */
#define WIRE_SVC_GO_SIZE_MAX 48

extern const struct wire_msg wire_svc_go_msg;

/**
 * wire_svc_go_encode() - append a whole message: Agent to program
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_svc_go_encode(const struct wire_svc_go *m, struct buf *out)
{
	return wire_encode(&wire_svc_go_msg, m, out);
}

/**
 * wire_svc_go_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_svc_go_decode(struct bytes in, struct wire_svc_go *m)
{
	return wire_decode(&wire_svc_go_msg, in, m);
}

/**
 * wire_svc_go_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_svc_go_body_decode(const struct wire_header *h, struct wire_svc_go *m)
{
	return wire_body_decode(&wire_svc_go_msg, h, m);
}

/* A whole svc-drop message is never longer. */
#define WIRE_SVC_DROP_SIZE_MAX 38

extern const struct wire_msg wire_svc_drop_msg;

/**
 * wire_svc_drop_encode() - append a whole message: Agent to program
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_svc_drop_encode(const struct wire_svc_drop *m, struct buf *out)
{
	return wire_encode(&wire_svc_drop_msg, m, out);
}

/**
 * wire_svc_drop_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_svc_drop_decode(struct bytes in, struct wire_svc_drop *m)
{
	return wire_decode(&wire_svc_drop_msg, in, m);
}

/**
 * wire_svc_drop_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_svc_drop_body_decode(const struct wire_header *h, struct wire_svc_drop *m)
{
	return wire_body_decode(&wire_svc_drop_msg, h, m);
}

/* A whole svc-reoffer message is never longer. */
#define WIRE_SVC_REOFFER_SIZE_MAX 65634

extern const struct wire_msg wire_svc_reoffer_msg;

/**
 * wire_svc_reoffer_encode() - append a whole message: Program to agent, with the
 *   descriptor, after svc-listen on a new socket - a connection that was parked when the
 *   agent went away
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_svc_reoffer_encode(const struct wire_svc_reoffer *m, struct buf *out)
{
	return wire_encode(&wire_svc_reoffer_msg, m, out);
}

/**
 * wire_svc_reoffer_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_svc_reoffer_decode(struct bytes in, struct wire_svc_reoffer *m)
{
	return wire_decode(&wire_svc_reoffer_msg, in, m);
}

/**
 * wire_svc_reoffer_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_svc_reoffer_body_decode(const struct wire_header *h,
					       struct wire_svc_reoffer *m)
{
	return wire_body_decode(&wire_svc_reoffer_msg, h, m);
}

/* A whole svc-copy message is never longer. */
#define WIRE_SVC_COPY_SIZE_MAX 200834

extern const struct wire_msg wire_svc_copy_msg;

/**
 * wire_svc_copy_encode() - append a whole message: Program to agent, with the descriptor
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_svc_copy_encode(const struct wire_svc_copy *m, struct buf *out)
{
	return wire_encode(&wire_svc_copy_msg, m, out);
}

/**
 * wire_svc_copy_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_svc_copy_decode(struct bytes in, struct wire_svc_copy *m)
{
	return wire_decode(&wire_svc_copy_msg, in, m);
}

/**
 * wire_svc_copy_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_svc_copy_body_decode(const struct wire_header *h, struct wire_svc_copy *m)
{
	return wire_body_decode(&wire_svc_copy_msg, h, m);
}

/* A whole svc-copied message is never longer. */
#define WIRE_SVC_COPIED_SIZE_MAX 122

extern const struct wire_msg wire_svc_copied_msg;

/**
 * wire_svc_copied_encode() - append a whole message: Agent to program
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_svc_copied_encode(const struct wire_svc_copied *m, struct buf *out)
{
	return wire_encode(&wire_svc_copied_msg, m, out);
}

/**
 * wire_svc_copied_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_svc_copied_decode(struct bytes in, struct wire_svc_copied *m)
{
	return wire_decode(&wire_svc_copied_msg, in, m);
}

/**
 * wire_svc_copied_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_svc_copied_body_decode(const struct wire_header *h,
					      struct wire_svc_copied *m)
{
	return wire_body_decode(&wire_svc_copied_msg, h, m);
}

/* A whole svc-uncopy message is never longer. */
#define WIRE_SVC_UNCOPY_SIZE_MAX 40

extern const struct wire_msg wire_svc_uncopy_msg;

/**
 * wire_svc_uncopy_encode() - append a whole message: Program to agent
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_svc_uncopy_encode(const struct wire_svc_uncopy *m, struct buf *out)
{
	return wire_encode(&wire_svc_uncopy_msg, m, out);
}

/**
 * wire_svc_uncopy_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_svc_uncopy_decode(struct bytes in, struct wire_svc_uncopy *m)
{
	return wire_decode(&wire_svc_uncopy_msg, in, m);
}

/**
 * wire_svc_uncopy_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_svc_uncopy_body_decode(const struct wire_header *h,
					      struct wire_svc_uncopy *m)
{
	return wire_body_decode(&wire_svc_uncopy_msg, h, m);
}

/* A whole svc-tls message is never longer. */
#define WIRE_SVC_TLS_SIZE_MAX 188

extern const struct wire_msg wire_svc_tls_msg;

/**
 * wire_svc_tls_encode() - append a whole message: Not sent on this socket - a TLS 1.3
 *   connection after its handshake, as part of a program's state
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_svc_tls_encode(const struct wire_svc_tls *m, struct buf *out)
{
	return wire_encode(&wire_svc_tls_msg, m, out);
}

/**
 * wire_svc_tls_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_svc_tls_decode(struct bytes in, struct wire_svc_tls *m)
{
	return wire_decode(&wire_svc_tls_msg, in, m);
}

/**
 * wire_svc_tls_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_svc_tls_body_decode(const struct wire_header *h, struct wire_svc_tls *m)
{
	return wire_body_decode(&wire_svc_tls_msg, h, m);
}

/* A whole svc-guest message is never longer. */
#define WIRE_SVC_GUEST_SIZE_MAX 12322

extern const struct wire_msg wire_svc_guest_msg;

/**
 * wire_svc_guest_encode() - append a whole message: Not sent on this socket - a TLS
 *   client of an agent
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_svc_guest_encode(const struct wire_svc_guest *m, struct buf *out)
{
	return wire_encode(&wire_svc_guest_msg, m, out);
}

/**
 * wire_svc_guest_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_svc_guest_decode(struct bytes in, struct wire_svc_guest *m)
{
	return wire_decode(&wire_svc_guest_msg, in, m);
}

/**
 * wire_svc_guest_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_svc_guest_body_decode(const struct wire_header *h, struct wire_svc_guest *m)
{
	return wire_body_decode(&wire_svc_guest_msg, h, m);
}

/* A whole svc-front message is never longer. */
#define WIRE_SVC_FRONT_SIZE_MAX 262480

extern const struct wire_msg wire_svc_front_msg;

/**
 * wire_svc_front_encode() - append a whole message: Not sent on this socket - the state
 *   of a connection of frontd
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_svc_front_encode(const struct wire_svc_front *m, struct buf *out)
{
	return wire_encode(&wire_svc_front_msg, m, out);
}

/**
 * wire_svc_front_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_svc_front_decode(struct bytes in, struct wire_svc_front *m)
{
	return wire_decode(&wire_svc_front_msg, in, m);
}

/**
 * wire_svc_front_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_svc_front_body_decode(const struct wire_header *h, struct wire_svc_front *m)
{
	return wire_body_decode(&wire_svc_front_msg, h, m);
}

/* A whole svc-drain message is never longer. */
#define WIRE_SVC_DRAIN_SIZE_MAX 16

extern const struct wire_msg wire_svc_drain_msg;

/**
 * wire_svc_drain_encode() - append a whole message: Program to agent
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_svc_drain_encode(const struct wire_svc_drain *m, struct buf *out)
{
	return wire_encode(&wire_svc_drain_msg, m, out);
}

/**
 * wire_svc_drain_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_svc_drain_decode(struct bytes in, struct wire_svc_drain *m)
{
	return wire_decode(&wire_svc_drain_msg, in, m);
}

/**
 * wire_svc_drain_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_svc_drain_body_decode(const struct wire_header *h, struct wire_svc_drain *m)
{
	return wire_body_decode(&wire_svc_drain_msg, h, m);
}

/* A whole svc-draining message is never longer. */
#define WIRE_SVC_DRAINING_SIZE_MAX 26

extern const struct wire_msg wire_svc_draining_msg;

/**
 * wire_svc_draining_encode() - append a whole message: Agent to program
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_svc_draining_encode(const struct wire_svc_draining *m, struct buf *out)
{
	return wire_encode(&wire_svc_draining_msg, m, out);
}

/**
 * wire_svc_draining_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_svc_draining_decode(struct bytes in, struct wire_svc_draining *m)
{
	return wire_decode(&wire_svc_draining_msg, in, m);
}

/**
 * wire_svc_draining_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_svc_draining_body_decode(const struct wire_header *h,
						struct wire_svc_draining *m)
{
	return wire_body_decode(&wire_svc_draining_msg, h, m);
}

#endif
