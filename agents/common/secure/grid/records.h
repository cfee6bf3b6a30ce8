/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Trust records: what the members of a grid decide about certificates without the authority.
 * The set only grows, and two copies merge by union. Neither older state nor a concurrent
 * change can therefore undo a revocation.
 *
 * A revoked machine that held an issuer key could sign itself a new identity. From the first
 * such revocation on, a certificate of an issuer is valid only if it is enrolled. That of a
 * user has to be as long as there is room, or an unknown user would get the permissions of @client.
 */
#ifndef _XOS_SECURE_RECORDS_H
#define _XOS_SECURE_RECORDS_H

#include <common/base/bytes.h>
#include <common/base/id.h>

/* In the credentials directory: one peer-records message. */
#define RECORDS_FILE	  "trust-records"
#define RECORDS_MAX	  30000
/* So that other records cannot crowd out revocations. */
#define RECORDS_OTHER_MAX 20000

/**
 * enum record_kind - what a record states; unknown kinds are kept and passed on
 * @RECORD_REVOKED: this identity is revoked
 * @RECORD_HOLDER: this node has, or may have had, an issuer key
 * @RECORD_ENROLLED: the certificate with this fingerprint is known to the grid
 * @RECORD_INVITED: a member has made the token with this digest
 * @RECORD_JOINED: this node got its certificate with a token, and may not be in the member table yet
 */
enum record_kind {
	RECORD_REVOKED = 1,
	RECORD_HOLDER,
	RECORD_ENROLLED,
	RECORD_INVITED,
	RECORD_JOINED
};

/* @unsent: added since the last records_encode() of unsent records. */
struct trust_record {
	uint8_t kind;
	struct xos_id id;
	bool unsent;
};

/**
 * struct records - a set; empty if zeroed
 * @v: sorted by kind, then by identity
 * @n: their number
 * @capacity: of @v
 * @digest: equal for equal sets
 * @enrolled_only: a holder is revoked
 * @refused: records that were not added because of the limits
 */
struct records {
	struct trust_record *v;
	uint32_t n;
	uint32_t capacity;
	uint64_t digest;
	bool enrolled_only;
	uint64_t refused;
};

void records_exit(struct records *r);

/* @r may be NULL. */
bool records_has(const struct records *r, enum record_kind kind, const struct xos_id *id);

/*
 * The grid has no list of the client certificates that the authority has issued, so they are revoked by
 * name and time. Return: the identity whose revocation covers those of @name up to the second @until_s.
 */
struct xos_id records_name_id(const char *name, int64_t until_s);

/* The latest @until_s of such a revocation, or 0. @r may be NULL. */
int64_t records_name_revoked(const struct records *r, const char *name);

/* The index at which the records of @kind begin. They end where those of @kind + 1 begin. */
uint32_t records_first(const struct records *r, unsigned int kind);

#define records_for_each(i, r, of) \
	for (uint32_t(i) = records_first(r, of); (i) < (r)->n && (r)->v[i].kind == (of); (i)++)

bool records_full(const struct records *r, enum record_kind kind);

/* Return: 1 if it is new, 0, -ENOSPC or -ENOMEM. */
int records_add(struct records *r, enum record_kind kind, const struct xos_id *id);

/* A peer-records message for free(), or no data without memory. */
struct bytes records_encode(struct records *r, bool unsent_only);

/* Add the records of such a message. Return: how many it has, or -EBADMSG. */
int records_merge(struct records *r, struct bytes msg);

/*
 * The same for the file in @dir, which may be missing. The revocations of reserve.h are added too, but
 * not counted. After an error @reason is set.
 */
int records_load(struct records *r, const char *dir, char *reason);

/* Return: 0, or a negative errno and @reason. */
[[nodiscard]] int records_save(struct records *r, const char *dir, char *reason);

/* After records_save() has failed: store just the revocations. Return: 0 or a negative errno. */
[[nodiscard]] int records_save_revocations(const struct records *r, const char *dir);

/* The first half of the SHA-256 of @data. */
struct xos_id records_digest_of(struct bytes data);

#endif
