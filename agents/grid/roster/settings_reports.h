/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The reports of the roster's members on their settings (grid/settings/report.h). They come
 * with the member table. Nodes exchange them directly for a command, when a file changes,
 * or if one is not in that table. Nodes that store no keys are not in the roster; they are listed while they respond.
 */
#ifndef _XOS_ROSTER_SETTINGS_REPORTS_H
#define _XOS_ROSTER_SETTINGS_REPORTS_H

#include <grid/settings/report.h>

#include "roster.h"

/* A node that has not responded by then is unreachable, or runs a release without settings. */
#define REPORTS_WAIT_NS (3 * ENV_SEC)

/**
 * struct machine_report - the last report of one node
 * @node: in &settings_reports.machines
 * @by_id: in &settings_reports.by_id
 * @peer: the node
 * @machine: its machine
 * @text: the report, on the heap; empty if it has sent none
 * @differs: a shared setting in @text has another value than on this node
 * @overrides_shared: its file sets a shared setting that the file of this node does not
 * @down: the roster has it as down
 * @published: its report is in the member table
 * @version: of the entry that it was last taken from
 * @checksum: of the report in that entry
 * @listed_ns: when it was added to the list; 0 if its report must be requested
 * @asked_ns: when the last request was sent
 * @answered_ns: when the last request that it has answered was sent
 * @silent_ns: when the first request after that was sent; 0 if there is none
 */
struct machine_report {
	struct cds_list_head node;
	struct index_node by_id;
	struct env_peer peer;
	char machine[RING_NAME_MAX];
	struct bytes text;
	bool differs;
	bool overrides_shared;
	bool down;
	bool published;
	uint64_t version;
	uint32_t checksum;
	uint64_t listed_ns;
	uint64_t asked_ns;
	uint64_t answered_ns;
	uint64_t silent_ns;
};

/* @machines begins with @own. Exchanges before @stale_ns are repeated. */
struct settings_reports {
	struct roster *roster;
	struct cds_list_head machines;
	struct index by_id;
	struct machine_report own;
	uint64_t stale_ns;
	/* When the report of this machine last changed. */
	uint64_t changed_ns;
	/* The member table answers the request of the start, which has this time. */
	uint64_t started_ns;
	/* Since when a report has differed without confirmation, and when one may be requested next. */
	uint64_t unconfirmed_ns;
	uint64_t confirm_ns;
	/* Sum of the roster's walks and members when @machines was last compared with it. */
	uint64_t followed;
};

void reports_init(struct settings_reports *r, struct roster *roster);
/* Harmless for a zeroed @r. */
void reports_exit(struct settings_reports *r);

/* Send the requests that are due; call it about once a second. */
void reports_poll(struct settings_reports *r);

/* Request all reports again. Return: the time for reports_complete(). */
uint64_t reports_refresh(struct settings_reports *r);

/* Has every running node answered a request from @since_ns or later, or had the time for it? */
bool reports_complete(const struct settings_reports *r, uint64_t since_ns);

/*
 * Find a running machine on which a shared setting has another value; call it after each poll.
 * Return: the machine, with the setting in @own and @theirs; or NULL.
 */
const struct machine_report *reports_difference(struct settings_reports *r, struct report_line *own,
						struct report_line *theirs);

/* Return: whether the message was a report. */
bool reports_recv(struct settings_reports *r, const struct env_peer *from,
		  const struct wire_header *h);

#endif
