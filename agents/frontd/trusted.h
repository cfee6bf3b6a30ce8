/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Proxies in front of frontd, such as a CDN, that may name the client in X-Forwarded-For. */
#ifndef _XOS_FRONTD_TRUSTED_H
#define _XOS_FRONTD_TRUSTED_H

#include <common/base/addr.h>
#include <common/daemon/config.h>
#include <common/net/http/head.h>

/* For a @request of a trusted proxy: set @client to its last forwarded address that is not trusted. */
void front_origin(const struct config_list *trusted, const struct head *request,
		  struct xos_addr *client);

#endif
