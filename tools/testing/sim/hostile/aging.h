/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Certificates that expire during a run. The grid is installed as the manual says: the authority
 * signs machine 0 and an issuer on it, and that issuer signs the other machines. While faults
 * last, the date by which certificates are checked jumps ahead by days or years, also for machines
 * that are down or cut off. An operator sometimes renews machine 0, and the authority with it.
 *
 * The checkers: no stream opens with an expired certificate, valid members accept each other, and
 * the grid heals with its data once the operator has done what the manual requires.
 */
#ifndef _XOS_SIM_AGING_H
#define _XOS_SIM_AGING_H

#include <common/secure/pki/credentials.h>

#include "sim.h"

struct machine;

/**
 * enum aging_state - a machine's certificate, by the simulator's clock
 * @AGING_VALID: valid on every machine's clock
 * @AGING_BORDERLINE: the machines' clocks may disagree
 * @AGING_EXPIRED: expired on every machine's clock
 */
enum aging_state { AGING_VALID, AGING_BORDERLINE, AGING_EXPIRED };

/* Begin the jumps of the date, if the plan has them. */
void aging_start(struct sim *s);

/* The faults have ended: the operator renews what only the authority can renew. */
void aging_stop(struct sim *s);

/* Machines stay down. If the issuer is one and a certificate has expired, the operator renews all. */
void aging_outage(struct sim *s);

void aging_exit(struct sim *s);

/* Seconds by which the date has jumped so far. */
int64_t aging_offset_s(const struct sim *s);

/* A machine starts: the credentials on its disk. */
void aging_load(struct machine *m, const struct xos_id *id, struct credentials *out);

/* A machine stops: what its guard has renewed is on its disk. */
void aging_save(struct machine *m);

/* The state of a machine that is up. */
enum aging_state aging_state(const struct machine *m);

#endif
