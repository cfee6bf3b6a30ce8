/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Validating a read that a local copy has served; see struct dht_fallback. */
#ifndef _XOS_KV_API_FALLBACK_H
#define _XOS_KV_API_FALLBACK_H

#include <kv/api/outage.h>

/* Would the copy still serve a read of the key, and with this version? */
bool dht_fallback_valid(struct dht *dht, struct bytes key, const struct dht_version *version);

#endif
