// SPDX-License-Identifier: GPL-2.0-or-later
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/identity.yaml
 * by scripts/gen.
 */
#include <common/wire/generated/identity.h>

static const struct wire_field identity_user_fields[] = {
	[0] = {
		.name = "call",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_LIST,
		.max = 128ULL,
		.offset = offsetof(struct wire_identity_user, call),
		.has = WIRE_HAS_NONE,
		.count_max = 64,
		.list = 0,
	},
	[1] = {
		.name = "deleted",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_identity_user, deleted),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_identity_user_set = {
	.name = "identity-user",
	.fields = identity_user_fields,
	.n = 2,
	.size = sizeof(struct wire_identity_user),
};

static const struct wire_field identity_credential_fields[] = {
	[0] = {
		.name = "user",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 63ULL,
		.offset = offsetof(struct wire_identity_credential, user),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "password",
		.kind = WIRE_K_BYTES,
		.min = 32,
		.max = 32ULL,
		.offset = offsetof(struct wire_identity_credential, password),
		.has = offsetof(struct wire_identity_credential, has_password),
	},
	[2] = {
		.name = "fingerprint",
		.kind = WIRE_K_ID,
		.offset = offsetof(struct wire_identity_credential, fingerprint),
		.has = offsetof(struct wire_identity_credential, has_fingerprint),
	},
	[3] = {
		.name = "expires",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_identity_credential, expires),
		.has = offsetof(struct wire_identity_credential, has_expires),
	},
	[4] = {
		.name = "uid",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_identity_credential, uid),
		.has = offsetof(struct wire_identity_credential, has_uid),
	},
};

const struct wire_set wire_identity_credential_set = {
	.name = "identity-credential",
	.fields = identity_credential_fields,
	.n = 5,
	.required = 0x1ULL,
	.size = sizeof(struct wire_identity_credential),
};

static const struct wire_field identity_update_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_identity_update, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "reload",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_identity_update, reload),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "revoke",
		.kind = WIRE_K_ID,
		.flags = WIRE_F_LIST,
		.offset = offsetof(struct wire_identity_update, revoke),
		.has = WIRE_HAS_NONE,
		.count_max = 256,
		.list = 0,
	},
	[3] = {
		.name = "invite",
		.kind = WIRE_K_ID,
		.offset = offsetof(struct wire_identity_update, invite),
		.has = offsetof(struct wire_identity_update, has_invite),
	},
	[4] = {
		.name = "share",
		.kind = WIRE_K_U8,
		.max = 255ULL,
		.offset = offsetof(struct wire_identity_update, share),
		.has = offsetof(struct wire_identity_update, has_share),
	},
	[5] = {
		.name = "machine",
		.kind = WIRE_K_STRING,
		.max = 63ULL,
		.offset = offsetof(struct wire_identity_update, machine),
		.has = offsetof(struct wire_identity_update, has_machine),
	},
};

const struct wire_set wire_identity_update_set = {
	.name = "identity-update",
	.fields = identity_update_fields,
	.n = 6,
	.required = 0x1ULL,
	.size = sizeof(struct wire_identity_update),
};

static const struct wire_field identity_status_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_identity_status, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "credentials",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 512ULL,
		.offset = offsetof(struct wire_identity_status, credentials),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "address",
		.kind = WIRE_K_ADDR,
		.flags = WIRE_F_REQUIRED,
		.offset = offsetof(struct wire_identity_status, address),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "shares",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_identity_status, shares),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "issuer",
		.kind = WIRE_K_ADDR,
		.offset = offsetof(struct wire_identity_status, issuer),
		.has = offsetof(struct wire_identity_status, has_issuer),
	},
	[5] = {
		.name = "stored",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_identity_status, stored),
		.has = offsetof(struct wire_identity_status, has_stored),
	},
	[6] = {
		.name = "redis",
		.kind = WIRE_K_ADDR,
		.offset = offsetof(struct wire_identity_status, redis),
		.has = offsetof(struct wire_identity_status, has_redis),
	},
	[7] = {
		.name = "https",
		.kind = WIRE_K_ADDR,
		.offset = offsetof(struct wire_identity_status, https),
		.has = offsetof(struct wire_identity_status, has_https),
	},
	[8] = {
		.name = "node",
		.kind = WIRE_K_ID,
		.offset = offsetof(struct wire_identity_status, node),
		.has = offsetof(struct wire_identity_status, has_node),
	},
	[9] = {
		.name = "several",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_identity_status, several),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_identity_status_set = {
	.name = "identity-status",
	.fields = identity_status_fields,
	.n = 10,
	.required = 0x7ULL,
	.size = sizeof(struct wire_identity_status),
};

static const struct wire_field identity_sign_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_identity_sign, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "name",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 63ULL,
		.offset = offsetof(struct wire_identity_sign, name),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "key",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 128ULL,
		.offset = offsetof(struct wire_identity_sign, key),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "days",
		.kind = WIRE_K_U16,
		.flags = WIRE_F_REQUIRED,
		.max = 65535ULL,
		.offset = offsetof(struct wire_identity_sign, days),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_identity_sign_set = {
	.name = "identity-sign",
	.fields = identity_sign_fields,
	.n = 4,
	.required = 0xfULL,
	.size = sizeof(struct wire_identity_sign),
};

static const struct wire_field identity_signed_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_identity_signed, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "chain",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 8192ULL,
		.offset = offsetof(struct wire_identity_signed, chain),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_identity_signed_set = {
	.name = "identity-signed",
	.fields = identity_signed_fields,
	.n = 2,
	.required = 0x3ULL,
	.size = sizeof(struct wire_identity_signed),
};

const struct wire_msg wire_identity_update_msg = {
	.name = "identity-update",
	.doc = "Make the given changes, if any",
	.set = &wire_identity_update_set,
	.type = WIRE_IDENTITY_UPDATE,
};

const struct wire_msg wire_identity_status_msg = {
	.name = "identity-status",
	.doc = "The node's view",
	.set = &wire_identity_status_set,
	.type = WIRE_IDENTITY_STATUS,
};

const struct wire_msg wire_identity_sign_msg = {
	.name = "identity-sign",
	.doc = "Request a client certificate",
	.set = &wire_identity_sign_set,
	.type = WIRE_IDENTITY_SIGN,
};

const struct wire_msg wire_identity_signed_msg = {
	.name = "identity-signed",
	.doc = "A client certificate",
	.set = &wire_identity_signed_set,
	.type = WIRE_IDENTITY_SIGNED,
};
