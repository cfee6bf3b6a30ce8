// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The contact node connects to the vip once per member and port, with a table entry that selects
 * the member. This tests the steering, the tunnel, the member's address, its firewall and its
 * listener. The connection is reset before its handshake ends, so the server does not accept it.
 */
#include "local.h"

#include <errno.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <unistd.h>

#include <linux/xos_handoff.h>

#include <common/env/socket.h>

#define SILENT_ROUNDS 2
#define RETRY_NS      (500 * ENV_MS)

/**
 * struct path - the probes of one port of a member
 * @vip: its vip
 * @member: its number
 * @state: result of the last rounds
 * @silent: consecutive rounds without a reply
 * @fallback: the current or next probe comes from the grid's network instead of the uplink
 * @filtered: the last reply was to such a probe
 * @port: index of the port
 * @due_ns: when the probe times out, or the next round starts
 * @conn: the probe
 * @fd: its socket
 * @poll: NULL between probes
 */
struct path {
	struct local_vip *vip;
	uint32_t member;
	enum path_state state;
	uint32_t silent;
	bool fallback;
	bool filtered;
	uint32_t port;
	uint64_t due_ns;
	struct dserver_conn conn;
	int fd;
	struct env_uv_poll *poll;
};

/* @v: for each member an array of VIP_PORTS_MAX, or NULL. */
struct paths {
	struct path *v[GROUP_MEMBER_MAX];
};

/* Return: the slot of a member, or with 0 a free one; NULL if there is none. */
static struct path **slot_of(struct paths *all, uint32_t member)
{
	for (uint32_t i = 0; all && i < GROUP_MEMBER_MAX; i++) {
		if ((all->v[i] ? all->v[i]->member : 0) == member)
			return &all->v[i];
	}
	return NULL;
}

static uint32_t ports_count(const struct local_vip *v)
{
	return v->spec.ports_n ?: 1;
}

/* The worst state of any port. */
enum path_state paths_state(const struct local_vip *v, uint32_t member)
{
	struct path **slot = slot_of(v->paths, member);
	enum path_state worst = PATH_WORKS;

	if (!slot)
		return v->paths ? PATH_PENDING : PATH_UNKNOWN;
	for (const struct path *p = *slot; p < *slot + ports_count(v); p++) {
		if (worst == PATH_WORKS || (p->state != PATH_WORKS && p->state > worst))
			worst = p->state;
	}
	return worst;
}

/* A vip may list no port; then one that clients use is taken. Return: 0 if none. */
static uint16_t port_at(const struct local_vip *v, uint32_t index)
{
	if (v->spec.ports_n || index)
		return index < v->spec.ports_n ? v->spec.ports[index].port : 0;
	for (uint32_t i = 0; i < v->group->n; i++) {
		const struct group_health *h = &v->group->member[i].health;

		if (group_health_listens(h, h->served[0]))
			return h->served[0];
	}
	return 0;
}

static uint64_t interval_ns(const struct local_vip *v)
{
	return v->all->config->check_path_ms * ENV_MS;
}

static void probe_close(struct path *p)
{
	if (!p->poll)
		return;
	env_uv_poll_del(p->poll);
	p->poll = NULL;
	close(p->fd);
	kernel_client_set(p->vip->all->kernel, &p->conn, 0);
}

/* Does a member answer at the port with @index: only on the grid's network, or on the uplink? */
bool paths_port_answers(const struct local_vip *v, uint32_t index, bool filtered)
{
	for (uint32_t i = 0; v->paths && i < GROUP_MEMBER_MAX; i++) {
		const struct path *p = v->paths->v[i] ? v->paths->v[i] + index : NULL;

		if (p && p->state == PATH_WORKS && p->filtered == filtered)
			return true;
	}
	return false;
}

static void round_end(struct path *p, enum path_state result)
{
	struct local_vip *v = p->vip;

	if (result != PATH_SILENT)
		p->filtered = p->fallback;
	/* A firewall may admit the clients, but not this address. */
	p->fallback = result == PATH_SILENT && !p->fallback &&
		      !paths_port_answers(v, p->port, false);
	p->silent = result == PATH_SILENT ? p->silent + 1 : 0;
	if (!p->silent || p->silent >= SILENT_ROUNDS)
		p->state = result;
	p->due_ns = env_now(v->all->env) + (result >= PATH_REFUSED ? RETRY_NS : interval_ns(v));
}

static void probe_ready(void *ctx, int events)
{
	struct path *p = ctx;
	socklen_t len = sizeof(int);
	int err = 0;

	getsockopt(p->fd, SOL_SOCKET, SO_ERROR, &err, &len);
	probe_close(p);
	if (err)
		round_end(p, err == ECONNREFUSED ? PATH_REFUSED : PATH_SILENT);
	else
		round_end(p, PATH_WORKS);
}

static bool probe_bind(struct path *p)
{
	const struct linger reset = { .l_onoff = 1 };
	const int on = 1;
	int priority;

	p->fallback &= !xos_addr_eq(&p->conn.client, &p->vip->uplink.source);
	priority = p->fallback ? 0 : XOS_HANDOFF_PROBE_PRIORITY;
	/* Each member, also this one, then sees a client on its uplink and replies there. */
	if (!p->fallback && !xos_addr_is_zero(&p->vip->uplink.source))
		p->conn.client = p->vip->uplink.source;
	setsockopt(p->fd, SOL_SOCKET, SO_PRIORITY, &priority, sizeof(priority));
	p->conn.client.port = 0;
	/* On a client, TCP_DEFER_ACCEPT delays the last segment of the handshake. */
	if (setsockopt(p->fd, SOL_SOCKET, SO_LINGER, &reset, sizeof(reset)) ||
	    setsockopt(p->fd, IPPROTO_TCP, TCP_DEFER_ACCEPT, &on, sizeof(on)) ||
	    socket_bind(p->fd, &p->conn.client))
		return false;
	return !socket_local(p->fd, &p->conn.client);
}

/* Return: false if this machine cannot probe, as without an address of the vip's family. */
static bool probe_start(struct path *p)
{
	struct local_vip *v = p->vip;
	struct vips *all = v->all;

	p->conn = (struct dserver_conn){ .vip = v->addr, .server = v->addr };
	p->conn.server.port = port_at(v, p->port);
	if (!p->conn.server.port || !kernel_source(all->kernel, &v->addr, &p->conn.client))
		return false;
	p->fd = socket_dual_stack(SOCK_STREAM | SOCK_NONBLOCK);
	if (p->fd < 0)
		return false;
	if (!probe_bind(p) ||
	    env_uv_poll_add(all->agent->env, p->fd, ENV_UV_WRITE, probe_ready, p, &p->poll)) {
		close(p->fd);
		return false;
	}
	p->due_ns = env_now(all->env) + interval_ns(v);
	return !kernel_client_set(all->kernel, &p->conn, p->member) &&
	       (!socket_connect(p->fd, &p->conn.server) || errno == EINPROGRESS);
}

static bool is_probed(const struct group_member *m)
{
	return m && group_gets_clients(m) && m->life == WIRE_DS_MEMBER_LIFE_ALIVE;
}

static void path_advance(struct path *p)
{
	bool timed_out = p->poll;

	if (env_now(p->vip->all->env) >= p->due_ns && (timed_out || !probe_start(p))) {
		probe_close(p);
		round_end(p, timed_out ? PATH_SILENT : PATH_UNKNOWN);
	}
}

static void member_advance(struct local_vip *v, uint32_t member)
{
	struct path **slot = slot_of(v->paths, member) ?: slot_of(v->paths, 0);
	uint16_t blocked[GROUP_SERVED_MAX] = { 0 };
	uint32_t n = 0;

	if (slot && !*slot)
		*slot = calloc(VIP_PORTS_MAX, sizeof(**slot));
	if (!slot || !*slot)
		return;
	for (uint32_t i = 0; i < ports_count(v); i++) {
		struct path *p = *slot + i;

		if (!p->member || p->conn.server.port != port_at(v, i)) {
			probe_close(p);
			*p = (struct path){
				.vip = v, .member = member, .state = PATH_PENDING, .port = i
			};
		}
		path_advance(p);
		if (p->state >= PATH_REFUSED)
			blocked[n++] = p->conn.server.port;
	}
	dserver_path_set(v->all->core, &v->addr, member, n < ports_count(v), blocked);
}

static void slot_free(struct path **slot)
{
	for (uint32_t i = 0; *slot && i < VIP_PORTS_MAX; i++)
		probe_close(*slot + i);
	free(*slot);
	*slot = NULL;
}

void paths_probe(struct local_vip *v)
{
	if (!v->group->self_contact || !interval_ns(v) || v->address_error) {
		for (uint32_t i = 0; v->paths && i < v->group->n; i++)
			dserver_path_set(v->all->core, &v->addr, v->group->member[i].number, true,
					 NULL);
		paths_close(v);
		return;
	}
	v->paths = v->paths ?: calloc(1, sizeof(*v->paths));
	for (uint32_t i = 0; i < v->group->n; i++) {
		const struct group_member *m = &v->group->member[i];

		if (is_probed(m))
			member_advance(v, m->number);
	}
	for (uint32_t i = 0; v->paths && i < GROUP_MEMBER_MAX; i++) {
		struct path **slot = &v->paths->v[i];

		if (*slot && !is_probed(group_find_number(v->group, (*slot)->member)))
			slot_free(slot);
	}
}

void paths_close(struct local_vip *v)
{
	for (uint32_t i = 0; v->paths && i < GROUP_MEMBER_MAX; i++)
		slot_free(&v->paths->v[i]);
	free(v->paths);
	v->paths = NULL;
}
