/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A site at one port of one member, as handoffd passes it to frontd in SITE_ROUTES_FILE. */
#ifndef _XOS_DESIRED_SITE_ROUTE_H
#define _XOS_DESIRED_SITE_ROUTE_H

#include <grid/desired/sites.h>

/**
 * struct site_route - what a route adds to its site
 * @failing: a bit for each server that fails its check here; 1 if the program does not exist
 * @others: number of other members that have a healthy server
 * @elsewhere: unless 0, the site is at that port, and clients are redirected to HTTPS there
 * @excluded: they are not redirected. The route only keeps the name from matching a wildcard
 * @chains: as in SITE_SECRET_KIND
 */
struct site_route {
	uint32_t failing;
	uint32_t others;
	uint16_t elsewhere;
	bool excluded;
	struct bytes chains;
};

/* Both return 0 or a negative errno. The results of decoding borrow @in. */
[[nodiscard]] int site_route_encode(const struct site *s, const struct site_route *r,
				    bool has_paths, struct buf *out);
[[nodiscard]] int site_route_decode(struct bytes in, struct site *s, struct site_route *r);

#endif
