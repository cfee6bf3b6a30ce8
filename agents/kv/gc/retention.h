/* SPDX-License-Identifier: GPL-2.0-or-later */
/* How long tombstones and idempotency records stay. */
#ifndef _XOS_GC_RETENTION_H
#define _XOS_GC_RETENTION_H

#include <kv/gc/gc.h>

/* Take both times from @cfg. With @keep_all, this node starts no removal. */
void gc_retention_set(struct gc *gc, const struct gc_config *cfg, bool keep_all);

#endif
