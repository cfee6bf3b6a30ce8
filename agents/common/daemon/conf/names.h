/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Grid settings are the options of the agents' tables under the names SECTION.OPTION (xosd) and
 * AGENT.SECTION.OPTION (other agents). xosctl and the agents check them with the same code.
 */
#ifndef _XOS_SETTINGS_NAMES_H
#define _XOS_SETTINGS_NAMES_H

#include <common/base/bytes.h>
#include <common/daemon/config.h>

/* Kind of their entries in the desired state. A value is text, as in a configuration file. */
#define SETTING_KIND	  "setting"
#define SETTING_NAME_MAX  128
/* A list is one value, with commas between its elements. */
#define SETTING_VALUE_MAX (CONFIG_LIST_MAX * CONFIG_TEXT_MAX)
/* As the address of a client listener: the address on which the agent listens for its peers. */
#define SETTING_SELF	  "self"

/* @key is the option's name, or any name in a section of pairs. Return: @out. */
const char *setting_name(const char *agent, const struct config_option *o, const char *key,
			 char out[SETTING_NAME_MAX]);

/* If @name is a setting for option @o of @agent, return its key, which points into @name. */
const char *setting_key(const char *agent, const struct config_option *o, const char *name);

/**
 * setting_parse() - check the value of a grid setting and store it
 * @o: its option
 * @key: see setting_name()
 * @value: the value
 * @config: the struct that the table describes; after an error, the field is undefined
 * @reason: CONFIG_REASON_MAX bytes for what is wrong
 *
 * Return: 0 or -EINVAL.
 */
int setting_parse(const struct config_option *o, const char *key, struct bytes value, void *config,
		  char *reason);

/* The value of an option other than a section of pairs. Return: @out. */
const char *setting_format(const struct config_option *o, const void *config,
			   char out[SETTING_VALUE_MAX]);

/* Size of the option's field. */
size_t setting_size(const struct config_option *o);

/* The option whose field is at @offset, which must exist. */
const struct config_option *setting_at(const struct config_option *table, size_t offset);

/* For the rows of client listeners: config_check_address(), with stricter rules for the grid. */
const char *setting_check_listen(const char *value);

/* Is @value a host name in an address option? Agents resolve those only when they start. */
bool setting_needs_lookup(const struct config_option *o, const char *value);

#endif
