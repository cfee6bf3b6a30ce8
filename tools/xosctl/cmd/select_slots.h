/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The slots of each machine in a host file: what the job has claimed, or else all cores. */
#ifndef _XOS_XOSCTL_CMD_SELECT_SLOTS_H
#define _XOS_XOSCTL_CMD_SELECT_SLOTS_H

#include <common/wire/generated/control.h>

#include "select_list.h"

/**
 * struct slots - zero at first
 * @each: slots of a machine that is not in @claims; 0 for all its cores
 * @one_job: the query names a job
 * @warned: a claim without cores was reported
 * @claims: the existing claims that the query refers to
 */
struct slots {
	uint64_t each;
	bool one_job;
	bool warned;
	struct slots_claim *claims;
};

/* Find out what a query claims, and make it show the cores. Return: an enum xosctl_exit. */
int slots_prepare(struct slots *s, char query[QUERY_MAX], size_t *len);

/* Print " slots=N", or nothing if the number is unknown. */
void slots_print(const struct slots *s, const struct wire_ctl_select_item *m);

void slots_free(struct slots *s);

#endif
