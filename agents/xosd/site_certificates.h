/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Reports the problem site_certificate, and starts the orders that are due on this machine, and
 * its queries of renewal windows. The worker runs them, one at a time.
 */
#ifndef _XOS_XOSD_SITE_CERTIFICATES_H
#define _XOS_XOSD_SITE_CERTIFICATES_H

#include <frontends/control/worker/duty.h>
#include <grid/desired/desired.h>

/* The caller zeroes it and sets the first three fields. The list is &requests.certificates. */
struct site_certificates {
	const struct xosd_config *config;
	struct desired *desired;
	struct requests *requests;
	struct duty job;
	struct env_timer timer;
	struct desired_watch watch;
	struct desired_update cleanup;
	bool cleaning;
	uint64_t survey_ns;
};

void site_certificates_start(struct site_certificates *sc);
/* Harmless for a zeroed @sc. */
void site_certificates_stop(struct site_certificates *sc);

#endif
