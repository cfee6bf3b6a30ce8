/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The options of vnoded that change at run time, and its HTTP listeners. */
#ifndef _XOS_VNODED_SETTINGS_H
#define _XOS_VNODED_SETTINGS_H

struct vnoded;

/* Return: 0, or -1 after logging the reason. */
int vnoded_settings_start(struct vnoded *d);

#endif
