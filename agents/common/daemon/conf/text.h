/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Options in the syntax of a configuration file, from memory. */
#ifndef _XOS_DAEMON_CONF_TEXT_H
#define _XOS_DAEMON_CONF_TEXT_H

#include <common/base/bytes.h>
#include <common/daemon/config.h>

/* As config_load(), for the @lines of one @section. @reason names no file or line. */
int config_load_section(const struct config_option *table, const char *section, struct bytes lines,
			void *out, char reason[CONFIG_REASON_MAX]);

#endif
