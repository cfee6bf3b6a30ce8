/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Progress of long work: one line on standard error, only if that is a terminal. */
#ifndef _XOS_XOSCTL_PROGRESS_H
#define _XOS_XOSCTL_PROGRESS_H

/* Replace the line. Cheap enough to call for every item; short work shows nothing. */
__attribute__((format(printf, 1, 2))) void progress_show(const char *fmt, ...);

/* Erase the line before other output. */
void progress_clear(void);

#endif
