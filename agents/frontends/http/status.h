/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What xosd shows over HTTP (net/pages.h):
 *
 *   /             the web console; console/page.c lists its further pages
 *   /status.json  for programs, with the keys of "xosctl -j status" and "ring show"
 *   /metrics      of this node and its module xos_lookup
 *   /healthz      200 when the node serves, is not drained and has no critical problem, else 503
 */
#ifndef _XOS_XOSD_STATUS_H
#define _XOS_XOSD_STATUS_H

#include <stdio.h>

#include <common/net/pages.h>

#include <frontends/control/requests.h>

/* A key as text: four characters for the oddest of bytes, and a NUL. */
#define STATUS_KEY_TEXT_MAX (4 * RING_KEY_MAX + 1)

/* The name of a machine, a virtual node or a vip, and a NUL. */
#define STATUS_NAME_SIZE 128

/* What the pages are made from. */
struct status_site {
	const struct requests *requests;
	const char *run_dir;
	struct events *events;
};

/**
 * struct status_view - what a page shows
 * @node: this node
 * @walk: the walk of the ring that has just ended
 * @roster: the members of the grid after that walk
 * @site: the agent
 * @desired: the desired state, with its secrets
 * @now_s: seconds since 1970
 * @admin: the client has an administrator's certificate
 * @name: the object that the page is about, or empty
 * @inspection: for the pages of a virtual node
 */
struct status_view {
	struct wire_ctl_status_item node;
	const struct ring_walk *walk;
	const struct roster *roster;
	const struct status_site *site;
	const struct desired_state *desired;
	uint64_t now_s;
	bool admin;
	const char *name;
	const struct inspection *inspection;
};

/**
 * status_show() - pages_config.show of xosd
 * @ctx: struct status_site
 * @page: page that is asked for
 * @path: its path
 */
void status_show(void *ctx, struct page *page, struct bytes path);

/* Escape a key as xosctl does; returns @text. */
const char *status_key_text(const struct ring_key *k, char text[STATUS_KEY_TEXT_MAX]);

/**
 * status_json() - write the page for programs
 * @f: where to
 * @v: what it tells
 */
void status_json(FILE *f, const struct status_view *v);

#endif
