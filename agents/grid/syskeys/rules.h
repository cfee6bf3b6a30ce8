/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Passes the events of SYSKEY_ACL to a cache of the parsed rules. */
#ifndef _XOS_SYSKEYS_RULES_H
#define _XOS_SYSKEYS_RULES_H

#include <kv/acl/expire.h>

#include "syskeys.h"

/* Only the node's own reads extend the time for which the rules outlast a failure. */
static inline void syskey_notify_acl(void *acl, enum syskey_event event,
				     const struct dht_version *version)
{
	if (syskey_event_is_change(event))
		acl_expire(acl);
	else if (event == SYSKEY_READ)
		acl_confirm(acl, version);
}

#endif
