/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Takeovers in steps, resumption and seals for one key (Documentation/design/takeover.rst).
 *
 * Nodes 0 to R - 1 own the key. Node R + c may take class c over, for c below MOVING; only these
 * classes change their epochs. EPOCHS new epochs are drawn in all, in ascending order. A request and
 * its response are one step, and any node may stop at any point. A node serves whenever a majority
 * knows the same epochs: ring_lease.pml covers leases that last and writes that arrive late.
 *
 * Assertions:
 *   current    a node that serves is the last one of its class that has saved an epoch
 *   durable    each majority that serves has the write
 *   deleted    no node serves a record that was collected without it
 *   available  unless a takeover is confirming or done, or there is a fence, all grantors let the owner resume
 */
#ifndef R
#define R 3
#endif
#ifndef MOVING
#define MOVING 2
#endif
#ifndef EPOCHS
#define EPOCHS 2
#endif
#ifndef FENCES
#define FENCES 1
#endif
#ifndef WRITES
#define WRITES 1
#endif
#ifndef BUG
#define BUG 0
#endif
#define CONFIRM_OF_ONE	  1
#define CONFIRMS_PASSED	  2
#define RESUMES_CONFIRMED 3
#define STALE_GRANTOR	  4
#define SAVES_WITHDRAWN	  5
#define NEVER_WITHDRAWS	  6
#define SEAL_UNREPAIRED	  7
#define SEAL_IGNORED	  8
#define COLLECTS_UNSEALED 9
#define STALE_CONFIRMS	  10

#define NODES	    (R + MOVING)
#define HALF	    (R / 2)
#define CLASS(n)    ((n) % R)
#define BIT(n)	    (1 << (n))
#define HAS(s, n)   (((s) >> (n)) & 1)
#define COUNT(s)    (HAS(s, 0) + HAS(s, 1) + HAS(s, 2) + HAS(s, 3) + HAS(s, 4))
#define MAX(a, b)   ((a) > (b) -> (a) : (b))
#define MAP(n, c)   map[(n) * 2 + (c)]
#define CONF(n, c)  conf[(n) * 2 + (c)]
#define KNOWS(n, c) (own[n] && (c) == CLASS(n) -> own[n] : MAP(n, c))
#define SAME(a, b)  (own[a] && own[b] && KNOWS(a, 0) == KNOWS(b, 0) && KNOWS(a, 1) == KNOWS(b, 1))

/* The epoch of each owner; what it knows of classes 0 and 1, and has confirmed; its seal of class 0 */
byte own[NODES], map[NODES * 2] = 1, conf[NODES * 2] = 1, seal[NODES];
/* An attempt: its epoch, the classes that have taken each step, and the highest earlier confirmation */
byte epoch[NODES], recorded[NODES], copied[NODES], confirmed[NODES], below[NODES];
/* For an owner that resumes: the epoch of its grantor in the other moving class, to compare with below */
byte grantor[NODES];
/* Sets of nodes */
byte data, lost, outdated, withdrawn, confirming;
/* The classes that have shown a seal to the owner of class 0 */
byte sealed_seen;
/* The highest epoch, the fence of class 0, and the last node of each class that has saved */
byte drawn = 1, fence, last[2];
bit written;
hidden byte i, j, set, peers;

/* peers: the classes that know the same as n */
inline agreeing(n)
{
	peers = 0;
	for (j : 0 .. NODES - 1) {
		peers = peers | (SAME(n, j) -> BIT(CLASS(j)) : 0)
	}
}

inline hear(a, b)
{
	for (j : 0 .. MOVING - 1) {
		if
		:: KNOWS(b, j) > MAP(a, j) && !(own[a] && j == CLASS(a)) ->
			MAP(a, j) = KNOWS(b, j);
			copied[a] = (HAS(confirming, a) -> copied[a] : 0)
		:: else
		fi
	}
}

inline finish(a)
{
	epoch[a] = 0;
	recorded[a] = 0;
	copied[a] = 0;
	confirmed[a] = 0;
	below[a] = 0;
	grantor[a] = 0;
	sealed_seen = (own[a] && !CLASS(a) && last[0] == a -> 0 : sealed_seen);
	withdrawn = withdrawn & ~BIT(a);
	confirming = confirming & ~BIT(a)
}

inline save(a)
{
	own[a] = epoch[a];
	/* A node that saves late may have been superseded again. */
	last[CLASS(a)] = (own[a] >= own[last[CLASS(a)]] -> a : last[CLASS(a)]);
	finish(a)
}

inline check()
{
	for (i : 0 .. NODES - 1) {
		agreeing(i);
		if
		:: COUNT(peers) > HALF ->
			assert(CLASS(i) >= MOVING || last[CLASS(i) % 2] == i);
			assert(!HAS(outdated & ~lost, i));
			set = 0;
			for (j : 0 .. NODES - 1) {
				set = set | (SAME(i, j) && !HAS(data | lost, j) -> BIT(CLASS(j)) : 0)
			}
			assert(!written || COUNT(set) <= HALF)
		:: else
		fi;
		assert(i >= R || last[0] || last[1] != 1 || HAS(confirming, R) || fence || CONF(i, 0) <= own[0])
	}
}

/* The steps of a node a that takes over, with the owner b */
inline record(a, b)
{
	agreeing(b);
	if
	:: COUNT(peers) > HALF && MAP(b, CLASS(a)) <= epoch[a] && !HAS(confirming, a) ->
		MAP(b, CLASS(a)) = epoch[a];
		recorded[a] = recorded[a] | BIT(CLASS(b));
		below[a] = MAX(below[a], CONF(b, CLASS(a)));
		below[a] = MAX(below[a], (CLASS(a) -> 0 : seal[b]));
		hear(a, b)
	:: else
	fi
}

inline copy(a, b)
{
	agreeing(b);
	if
	:: COUNT(peers) > HALF && COUNT(recorded[a]) > HALF && HAS(recorded[a], CLASS(b)) &&
	   MAP(b, CLASS(a)) == epoch[a] && !HAS(lost, b) ->
		hear(a, b);
		if
		:: MAP(a, 0) == KNOWS(b, 0) && MAP(a, 1) == KNOWS(b, 1) ->
			copied[a] = copied[a] | BIT(CLASS(b));
			data = data | HAS(data, b) << a
		:: else
		fi
	:: else
	fi
}

inline confirm(a, b)
{
	if
	:: COUNT(copied[a]) > HALF && !HAS(withdrawn, a) &&
	   (MAP(b, CLASS(a)) == epoch[a] || BUG == CONFIRMS_PASSED) ->
		CONF(b, CLASS(a)) = epoch[a];
		confirming = confirming | BIT(a);
		confirmed[a] = confirmed[a] |
			       (CLASS(b) < MOVING && MAP(a, CLASS(b)) > own[b] && BUG != STALE_CONFIRMS ->
				0 : BIT(CLASS(b)));
		hear(a, b)
	:: else
	fi
}

/* The withdrawal reaches all owners at once: until it reaches one, that one only refuses more. */
inline withdraw(a)
{
	for (j : 0 .. NODES - 1) {
		if
		:: CONF(j, CLASS(a)) == epoch[a] && HAS(confirming, a) && BUG != NEVER_WITHDRAWS ->
			CONF(j, CLASS(a)) = below[a]
		:: else
		fi
	}
	if
	:: BUG == SAVES_WITHDRAWN -> withdrawn = withdrawn | BIT(a)
	:: else -> finish(a)
	fi
}

inline take_over(a)
{
	if
	:: COUNT(confirmed[a]) > (BUG == CONFIRM_OF_ONE -> 0 : HALF) ->
		CONF(a, 1 - CLASS(a)) = MAP(a, 1 - CLASS(a));
		/* The old owner has not resumed over this epoch. */
		assert(own[CLASS(a)] < epoch[a]);
		save(a)
	:: else
	fi
}

/* The owner a asks b to let it resume. Neither needs a lease. */
inline request(a, b)
{
	if
	:: MAP(b, CLASS(a)) <= epoch[a] && (CONF(b, CLASS(a)) <= own[a] || BUG == RESUMES_CONFIRMED) ->
		MAP(b, CLASS(a)) = epoch[a];
		recorded[a] = recorded[a] | BIT(CLASS(b));
		grantor[a] = (CLASS(b) < MOVING -> MAX(grantor[a], own[b]) : grantor[a]);
		sealed_seen = sealed_seen | (!CLASS(a) && seal[b] > own[a] -> BIT(CLASS(b)) : 0);
		below[a] = MAX(below[a], CONF(b, 1 - CLASS(a)))
	:: else
	fi
}

inline resume(a)
{
	j = 1 - CLASS(a);
	set = recorded[a];
	if
	:: j < MOVING && grantor[a] < MAX(below[a], CONF(a, j)) && BUG != STALE_GRANTOR ->
		set = set & ~BIT(j)
	:: else
	fi;
	if
	:: COUNT(set) >= HALF ->
		assert(last[CLASS(a)] == a || own[last[CLASS(a)]] > epoch[a]);
		if
		:: !CLASS(a) && COUNT(set & ~sealed_seen) < HALF && BUG != SEAL_IGNORED ->
			lost = lost | BIT(a);
			data = data & ~BIT(a)
		:: else
		fi;
		save(a)
	:: else
	fi
}

/* Steps of a majority: a, and the nodes in s. set: those that agree with a and have their records. */
inline members(a, s)
{
	set = 0;
	peers = 0;
	for (j : 0 .. NODES - 1) {
		if
		:: HAS(s | BIT(a), j) && SAME(a, j) && !HAS(lost, j) ->
			set = set | BIT(j);
			peers = peers | BIT(CLASS(j))
		:: else
		fi
	}
	i = 0;
	for (j : 0 .. NODES - 1) {
		i = i | (HAS(set, j) && seal[j] -> BIT(j) : 0)
	}
}

inline write(a, s)
{
	members(a, s);
	if
	:: COUNT(peers) > HALF ->
		written = 1;
		data = data | set
	:: else
	fi
}

/* Seal the fence, or collect without class 0 if all have. */
inline fenced(a, s)
{
	members(a, s);
	if
	:: COUNT(peers) > HALF && (i == set || BUG == COLLECTS_UNSEALED) ->
		outdated = outdated | BIT(0) | (own[R] || copied[R] -> BIT(R) : 0)
	:: COUNT(peers) > HALF && i != set && BUG != COLLECTS_UNSEALED ->
		seal[a] = fence;
		data = data | (data & set && BUG != SEAL_UNREPAIRED -> BIT(a) : 0)
	:: else
	fi
}

inline repair(a, s)
{
	members(a, s);
	if
	:: COUNT(peers) > HALF || i ->
		data = data | (data & set -> BIT(a) : 0);
		lost = lost & ~BIT(a);
		outdated = outdated & ~BIT(a)
	:: else
	fi
}

inline draw(a)
{
	finish(a);
	drawn++;
	epoch[a] = drawn;
	/* A new copy replaces the records of an earlier one. */
	outdated = outdated & (own[a] -> 255 : ~BIT(a));
	data = data & (own[a] -> 255 : ~BIT(a))
}

active proctype world()
{
	byte a, b;

	d_step {
		for (i : 0 .. R - 1) {
			own[i] = 1
		}
		last[1] = 1
	}
	do
	:: atomic {
		select(a : 0 .. NODES - 1);
		if
		:: own[a] || epoch[a] ->
			select(b : 0 .. NODES - 1);
			if
			:: own[b] && CLASS(a) != CLASS(b) ->
				if
				:: d_step { own[a] -> hear(a, b); skip }
				:: d_step { own[a] && epoch[a] -> request(a, b); skip }
				:: d_step { !own[a] -> record(a, b); skip }
				:: d_step { !own[a] -> copy(a, b); skip }
				:: d_step { !own[a] -> confirm(a, b); skip }
				fi
			:: else
			fi
		:: own[a] && (WRITES && !written || HAS(lost, a) || fence && KNOWS(a, 0) == fence) ->
			select(b : 1 .. BIT(NODES) - 1);
			if
			:: d_step { WRITES && !written -> write(a, b); skip }
			:: d_step { HAS(lost, a) -> repair(a, b); skip }
			:: d_step { fence && KNOWS(a, 0) == fence -> fenced(a, b); skip }
			fi
		:: d_step { CLASS(a) < MOVING && drawn <= EPOCHS && !HAS(confirming, a) &&
			    (!own[a] || drawn > own[a]) -> draw(a) }
		:: d_step { own[a] && epoch[a] -> resume(a); skip }
		:: d_step { !own[a] && epoch[a] -> take_over(a); skip }
		:: d_step { !own[a] && epoch[a] -> withdraw(a); skip }
		:: d_step { FENCES && !fence && a == R - 1 && drawn <= EPOCHS ->
			drawn++;
			fence = drawn;
			MAP(a, 0) = fence }
		:: d_step { !a -> check(); skip }
		:: skip
		fi;
		a = 0;
		b = 0 }
	od
}
