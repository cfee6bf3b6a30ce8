/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Decides which machine orders a certificate by ACME, and when (pure). All state is in the host
 * name's record, so it survives restarts and failovers. An order begins with a conditional update
 * of the record, which takes a lease and counts the attempt; a machine that dies therefore backs
 * off like one that fails. A slow order renews its lease in the same way. The result is stored only if the record has not changed since.
 */
#ifndef _XOS_CERTIFICATES_ORDERS_H
#define _XOS_CERTIFICATES_ORDERS_H

#include <common/base/addr.h>
#include <common/wire/generated/acme.h>
#include <grid/desired/state.h>

#define ACME_KIND	     "acme"
#define ACME_ACCOUNT_KIND    "secret-acme-account"
/* By token: the key authorization. */
#define ACME_CHALLENGE_KIND  "acme-challenge"
/* In the run directory: a line for each key authorization. */
#define ACME_CHALLENGES_FILE "acme-challenges"

#define ACME_LEASE_S	   300ULL
/* A running order renews its lease this often, until it is abandoned. */
#define ACME_EXTEND_S	   60ULL
#define ACME_ORDER_MAX_S   3600ULL
/* A certificate with at most this lifetime is renewed after half of it, as Let's Encrypt advises. */
#define ACME_SHORT_S	   (10 * 86400ULL)
/* Between two queries of the renewal windows (RFC 9773, section 4.3). */
#define ACME_SURVEY_S	   (6 * 3600ULL)
/* It doubles, so a name has at most five failed orders in an hour. */
#define ACME_BACKOFF_S	   120ULL
#define ACME_BACKOFF_MAX_S (6 * 3600ULL)
/* Repeated requests yield at most four certificates a week, and after two retries three an hour. */
#define ACME_RECENT_S	   (48 * 3600ULL)
#define ACME_FREE_RETRIES  2
#define ACME_RETRY_S	   1200ULL
/* Each member waits this much longer than the previous one, which may be down. */
#define ACME_STAGGER_S	   10ULL
/* A machine whose clock is off by more orders nothing. */
#define ACME_SKEW_S	   30
#define ACME_NEVER	   UINT64_MAX

/* @out borrows @s, and is zeroed if there is no record. Return: its version, or 0. */
uint64_t acme_record(const struct desired_state *s, const char *name, struct wire_acme_record *out);

/* Checksum of the grid's settings for ACME. */
uint32_t acme_settings(const struct desired_state *s);

/* Does an order hold the lease? */
bool acme_leased(const struct wire_acme_record *r, uint64_t now_s);

/* When the next order may begin. */
uint64_t acme_due(const struct desired_state *s, const struct wire_acme_record *r, uint64_t now_s);

/* When @machine should begin it, for a site at @vip; perhaps ACME_NEVER. */
uint64_t acme_due_on(const struct desired_state *s, const struct wire_acme_record *r,
		     const struct xos_addr *vip, const char *machine, uint64_t now_s);

/* Should @machine query the renewal window of this certificate, of a site at @vip? */
bool acme_surveyed_on(const struct desired_state *s, const struct wire_acme_record *r,
		      const struct xos_addr *vip, const char *machine);

/* From when on an administrator's request causes an order, unless it is forced. */
uint64_t acme_request_due(const struct desired_state *s, const struct wire_acme_record *r,
			  uint64_t now_s);

/* The transitions of a record. @s is the state in which the order began. */
void acme_begin(const struct desired_state *s, struct wire_acme_record *r, const char *machine,
		uint64_t now_s);
void acme_extend(struct wire_acme_record *r, uint64_t now_s);
void acme_succeed(const struct desired_state *s, struct wire_acme_record *r, uint64_t expires_s,
		  uint64_t now_s);
void acme_fail(struct wire_acme_record *r, const char *error);
/* The order was stopped on purpose. It does not count, and any member repeats it at once. */
void acme_release(struct wire_acme_record *r);
/* The authority suggests this renewal window for @name. Return: whether @r has changed. */
bool acme_advise(struct wire_acme_record *r, const char *name, uint64_t start_s, uint64_t end_s);

/* Is @e the record of a certificate that @saved has and @current lacks? A restore takes both. */
bool acme_restores(const struct desired_state *saved, const struct desired_state *current,
		   const struct desired_entry *e);

/* May the record and certificate of a deleted site be removed? */
bool acme_obsolete(const struct wire_acme_record *r, uint64_t now_s);

#endif
