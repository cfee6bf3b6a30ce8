// SPDX-License-Identifier: GPL-2.0-or-later
#include "trunk.h"

#include <stdlib.h>

#include <common/base/assert.h>

struct trunk *trunk_find(struct gateway *g, const struct xos_id *peer, uint64_t group,
			 uint64_t stream)
{
	struct trunk *t;

	cds_list_for_each_entry(t, &g->trunks, node) {
		if (t->group == group && t->of_program == (stream & 1) && xos_id_eq(&t->peer, peer))
			return t;
	}
	return NULL;
}

void trunk_join(struct stream *s)
{
	struct env *env = s->gateway->program->env;
	struct trunk *t;

	if (s->trunk)
		return;
	t = trunk_find(s->gateway, &s->peer.id, s->group, s->id);
	if (!t) {
		t = malloc(sizeof(*t));
		xassert(t);
		/* With a random first number, the peer sees a restart as a gap. */
		*t = (struct trunk){ .peer = s->peer.id,
				     .group = s->group,
				     .of_program = stream_of_program(s),
				     .sent = env_random(env) >> 1,
				     .heard_ns = env_now(env) };
		CDS_INIT_LIST_HEAD(&t->streams);
		cds_list_add_tail(&t->node, &s->gateway->trunks);
	}
	cds_list_add_tail(&s->in_trunk, &t->streams);
	s->trunk = t;
	s->connected = true;
}

void trunk_leave(struct stream *s)
{
	if (s->trunk)
		cds_list_del(&s->in_trunk);
	s->trunk = NULL;
}
