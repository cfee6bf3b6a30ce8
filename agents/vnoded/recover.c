// SPDX-License-Identifier: GPL-2.0-or-later
#include "recover.h"

#include <errno.h>

#include <common/daemon/log.h>
#include <common/daemon/recovery.h>
#include <vnode/lifecycle/registry.h>
#include <vnode/order/backup.h>
#include <vnode/program/disk.h>

#define POLL_NS (10 * ENV_MS)

struct flush {
	struct vnoded *d;
	struct env_timer timer;
};

/* A machine that stores no keys is unknown to xosd, but may have a replica. */
static int revoke_members(struct vnoded *d, const struct order_members *members)
{
	for (uint32_t i = 0; i < members->n; i++) {
		if (recovery_revoke(&d->agent, &members->v[i].id))
			return -1;
	}
	return 0;
}

/* Return: why the replica is of no use, or NULL. */
static const char *take_over(struct vnoded *d, struct order_group *g, const struct order_info *info)
{
	enum order_status status;

	/* Such an image mixes blocks of different times, and the log cannot repair it. */
	if (volume_disk_newest(d->config.agent.data_dir, info->id) > info->last)
		return "its volume was being copied, or is unreadable";
	status = order_force_alone(g, vnoded_addr(d));
	if (status == ORDER_OK)
		return NULL;
	return status == ORDER_BUSY ? "its log is full" : "its replica here is empty or damaged";
}

static void poll_flush(void *ctx)
{
	struct flush *f = ctx;

	if (order_durable(f->d->order))
		env_uv_stop(f->d->agent.env, 0);
	else if (order_stats(f->d->order)->refused_writes)
		env_uv_stop(f->d->agent.env, -agent_fail_errno("log", -ENOSPC));
	else
		env_timer_set(vnoded_env(f->d), &f->timer, POLL_NS);
}

int recover_groups(struct vnoded *d)
{
	struct flush f = { d, { .fire = poll_flush, .ctx = &f } };
	char number[GROUP_DIGITS + 1];
	uint64_t id = 0;
	int status;

	/* xosctl shows the output as a warning. */
	memset(vnoded_env(d)->log_level, ENV_WARN, ENV_SUB_COUNT);
	while ((id = order_group_next(d->order, id))) {
		struct order_group *g = order_group_stored(d->order, id);
		const char *name = listing_name(d->agent.desired, id), *obstacle;
		struct order_info info;

		order_group_info(g, &info);
		if (revoke_members(d, &info.members))
			return 1;
		obstacle = take_over(d, g, &info);
		if (obstacle)
			log_say(ENV_ERR, "virtual node %s is not recovered: %s; restore its backup",
				*name ? name : group_format(id, number), obstacle);
	}
	env_timer_set(vnoded_env(d), &f.timer, 0);
	status = env_uv_run(d->agent.env);
	env_timer_cancel(vnoded_env(d), &f.timer);
	return status;
}
