// SPDX-License-Identifier: GPL-2.0-or-later
#include "lifecycle.h"

#include <errno.h>
#include <stdlib.h>

#include <common/base/minmax.h>
#include <vnoded/service/files.h>

#include "names.h"
#include "selection.h"

#define POLL_NS (250 * ENV_MS)

void string_set(char *to, size_t size, struct bytes from)
{
	size_t len = min_u64(from.len, size - 1);

	if (len)
		memcpy(to, from.data, len);
	to[len] = '\0';
}

void vnoded_send(struct vnoded *d, const struct xos_addr *to, const struct wire_msg *type,
		 const void *m)
{
	static uint8_t memory[WIRE_DEPLOY_RESPONSE_SIZE_MAX];
	struct buf b = buf_of(memory, sizeof(memory));

	if (!wire_encode(type, m, &b))
		env_send(vnoded_env(d), to, ENV_STREAM, buf_bytes(&b));
}

bool lifecycle_full(struct vnoded *d, const struct cds_list_head *list)
{
	uint32_t n = 0;

	for (const struct cds_list_head *at = list->next; at != list; at = at->next)
		n++;
	d->commands_full += n >= LIFECYCLE_COMMANDS_MAX;
	return n >= LIFECYCLE_COMMANDS_MAX;
}

bool lifecycle_recv(struct vnoded *d, const struct env_peer *from, const struct wire_header *h)
{
	return survey_recv(d, from, h) || forward_recv(d, from, h) || retire_recv(d, h) ||
	       files_recv(d, from, h);
}

static void poll_replicas(void *ctx)
{
	struct vnoded *d = ctx;
	struct replica *r, *next;

	env_timer_set(vnoded_env(d), &d->lifecycle->timer, POLL_NS);
	if (d->stopping)
		return;
	order_avoid_leadership(d->order, desired_drained(d->agent.desired));
	cds_list_for_each_entry_safe(r, next, &d->replicas, node) {
		drain_poll(r);
		retire_poll(r);
	}
	reconciler_poll(d->lifecycle->reconciler);
	files_poll(d);
	programs_poll_vips(d);
}

int lifecycle_begin(struct vnoded *d)
{
	struct lifecycle *l = calloc(1, sizeof(*l));

	if (!l)
		return agent_fail_errno("memory", -ENOMEM);
	d->lifecycle = l;
	CDS_INIT_LIST_HEAD(&l->surveys);
	CDS_INIT_LIST_HEAD(&l->claims);
	CDS_INIT_LIST_HEAD(&l->releases);
	CDS_INIT_LIST_HEAD(&l->selections);
	CDS_INIT_LIST_HEAD(&l->placings);
	CDS_INIT_LIST_HEAD(&l->forwarded);
	CDS_INIT_LIST_HEAD(&l->accepted);
	l->watch = (struct desired_watch){ .busy = drain_busy, .ctx = d };
	desired_watch(d->agent.desired, &l->watch);
	l->timer = (struct env_timer){ .fire = poll_replicas, .ctx = d };
	env_timer_set(vnoded_env(d), &l->timer, 0);
	l->reconciler = reconciler_create(d);
	return l->reconciler && !files_begin(d) ? 0 : agent_fail_errno("memory", -ENOMEM);
}

void lifecycle_end(struct vnoded *d)
{
	struct lifecycle *l = d->lifecycle;

	if (!l)
		return;
	env_timer_cancel(vnoded_env(d), &l->timer);
	desired_unwatch(&l->watch);
	reconciler_destroy(l->reconciler);
	desired_update_cancel(&d->programs.vip_update);
	selections_end(d);
	placings_end(d);
	names_end(d);
	forwards_end(d);
	files_end(d);
	free(l);
	d->lifecycle = NULL;
}
