/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The decisions of "node drain", "node retire" and "node remove". The caller does the I/O. */
#ifndef _XOS_MACHINES_COMMAND_H
#define _XOS_MACHINES_COMMAND_H

#include "view.h"

/* Nodes of one machine that a retirement can name. */
#define RETIRE_NODES_MAX 64
/* Beyond this the entry of the machine that was retired first is dropped. */
#define RETIRE_KEPT_MAX	 256

/**
 * enum machine_verdict - what the caller does next
 * @MACHINE_WAIT: take another step with a new view
 * @MACHINE_WRITE: store the changes and call machine_command_stored(); after a conflict, wait
 * @MACHINE_DONE: the machine can stop, or is retired
 * @MACHINE_REFUSED: nothing is in force
 * @MACHINE_UNFINISHED: the drain or retirement is in force, but the machine must not stop yet
 */
enum machine_verdict {
	MACHINE_WAIT,
	MACHINE_WRITE,
	MACHINE_DONE,
	MACHINE_REFUSED,
	MACHINE_UNFINISHED,
};

/**
 * struct machine_command - zeroed but for the first two fields
 * @machine: the machine
 * @force: drain it although it cannot stop
 * @version: of the desired state that admitted the command; 0 before that
 * @why: everything that the command waits for, or why it failed
 * @changes: for MACHINE_WRITE
 * @n: their number
 * @then: private: the verdict once they are stored
 * @guard: private: value of a change
 * @nodes: private: value of a change
 */
struct machine_command {
	const char *machine;
	bool force;
	uint64_t version;
	char why[MACHINE_REASONS_MAX];
	struct desired_change changes[3];
	uint32_t n;
	enum machine_verdict then;
	uint8_t guard[sizeof(uint64_t)];
	struct xos_id nodes[RETIRE_NODES_MAX];
};

/* With @expired, the result is not MACHINE_WAIT. The changes borrow @v->state. */
typedef enum machine_verdict machine_step_fn(struct machine_command *c,
					     const struct machine_view *v, bool expired);
machine_step_fn machine_drain_step, machine_retire_step;

enum machine_verdict machine_command_stored(struct machine_command *c, uint64_t version);

/* Is the entry @e of kind DESIRED_RETIRE about this node, and not an earlier one of that name? */
bool retirement_names(const struct desired_entry *e, const struct xos_id *node);

/**
 * machine_remove_check() - before a machine whose xosd is down is removed
 * @v: the grid
 * @machine: the machine
 * @runs: whether the vnoded at an address is still running
 * @why: gets the reason of a refusal, or else warnings
 *
 * Return: false if replicas would stay on a machine that the grid no longer lists.
 */
bool machine_remove_check(const struct machine_view *v, const char *machine,
			  bool (*runs)(const struct xos_addr *vnoded),
			  char why[MACHINE_REASONS_MAX]);

/* Do some keys, or a virtual node with a replica on @machine, lack a majority? Then it must be able to return. */
bool machine_may_be_needed(const struct machine_view *v, const char *machine);

#endif
