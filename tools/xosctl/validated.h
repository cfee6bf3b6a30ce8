/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Running a check of xosd beforehand, for "diff" and to fail before anything is changed. */
#ifndef _XOS_XOSCTL_VALIDATED_H
#define _XOS_XOSCTL_VALIDATED_H

#include <validate/refusal.h>

#include "xosctl.h"

static inline int validated(int err, const struct refusal *why)
{
	return err ? fail(err == -EINVAL ? EXIT_SYNTAX : EXIT_REFUSED, "%s", why->text) : EXIT_OK;
}

/* Call @check with these arguments and a struct refusal, and report that. Return: an exit status. */
#define VALIDATED(check, ...)                                \
	({                                                   \
		struct refusal _why = {};                    \
                                                             \
		validated(check(__VA_ARGS__, &_why), &_why); \
	})

#endif
