/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The Redis front end of a simulated machine, without sockets. Every client may do everything. */
#ifndef _XOS_SIM_REDIS_ENGINE_H
#define _XOS_SIM_REDIS_ENGINE_H

#include <frontends/redis/redis.h>

struct machine;

/* Zero while it is stopped. */
struct redis_engine {
	struct redis *redis;
	struct acl *acl;
	void *acl_memory;
};

void redis_engine_start(struct redis_engine *e, struct machine *m, struct redis_limits limits);
/* After its last client has gone. */
void redis_engine_stop(struct redis_engine *e);

#endif
