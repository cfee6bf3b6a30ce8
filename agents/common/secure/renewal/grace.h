/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The grace period in which an issuer still renews an expired node certificate.
 *
 * It is counted in days on which the issuer was able to sign, not in calendar days. A machine
 * that stays away from a running grid therefore loses its membership, but a grid that was
 * switched off, or whose issuer was down or expired, comes back by itself. The days are kept in
 * the file "active-days" of the issuer's credentials, one number (days since 1970) on each line.
 */
#ifndef _XOS_SECURE_GRACE_H
#define _XOS_SECURE_GRACE_H

#include <stdbool.h>
#include <stdint.h>

#define GRACE_FILE	   "active-days"
#define GRACE_DAYS_DEFAULT 30
#define GRACE_DAYS_MAX	   365

/**
 * struct grace - the latest days on which an issuer was able to sign
 * @days: ascending
 * @n: how many
 */
struct grace {
	int64_t days[GRACE_DAYS_MAX];
	uint32_t n;
};

/* Read the file in @dir. A missing file is an empty record. */
void grace_load(struct grace *g, const char *dir);

/* Record the day of @now_s, also in the file unless @dir is empty. */
void grace_record(struct grace *g, const char *dir, int64_t now_s);

/* On how many days after @expired_s, up to @now_s, was the issuer able to sign? */
uint32_t grace_used(const struct grace *g, int64_t expired_s, int64_t now_s);

#endif
