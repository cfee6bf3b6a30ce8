/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Which packages are installed, from the list that dpkg keeps. */
#ifndef _XOS_XOSD_ATTR_PACKAGES_H
#define _XOS_XOSD_ATTR_PACKAGES_H

#include <time.h>

#include <select/lang/attr.h>

#define DPKG_STATUS  "/var/lib/dpkg/status"
/* Packages that are told; further ones are counted as refused. */
#define PACKAGES_MAX 96

/**
 * struct attr_packages - what the list said when it was last read
 * @changed: when the list was changed then
 * @n: packages in @v
 * @refused: of those that match, not in @v
 * @v: packages
 */
struct attr_packages {
	struct timespec changed;
	uint32_t n;
	uint32_t refused;
	struct {
		char name[ATTR_NAME_MAX + 1];
		char version[ATTR_NAME_MAX + 1];
	} v[PACKAGES_MAX];
};

/**
 * attr_packages_read() - add an attribute "package.NAME" with its version for each that matches
 * @p: zeroed before the first time; the list is only read again when it has changed
 * @set: set
 * @patterns: patterns of fnmatch(3) with spaces between; the same every time
 * @path: DPKG_STATUS; a file that is not there lists nothing
 *
 * What a name of an attribute may not have ("+") is "_" in it.
 *
 * Return: packages that match and found no room.
 */
uint32_t attr_packages_read(struct attr_packages *p, struct attr_set *set, const char *patterns,
			    const char *path);

#endif
