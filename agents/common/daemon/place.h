/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The file "place" in an agent's data directory: what the next start must know about this one.
 *
 * It holds the address, so that an agent that starts elsewhere can check whether the original still
 * runs, and an upper bound of the datagram counter, so that peers do not take the agent's datagrams
 * for replays after its clock has been set back.
 */
#ifndef _XOS_DAEMON_PLACE_H
#define _XOS_DAEMON_PLACE_H

#include <common/env/env.h>

#define PLACE_MACHINE_MAX 64
/* "machine NAME (ADDRESS)" */
#define PLACE_TEXT_MAX	  (PLACE_MACHINE_MAX + XOS_ADDR_STR_MAX + 16)

struct agent;

/**
 * struct agent_place - state of an agent
 * @machine: name of this machine; the host name unless the agent sets it before place_open()
 * @was: address at the previous start; port 0 if unknown
 * @counter_limit: no datagram has a counter as high as this
 * @next_limit: the @counter_limit that is being written, or 0
 * @accepted: the operator has declared this data directory valid
 * @original: description of the original, once it has responded; else empty
 * @timer: polls the check at start, then renews @counter_limit
 * @since_ns: start of the check
 * @copy_timer: clears the report of a copy
 */
struct agent_place {
	char machine[PLACE_MACHINE_MAX];
	struct xos_addr was;
	uint64_t counter_limit;
	uint64_t next_limit;
	bool accepted;
	char original[PLACE_TEXT_MAX];
	struct env_timer timer;
	uint64_t since_ns;
	struct env_timer copy_timer;
};

/**
 * place_open() - read the file, before the network is set up
 * @a: agent, identified
 *
 * Return: 0, or -1 (logged) if the data directory has been refused as a copy before.
 */
int place_open(struct agent *a);

/**
 * place_check() - if the address has changed, make sure that the agent no longer runs at the old one
 * @a: agent that listens and has sent nothing
 *
 * Runs the event loop for up to 3 s.
 *
 * Return: 0, or -1 (logged) if the data directory is a copy.
 */
int place_check(struct agent *a);

/**
 * place_refuse() - refuse the data directory as a copy, now and at later starts
 * @a: agent
 * @why: what the original has to do with it, as a sentence without the period
 *
 * Return: -1, after logging what to do.
 */
int place_refuse(struct agent *a, const char *why);

/* The running agent's state is outdated. Its next start repairs it as an accepted copy. */
void place_rolled_back(struct agent *a);

/**
 * place_accepted() - the operator's acceptance has taken effect and must not apply again
 * @a: agent
 */
void place_accepted(struct agent *a);

/**
 * place_copy_seen() - report that a copy of some node's data directory was started
 * @a: agent
 * @copy: where, from place_text()
 * @original: the node that it was copied from, likewise
 */
void place_copy_seen(struct agent *a, const char *copy, const char *original);

/**
 * place_text() - describe a node for the log
 * @machine: its machine; may be empty
 * @addr: its address
 * @out: PLACE_TEXT_MAX bytes
 *
 * Return: @out.
 */
const char *place_text(const char *machine, const struct xos_addr *addr, char *out);

#endif
