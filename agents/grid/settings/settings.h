/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Keeps an agent's configuration struct equal to its defaults, overlaid by the grid's settings,
 * overlaid by its file. Code that reads a CONFIG_LIVE field each time needs nothing else; code that
 * keeps a copy is updated by the callback of settings_start().
 */
#ifndef _XOS_SETTINGS_H
#define _XOS_SETTINGS_H

#include <common/daemon/agent.h>
#include <common/daemon/conf/preflight.h>
#include <grid/settings/report.h>

typedef int (*settings_move_fn)(void *ctx, bool tls, const struct xos_addr *addr, char *reason);

/**
 * struct settings_listener - a client listener that follows two options
 * @listen: field of its address; empty disables it
 * @port: field of its port; 0 disables it
 * @kind: the rule that its address must meet
 * @move: closes it, then opens it at @addr unless that has port 0. Returns 0 or a negative errno,
 *	and may explain that in @reason (CONFIG_REASON_MAX bytes)
 * @ctx: its argument
 * @no_implied_address: a port in the grid's settings does not imply the address SETTING_SELF
 */
struct settings_listener {
	const char *listen;
	const uint64_t *port;
	enum preflight_port kind;
	settings_move_fn move;
	void *ctx;
	bool no_implied_address;
};

/* After args_load(), for a configuration struct of @size bytes that begins with @c. */
void settings_origin(struct agent_config *c, const struct args *a, size_t size);

/* For agent_identify(): apply the saved settings, also those that need a restart. Return: 0 or -1. */
int settings_open(struct agent *a);

/* Before settings_start(); @l is copied. */
void settings_listen(struct settings *s, const struct settings_listener *l);

/* The same for the two HTTP listeners that every agent has. */
void settings_listen_http(struct agent *a, settings_move_fn move, void *ctx);

/* Close the listener of this port, so that it is opened again; for the callback below. */
void settings_reopen(struct settings *s, const uint64_t *port);

/* Where the listener of this port should be. Return: false if it is disabled. */
bool settings_address(const struct settings *s, const uint64_t *port, struct xos_addr *out);

/**
 * settings_start() - open the listeners, and follow the grid from now on
 * @s: settings
 * @apply: called now and after each change, before the listeners are moved
 * @ctx: its argument
 *
 * A listener that the grid asks for and that cannot be opened is reported and tried again.
 *
 * Return: 0, or -1 after logging why a listener that only the file asks for cannot be opened.
 */
int settings_start(struct settings *s, void (*apply)(void *ctx), void *ctx);

/* Read the file again. Return: false after logging why nothing has changed. */
bool settings_reload(struct settings *s);

/* Does neither the grid nor the file set the option of this field? */
bool settings_is_default(const struct settings *s, const void *field);

/* The name of the setting for this field. Return: @out. */
const char *settings_name_of(const struct settings *s, const void *field,
			     char out[SETTING_NAME_MAX]);

/* Valid until the caller returns to the event loop. */
struct bytes settings_report(const struct settings *s);

/* The listeners are left to their servers. NULL is ignored. */
void settings_close(struct settings *s);

#endif
