// SPDX-License-Identifier: GPL-2.0-or-later
/* Before xosctl stores a new vip, an agent on its network tests whether a host uses the address. */
#include "local.h"

#include <errno.h>
#include <net/if.h>
#include <stdio.h>
#include <stdlib.h>

#include <common/daemon/control.h>

/* As many as in RFC 5227, but faster: the link has long been up, and an administrator waits. */
#define ROUNDS	   3
#define ROUND_NS   (300 * ENV_MS)
#define RELAY_NS   (5 * ENV_SEC)
#define PROBES_MAX 32

/**
 * struct probe - one request
 * @node: in &vips.probes
 * @all: all vips
 * @client: gets the result; if NULL, @peer does
 * @seq: of the client's request
 * @peer: the agent that has requested the probe, or the one that runs it
 * @id: of the request between the agents
 * @rounds: probes sent
 * @timer: the next one, or the end
 * @lan: open if this agent probes
 */
struct probe {
	struct cds_list_head node;
	struct vips *all;
	struct control_client *client;
	uint32_t seq;
	struct xos_addr peer;
	uint64_t id;
	uint32_t rounds;
	struct env_timer timer;
	struct lan lan;
};

static void destroy(struct probe *p)
{
	if (p->client)
		control_client_put(p->client);
	env_timer_cancel(p->all->env, &p->timer);
	lan_close(&p->lan);
	cds_list_del(&p->node);
	p->all->probes_n--;
	free(p);
}

static void finish(struct probe *p, int err, struct bytes text)
{
	const struct wire_ds_address_probed m = { .id = p->id,
						  .error = (uint32_t)-err,
						  .text = text };
	uint8_t mem[WIRE_DS_ADDRESS_PROBED_SIZE_MAX];
	struct buf out = buf_of(mem, sizeof(mem));

	if (p->client)
		control_done(p->client, p->seq, err, "%.*s", (int)text.len, text.data);
	else if (!wire_ds_address_probed_encode(&m, &out))
		env_send(p->all->env, &p->peer, ENV_STREAM, buf_bytes(&out));
	destroy(p);
}

static void round_fire(void *ctx)
{
	char mac[LAN_MAC_TEXT_MAX] = "";
	struct probe *p = ctx;

	if (!p->lan.index) {
		finish(p, -ETIMEDOUT, bytes_str("handoffd does not respond"));
	} else if (p->rounds++ == ROUNDS) {
		int err = lan_conflict(&p->lan, UINT64_MAX, mac) ? -EADDRINUSE : 0;

		finish(p, err, bytes_str(mac));
	} else if (lan_probe(&p->lan)) {
		env_timer_set(p->all->env, &p->timer, ROUND_NS);
	} else {
		finish(p, -ENETDOWN, bytes_str("its link is down"));
	}
}

static struct probe *create(struct vips *all, const struct xos_addr *peer, uint64_t id)
{
	struct probe *p = all->probes_n < PROBES_MAX ? malloc(sizeof(*p)) : NULL;

	if (!p) {
		all->probes_refused++;
		return NULL;
	}
	*p = (struct probe){
		.all = all, .peer = *peer, .id = id, .timer = { .fire = round_fire, .ctx = p }
	};
	cds_list_add(&p->node, &all->probes);
	all->probes_n++;
	return p;
}

static void start(struct probe *p, const struct xos_addr *addr, struct bytes dev)
{
	struct host *host = &p->all->host;
	struct host_address a = { .addr = *addr };
	const char *why = host_read(host);
	char name[IF_NAMESIZE] = "";
	int err;

	if (dev.len)
		memcpy(name, dev.data, dev.len);
	a.index = *name ? (int)if_nametoindex(name) : host_subnet_of(host, addr);
	p->lan = (struct lan){
		.env = p->all->agent->env, .key = p->all->lan_key, .addr = *addr, .index = a.index
	};
	err = why ? -EIO : a.index ? lan_open(&p->lan) : -ENODEV;
	if (err)
		finish(p, err, bytes_str(why ?: strerror(-err)));
	else if (host_find(host, &a) && !host_find(host, &a)->ours)
		finish(p, -EADDRINUSE, bytes_str("a machine of the grid"));
	else
		round_fire(p);
}

void vips_probe(struct vips *all, struct control_client *client,
		const struct wire_hctl_address_probe *request)
{
	const struct wire_ds_address_probe m = { .id = env_random(all->env),
						 .addr = request->addr,
						 .dev = request->dev };
	struct probe *p = create(all, &request->at, m.id);
	uint8_t mem[WIRE_DS_ADDRESS_PROBE_SIZE_MAX];
	struct buf out = buf_of(mem, sizeof(mem));

	if (!p) {
		control_done(client, request->seq, -EBUSY, "too many probes are running");
		return;
	}
	p->client = control_client_get(client);
	p->seq = request->seq;
	env_timer_set(all->env, &p->timer, RELAY_NS);
	if (xos_addr_eq(&p->peer, &all->kernel->self))
		start(p, &m.addr, m.dev);
	else if (!wire_ds_address_probe_encode(&m, &out))
		env_send(all->env, &p->peer, ENV_STREAM, buf_bytes(&out));
}

bool vips_probe_recv(struct vips *all, const struct env_peer *from, struct bytes msg)
{
	struct wire_ds_address_probed result;
	struct wire_ds_address_probe request;
	struct wire_header h;
	struct probe *p;

	/* The checksum of a connection's state is not computed twice. */
	if (msg.len > WIRE_DS_ADDRESS_PROBED_SIZE_MAX || wire_header_decode(msg, &h))
		return false;
	if (h.type == WIRE_DS_ADDRESS_PROBE && !wire_ds_address_probe_body_decode(&h, &request)) {
		p = create(all, &from->addr, request.id);
		if (p)
			start(p, &request.addr, request.dev);
		return true;
	}
	if (h.type != WIRE_DS_ADDRESS_PROBED || wire_ds_address_probed_body_decode(&h, &result))
		return false;
	cds_list_for_each_entry(p, &all->probes, node) {
		if (p->client && p->id == result.id) {
			finish(p, -(int)result.error, result.text);
			break;
		}
	}
	return true;
}

void probes_close(struct vips *all)
{
	struct probe *p, *next;

	cds_list_for_each_entry_safe(p, next, &all->probes, node)
		destroy(p);
}
