/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef _XOS_DAEMON_VERSION_H
#define _XOS_DAEMON_VERSION_H

/* Print the line of --version: "PROGRAM VERSION (commit HASH)". */
void version_print(const char *program);

#endif
