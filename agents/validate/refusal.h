/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The result of a check: 0; -EINVAL if a value is wrong by itself; -EDOM if the grid cannot take it. */
#ifndef _XOS_VALIDATE_REFUSAL_H
#define _XOS_VALIDATE_REFUSAL_H

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>

/* The message for the administrator. */
struct refusal {
	char text[512];
};

/* Return: @err. */
__attribute__((format(printf, 3, 4))) static inline int refuse(struct refusal *why, int err,
							       const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	vsnprintf(why->text, sizeof(why->text), fmt, args);
	va_end(args);
	return err;
}

#endif
