/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The settings of all agents: finding one by its name, and checking a set of values. */
#ifndef _XOS_VALIDATE_CATALOG_H
#define _XOS_VALIDATE_CATALOG_H

#include <grid/desired/state.h>
#include <common/daemon/conf/names.h>
#include <validate/refusal.h>

#define REPLICAS_SETTING "grid.replicas"

/* @name is the full name; in a section of pairs, catalog_next() puts NAME for the key. */
struct catalog_entry {
	int agent;
	const struct config_option *option;
	char name[SETTING_NAME_MAX];
};

/* Go to the next option; @e is zeroed at first. Return: false after the last. */
bool catalog_next(struct catalog_entry *e);

const char *catalog_agent(const struct catalog_entry *e);

/* Return: false if this release has no setting with the full @name. */
bool catalog_lookup(const char *name, struct catalog_entry *out);
/* Does @typed name an option that was removed? catalog_next() skips those. */
bool catalog_removed(const char *typed, struct catalog_entry *out);
/* Is this setting the address or the port of a listener for clients? */
bool catalog_is_listener(const char *name);

/* The agent's name may be left out if no earlier agent has the option. Only grid settings pass. */
int catalog_find(const char *typed, struct catalog_entry *out, struct refusal *why);

int catalog_check_value(const struct catalog_entry *e, struct bytes value, struct refusal *why);
/* Check all settings of @after, each by itself and together. The faults of @before are accepted. */
int catalog_check(const struct desired_state *before, const struct desired_state *after,
		  struct refusal *why);

#endif
