// SPDX-License-Identifier: GPL-2.0-only
#include <net/udp_tunnel.h>

static void __maybe_unused probe(struct socket *sock)
{
#if PROBE_NEW
	udp_tunnel_encap_enable(sock->sk);
#else
	udp_tunnel_encap_enable(sock);
#endif
}
