/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The directory of the agents' sockets. */
#ifndef _XOS_LIBXOS_RUN_DIR_H
#define _XOS_LIBXOS_RUN_DIR_H

#include <stdlib.h>

/**
 * run_dir_of() - choose the directory
 * @given: the caller's choice, or NULL
 *
 * Return: @given, else $XOS_RUN_DIR (except in a set-user-ID program), else /run/xos.
 */
static inline const char *run_dir_of(const char *given)
{
	const char *dir = secure_getenv("XOS_RUN_DIR");

	if (given)
		return given;
	return dir && *dir ? dir : "/run/xos";
}

#endif
