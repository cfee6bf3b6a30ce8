/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Numbers in a configuration file, with units of time and size. */
#ifndef _XOS_DAEMON_CONF_UNITS_H
#define _XOS_DAEMON_CONF_UNITS_H

#include <common/daemon/config.h>

/**
 * conf_number_parse() - read a number and check its range
 * @o: a numeric option
 * @text: "3000"; for a time or a size also "3s" or "1.5 GiB"
 * @out: the number in the option's own unit
 * @reason: CONFIG_REASON_MAX bytes for what is wrong
 *
 * Return: 0 or -EINVAL.
 */
int conf_number_parse(const struct config_option *o, const char *text, uint64_t *out, char *reason);

/* Is it a time such as "1M"? conf_number_parse() reads minutes, but a person may mean months. */
bool conf_unit_ambiguous(const struct config_option *o, const char *text);

#endif
