// SPDX-License-Identifier: GPL-2.0-or-later
/* The replica count: a query, or the start of a change. */
#include "requests_impl.h"

#include <errno.h>
#include <stdio.h>

#include <overlay/ring/reconfigure/refound.h>

#define TEXT_MAX 512

static void progress_text(const struct reconfigure_status *s, const char *node, char *out)
{
	if (s->step >= WIRE_RECONFIGURE_STEP_PAUSE)
		snprintf(out, TEXT_MAX, "switching to the new count");
	else if (s->step == WIRE_RECONFIGURE_STEP_COPY)
		snprintf(out, TEXT_MAX, "copying: %llu items received or compared",
			 (unsigned long long)s->copied);
	else if (s->step >= WIRE_RECONFIGURE_STEP_PREPARE)
		snprintf(out, TEXT_MAX,
			 "moving keys to prepare the replica classes; waiting for %s", node);
	else if (s->obstacle)
		snprintf(out, TEXT_MAX, "waiting for %s", node);
	else
		snprintf(out, TEXT_MAX, "checking the nodes");
}

static void result_text(const struct reconfigure_status *s, const char *node, char *out)
{
	static const char *const about_node[RECONFIGURE_OBSTACLES] = {
		[RECONFIGURE_NODE_DOWN] =
			"is down; start it, or remove it with \"xosctl node remove\"",
		[RECONFIGURE_NODE_MOVING] =
			"is still joining, or some keys lack a replica; try again when \"xosctl status\" shows no problem",
		[RECONFIGURE_NODE_WITHDREW] =
			"has restarted, lacks a lease or some of its keys, could not copy them, or is busy with another change; see \"xosctl status\" and its log",
		[RECONFIGURE_NODE_SLOW] = "took too long; try again when the grid has less load",
		[RECONFIGURE_NODE_STALLED] =
			"has a disk that does not complete writes; repair it, or stop the node and remove it with \"xosctl node remove\"",
		[RECONFIGURE_NODE_FULL] = "has a full disk; free space there first",
		[RECONFIGURE_NODE_REBUILDING] =
			"is rebuilding the replicas of a lost node; try again when it has finished",
		[RECONFIGURE_NODE_SMALL] =
			"has too little disk space for the copy that this change needs; free space there, or join a machine with a larger disk",
		[RECONFIGURE_NODE_STUCK] =
			"cannot hand over its keys; see its log, and the free space in its replica class",
	};

	if (s->obstacle == RECONFIGURE_FEW_MACHINES)
		snprintf(
			out, TEXT_MAX,
			"%u replicas need %u machines that store keys, and the grid has %u; join more machines first",
			s->replicas, s->replicas, s->machines);
	else if (s->obstacle == RECONFIGURE_MANY_NODES)
		snprintf(
			out, TEXT_MAX,
			"the grid has too many nodes (at most %d for more replicas, %d for fewer); restore a backup into a new grid instead",
			RECONFIGURE_NODES_MAX, RECONFIGURE_ROSTER_MAX);
	else if (s->obstacle == RECONFIGURE_NO_MAJORITY)
		snprintf(
			out, TEXT_MAX,
			"no majority of the replicas is left; start the lost machines, or see \"xosctl recover\"");
	else if (s->obstacle == RECONFIGURE_CANCELLED)
		snprintf(out, TEXT_MAX, "the change to %u was cancelled", s->replicas);
	else if (s->obstacle)
		snprintf(out, TEXT_MAX, "%s %s", node, about_node[s->obstacle]);
	else if (s->pause_ns)
		snprintf(out, TEXT_MAX, "done; clients waited for up to %llu ms",
			 (unsigned long long)(s->pause_ns / ENV_MS));
}

static void state_say(struct request *req, const struct ring *ring)
{
	const struct reconfigure_status *s = reconfigure_progress(ring);
	char addr[XOS_ADDR_STR_MAX], node[RING_NAME_MAX + XOS_ADDR_STR_MAX + 16] = "a node";
	char text[TEXT_MAX] = "";

	if (s->addr.port)
		snprintf(node, sizeof(node), "%s at %s", s->machine[0] ? s->machine : "the node",
			 xos_addr_format(&s->addr, addr));
	if (s->running)
		progress_text(s, node, text);
	else if (!reconfigure_target(ring))
		result_text(s, node, text);
	REQUEST_SAY(req, reconfigure_state, .replicas = ring_replicas(ring),
		    .generation = reconfigure_record(ring)->generation,
		    .target = reconfigure_target(ring), .text = bytes_str(text));
}

void handle_replicas(struct requests *all, struct control_client *client, struct bytes msg)
{
	struct ring *ring = node_ring(all->node);
	struct wire_reconfigure_command m = { 0 };
	struct wire_reconfigure_query query;
	const char *why = NULL;
	struct request *req;
	int err;

	if (!wire_reconfigure_query_decode(msg, &query)) {
		m.seq = query.seq;
	} else if (wire_reconfigure_command_decode(msg, &m)) {
		control_undecoded(client, msg);
		return;
	}
	if (m.has_replicas && !request_admin(all, client, m.seq, "set-replicas"))
		return;
	req = request_start(all, client, m.seq, sizeof(*req), NULL);
	if (!req)
		return;
	err = m.has_replicas ? reconfigure_start(ring, m.replicas) : 0;
	if (err == -EAGAIN)
		err = reconfigure_refound(ring, m.replicas);
	if (!err)
		state_say(req, ring);
	else if (err == -EBUSY && m.replicas == ring_replicas(ring))
		why = "the change of the replica count is being decided and cannot be cancelled now; wait for its end";
	else if (err == -EBUSY)
		why = "another change of the replica count is running; wait for it, or cancel it by setting the current count";
	else if (err == -EINPROGRESS || err == -ENOSPC)
		why = "this node cannot store the change now; check its disk, and try again";
	else if (!ring_complete(ring))
		why = "the grid does not serve yet; run the command on the machine that founded it";
	else
		why = "this node stores no keys; run the command on a machine that does";
	request_end(req, err, why);
}
