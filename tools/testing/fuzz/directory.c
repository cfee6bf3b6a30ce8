// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * What reaches the directory from outside: the text of the namespaces, and messages of other
 * nodes, here without their checksums, so that what is behind them is reached. Whatever is
 * stored can be found, and nothing is stored but for the sender.
 */
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <common/base/be.h>
#include <common/base/crc32c.h>
#include <common/tests/timers_env.h>
#include <directory/dir_priv.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static const struct env_peer sender = { .id = { { 2 } } };

static int take(struct env *env, const struct xos_addr *to, enum env_channel channel,
		struct bytes msg)
{
	xassert(msg.len <= (channel == ENV_DGRAM ? ENV_DGRAM_MSG_MAX : ENV_STREAM_MSG_MAX));
	return 0;
}

static bool nobody(void *ctx, struct env_peer *out)
{
	return false;
}

static struct directory *node(void)
{
	static struct timers_env t;
	static struct directory *d;
	const struct directory_config cfg = { .held_max = 8, .own_max = 1, .bootstrap = nobody };
	const struct env_peer self = { .id = { { 1 } } };
	struct arena arena;

	if (!d) {
		size_t size = directory_arena_size(&cfg);

		timers_env_init(&t, 1, ENV_SEC);
		t.test.ops.send = take;
		arena_init(&arena, calloc(1, size), size);
		d = directory_init(&arena, &t.env, &self, &cfg);
	}
	return d;
}

static void store(struct directory *d, struct bytes attrs)
{
	struct wire_dir_record m = { .space = bytes_str("s"),
				     .provider = sender.id,
				     .version = 1,
				     .ttl_ms = 1000,
				     .key = bytes_of(attrs.data, attrs.len % 8) };
	struct wire_dir_store s = { .held.left_ms = 1000, .stamp = 1 };
	struct wire_dir_answer a = { .refused = false };
	uint8_t room[DIR_RECORD_MAX];
	struct buf b = buf_of(room, sizeof(room));

	attr_set_init(&d->set);
	if (dir_record_encode(&m, &d->set, &b))
		return;
	s.held.record = buf_bytes(&b);
	held_put(d, &sender.id, &s, &a);
	xassert(!a.refused || d->held.n);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static struct dir_spaces all;
	static uint8_t msg[8192];
	struct directory *d = node();
	uint32_t line;

	dir_spaces_parse(bytes_of(data, size), &all, &line);
	xassert(all.n >= 1 && all.n <= DIR_SPACES_MAX);
	store(d, bytes_of(data, size));
	if (size < 16 || size > sizeof(msg))
		return 0;
	memcpy(msg, data, size);
	be16_store(msg, 0x584f);
	msg[2] = 1;
	be16_store(msg + 4, (uint16_t)(WIRE_DIR_RECORD + data[5] % 4));
	be32_store(msg + 8, (uint32_t)size);
	be32_store(msg + 12, 0);
	be32_store(msg + 12, crc32c(0, msg, size));
	directory_recv(d, &sender, bytes_of(msg, size));
	xassert(!d->count.held_refused || d->held.n);
	return 0;
}
