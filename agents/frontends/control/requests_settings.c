// SPDX-License-Identifier: GPL-2.0-or-later
/* The machines' reports on their settings, for "xosctl config". */
#include "requests_impl.h"

#include <common/wire/generated/settings.h>
#include <grid/roster/settings_reports.h>

#define POLL_NS (20 * ENV_MS)

struct settings_request {
	struct request req;
	struct env_timer timer;
	uint64_t since_ns;
};

static void cancel(struct request *req)
{
	env_timer_cancel(env_uv_env(req->all->env), &((struct settings_request *)req)->timer);
}

static void collect(void *ctx)
{
	struct settings_request *r = ctx;
	struct settings_reports *reports = r->req.all->reports;
	struct env *env = env_uv_env(r->req.all->env);
	struct machine_report *m;

	reports_poll(reports);
	if (!reports_complete(reports, r->since_ns) &&
	    env_now(env) - r->since_ns < REPORTS_WAIT_NS) {
		env_timer_set(env, &r->timer, POLL_NS);
		return;
	}
	cds_list_for_each_entry(m, &reports->machines, node)
		REQUEST_SAY(&r->req, settings_machine, .machine = bytes_str(m->machine),
			    .text = m->text, .silent = m->answered_ns < r->since_ns);
	request_end(&r->req, 0, NULL);
}

void handle_settings_show(struct requests *all, struct control_client *client, struct bytes msg)
{
	struct settings_request *r =
		request_start(all, client, control_number(msg), sizeof(*r), cancel);

	if (!r)
		return;
	r->timer = (struct env_timer){ .fire = collect, .ctx = r };
	r->since_ns = reports_refresh(all->reports);
	collect(r);
}
