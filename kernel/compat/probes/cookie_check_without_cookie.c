// SPDX-License-Identifier: GPL-2.0-only
#include <net/tcp.h>

static int __maybe_unused probe(const struct iphdr *iph, const struct tcphdr *th)
{
#if PROBE_NEW
	return __cookie_v4_check(iph, th);
#else
	return __cookie_v4_check(iph, th, 0);
#endif
}
