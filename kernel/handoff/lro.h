/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * A packet that LRO has merged cannot be split again, so Linux turns LRO off on a host that
 * forwards. The module forwards whatever the sysctls say, and from any device.
 */
#ifndef _XOS_HANDOFF_LRO_H
#define _XOS_HANDOFF_LRO_H

#include <linux/notifier.h>
#include <linux/workqueue.h>

struct net;

/**
 * struct xosh_lro - turns LRO off on the present and future devices of a network namespace
 * @net: the namespace
 * @notifier: reports new devices
 * @work: changes the devices; a notifier may run with the device's own lock held
 */
struct xosh_lro {
	struct net *net;
	struct notifier_block notifier;
	struct work_struct work;
};

int xosh_lro_setup(struct xosh_lro *lro, struct net *net);
void xosh_lro_teardown(struct xosh_lro *lro);

#endif /* _XOS_HANDOFF_LRO_H */
