/* SPDX-License-Identifier: GPL-2.0-or-later */
/* How "node remove" names a member: by its machine, its address or the start of its identity. */
#ifndef _XOS_ROSTER_NAME_H
#define _XOS_ROSTER_NAME_H

#include <stdio.h>
#include <strings.h>

#include <common/env/env.h>

#define MEMBER_ID_DIGITS_MIN 4

static inline bool member_has_name(const char *machine, const struct xos_id *id,
				   const struct xos_addr *addr, const char *name)
{
	char digits[2 * XOS_ID_LEN + 1];
	struct xos_addr given;

	for (size_t i = 0; i < XOS_ID_LEN; i++)
		snprintf(digits + 2 * i, 3, "%02x", id->b[i]);
	return (*name && !strcmp(name, machine)) ||
	       (strlen(name) >= MEMBER_ID_DIGITS_MIN && !strncasecmp(digits, name, strlen(name))) ||
	       (!xos_addr_parse(name, addr->port, &given) && xos_addr_eq(&given, addr));
}

#endif
