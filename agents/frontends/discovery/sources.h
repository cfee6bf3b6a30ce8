/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What DNS answers are made from: the members' health and services, and the results of the named
 * selections. Both are fetched only while clients ask for them, and are cached for a few seconds.
 */
#ifndef _XOS_DISCOVERY_SOURCES_H
#define _XOS_DISCOVERY_SOURCES_H

#include <common/daemon/config.h>
#include <common/net/dns/answer.h>
#include <grid/roster/roster.h>
#include <select/routing/select.h>

/* When the last fetch started and when one last ended; 0 for never. */
struct source_age {
	uint64_t started_ns;
	uint64_t ended_ns;
	bool fetching;
};

/* @ids[@shown] is the last result, and the other list is being filled. */
struct selection {
	struct env *env;
	char query[CONFIG_TEXT_MAX];
	struct source_age age;
	struct select_op op;
	bool partial;
	bool shown;
	uint32_t n[2];
	struct xos_id ids[2][ROSTER_MAX];
};

/* The caller zeroes it and sets the first three fields. */
struct sources {
	struct env *env;
	struct roster *roster;
	struct select *select;
	struct source_age age;
	struct roster_walk walk;
	struct selection *selections[CONFIG_PAIRS_MAX];
};

/* Bring the details in the roster up to date. Return: DNS_FOUND when they can be used. */
enum dns_result sources_members(struct sources *s);

/* The same for @s->selections[@i], whose query is now @query. */
enum dns_result sources_selection(struct sources *s, uint32_t i, const char *query);

bool selection_has(const struct selection *selection, const struct xos_id *id);

/* Check of the section [selections]: NULL, or what is wrong. */
const char *selection_check(const char *query);

/* The first name in that section that DNS cannot carry, or NULL. */
const char *selections_bad(const struct config_pairs *selections);

void sources_exit(struct sources *s);

#endif
