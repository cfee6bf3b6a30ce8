/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Tombstone collection for one key and three classes (Documentation/design/gc.rst).
 *
 * The key has a value at all owners, and its tombstone reaches each of them at any time or never.
 * At any time a delayed message may bring the value or the tombstone, an owner may fetch the key
 * from another or hand it to a new node, and class 2 may be taken over once and its first owner
 * return with its old disk. The invariant: once a tombstone has been removed, no owner has the value.
 *
 * Each of these must break it: NO_FLOOR, MAJORITY_CONFIRMS, REMOVE_DURING_FETCH, HORIZON_STAYS,
 * EPOCHS_IGNORED, STALE_MERGED.
 */
#define NONE	  0
#define VALUE	  1
#define TOMBSTONE 2
#define IDLE	  3
#define MAX(a, b) ((a) > (b) -> (a) : (b))

byte item[3] = VALUE;
bool floor[3];		/* the horizon covers the tombstone */
bool known[3];		/* the owner knows that class 2 has a new epoch */
bool marked[3];		/* its horizon records that epoch */
byte fetched[3] = IDLE;	/* the answer to its fetch, in flight */
byte said[3] = IDLE;	/* the epoch in its confirmation */
bool stable;		/* a remove request exists; it may arrive at any later time */
bool removed;

/* The takeover of class 2. */
byte copy, old_disk;
bool copy_floor;

inline adopt(to, from)
{
#ifdef HORIZON_STAYS
	to = false
#else
	to = from
#endif
}

active [3] proctype owner()
{
	byte c = _pid;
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
	:: d_step { fetched[c] == IDLE -> fetched[c] = item[(c + 1) % 3] }
	:: d_step { fetched[c] == IDLE -> fetched[c] = item[(c + 2) % 3] }
	:: d_step { fetched[c] != IDLE -> item[c] = MAX(item[c], fetched[c]); fetched[c] = IDLE }
	:: d_step { adopt(floor[c], floor[c]); fetched[c] = IDLE }	/* a transfer */
	:: d_step { floor[c] = true; marked[c] = known[c] }		/* fence */
	:: d_step {							/* check */
		floor[c] && marked[c] == known[c] && item[c] == TOMBSTONE ->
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

active proctype collector()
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
active proctype successor()
{
	d_step { known[0] = true; known[1] = true }
	d_step { copy = item[0]; copy_floor = floor[0] }
	d_step { copy = MAX(copy, item[1]); copy_floor = copy_floor || floor[1] }
	d_step {
		old_disk = item[2];
		item[2] = copy;
		adopt(floor[2], copy_floor);
		known[2] = true;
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

active proctype invariant()
{
end:	atomic {
		removed && (item[0] == VALUE || item[1] == VALUE || item[2] == VALUE) ->
		assert(false)
	}
}
