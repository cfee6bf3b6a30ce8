/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The kinds of keys that store a topic. */
#ifndef _XOS_PUBSUB_KEY_KINDS_H
#define _XOS_PUBSUB_KEY_KINDS_H

#include <pubsub/pubsub.h>

/* Letters after PUBSUB_PREFIX. */
#define TOPIC_HEAD   't'
#define TOPIC_CURSOR 'c'

#endif
