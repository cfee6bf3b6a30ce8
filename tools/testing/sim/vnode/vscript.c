// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Directed scripts for the container: each sets up one race that random faults rarely produce.
 * Replica 0 leads at first. The checks are those of every run (vworld.c).
 */
#include <common/base/assert.h>

#include "vworld.h"

/* Far longer than a commit, an election or a message to a host takes. */
#define PHASE_NS (300 * ENV_MS)

static void pass(struct vworld *w, uint64_t ns)
{
	vworld_run_until(w, w->now + ns);
}

static void reconfigure(struct vworld *w, struct wire_vn_switch m)
{
	uint8_t mem[256];
	struct buf b = buf_of(mem, sizeof(mem));

	xassert(!wire_vn_switch_encode(&m, &b));
	vworld_append(w, buf_bytes(&b));
}

static void start_with_policy(struct vworld *w, uint32_t policy)
{
	reconfigure(w, (struct wire_vn_switch){ .policy = policy, .scheduler = VSCHED_SAT });
	pass(w, PHASE_NS);
}

static void request(struct vworld *w, const char *operation)
{
	struct wire_vn_request m = { .ticket = ++w->asked, .operation = bytes_str(operation) };
	uint8_t mem[256];
	struct buf b = buf_of(mem, sizeof(mem));

	xassert(!wire_vn_request_encode(&m, &b));
	vworld_append(w, buf_bytes(&b));
}

/* The request is committed; what the leader proposes for it only after @phases. */
static void request_with_slow_log(struct vworld *w, const char *operation, uint32_t phases)
{
	request(w, operation);
	w->commit_ns = w->now + phases * PHASE_NS;
}

static void restart_from_snapshot(struct vreplica *r)
{
	vnode_snapshot_wanted(r->v);
	pass(r->w, PHASE_NS);
	if (r->image.index != r->applied)
		vworld_fail(r->w, "the replica makes no snapshot");
	vworld_restart(r);
}

/* The leader draws a random number and is deposed before that decision is in the log. */
void vscript_lost_decision(struct vworld *w)
{
	start_with_policy(w, WIRE_VN_POLICY_SEMI_ACTIVE);
	request_with_slow_log(w, "draw", 2);
	pass(w, PHASE_NS / 2);
	vworld_elect(w, 1);
	w->commit_ns = w->now;
}

/* A new leader executes a request before it has applied the old leader's update for it. */
static void elect_before_update(struct vworld *w)
{
	start_with_policy(w, WIRE_VN_POLICY_HOT);
	request_with_slow_log(w, "add", 1);
	pass(w, PHASE_NS / 2);
	w->replica[1].stuck = true;
	pass(w, PHASE_NS);
	vworld_elect(w, 1);
}

static void read_everywhere(struct vworld *w)
{
	pass(w, PHASE_NS);
	for (int i = 0; i < VWORLD_REPLICAS; i++)
		vworld_read(&w->replica[i], false);
}

/* Both updates reach the log. */
void vscript_competing_updates(struct vworld *w)
{
	elect_before_update(w);
	pass(w, PHASE_NS);
	vworld_resume(&w->replica[1]);
	read_everywhere(w);
}

/* The old update is applied while the new leader's host has the request and a later one. */
void vscript_update_during_execution(struct vworld *w)
{
	elect_before_update(w);
	w->replica[1].host.to_ns = w->now + PHASE_NS;
	request(w, "add");
	pass(w, PHASE_NS / 2);
	vworld_resume(&w->replica[1]);
	pass(w, PHASE_NS);
	read_everywhere(w);
}

/* A follower restarts from a snapshot that lies between a request and its update. */
void vscript_snapshot_before_update(struct vworld *w)
{
	start_with_policy(w, WIRE_VN_POLICY_HOT);
	request_with_slow_log(w, "add", 3);
	pass(w, PHASE_NS / 2);
	restart_from_snapshot(&w->replica[1]);
}

/* A nested call is in the log a second time, after the snapshot that a follower restarts from. */
void vscript_call_after_snapshot(struct vworld *w)
{
	const struct ventry *call;

	start_with_policy(w, WIRE_VN_POLICY_ACTIVE);
	call = &w->log[w->n + 1];
	request(w, "call");
	pass(w, PHASE_NS);
	restart_from_snapshot(&w->replica[1]);
	xassert(call->len);
	vworld_append(w, bytes_of(call->data, call->len));
}

/*
 * A read waits for a slow host and holds the next request back. Other replicas reply to that
 * request; then a second read comes. All this happens before the first read gives up, after 20 ms.
 */
void vscript_read_behind_read(struct vworld *w)
{
	struct vreplica *slow = &w->replica[1];

	start_with_policy(w, WIRE_VN_POLICY_ACTIVE);
	slow->host.to_ns = w->now + PHASE_NS + 15 * ENV_MS;
	request(w, "add");
	/* A follower reads only what is final. */
	pass(w, PHASE_NS);
	vworld_read(slow, false);
	request(w, "add");
	pass(w, 13 * ENV_MS);
	vworld_read(slow, false);
}

/* While a read holds a request back at a follower, an earlier request's wait ends. */
void vscript_wake_behind_read(struct vworld *w)
{
	start_with_policy(w, WIRE_VN_POLICY_ACTIVE);
	for (int i = 0; i < 16; i++) {
		request(w, "sleep");
		pass(w, 5 * ENV_MS);
		vworld_read(&w->replica[1], false);
		request(w, "add");
		pass(w, PHASE_NS);
	}
}

static void request_many(struct vworld *w, const char *operation)
{
	for (int i = 0; i < 12; i++)
		request(w, operation);
}

/* A snapshot, a read and a change of the scheduler are requested while requests sleep. */
void vscript_busy_host(struct vworld *w)
{
	start_with_policy(w, WIRE_VN_POLICY_ACTIVE);
	request_many(w, "sleep");
	pass(w, 25 * ENV_MS);
	vnode_snapshot_wanted(w->replica[1].v);
	vworld_read(&w->replica[0], false);
	reconfigure(w, (struct wire_vn_switch){ .scheduler = VSCHED_MAT });
}

/* A host that starts again replays timed waits in the order in which they ended. */
void vscript_replayed_waits(struct vworld *w)
{
	start_with_policy(w, WIRE_VN_POLICY_ACTIVE);
	request_many(w, "sleep");
	pass(w, 2 * PHASE_NS);
	vhost_kill(&w->replica[1].host);
}

/* A request crashes every host; later one host starts again and replays the log. */
void vscript_crashing_request(struct vworld *w)
{
	start_with_policy(w, WIRE_VN_POLICY_ACTIVE);
	request(w, "crash");
	request_many(w, "add");
	pass(w, 5 * PHASE_NS);
	vhost_kill(&w->replica[1].host);
}

/* A follower's host dies before an upgrade, so it replays requests of both versions. */
void vscript_upgrade(struct vworld *w)
{
	start_with_policy(w, WIRE_VN_POLICY_ACTIVE);
	request_many(w, "add");
	pass(w, PHASE_NS);
	vhost_kill(&w->replica[1].host);
	reconfigure(w, (struct wire_vn_switch){ .scheduler = VSCHED_SAT,
						.has_path = true,
						.path = bytes_str("hash2.so") });
	request_many(w, "add");
}

/* Call-backs arrive after a change of the scheduler that waits for their callers. */
void vscript_calls_during_switch(struct vworld *w)
{
	start_with_policy(w, WIRE_VN_POLICY_ACTIVE);
	request_many(w, "call");
	reconfigure(w, (struct wire_vn_switch){ .scheduler = VSCHED_MAT });
}
