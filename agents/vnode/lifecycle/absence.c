// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A virtual node can be deleted while a majority of its replicas is off or hangs. When they return,
 * they would acknowledge requests until the tombstone arrives. After a start or a pause, vnoded
 * therefore serves only when it has read the desired state. The wait is limited, because virtual
 * nodes must also work without the store.
 */
#include "registry.h"
#include "survey.h"

/* A deletion passes over a replica only after a longer silence. */
#define PAUSE_NS (3 * SURVEY_SILENCE_NS / 4)
#define HOLD_NS	 (5 * ENV_SEC)

static void read_done(void *ctx, int err, struct bytes why)
{
	struct absence *a = ctx;

	a->read = err ? ABSENCE_UNREAD : ABSENCE_READ;
}

/* An update without changes returns the version that the store has after the request. */
static void read_version(struct vnoded *d, struct absence *a)
{
	a->update.done = read_done;
	a->update.ctx = a;
	if (!desired_update(d->agent.desired, &a->update, NULL, 0))
		a->read = ABSENCE_READING;
}

static bool caught_up(const struct vnoded *d, const struct absence *a)
{
	return a->read == ABSENCE_READ &&
	       desired_current(d->agent.desired)->version >= a->update.version;
}

static void notice_absence(struct vnoded *d, struct absence *a, uint64_t now)
{
	uint64_t absent_ns = a->present_ns ? now - a->present_ns : UINT64_MAX;

	a->present_ns = now;
	if (caught_up(d, a) || (!a->until_ns && desired_fresh(d->agent.desired)))
		a->behind = false;
	if (absent_ns < PAUSE_NS || !registry_in_use(d) || cds_list_empty(&d->replicas))
		return;
	/*
	 * Without the store, a series of short pauses must not stop the replicas for good. Each
	 * therefore uses up a part of the wait.
	 */
	if (!a->behind || absent_ns >= HOLD_NS)
		a->until_ns = now + HOLD_NS;
	else if (a->until_ns)
		a->until_ns += absent_ns - PAUSE_NS;
	a->behind = true;
	/* The response to an earlier read may have waited in the socket. */
	desired_update_cancel(&a->update);
	a->read = ABSENCE_UNREAD;
	read_version(d, a);
}

void absence_poll(struct vnoded *d)
{
	struct absence *a = &d->lifecycle->absence;
	uint64_t now = vnoded_now(d);

	notice_absence(d, a, now);
	if (!a->until_ns)
		return;
	if (now >= a->until_ns) {
		a->until_ns = 0;
		d->absences_unchecked += a->behind;
	} else if (a->read == ABSENCE_UNREAD) {
		read_version(d, a);
	}
}

/* retire_poll() ends a deleted replica only in its next round. */
bool absence_holds(struct replica *r)
{
	struct vnoded *d = r->d;
	struct absence *a = &d->lifecycle->absence;

	notice_absence(d, a, vnoded_now(d));
	return a->until_ns && (a->behind || registry_fate(d, r->id) == REGISTRY_DELETED);
}
