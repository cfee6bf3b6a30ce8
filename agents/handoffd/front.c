// SPDX-License-Identifier: GPL-2.0-or-later
#include "front.h"

#include <arpa/inet.h>
#include <errno.h>
#include <net/if.h>
#include <netinet/icmp6.h>
#include <netinet/if_ether.h>
#include <netinet/in.h>
#include <netpacket/packet.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <common/net/resolve.h>

#define MAC_LEN	     6
/* A neighbour that misses one advertisement hears another. */
#define ADVERTISED_N 3

static int send_repeated(int fd, const void *msg, size_t len, const void *to, socklen_t to_len)
{
	for (int i = 0; i < ADVERTISED_N; i++) {
		if (sendto(fd, msg, len, MSG_DONTWAIT, to, to_len) < 0)
			return -errno;
	}
	return 0;
}

static int announce_arp(int fd, const struct xos_addr *a, unsigned int index, const void *mac)
{
	struct ether_arp msg = { .ea_hdr = { .ar_hrd = htons(ARPHRD_ETHER),
					     .ar_pro = htons(ETHERTYPE_IP),
					     .ar_hln = MAC_LEN,
					     .ar_pln = sizeof(msg.arp_spa),
					     .ar_op = htons(ARPOP_REQUEST) } };
	struct sockaddr_ll to = { .sll_family = AF_PACKET,
				  .sll_protocol = htons(ETHERTYPE_ARP),
				  .sll_ifindex = (int)index,
				  .sll_halen = MAC_LEN };

	memset(to.sll_addr, 0xff, MAC_LEN);
	memcpy(msg.arp_sha, mac, MAC_LEN);
	memcpy(msg.arp_spa, a->ip + sizeof(a->ip) - sizeof(msg.arp_spa), sizeof(msg.arp_spa));
	memcpy(msg.arp_tpa, msg.arp_spa, sizeof(msg.arp_tpa));
	return send_repeated(fd, &msg, sizeof(msg), &to, sizeof(to));
}

static int advertise(int fd, const struct xos_addr *a, unsigned int index, const void *mac)
{
	struct {
		struct nd_neighbor_advert na;
		struct nd_opt_hdr opt;
		uint8_t mac[MAC_LEN];
	} msg = { .na.nd_na_type = ND_NEIGHBOR_ADVERT,
		  .na.nd_na_flags_reserved = ND_NA_FLAG_OVERRIDE,
		  .opt = { ND_OPT_TARGET_LINKADDR, 1 } };
	struct sockaddr_in6 from = { .sin6_family = AF_INET6, .sin6_scope_id = index };
	struct sockaddr_in6 to = from;
	int hops = 255;

	memcpy(&from.sin6_addr, a->ip, sizeof(a->ip));
	memcpy(&msg.na.nd_na_target, a->ip, sizeof(a->ip));
	memcpy(msg.mac, mac, MAC_LEN);
	inet_pton(AF_INET6, "ff02::1", &to.sin6_addr);
	if (bind(fd, (struct sockaddr *)&from, sizeof(from)) ||
	    setsockopt(fd, IPPROTO_IPV6, IPV6_MULTICAST_HOPS, &hops, sizeof(hops)))
		return -errno;
	return send_repeated(fd, &msg, sizeof(msg), &to, sizeof(to));
}

/* It stays open, because closing a packet socket waits for an RCU grace period. */
static int packet_socket(void)
{
	static int fd = -1;

	if (fd < 0)
		fd = socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	return fd;
}

int front_announce(const struct xos_addr *a, unsigned int index)
{
	bool v4 = resolve_is_v4(a);
	int fd = v4 ? packet_socket() : socket(AF_INET6, SOCK_RAW | SOCK_CLOEXEC, IPPROTO_ICMPV6);
	struct ifreq ifr = { .ifr_name = "" };
	int err;

	if (fd < 0)
		return -errno;
	if (!if_indextoname(index, ifr.ifr_name) || ioctl(fd, SIOCGIFHWADDR, &ifr))
		err = -errno;
	else
		err = (v4 ? announce_arp : advertise)(fd, a, index, ifr.ifr_hwaddr.sa_data);
	if (!v4)
		close(fd);
	return err;
}
