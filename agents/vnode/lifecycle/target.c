// SPDX-License-Identifier: GPL-2.0-or-later
/* For each control request that manages a virtual node: where it runs, and who may send it. */
#include "lifecycle.h"

/* The further arguments are fields of the target, and may use the decoded request m. */
#define TARGET(TYPE, message, ...)                                                      \
	case WIRE_##TYPE: {                                                             \
		struct wire_##message m;                                                \
                                                                                        \
		if (wire_##message##_decode(msg, &m))                                   \
			return false;                                                   \
		*out = (struct vctl_target){ .type = type, .seq = m.seq, __VA_ARGS__ }; \
		return true;                                                            \
	}

#define CHANGE_HERE(TYPE, message, field) TARGET(TYPE, message, .name = m.field, .restricted = true)
#define CHANGE(TYPE, message, what)                                                      \
	TARGET(TYPE, message, .name = m.name, .route = VCTL_REPLICA, .restricted = true, \
	       .audit = (what))

bool vctl_target(uint16_t type, struct bytes msg, struct vctl_target *out)
{
	switch (type) {
		CHANGE_HERE(VCTL_CREATE, vctl_create, about.name)
		CHANGE_HERE(VCTL_RESTORE, vctl_restore, name)
		CHANGE_HERE(DEPLOY_CREATE, deploy_create, about.name)
		CHANGE_HERE(DEPLOY_IMPORT, deploy_import, name)
		CHANGE(DEPLOY_PLACE, deploy_place, "place virtual node")
		CHANGE(VCTL_SWITCH, vctl_switch, "switch virtual node")
		CHANGE(VCTL_ENTROPY, vctl_entropy, "switch virtual node")
		CHANGE(VCTL_UPGRADE, vctl_upgrade, "upgrade virtual node")
		CHANGE(VCTL_REPLICA, vctl_replica, "change the replicas of virtual node")
		CHANGE(VCTL_RESUME, vctl_resume, "resume virtual node")
		CHANGE(VCTL_SKIP, vctl_skip, "allow skipping a request of virtual node")
		TARGET(VCTL_DELETE, vctl_delete, .name = m.name, .restricted = true,
		       .route = m.everywhere ? VCTL_REPLICA : VCTL_HERE,
		       .audit = "delete virtual node")
		TARGET(VCTL_ADVISE, vctl_advise, .name = m.name, .route = VCTL_REPLICA)
		TARGET(DEPLOY_DESCRIBE, deploy_describe, .name = m.name, .route = VCTL_LEADER,
		       .restricted = m.about)
		/* An operator may read the replicas of the own machine without a permission. */
		TARGET(VCTL_BACKUP, vctl_backup, .name = m.name, .at = m.at, .restricted = m.has_at,
		       .route = m.has_at ? VCTL_AT : VCTL_HERE,
		       .audit = m.fresh && !m.here ? "back up virtual node" : NULL)
		TARGET(DEPLOY_DOWNLOAD, deploy_download, .name = m.name, .at = m.at,
		       .restricted = m.has_at, .route = m.has_at ? VCTL_AT : VCTL_HERE)
	default:
		return false;
	}
}

bool vctl_need(uint16_t type, struct bytes msg, struct rights_need *need)
{
	struct vctl_target t;

	if (!vctl_target(type, msg, &t) || !t.restricted)
		return false;
	need->seq = t.seq;
	need->right = "place";
	need->object = t.name;
	return true;
}
