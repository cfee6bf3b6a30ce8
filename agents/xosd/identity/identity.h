/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Issuers, revocations and users in xosd, and the entry point of its control socket. */
#ifndef _XOS_XOSD_IDENTITY_H
#define _XOS_XOSD_IDENTITY_H

#include <frontends/control/access/access.h>
#include <xosd/config.h>

#include "issuers.h"
#include "mirror.h"
#include "retirements.h"

struct identity {
	struct agent *agent;
	const struct xosd_config *config;
	struct access access;
	struct dispatcher dispatcher;
	struct dispatcher *others;
	struct issuers issuers;
	struct mirror mirror;
	struct retirements retirements;
};

/* Before the control socket opens. Return: 0 or -ENOMEM. */
int identity_start(struct identity *x, struct agent *agent, const struct xosd_config *config,
		   struct requests *requests);
/* After it was closed. Harmless for a zeroed @x. */
void identity_stop(struct identity *x);

/* A control_request_fn: handles the messages of identity.yaml, and passes on the others. */
void identity_request(void *ctx, struct control_client *client, uint16_t type, struct bytes msg,
		      int fd);

/* For "xosctl recover": durably revoke every other machine that is known. Logs its error. */
int identity_revoke_others(struct agent *a, const struct roster *roster);

#endif
