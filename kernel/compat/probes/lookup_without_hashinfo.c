// SPDX-License-Identifier: GPL-2.0-only
#include <net/inet_hashtables.h>

static struct sock __maybe_unused *probe(struct net *net)
{
#if PROBE_NEW
	return __inet_lookup_established(net, 0, 0, 0, 0, 0, 0);
#else
	return __inet_lookup_established(net, net->ipv4.tcp_death_row.hashinfo, 0, 0, 0, 0, 0, 0);
#endif
}
