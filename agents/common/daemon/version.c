// SPDX-License-Identifier: GPL-2.0-or-later
/* Only this file is compiled with XOS_COMMIT, so a new commit recompiles nothing else. */
#include <common/daemon/version.h>

#include <stdio.h>

#ifndef XOS_COMMIT
#define XOS_COMMIT "unknown"
#endif

void version_print(const char *program)
{
	printf("%s %s (commit %s)\n", program, XOS_VERSION, XOS_COMMIT);
}
