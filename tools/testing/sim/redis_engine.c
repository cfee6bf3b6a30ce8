// SPDX-License-Identifier: GPL-2.0-or-later
#include "redis_engine.h"

#include <stdlib.h>

#include <common/base/assert.h>

#include "machine.h"

static void rights_ready(void *ctx)
{
	redis_rights_ready(((struct redis_engine *)ctx)->redis);
}

void redis_engine_start(struct redis_engine *e, struct machine *m, struct redis_limits limits)
{
	struct redis_config config = { .env = &m->env,
				       .dht = node_dht(m->node),
				       .txns = node_txns(m->node),
				       .pubsub = node_pubsub(m->node),
				       .gc = node_gc(m->node),
				       .ring = node_ring(m->node),
				       .limits = limits,
				       .version = "sim" };
	struct arena arena;

	e->acl_memory = calloc(1, acl_arena_size());
	xassert(e->acl_memory);
	arena_init(&arena, e->acl_memory, acl_arena_size());
	e->acl = acl_init(&arena,
			  &(struct acl_config){ config.env, config.dht, rights_ready, e, true });
	config.acl = e->acl;
	xassert(!redis_create(&config, &e->redis));
}

void redis_engine_stop(struct redis_engine *e)
{
	acl_stop(e->acl);
	redis_destroy(e->redis);
	free(e->acl_memory);
	*e = (struct redis_engine){};
}
