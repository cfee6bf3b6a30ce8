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

#endif
