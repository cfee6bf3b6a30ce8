/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The web console. xosd renders the state of the whole grid, which is readable without scripts.
 * console.js fetches the page again to refresh its "live" parts, and fills the "scripted" ones.
 */
#ifndef _XOS_HTTP_CONSOLE_H
#define _XOS_HTTP_CONSOLE_H

#include <frontends/http/status.h>
#include <grid/diagnosis/diagnosis.h>

#include "html.h"

#define CONSOLE_SCRIPT "/console.js"
#define CONSOLE_STYLE  "/console.css"

/* What a page needs from this machine's vnoded. Only administrators get INSPECT_LOGS. */
enum console_inspect { INSPECT_NOTHING, INSPECT_STATUS, INSPECT_LOGS };

/**
 * struct console_route - a page
 * @path: its path; a name follows if @exists is set
 * @title: the heading, before the name
 * @write: writes what follows the heading and the problems
 * @exists: does the grid have an object with the view's name?
 * @inspect: what it needs from vnoded
 */
struct console_route {
	const char *path;
	const char *title;
	void (*write)(FILE *f, const struct status_view *v);
	bool (*exists)(const struct status_view *v);
	enum console_inspect inspect;
};

/* pages_config.explain of xosd. */
void console_refusal(FILE *f, int status, const char *why);

/* Return: the page at @path and its @name, or NULL. */
const struct console_route *console_route(struct bytes path, char name[STATUS_NAME_SIZE]);

/* Write the page. Return: its HTTP status. */
int console_page(FILE *f, const struct console_route *route, const struct status_view *v);

/* Return the media type of the file at @path and its contents in @data; NULL if there is none. */
const char *console_asset(struct bytes path, struct bytes *data);

/* tables.c: "good", "warn" or "bad"; and the state in words. */
const char *console_member_class(const struct roster_member *m);
const char *console_member_state(const struct status_view *v, const struct roster_member *m);
void console_ranges(FILE *f, const struct status_view *v);
void console_nodes(FILE *f, const struct status_view *v);

/* problems.c: with a name in @v, only the causes that concern it are shown. */
void console_diagnose(const struct status_view *v, struct diagnosis *d);
void console_problems(FILE *f, const struct status_view *v, const struct diagnosis *d);

/* services.c */
void console_services(FILE *f, const struct status_view *v);
/* @kind is that of the view's name: LINK_TO_MACHINE, LINK_TO_VNODE or LINK_TO_VIP. */
void console_instances(FILE *f, const struct status_view *v, const char *kind);
bool console_has_vnode(const struct status_view *v);
bool console_has_vip(const struct status_view *v);

/* machine.c: the member on a machine, preferably one that is up; or NULL. */
const struct roster_member *console_member(const struct roster *r, struct bytes machine);
bool console_has_machine(const struct status_view *v);

/* The other pages. */
void console_machine(FILE *f, const struct status_view *v);
void console_vnode(FILE *f, const struct status_view *v);
void console_logs(FILE *f, const struct status_view *v);
struct sites;
void console_sites(FILE *f, const struct status_view *v, const struct sites *all);
void console_vip(FILE *f, const struct status_view *v);
void console_backups(FILE *f, const struct status_view *v);
void console_operations(FILE *f, const struct status_view *v);
/* With a name in @v, only the latest events that mention it. */
void console_events(FILE *f, const struct status_view *v);

#endif
