/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What an agent reports about its settings, as lines of "KEYWORD SETTING VALUE". Readers skip
 * unknown keywords. vnoded and handoffd leave their reports in the run directory, for xosd.
 */
#ifndef _XOS_SETTINGS_REPORT_H
#define _XOS_SETTINGS_REPORT_H

#include <common/base/addr.h>
#include <common/base/buf.h>
#include <common/daemon/conf/names.h>

/* Bytes of one agent's report; further lines are left out. */
#define REPORT_MAX  (16 * 1024)
/* In the run directory, with the agent's name. */
#define REPORT_FILE "%s/%s.settings"

/* The value in the agent's file. */
#define REPORT_OVERRIDE "override"
/* A number in that file that cannot be set in the grid. */
#define REPORT_LOCAL	"local"
/* The value of an option that all machines must agree on. */
#define REPORT_SHARED	"shared"
/* The value that stays in use until the agent restarts. */
#define REPORT_RESTART	"restart"
/* Why the setting has no effect. */
#define REPORT_FAILED	"failed"
/* For a port: the address at which clients reach the listener. */
#define REPORT_LISTENS	"listens"
/* The same, if the listener should be open but is not. */
#define REPORT_CLOSED	"closed"

struct report_line {
	char name[SETTING_NAME_MAX];
	char value[CONFIG_REASON_MAX];
};

/* Return: false if the line does not fit. */
bool report_add(struct buf *report, const char *keyword, const char *name, const char *value);

/* Take the next line with @keyword from @rest. Return: false at the end. */
bool report_next(struct bytes *rest, const char *keyword, struct report_line *out);

bool report_find(struct bytes report, const char *keyword, const char *name,
		 struct report_line *out);

/* Find the first shared setting that both reports have, with different values. */
bool report_differs(struct bytes a, struct bytes b, struct report_line *in_a,
		    struct report_line *in_b);

/* As report_find(), for a line whose value is an address. */
bool report_address(struct bytes report, const char *keyword, const char *name,
		    struct xos_addr *out);

#endif
