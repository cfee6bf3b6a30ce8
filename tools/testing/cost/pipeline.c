// SPDX-License-Identifier: GPL-2.0-or-later
#include "pipeline.h"

#include <stdio.h>
#include <stdlib.h>

#include <common/base/assert.h>

#define TEN   "xxxxxxxxxx"
#define VALUE TEN TEN TEN TEN TEN TEN TEN TEN TEN TEN
#define KEY   "$16\r\nkey:000000000000\r\n"

static constexpr char SET[] = "*3\r\n$3\r\nSET\r\n" KEY "$100\r\n" VALUE "\r\n";
static constexpr char GET[] = "*2\r\n$3\r\nGET\r\n" KEY;
static constexpr size_t KEY_END = sizeof(GET) - sizeof("\r\n");

void pipeline_engine_start(struct redis_engine *e, struct machine *m)
{
	redis_engine_start(e, m,
			   (struct redis_limits){ .clients_max = 1024,
						  .pipeline_max = 1024,
						  .works_max = 256,
						  .args_max = 1024,
						  .request_max = 1 << 20,
						  .multi_bytes_max = 1 << 20,
						  .reads_max = 96 });
}

/* An error, or a missing value, has another length. */
static void output(void *ctx, struct bytes data)
{
	struct pipeline *p = ctx;

	if (data.len > p->awaited || data.data[0] == '-') {
		fprintf(stderr, "xos-cost: a command failed: %.*s", (int)data.len, data.data);
		exit(1);
	}
	p->awaited -= data.len;
	if (!p->awaited)
		p->done(p->ctx);
}

static void ready(void *ctx)
{
}

void pipeline_connect(struct pipeline *p, struct redis_engine *e)
{
	const struct redis_owner owner = { .output = output, .ready = ready, .ctx = p };

	p->conn = redis_client_new(e->redis, &owner, "[::1]:9", false);
	xassert(p->conn);
}

void pipeline_send(struct pipeline *p, bool set, const uint64_t keys[static PIPELINE_DEPTH])
{
	const struct bytes command = bytes_str(set ? SET : GET);
	uint8_t text[PIPELINE_DEPTH * sizeof(SET)], *at = text;

	for (uint32_t i = 0; i < PIPELINE_DEPTH; i++, at += command.len) {
		uint8_t *digit = (uint8_t *)memcpy(at, command.data, command.len) + KEY_END;

		for (uint64_t rest = keys[i]; rest; rest /= 10)
			*--digit = (uint8_t)('0' + rest % 10);
	}
	p->awaited = PIPELINE_DEPTH * strlen(set ? "+OK\r\n" : "$100\r\n" VALUE "\r\n");
	xassert(redis_client_feed(p->conn, text, (size_t)(at - text)) == at - text);
}
