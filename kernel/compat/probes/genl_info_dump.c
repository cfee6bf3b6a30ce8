// SPDX-License-Identifier: GPL-2.0-only
#include <net/genetlink.h>

static struct nlattr __maybe_unused **probe(struct netlink_callback *cb)
{
#if PROBE_NEW
	return genl_info_dump(cb)->attrs;
#else
	return genl_dumpit_info(cb)->attrs;
#endif
}
