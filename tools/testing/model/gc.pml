/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Tombstone collection for one key and three classes (Documentation/design/gc.rst).
 *
 * The key has a value at all owners, and its tombstone reaches each of them at any time or never.
 * At any time a delayed message may bring the value or the tombstone, an owner may fetch the key
 * from another or hand it to a new node. Class 2 has one of two histories. Either it is taken over
 * once, and its first owner returns with its old disk. Or the others fence its owner, which may be
 * running, and it takes its arc back; both at any time. The invariant: once a tombstone has been
 * removed, no owner serves the value.
 *
 * Each of these must break it: NO_FLOOR, MAJORITY_CONFIRMS, REMOVE_DURING_FETCH, HORIZON_STAYS,
 * EPOCHS_IGNORED, STALE_MERGED; and for fences FENCE_OF_ONE, FENCES_DIFFER, FENCE_OVER_LEASE,
 * FENCE_NOT_STORED, FENCE_NOT_IN_HORIZON, FENCED_SUPPLIES, FENCED_MERGED.
 */
#define NONE	  0
#define VALUE	  1
#define TOMBSTONE 2
#define IDLE	  8
#define MAX(a, b) ((a) > (b) -> (a) : (b))

/* Owners have even epochs. The next odd number is the fence of an epoch. */
#define FENCE(e)  ((e) % 2 == 1)
#define SERVES(c) ((c) != 2 || !fencing || lease[0] || lease[1])
#ifdef FENCED_SUPPLIES
#define SUPPLIES(c) true
#else
#define SUPPLIES(c) SERVES(c)
#endif
/* Only owner 0 fetches in the history with fences, which keeps the search short. */
#define MAY_FETCH(c, from) (fetched[c] == IDLE && (!fencing || c == 0) && SUPPLIES(from))

bool fencing;		/* which history */
bool lease[3];		/* class 2 holds a lease from this owner */
byte item[3] = VALUE;
bool floor[3];		/* the horizon covers the tombstone */
byte known[3];		/* the epoch of class 2, as this owner knows it */
byte marked[3];		/* that epoch in its horizon */
byte fetched[3] = IDLE;	/* the answer to its fetch, in flight */
byte said[3] = IDLE;	/* the epoch in its confirmation */
bool stable;		/* a remove request exists; it may arrive at any later time */
bool removed;

/* The takeover of class 2. */
byte copy, old_disk;
bool copy_floor, outdated;

inline adopt(to, from)
{
#ifdef HORIZON_STAYS
	to = false
#else
	to = from
#endif
}

#ifdef FENCE_NOT_IN_HORIZON
#define MARK(e) ((e) - (e) % 2)
#else
#define MARK(e) (e)
#endif

proctype owner(byte c)
{
end:	do
	:: d_step {	/* a late write-back or decision */
		item[c] == NONE ->
#ifdef NO_FLOOR
		item[c] = VALUE
#else
		item[c] = (floor[c] -> NONE : VALUE)
#endif
	}
	:: item[c] = TOMBSTONE
	:: d_step { MAY_FETCH(c, (c + 1) % 3) -> fetched[c] = item[(c + 1) % 3] }
	:: d_step { MAY_FETCH(c, (c + 2) % 3) -> fetched[c] = item[(c + 2) % 3] }
	:: d_step { fetched[c] != IDLE -> item[c] = MAX(item[c], fetched[c]); fetched[c] = IDLE }
	:: d_step { adopt(floor[c], floor[c]); fetched[c] = IDLE }	/* a transfer */
	:: d_step { floor[c] = true; marked[c] = MARK(known[c]) }	/* raise the horizon */
	:: d_step {							/* check */
#ifndef FENCE_OVER_LEASE
		!(FENCE(known[c]) && lease[c]) &&
#endif
		SERVES(c) && floor[c] && marked[c] == MARK(known[c]) && item[c] == TOMBSTONE ->
		said[c] = known[c]
	}
	:: d_step {							/* remove */
#ifdef REMOVE_DURING_FETCH
		stable && floor[c] && item[c] == TOMBSTONE ->
#else
		stable && floor[c] && item[c] == TOMBSTONE && fetched[c] == IDLE ->
#endif
		item[c] = NONE; removed = true
	}
	od
}

proctype collector()
{
end:
#if defined(MAJORITY_CONFIRMS)
	atomic { said[0] != IDLE && said[0] == said[1] -> stable = true }
#elif defined(EPOCHS_IGNORED)
	atomic { said[0] != IDLE && said[1] != IDLE && said[2] != IDLE -> stable = true }
#else
	atomic { said[0] != IDLE && said[0] == said[1] && said[1] == said[2] -> stable = true }
#endif
}

/* The sources record the epoch before they supply a copy. */
proctype successor()
{
	d_step { known[0] = 2; known[1] = 2 }
	d_step { copy = item[0]; copy_floor = floor[0] }
	d_step { copy = MAX(copy, item[1]); copy_floor = copy_floor || floor[1] }
	d_step {
		old_disk = item[2];
		item[2] = copy;
		adopt(floor[2], copy_floor);
		known[2] = 2;
		fetched[2] = IDLE
	}
	/* The successor dies, and the first owner takes its arc back. No round spans that. */
	d_step {
		item[2] = MAX(item[0], item[1]);
#ifndef STALE_MERGED
		old_disk = (marked[0] || marked[1] -> NONE : old_disk);
#endif
		item[2] = MAX(item[2], old_disk);
		adopt(floor[2], floor[0] || floor[1]);
		fetched[2] = IDLE;
		said[0] = IDLE; said[1] = IDLE; said[2] = IDLE
	}
}

/* An owner may learn a fence from the other one, so even a lease does not keep it from knowing one. */
proctype grantor(byte c)
{
end:	do
	:: d_step { known[c] <= known[2] -> known[c] = known[2]; lease[c] = true }
	:: lease[c] = false
	:: known[c] = known[c] | 1
#ifdef FENCE_NOT_STORED
	:: d_step { FENCE(known[c]) -> known[c]-- }
#endif
	od
}

proctype majority_collector()
{
end:	atomic {
#if defined(FENCE_OF_ONE)
		FENCE(said[0]) ->
#elif defined(FENCES_DIFFER)
		FENCE(said[0]) && FENCE(said[1]) ->
#else
		FENCE(said[0]) && said[0] == said[1] ->
#endif
		stable = true
	}
}

inline supply(c)
{
	known[c] == 2 ->
	copy = MAX(copy, item[c]);
	copy_floor = copy_floor || floor[c];
#ifndef FENCED_MERGED
	outdated = outdated || marked[c] > known[2]
#endif
}

/* The owner in class 2 gets a new epoch. A fence of that epoch may stop it at any step. */
proctype returning()
{
	if
	:: d_step { known[1] == 0 -> known[1] = 2; known[2] = 2 }	/* it merges two arcs */
	:: known[0] = 2;						/* it takes its arc back */
	   known[1] = 2;
end0:	   d_step { supply(0) }
end1:	   d_step { supply(1) }
	   d_step {
		item[2] = (outdated -> copy : MAX(item[2], copy));
		floor[2] = floor[2] || copy_floor;
		known[2] = 2;
		lease[0] = false; lease[1] = false;
		copy = NONE; copy_floor = false; outdated = false
	   }
	fi
}

proctype invariant()
{
end:	atomic {
		removed && (item[0] == VALUE || item[1] == VALUE || (item[2] == VALUE && SERVES(2))) ->
		assert(false)
	}
}

init {
	atomic {
		if
		:: run successor()
		:: fencing = true;
		   run returning(); run majority_collector(); run grantor(0); run grantor(1)
		fi;
		run collector(); run owner(0); run owner(1); run owner(2); run invariant()
	}
}
