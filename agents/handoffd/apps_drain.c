// SPDX-License-Identifier: GPL-2.0-or-later
/* Drains that a program requests before it exits. The request travels in the member's health report. */
#include "apps_impl.h"

#include <errno.h>

bool apps_draining(struct apps *a, const struct xos_addr *vip)
{
	struct app *app;

	cds_list_for_each_entry(app, &a->list, node) {
		const struct group *g = app->draining ? dserver_vip_find(a->core, &app->server) :
							NULL;

		if (g && xos_addr_eq(&g->vip, vip))
			return true;
	}
	return false;
}

/* Return: the error of svc-draining. */
static uint32_t drain_state(struct apps *a, const struct group *g)
{
	const struct group_member *self = g ? group_find_addr(g, &env_uv_self(a->env)->addr) : NULL;

	if (!self || !self->weight)
		return EHOSTDOWN;
	for (const struct group_member *m = g->member; m < g->member + g->n; m++) {
		if (m != self && group_can_keep(m))
			return group_gets_clients(self) ? EINPROGRESS : 0;
	}
	return EHOSTDOWN;
}

void app_drain(struct app *app)
{
	const struct group *g = dserver_vip_find(app->all->core, &app->server);
	const struct wire_svc_draining m = { .error = drain_state(app->all, g) };

	app->draining = true;
	app_tell(app, &wire_svc_draining_msg, &m, -1);
}
