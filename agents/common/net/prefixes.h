/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Lists of ADDRESS or ADDRESS/LENGTH in text, separated by commas or blanks. */
#ifndef _XOS_NET_PREFIXES_H
#define _XOS_NET_PREFIXES_H

#include <common/base/addr.h>
#include <common/base/bytes.h>

bool prefixes_valid(struct bytes list);

/* The port of @addr is ignored. An invalid entry matches nothing. */
bool prefixes_contain(struct bytes list, const struct xos_addr *addr);

#endif
