// SPDX-License-Identifier: GPL-2.0-or-later
/* Polls vnoded and handoffd on this machine, so that other nodes can show how they are. */
#include "roster_priv.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include <common/base/be.h>
#include <common/daemon/ask.h>
#include <common/wire/generated/control.h>
#include <common/wire/generated/hctl.h>
#include <common/wire/generated/vctl.h>
#include <grid/hub/hub.h>

#include "replicas.h"

#define PERIOD_NS   (3 * ENV_SEC)
/* Polls that may fail while an agent restarts. */
#define MISSES_MAX  2
/* Both agents together must fit a roster-detail. */
#define ITEMS_MAX   (WIRE_ROSTER_DETAIL_SERVICES_COUNT_MAX / ROSTER_AGENTS)
#define PROBLEMS    HEALTH_COUNT
#define STRING_SIZE 128

/* The results of one poll; the wire structs point into @strings. */
struct findings {
	uint64_t requested_ns;
	uint32_t services_n;
	uint32_t omitted;
	struct wire_roster_service services[ITEMS_MAX];
	char strings[ITEMS_MAX][2][STRING_SIZE];
	size_t vnodes_len;
	uint8_t vnodes[WIRE_ROSTER_DETAIL_VNODES_LEN_MAX];
	struct replica_reports replicas;
	uint32_t problems_n;
	struct problem problems[PROBLEMS];
	char names[PROBLEMS][WIRE_ROSTER_PROBLEM_NAME_LEN_MAX + 1];
	char texts[PROBLEMS][WIRE_ROSTER_PROBLEM_TEXT_LEN_MAX + 1];
};

struct roster_agent {
	struct roster *roster;
	struct ask ask;
	struct env_timer timer;
	bool vnoded;
	bool asking_problems;
	/* Consecutive polls that failed, and the error of the last. */
	uint32_t misses;
	int error;
	bool responded;
	/* The names of its services when it last responded. */
	char ran[STRING_SIZE];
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

static void add_vnode(struct findings *f, const struct wire_vctl_item *v)
{
	char state[REPLICA_TEXT_SIZE];
	bool good = replica_report(&f->replicas, v, state).good;

	add_service(f, true, v->name, state, good);
	if (f->vnodes_len < sizeof(f->vnodes)) {
		be16_store(f->vnodes + f->vnodes_len, roster_vnode_bit(v->name));
		f->vnodes_len += 2;
	}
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
		add_vnode(f, &v);
	} else if (type == WIRE_HCTL_VIP && !wire_hctl_vip_decode(msg, &h)) {
		snprintf(state, sizeof(state), "%s%s, %u members",
			 h.self_contact ? "contact node" : "member", h.draining ? ", draining" : "",
			 h.members);
		add_service(f, false, bytes_str(xos_addr_format(&h.vip, addr)), state,
			    h.version != 0 && !h.broken);
	} else if (type == WIRE_CTL_PROBLEM && n < PROBLEMS && !wire_ctl_problem_decode(msg, &p)) {
		f->problems[f->problems_n++] = (struct problem){
			.name = keep(f->names[n], sizeof(f->names[n]), p.name),
			.text = keep(f->texts[n], sizeof(f->texts[n]), p.text),
			.critical = p.critical,
			.agent = bytes_str(a->ask.agent),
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
	return err ? err : host_ask_begin(a->roster->config.host, &a->ask, buf_bytes(&b));
}

/* An agent that exits removes its socket, and one that is killed leaves it behind. */
static const char *failure_of(const struct roster_agent *a)
{
	if (a->error == -ETIMEDOUT)
		return "does not respond";
	if (a->misses <= MISSES_MAX)
		return NULL;
	if (a->error == -ECONNREFUSED)
		return "has died";
	if (a->error == -ENOENT)
		return *a->ran && !a->roster->config.hub->drained ? "has stopped" : NULL;
	return a->error == -EAGAIN ? "does not respond" : NULL;
}

static void report_agents(const struct roster *r)
{
	char text[HEALTH_TEXT_MAX - STRING_SIZE] = "", one[2 * STRING_SIZE];

	for (int i = 0; i < ROSTER_AGENTS && r->agents[i]; i++) {
		const struct roster_agent *a = r->agents[i];
		const char *failure = failure_of(a);

		if (!failure)
			continue;
		snprintf(one, sizeof(one), "%s %s%s%s%s", a->ask.agent, failure,
			 *a->ran ? " (it ran " : "", a->ran, *a->ran ? ")" : "");
		health_list_add(text, sizeof(text), one);
	}
	if (*text)
		health_set(roster_health(r), HEALTH_agent_failing, HEALTH_WARNING,
			   "%s; check its log and restart it", text);
	else
		health_unset(roster_health(r), HEALTH_agent_failing,
			     "the agents of this machine respond again");
}

static void finish(struct roster_agent *a, int err)
{
	const struct findings *f = &a->findings[!a->shown];

	a->error = err;
	a->responded = !err;
	a->misses = err ? a->misses + 1 : 0;
	if (!err || f->services_n)
		a->ran[0] = 0;
	for (uint32_t i = 0; i < f->services_n; i++)
		health_list_add(a->ran, sizeof(a->ran), f->strings[i][0]);
	a->shown = !a->shown;
	report_agents(a->roster);
	env_timer_set_aligned(roster_env(a->roster), &a->timer, PERIOD_NS);
}

static void answered(void *ctx, int err, struct bytes text)
{
	struct roster_agent *a = ctx;

	a->asking_problems = !a->asking_problems;
	/* An agent that cannot list its services may have a problem that explains why. */
	if (err == -ETIMEDOUT || !a->asking_problems || send_request(a))
		finish(a, err);
}

static void poll_agent(void *ctx)
{
	struct roster_agent *a = ctx;
	struct findings *f = &a->findings[!a->shown];
	int err;

	f->services_n = f->problems_n = f->omitted = 0;
	f->vnodes_len = f->replicas.states_len = f->replicas.processes_len = 0;
	f->requested_ns = env_now(roster_env(a->roster));
	a->asking_problems = false;
	err = send_request(a);
	if (err)
		finish(a, err);
}

void roster_agents_start(struct roster *r)
{
	for (int i = 0; i < ROSTER_AGENTS; i++) {
		struct roster_agent *a = calloc(1, sizeof(*a));

		if (!a)
			return;
		a->roster = r;
		a->vnoded = !i;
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
		host_ask_end(r->config.host, &r->agents[i]->ask);
		env_timer_cancel(roster_env(r), &r->agents[i]->timer);
		free(r->agents[i]);
		r->agents[i] = NULL;
	}
}

/* Append to the list of @d, whose elements are @services. */
void roster_agents_list(const struct roster *r, struct wire_roster_detail *d,
			struct wire_roster_service *services)
{
	for (int i = 0; i < ROSTER_AGENTS && r->agents[i]; i++) {
		const struct findings *f = &r->agents[i]->findings[r->agents[i]->shown];

		for (uint32_t j = 0; j < f->services_n; j++)
			services[d->services.n++] = f->services[j];
		d->omitted += f->omitted;
		if (!f->replicas.states_len)
			continue;
		d->replica_states = bytes_of(f->replicas.states, f->replicas.states_len);
		d->process_states = bytes_of(f->replicas.processes, f->replicas.processes_len);
		d->has_replica_states = d->has_process_states = true;
	}
	d->has_omitted = d->omitted != 0;
}

/* Otherwise roster_agents_vnodes() is empty, whatever vnoded stores. */
bool roster_vnoded_responds(const struct roster *r)
{
	return r->agents[0] && r->agents[0]->responded;
}

/* Of the last poll; 0 before the first has ended. */
int roster_vnoded_error(const struct roster *r)
{
	return r->agents[0] ? r->agents[0]->error : -ENOENT;
}

/* When roster_agents_vnodes() was requested; 0 before the first poll has ended. */
uint64_t roster_vnoded_requested_ns(const struct roster *r)
{
	return r->agents[0] ? r->agents[0]->findings[r->agents[0]->shown].requested_ns : 0;
}

/* Return: 0 while an agent may be running and has not reported its level. */
uint8_t roster_agents_level(const struct roster *r)
{
	const struct desired_hub *hub = r->config.hub;
	uint8_t lowest = FEATURE_LEVEL_MAX;

	if (hub->migrating && roster_env(r)->feature_level == FEATURE_LEVEL_0_4)
		lowest = FEATURE_LEVEL_0_4;
	for (int i = 0; i < ROSTER_AGENTS; i++) {
		const struct roster_agent *a = r->agents[i];
		uint8_t level = a ? hub_follower_level(r->config.hub, a->ask.agent) : 0;
		bool stopped = a && (a->error == -ENOENT || a->error == -ECONNREFUSED);

		if (level < lowest && (level || !stopped))
			lowest = level;
	}
	return lowest;
}

struct bytes roster_agents_vnodes(const struct roster *r)
{
	const struct findings *f;

	if (!r->agents[0])
		return bytes_of(NULL, 0);
	f = &r->agents[0]->findings[r->agents[0]->shown];
	return bytes_of(f->vnodes, f->vnodes_len);
}

bool roster_machine_problem(const struct roster *r, uint32_t *pos, struct problem *out)
{
	uint32_t at;

	while (*pos < HEALTH_COUNT) {
		if (health_describe(roster_health(r), (*pos)++, "xosd", out))
			return true;
	}
	at = (*pos)++ - HEALTH_COUNT;
	for (int i = 0; i < ROSTER_AGENTS && r->agents[i]; i++) {
		const struct findings *f = &r->agents[i]->findings[r->agents[i]->shown];

		if (at < f->problems_n) {
			*out = f->problems[at];
			return true;
		}
		at -= f->problems_n;
	}
	return false;
}
