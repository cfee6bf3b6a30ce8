/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The state of coordinator.c, decide.c and feed.c. Each structure is private to its file. */
#ifndef _XOS_OVERLAY_RING_RECONFIGURE_STATE_H
#define _XOS_OVERLAY_RING_RECONFIGURE_STATE_H

#include <overlay/ring/reconfigure/reconfigure_priv.h>
#include <overlay/ring/stream/stream.h>

/**
 * struct change_coordinator - the change that this node coordinates
 * @status: its step is none while the ring is surveyed for an attempt
 * @found: the result of the survey in flight
 * @plan: of the current attempt
 * @attempts: that have failed
 * @proposed: the commit has been proposed, so only a ballot can cancel the attempt
 * @generation: in which the attempt began
 * @step_ns: when the step began
 * @paused_ns: when clients began to wait
 * @fine_ns: when a survey last found no lasting obstacle, or a preparing node last moved keys
 * @publish_ns: when the progress is due
 * @timer: repeats the requests
 * @walk: lists the nodes, and later verifies that they own all keys
 * @roster: the nodes
 */
struct change_coordinator {
	struct reconfigure_status status;
	struct reconfigure_status found;
	struct change_plan plan;
	uint32_t attempts;
	bool proposed;
	uint32_t generation;
	uint64_t step_ns;
	uint64_t paused_ns;
	uint64_t fine_ns;
	uint64_t publish_ns;
	struct env_timer timer;
	struct ring_walk walk;
	struct change_roster roster;
};

/**
 * struct change_decision - this node as a proposer and as an acceptor
 * @request: the current phase; its change is 0 if the node proposes nothing
 * @votes: a bit for each acceptor that has followed it
 * @best: highest accepted ballot among the promises
 * @seen: highest promised ballot of any acceptor
 * @chosen: a majority has accepted @request
 * @timer: repeats @request, or applies the outcome
 * @save: write of the acceptor's state
 * @vote: that state
 * @proposer: gets @vote when it is durable
 */
struct change_decision {
	struct wire_reconfigure_ballot request;
	uint32_t votes;
	uint64_t best;
	uint64_t seen;
	bool chosen;
	struct env_timer timer;
	struct ring_save save;
	struct wire_reconfigure_vote vote;
	struct env_peer proposer;
};

/**
 * struct feed - the copy from one owner
 * @state: advances with the end of each stream
 * @range: the keys, in the source's class
 * @stream: the first pass, and then the changes
 */
struct feed {
	enum change_copy state;
	struct ring_arc range;
	struct copy_stream stream;
};

/**
 * struct change_feeds - all feeds of this node
 * @n: their number
 * @classes: source classes whose owners are not all found; the first is that of @sought
 * @search_ns: since when the next owner is sought
 * @items_before: items_seen() at the start
 * @write: the last write into the node's own arc; it may outlast the change
 * @arc: the keys to copy, in the class in which they are stored
 * @sought: the keys that have no feed yet
 * @route: finds their first owner
 * @feed: the feeds
 */
struct change_feeds {
	uint32_t n;
	uint32_t classes;
	uint64_t search_ns;
	uint64_t items_before;
	uint64_t write;
	struct ring_arc arc;
	struct ring_arc sought;
	struct ring_route route;
	struct feed feed[RECONFIGURE_NODES_MAX];
};

#endif
