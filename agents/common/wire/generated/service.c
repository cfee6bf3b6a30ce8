// SPDX-License-Identifier: GPL-2.0-or-later
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/service.yaml
 * by scripts/gen.
 */
#include <common/wire/generated/service.h>

static const struct wire_field svc_listen_fields[] = {
	[0] = {
		.name = "server",
		.kind = WIRE_K_ADDR,
		.flags = WIRE_F_REQUIRED,
		.offset = offsetof(struct wire_svc_listen, server),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "name",
		.kind = WIRE_K_STRING,
		.max = 64ULL,
		.offset = offsetof(struct wire_svc_listen, name),
		.has = offsetof(struct wire_svc_listen, has_name),
	},
	[2] = {
		.name = "rescues",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_svc_listen, rescues),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "exclusive",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_svc_listen, exclusive),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_svc_listen_set = {
	.name = "svc-listen",
	.fields = svc_listen_fields,
	.n = 4,
	.required = 0x1ULL,
	.size = sizeof(struct wire_svc_listen),
};

static const struct wire_field svc_welcome_fields[] = {
	[0] = {
		.name = "error",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_svc_welcome, error),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "member",
		.kind = WIRE_K_STRING,
		.max = 64ULL,
		.offset = offsetof(struct wire_svc_welcome, member),
		.has = offsetof(struct wire_svc_welcome, has_member),
	},
};

const struct wire_set wire_svc_welcome_set = {
	.name = "svc-welcome",
	.fields = svc_welcome_fields,
	.n = 2,
	.required = 0x1ULL,
	.size = sizeof(struct wire_svc_welcome),
};

static const struct wire_field svc_release_fields[] = {
	[0] = {
		.name = "tx",
		.kind = WIRE_K_ID,
		.flags = WIRE_F_REQUIRED,
		.offset = offsetof(struct wire_svc_release, tx),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "client",
		.kind = WIRE_K_ADDR,
		.flags = WIRE_F_REQUIRED,
		.offset = offsetof(struct wire_svc_release, client),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "peer",
		.kind = WIRE_K_ADDR,
		.flags = WIRE_F_REQUIRED,
		.offset = offsetof(struct wire_svc_release, peer),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_svc_release_set = {
	.name = "svc-release",
	.fields = svc_release_fields,
	.n = 3,
	.required = 0x7ULL,
	.size = sizeof(struct wire_svc_release),
};

static const struct wire_field svc_released_fields[] = {
	[0] = {
		.name = "tx",
		.kind = WIRE_K_ID,
		.flags = WIRE_F_REQUIRED,
		.offset = offsetof(struct wire_svc_released, tx),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "error",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_svc_released, error),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "app",
		.kind = WIRE_K_BYTES,
		.max = 65536ULL,
		.offset = offsetof(struct wire_svc_released, app),
		.has = offsetof(struct wire_svc_released, has_app),
	},
	[3] = {
		.name = "term",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_svc_released, term),
		.has = offsetof(struct wire_svc_released, has_term),
	},
};

const struct wire_set wire_svc_released_set = {
	.name = "svc-released",
	.fields = svc_released_fields,
	.n = 4,
	.required = 0x3ULL,
	.size = sizeof(struct wire_svc_released),
};

static const struct wire_field svc_park_fields[] = {
	[0] = {
		.name = "tx",
		.kind = WIRE_K_ID,
		.flags = WIRE_F_REQUIRED,
		.offset = offsetof(struct wire_svc_park, tx),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "client",
		.kind = WIRE_K_ADDR,
		.flags = WIRE_F_REQUIRED,
		.offset = offsetof(struct wire_svc_park, client),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "peer",
		.kind = WIRE_K_ADDR,
		.flags = WIRE_F_REQUIRED,
		.offset = offsetof(struct wire_svc_park, peer),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "app",
		.kind = WIRE_K_BYTES,
		.max = 65536ULL,
		.offset = offsetof(struct wire_svc_park, app),
		.has = offsetof(struct wire_svc_park, has_app),
	},
	[4] = {
		.name = "rescued",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_svc_park, rescued),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "missing",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_svc_park, missing),
		.has = offsetof(struct wire_svc_park, has_missing),
	},
	[6] = {
		.name = "committed",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_svc_park, committed),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_svc_park_set = {
	.name = "svc-park",
	.fields = svc_park_fields,
	.n = 7,
	.required = 0x7ULL,
	.size = sizeof(struct wire_svc_park),
};

static const struct wire_field svc_parked_fields[] = {
	[0] = {
		.name = "tx",
		.kind = WIRE_K_ID,
		.flags = WIRE_F_REQUIRED,
		.offset = offsetof(struct wire_svc_parked, tx),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "error",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_svc_parked, error),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_svc_parked_set = {
	.name = "svc-parked",
	.fields = svc_parked_fields,
	.n = 2,
	.required = 0x3ULL,
	.size = sizeof(struct wire_svc_parked),
};

static const struct wire_field svc_go_fields[] = {
	[0] = {
		.name = "tx",
		.kind = WIRE_K_ID,
		.flags = WIRE_F_REQUIRED,
		.offset = offsetof(struct wire_svc_go, tx),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "term",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_svc_go, term),
		.has = offsetof(struct wire_svc_go, has_term),
	},
};

const struct wire_set wire_svc_go_set = {
	.name = "svc-go",
	.fields = svc_go_fields,
	.n = 2,
	.required = 0x1ULL,
	.size = sizeof(struct wire_svc_go),
};

static const struct wire_field svc_drop_fields[] = {
	[0] = {
		.name = "tx",
		.kind = WIRE_K_ID,
		.flags = WIRE_F_REQUIRED,
		.offset = offsetof(struct wire_svc_drop, tx),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_svc_drop_set = {
	.name = "svc-drop",
	.fields = svc_drop_fields,
	.n = 1,
	.required = 0x1ULL,
	.size = sizeof(struct wire_svc_drop),
};

static const struct wire_field svc_reoffer_fields[] = {
	[0] = {
		.name = "tx",
		.kind = WIRE_K_ID,
		.flags = WIRE_F_REQUIRED,
		.offset = offsetof(struct wire_svc_reoffer, tx),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "client",
		.kind = WIRE_K_ADDR,
		.flags = WIRE_F_REQUIRED,
		.offset = offsetof(struct wire_svc_reoffer, client),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "peer",
		.kind = WIRE_K_ADDR,
		.flags = WIRE_F_REQUIRED,
		.offset = offsetof(struct wire_svc_reoffer, peer),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "arriving",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_svc_reoffer, arriving),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "app",
		.kind = WIRE_K_BYTES,
		.max = 65536ULL,
		.offset = offsetof(struct wire_svc_reoffer, app),
		.has = offsetof(struct wire_svc_reoffer, has_app),
	},
};

const struct wire_set wire_svc_reoffer_set = {
	.name = "svc-reoffer",
	.fields = svc_reoffer_fields,
	.n = 5,
	.required = 0x7ULL,
	.size = sizeof(struct wire_svc_reoffer),
};

static const struct wire_field svc_copy_fields[] = {
	[0] = {
		.name = "client",
		.kind = WIRE_K_ADDR,
		.flags = WIRE_F_REQUIRED,
		.offset = offsetof(struct wire_svc_copy, client),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "number",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_svc_copy, number),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "in",
		.kind = WIRE_K_BYTES,
		.max = 98304ULL,
		.offset = offsetof(struct wire_svc_copy, in),
		.has = offsetof(struct wire_svc_copy, has_in),
	},
	[3] = {
		.name = "out",
		.kind = WIRE_K_BYTES,
		.max = 98304ULL,
		.offset = offsetof(struct wire_svc_copy, out),
		.has = offsetof(struct wire_svc_copy, has_out),
	},
	[4] = {
		.name = "app",
		.kind = WIRE_K_BYTES,
		.max = 4096ULL,
		.offset = offsetof(struct wire_svc_copy, app),
		.has = offsetof(struct wire_svc_copy, has_app),
	},
	[5] = {
		.name = "keeper",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_svc_copy, keeper),
		.has = offsetof(struct wire_svc_copy, has_keeper),
	},
	[6] = {
		.name = "term",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_svc_copy, term),
		.has = offsetof(struct wire_svc_copy, has_term),
	},
	[7] = {
		.name = "next-epoch",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_svc_copy, next_epoch),
		.has = offsetof(struct wire_svc_copy, has_next_epoch),
	},
	[8] = {
		.name = "version",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_svc_copy, version),
		.has = offsetof(struct wire_svc_copy, has_version),
	},
	[9] = {
		.name = "authority",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_svc_copy, authority),
		.has = offsetof(struct wire_svc_copy, has_authority),
	},
};

const struct wire_set wire_svc_copy_set = {
	.name = "svc-copy",
	.fields = svc_copy_fields,
	.n = 10,
	.required = 0x3ULL,
	.size = sizeof(struct wire_svc_copy),
};

static const struct wire_field svc_copied_fields[] = {
	[0] = {
		.name = "client",
		.kind = WIRE_K_ADDR,
		.flags = WIRE_F_REQUIRED,
		.offset = offsetof(struct wire_svc_copied, client),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "number",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_svc_copied, number),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "error",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_svc_copied, error),
		.has = offsetof(struct wire_svc_copied, has_error),
	},
	[3] = {
		.name = "keeper",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_svc_copied, keeper),
		.has = offsetof(struct wire_svc_copied, has_keeper),
	},
	[4] = {
		.name = "term",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_svc_copied, term),
		.has = offsetof(struct wire_svc_copied, has_term),
	},
	[5] = {
		.name = "next-epoch",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_svc_copied, next_epoch),
		.has = offsetof(struct wire_svc_copied, has_next_epoch),
	},
	[6] = {
		.name = "version",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_svc_copied, version),
		.has = offsetof(struct wire_svc_copied, has_version),
	},
	[7] = {
		.name = "authority",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_svc_copied, authority),
		.has = offsetof(struct wire_svc_copied, has_authority),
	},
};

const struct wire_set wire_svc_copied_set = {
	.name = "svc-copied",
	.fields = svc_copied_fields,
	.n = 8,
	.required = 0x3ULL,
	.size = sizeof(struct wire_svc_copied),
};

static const struct wire_field svc_uncopy_fields[] = {
	[0] = {
		.name = "client",
		.kind = WIRE_K_ADDR,
		.flags = WIRE_F_REQUIRED,
		.offset = offsetof(struct wire_svc_uncopy, client),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_svc_uncopy_set = {
	.name = "svc-uncopy",
	.fields = svc_uncopy_fields,
	.n = 1,
	.required = 0x1ULL,
	.size = sizeof(struct wire_svc_uncopy),
};

static const struct wire_field svc_tls_fields[] = {
	[0] = {
		.name = "cipher",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_svc_tls, cipher),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "rx-secret",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 48ULL,
		.offset = offsetof(struct wire_svc_tls, rx_secret),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "rx-seq",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_svc_tls, rx_seq),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "tx-secret",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 48ULL,
		.offset = offsetof(struct wire_svc_tls, tx_secret),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "tx-seq",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_svc_tls, tx_seq),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "send-max",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.min = 1,
		.max = 16384ULL,
		.offset = offsetof(struct wire_svc_tls, send_max),
		.has = WIRE_HAS_NONE,
	},
	[6] = {
		.name = "update-due",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_svc_tls, update_due),
		.has = WIRE_HAS_NONE,
	},
	[7] = {
		.name = "clear",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_svc_tls, clear),
		.has = offsetof(struct wire_svc_tls, has_clear),
	},
};

const struct wire_set wire_svc_tls_set = {
	.name = "svc-tls",
	.fields = svc_tls_fields,
	.n = 8,
	.required = 0x3fULL,
	.size = sizeof(struct wire_svc_tls),
};

static const struct wire_field svc_guest_fields[] = {
	[0] = {
		.name = "tls",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 4096ULL,
		.offset = offsetof(struct wire_svc_guest, tls),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "certificate",
		.kind = WIRE_K_BYTES,
		.max = 4096ULL,
		.offset = offsetof(struct wire_svc_guest, certificate),
		.has = offsetof(struct wire_svc_guest, has_certificate),
	},
	[2] = {
		.name = "issuer",
		.kind = WIRE_K_BYTES,
		.max = 4096ULL,
		.offset = offsetof(struct wire_svc_guest, issuer),
		.has = offsetof(struct wire_svc_guest, has_issuer),
	},
};

const struct wire_set wire_svc_guest_set = {
	.name = "svc-guest",
	.fields = svc_guest_fields,
	.n = 3,
	.required = 0x1ULL,
	.size = sizeof(struct wire_svc_guest),
};

static const struct wire_field svc_front_fields[] = {
	[0] = {
		.name = "tls",
		.kind = WIRE_K_BYTES,
		.max = 65536ULL,
		.offset = offsetof(struct wire_svc_front, tls),
		.has = offsetof(struct wire_svc_front, has_tls),
	},
	[1] = {
		.name = "in",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 65536ULL,
		.offset = offsetof(struct wire_svc_front, in),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "out",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 65536ULL,
		.offset = offsetof(struct wire_svc_front, out),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "request",
		.kind = WIRE_K_BYTES,
		.max = 65536ULL,
		.offset = offsetof(struct wire_svc_front, request),
		.has = offsetof(struct wire_svc_front, has_request),
	},
	[4] = {
		.name = "etag",
		.kind = WIRE_K_BYTES,
		.max = 256ULL,
		.offset = offsetof(struct wire_svc_front, etag),
		.has = offsetof(struct wire_svc_front, has_etag),
	},
	[5] = {
		.name = "offset",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_svc_front, offset),
		.has = offsetof(struct wire_svc_front, has_offset),
	},
	[6] = {
		.name = "left",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_svc_front, left),
		.has = offsetof(struct wire_svc_front, has_left),
	},
	[7] = {
		.name = "last",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_svc_front, last),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_svc_front_set = {
	.name = "svc-front",
	.fields = svc_front_fields,
	.n = 8,
	.required = 0x6ULL,
	.size = sizeof(struct wire_svc_front),
};

const struct wire_set wire_svc_drain_set = {
	.name = "svc-drain",
	.size = sizeof(struct wire_svc_drain),
};

static const struct wire_field svc_draining_fields[] = {
	[0] = {
		.name = "error",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_svc_draining, error),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_svc_draining_set = {
	.name = "svc-draining",
	.fields = svc_draining_fields,
	.n = 1,
	.required = 0x1ULL,
	.size = sizeof(struct wire_svc_draining),
};

const struct wire_msg wire_svc_listen_msg = {
	.name = "svc-listen",
	.doc = "Program to agent",
	.set = &wire_svc_listen_set,
	.type = WIRE_SVC_LISTEN,
};

const struct wire_msg wire_svc_welcome_msg = {
	.name = "svc-welcome",
	.doc = "Agent to program",
	.set = &wire_svc_welcome_set,
	.type = WIRE_SVC_WELCOME,
};

const struct wire_msg wire_svc_release_msg = {
	.name = "svc-release",
	.doc = "Agent to program",
	.set = &wire_svc_release_set,
	.type = WIRE_SVC_RELEASE,
};

const struct wire_msg wire_svc_released_msg = {
	.name = "svc-released",
	.doc = "Program to agent",
	.set = &wire_svc_released_set,
	.type = WIRE_SVC_RELEASED,
};

const struct wire_msg wire_svc_park_msg = {
	.name = "svc-park",
	.doc = "Agent to program, with a descriptor",
	.set = &wire_svc_park_set,
	.type = WIRE_SVC_PARK,
};

const struct wire_msg wire_svc_parked_msg = {
	.name = "svc-parked",
	.doc = "Program to agent",
	.set = &wire_svc_parked_set,
	.type = WIRE_SVC_PARKED,
};

const struct wire_msg wire_svc_go_msg = {
	.name = "svc-go",
	.doc = "Agent to program",
	.set = &wire_svc_go_set,
	.type = WIRE_SVC_GO,
};

const struct wire_msg wire_svc_drop_msg = {
	.name = "svc-drop",
	.doc = "Agent to program",
	.set = &wire_svc_drop_set,
	.type = WIRE_SVC_DROP,
};

const struct wire_msg wire_svc_reoffer_msg = {
	.name = "svc-reoffer",
	.doc = "Program to agent, with the descriptor, after svc-listen on a new socket - a connection that was parked when the agent went away",
	.set = &wire_svc_reoffer_set,
	.type = WIRE_SVC_REOFFER,
};

const struct wire_msg wire_svc_copy_msg = {
	.name = "svc-copy",
	.doc = "Program to agent, with the descriptor",
	.set = &wire_svc_copy_set,
	.type = WIRE_SVC_COPY,
};

const struct wire_msg wire_svc_copied_msg = {
	.name = "svc-copied",
	.doc = "Agent to program",
	.set = &wire_svc_copied_set,
	.type = WIRE_SVC_COPIED,
};

const struct wire_msg wire_svc_uncopy_msg = {
	.name = "svc-uncopy",
	.doc = "Program to agent",
	.set = &wire_svc_uncopy_set,
	.type = WIRE_SVC_UNCOPY,
};

const struct wire_msg wire_svc_tls_msg = {
	.name = "svc-tls",
	.doc = "Not sent on this socket - a TLS 1.3 connection after its handshake, as part of a program's state",
	.set = &wire_svc_tls_set,
	.type = WIRE_SVC_TLS,
};

const struct wire_msg wire_svc_guest_msg = {
	.name = "svc-guest",
	.doc = "Not sent on this socket - a TLS client of an agent",
	.set = &wire_svc_guest_set,
	.type = WIRE_SVC_GUEST,
};

const struct wire_msg wire_svc_front_msg = {
	.name = "svc-front",
	.doc = "Not sent on this socket - the state of a connection of frontd",
	.set = &wire_svc_front_set,
	.type = WIRE_SVC_FRONT,
};

const struct wire_msg wire_svc_drain_msg = {
	.name = "svc-drain",
	.doc = "Program to agent",
	.set = &wire_svc_drain_set,
	.type = WIRE_SVC_DRAIN,
};

const struct wire_msg wire_svc_draining_msg = {
	.name = "svc-draining",
	.doc = "Agent to program",
	.set = &wire_svc_draining_set,
	.type = WIRE_SVC_DRAINING,
};
