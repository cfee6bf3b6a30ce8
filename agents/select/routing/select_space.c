// SPDX-License-Identifier: GPL-2.0-or-later
/* Spaces, and what queries want of them, between the atlas and the wire. */
#include <select/routing/select_priv.h>

#include <common/base/be.h>

void select_ask_space(void *ctx, const struct env_peer *to)
{
	struct wire_select_space_ask m = { .unused = 0 };

	select_send(ctx, &wire_select_space_ask_msg, &m, to);
}

void select_tell_space(void *ctx, const struct env_peer *to, const struct space *space,
		       uint64_t age_ns)
{
	uint8_t borders[SPACE_AXES_MAX][2 * SPACE_BORDERS];
	struct wire_select_axis v[SPACE_AXES_MAX];
	struct wire_select_space m = { .epoch = space->epoch,
				       .age_ms = age_ns / ENV_MS,
				       .axes = { .v = v, .n = space->axes } };

	for (uint32_t k = 0; k < space->axes; k++) {
		const struct space_axis *a = &space->axis[k];

		for (uint32_t i = 0; i < SPACE_BORDERS; i++)
			be16_store(borders[k] + 2 * (size_t)i, a->border[i]);
		v[k] = (struct wire_select_axis){ .name = bytes_str(a->name),
						  .kind = (uint8_t)a->kind,
						  .borders =
							  bytes_of(borders[k], sizeof(borders[k])),
						  .has_borders = a->cut,
						  .mixed = a->mixed };
	}
	m.turns = bytes_of(space->turn, space->bits);
	m.has_turns = !space_turns_plain(space);
	select_send(ctx, &wire_select_space_msg, &m, to);
}

/* False when it is none: borders have to rise, or places would not. */
static bool get_axis(const struct wire_select_axis *in, struct space_axis *out)
{
	*out = (struct space_axis){ .kind = (enum space_kind)in->kind,
				    .cut = in->has_borders,
				    .mixed = in->mixed };
	if (in->name.len >= sizeof(out->name) || in->kind > SPACE_CODE ||
	    (in->has_borders && in->borders.len != 2 * SPACE_BORDERS))
		return false;
	memcpy(out->name, in->name.data, in->name.len);
	for (uint32_t i = 0; i < SPACE_BORDERS && out->cut; i++) {
		out->border[i] = be16_load(in->borders.data + 2 * (size_t)i);
		if (i && out->border[i] < out->border[i - 1])
			return false;
	}
	return true;
}

/* Whose turn it is, when not one axis follows the other; false when there is no such axis. */
static bool get_turns(const struct wire_select_space *in, struct space *out)
{
	uint8_t levels[SPACE_AXES_MAX] = { 0 };

	if (!in->has_turns)
		return true;
	if (!in->turns.len || in->turns.len > SPACE_BITS_MAX)
		return false;
	out->bits = (uint8_t)in->turns.len;
	memcpy(out->turn, in->turns.data, in->turns.len);
	for (uint32_t i = 0; i < out->bits; i++) {
		if (out->turn[i] >= out->axes || ++levels[out->turn[i]] > SPACE_CODE_BITS)
			return false;
	}
	return true;
}

static void space_arrived(struct select *s, const struct env_peer *from, struct bytes in)
{
	struct space space = { .axes = 0 };
	struct wire_select_axis axis;
	struct wire_select_space m;
	size_t pos = 0;
	bool good;

	good = !wire_select_space_decode(in, &m);
	while (good && wire_select_axis_list_next(&m.axes, &pos, &axis))
		good = space.axes < SPACE_AXES_MAX && get_axis(&axis, &space.axis[space.axes++]);
	if (!good || !space.axes || !get_turns(&m, &space)) {
		s->count.malformed++;
		return;
	}
	space.epoch = m.epoch;
	space_init(&space);
	atlas_told(&s->atlas, from, &space, m.age_ms * ENV_MS);
}

void select_ask_demand(void *ctx, const struct env_peer *to)
{
	struct wire_select_demand_ask m = { .unused = 0 };

	select_send(ctx, &wire_select_demand_ask_msg, &m, to);
}

void select_tell_demand(struct select *s, const struct env_peer *to)
{
	uint8_t tests[DEMAND_MAX][2 * DEMAND_LEVELS];
	struct wire_select_wanted v[DEMAND_MAX];
	struct wire_select_demand m = { .wanted = { .v = v, .n = s->demand.n } };

	for (uint32_t i = 0; i < s->demand.n; i++) {
		const struct demand_of *of = &s->demand.v[i];

		for (uint32_t k = 0; k < DEMAND_LEVELS; k++)
			be16_store(tests[i] + 2 * (size_t)k, of->n[k]);
		v[i] = (struct wire_select_wanted){ .name = bytes_str(of->name),
						    .kind = of->kind,
						    .code = of->code,
						    .tests = bytes_of(tests[i], sizeof(tests[i])),
						    .restless = of->restless };
	}
	select_send(s, &wire_select_demand_msg, &m, to);
}

static void demand_arrived(struct select *s, struct bytes in)
{
	struct demand_of v[DEMAND_MAX] = { 0 };
	struct wire_select_wanted w;
	struct wire_select_demand m;
	size_t pos = 0;
	uint32_t n = 0;
	bool good;

	good = !wire_select_demand_decode(in, &m);
	while (good && wire_select_wanted_list_next(&m.wanted, &pos, &w)) {
		good = n < DEMAND_MAX && w.name.len && w.name.len < SPACE_NAME_MAX &&
		       w.kind <= SPACE_CODE;
		if (!good)
			break;
		memcpy(v[n].name, w.name.data, w.name.len);
		v[n].kind = w.kind;
		v[n].code = w.code;
		v[n].restless = w.restless;
		for (uint32_t k = 0; k < DEMAND_LEVELS; k++)
			v[n].n[k] = be16_load(w.tests.data + 2 * (size_t)k);
		n++;
	}
	if (good)
		atlas_wants(&s->atlas, v, n);
	else
		s->count.malformed++;
}

void select_recv_space(struct select *s, const struct env_peer *from, uint16_t type,
		       struct bytes msg)
{
	if (type == WIRE_SELECT_SPACE_ASK)
		atlas_asked(&s->atlas, from);
	else if (type == WIRE_SELECT_SPACE)
		space_arrived(s, from, msg);
	else if (type == WIRE_SELECT_DEMAND_ASK)
		select_tell_demand(s, from);
	else if (type == WIRE_SELECT_DEMAND)
		demand_arrived(s, msg);
}
