/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The access rules and the namespaces, as parts of an update of the desired state. */
#ifndef _XOS_CONTROL_DESIRED_TEXTS_H
#define _XOS_CONTROL_DESIRED_TEXTS_H

#include <grid/desired/state.h>

struct request;
struct requests;

/* Validate and audit the texts that change. Return: 0, or an error with its message in @why. */
int texts_admit(struct request *req, const struct desired_text texts[DESIRED_TEXTS], char *why,
		size_t size);

/* The update has committed. Return: a warning for the client, or NULL. */
const char *texts_stored(struct requests *all, const struct desired_text texts[DESIRED_TEXTS]);

#endif
