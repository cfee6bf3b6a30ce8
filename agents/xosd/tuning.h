/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Passes changed settings to the node, and guards those that decide about shared data. The node
 * deletes no messages, tombstones or idempotency records until it knows the grid's settings and
 * the other members' files, nor while its copy of the settings may be out of date.
 */
#ifndef _XOS_XOSD_TUNING_H
#define _XOS_XOSD_TUNING_H

#include <grid/roster/settings_reports.h>
#include <grid/settings/settings.h>
#include <xosd/config.h>

/* @differ_ns: since when a shared setting has differed. @informed: the members have reported. */
struct tuning {
	struct agent *agent;
	const struct xosd_config *config;
	struct settings_reports reports;
	struct env_timer timer;
	uint64_t differ_ns;
	bool informed;
};

/* Set the fields of @c that node_tune() can change. */
void tuning_fill(const struct xosd_config *config, struct node_config *c);

/* Before the node starts. */
void tuning_init(struct tuning *t, struct agent *agent, const struct xosd_config *config,
		 struct roster *roster);

/* After each change of the settings; the first call starts the exchange of reports. */
void tuning_apply(struct tuning *t);

/* Harmless for a zeroed @t. */
void tuning_exit(struct tuning *t);

#endif
