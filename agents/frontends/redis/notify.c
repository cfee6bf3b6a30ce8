// SPDX-License-Identifier: GPL-2.0-or-later
/* Keyspace notifications. */
#include <frontends/redis/call.h>

void call_notify(struct call *c, enum notify_class class, const char *event, struct bytes key)
{
}
