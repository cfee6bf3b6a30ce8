// SPDX-License-Identifier: GPL-2.0-or-later
#include "placement.h"

#include <stdio.h>

#include <common/base/siphash.h>
#include <common/wire/generated/control.h>
#include <common/wire/generated/desired.h>

#include "maintenance.h"
#include "source.h"

static char *copy_text(char *to, size_t size, struct bytes text)
{
	snprintf(to, size, "%.*s", (int)text.len, text.len ? (const char *)text.data : "");
	return to;
}

static bool decode_machine(struct bytes msg, struct placement_machine *out)
{
	struct wire_ctl_shown addr, rack, site;
	struct wire_ctl_select_item m;
	char text[XOS_ADDR_STR_MAX];
	size_t pos = 0;

	if (wire_ctl_select_item_decode(msg, &m) ||
	    !wire_ctl_shown_list_next(&m.shown, &pos, &addr) ||
	    !wire_ctl_shown_list_next(&m.shown, &pos, &rack))
		return false;
	copy_text(out->name, sizeof(out->name), m.machine);
	copy_text(out->rack, sizeof(out->rack), rack.value);
	/* An earlier xosd does not show it. */
	if (wire_ctl_shown_list_next(&m.shown, &pos, &site))
		copy_text(out->site, sizeof(out->site), site.value);
	return !xos_addr_parse(copy_text(text, sizeof(text), addr.value), 0, &out->addr);
}

/* Insert by rank. In a larger grid the worst ranks drop out. */
static void insert(struct placement *p, const struct placement_machine *m)
{
	uint32_t at = p->n;

	while (at && p->machines[at - 1].rank > m->rank)
		at--;
	if (at == PLACEMENT_MAX)
		return;
	p->n += p->n < PLACEMENT_MAX;
	memmove(p->machines + at + 1, p->machines + at, (p->n - at - 1) * sizeof(*m));
	p->machines[at] = *m;
}

static void response_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct placement_machine m = { .used = false };
	struct placement *p = ctx;
	const uint64_t key[2] = { p->seed, 0 };

	p->ranked |= type == WIRE_DESIRED_RANKED;
	if (type != WIRE_CTL_SELECT_ITEM || !decode_machine(msg, &m))
		return;
	for (uint32_t i = 0; i < p->used_n; i++)
		m.used |= xos_addr_eq(&p->used[i], &m.addr);
	if (!m.used && machine_drained(desired_current(p->desired), m.name))
		return;
	if (!m.used)
		m.rank = p->ranked ? 1 : siphash(key, m.name, strlen(m.name)) | 1;
	insert(p, &m);
}

/* The rank of a machine counts the chosen ones in its site (upper half) and rack (lower half). */
void placement_spread(struct placement_machine *v, uint32_t n)
{
	for (uint32_t i = 0; i < n; i++)
		v[i].rank = 0;
	for (uint32_t i = 0; i < n; i++) {
		struct placement_machine chosen;
		uint32_t best = i;

		for (uint32_t j = i + 1; j < n; j++)
			best = v[j].rank < v[best].rank ? j : best;
		chosen = v[best];
		memmove(v + i + 1, v + i, (best - i) * sizeof(*v));
		v[i] = chosen;
		for (uint32_t j = i + 1; j < n; j++) {
			if (!v[j].used && !strcmp(v[j].site, chosen.site))
				v[j].rank += (1ULL << 32) + !strcmp(v[j].rack, chosen.rack);
		}
	}
}

static void response_done(void *ctx, int err, struct bytes text)
{
	struct placement *p = ctx;

	p->ambiguous = err == -EDOM;
	placement_spread(p->machines, p->n);
	p->done(p->ctx, err, text);
}

int placement_start(struct desired *d, struct placement *p, struct bytes query)
{
	const struct wire_desired_select m = { .seq = 1,
					       .agent = bytes_str(p->agent),
					       .query = query };
	uint8_t mem[WIRE_DESIRED_SELECT_SIZE_MAX];
	struct buf b = buf_of(mem, sizeof(mem));

	if (wire_desired_select_encode(&m, &b))
		return -EMSGSIZE;
	p->n = 0;
	p->ranked = false;
	p->desired = d;
	p->ask.item = response_item;
	p->ask.done = response_done;
	p->ask.ctx = p;
	return host_ask_begin(desired_host(d), &p->ask, buf_bytes(&b));
}

void placement_cancel(struct placement *p)
{
	if (p->desired)
		host_ask_end(desired_host(p->desired), &p->ask);
}
