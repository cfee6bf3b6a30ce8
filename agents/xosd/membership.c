// SPDX-License-Identifier: GPL-2.0-or-later
#include "membership.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <common/daemon/datadir.h>
#include <common/daemon/health.h>
#include <common/daemon/log.h>
#include <common/env/file_work.h>
#include <common/secure/file.h>
#include <common/secure/other_grid.h>
#include <common/secure/pki/lifetime.h>
#include <overlay/ring/reconfigure/reconfigure.h>

#define POLL_NS	      (250 * ENV_MS)
#define START_POLL_NS (5 * ENV_MS)
/* After this, the control socket opens although the node has not been admitted. */
#define WAIT_NS	      (5 * ENV_SEC)
/* Longer than the interval at which members contact a node that they have lost. */
#define LISTEN_NS     (2500 * ENV_MS)
/* Another grid is reported for this long after it last responded. */
#define FOREIGN_NS    (60 * ENV_SEC)
/* In the run directory, which survives the loss of the data directory until the next boot. */
#define MEMBER	      "member"
/* Result of the event loop that is no exit status. */
#define GO_ON	      (-1)

static const char *member_path(const struct membership *m, char *out)
{
	snprintf(out, AGENT_PATH_MAX, "%s/" MEMBER, m->config->agent.run_dir);
	return out;
}

static bool was_member(const struct membership *m)
{
	char path[AGENT_PATH_MAX], name[CONFIG_TEXT_MAX + 1] = "";
	FILE *f = fopen(member_path(m, path), "re");

	if (!f)
		return false;
	if (fgets(name, sizeof(name), f))
		name[strcspn(name, "\n")] = 0;
	fclose(f);
	return !strcmp(name, m->config->agent.grid);
}

static void member_remember(struct membership *m, const struct ring_view *ring)
{
	char text[CONFIG_TEXT_MAX + 1], path[AGENT_PATH_MAX], reason[SECURE_REASON_MAX];

	if (m->remembered || !ring->complete || !ring->known_n)
		return;
	m->remembered = true;
	snprintf(text, sizeof(text), "%s\n", m->config->agent.grid);
	if (secure_file_write(member_path(m, path), 0600 | SECURE_FILE_VOLATILE, text, strlen(text),
			      reason))
		log_say(ENV_WARN, "%s", reason);
}

void membership_configure(struct membership *m, struct node_config *c)
{
	c->accept_copy = m->agent->place.accepted;
	if (m->config->init || m->config->recover_fill)
		return;
	c->create = c->create && !was_member(m);
	/* With more replicas, a new grid serves nothing until other machines have joined it. */
	c->listen_ns = c->replicas == 1 ? LISTEN_NS : 0;
}

static const char *text_of(const struct witness_place *p, char *out)
{
	return place_text(p->machine, &p->addr, out);
}

static long long seconds_of(int64_t us)
{
	return (llabs(us) + 500000) / 1000000;
}

static void clock_report(const struct membership *m, const struct witness_view *v)
{
	bool wrong = v->clock == RING_CLOCK_WRONG;

	if (v->clock <= RING_CLOCK_OK) {
		health_clear(HEALTH_clock, "the clock agrees with the other nodes again");
		return;
	}
	if (v->held) {
		health_report(
			HEALTH_clock, HEALTH_WARNING,
			"the clocks of most machines have jumped ahead; the grid keeps its previous time "
			"for %lld minutes and then follows them, which expires keys accordingly. If the "
			"new time is wrong, correct the time synchronization now",
			RING_CLOCK_HOLD_US / 60000000);
		return;
	}
	health_report(HEALTH_clock, wrong ? HEALTH_CRITICAL : HEALTH_WARNING,
		      "the clock of this machine (%s) is %lld s %s the other nodes: this node %s "
		      "until the clock is corrected; check the time synchronization",
		      m->config->machine, seconds_of(v->ahead_us),
		      v->ahead_us > 0 ? "ahead of" : "behind",
		      wrong ? "refuses client requests and expires nothing" : "uses their time");
}

static void peer_clocks_report(const struct witness_view *v)
{
	char text[HEALTH_TEXT_MAX], place[PLACE_TEXT_MAX];
	size_t len = 0;

	if (!v->clocks_n) {
		health_clear(HEALTH_peer_clock, "no other node has a wrong clock any more");
		return;
	}
	for (uint32_t i = 0; i < v->clocks_n && len < sizeof(text); i++) {
		const struct witness_offset *o = &v->clocks[i];

		len += (size_t)snprintf(text + len, sizeof(text) - len,
					"the clock of %s is %lld s %s; ", text_of(&o->place, place),
					seconds_of(o->ahead_us),
					o->ahead_us > 0 ? "ahead" : "behind");
	}
	health_report(HEALTH_peer_clock, HEALTH_WARNING,
		      "%.450scheck the time synchronization there", text);
}

static void rebuild_report(const struct membership *m, const struct other_grid *o)
{
	const struct rebuild_exchange *ids = &o->rebuild;
	char addr[XOS_ADDR_STR_MAX], date[LIFETIME_DATE_MAX];

	xos_addr_format(&o->addr, addr);
	if (ids->own.time_s >= ids->peer.time_s)
		health_report(
			HEALTH_second_grid, HEALTH_WARNING,
			"node %s at %s is refused, because it is from before this grid was rebuilt "
			"from a backup on %s; nothing needs to be done here. Unless this grid is a "
			"restore drill, stop the agents there, erase their data directories and join "
			"that machine again",
			o->name, addr, lifetime_date((int64_t)ids->own.time_s, date));
	else
		health_report(
			HEALTH_second_grid, node_leased(m->node) ? HEALTH_WARNING : HEALTH_CRITICAL,
			"node %s at %s is refused, because its grid was rebuilt from a backup on %s "
			"and this machine is from before that; if that grid has replaced this one, "
			"stop the agents here, erase their data directories and join it (\"xosctl "
			"salvage\" saves the old keys first). A restore drill does not affect this grid",
			o->name, addr, lifetime_date((int64_t)ids->peer.time_s, date));
}

static void grids_report(const struct membership *m, const struct witness_view *v, uint64_t now)
{
	const struct other_grid *other = secure_other_grid(m->agent->secure);
	const char *name = m->config->agent.grid;
	char place[PLACE_TEXT_MAX];

	if (v->phase == WITNESS_SUPERSEDED)
		health_report(
			HEALTH_second_grid, HEALTH_CRITICAL,
			"this node has stopped serving: it belongs to a second grid named %s, "
			"founded while the first still existed with %s. On every node of the "
			"second grid, stop xosd, remove \"create = yes\", move the store away and "
			"join the first; \"xosctl salvage\" reads the old stores",
			name, text_of(&v->other, place));
	else if (v->foreign_ns && now - v->foreign_ns < FOREIGN_NS)
		health_report(
			HEALTH_second_grid, HEALTH_WARNING,
			"%s belongs to a second grid that is also named %s and shares no data "
			"with this one; stop the nodes of the grid that should not exist",
			text_of(&v->foreign, place), name);
	else if (other->seen_ns && now - other->seen_ns < FOREIGN_NS)
		rebuild_report(m, other);
	else
		health_clear(HEALTH_second_grid, "the second grid no longer responds");
}

static void replicas_report(const struct membership *m, const struct ring_view *ring)
{
	if (!m->config->replicas_set || !ring->replicas || ring->replicas == m->config->replicas ||
	    reconfigure_record(node_ring(m->node))->generation) {
		health_clear(HEALTH_replicas_setting, "the replicas setting matches the grid");
		return;
	}
	health_report(
		HEALTH_replicas_setting, HEALTH_WARNING,
		"error in xosd.conf: replicas = %u has no effect; the grid was founded with "
		"replicas = %u. To change that, run \"xosctl config set replicas N\"; otherwise correct the setting",
		(unsigned int)m->config->replicas, ring->replicas);
}

static void copy_refuse(struct membership *m, const struct witness_view *v)
{
	char why[PLACE_TEXT_MAX + 96], place[PLACE_TEXT_MAX];

	text_of(&v->other, place);
	if (v->phase == WITNESS_STALE)
		snprintf(why, sizeof(why), "the original has run on %s since the copy was made",
			 place);
	else
		snprintf(why, sizeof(why), "the original is running on %s", place);
	place_accepted(m->agent);
	place_refuse(m->agent, why);
	env_uv_stop(m->agent->env, 1);
}

static void admit(struct membership *m, const struct ring_view *ring)
{
	char path[AGENT_PATH_MAX];

	m->running = true;
	if (m->config->create && !ring_grid(node_ring(m->node)) && was_member(m))
		log_say(ENV_WARN,
			"the data directory is empty, but this machine has been a member of grid %s: "
			"it waits for that grid instead of founding a second grid. To found a new one, "
			"remove %s and restart",
			m->config->agent.grid, member_path(m, path));
	if (!m->config->init)
		m->admitted(m->ctx);
}

static bool wait_is_over(const struct membership *m, const struct witness_view *v,
			 const struct ring_view *ring, uint64_t now)
{
	if (ring->state == RING_FAILED)
		return true;
	if (m->config->init)
		return v->generation > m->generation;
	return m->running || now >= m->wait_until_ns;
}

static void poll_node(void *ctx)
{
	char copy[PLACE_TEXT_MAX], original[PLACE_TEXT_MAX];
	struct membership *m = ctx;
	struct env *env = env_uv_env(m->agent->env);
	struct witness_view v;
	struct ring_view ring;

	witness_view_get(node_witness(m->node), &v);
	node_view(m->node, &ring);
	if (v.phase == WITNESS_STALE || v.phase == WITNESS_DUPLICATE) {
		copy_refuse(m, &v);
		return;
	}
	if (v.phase == WITNESS_ROLLED_BACK) {
		place_rolled_back(m->agent);
		env_uv_stop(m->agent->env, 1);
		return;
	}
	if (v.phase == WITNESS_RUNNING && !m->running)
		admit(m, &ring);
	if (v.generation > m->generation)
		place_accepted(m->agent);
	if (v.copy_ns != m->copy_ns)
		place_copy_seen(m->agent, text_of(&v.copy, copy), text_of(&v.original, original));
	m->copy_ns = v.copy_ns;
	clock_report(m, &v);
	peer_clocks_report(&v);
	grids_report(m, &v, env_now(env));
	replicas_report(m, &ring);
	member_remember(m, &ring);
	if (m->waiting && wait_is_over(m, &v, &ring, env_now(env))) {
		m->waiting = false;
		env_uv_stop(m->agent->env, GO_ON);
	}
	env_timer_set_aligned(env, &m->timer, m->waiting ? START_POLL_NS : POLL_NS);
}

int membership_wait(struct membership *m)
{
	struct env *env = env_uv_env(m->agent->env);
	struct witness_view v;
	struct ring_view ring;
	int status;

	if (m->config->init && ring_grid(node_ring(m->node))) {
		agent_fail("--init",
			   "this node already belongs to a grid; start xosd without --init");
		return 1;
	}
	witness_view_get(node_witness(m->node), &v);
	m->generation = v.generation;
	status = node_start(m->node);
	if (status) {
		agent_fail_errno("node", status);
		return 1;
	}
	m->waiting = true;
	m->wait_until_ns = env_now(env) + WAIT_NS;
	m->timer = (struct env_timer){ .fire = poll_node, .ctx = m };
	env_timer_set(env, &m->timer, 0);
	status = file_work_run(m->agent->env);
	/* A refusal, a failed store or a signal has ended the loop. */
	if (status != GO_ON)
		return status;
	node_view(m->node, &ring);
	if (ring.state == RING_FAILED && witness_phase(node_witness(m->node)) != WITNESS_SUPERSEDED)
		return 1;
	if (m->config->init) {
		log_say(ENV_INFO,
			"grid %s is founded with %u replicas; now start xosd without --init",
			m->config->agent.grid, ring.replicas);
		return 0;
	}
	if (!m->running && ring.state != RING_FAILED)
		log_say(ENV_WARN,
			"this node has a new address and serves nothing until a member confirms that it "
			"is not a copy; set \"join\" to the address of a running member");
	return GO_ON;
}
