/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Leases, takeovers and quorums of one key (agents/overlay), checked by spin.
 *
 * There are three classes of replicas (r = 3) and NODES nodes; node n is of class n % 3. The first
 * three own the key in their class; the others may take it over, and so may an owner
 * that was passed take back its own. CLAIMS takeovers are begun in all. Whoever is asked may not
 * answer, and any node may stop for ever: then it takes no more steps. A question and its
 * answer are one step: what the asker would have learned between the two it learns before
 * or after, and whatever it learns ends its leases.
 *
 * A lease ends at any moment, and the promise behind it at the same one: clocks that keep
 * promises longer than leases (grid.drift-ppm) are what the code adds.
 *
 * One write is sent to all nodes; each takes it once, or never, at any time.
 *
 * Claims (each an assertion of this file):
 *   exclusive   no two nodes of a class serve at once
 *   durable     of any two replicas that serve and agree one has the write, once it is acknowledged
 *
 * Run by tools/testing/model/model.sh; -DBUG=n plants a bug that must be found.
 */
#ifndef NODES
#define NODES 5
#endif
#ifndef CLAIMS
#define CLAIMS 2
#endif
#ifndef WRITES
#define WRITES 1
#endif
#ifndef BUG
#define BUG 0
#endif

#define CLASS(n)    ((n) % 3)
#define BIT(n)	    (1 << (n))
#define HAS(set, n) (((set) >> (n)) & 1)
/* Both other classes. */
#define OTHERS(n)   (7 - BIT(CLASS(n)))
#define SERVES(n)   (own[n] && held[n])
#define OWNS(n)	    ((n) >= 0 && (n) < NODES -> own[n] : 0)

/* Epoch of the node's arc, 0 without one; epochs are numbers from 1 on. */
byte own[NODES];
/* Epochs that it knows, by class. */
byte map[NODES * 3];
/* Who has given it a lease that counts. */
byte held[NODES];
/* As owner it may not yet speak for these: its predecessor may have given them a lease. */
byte wait[NODES];
/* Whom it is bound to by a takeover, plus 1. */
byte bound[NODES];
/* Epoch that it takes over with, the classes that have noted it, and that were copied. */
byte claim[NODES];
byte noted[NODES];
byte copied[NODES];
/* Epochs that were drawn. */
byte drawn = 0;

#if WRITES
bit data[NODES];
bit took[NODES];
/* What it knew when it took the write. */
byte said[NODES * 3];
#endif

#define KNOWS(n, c) ((own[n] && (c) == CLASS(n)) -> own[n] : map[(n) * 3 + (c)])

/* Node a hears what b knows; of its own class, too, when it takes over. */
inline hear(a, b, too)
{
	same = 1;
	fresh = 0;
	c = 0;
	do
	:: c < 3 ->
		if
		:: c != CLASS(a) || too ->
			if
			:: KNOWS(b, c) > map[a * 3 + c] ->
				map[a * 3 + c] = KNOWS(b, c);
				fresh = 1
			:: else
			fi;
			if
			:: KNOWS(b, c) != map[a * 3 + c] -> same = 0
			:: else
			fi
		:: else
		fi;
		c++
	:: else -> break
	od;
	c = 0;
	if
	:: fresh ->
		held[a] = 0;
		copied[a] = 0
	:: else
	fi
}

/* Does a lease, or another takeover, keep b from noting an epoch of a's class? */
inline binds(a, b)
{
	busy = (bound[b] && bound[b] != a + 1);
	c = 0;
	do
	:: c < NODES ->
		if
		:: c != a && CLASS(c) == CLASS(a) && HAS(held[c], b) -> busy = 1
		:: else
		fi;
		c++
	:: else -> break
	od;
	c = 0
}

/* The owner a asks b for a lease. */
inline renew(a, b)
{
	if
	:: own[a] && own[b] && map[b * 3 + CLASS(a)] > own[a] && BUG != 1 -> hear(a, b, 0)
	:: own[a] && own[b] && (map[b * 3 + CLASS(a)] <= own[a] || BUG == 1) ->
		if
		:: map[b * 3 + CLASS(a)] < own[a] ->
			map[b * 3 + CLASS(a)] = own[a];
			held[b] = 0;
			copied[b] = 0
		:: else
		fi;
		hear(a, b, 0);
		if
		:: same || BUG == 2 -> held[a] = held[a] | BIT(b)
		:: else
		fi;
		/* What the owner before b has promised to a is older than this. */
		c = 0;
		do
		:: c < NODES ->
			if
			:: c != b && CLASS(c) == CLASS(b) -> wait[c] = wait[c] & ~BIT(a)
			:: else
			fi;
			c++
		:: else -> break
		od;
		c = 0
	:: else
	fi
}

/* a, which takes over, asks b to note its epoch; that it has heard of it is not enough. */
inline note(a, b)
{
	if
	:: claim[a] && own[b] && map[b * 3 + CLASS(a)] == claim[a] &&
	   bound[b] == a + 1 ->
		noted[a] = noted[a] | BIT(CLASS(b))
	:: claim[a] && own[b] && (map[b * 3 + CLASS(a)] < claim[a] ||
				  (map[b * 3 + CLASS(a)] == claim[a] && bound[b] != a + 1)) ->
		binds(a, b);
		if
		:: SERVES(b) && !wait[b] && (!busy || BUG == 3) ->
			if
			:: map[b * 3 + CLASS(a)] < claim[a] ->
				map[b * 3 + CLASS(a)] = claim[a];
				held[b] = 0;
				copied[b] = 0
			:: else
			fi;
			bound[b] = a + 1;
			noted[a] = noted[a] | BIT(CLASS(b));
			hear(a, b, 1)
		:: else
		fi;
		busy = 0
	:: else
	fi
}

/* a has its epoch noted, and copies from b, which has noted it, too, and not only heard of it. */
inline copy(a, b)
{
	if
	:: claim[a] && noted[a] == OTHERS(a) && SERVES(b) &&
	   map[b * 3 + CLASS(a)] == claim[a] && (bound[b] == a + 1 || BUG == 4) ->
		/* An owner that takes the key back discards an epoch that the source's lease refutes. */
		if
		:: own[a] && map[a * 3 + CLASS(b)] > own[b] ->
			map[a * 3 + CLASS(b)] = own[b];
			bound[a] = (BUG != 6 && bound[a] && CLASS(bound[a] - 1) == CLASS(b) -> 0 : bound[a]);
			held[a] = 0;
			copied[a] = 0
		:: else
		fi;
		hear(a, b, 1);
		if
		:: same ->
			copied[a] = copied[a] | BIT(CLASS(b));
#if WRITES
			data[a] = data[a] | data[b]
#endif
		:: else
		fi
	:: else
	fi
}

/* It has all: it owns the key from now on. Its predecessor may not have heard of it. */
inline save(a)
{
	if
	:: claim[a] && copied[a] == OTHERS(a) && map[a * 3 + CLASS(a)] <= claim[a] ->
		own[a] = claim[a];
		claim[a] = 0;
		noted[a] = 0;
		copied[a] = 0;
		held[a] = 0;
		c = 0;
		do
		:: c < NODES ->
			m = 0;
			do
			:: m < NODES ->
				if
				:: m != a && CLASS(m) == CLASS(a) && HAS(held[c], m) ->
					wait[a] = wait[a] | BIT(c)
				:: else
				fi;
				m++
			:: else -> break
			od;
			c++
		:: else -> break
		od;
		c = 0;
		m = 0
	:: else
	fi
}

/* A lease of a ends; what others wait for because of it, too. */
inline expire(a, b)
{
	if
	:: HAS(held[a], b) ->
		held[a] = held[a] & ~BIT(b);
		c = 0;
		do
		:: c < NODES ->
			if
			:: c != b && CLASS(c) == CLASS(b) -> wait[c] = wait[c] & ~BIT(a)
			:: else
			fi;
			c++
		:: else -> break
		od;
		c = 0
	:: else
	fi
}

#if WRITES
inline write(a)
{
	if
	:: SERVES(a) && !took[a] ->
		took[a] = 1;
		data[a] = 1;
		said[a * 3] = KNOWS(a, 0);
		said[a * 3 + 1] = KNOWS(a, 1);
		said[a * 3 + 2] = KNOWS(a, 2)
	:: else
	fi
}

#define SAID(a, b) (took[a] && took[b] && \
		    ((said[a * 3 + CLASS(a)] == said[b * 3 + CLASS(a)] && \
		      said[a * 3 + CLASS(b)] == said[b * 3 + CLASS(b)]) || BUG == 5))
#define AGREE(a, b) (KNOWS(a, CLASS(b)) == own[b] && KNOWS(b, CLASS(a)) == own[a])
#endif

inline look()
{
	n = 0;
	acked = 0;
	do
	:: n < NODES ->
		m = n + 1;
		do
		:: m < NODES ->
			assert(!(CLASS(n) == CLASS(m) && SERVES(n) && SERVES(m)));
#if WRITES
			if
			:: CLASS(n) != CLASS(m) && SAID(n, m) -> acked = 1
			:: else
			fi;
#endif
			m++
		:: else -> break
		od;
		n++
	:: else -> break
	od;
#if WRITES
	n = 0;
	do
	:: acked && n < NODES ->
		m = n + 1;
		do
		:: m < NODES ->
			assert(!(CLASS(n) != CLASS(m) && SERVES(n) && SERVES(m) && AGREE(n, m) &&
				 !data[n] && !data[m]));
			m++
		:: else -> break
		od;
		n++
	:: else -> break
	od;
#endif
	n = 0;
	m = 0;
	acked = 0;
	same = 0;
	fresh = 0
}

inline pick(x)
{
	x = 0;
	do
	:: x < NODES - 1 -> x++
	:: break
	od
}

active proctype world()
{
	byte n = 0, m = 0, c = 0;
	bit same = 0, fresh = 0, busy = 0, acked = 0;

	d_step {
		do
		:: n < 3 ->
			own[n] = 1;
			n++
		:: else -> break
		od;
		n = 0;
		do
		:: n < NODES * 3 ->
			map[n] = (n < 9 -> 1 : 0);
			n++
		:: else -> break
		od;
		n = 0
	}
	do
	:: atomic {
		pick(n);
		pick(m);
		if
		:: CLASS(n) != CLASS(m) ->
			if
			:: d_step { renew(n, m); look() }
			:: d_step { note(n, m); look() }
			:: d_step { copy(n, m); look() }
			:: d_step { expire(n, m); look() }
			fi
		:: else
		fi;
		n = 0;
		m = 0 }
	:: atomic {
		pick(n);
		if
		/* Begin to take over, with any epoch above those that are known. */
		:: !claim[n] && !SERVES(n) ->
			m = 2;
			do
			:: m < CLAIMS + 1 -> m++
			:: break
			od;
			if
			:: !HAS(drawn, m - 2) && m > KNOWS(n, CLASS(n)) &&
			   m > map[n * 3 + CLASS(n)] ->
				drawn = drawn | BIT(m - 2);
				claim[n] = m
			:: else
			fi
		:: d_step { save(n); look() }
		/* Whom it is bound to by a takeover says no more. */
		:: bound[n] -> bound[n] = 0
#if WRITES
		:: d_step { write(n); look() }
#endif
		:: claim[n] ->
			claim[n] = 0;
			noted[n] = 0;
			copied[n] = 0
		/* It is told that somebody serves in its place. */
		:: own[n] && (OWNS(n + 3) > own[n] || OWNS(n - 3) > own[n]) ->
			own[n] = 0;
			held[n] = 0
		fi;
		n = 0;
		m = 0 }
	od
}
