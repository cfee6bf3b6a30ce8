/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The web console. xosd renders the state of the whole grid, which is readable without scripts.
 * console.js fetches the page again to refresh its "live" parts, and fills the "scripted" ones.
 */
#ifndef _XOS_HTTP_CONSOLE_H
#define _XOS_HTTP_CONSOLE_H

#include <frontends/http/status.h>

#define CONSOLE_SCRIPT "/console.js"
#define CONSOLE_STYLE  "/console.css"

/* The page for a browser that has presented no certificate. */
extern const char console_welcome[];

/* Write the page. */
void console_page(FILE *f, const struct status_view *v);

/* Return the media type of the file at @path and its contents in @data; NULL if there is none. */
const char *console_asset(struct bytes path, struct bytes *data);

/* For the files of this directory: text from the grid, escaped. */
void console_text(FILE *f, struct bytes text);

/* "good", "warn" or "bad"; and the state in words. */
const char *console_member_class(const struct roster_member *m);
const char *console_member_state(const struct roster_member *m);

/* The tables of under-replicated ranges, nodes, virtual nodes and distributed servers. */
void console_ranges(FILE *f, const struct status_view *v);
void console_nodes(FILE *f, const struct status_view *v);
void console_services(FILE *f, const struct status_view *v, bool vnodes);

#endif
