/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * An anchored transaction (agents/kv/coordinator/commit/large.c) of two keys with three owners each.
 *
 * The anchor is one variable here, because txn_commit.pml shows that its owners agree. A request is served
 * at any later time, any number of times, or never. The manager may stop anywhere, and any owner that has
 * a vote may begin recovery at any time.
 *
 * Claims:
 *   atomic    an owner applies a value only if the anchor was committed
 *   durable   from then on, a majority of the owners of each key has the value or the lock
 *
 * Run by tools/testing/model/check. Each of these definitions must cause an error:
 *   ANCHOR_EARLY       the anchor is written before the last key is locked
 *   NO_BALLOT          recovery aborts on finding no anchor, without a ballot that forbids it
 *   ANCHOR_IGNORED     recovery aborts although the anchor is committed
 *   DROPPED_EARLY      the anchor is deleted before a majority has applied the last key
 *   RELEASED_EARLY     the manager releases the keys without the outcome of the anchor
 */
mtype = { open, committed, aborted, deleted };

#define MAJORITY(set) ((set) == 3 || (set) >= 5)
#define DONE	      (anchor == committed || anchor == deleted)

mtype anchor = open;
/* The decision that the manager has sent. */
mtype release = open;
/* For each key, sets of owners: they hold the lock, have the value, and have reported a vote. */
byte locked[2], applied[2], voted[2];

#define KEY  (_pid / 3)
#define SELF (1 << _pid % 3)

inline check()
{
	assert(DONE || !(applied[0] | applied[1]));
	assert(!DONE || (MAJORITY(locked[0] | applied[0]) && MAJORITY(locked[1] | applied[1])))
}

/* owner_release() */
inline finish(commit)
{
	applied[KEY] = applied[KEY] | (commit -> SELF : 0);
	locked[KEY] = locked[KEY] & ~SELF;
	check()
}

active [6] proctype owner()
{
end:	do
	:: d_step { !((locked[KEY] | applied[KEY]) & SELF) ->
		locked[KEY] = locked[KEY] | SELF;
		voted[KEY] = voted[KEY] | SELF }
	/* The manager sends the value to an owner that has no vote. */
	:: d_step { release != open -> finish(release == committed) }
	/* txn_large_settle() */
	:: d_step { locked[KEY] & SELF ->
#ifndef NO_BALLOT
		anchor = (anchor == open -> aborted : anchor);
#endif
#ifdef ANCHOR_IGNORED
		finish(false) }
#else
		finish(anchor == committed) }
#endif
	od
}

active proctype manager()
{
	if
	:: release = aborted
#ifdef ANCHOR_EARLY
	:: MAJORITY(voted[0]) ->
#else
	:: MAJORITY(voted[0]) && MAJORITY(voted[1]) ->
#endif
		d_step { anchor = (anchor == open -> committed : anchor); check() }
#ifdef RELEASED_EARLY
		release = committed;
#else
		release = anchor;
#endif
#ifdef DROPPED_EARLY
end:		MAJORITY(applied[0]) ->
#else
end:		MAJORITY(applied[0]) && MAJORITY(applied[1]) ->
#endif
		anchor = deleted
	fi
}
