/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A change of the replica count from OLD to NEW classes (Documentation/design/reconfiguration.rst),
 * with one key and one owner in each class. Write 1 is a transaction of the old generation, and write 2
 * one of the new generation. A request may arrive at any time or never, and a node may restart.
 * A Paxos instance is one atomic step here; txn_commit.pml checks ballots.
 *
 * VACANT is the set of old classes whose owners were removed. Such an owner takes no part, but may still
 * run. SUBST is the set of dropped classes that substitute for them; a bit stands for the same node
 * before and after the change.
 *
 * Each of these variants must fail:
 *   NO_FENCE        a fenced owner still votes
 *   NO_DRAIN        open votes are not waited for
 *   NO_MERGE        the copy has one source instead of a majority
 *   NO_LAST_CHANGES a copy counts although its source was not sealed
 *   SEALED_READS    a sealed owner serves reads
 *   SEAL_VOLATILE   a restart or a timeout lifts the seal
 *   OLD_REQUESTS    an owner serves requests of the previous generation
 *   VACANT_LEASED   a removed owner keeps its lease
 *   VACANT_SOURCE   the copy counts a vacant class towards its majority
 */
#ifndef VACANT
#define VACANT 0
#endif
#ifndef SUBST
#define SUBST 0
#endif
#define N	   (OLD > NEW -> OLD : NEW)
#define ALL(n)	   ((1 << (n)) - 1)
#define BIT	   (1 << i)
#define COUNT(s)   (((s) & 1) + ((s) >> 1 & 1) + ((s) >> 2 & 1) + ((s) >> 3 & 1) + ((s) >> 4 & 1))
#define PRESENT	   (ALL(N) & ~VACANT)
#define AFTER	   (ALL(NEW) & ~VACANT | SUBST)
#define MAJ(s, n)  (COUNT((s) & (n == OLD -> ALL(OLD) : AFTER)) > (n) / 2)
#define IS(set)	   ((set) & BIT)
#define COPIES	   (NEW > OLD -> i >= OLD : IS(AFTER))

#ifdef NO_FENCE
#define BLOCKED sealed
#else
#define BLOCKED fenced
#endif
#ifdef NO_DRAIN
#define OPEN 0
#else
#define OPEN votes
#endif
#ifdef NO_MERGE
#define ENOUGH(s) ((s) & ALL(OLD))
#elif defined(VACANT_SOURCE)
#define ENOUGH(s) MAJ((s) | VACANT, OLD)
#else
#define ENOUGH(s) MAJ(s, OLD)
#endif
#ifdef NO_LAST_CHANGES
#define SOURCES ALL(OLD)
#else
#define SOURCES sealed
#endif
#if defined(SEALED_READS)
#define SERVE_OLD (~adopted)
#elif defined(OLD_REQUESTS)
#define SERVE_OLD (~sealed)
#else
#define SERVE_OLD (~sealed & ~adopted)
#endif
#ifdef SEAL_VOLATILE
#define DURABLE 0
#else
#define DURABLE sealed
#endif
/* A removed owner needs a grantor that has left the change. */
#ifdef VACANT_LEASED
#define LEASED_OUTSIDE (withdrawn & ALL(OLD) | VACANT)
#else
#define LEASED_OUTSIDE (withdrawn & ALL(OLD))
#endif

mtype = { none, commit, abort };
mtype txn = none, change = none;

/* Sets of classes. drained and ready are what the change coordinator has received. */
byte fenced, drained, sealed, ready, adopted, withdrawn;
byte votes, has1, has2;

inline withdraw() {
	withdrawn = withdrawn | BIT;
	fenced = fenced & ~BIT;
	sealed = sealed & ~BIT
}

proctype node(byte i) {
end:	do
	:: d_step { i < OLD && txn == none && !IS(BLOCKED | adopted) -> votes = votes | BIT }
	:: d_step { IS(votes) && txn != none && !IS(sealed) ->
		votes = votes & ~BIT;
		has1 = has1 | (txn == commit -> BIT : 0) }
	:: d_step { !IS(withdrawn | adopted | VACANT) -> fenced = fenced | BIT }
	:: d_step { IS(fenced & ~OPEN) -> drained = drained | BIT }
	:: d_step { IS(fenced) && drained == PRESENT -> sealed = sealed | BIT }
	/* The copy takes items and no votes. In the worst case its sources are those without the item. */
	:: d_step { COPIES && !IS(ready | withdrawn) && ENOUGH(SOURCES) ->
		has1 = has1 | (ENOUGH(SOURCES & ~has1) -> 0 : BIT);
		ready = ready | BIT }
	:: d_step { !COPIES && IS(sealed) -> ready = ready | BIT }
	:: d_step { !IS(DURABLE | adopted | VACANT) -> withdraw() }
	/* An owner of the same generation that takes no part proves that the change is cancelled. */
	:: d_step { IS(sealed) && (change == abort || LEASED_OUTSIDE) -> withdraw() }
	:: d_step { IS(sealed) && change == commit ->
		adopted = adopted | BIT;
		fenced = fenced & ~BIT;
		sealed = sealed & ~BIT }
	:: d_step { IS(adopted & AFTER) -> has2 = has2 | BIT }
	od
}

/* No majority that serves a generation lacks an acknowledged write. A vote makes a reader wait. */
inline check_reads(serving, n) {
	assert(txn != commit || !MAJ(serving & ~(has1 | votes | has2), n));
	assert(!MAJ(has2, NEW) || !MAJ(serving & ~has2, n))
}

init {
	byte i;

	atomic { for (i : 0 .. N - 1) { run node(i) } }
end:	do
	:: d_step { txn == none && MAJ(votes, OLD) -> txn = commit }
	:: d_step { txn == none && votes && votes != ALL(OLD) -> txn = abort }
	:: d_step { change == none && (ready & sealed) == PRESENT -> change = commit }
	:: d_step { change == none && sealed -> change = abort }
	:: d_step { check_reads(SERVE_OLD, OLD); check_reads(adopted, NEW) }
	od
}
