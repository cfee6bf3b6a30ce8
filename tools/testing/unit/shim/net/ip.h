/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What kernel sources expect of this header, in userspace (numbers: RFC 791). */
#ifndef _XOS_SHIM_NET_IP_H
#define _XOS_SHIM_NET_IP_H

#include <arpa/inet.h>
#include <stdbool.h>

#include <linux/ip.h>

/* It has an offset or the flag More Fragments. */
static inline bool ip_is_fragment(const struct iphdr *ip)
{
	return ntohs(ip->frag_off) & 0x3fff;
}

#endif
