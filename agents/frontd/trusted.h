/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Proxies in front of frontd, such as a CDN, that may name the client in X-Forwarded-For. */
#ifndef _XOS_FRONTD_TRUSTED_H
#define _XOS_FRONTD_TRUSTED_H

#include <common/base/addr.h>
#include <common/daemon/config.h>
#include <common/net/http/head.h>

/* As many as fit into the option. */
#define FRONT_TRUSTED_MAX (CONFIG_LIST_MAX * CONFIG_TEXT_MAX / 3)

/* IPv4 prefixes are IPv4-mapped. */
struct front_prefix {
	struct xos_addr addr;
	unsigned int bits;
};

struct front_trusted {
	uint32_t n;
	struct front_prefix prefix[FRONT_TRUSTED_MAX];
};

/* Add each ADDRESS or ADDRESS/LENGTH of a list. Return: whether all are valid. */
bool front_trusted_add(struct front_trusted *t, const char *list);

bool front_trusts(const struct front_trusted *t, const struct xos_addr *addr);

/* For a @request of a trusted proxy: set @client to its last forwarded address that is not trusted. */
void front_origin(const struct front_trusted *t, const struct head *request,
		  struct xos_addr *client);

#endif
