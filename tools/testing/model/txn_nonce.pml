/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Recovery of a commit below an owner's low watermark (floor_nonce() in agents/kv/replica/ballot.c).
 *
 * Owners 0 and 1 have voted and owner 2 has not. The manager proposes to commit in ballot 1, and two
 * recovery coordinators run ballots 2 and 3. A request can arrive at any later time, or never.
 * txn_commit.pml covers the other first rounds. Sets of owners are bit masks.
 *
 * Claim: no two ballots choose different outcomes. -DBUG=n selects a mutant.
 */
#ifndef BUG
#define BUG 0
#endif
#define COMMIT	      1
#define ABORT	      2
#define ALL	      7
#define IN(set, o)    ((set) >> (o) & 1)
#define ADD(set, o)   set = set | 1 << (o)
#define DEL(set, o)   set = set & ~(1 << (o))
#define MAJORITY(set) ((set) & ((set) - 1))

byte voted = 3, watermark, marker, knows_abort, chosen;
byte promised[3], accepted_in[3];
/* For each ballot: what the promises contain, and the request to accept. */
byte promises[4], prepared[4], shut[4], highest[4], nonces[4];
byte proposal[4], waived[4], accepts[4];

#define SHUT(o)	   (IN(watermark, o) && !IN(voted, o) && proposal[accepted_in[o]] != COMMIT)
#define OPEN(b, o) (!IN(marker, o) && promised[o] <= b)

inline promise(b, o)
{
	OPEN(b, o) && !proposal[b] && !IN(promises[b], o) ->
	promised[o] = b;
	ADD(promises[b], o);
	ADD(nonces[b], o);
	prepared[b] = prepared[b] | voted & 1 << o;
	shut[b] = shut[b] | SHUT(o) << o;
	highest[b] = (accepted_in[o] > highest[b] -> accepted_in[o] : highest[b])
}

inline propose(b)
{
	MAJORITY(promises[b]) && !proposal[b] ->
	if
	:: MAJORITY(shut[b]) -> proposal[b] = ABORT
	:: !MAJORITY(shut[b]) && highest[b] -> proposal[b] = proposal[highest[b]]
	:: else -> proposal[b] = (MAJORITY(prepared[b]) -> COMMIT : ABORT)
	fi;
	/* Any owner that still has its vote may be the coordinator. */
	waived[b] = (voted || BUG == 2 -> shut[b] : 0);
	promises[b] = 0;
	prepared[b] = 0;
	shut[b] = 0;
	highest[b] = 0
}

inline accept(b, o)
{
	OPEN(b, o) && proposal[b] && (proposal[b] == ABORT || !SHUT(o) ||
				      IN(waived[b], o) && (IN(nonces[b], o) || BUG == 3)) ->
	promised[o] = b;
	accepted_in[o] = b;
	ADD(accepts[b], o);
	chosen = chosen | (MAJORITY(accepts[b]) -> proposal[b] : 0);
	assert(chosen != (COMMIT | ABORT))
}

/* An owner that has only voted just deletes its vote. */
inline learn_abort(o)
{
	chosen == ABORT ->
	ADD(knows_abort, o);
	if
	:: promised[o] -> ADD(marker, o); ADD(watermark, o)
	:: else
	fi;
	DEL(voted, o);
	DEL(nonces[2], o);
	DEL(nonces[3], o);
	promised[o] = 0;
	accepted_in[o] = 0
}

active [3] proctype owner()
{
end:	do
	:: d_step { promise(2, _pid) }
	:: d_step { promise(3, _pid) }
	:: d_step { accept(1, _pid) }
	:: d_step { accept(2, _pid) }
	:: d_step { accept(3, _pid) }
	:: d_step { learn_abort(_pid) }
	:: d_step { IN(marker, _pid) && (knows_abort == ALL || BUG == 1) -> DEL(marker, _pid) }
	/* Another transaction is aborted. */
	:: d_step { !IN(watermark, _pid) -> ADD(watermark, _pid) }
	od
}

active proctype coordinators()
{
	proposal[1] = COMMIT;
end:	do
	:: d_step { propose(2) }
	:: d_step { propose(3) }
	od
}
