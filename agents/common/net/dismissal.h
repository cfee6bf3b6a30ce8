/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Clients fail over only when their connection or request ends, so a node has to end them. */
#ifndef _XOS_NET_DISMISSAL_H
#define _XOS_NET_DISMISSAL_H

#include <common/env/env.h>

/* Younger connections and requests are spared, which paces clients that return at once. */
#define DISMISS_MIN_AGE_NS ENV_SEC

/**
 * enum dismissal - how a node sends its clients away
 * @DISMISS_NONE: it keeps them
 * @DISMISS_GRACEFUL: clients on the network leave after the requests that they have sent
 * @DISMISS_OUTAGE: requests cannot succeed, so no client may keep waiting
 */
enum dismissal { DISMISS_NONE, DISMISS_GRACEFUL, DISMISS_OUTAGE };

#endif
