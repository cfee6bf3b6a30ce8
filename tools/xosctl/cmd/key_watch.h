/* SPDX-License-Identifier: GPL-2.0-or-later */
/* xosctl key watch */
#ifndef _XOS_XOSCTL_CMD_KEY_WATCH_H
#define _XOS_XOSCTL_CMD_KEY_WATCH_H

#include <common/base/bytes.h>

/**
 * key_watch() - print what changes in a range of keys, until something goes wrong
 * @from: first key
 * @to: key behind the last, empty for no end
 * @seconds: time between two looks
 *
 * Return: an enum xosctl_exit, after a complaint.
 */
int key_watch(struct bytes from, struct bytes to, unsigned int seconds);

struct wire_ctl_key_item;

/* Print the value of an item, or the type of a collection. */
void key_print_value(const struct wire_ctl_key_item *m);

#endif
