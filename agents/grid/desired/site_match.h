/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Selects the sites of a request by its host name and its path. */
#ifndef _XOS_DESIRED_SITE_MATCH_H
#define _XOS_DESIRED_SITE_MATCH_H

#include <common/net/prefixes.h>
#include <grid/desired/sites.h>

/* The host name and its wildcard, each with its paths, and the server of the port. */
constexpr uint32_t SITE_MATCH_MAX = 2 * (SITE_DEPTH_MAX + 1) + 1;

/**
 * struct site_match - the sites that apply to a request
 * @backend: the one whose servers, program or redirect get it; or NULL
 * @guards: has bit N set if the allow list of @v[N] applies
 * @n: their number
 * @v: the sites, the most specific one first
 */
struct site_match {
	const struct site *backend;
	uint64_t guards;
	uint32_t n;
	const struct site *v[SITE_MATCH_MAX];
};

/* The site of a Host field without its port, or that of its @wildcard. Return: NULL if there is none. */
const struct site *sites_host(const struct sites *all, struct bytes host, bool wildcard);

/**
 * site_match() - select the sites of a request
 * @all: all sites
 * @host: its Host field, without the port
 * @path: its path as the client has sent it, without the query
 * @fallback: gets what no other site serves; may be NULL
 * @out: result
 *
 * Return: false if the host has sites with paths, and servers may disagree on which one @path is in.
 */
[[nodiscard]] bool site_match(const struct sites *all, struct bytes host, struct bytes path,
			      const struct site *fallback, struct site_match *out);

static inline bool site_match_allows(const struct site_match *m, const struct xos_addr *client)
{
	for (uint32_t i = 0; i < m->n; i++) {
		if (m->guards >> i & 1 && !prefixes_contain(m->v[i]->allow, client))
			return false;
	}
	return true;
}

/* Return: the next site whose redirect leads back to it, or NULL. @last is NULL at first. */
const struct site *sites_redirect_loop(const struct sites *all, const struct site *last);

#endif
