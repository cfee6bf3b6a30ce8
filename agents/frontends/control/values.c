// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Between the values of clients and their stored form (frontends/redis/value.h), for xosctl, libxos and
 * the HTTP API. These clients see the strings that Redis clients see. Only backups and repairs request
 * the stored form.
 */
#include "requests_impl.h"

#include <errno.h>

#include <directory/spaces.h>
#include <frontends/redis/keyspace/name.h>
#include <kv/runner/runner.h>

static bool collection_release(void *ctx, struct bytes key, struct bytes stored,
			       struct txn_side_write *out)
{
	struct requests *all = ctx;
	struct redis_value v;

	redis_value_decode(stored, &v);
	if (!redis_has_elements(&v) || !redis_is_key(key))
		return false;
	redis_garbage_mark(&v.id, v.type, out);
	if (!all->redis && all->redis_start && !env_timer_armed(all->redis_start))
		env_timer_set(env_uv_env(all->env), all->redis_start, 0);
	return true;
}

static bool long_name_delete(struct bytes key, struct txn_side_write *out)
{
	static_assert(sizeof(out->mem) >= NAME_ITEM_LEN);
	out->key = name_item_key(key, out->mem);
	out->value = bytes_of(NULL, 0);
	return out->key.len;
}

void values_init(struct requests *all)
{
	all->codec = (struct txn_codec){ .decode = redis_string_decode,
					 .containers = &redis_not_strings,
					 .release = collection_release,
					 .companion = long_name_delete,
					 .ctx = all };
	runner_codec_set(node_txns(all->node), &all->codec);
}

const struct txn_codec *values_codec(const struct requests *all, struct bytes key)
{
	return redis_is_key(key) ? &all->codec : NULL;
}

int value_decode(const struct requests *all, struct bytes key, struct bytes *value)
{
	const struct txn_codec *codec = values_codec(all, key);
	uint64_t expires_us;

	return codec ? txn_decode(node_txns(all->node), codec, value, &expires_us) : 0;
}

const char *value_type(struct bytes stored)
{
	struct redis_value v;

	redis_value_decode(stored, &v);
	return redis_type_name(v.type);
}

size_t value_stored_len(struct bytes key, struct bytes value)
{
	const struct redis_value v = { .type = REDIS_STRING, .str = value };

	return redis_is_key(key) ? redis_value_len(&v) : value.len;
}

struct bytes value_encode(struct bytes key, struct bytes value, uint8_t *out)
{
	const struct redis_value v = { .type = REDIS_STRING, .str = value };
	size_t header = redis_is_key(key) ? redis_header_encode(&v, out) : 0;

	if (value.len)
		memcpy(out + header, value.data, value.len);
	return bytes_of(out, header + value.len);
}

const char *request_write_denied(const struct control_client *client, struct bytes key)
{
	if (!dir_owns_key(key) || control_client_admin(client))
		return NULL;
	return "keys that begin with \\xffd belong to the directory; use 'xosctl dir'";
}

bool request_may_write(struct requests *all, struct control_client *client, uint32_t seq,
		       struct bytes key)
{
	const char *why = request_write_denied(client, key);

	if (!why)
		return true;
	control_audit(env_uv_env(all->env), client, "write internal data to the key", key, false);
	all->denied++;
	control_done(client, seq, -EPERM, "%s", why);
	return false;
}
