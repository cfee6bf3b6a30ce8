/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * The modules are written for the newest kernel. This header provides the interfaces of that kernel
 * on older ones. The Makefile includes it before each source file, and sets the HAVE_* macros from
 * the probes.
 */
#if !defined(_XOS_COMPAT_H) && !defined(PROBE_NEW)
#define _XOS_COMPAT_H

#include "have.inc"

/* The macros below must not change the kernel's own declarations. */
#include <crypto/chacha.h>
#include <linux/crc32.h>
#include <linux/netfilter_ipv6.h>
#include <linux/slab.h>
#include <net/genetlink.h>
#include <net/inet6_hashtables.h>
#include <net/tcp.h>
#include <net/udp_tunnel.h>

#ifndef TCP_ECN_MODE_RFC3168
#define TCP_ECN_MODE_RFC3168 TCP_ECN_OK
#endif

#ifndef GENL_MCAST_CAP_NET_ADMIN
#define GENL_MCAST_CAP_NET_ADMIN GENL_UNS_ADMIN_PERM
#endif

#ifndef kzalloc_obj
#define compat_gfp(none, gfp, ...) gfp
#define compat_alloc(fn, obj, count, ...) \
	((typeof(obj) *)fn(size_mul(sizeof(obj), count), compat_gfp(, ##__VA_ARGS__, GFP_KERNEL)))
#define kmalloc_obj(obj, ...)  compat_alloc(kmalloc, obj, 1, ##__VA_ARGS__)
#define kzalloc_obj(obj, ...)  compat_alloc(kzalloc, obj, 1, ##__VA_ARGS__)
#define kvzalloc_obj(obj, ...) compat_alloc(kvzalloc, obj, 1, ##__VA_ARGS__)
#define kvmalloc_objs(...)     compat_alloc(kvmalloc, __VA_ARGS__)
#define kvzalloc_objs(...)     compat_alloc(kvzalloc, __VA_ARGS__)
#endif

#ifndef HAVE_CHACHA_STATE
struct chacha_state {
	u32 x[CHACHA_STATE_WORDS];
};

#define chacha_init(state, ...)	   chacha_init((state)->x, __VA_ARGS__)
#define chacha20_crypt(state, ...) chacha20_crypt((state)->x, __VA_ARGS__)
#endif

#ifndef HAVE_CRC32C
#define crc32c __crc32c_le
#endif

#ifndef HAVE_GENL_SPLIT_OPS
#define genl_split_ops genl_ops
#endif

/* The result has only the member "attrs". */
#ifndef HAVE_GENL_INFO_DUMP
#define genl_info_dump genl_dumpit_info
#endif

#ifndef HAVE_LOOKUP_WITHOUT_HASHINFO
#define compat_lookup(fn, ns, ...)                                          \
	({                                                                  \
		struct net *__net = (ns);                                   \
		fn(__net, __net->ipv4.tcp_death_row.hashinfo, __VA_ARGS__); \
	})
#define __inet_lookup_established(...)	compat_lookup(__inet_lookup_established, __VA_ARGS__)
#define __inet6_lookup_established(...) compat_lookup(__inet6_lookup_established, __VA_ARGS__)
#define __inet_lookup_listener(...)	compat_lookup(__inet_lookup_listener, __VA_ARGS__)
#define inet6_lookup_listener(...)	compat_lookup(inet6_lookup_listener, __VA_ARGS__)
#endif

#ifndef HAVE_COOKIE_CHECK_WITHOUT_COOKIE
#define compat_cookie_check(fn, iph, th)                 \
	({                                               \
		const struct tcphdr *__th = (th);        \
		fn(iph, __th, ntohl(__th->ack_seq) - 1); \
	})
#define __cookie_v4_check(...) compat_cookie_check(__cookie_v4_check, __VA_ARGS__)
#define __cookie_v6_check(...) compat_cookie_check(__cookie_v6_check, __VA_ARGS__)
#endif

/* The caller holds a reference to the socket's file. */
#ifndef HAVE_ENCAP_ENABLE_SOCK
#define udp_tunnel_encap_enable(sk) udp_tunnel_encap_enable((sk)->sk_socket)
#endif

#endif
