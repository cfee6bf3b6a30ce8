/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef _XOS_SYSKEYS_PRIV_H
#define _XOS_SYSKEYS_PRIV_H

#include "syskeys.h"

#include <errno.h>
#include <stdlib.h>

#include <common/base/minmax.h>
#include <common/wire/generated/syskeys.h>
#include <kv/api/outage.h>
#include <overlay/ring/link.h>
#include <overlay/ring/members/members.h>
#include <overlay/ring/notice.h>

#define SYSKEYS_TICK_NS	   ENV_SEC
/* The copies are used for this long after a request that a peer has responded to. */
#define SYSKEYS_CONTACT_NS (5 * ENV_SEC)
/* In the member count of a version that is sent or saved: the copy has &syskey_copy.notice_ns. */
#define SYSKEY_NOTICED	   (1U << 31)

/* A value that arrives in parts. No new pull starts before @until_ns. */
struct syskey_pull {
	struct wire_syskeys_version version;
	struct buf value;
	uint64_t until_ns;
};

/**
 * struct syskey_copy - one key
 * @all: the other copies
 * @version: describes @value
 * @value: from malloc(); NULL until the key is known
 * @confirmed_ns: when any node last began a read that returned it, or 0
 * @notice_ns: if not 0, a change was announced, and the copy is refused until @confirmed_ns is later
 * @heard: the latest other version that this node has heard of
 * @source: a peer that has @heard; port 0 for none
 * @covered: @heard when @op began; the result is no older
 * @op: reads the key
 * @known: the version that @op need not return
 * @read_ns: when @op began
 * @polled_ns: when this node began its last read that succeeded
 * @used_until_ns: until then, a cache may hold the result of a recent request for the key
 * @polling: the last tick was before @used_until_ns
 * @doubts: reads that have to end before the copy is trusted again
 * @failing: the last read has failed, or is late
 * @pull: fetches the value from @source
 */
struct syskey_copy {
	struct syskeys *all;
	struct wire_syskeys_version version;
	uint8_t *value;
	uint64_t confirmed_ns;
	uint64_t notice_ns;
	struct wire_syskeys_version heard;
	struct env_peer source;
	struct wire_syskeys_version covered;
	struct dht_op op;
	struct dht_version known;
	uint64_t read_ns;
	uint64_t polled_ns;
	uint64_t used_until_ns;
	bool polling;
	uint32_t doubts;
	bool failing;
	struct syskey_pull pull;
};

/**
 * struct syskeys - the copies
 * @config: configuration
 * @env: the node's environment
 * @ring: its ring
 * @fallback: offers the copies to readers
 * @timer: the tick
 * @spread: sends a change to the peers
 * @started: see syskeys_start()
 * @grid: that the copies belong to
 * @poll_ns: when they are read next
 * @running: members that run
 * @just_down: members that were declared down recently
 * @rounds: of gossip
 * @contact_ns: when the last request was sent that a peer has responded to, or 0
 * @contact_since_ns: since when such responses have come without a gap
 * @copy: the copies
 * @subscriber: of each
 */
struct syskeys {
	struct syskeys_config config;
	struct env *env;
	struct ring *ring;
	struct dht_fallback fallback;
	struct env_timer timer;
	struct env_timer spread;
	bool started;
	uint64_t grid;
	uint64_t poll_ns;
	uint32_t running;
	uint32_t just_down;
	uint32_t rounds;
	uint64_t contact_ns;
	uint64_t contact_since_ns;
	struct syskey_copy copy[SYSKEYS];
	struct syskey_subscriber subscriber[SYSKEYS];
};

static inline bool syskey_same(const struct wire_syskeys_version *a,
			       const struct wire_syskeys_version *b)
{
	return a->counter == b->counter && a->writer == b->writer;
}

static inline bool syskey_outdated(const struct syskey_copy *c)
{
	return !c->value || c->heard.order > c->version.order;
}

static inline bool syskeys_in_contact(const struct syskeys *s)
{
	return s->contact_ns && env_now(s->env) - s->contact_ns < SYSKEYS_CONTACT_NS;
}

/* syskeys.c */
/* The key may have changed: read it. */
void syskey_doubt(struct syskey_copy *c);
/* The key may change within the next @ns. */
void syskey_notice(struct syskey_copy *c, uint64_t ns);
/* Replace the copy, which then owns @value. */
void syskey_install(struct syskey_copy *c, const struct wire_syskeys_version *v, uint8_t *value,
		    bool from_peer);

/* gossip.c */
void syskeys_gossip(struct syskeys *s, bool all_peers);
void syskey_pull(struct syskey_copy *c);
void syskeys_load(struct syskeys *s, struct bytes image);

#endif
