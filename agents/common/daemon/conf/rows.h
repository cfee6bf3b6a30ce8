/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Rows of an option table, one macro for each scope. The table's file defines CONFIG_STRUCT. */
#ifndef _XOS_DAEMON_CONF_ROWS_H
#define _XOS_DAEMON_CONF_ROWS_H

#include <common/daemon/conf/names.h>

/* clang-format off */
#define ROW(scope, section, name, type, field, def, min, max, check, doc) \
	{ section, name, type, offsetof(CONFIG_STRUCT, field), def, min, max, check, doc, scope }
/* clang-format on */

#define O(...)	     ROW(CONFIG_MACHINE, __VA_ARGS__)
#define LIVE(...)    ROW(CONFIG_LIVE, __VA_ARGS__)
#define RESTART(...) ROW(CONFIG_RESTART, __VA_ARGS__)
#define SHARED(...)  ROW(CONFIG_LIVE | CONFIG_SHARED, __VA_ARGS__)
#define FIXED(...)   ROW(CONFIG_FIXED | CONFIG_SHARED, __VA_ARGS__)

/* clang-format off */
/* Only causes a warning, because a package restarts the agent before anyone has checked its file. */
#define REMOVED(section, name, advice) \
	{ section, name, CONFIG_LIST, SIZE_MAX, NULL, 0, 0, NULL, advice, CONFIG_REMOVED }

/* Rows that are the same in every agent. */
#define CONF_INSECURE_OPTIONS \
	O("grid", "insecure", CONFIG_BOOL, agent.insecure, "no", 0, 0, NULL, \
	  "for tests only: use no certificates; anyone with the group key is a member"), \
	O("grid", "group-key", CONFIG_STRING, agent.group_key, "/etc/xos/group.key", 1, 0, NULL, \
	  "with insecure: file with the group key, 64 hexadecimal digits, mode 0600")

#define CONF_ADVERTISE_OPTION \
	O("node", "advertise", CONFIG_STRING, agent.advertise, NULL, 0, 0, config_check_address, \
	  "address at which other agents reach this one, if listen is a wildcard or is translated" \
	  " one-to-one by NAT; if empty, the listen address")

#define CONF_USER_OPTION \
	O("node", "user", CONFIG_STRING, agent.user, "xos", 0, 0, NULL, \
	  "user to switch to when started as root; empty to stay root")

#define CONF_LOG_OPTION \
	LIVE("log", NULL, CONFIG_PAIRS, agent.log, NULL, 0, 0, log_level_check, \
	     "log levels (err, warn, info, debug): all = LEVEL, or SUBSYSTEM = LEVEL")
/* clang-format on */

#endif
