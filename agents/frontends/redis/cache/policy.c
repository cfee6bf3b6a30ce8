// SPDX-License-Identifier: GPL-2.0-or-later
/* The values of maxmemory-policy. xosctl checks them too, and does not link the engine. */
#include <frontends/redis/cache/cache.h>

#include <strings.h>

static const struct evict_policy policies[] = {
	{ "noeviction", EVICT_NEVER, false },	   { "allkeys-lru", EVICT_LRU, false },
	{ "allkeys-lfu", EVICT_LFU, false },	   { "allkeys-random", EVICT_RANDOM, false },
	{ "volatile-lru", EVICT_LRU, true },	   { "volatile-lfu", EVICT_LFU, true },
	{ "volatile-random", EVICT_RANDOM, true }, { "volatile-ttl", EVICT_TTL, true },
};

const struct evict_policy *evict_policy_find(struct bytes name)
{
	for (size_t i = 0; i < sizeof(policies) / sizeof(*policies); i++) {
		if (name.len == strlen(policies[i].name) &&
		    !strncasecmp((const char *)name.data, policies[i].name, name.len))
			return &policies[i];
	}
	return NULL;
}
