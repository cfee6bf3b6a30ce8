/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Gives xosd an operation with its inputs, and follows it. */
#ifndef _XOS_XOSCTL_GRIDFILE_SUBMIT_H
#define _XOS_XOSCTL_GRIDFILE_SUBMIT_H

#include <grid/operations/record.h>

/* The upload that the worker prints its messages to. A file never blocks it, unlike a pipe or a terminal. */
#define SUBMIT_LOG "log"

/*
 * Add the recorded inputs to @m, submit it, and print its messages until it ends. Return: an exit
 * status, which is EXIT_OK also if it was outdated. *@out is unchanged if its end is not known.
 */
int submit_and_wait(struct wire_operation_submit m, struct wire_operation_item *out);

#endif
