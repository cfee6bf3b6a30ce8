// SPDX-License-Identifier: GPL-2.0-or-later
/* xosctl vnode monitor: a line for each replica here, and another one whenever that would differ. */
#include "vnoded.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include <common/base/crc32c.h>
#include <common/wire/generated/control.h>

#define PERIOD_NS (100 * ENV_MS)
#define LINE_LEN  (WIRE_CTL_TEXT_MAX + 1)

static void say(struct vnoded *d, const struct monitor *m, const char *object, const char *event,
		const char *text)
{
	CONTROL_SAY(m->client, m->seq, ctl_event, .time_ns = env_wall(env_uv_env(d->agent.env)),
		    .object = bytes_str(object), .event = bytes_str(event),
		    .text = bytes_str(text));
}

static void say_all(struct vnoded *d, const char *object, const char *event, const char *text)
{
	for (int i = 0; i < VNODED_MONITORS_MAX; i++) {
		if (d->monitors[i].client)
			say(d, &d->monitors[i], object, event, text);
	}
}

/* False while it does not know what it is. */
static bool describe(const struct replica *r, char *line)
{
	const struct vnode_about *a = vnode_about(r->core);
	const struct vnode_stats *s = vnode_stats(r->core);
	char leader[XOS_ADDR_STR_MAX] = "none";
	struct order_member member;
	struct order_info info;

	if (!a)
		return false;
	order_group_info(r->group, &info);
	if (order_leader(r->group, &member))
		xos_addr_format(&member.addr, leader);
	snprintf(line, LINE_LEN,
		 "%s leader %s term %llu replicas %u service %.64s policy %s scheduler %s host %s"
		 " skipped %llu diverged %llu",
		 a->name, leader, (unsigned long long)info.term, info.members.n, a->path,
		 vnode_policy_name(a->policy), vsched_name(a->scheduler),
		 vnode_host_name(vnode_host_state(r->core)), (unsigned long long)s->skipped,
		 (unsigned long long)s->diverged);
	return true;
}

static void look(void *ctx)
{
	struct vnoded *d = ctx;
	char line[LINE_LEN];
	struct replica *r;
	uint32_t hash;

	env_timer_set(env_uv_env(d->agent.env), &d->monitor_timer, PERIOD_NS);
	cds_list_for_each_entry(r, &d->replicas, node) {
		if (!describe(r, line))
			continue;
		hash = crc32c(0, line, strlen(line)) | 1;
		if (hash != r->described)
			say_all(d, "vnode", r->described ? "change" : "create", line);
		r->described = hash;
	}
}

void monitor_from_client(struct vnoded *d, struct control_client *client, uint32_t seq)
{
	struct monitor *m = d->monitors;
	char line[LINE_LEN];
	struct replica *r;

	while (m < d->monitors + VNODED_MONITORS_MAX && m->client)
		m++;
	if (m == d->monitors + VNODED_MONITORS_MAX) {
		d->monitors_full++;
		control_done(client, seq, -ENOBUFS, "too many monitors; the limit is %d",
			     VNODED_MONITORS_MAX);
		return;
	}
	d->monitor_timer.fire = look;
	d->monitor_timer.ctx = d;
	look(d);
	*m = (struct monitor){ .client = client, .seq = seq };
	cds_list_for_each_entry(r, &d->replicas, node) {
		if (describe(r, line))
			say(d, m, "vnode", "exists", line);
	}
}

void monitors_of_client_end(struct vnoded *d, struct control_client *client)
{
	bool any = false;

	for (int i = 0; i < VNODED_MONITORS_MAX; i++) {
		if (d->monitors[i].client == client)
			d->monitors[i].client = NULL;
		any = any || d->monitors[i].client;
	}
	if (!any)
		env_timer_cancel(env_uv_env(d->agent.env), &d->monitor_timer);
}

void monitor_deleted(const struct replica *r)
{
	say_all(r->d, "vnode", "destroy", replica_name(r));
}

void monitor_machine(struct vnoded *d, const struct xos_addr *addr, const char *state)
{
	char text[XOS_ADDR_STR_MAX], line[LINE_LEN];

	snprintf(line, sizeof(line), "%s %s", xos_addr_format(addr, text), state);
	say_all(d, "node", "change", line);
}
