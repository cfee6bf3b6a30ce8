// SPDX-License-Identifier: GPL-2.0-or-later
/* Every node can show and cancel a pending change. No safety rule depends on these messages. */
#include <overlay/ring/reconfigure/reconfigure_priv.h>

#include <overlay/ring/members/members.h>

/* A change ends with its coordinator, so a report is valid only for this long. */
#define VALID_NS (5 * ENV_SEC)

static bool remote_valid(const struct ring *ring)
{
	return env_now(ring->env) < ring->reconfigure->remote.until_ns;
}

const struct reconfigure_status *reconfigure_progress(const struct ring *ring)
{
	const struct reconfigure_status *own = reconfigure_status(ring);
	const struct reconfigure_status *remote = &ring->reconfigure->remote.status;

	return own->running || !remote_valid(ring) || remote->command == own->command ? own :
											remote;
}

uint8_t reconfigure_target(const struct ring *ring)
{
	const struct reconfigure_status *s = reconfigure_progress(ring);

	return s->running ? s->replicas : ring->reconfigure->part.plan.replicas;
}

static void progress_send(struct ring *ring, const struct reconfigure_status *s,
			  const struct env_peer *to)
{
	const struct wire_reconfigure_progress m = {
		.grid = ring->hard.grid,
		.command = s->command,
		.running = s->running,
		.replicas = s->replicas,
		.step = s->step,
		.obstacle = (uint8_t)s->obstacle,
		.addr = s->addr,
		.has_addr = s->addr.port,
		.machine = bytes_str(s->machine),
		.machines = s->machines,
		.copied = s->copied,
	};

	ring_link_send(ring->link, &wire_reconfigure_progress_msg, &m, to, true);
}

/* The coordinator is one of the receivers, so it informs client agents like any other member. */
void change_progress_publish(struct ring *ring)
{
	for (uint32_t i = 0; i < members_count(ring); i++) {
		const struct member *m = members_at(ring, i);

		if (m->state < MEMBER_DOWN)
			progress_send(ring, reconfigure_status(ring), &m->peer);
	}
}

void reconfigure_inform(struct ring *ring, const struct env_peer *client)
{
	if (!ring->cfg.client && remote_valid(ring))
		progress_send(ring, &ring->reconfigure->remote.status, client);
}

/* Return: false if it is too late, or @command is not pending. */
bool change_cancel(struct ring *ring, uint64_t command)
{
	const struct reconfigure_status *s = reconfigure_progress(ring);
	const struct wire_reconfigure_cancel m = { .command = command };
	struct change_remote *r = &ring->reconfigure->remote;

	if (!s->running || s->command != command)
		return false;
	if (s == reconfigure_status(ring))
		return change_coordinator_cancel(ring);
	r->cancel = command;
	ring_link_send(ring->link, &wire_reconfigure_cancel_msg, &m, &r->sender, true);
	return true;
}

static bool is_news(const struct ring *ring, const struct env_peer *from,
		    const struct wire_reconfigure_progress *m)
{
	const struct reconfigure_status *known = &ring->reconfigure->remote.status;

	if (xos_id_eq(&from->id, &ring->hard.id))
		return m->command == reconfigure_status(ring)->command;
	if (m->command == known->command)
		return known->running;
	return m->running || !reconfigure_progress(ring)->running;
}

void change_progress_recv(struct ring *ring, const struct env_peer *from,
			  const struct wire_reconfigure_progress *m)
{
	struct change_remote *r = &ring->reconfigure->remote;

	if (m->grid != ring->hard.grid || m->obstacle >= RECONFIGURE_OBSTACLES ||
	    !is_news(ring, from, m))
		return;
	r->sender = *from;
	r->until_ns = env_now(ring->env) + VALID_NS;
	r->status = (struct reconfigure_status){ .command = m->command,
						 .running = m->running,
						 .replicas = m->replicas,
						 .step = m->step,
						 .obstacle = m->obstacle,
						 .addr = m->addr,
						 .machines = m->machines,
						 .copied = m->copied };
	xassert(m->machine.len < sizeof(r->status.machine));
	if (m->machine.len)
		memcpy(r->status.machine, m->machine.data, m->machine.len);
	if (r->cancel == m->command)
		change_cancel(ring, m->command);
}
