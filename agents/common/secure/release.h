/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Peers whose release is too old. Their streams end at the greeting, and their datagrams are dropped. */
#ifndef _XOS_SECURE_RELEASE_H
#define _XOS_SECURE_RELEASE_H

#include <common/secure/secure.h>
#include <common/wire/generated/peer.h>

/* Refused peers that are retained. An evicted one is found again by its next stream. */
#define RELEASE_REFUSED_MAX 32

/* A peer, as its greeting names it. @machine and @version may be empty. @heard: see secure_hear_older(). */
struct release_peer {
	struct env_peer peer;
	char machine[WIRE_PEER_HELLO_MACHINE_LEN_MAX + 1];
	char version[16];
	bool heard;
};

/**
 * struct peer_releases - what the greetings have shown
 * @checking: see secure_check_only()
 * @hears_older: see secure_hear_older()
 * @supported: an agent of a supported release runs
 * @grid_level: the highest feature level of the grid that a greeting has reported
 * @previous: the last peer of FEATURE_RELEASE_MIN, which reports none; its port is 0 without one
 * @refused_ns: when a peer was last refused
 * @refused_n: entries of @refused
 * @refused: the peers that are too old, the latest last
 */
struct peer_releases {
	bool checking;
	bool hears_older;
	bool supported;
	uint8_t grid_level;
	struct release_peer previous;
	uint64_t refused_ns;
	uint32_t refused_n;
	struct release_peer refused[RELEASE_REFUSED_MAX];
};

const struct peer_releases *secure_releases(const struct secure *s);

/* From now on, write no file, and end every stream at its greeting unless that lacks a level. */
void secure_check_only(struct secure *s);

/*
 * Report peers of FEATURE_RELEASE_MIN at a higher level, but keep receiving from them. A founder that has
 * lost its disk learns from them that its grid exists. They still get no lease and no arc.
 */
void secure_hear_older(struct secure *s);

/* For the guard. Return: 0, or the error that ends the stream. */
int release_greeted(struct secure *s, const struct wire_peer_hello *hello);
bool release_is_refused(const struct secure *s, const struct xos_id *id);

#endif
