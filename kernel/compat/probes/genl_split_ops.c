// SPDX-License-Identifier: GPL-2.0-only
#include <net/genetlink.h>

#if PROBE_NEW
static int probe(const struct genl_split_ops *ops, struct sk_buff *skb, struct genl_info *info)
#else
static int probe(const struct genl_ops *ops, struct sk_buff *skb, struct genl_info *info)
#endif
{
	return ops->cmd;
}

static const struct genl_family family __maybe_unused = { .pre_doit = probe };
