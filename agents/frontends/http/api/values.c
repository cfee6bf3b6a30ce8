// SPDX-License-Identifier: GPL-2.0-or-later
/* Values that a client writes are stored as Redis strings, so none can pass for an internal header. */
#include "api_priv.h"

#include <errno.h>

#include <common/wire/generated/control.h>
#include <frontends/redis/value.h>

static int string_encode(struct api_request *r, struct bytes key, struct bytes *value)
{
	const struct redis_value v = { .type = REDIS_STRING, .str = *value };
	size_t len = redis_value_len(&v);
	uint8_t *stored;

	if (len == value->len || !redis_is_key(key))
		return 0;
	if (v.str.len > REDIS_STRING_MAX)
		return api_fail(r, -EMSGSIZE, "'value' is longer than %d bytes", REDIS_STRING_MAX);
	stored = api_alloc(r, len);
	if (!stored)
		return -ENOMEM;
	redis_value_encode(&v, stored);
	*value = bytes_of(stored, len);
	return 0;
}

int api_values_encode(struct api_request *r)
{
	struct wire_ctl_key_put *put = r->m;
	struct wire_ctl_txn *txn = r->m;
	int err = 0;

	if (r->type == &wire_ctl_key_put_msg)
		return string_encode(r, put->key, &put->value);
	for (uint32_t i = 0; r->type == &wire_ctl_txn_msg && i < txn->steps.n && !err; i++) {
		struct wire_ctl_txn_step *s = (struct wire_ctl_txn_step *)&txn->steps.v[i];

		if (s->kind == WIRE_CTL_TXN_KIND_WRITE || s->kind == WIRE_CTL_TXN_KIND_TEST_SET)
			err = string_encode(r, s->key, &s->value);
		else if (s->kind == WIRE_CTL_TXN_KIND_EXPECT && s->counter && !s->has_writer)
			err = api_fail(
				r, -EINVAL,
				"'writer' is missing; 'expect' needs both 'counter' and 'writer' of the read");
	}
	return err;
}
