/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What topics retain. */
#ifndef _XOS_PUBSUB_RETAIN_H
#define _XOS_PUBSUB_RETAIN_H

#include <pubsub/pubsub.h>

/* Take the limits of retention from @cfg; with @keep_all there are none. */
void pubsub_retention_set(struct pubsub *p, const struct pubsub_config *cfg, bool keep_all);

#endif
