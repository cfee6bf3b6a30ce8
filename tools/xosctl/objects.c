// SPDX-License-Identifier: GPL-2.0-or-later
#include "xosctl.h"

#include "cmd/cmd.h"

const struct object *const objects[] = {
	&object_status,	 &object_node,	  &object_ring,	   &object_key,	      &object_txn,
	&object_topic,	 &object_select,  &object_claim,   &object_attr,      &object_dir,
	&object_lookup,	 &object_vip,	  &object_member,  &object_conn,      &object_vnode,
	&object_vo,	 &object_acl,	  &object_user,	   &object_issuer,    &object_log,
	&object_monitor, &object_backup,  &object_restore, &object_salvage,   &object_import,
	&object_init,	 &object_join,	  &object_invite,  &object_doctor,    &object_top,
	&object_config,	 &object_recover, &object_apply,   &object_diff,      &object_export,
	&object_history, &object_secret,  &object_site,	   &object_operation, NULL,
};
