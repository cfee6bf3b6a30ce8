/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Output of code that runs as a part of another command. */
#ifndef _XOS_XOSCTL_FAILURE_H
#define _XOS_XOSCTL_FAILURE_H

#include <stdbool.h>

/* For fail(). @context, unless it is NULL, precedes the message. With @quiet nothing is printed. */
struct failure_options {
	const char *context;
	bool quiet;
};

extern struct failure_options failure_options;
/* The first message that fail() has printed since this was last emptied. */
extern char failure_first[1024];

/* While @on, the functions of print.h print no results. */
void print_mute(bool on);

#endif
