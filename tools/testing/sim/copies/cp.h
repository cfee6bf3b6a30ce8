/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Connections that outlive the machine that has them, in virtual time: the agents' cores (agents/dserver)
 * as they ship, around a model of TCP, of the kernel's gates and steering, and of a program that serves
 * a replicated log as vnoded does. One machine at a time dies, or is cut off from the other agents
 * while its clients still hear it, and comes back.
 *
 * Checked: no request takes effect twice; one that is said not to be done never is; no client ever hears two
 * different things at one place of its stream; and no connection ends.
 *
 * With exclusive connections each position of the stream stands for a TLS nonce, and only one program
 * may encrypt for it. cp_run_nonces() adds replies that are too long to copy, a standby, and
 * overlapping partitions, crashes and agent restarts on all nodes. Connections may end there.
 */
#ifndef _XOS_SIM_CP_H
#define _XOS_SIM_CP_H

#include <common/tests/test_env.h>
#include <dserver/core/dserver.h>
#include <common/tests/store_mem.h>

#include "events.h"
#include "run.h"

/* Node 0 is the contact node; the others serve. */
#define CP_NODES    5
#define CP_CONNS    6
#define CP_TIMERS   1024
/* Segments of a request, and of its reply. */
#define CP_ASK	    2
#define CP_REPLY    4
#define CP_REQUESTS 4096
/* From this bit on, a reply segment identifies the socket whose program encrypted it. */
#define CP_SEALER   20

struct cp_world;

/**
 * enum cp_phase - what a program does with a connection
 * @CP_READS: waits for a request
 * @CP_COPIES_ASK: has one, and waits for its copy
 * @CP_EXECUTES: it is on its way through the log
 * @CP_COPIES_REPLY: has the reply, and waits for its copy
 */
enum cp_phase { CP_READS, CP_COPIES_ASK, CP_EXECUTES, CP_COPIES_REPLY };

/**
 * struct cp_sock - a connection on a node: the socket, and what the program knows
 * @here: there is a socket
 * @frozen: in repair mode
 * @life: rises with each socket; events of another one are void
 * @next: client's segments received
 * @read: of these, those of requests that were answered
 * @gap: some came behind one that is missing
 * @una: reply segments acknowledged
 * @end: reply segments written
 * @out: the last ones of them: what they say
 * @answered: (rescue) the client said where it is
 * @client_next: (rescue) there
 * @tx: takeover
 * @phase: of the program
 * @request: its number
 * @copy: number of the last copy
 * @lost: the reply that is copied says that the request was lost
 * @too_long: the reply does not fit into a copy
 * @kept: of an exclusive connection, as libxos records it
 */
struct cp_sock {
	bool here;
	bool frozen;
	uint32_t life;
	uint32_t next;
	uint32_t read;
	bool gap;
	uint32_t una;
	uint32_t end;
	uint32_t out[2 * CP_REPLY];
	bool answered;
	uint32_t client_next;
	struct xos_id tx;
	enum cp_phase phase;
	uint32_t request;
	uint64_t copy;
	bool lost;
	bool too_long;
	struct dserver_kept kept;
};

/* The kernel's gate of a connection; what is held is dropped, and comes again. */
struct cp_gate {
	bool here;
	enum dserver_gate in;
	bool pass;
};

/**
 * struct cp_node - a machine
 * @env: the agent's door to the outside
 * @test: the implementation of @env
 * @w: world
 * @index: which one
 * @name: its name
 * @core: agent's core
 * @memory: its arena
 * @timers: what it has armed
 * @slots: their memory
 * @disk: of the agent
 * @wake_ns: when the earliest timer event is scheduled
 * @dead: it does nothing at all
 * @cut: its side of a partition between the agents
 * @gate: of each connection
 * @sock: of each connection
 * @table: (contact node) who serves each connection
 */
struct cp_node {
	union {
		struct env env;
		struct test_env test;
	};
	struct cp_world *w;
	uint32_t index;
	char name[8];
	struct dserver *core;
	void *memory;
	struct timers timers;
	struct timers_entry slots[CP_TIMERS + 1];
	struct store_mem *disk;
	uint64_t wake_ns;
	bool dead;
	bool cut;
	struct cp_gate gate[CP_CONNS];
	struct cp_sock sock[CP_CONNS];
	uint32_t table[CP_CONNS];
};

/**
 * struct cp_client - a client, with one request at a time
 * @request: the one under way
 * @sent: segments sent
 * @acked: segments acknowledged
 * @got: reply segments received
 * @heard: what they said, by place
 */
struct cp_client {
	uint32_t request;
	uint32_t sent;
	uint32_t acked;
	uint32_t got;
	uint32_t heard[CP_REQUESTS * CP_REPLY];
};

struct cp_world {
	struct events events;
	struct rng rng;
	uint64_t now_ns;
	uint64_t hash;
	bool verbose;
	bool exclusive;
	bool harsh;
	bool standby;
	uint32_t on_wire[CP_CONNS][CP_REQUESTS * CP_REPLY];
	struct cp_node node[CP_NODES];
	struct cp_client client[CP_CONNS];
	uint8_t done[CP_CONNS][CP_REQUESTS];
	bool said_lost[CP_CONNS][CP_REQUESTS];
	uint64_t last_ns[CP_NODES][CP_NODES];
	struct run_result *out;
};

/* cp_world.c */
void cp_run(uint64_t seed, const struct run_options *opt, struct run_result *out);
void cp_run_nonces(uint64_t seed, const struct run_options *opt, struct run_result *out);
void cp_after(struct cp_world *w, uint64_t delay_ns, event_fn fire, void *ctx, uint64_t arg);
uint64_t cp_delay(struct cp_world *w);
void cp_leave(struct cp_node *n);
struct xos_addr cp_addr(uint32_t node);
void cp_conn(uint32_t conn, struct dserver_conn *out);
uint32_t cp_index(const struct dserver_conn *conn);
__attribute__((format(printf, 2, 3))) void cp_say(struct cp_world *w, const char *fmt, ...);
__attribute__((format(printf, 2, 3))) void cp_fail(struct cp_world *w, const char *fmt, ...);

/* cp_tcp.c: clients, sockets, gates */
void cp_client_tick(void *ctx, uint64_t conn);
void cp_sock_begin(struct cp_node *n, uint32_t conn);
void cp_sock_tick(void *ctx, uint64_t arg);

/* cp_app.c: the program, and what the core asks for */
extern const struct dserver_ops cp_ops;
void cp_app_reads(struct cp_node *n, uint32_t conn);
void cp_app_copy(struct cp_node *n, uint32_t conn);

#endif
