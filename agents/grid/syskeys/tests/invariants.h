/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Invariants of the copies of the system keys. They hold between events. */
#ifndef _XOS_GRID_SYSKEYS_TESTS_INVARIANTS_H
#define _XOS_GRID_SYSKEYS_TESTS_INVARIANTS_H

#include <common/base/assert.h>
#include <grid/syskeys/syskeys_priv.h>

static inline void syskey_check(const struct syskey_copy *c)
{
	const struct syskeys *s = c->all;

	/* A time in the future would let the copy stand in for the store for too long. */
	xassert(c->confirmed_ns <= env_now(s->env) && c->read_ns <= env_now(s->env));
	xassert(c->polled_ns <= c->confirmed_ns && c->polled_ns <= c->read_ns);
	/* Only &syskey_copy.notice_ns records a notice, so that it can end. */
	xassert(!(c->version.members & SYSKEY_NOTICED));
	xassert(c->value ? c->version.key == c - s->copy : !c->version.len);
	xassert(!c->version.absent || !c->version.len);
	/* One read was in flight at the change, and the other begins after it. */
	xassert(c->doubts <= 2);
	xassert(!c->op.state || (s->started && c->covered.order <= c->heard.order));
	/* A complete value is installed at once. */
	xassert(!c->pull.value.len || c->pull.value.len < c->pull.version.len);
}

static inline void syskeys_check(const struct syskeys *s)
{
	xassert(s->started == env_timer_armed(&s->timer));
	xassert(s->contact_ns <= env_now(s->env) && s->contact_since_ns <= env_now(s->env));
	for (const struct syskey_copy *c = s->copy; c < s->copy + SYSKEYS; c++)
		syskey_check(c);
	/* A poll must never answer for the keys that have to be exact. */
	xassert(!s->copy[SYSKEY_FLUSH].polling && !s->copy[SYSKEY_SPACES].polling);
}

#endif
