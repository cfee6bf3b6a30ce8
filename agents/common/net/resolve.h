/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Host names in place of numeric addresses. Lookups block: never call them in the event loop. */
#ifndef _XOS_NET_RESOLVE_H
#define _XOS_NET_RESOLVE_H

#include <common/base/addr.h>

/* Addresses of one name; further ones are ignored. */
#define RESOLVE_MAX 16

/**
 * struct resolved - the addresses of a host
 * @named: they come from a name, not from a numeric address
 * @n: their number, at least 1
 * @v: IPv4 before IPv6 and loopback last, then ascending, so that all machines agree
 */
struct resolved {
	bool named;
	uint32_t n;
	struct xos_addr v[RESOLVE_MAX];
};

/**
 * resolve_syntax_ok() - check the form of an address without a lookup
 * @text: a numeric address or a host name, either with an optional port
 *
 * Return: whether it has that form.
 */
bool resolve_syntax_ok(const char *text);

/**
 * resolve() - look up a host name, or parse a numeric address
 * @text: as for resolve_syntax_ok()
 * @port: used if @text has none
 * @out: result
 *
 * Return: NULL, or why it failed.
 */
const char *resolve(const char *text, uint16_t port, struct resolved *out);

/**
 * resolve_prefer() - keep only the addresses of one family, if there are any
 * @r: addresses
 * @v4: keep IPv4 rather than IPv6
 */
void resolve_prefer(struct resolved *r, bool v4);

/**
 * resolve_is_v4() - test the family
 * @a: address
 *
 * Return: whether it is an IPv4 address.
 */
bool resolve_is_v4(const struct xos_addr *a);

#endif
