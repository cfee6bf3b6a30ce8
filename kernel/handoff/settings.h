/* SPDX-License-Identifier: GPL-2.0-only */
/* The settings of a network namespace, which limit its tables. */
#ifndef _XOS_HANDOFF_SETTINGS_H
#define _XOS_HANDOFF_SETTINGS_H

/* In the order of the netlink attributes. */
enum xosh_setting {
	XOSH_CLIENTS_MAX,
	XOSH_GATES_MAX,
	XOSH_BINDINGS_MAX,
	XOSH_HOLD_PACKETS_MAX,
	XOSH_HOLD_BYTES_MAX,
	XOSH_HOLD_BYTES_ALL_MAX,
	XOSH_SETTINGS_N,
};

struct xosh_net;

void xosh_settings_init(struct xosh_net *xn);

#endif /* _XOS_HANDOFF_SETTINGS_H */
