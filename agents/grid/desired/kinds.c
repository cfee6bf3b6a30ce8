// SPDX-License-Identifier: GPL-2.0-or-later
#include "kinds.h"

#include <common/wire/generated/acme.h>
#include <common/wire/generated/deploy.h>
#include <common/wire/generated/desired.h>
#include <common/wire/generated/identity.h>
#include <common/wire/generated/operation.h>
#include <common/wire/generated/program.h>
#include <common/wire/generated/vip.h>

#define SET(name) (&wire_##name##_set)
#define MSG(name) (&wire_##name##_msg)

/* clang-format off */
const struct desired_kind desired_kinds[] = {
	{ "acme",			.class = KIND_RENEWED,	  .msg = MSG(acme_record) },
	{ "acme-challenge",		.class = KIND_OBSERVED },
	{ "authority",			.class = KIND_WANTED },
	{ "backup",			.class = KIND_WANTED,	  .set = SET(backup_schedule) },
	{ "backup-restore",		.class = KIND_OBSERVED },
	{ "backup-result",		.class = KIND_OBSERVED,	  .set = SET(backup_result) },
	{ "call",			.class = KIND_WANTED,	  .set = SET(identity_user) },
	{ "client-node",		.class = KIND_OBSERVED,	  .set = SET(identity_client_node) },
	{ "credential",			.class = KIND_WANTED,	  .set = SET(identity_credential), .validator = VALIDATOR_CREDENTIAL },
	{ "drain",			.class = KIND_MAINTENANCE },
	{ "file-section",		.class = KIND_RENEWED },
	{ "issuer",			.class = KIND_WANTED,	  .derived = true },
	{ "issuers",			.class = KIND_WANTED },
	{ "lock",			.class = KIND_OBSERVED },
	{ "maintenance",		.class = KIND_OBSERVED },
	{ "operation",			.class = KIND_OBSERVED,	  .set = SET(operation_record) },
	{ "operation-lease",		.class = KIND_OBSERVED },
	{ "program-claim",		.class = KIND_OBSERVED,	  .set = SET(prog_claim) },
	{ "program-undo",		.class = KIND_OBSERVED },
	{ "replicas",			.class = KIND_DEFINITION, .label = "setting" },
	{ "retire",			.class = KIND_MAINTENANCE },
	{ "revoked",			.class = KIND_WANTED,	  .label = "revocation" },
	{ "secret-acme",		.class = KIND_RENEWED },
	{ "secret-acme-account",	.class = KIND_RENEWED },
	{ "secret-authority",		.class = KIND_WANTED },
	{ "secret-backup-key",		.class = KIND_RENEWED },
	{ "secret-history",		.class = KIND_HISTORY,	  .set = SET(history_record) },
	{ "secret-history-archive",	.class = KIND_HISTORY,	  .set = SET(history_summary) },
	{ "secret-program",		.class = KIND_DEFINITION, .set = SET(deploy_definition), .label = "program" },
	{ "secret-service",		.class = KIND_DEFINITION, .set = SET(deploy_definition), .label = "service" },
	{ "secret-site",		.class = KIND_WANTED,	  .label = "certificate" },
	{ "secret-trial",		.class = KIND_OBSERVED,	  .set = SET(deploy_secret_trial) },
	{ "secret-value",		.class = KIND_WANTED,	  .label = "secret" },
	{ "secret-vip",			.class = KIND_WANTED,	  .label = "certificate" },
	{ "setting",			.class = KIND_WANTED,	  .validator = VALIDATOR_SETTING },
	{ "site",			.class = KIND_WANTED,	  .msg = MSG(vip_site), .validator = VALIDATOR_SITE },
	{ "site-health",		.class = KIND_OBSERVED },
	{ "user",			.class = KIND_WANTED,	  .set = SET(identity_user) },
	{ "vip",			.class = KIND_WANTED,	  .msg = MSG(vip_spec), .validator = VALIDATOR_VIP, .derived = true },
	{ "vip-imported",		.class = KIND_RENEWED },
	{ "vip-placement",		.class = KIND_OBSERVED,	  .msg = MSG(vip_placement) },
	{ "vnode",			.class = KIND_OBSERVED,	  .set = SET(deploy_entry) },
	{ "vnode-ended",		.class = KIND_OBSERVED,	  .set = SET(deploy_tombstone) },
	{ "vnode-spec",			.class = KIND_WANTED,	  .set = SET(deploy_spec), .label = "placement", .derived = true },
	{},
};
/* clang-format on */

const struct desired_kind *desired_kind_find(const char *name)
{
	static const struct desired_kind unknown = { .class = KIND_UNKNOWN };

	for (const struct desired_kind *k = desired_kinds; k->name; k++) {
		if (!strcmp(k->name, name))
			return k;
	}
	return &unknown;
}
