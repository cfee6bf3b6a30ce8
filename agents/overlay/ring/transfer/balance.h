/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Balancing of keys between neighbours. */
#ifndef _XOS_TRANSFER_BALANCE_H
#define _XOS_TRANSFER_BALANCE_H

#include <overlay/ring/ring.h>

/* Take the thresholds of balancing and the rate of transfers from @cfg. */
void ring_balance_configure(struct ring *ring, const struct ring_config *cfg);

#endif
