/* SPDX-License-Identifier: GPL-2.0-only */
/* Sends a received UDP packet back to its source, with a new payload. */
#ifndef _XOS_LOOKUP_REPLY_H
#define _XOS_LOOKUP_REPLY_H

#include <linux/types.h>

struct sk_buff;
struct sock;
struct xosl_routes;

/**
 * xosl_reply_possible() - can a packet be turned into its reply?
 * @skb: IPv4 or IPv6 packet, its data at the UDP header
 *
 * Return: false for multicast, IP options, extension headers and merged packets.
 */
bool xosl_reply_possible(const struct sk_buff *skb);

/**
 * xosl_reply_send() - rewrite the headers and transmit; consumes the packet in any case
 * @sk: the UDP socket that received it; its mark, device and IPsec policies apply to the reply
 * @routes: its route cache
 * @skb: linear, writable packet with the new payload, its data at the UDP header
 * @len: bytes of that payload, at most those of the old one
 *
 * Return: 0, or nonzero when the reply was dropped.
 */
int xosl_reply_send(struct sock *sk, struct xosl_routes *routes, struct sk_buff *skb, u32 len);

#endif
