/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The setting grid.replicas. The ring has the count that is in force, and the desired state an entry for it. */
#ifndef _XOS_XOSCTL_CONFIG_REPLICAS_H
#define _XOS_XOSCTL_CONFIG_REPLICAS_H

#include <stdbool.h>
#include <stdint.h>

#include <common/base/bytes.h>
#include <validate/catalog.h>

/* See reconfigure-state. */
struct replicas_state {
	uint8_t count;
	uint8_t target;
	uint32_t generation;
	char text[512];
};

/* In scratch memory. */
struct bytes replicas_text(uint8_t count);

/* These report their error and return an exit status. */
int replicas_read(struct replicas_state *out);
int replicas_check(const char *value);

/* Store @count in the entry, unless it is there. @before was in force until now. */
int replicas_record(struct bytes before, uint8_t count);

/* Wait for the end of the change, which continues if this program ends. */
int replicas_change(const char *value, struct replicas_state *out);

/* The replica count, or 0 if xosd does not report it. */
uint8_t replicas_count(void);

/* For "status": print the pending change, if there is one. */
void replicas_show_pending(void);

#endif
