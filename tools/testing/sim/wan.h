/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Links between sites, for all simulated networks. A lost datagram is gone. A lost segment of a
 * stream delays its message, and those after it, until the retransmission arrives. There is no
 * congestion window, and datagrams do not queue behind streams.
 */
#ifndef _XOS_SIM_WAN_H
#define _XOS_SIM_WAN_H

#include <stddef.h>

#include "chance.h"

/**
 * struct wan - the sites of a network; all zero for a single LAN
 * @sites: machine i is in site i % @sites
 * @near: the first @near sites have LAN links to each other
 * @rtt_ms: round-trip time that a link between sites adds
 * @loss_ppm: packets that it loses in each direction
 * @kbytes_per_s: bandwidth of each stream on it; 0 for no limit
 * @from_ms: before this time all links are LAN links
 */
struct wan {
	uint32_t sites;
	uint32_t near;
	uint32_t rtt_ms;
	uint32_t loss_ppm;
	uint32_t kbytes_per_s;
	uint32_t from_ms;
};

/* Three sites at 200 ms and 1 % loss. By @seed, two of them are adjacent. */
struct wan wan_reference(uint64_t seed);

/* The one-way delay that distance adds between two machines; 0 on a LAN link. */
uint64_t wan_delay_ns(const struct wan *w, uint32_t from, uint32_t to, uint64_t now_ns);

/* The delay that retransmissions add to a stream message of @len bytes between sites. */
uint64_t wan_stall_ns(const struct wan *w, struct rng *r, size_t len);

/* The time until @len more bytes have left a sender that is busy until *@busy_ns, which advances. */
uint64_t wan_transmit_ns(const struct wan *w, uint64_t *busy_ns, size_t len, uint64_t now_ns);

#define WAN_LOST UINT64_MAX

/* For networks without bandwidth: @delay_ns of wan_delay_ns() with the effect of loss, or WAN_LOST. */
uint64_t wan_lossy_ns(const struct wan *w, struct rng *r, uint64_t delay_ns, bool stream,
		      size_t len);

#endif
