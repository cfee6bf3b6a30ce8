// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The scope of a thrifty transaction; see dht-vote in Documentation/wire/dht.yaml. It is no valid
 * txn-scope, so a node of release 0.1.0 does not try to recover the transaction.
 */
#include <kv/coordinator/thrifty/thrifty.h>

struct bytes thrifty_scope_make(struct txn *txn, uint32_t voters, const struct txn_spared *spared)
{
	size_t prefix = spared ? spared->prefix.len : 0, except = spared ? spared->except.len : 0;
	uint8_t *mem = txn_mem(txn, THRIFTY_SCOPE_HEAD + prefix + except);

	if (!mem)
		return bytes_of(NULL, 0);
	mem[0] = THRIFTY_MARK;
	mem[1] = (uint8_t)voters;
	mem[2] = (uint8_t)prefix;
	if (spared) {
		memcpy(mem + THRIFTY_SCOPE_HEAD, spared->prefix.data, prefix);
		memcpy(mem + THRIFTY_SCOPE_HEAD + prefix, spared->except.data, except);
	}
	return bytes_of(mem, THRIFTY_SCOPE_HEAD + prefix + except);
}

bool thrifty_spares(struct bytes scope, struct bytes value)
{
	size_t len = scope.len - THRIFTY_SCOPE_HEAD, prefix = scope.data[2];
	const uint8_t *at = scope.data + THRIFTY_SCOPE_HEAD;

	/* Its voters would have refused to leave the chunks behind. */
	if (dht_value_chunked(value))
		return true;
	return prefix && prefix < len &&
	       txn_spares(&(struct txn_spared){ bytes_of(at, prefix),
						bytes_of(at + prefix, len - prefix) },
			  value);
}
