// SPDX-License-Identifier: GPL-2.0-only
#include "lro.h"

#include <linux/netdevice.h>
#include <linux/rtnetlink.h>

static void lro_disable(struct work_struct *work)
{
	struct xosh_lro *lro = container_of(work, struct xosh_lro, work);
	struct net_device *dev;

	rtnl_lock();
	for_each_netdev(lro->net, dev)
		dev_disable_lro(dev);
	rtnl_unlock();
}

static int lro_event(struct notifier_block *nb, unsigned long event, void *ptr)
{
	if (event == NETDEV_REGISTER)
		schedule_work(&container_of(nb, struct xosh_lro, notifier)->work);
	return NOTIFY_DONE;
}

/**
 * xosh_lro_setup() - turn LRO off in a network namespace
 * @lro: result
 * @net: network namespace
 *
 * Takes the RTNL lock. On return, the existing devices have been changed.
 *
 * Return: 0 or a negative error.
 */
int xosh_lro_setup(struct xosh_lro *lro, struct net *net)
{
	int err;

	lro->net = net;
	lro->notifier.notifier_call = lro_event;
	INIT_WORK(&lro->work, lro_disable);
	/* This reports the existing devices too. */
	err = register_netdevice_notifier_net(net, &lro->notifier);
	flush_work(&lro->work);
	return err;
}

/* LRO stays off, as it does when IP forwarding ends. */
void xosh_lro_teardown(struct xosh_lro *lro)
{
	unregister_netdevice_notifier_net(lro->net, &lro->notifier);
	cancel_work_sync(&lro->work);
}
