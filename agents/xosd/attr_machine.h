/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Reads the attributes of the machine that the agent runs on. */
#ifndef _XOS_XOSD_ATTR_MACHINE_H
#define _XOS_XOSD_ATTR_MACHINE_H

#include <select/lang/attr.h>

#include <select/attributes/attr_packages.h>
#include "config.h"

/* Folder in the data folder for attributes that were given at run time. */
#define ATTR_KEPT_DIR "attributes"

/**
 * attr_machine_read() - put what the machine says of itself, and what its configuration adds
 * @set: set; what is there is replaced
 * @packages: what is known of the list of packages
 * @config: configuration. What was given at run time goes before its [attributes], these
 *	before what is in files of the folder that it names, and these before what was read
 *
 * Reads uname(2), sysconf(3), sysinfo(2), statvfs(3) of the data folder,
 * /etc/os-release, /proc/cpuinfo, and what attr_devices.h and
 * attr_packages.h say. What cannot be read is left out.
 *
 * Return: number of attributes of files, packages and configuration that were refused, for a bad
 * name or value, or because there are too many.
 */
uint32_t attr_machine_read(struct attr_set *set, struct attr_packages *packages,
			   const struct xosd_config *config);

#endif
