// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * What a client sees of stored values, and what it may store. The header of a Redis collection refers to its
 * elements, so a copy under another key would give access to them. Clients of the HTTP API see only
 * strings. Those of the control socket see the stored bytes, which a backup needs.
 */
#include "requests_impl.h"

#include <errno.h>

#include <directory/spaces.h>
#include <frontends/redis/value.h>

txn_decode_fn request_decoder(const struct request *req, struct bytes key)
{
	return control_client_local(req->client) && redis_is_key(key) ? redis_string_decode : NULL;
}

int request_decode(const struct request *req, struct bytes key, struct bytes *value)
{
	txn_decode_fn decode = request_decoder(req, key);
	uint64_t expires_us;

	return decode ? txn_decode(node_txns(req->all->node), decode, value, &expires_us) : 0;
}

const char *request_write_denied(const struct control_client *client, struct bytes key,
				 struct bytes value)
{
	const char *why = NULL;
	struct redis_value v;

	redis_value_decode(value, &v);
	if (dir_owns_key(key))
		why = "keys that begin with \\xffd belong to the directory; use 'xosctl dir'";
	else if (redis_has_elements(&v) && redis_is_key(key))
		why = "the value is the internal header of a Redis collection, which only root may write; use the Redis command COPY";
	return why && !control_client_admin(client) ? why : NULL;
}

bool request_may_write(struct requests *all, struct control_client *client, uint32_t seq,
		       struct bytes key, struct bytes value)
{
	const char *why = request_write_denied(client, key, value);

	if (!why)
		return true;
	control_audit(env_uv_env(all->env), client, "write internal data to the key", key, false);
	all->denied++;
	control_done(client, seq, -EPERM, "%s", why);
	return false;
}
