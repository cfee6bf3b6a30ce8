// SPDX-License-Identifier: GPL-2.0-or-later
/* Commands that wait for a write to one of their keys. */
#include <frontends/redis/call.h>

enum call_result call_block(struct call *c, uint32_t first, uint32_t n, uint64_t timeout_ms)
{
	return CALL_DONE;
}

void call_block_arg(struct call *c, uint32_t i, struct bytes value)
{
}

bool call_was_blocked(const struct call *c)
{
	return false;
}
