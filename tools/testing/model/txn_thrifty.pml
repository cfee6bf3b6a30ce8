/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A thrifty commit of release 0.2.0 and its recovery (thrifty.c in agents/kv), checked by spin.
 *
 * One key has three owners, of which 0 and 1 are the voters. The manager commits on their votes, or
 * proposes to abort in ballot 1. RECOVERIES coordinators use ballots 2 and 3. A message that was sent can be
 * handled at any later time, any number of times, or never. TAKEOVERS times an owner is replaced by a merge of the other two; replies count together
 * only if no takeover lies between them. Other transactions and the decision to commit are left out: they
 * only keep an owner from voting or accepting.
 *
 * Claims:
 *   agreement   the transaction is not both committed and aborted
 *   validity    a majority of the classes has voted for a committed transaction
 *
 * Run by tools/testing/model/model.sh. -DBUG=n selects a mutant that must be found.
 */
#ifndef RECOVERIES
#define RECOVERIES 1
#endif
#ifndef TAKEOVERS
#define TAKEOVERS 0
#endif
/* Whether the manager may propose to abort. */
#ifndef ABORTS
#define ABORTS 1
#endif
#ifndef BUG
#define BUG 0
#endif
#define BALLOTS (RECOVERIES + 2)
#define VOTERS	3

/* An owner's entry for the transaction. NONE has ballots, but no vote. */
#define ABSENT	  0
#define NONE	  1
#define PREPARED  2
#define HELD	  3
#define ABORTED	  4
/* The value of a ballot. */
#define COMMIT	  1
#define ABORT	  2
/* A promise. */
#define VOTED	  1
#define DENIES	  2
#define LATE	  3
/* Whether an owner's nonce is the one that it has sent, and the one that has been echoed. */
#define SENT	  1
#define ECHOED	  2

#define BITS(set)   (((set) & 1) + ((set) >> 1 & 1) + ((set) >> 2 & 1))
#define VOTER(o)    (VOTERS >> (o) & 1)
#define HOLDS(o)    (state[o] == PREPARED || state[o] == HELD)
#define COUNTS(o)   (state[o] == PREPARED || (state[o] == HELD && BITS(copied[o]) >= 2))
#define DECIDED(o)  (state[o] == ABORTED)
#define EVIDENCE(o) (state[o] == HELD && (copied[o] & VOTERS) && BUG != 5)
#define SHUT(o)	    (floor[o] && state[o] <= NONE && accepted[o] != COMMIT)
#define AT(b, o)    (((b) - 2) * 3 + (o))

byte state[3], copied[3], promised[3], accepted_in[3], accepted[3], nonce[3];
bit floor[3];
byte ever;

/* Replies since the last takeover, as sets of owners. */
byte votes, accepts[BALLOTS], abort_known;
byte promise[RECOVERIES * 3], promise_in[RECOVERIES * 3], promise_value[RECOVERIES * 3];
/* Requests. */
byte proposed[BALLOTS], offered;
bit commit_sent, abort_sent, barren;
byte takeovers;

inline decide(value)
{
	if
	:: value == COMMIT -> commit_sent = 1; assert(BITS(ever) >= 2)
	:: else -> abort_sent = 1
	fi;
	assert(!(commit_sent && abort_sent))
}

inline entry_drop(o)
{
	state[o] = ABSENT;
	copied[o] = 0;
	promised[o] = 0;
	accepted_in[o] = 0;
	accepted[o] = 0;
	nonce[o] = 0
}

inline vote(o)
{
	state[o] = PREPARED;
	copied[o] = 0;
	ever = ever | 1 << o
}

inline ballot_join(o, b)
{
	state[o] = (state[o] == ABSENT -> NONE : state[o]);
	promised[o] = b
}

inline promise_clear(at)
{
	promise[at] = 0;
	promise_in[at] = 0;
	promise_value[at] = 0
}

/* owner_promise() and thrifty_promise(). The request may or may not be one with a nonce. */
inline on_promise(o, b)
{
	ballot_join(o, b);
	if
	:: !COUNTS(o) && (!VOTER(o) || EVIDENCE(o)) && offered >> o & 1 &&
	   (nonce[o] == ECHOED || BUG == 4) -> vote(o)
	:: skip
	fi;
	if
	:: COUNTS(o) -> promise[AT(b, o)] = VOTED
	:: !COUNTS(o) && VOTER(o) && !EVIDENCE(o) -> promise[AT(b, o)] = DENIES
	:: else -> promise[AT(b, o)] = LATE; nonce[o] = (nonce[o] -> nonce[o] : SENT)
	fi;
	promise_in[AT(b, o)] = accepted_in[o];
	promise_value[AT(b, o)] = accepted[o];
	if
	:: proposed[b] -> promise_clear(AT(b, o))
	:: else
	fi
}

/* owner_accept() */
inline on_accept(o, b)
{
	if
	:: BUG == 2 && b == 1 && state[o] == ABSENT -> floor[o] = 1
	:: else -> ballot_join(o, b); accepted_in[o] = b; accepted[o] = proposed[b]
	fi;
	accepts[b] = accepts[b] | 1 << o;
	/* Only the manager cares which majority it is. */
	accepts[b] = (b > 1 && BITS(accepts[b]) >= 2 -> 7 : accepts[b])
}

#define MAY_JOIN(o, b)	 (!DECIDED(o) && promised[o] <= b)
#define MAY_ACCEPT(o, b) (proposed[b] && MAY_JOIN(o, b) && !(proposed[b] == COMMIT && SHUT(o)))
#define HOLDER(o)	 (HOLDS(o) && accepted[o] != ABORT)

active [3] proctype owner()
{
end:	do
	:: atomic { VOTER(_pid) && !DECIDED(_pid) && !promised[_pid] && !floor[_pid] ->
		vote(_pid);
		votes = (proposed[1] -> 0 : votes | 1 << _pid) }
	:: atomic { MAY_JOIN(_pid, 2) -> on_promise(_pid, 2) }
	:: atomic { MAY_ACCEPT(_pid, 1) -> on_accept(_pid, 1) }
	:: atomic { MAY_ACCEPT(_pid, 2) -> on_accept(_pid, 2) }
#if RECOVERIES > 1
	:: atomic { MAY_JOIN(_pid, 3) -> on_promise(_pid, 3) }
	:: atomic { MAY_ACCEPT(_pid, 3) -> on_accept(_pid, 3) }
#endif
	/* thrifty_offer(), by any owner that has received the nonce. */
	:: atomic { nonce[_pid] == SENT && (HOLDER(0) || HOLDER(1) || HOLDER(2)) ->
		nonce[_pid] = ECHOED;
		offered = offered | 1 << _pid }
	/* owner_abort() and owner_forget() */
	:: atomic { abort_sent ->
		if
		:: promised[_pid] && !barren -> state[_pid] = ABORTED; copied[_pid] = 0
		:: else -> entry_drop(_pid); floor[_pid] = 1
		fi;
		abort_known = abort_known | 1 << _pid }
	:: atomic { abort_known == 7 && state[_pid] == ABORTED -> entry_drop(_pid); floor[_pid] = 1 }
	od
}

active proctype manager()
{
end:	if
	:: atomic { votes == VOTERS -> decide(COMMIT) }
	:: atomic { ABORTS -> proposed[1] = ABORT; votes = 0 }
end_ballot:
		atomic { BITS(accepts[1]) >= 2 ->
			barren = (accepts[1] & VOTERS) == VOTERS || BUG == 3;
			decide(ABORT) }
	fi
}

/* thrifty_value(), for the promises of any majority. */
active [RECOVERIES] proctype recovery()
{
	byte b = _pid - 2, o, set, high, value, voted, denied;

end:	do
	:: atomic {
		if
		:: set = 3
		:: set = 5
		:: set = 6
		:: set = 7
		fi;
		for (o : 0 .. 2) {
			if
			:: set >> o & 1 ->
				set = (promise[AT(b, o)] -> set : 0);
				voted = voted + (promise[AT(b, o)] == VOTED);
				denied = denied || promise[AT(b, o)] == DENIES;
				value = (promise_in[AT(b, o)] > high -> promise_value[AT(b, o)] : value);
				high = (promise_in[AT(b, o)] > high -> promise_in[AT(b, o)] : high)
			:: else
			fi
		}
		if
		:: set && high -> proposed[b] = value
		:: set && !high && voted >= 2 -> proposed[b] = COMMIT
		:: set && !high && voted < 2 && (denied || BUG == 1) -> proposed[b] = ABORT
		:: else
		fi;
		o = 0; set = 0; high = 0; value = 0; voted = 0; denied = 0;
		if
		:: proposed[b] ->
			promise_clear(AT(b, 0));
			promise_clear(AT(b, 1));
			promise_clear(AT(b, 2));
			break
		:: else
		fi }
	od;
end_ballot:
	atomic { BITS(accepts[b]) >= 2 -> decide(proposed[b]) }
}

/* txn_merge() */
inline merge(to, from)
{
	if
	:: HOLDS(from) ->
		state[to] = (DECIDED(to) -> state[to] : HELD);
		if
		:: COUNTS(from) -> copied[to] = copied[to] | 1 << from
		:: !COUNTS(from) && VOTER(from) && BUG != 6 -> copied[to] = copied[to] | copied[from] & VOTERS
		:: else
		fi
	:: else -> state[to] = (state[from] > state[to] -> state[from] : state[to])
	fi;
	accepted[to] = (accepted_in[from] > accepted_in[to] -> accepted[from] : accepted[to]);
	accepted_in[to] = (accepted_in[from] > accepted_in[to] -> accepted_in[from] : accepted_in[to]);
	promised[to] = (promised[from] > promised[to] -> promised[from] : promised[to]);
	floor[to] = floor[to] || floor[from]
}

active proctype takeover()
{
	byte o;

end:	do
	:: atomic { takeovers < TAKEOVERS ->
		takeovers++;
		select (o : 0 .. 2);
		entry_drop(o);
		floor[o] = 0;
		merge(o, (o + 1) % 3);
		merge(o, (o + 2) % 3);
		/* Replies that are a majority already may still be counted. */
		votes = (votes == VOTERS -> votes : 0);
		abort_known = (abort_known == 7 -> 7 : 0);
		for (o : 1 .. BALLOTS - 1) {
			accepts[o] = (BITS(accepts[o]) >= 2 -> accepts[o] : 0)
		}
		for (o : 0 .. RECOVERIES * 3 - 1) {
			promise_clear(o)
		}
		o = 0 }
	od
}
