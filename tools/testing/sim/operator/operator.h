/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Faults that an operator causes, and their checkers: a wall clock that is far off, a founder that
 * is reinstalled with "create = yes", and a machine that is replaced by a clone of another.
 * Crashes and partitions go on around them.
 */
#ifndef _XOS_SIM_OPERATOR_H
#define _XOS_SIM_OPERATOR_H

#include <common/base/id.h>
#include <common/store/store.h>
#include <overlay/ring/reconfigure/record.h>

struct machine;
struct sim;

/* The records of a disk that decide whether a node is admitted, and the space for each. */
#define IMAGE_RECORDS	 2
#define IMAGE_RECORD_MAX 16384

/**
 * struct operator_image - a copy of a disk
 * @id: its node
 * @generation: its generation
 * @ops: its records
 * @mem: their values
 * @ticket: write of them to the clone's disk
 */
struct operator_image {
	struct xos_id id;
	uint64_t generation;
	struct store_op ops[IMAGE_RECORDS];
	uint8_t mem[IMAGE_RECORDS][IMAGE_RECORD_MAX];
	struct store_ticket ticket;
};

/**
 * struct operator_state - events in progress
 * @wrong: machine whose clock is wrong; NULL for none
 * @clock_free_ns: no other clock goes wrong before; 0 if none ever has
 * @grid: identity of the real grid, once its founder has been wiped; else 0
 * @refounding: machine 0 has been wiped, may found a grid, and has not rejoined
 * @empty: disks lost since then, its own included
 * @image: copy that waits for its clone, or is in use; NULL for none
 * @clone: machine that runs it; NULL for none
 * @record: the latest grid record of any node
 * @struck: the last change of the replica count that was considered for a crash
 */
struct operator_state {
	struct machine *wrong;
	uint64_t clock_free_ns;
	uint64_t grid;
	bool refounding;
	uint32_t empty;
	struct operator_image *image;
	struct machine *clone;
	struct grid_record record;
	uint64_t struck;
};

/**
 * operator_wrong_clock() - set one wall clock minutes to years off, while its node runs or is down
 * @s: run
 */
void operator_wrong_clock(struct sim *s);

/**
 * operator_wipe_founder() - machine 0 loses its disk and keeps its configuration
 * @s: run
 */
void operator_wipe_founder(struct sim *s);

/**
 * operator_clone() - copy a disk, and later start the copy in place of another machine
 * @s: run
 */
void operator_clone(struct sim *s);

/* Request another replica count at a random node. */
void operator_recount(struct sim *s);

/* Follow the count of a machine that is up. No node serves an earlier generation than any other has. */
void operator_recount_check(struct machine *m);

/**
 * operator_may_lose() - may another disk be lost now?
 * @s: run
 *
 * Return: false if there would be enough empty machines to complete a second grid.
 */
bool operator_may_lose(const struct sim *s);

/**
 * operator_machine_down() - a machine has crashed
 * @m: machine
 */
void operator_machine_down(struct machine *m);

/**
 * operator_machine_wiped() - a machine has lost its disk
 * @m: machine
 */
void operator_machine_wiped(struct machine *m);

/**
 * operator_stop() - the faults end: correct the clock and remove the clone
 * @s: run
 */
void operator_stop(struct sim *s);

/**
 * operator_check() - check a node after a call
 * @m: machine that is up
 *
 * No node coordinates with a wrong time, no second grid serves, and no clone is admitted.
 */
void operator_check(struct machine *m);

#endif
