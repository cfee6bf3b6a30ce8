/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The HTTP/JSON API of xosd (Documentation/reference/http-api.rst). A request is translated
 * into a message of the control socket, checked against the user's permissions, and given to
 * the same handler that xosctl and libxos reach. The response is translated back.
 */
#ifndef _XOS_HTTP_API_H
#define _XOS_HTTP_API_H

#include <common/daemon/config.h>
#include <common/env/quota.h>
#include <common/net/pages.h>
#include <frontends/control/requests.h>

/* Bytes of the items in one response that is not a stream. */
#define API_RESPONSE_MAX   (56UL * 1024 * 1024)
/* JSON values of a request: this many, and API_ELEMENT_VALUES for each element that its arrays may have. */
#define API_VALUES_MAX	   4096
#define API_ELEMENT_VALUES 6

struct api;

/**
 * struct api_config - the API
 * @requests: handlers, with their control server
 * @plain: clients without TLS are the user "default"; otherwise they can only run queries
 *	for machines that claim nothing
 * @quota: of each user but administrators
 * @appliers: the administrators who may apply grid files; borrowed
 */
struct api_config {
	struct requests *requests;
	bool plain;
	struct quota quota;
	const struct config_list *appliers;
};

/* Return: NULL without memory. */
struct api *api_create(const struct api_config *config);

/* After pages_destroy(). NULL is ignored. */
void api_destroy(struct api *api);

/* pages_config.api; @ctx is the struct api. */
void api_serve(void *ctx, struct page *page, struct bytes path);

/* Change the quota, the access without TLS, and who may apply. */
void api_configure(struct api *api, const struct api_config *config);

#endif
