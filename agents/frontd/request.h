/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What frontd retains for one request. A reload of the routes does not affect it. */
#ifndef _XOS_FRONTD_REQUEST_H
#define _XOS_FRONTD_REQUEST_H

#include <common/net/proxy/proxy.h>
#include <grid/desired/site_match.h>

/* The bytes of a resource that a response carries. */
struct range {
	uint64_t first;
	uint64_t len;
};

/**
 * struct front_request - the data of an exchange
 * @wanted: the rest of a download that has moved here
 * @tried: a bit for each server of its site that has had an attempt
 * @last: the bit of the last attempt
 * @relays: attempts through vnoded
 * @refused: its site no longer serves it, so there is no further attempt
 * @headers: for the response, as in struct site; a later one replaces an earlier one
 * @site: the name for the access log, or empty
 */
struct front_request {
	struct range wanted;
	uint32_t tried;
	uint32_t last;
	uint32_t relays;
	bool refused;
	struct buf headers;
	char site[SITE_NAME_SIZE];
};

/* The first call creates it. */
struct front_request *request_of(struct exchange *x);
void request_set_sites(struct exchange *x, const struct site_match *m);
/* For proxy_ops.head. */
void request_add_headers(struct exchange *x);
/* The client's address, behind any trusted proxies. */
struct xos_addr request_origin(const struct exchange *x);
void request_free(struct exchange *x);

#endif
