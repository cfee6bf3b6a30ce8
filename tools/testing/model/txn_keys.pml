/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A commit of two keys with three owners each, its manager, and one recovery coordinator.
 *
 * A request is served at any later time or never, and a coordinator acts on any subset of the replies.
 * Three things keep the search small. The owners of a key are numbered in the order of their votes.
 * Recovery has the highest ballot, so its proposal counts as decided. Owners keep their state after the
 * decision; txn_commit.pml covers its deletion.
 *
 * Claims:
 *   agreement   the transaction is not both committed and aborted
 *   validity    a majority of the owners of each key has voted for a committed transaction
 *
 * Run by tools/testing/model/check. Each of these definitions must cause an error:
 *   FIRST_KEY_DECIDES     the manager commits when all owners of one key have voted
 *   MAJORITY_DECIDES      it commits on a majority of each key without a second round
 *   ONE_ACCEPT_SUFFICES   its second round ends when one key has accepted
 *   RECOVERS_OWN_KEY      recovery considers only one key
 *   VOTES_AFTER_PROMISE   an owner votes after its promise to recovery
 */
#define COMMIT 1
#define ABORT  2
#define ALL    7

#define MAJORITY(set) ((set) == 3 || (set) >= 5)

/* For each key, sets of owners: they have voted, accepted ballot 1, and promised ballot 2. */
byte voted[2], accepted[2], promised[2];
/* The value of ballot 1 for each key; 0 if it has none. */
byte proposed[2];
byte decision;

#define CHOSEN(k) (!proposed[k] || MAJORITY(accepted[k]))

inline decide(value)
{
	assert(!decision || decision == value);
	assert(value == ABORT || (MAJORITY(voted[0]) && MAJORITY(voted[1])));
	decision = value
}

#define KEY  (_pid / 3)
#define SELF (1 << _pid % 3)

active [6] proctype owner()
{
end:	do
#ifdef VOTES_AFTER_PROMISE
	:: d_step { voted[KEY] == SELF - 1 && !(accepted[KEY] & SELF) ->
#else
	:: d_step { voted[KEY] == SELF - 1 && !((accepted[KEY] | promised[KEY]) & SELF) ->
#endif
		voted[KEY] = voted[KEY] | SELF }
	:: d_step { proposed[KEY] && !((accepted[KEY] | promised[KEY]) & SELF) ->
		accepted[KEY] = accepted[KEY] | SELF }
	:: d_step { !(promised[KEY] & SELF) -> promised[KEY] = promised[KEY] | SELF }
	od
}

/* txn_accept(): a key whose owners are all known to have voted needs no second round. */
inline propose_commit(k)
{
	if
	:: voted[k] == ALL
	:: proposed[k] = COMMIT
	fi
}

active proctype manager()
{
	if
#ifdef FIRST_KEY_DECIDES
	:: atomic { voted[0] == ALL -> decide(COMMIT) }
#endif
#ifdef MAJORITY_DECIDES
	:: atomic { MAJORITY(voted[0]) && MAJORITY(voted[1]) -> decide(COMMIT) }
#endif
	:: atomic { MAJORITY(voted[0]) && MAJORITY(voted[1]) -> propose_commit(0); propose_commit(1) }
#ifdef ONE_ACCEPT_SUFFICES
end_commit:	atomic { CHOSEN(0) || CHOSEN(1) -> decide(COMMIT) }
#else
end_commit:	atomic { CHOSEN(0) && CHOSEN(1) -> decide(COMMIT) }
#endif
	/* One key suffices to abort; the keys are symmetric. */
	:: proposed[1] = ABORT;
end_abort:	atomic { CHOSEN(1) -> decide(ABORT) }
	fi
}

/* promise_value(), for the promises of any majority. */
inline consider(k)
{
	if
	:: set = promised[k]
	:: promised[k] == ALL -> set = 3
	:: promised[k] == ALL -> set = 5
	:: promised[k] == ALL -> set = 6
	fi;
	if
	:: (set & accepted[k] -> proposed[k] == ABORT : !MAJORITY(set & voted[k])) -> outcome = ABORT
	:: else
	fi;
	set = 0
}

active proctype recovery()
{
	byte set, outcome = COMMIT;

	atomic { MAJORITY(promised[0]) && MAJORITY(promised[1]) ->
		consider(0);
#ifndef RECOVERS_OWN_KEY
		consider(1);
#endif
		decide(outcome) }
}
