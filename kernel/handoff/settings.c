// SPDX-License-Identifier: GPL-2.0-only
#include "settings.h"

#include "net.h"
#include "netlink.h"

#define SETTINGS_ATTR(i) (XOS_HANDOFF_A_SETTINGS_CLIENTS_MAX + (i))

static_assert(SETTINGS_ATTR(XOSH_SETTINGS_N - 1) == XOS_HANDOFF_A_SETTINGS_MAX);

static const u32 settings_default[XOSH_SETTINGS_N] = {
	[XOSH_CLIENTS_MAX] = XOS_HANDOFF_CLIENTS_DEFAULT,
	[XOSH_GATES_MAX] = XOS_HANDOFF_GATES_DEFAULT,
	[XOSH_BINDINGS_MAX] = XOS_HANDOFF_BINDINGS_DEFAULT,
	[XOSH_HOLD_PACKETS_MAX] = XOS_HANDOFF_HOLD_PACKETS_DEFAULT,
	[XOSH_HOLD_BYTES_MAX] = XOS_HANDOFF_HOLD_BYTES_DEFAULT,
	[XOSH_HOLD_BYTES_ALL_MAX] = XOS_HANDOFF_HOLD_BYTES_ALL_DEFAULT,
};

void xosh_settings_init(struct xosh_net *xn)
{
	memcpy(xn->settings, settings_default, sizeof(xn->settings));
}

int xosh_nl_settings_set_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct xosh_net *xn = xosh_nl_net(info);
	unsigned int i;

	for (i = 0; i < XOSH_SETTINGS_N; i++)
		if (info->attrs[SETTINGS_ATTR(i)])
			WRITE_ONCE(xn->settings[i], nla_get_u32(info->attrs[SETTINGS_ATTR(i)]));
	return 0;
}

static int settings_fill(struct sk_buff *skb, const void *arg)
{
	unsigned int i;

	for (i = 0; i < XOSH_SETTINGS_N; i++)
		if (nla_put_u32(skb, SETTINGS_ATTR(i), xosh_setting(arg, i)))
			return -EMSGSIZE;
	return 0;
}

int xosh_nl_settings_get_doit(struct sk_buff *skb, struct genl_info *info)
{
	return xosh_nl_reply(info, XOS_HANDOFF_CMD_SETTINGS_GET, settings_fill, xosh_nl_net(info));
}
