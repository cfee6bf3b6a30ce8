/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Changes to the options of certificates at run time. Nothing happens in insecure mode. */
#ifndef _XOS_SERVER_UPDATE_H
#define _XOS_SERVER_UPDATE_H

#include <common/secure/secure.h>

/* Take @names and @in_use from @config. A certificate with the new names is requested at once. */
void secure_serve_update(struct secure *s, const struct secure_server_config *config);

/* See struct secure_renewal_config. */
void secure_lifetimes_set(struct secure *s, uint32_t node_days, uint32_t grace_days);

#endif
