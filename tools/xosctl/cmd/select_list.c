// SPDX-License-Identifier: GPL-2.0-or-later
#include "select_list.h"

#include <errno.h>
#include <string.h>

#include <common/wire/generated/control.h>

#include "agent.h"
#include "hostlist.h"
#include "select_slots.h"
#include "select_where.h"
#include "text.h"

struct list {
	enum select_list kind;
	struct hostlist hosts;
	struct slots slots;
	/* Machines that came, and whether it is a count of machines instead. */
	size_t n;
	bool counted;
	bool partial;
};

enum select_list select_list_named(const char *name)
{
	static const char *const names[] = {
		[LIST_HOSTS] = "hosts", [LIST_HOSTFILE] = "hostfile", [LIST_SLURM] = "slurm"
	};

	for (int i = LIST_HOSTS; name && i <= LIST_SLURM; i++) {
		if (!strcmp(name, names[i]))
			return (enum select_list)i;
	}
	return LIST_NONE;
}

static int say_machine(struct list *l, struct bytes msg)
{
	struct wire_ctl_select_item m;
	char name[CLIENT_TEXT_MAX];

	if (wire_ctl_select_item_decode(msg, &m))
		return -EPROTO;
	l->n++;
	if (l->kind == LIST_SLURM)
		return hostlist_add(&l->hosts, m.machine);
	fputs(text_of(m.machine, name, sizeof(name)), stdout);
	if (l->kind == LIST_HOSTFILE)
		slots_print(&l->slots, &m);
	putchar('\n');
	return 0;
}

static int say_end(struct list *l, struct bytes msg)
{
	struct wire_ctl_select_summary m;

	if (wire_ctl_select_summary_decode(msg, &m))
		return -EPROTO;
	l->counted = m.found > l->n;
	hostlist_print_slurm(&l->hosts);
	fflush(stdout);
	select_warn(m.warnings);
	l->partial = select_is_partial(m.outcome);
	return 0;
}

static int list_item(void *ctx, uint16_t type, struct bytes msg)
{
	if (type == WIRE_CTL_SELECT_ITEM)
		return say_machine(ctx, msg);
	if (type == WIRE_CTL_SELECT_SUMMARY)
		return say_end(ctx, msg);
	return type == WIRE_CTL_SELECT_CLAUSE || type == WIRE_SCTL_CLAIM ? 0 : -EPROTO;
}

int select_list_run(enum select_list kind, char query[QUERY_MAX], size_t len)
{
	bool claims = select_changes_claims(bytes_of(query, len));
	struct list l = { .kind = kind };
	int status = EXIT_OK;

	if (print_options.json)
		return fail(EXIT_SYNTAX, "'as' cannot be combined with -j");
	if (kind == LIST_HOSTFILE)
		status = slots_prepare(&l.slots, query, &len);
	if (status == EXIT_OK)
		status = select_ask(bytes_of(query, len), list_item, &l);
	slots_free(&l.slots);
	hostlist_free(&l.hosts);
	if (status == EXIT_OK && l.counted)
		return fail(EXIT_SYNTAX, "'count' and 'explain' list no machines");
	if (status == EXIT_OK && l.partial && claims)
		fputs("Warning: some machines did not respond.\n", stderr);
	return select_verdict(status, l.partial && !claims);
}
