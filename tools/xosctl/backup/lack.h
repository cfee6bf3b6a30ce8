/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Exit status 0 means that a backup or a restore is whole. A command that can do only a part of its
 * work does that part, collects what is lacking in a text that starts as NULL, and reports it at the end.
 */
#ifndef _XOS_XOSCTL_BACKUP_LACK_H
#define _XOS_XOSCTL_BACKUP_LACK_H

/* The text is in scratch memory. */
[[gnu::format(printf, 2, 3)]] void lack_add(const char **lacks, const char *fmt, ...);

/* Print "@done, but it is incomplete: @lacks". Return: EXIT_OK if nothing lacks, or with @accepted. */
int lack_report(const char *done, const char *lacks, bool accepted);

#endif
