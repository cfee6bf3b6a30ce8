/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The addresses in every program's network namespace. They hide no real machine: those of IPv4 are
 * from the range for benchmarks (RFC 2544), and the prefix of IPv6 is a unique local one.
 */
#ifndef _XOS_WIRE_PROGRAM_NET_H
#define _XOS_WIRE_PROGRAM_NET_H

#include <string.h>

#define NET_PREFIX   "198.19.255."
#define NET_MACHINE  NET_PREFIX "2"
#define NET_DNS	     NET_PREFIX "3"
#define NET_SERVER   NET_PREFIX "4"
#define NET_SELF     NET_PREFIX "100"
#define NET_PREFIX6  "fd9c:41e7:b25a::"
#define NET_MACHINE6 NET_PREFIX6 "2"
#define NET_SERVER6  NET_PREFIX6 "4"
#define NET_SELF6    NET_PREFIX6 "100"
#define NET_MTU	     65520
#define NET_DNS_PORT 53

/* The other programs: their network, its number of addresses, and their domain. */
#define NET_PROGRAMS	  "198.19.0.0"
#define NET_PROGRAMS_LEN  17
#define NET_PROGRAMS_SIZE (1U << (32 - NET_PROGRAMS_LEN))
#define NET_DOMAIN	  "program.xos.internal"
/* The subdomain that has the short names of the machine's /etc/hosts. */
#define NET_HOSTS	  "etc-hosts"

/* Take the next word from the @rest of a line of that file. Return: NULL at its end or a comment. */
static inline const char *hosts_next_word(char **rest)
{
	(*rest)[strcspn(*rest, "#")] = '\0';
	return strtok_r(*rest, " \t\r\n", rest);
}

#endif
