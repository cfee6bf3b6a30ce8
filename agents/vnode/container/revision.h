/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Revisions of the execution rules, shared by the container and the host. */
#ifndef _XOS_VNODE_REVISION_H
#define _XOS_VNODE_REVISION_H

/**
 * enum vnode_revision - the rules of a revision never change, because logs replay with them
 * @REVISION_FIRST: release 0.1.0; random numbers are predictable
 * @REVISION_SECRET: release 0.2.0; each thread has one stream, keyed by the secret of the group
 * @REVISION_STREAMS: each source has its own stream, and reading a clock does not advance it
 * @REVISION_SQLITE: the SQLite service reloads a changed schema, stores no connection state and
 *	takes one lock; empty requests that pass a switch also keep their place after it;
 *	nanosleep() leaves its second argument alone
 * @REVISION_KEYS: release 0.5.0; the idempotency keys of clients have a lifetime; sessions
 *	have an owner, and their requests a fingerprint; the SQLite service binds every string as
 *	text, escapes values and keeps reals exact in its rows, checks a file that it loads, runs a
 *	list with BEGIN as one transaction, and refuses open savepoints and surplus parameters
 */
enum vnode_revision {
	REVISION_FIRST = 1,
	REVISION_SECRET,
	REVISION_STREAMS,
	REVISION_SQLITE,
	REVISION_KEYS,
};

#endif
