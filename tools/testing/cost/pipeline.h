/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A Redis client that sends several commands at once, as "redis-benchmark -P" does. */
#ifndef _XOS_COST_PIPELINE_H
#define _XOS_COST_PIPELINE_H

#include "redis_engine.h"

constexpr uint32_t PIPELINE_DEPTH = 16;

/* @done is called with @ctx after the last reply. @awaited: bytes of the replies that are still to come. */
struct pipeline {
	void (*done)(void *ctx);
	void *ctx;
	struct redis_client *conn;
	size_t awaited;
};

/* With the limits of xosd. */
void pipeline_engine_start(struct redis_engine *e, struct machine *m);
void pipeline_connect(struct pipeline *p, struct redis_engine *e);
/* SET, or GET, the keys with these numbers. The keys of a GET must exist. */
void pipeline_send(struct pipeline *p, bool set, const uint64_t keys[static PIPELINE_DEPTH]);

#endif
