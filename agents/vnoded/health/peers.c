// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Probes the streams that carry calls and log entries; heartbeats are datagrams and say nothing
 * about them. The probe queries the state of a call, to which every release responds.
 */
#include <vnoded/vnoded.h>

#include <stdlib.h>

#include <common/daemon/probe/padding.h>

#define UNANSWERED_MAX 2

struct probed_peer {
	struct cds_list_head node;
	struct env_peer peer;
	uint64_t ticket;
	uint64_t padded_ns;
	uint32_t unanswered;
	bool wanted;
};

bool peer_responds(struct vnoded *d, const struct order_member *m)
{
	struct probed_peer *p;

	cds_list_for_each_entry(p, &d->health.peers, node) {
		if (xos_id_eq(&p->peer.id, &m->id) && xos_addr_eq(&p->peer.addr, &m->addr)) {
			p->wanted = true;
			return p->unanswered < UNANSWERED_MAX;
		}
	}
	p = malloc(sizeof(*p));
	if (!p)
		return true;
	/* The tickets of calls are odd. */
	*p = (struct probed_peer){ .peer = { m->id, m->addr },
				   .ticket = env_random(env_uv_env(d->agent.env)) << 1,
				   .wanted = true };
	cds_list_add(&p->node, &d->health.peers);
	return true;
}

static void probe(struct env *env, struct probed_peer *p)
{
	uint8_t mem[WIRE_VN_CHECK_SIZE_MAX];
	struct buf b = buf_of(mem, sizeof(mem));

	if (p->unanswered++ || env_now(env) - p->padded_ns >= PADDING_PERIOD_NS) {
		p->padded_ns = env_now(env);
		padding_send(env, &p->peer);
	}
	if (!wire_vn_check_encode(&(struct wire_vn_check){ .ticket = p->ticket }, &b))
		env_send_peer(env, &p->peer, ENV_STREAM, buf_bytes(&b));
}

void peers_probe(struct vnoded *d)
{
	struct probed_peer *p, *next;

	cds_list_for_each_entry_safe(p, next, &d->health.peers, node) {
		if (p->wanted) {
			p->wanted = false;
			probe(env_uv_env(d->agent.env), p);
		} else {
			cds_list_del(&p->node);
			free(p);
		}
	}
}

bool peers_recv(struct vnoded *d, const struct wire_header *h)
{
	struct wire_vn_answer a;
	struct probed_peer *p;

	if (h->type != WIRE_VN_ANSWER || wire_vn_answer_body_decode(h, &a) || a.ticket & 1)
		return false;
	cds_list_for_each_entry(p, &d->health.peers, node) {
		if (p->ticket == a.ticket) {
			p->unanswered = 0;
			return true;
		}
	}
	return false;
}

void peers_free(struct vnoded *d)
{
	struct probed_peer *p, *next;

	cds_list_for_each_entry_safe(p, next, &d->health.peers, node)
		free(p);
	CDS_INIT_LIST_HEAD(&d->health.peers);
}
