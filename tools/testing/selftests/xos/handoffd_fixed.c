// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * handoffd for tests that need fixed roles and no xosd. If $XOS_FIXED_VIP is set, the agent takes the
 * desired state of one vip from that file, and follows its changes. Its planner can store nothing.
 *
 *	VIP VIA CONTACT STANDBY|-
 *	NAME ADDRESS WEIGHT active|draining	(for each member)
 */
#include <grid/agent/service.h>
#include <grid/desired/source.h>

static const struct agent_service *fixed_service(void);

#define grid_follower (*fixed_service())
/* NOLINTNEXTLINE(bugprone-suspicious-include): the agent, with one definition replaced */
#include "../../../../agents/handoffd/main.c"
#undef grid_follower

constexpr uint64_t FIXED_POLL_NS = 100 * ENV_MS;

static struct env_timer fixed_timer;

static struct xos_addr fixed_addr(const char *text, uint16_t port)
{
	struct xos_addr addr = {};

	xassert(!strcmp(text, "-") || !xos_addr_parse(text, port, &addr));
	return addr;
}

static void fixed_load(struct agent *a, FILE *f)
{
	static uint8_t spec_mem[WIRE_VIP_SPEC_SIZE_MAX], placement_mem[WIRE_VIP_PLACEMENT_SIZE_MAX];
	struct buf spec_buf = buf_of(spec_mem, sizeof(spec_mem));
	struct buf placement_buf = buf_of(placement_mem, sizeof(placement_mem));
	char vip[64], via[64], contact[64], standby[64], names[VIP_MEMBERS_MAX][64], addr[64],
		state[16];
	struct desired_change changes[] = { { .kind = VIP_KIND, .name = vip },
					    { .kind = VIP_PLACEMENT_KIND, .name = vip } };
	struct vip_placement p = { .generation = 2 };
	struct vip_spec spec = {};
	struct desired_state *next;
	char weight[16];

	xassert(fscanf(f, "%63s %63s %63s %63s", vip, via, contact, standby) == 4);
	spec.via = fixed_addr(via, 0);
	p.contact = fixed_addr(contact, HANDOFFD_PORT);
	p.standby = fixed_addr(standby, HANDOFFD_PORT);
	for (; p.n < VIP_MEMBERS_MAX &&
	       fscanf(f, "%63s %63s %15s %15s", names[p.n], addr, weight, state) == 4;
	     p.n++) {
		p.members[p.n] =
			(struct wire_vip_member){ .name = bytes_str(names[p.n]),
						  .addr = fixed_addr(addr, HANDOFFD_PORT) };
		spec.overrides[spec.overrides_n++] =
			(struct wire_vip_override){ .name = bytes_str(names[p.n]),
						    .weight = (uint32_t)strtoul(weight, NULL, 10),
						    .drain = !strcmp(state, "draining") };
	}
	xassert(!vip_spec_encode(&spec, &spec_buf) && !vip_placement_encode(&p, &placement_buf));
	changes[0].value = buf_bytes(&spec_buf);
	changes[1].value = buf_bytes(&placement_buf);
	xassert(!desired_state_apply(desired_current(a->desired), changes, 2, 1, &next));
	desired_adopt(a->desired, next, true);
}

static void fixed_poll(void *ctx)
{
	static char loaded[4096];
	char text[sizeof(loaded)] = "";
	FILE *f = fopen(getenv("XOS_FIXED_VIP"), "re");
	struct agent *a = ctx;

	xassert(f && fread(text, 1, sizeof(text) - 1, f));
	if (strcmp(text, loaded)) {
		memcpy(loaded, text, sizeof(loaded));
		rewind(f);
		fixed_load(a, f);
	}
	fclose(f);
	desired_confirm(a->desired);
	env_timer_set(env_uv_env(a->env), &fixed_timer, FIXED_POLL_NS);
}

static int fixed_run(struct agent *a)
{
	fixed_timer = (struct env_timer){ .fire = fixed_poll, .ctx = a };
	fixed_poll(a);
	return 0;
}

static void fixed_detach(struct agent *a)
{
	if (fixed_timer.fire)
		env_timer_cancel(env_uv_env(a->env), &fixed_timer);
	grid_follower.detach(a);
}

static const struct agent_service *fixed_service(void)
{
	static struct agent_service service;

	service = grid_follower;
	if (getenv("XOS_FIXED_VIP")) {
		service.run = fixed_run;
		service.detach = fixed_detach;
	}
	return &service;
}
