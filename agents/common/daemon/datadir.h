/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The folder in which an agent keeps what must survive it. It belongs to one
 * agent at a time (a lock), and to one node of one grid for ever (the file
 * "identity"), so that a wrong configuration cannot mix two grids up.
 * That file is restored from "identity.copy", which has a checksum, if it is damaged or missing.
 */
#ifndef _XOS_DAEMON_DATADIR_H
#define _XOS_DAEMON_DATADIR_H

#include <common/base/id.h>
#include <common/daemon/privs.h>

#define DATADIR_REASON_MAX 256
#define DATADIR_FORMAT	   1
/* The copy of the desired state. Only an agent that has had an xosd has this file. */
#define DATADIR_DESIRED	    "desired-state"
/* Ends the name of each agent's file in the run directory that has the path of its data directory. */
#define DATADIR_HINT_SUFFIX ".data-dir"

/**
 * datadir_make() - make a folder, owned by the user that the daemon becomes
 * @path: folder; parents must exist, all but the last
 * @mode: permissions
 * @p: user
 * @reason: DATADIR_REASON_MAX bytes for what is wrong
 *
 * A folder of root's that exists already is given to the user, too.
 *
 * Return: 0 (also when it exists) or a negative errno.
 */
int datadir_make(const char *path, unsigned int mode, const struct privs *p, char *reason);

/**
 * datadir_check() - test that a directory belongs to this node, without changing or locking it
 * @path: the directory; it need not exist
 * @grid: name of the grid
 * @id: the node's identity; zero for any
 * @reason: DATADIR_REASON_MAX bytes for what is wrong
 *
 * Return: 0 or a negative errno.
 */
int datadir_check(const char *path, const char *grid, const struct xos_id *id, char *reason);

/* The same for a directory that must have an identity. A zero @id is replaced with it. */
int datadir_identity(const char *path, const char *grid, struct xos_id *id, char *reason);

/**
 * datadir_open() - lock the folder and read, or write, its identity
 * @path: folder
 * @grid: name of the grid
 * @id: identity that the node has; zero: result, drawn at random the first time
 * @lock_fd: result: the lock, held as long as this descriptor is open
 * @reason: DATADIR_REASON_MAX bytes for what is wrong
 *
 * Return: 0; -EBUSY another agent has it; -EEXIST it belongs to another grid or node;
 * -EPROTO another format; -EBADMSG the file is damaged; a negative errno.
 */
int datadir_open(const char *path, const char *grid, struct xos_id *id, int *lock_fd, char *reason);

/**
 * datadir_write() - replace a small text file atomically and durably
 * @path: directory
 * @name: file in it, at most 20 characters
 * @text: contents
 * @reason: DATADIR_REASON_MAX bytes for what is wrong
 *
 * Return: 0 or a negative errno.
 */
[[nodiscard]] int datadir_write(const char *path, const char *name, const char *text, char *reason);

bool datadir_has(const char *path, const char *name);
/* Create an empty file. It is not synced and errors are ignored, so it may only save work. */
void datadir_mark(const char *path, const char *name);

/* Append a line with the checksum of @text, a string in a buffer of @size bytes. */
void datadir_checksum_add(char *text, size_t size);
/* Remove that line. Return: 0, -ENODATA if there is none, or -EBADMSG if it does not match. */
int datadir_checksum_remove(char *text);

#endif
