/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Options of the type CONFIG_LIST whose values are lists of addresses and prefixes. */
#ifndef _XOS_DAEMON_CONF_PREFIXES_H
#define _XOS_DAEMON_CONF_PREFIXES_H

#include <common/daemon/config.h>
#include <common/net/prefixes.h>

static inline const char *conf_check_prefixes(const char *value)
{
	return prefixes_valid(bytes_str(value)) ? NULL :
						  "not a list of 'ADDRESS' or 'ADDRESS/LENGTH'";
}

static inline bool conf_prefixes_contain(const struct config_list *list,
					 const struct xos_addr *addr)
{
	for (uint32_t i = 0; i < list->n; i++) {
		if (prefixes_contain(bytes_str(list->v[i]), addr))
			return true;
	}
	return false;
}

#endif
