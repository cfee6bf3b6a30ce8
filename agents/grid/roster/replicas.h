/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The states of a machine's replicas in a roster-detail. The names and texts of 256 virtual nodes
 * do not fit, so each has a short record under the checksum of its name. Readers take the names
 * from the desired state.
 */
#ifndef _XOS_ROSTER_REPLICAS_H
#define _XOS_ROSTER_REPLICAS_H

#include <common/wire/generated/overlay.h>

#define REPLICA_TEXT_SIZE (WIRE_ROSTER_SERVICE_STATE_LEN_MAX + 1)

struct wire_vctl_item;

/* The attributes replica-states and process-states. Zeroed before use. */
struct replica_reports {
	size_t states_len;
	size_t processes_len;
	uint8_t states[WIRE_ROSTER_DETAIL_REPLICA_STATES_LEN_MAX];
	uint8_t processes[WIRE_ROSTER_DETAIL_PROCESS_STATES_LEN_MAX];
};

/* Add a replica. Return: its description, which borrows from @item and @text. */
struct wire_roster_service replica_report(struct replica_reports *r,
					  const struct wire_vctl_item *item,
					  char text[REPLICA_TEXT_SIZE]);

/* Find the replica of virtual node @name among the services that @d names. */
bool detail_replica_named(const struct wire_roster_detail *d, struct bytes name,
			  struct wire_roster_service *out);

/* Find it in either form. @out borrows from @d, @name and @text. */
bool detail_replica_find(const struct wire_roster_detail *d, struct bytes name,
			 struct wire_roster_service *out, char text[REPLICA_TEXT_SIZE]);

#endif
