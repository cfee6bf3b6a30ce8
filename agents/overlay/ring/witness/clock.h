/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The time that a node uses, decided from its own wall clock and samples of its peers' clocks.
 *
 * Every clock is represented by its base: wall time minus this node's monotonic time. A base is
 * constant while a clock runs normally, so samples do not age and a step is visible at once.
 */
#ifndef _XOS_OVERLAY_WITNESS_CLOCK_H
#define _XOS_OVERLAY_WITNESS_CLOCK_H

#include <common/env/env.h>

/* Clocks that differ by at most this agree. */
#define RING_CLOCK_AGREE_US (2 * 1000000LL)
/* A clock that differs from the reference by more than this is wrong. */
#define RING_CLOCK_WRONG_US (300 * 1000000LL)
/* After the reference has jumped ahead by more than that, the previous time runs on for this long. */
#define RING_CLOCK_HOLD_US  (300 * 1000000LL)
/* A first decision that rests only on other starting nodes stays open to revision for this long. */
#define RING_CLOCK_OPEN_US  1000000LL
/* Samples in one decision, the node's own included. */
#define RING_CLOCK_VOTES    16

/**
 * enum ring_clock_state - how the wall clock compares with the peers' clocks
 * @RING_CLOCK_UNCHECKED: no comparison since the start; the node coordinates nothing yet
 * @RING_CLOCK_OK: it agrees with the reference
 * @RING_CLOCK_SKEWED: it disagrees; the node uses the reference instead
 * @RING_CLOCK_WRONG: it is beyond RING_CLOCK_WRONG_US; the node also coordinates nothing
 */
enum ring_clock_state { RING_CLOCK_UNCHECKED, RING_CLOCK_OK, RING_CLOCK_SKEWED, RING_CLOCK_WRONG };

/**
 * enum ring_clock_rank - credibility of a clock; decides when there is no majority
 * @RING_CLOCK_SET_BACK: it shows a time well before one that its node has used
 * @RING_CLOCK_PLAIN: nothing speaks for or against it
 * @RING_CLOCK_CONFIRMED: it has agreed with a majority and has not been stepped since
 */
enum ring_clock_rank { RING_CLOCK_SET_BACK, RING_CLOCK_PLAIN, RING_CLOCK_CONFIRMED };

/**
 * struct ring_clock_vote - a sample of one machine's clock
 * @base_us: its base
 * @error_us: uncertainty of @base_us: half the round-trip time
 * @correction_us: the time that its node uses, minus this clock
 * @rank: enum ring_clock_rank
 */
struct ring_clock_vote {
	int64_t base_us;
	int64_t error_us;
	int64_t correction_us;
	uint8_t rank;
};

/**
 * struct ring_clock - a node's time
 * @env: source of the wall clock and the monotonic clock
 * @state: result of the last decision
 * @confirmed: see RING_CLOCK_CONFIRMED
 * @own_us: base of the wall clock at the last poll
 * @reference_us: base of the reference clock at the last decision
 * @held_us: monotonic time since which @reference_us has ignored a jump ahead; 0 if it does not
 * @open_us: monotonic time until which the first decision may be revised; 0 once it is final
 * @latest_us: time at the last decision, also one before the start; 0 for none
 */
struct ring_clock {
	struct env *env;
	enum ring_clock_state state;
	bool confirmed;
	int64_t own_us;
	int64_t reference_us;
	int64_t held_us;
	int64_t open_us;
	uint64_t latest_us;
};

/**
 * ring_clock_init() - start unchecked
 * @c: clock
 * @env: environment
 */
void ring_clock_init(struct ring_clock *c, struct env *env);

/**
 * ring_clock_time() - the time to use
 * @c: clock
 *
 * After a step of the wall clock, the previous time runs on until the next decision.
 *
 * Return: microseconds since 1970.
 */
uint64_t ring_clock_time(const struct ring_clock *c);

/**
 * ring_clock_poll() - detect a step of the wall clock
 * @c: clock
 *
 * Return: the size of the step since the last poll in microseconds, 0 for none.
 */
int64_t ring_clock_poll(struct ring_clock *c);

/**
 * ring_clock_rank() - credibility of the wall clock at the last poll
 * @c: clock
 *
 * Return: the rank.
 */
enum ring_clock_rank ring_clock_rank(const struct ring_clock *c);

/**
 * ring_clock_decide() - choose the reference clock and set the state
 * @c: clock, just polled
 * @peers: samples, one for each other machine
 * @n: how many; less than RING_CLOCK_VOTES. With 0 the wall clock is accepted
 * @votes: the node's own clock has a vote; otherwise @n must not be 0
 *
 * The reference is a clock that agrees with more than half of the votes. Without one it is the
 * median of the clocks of the highest rank, and of two the earlier, which expires nothing early.
 *
 * If it has jumped ahead, a node with a vote follows after RING_CLOCK_HOLD_US, or once a peer has.
 */
void ring_clock_decide(struct ring_clock *c, const struct ring_clock_vote *peers, uint32_t n,
		       bool votes);

#endif
