/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What a command adds to the history: who ran it, and its changes outside the desired state. */
#ifndef _XOS_XOSCTL_GRIDFILE_RECORD_H
#define _XOS_XOSCTL_GRIDFILE_RECORD_H

#include "change.h"

/* A command that repairs something must not wait long for the store or for a leader. */
constexpr unsigned int RECORD_MS = 2000;

/* Run a command, store its notes, and release its scratch memory. Return: its exit status. */
int record_command(const struct object *object, const struct command *command, struct args *args);

/* Record a change with the next update of the desired state, or when the command ends. */
void history_note(const char *kind, const char *name, const struct bytes *before,
		  const struct bytes *after);

/* In the worker: the changes are those of this person and command. */
void record_as(struct bytes who, const char *command);
/* The account that runs the command; behind sudo and su, the one that logged in. */
const char *record_person(void);
/* The attribute "author" of the next update. */
struct bytes record_author(void);
/* The number of notes. */
uint32_t record_count(void);
/* Drop all but the first @n notes, because they are stored or did not happen. */
void record_keep(uint32_t n);

#endif
