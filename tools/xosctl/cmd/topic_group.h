/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The commands of "xosctl topic" for consumer groups and named subscribers. */
#ifndef _XOS_XOSCTL_TOPIC_GROUP_H
#define _XOS_XOSCTL_TOPIC_GROUP_H

#include "xosctl.h"

/* The next word, unescaped. Return: EXIT_OK, or EXIT_SYNTAX after an error that names @what. */
int topic_take_bytes(struct args *args, const char *what, struct bytes *out);

int topic_create(struct args *args);
int topic_fetch(struct args *args);
int topic_ack(struct args *args);
int topic_retry(struct args *args);
int topic_groups(struct args *args);
int topic_ungroup(struct args *args);
int topic_names(struct args *args);
int topic_unsubscribe(struct args *args);

/* After a read or a fetch that has succeeded: print the warning of xosd, unless *@warned. */
void topic_warn(bool *warned);

#endif
