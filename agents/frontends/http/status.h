/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What xosd shows over HTTP (daemon/pages.h):
 *
 *   /             how the node and its grid are, for people
 *   /status.json  the same for programs, with the keys of "xosctl -j status" and "ring show"
 *   /metrics      OpenMetrics, of this node alone
 *   /healthz      200 when the node serves its keys and has no critical problem, else 503
 */
#ifndef _XOS_XOSD_STATUS_H
#define _XOS_XOSD_STATUS_H

#include <stdio.h>

#include <common/net/pages.h>

#include <frontends/control/requests.h>

/* Nodes of the ring that are shown; further ones are only counted. */
#define STATUS_NODES_MAX 4096

/**
 * struct status_view - what a page tells
 * @node: this node
 * @walk: the walk of the ring that found the others, ended
 * @members: nodes of the ring, in order
 * @n: how many
 */
struct status_view {
	struct wire_ctl_status_item node;
	const struct ring_walk *walk;
	const struct ring_member *members;
	uint32_t n;
};

/**
 * status_show() - pages_config.show of xosd
 * @ctx: struct requests
 * @page: page that is asked for
 * @path: its path
 */
void status_show(void *ctx, struct page *page, struct bytes path);

/**
 * status_member_state() - how a node is, in a few words
 * @m: node
 *
 * Return: text.
 */
const char *status_member_state(const struct ring_member *m);

/**
 * status_html() - write the page for people
 * @f: where to
 * @v: what it tells
 */
void status_html(FILE *f, const struct status_view *v);

/**
 * status_json() - write the page for programs
 * @f: where to
 * @v: what it tells
 */
void status_json(FILE *f, const struct status_view *v);

#endif
