// SPDX-License-Identifier: GPL-2.0-or-later
/* Polls vnoded and handoffd on this machine, so that other nodes can show what they run. */
#include "roster_priv.h"

#include <stdio.h>
#include <stdlib.h>

#include <common/daemon/ask.h>
#include <common/wire/generated/control.h>
#include <common/wire/generated/hctl.h>
#include <common/wire/generated/vctl.h>

#define PERIOD_NS   (5 * ENV_SEC)
/* Both agents together must fit a roster-detail. */
#define ITEMS_MAX   (WIRE_ROSTER_DETAIL_SERVICES_COUNT_MAX / ROSTER_AGENTS)
#define PROBLEMS    2
#define STRING_SIZE 128

/* The results of one poll; the wire structs point into @strings. */
struct findings {
	uint32_t services_n;
	uint32_t omitted;
	struct wire_roster_service services[ITEMS_MAX];
	char strings[ITEMS_MAX][2][STRING_SIZE];
	uint32_t problems_n;
	struct wire_roster_problem problems[PROBLEMS];
	char names[PROBLEMS][WIRE_ROSTER_PROBLEM_NAME_LEN_MAX + 1];
	char texts[PROBLEMS][WIRE_ROSTER_PROBLEM_TEXT_LEN_MAX + 1];
};

struct roster_agent {
	struct roster *roster;
	struct ask ask;
	struct env_timer timer;
	bool vnoded;
	bool asking_problems;
	/* One is shown while the other is filled. */
	struct findings findings[2];
	int shown;
};

static struct bytes keep(char *to, size_t size, struct bytes text)
{
	snprintf(to, size, "%.*s", (int)text.len, text.len ? (const char *)text.data : "");
	return bytes_str(to);
}

static void add_service(struct findings *f, bool vnode, struct bytes name, const char *state,
			bool good)
{
	if (f->services_n == ITEMS_MAX) {
		f->omitted++;
		return;
	}
	f->services[f->services_n] = (struct wire_roster_service){
		.name = keep(f->strings[f->services_n][0], STRING_SIZE, name),
		.state = keep(f->strings[f->services_n][1], STRING_SIZE, bytes_str(state)),
		.vnode = vnode,
		.good = good,
	};
	f->services_n++;
}

static void item(void *ctx, uint16_t type, struct bytes msg)
{
	char state[STRING_SIZE], addr[XOS_ADDR_STR_MAX];
	struct roster_agent *a = ctx;
	struct findings *f = &a->findings[!a->shown];
	uint32_t n = f->problems_n;
	struct wire_ctl_problem p;
	struct wire_vctl_item v;
	struct wire_hctl_vip h;

	if (type == WIRE_VCTL_ITEM && !wire_vctl_item_decode(msg, &v)) {
		snprintf(state, sizeof(state), "%s, %.*s, %u of %u replicas vote",
			 v.leader	   ? "leader" :
			 v.has_leader_addr ? "follower" :
					     "no leader",
			 (int)v.host.len, (const char *)v.host.data, v.voters, v.replicas);
		add_service(f, true, v.name, state,
			    (v.leader || v.has_leader_addr) && v.voters == v.replicas);
	} else if (type == WIRE_HCTL_VIP && !wire_hctl_vip_decode(msg, &h)) {
		snprintf(state, sizeof(state), "%s%s, %u members",
			 h.self_contact ? "contact node" : "member", h.draining ? ", draining" : "",
			 h.members);
		add_service(f, false, bytes_str(xos_addr_format(&h.vip, addr)), state,
			    h.version != 0);
	} else if (type == WIRE_CTL_PROBLEM && n < PROBLEMS && !wire_ctl_problem_decode(msg, &p)) {
		f->problems[f->problems_n++] = (struct wire_roster_problem){
			.name = keep(f->names[n], sizeof(f->names[n]), p.name),
			.text = keep(f->texts[n], sizeof(f->texts[n]), p.text),
			.critical = p.critical,
			.agent = bytes_str(a->ask.agent),
			.has_agent = true,
		};
	}
}

static int send_request(struct roster_agent *a)
{
	uint8_t mem[64];
	struct buf b = buf_of(mem, sizeof(mem));
	int err;

	if (a->asking_problems)
		err = wire_ctl_problems_encode(&(struct wire_ctl_problems){ .seq = 1 }, &b);
	else if (a->vnoded)
		err = wire_vctl_show_encode(&(struct wire_vctl_show){ .seq = 1 }, &b);
	else
		err = wire_hctl_vip_show_encode(&(struct wire_hctl_vip_show){ .seq = 1 }, &b);
	return err ? err : ask_begin(&a->ask, a->roster->config.run_dir, buf_bytes(&b));
}

static void finish(struct roster_agent *a)
{
	a->shown = !a->shown;
	env_timer_set(roster_env(a->roster), &a->timer, PERIOD_NS);
}

static void answered(void *ctx, int err, struct bytes text)
{
	struct roster_agent *a = ctx;

	a->asking_problems = !a->asking_problems;
	if (err || !a->asking_problems || send_request(a))
		finish(a);
}

static void poll_agent(void *ctx)
{
	struct roster_agent *a = ctx;
	struct findings *f = &a->findings[!a->shown];

	f->services_n = f->problems_n = f->omitted = 0;
	a->asking_problems = false;
	if (send_request(a))
		finish(a);
}

void roster_agents_start(struct roster *r)
{
	for (int i = 0; i < ROSTER_AGENTS; i++) {
		struct roster_agent *a = calloc(1, sizeof(*a));

		if (!a)
			return;
		a->roster = r;
		a->vnoded = !i;
		a->ask.env = r->config.env;
		a->ask.agent = a->vnoded ? "vnoded" : "handoffd";
		a->ask.item = item;
		a->ask.done = answered;
		a->ask.ctx = a;
		a->timer = (struct env_timer){ .fire = poll_agent, .ctx = a };
		env_timer_set(roster_env(r), &a->timer, ENV_SEC);
		r->agents[i] = a;
	}
}

void roster_stop(struct roster *r)
{
	for (int i = 0; r && i < ROSTER_AGENTS && r->agents[i]; i++) {
		ask_end(&r->agents[i]->ask);
		env_timer_cancel(roster_env(r), &r->agents[i]->timer);
		free(r->agents[i]);
		r->agents[i] = NULL;
	}
}

/* Append to the lists of @d, whose elements are @services and @problems. */
void roster_agents_list(const struct roster *r, struct wire_roster_detail *d,
			struct wire_roster_service *services, struct wire_roster_problem *problems)
{
	for (int i = 0; i < ROSTER_AGENTS && r->agents[i]; i++) {
		const struct findings *f = &r->agents[i]->findings[r->agents[i]->shown];

		for (uint32_t j = 0; j < f->services_n; j++)
			services[d->services.n++] = f->services[j];
		d->omitted += f->omitted;
		for (uint32_t j = 0; j < f->problems_n; j++) {
			if (d->problems.n < WIRE_ROSTER_DETAIL_PROBLEMS_COUNT_MAX)
				problems[d->problems.n++] = f->problems[j];
		}
	}
	d->has_omitted = d->omitted != 0;
}
