/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Writes that a command does not declare: a script's further keys, the channel of a PUBLISH in MULTI, and
 * that of a key event. Reservations (batch.c) do not cover them, so such commands would compete for a hot key.
 *
 * After a conflict, all commands of the same kind therefore reserve a hash that stands for these keys. A kind
 * is a script, a channel, or the name of a command. Correctness does not depend on this.
 */
#ifndef _XOS_REDIS_SCHED_UNDECLARED_H
#define _XOS_REDIS_SCHED_UNDECLARED_H

#include <stdbool.h>
#include <stdint.h>

#define CONTENDED_KEYS 256

struct cmd;
struct work;

/* A key or a kind, known by its hash, at which a transaction has lost lately. */
struct contended {
	uint64_t hash;
	uint64_t until_ns;
};

/* @until_ns: the latest of all @kind; 0 once that has passed. */
struct undeclared {
	uint64_t until_ns;
	struct contended kind[CONTENDED_KEYS];
};

/* Mark the kinds that the last pass has made undeclared writes for. Return: whether there are any. */
bool undeclared_note(struct work *w);

/* Return: the hash that the command has to reserve besides its keys, or 0. */
uint64_t undeclared_hash(const struct cmd *cmd);

#endif
