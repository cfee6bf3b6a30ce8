/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Encryption with the program age(1). Recipients are public keys, separated by commas. An identity
 * is a file with private keys. Functions that return int print their error and return an exit status.
 */
#ifndef _XOS_XOSCTL_BACKUP_AGE_H
#define _XOS_XOSCTL_BACKUP_AGE_H

#include <stdio.h>

#include <common/secure/file.h>
#include <common/wire/generated/desired.h>

#include "xosctl.h"

#define AGE_SUFFIX	    ".age"
#define AGE_RECIPIENTS_SIZE (WIRE_BACKUP_SCHEDULE_RECIPIENTS_LEN_MAX + 1)
/* Of one key from age-keygen. */
#define AGE_RECIPIENT_SIZE  128

/* Make an identity, for secure_blob_wipe(), and get its public key. */
int age_generate(struct secure_blob *identity, char recipient[static AGE_RECIPIENT_SIZE]);
/* The public key of the first key in @identity. */
int age_recipient(FILE *identity, char out[static AGE_RECIPIENT_SIZE]);

/* Check the next word, and append it to @recipients. */
int age_take_recipients(struct args *args, char recipients[AGE_RECIPIENTS_SIZE]);

/* Read the identity file that the next word names into memory, so that it may be a pipe. */
int age_take_identity(struct args *args, FILE **identity);

int age_encrypt(FILE *in, FILE *out, const char *recipients);
/* @name is that of @in, for messages. @identity may be NULL, which is an error. */
int age_decrypt(FILE *in, FILE *out, FILE *identity, const char *name);
/* The same in memory. @out is for secure_blob_wipe(). */
int age_encrypt_bytes(struct bytes in, const char *recipients, struct secure_blob *out);
int age_decrypt_bytes(struct bytes in, FILE *identity, const char *name, struct secure_blob *out);

/* Is the seekable file @f encrypted? */
bool age_detect(FILE *f);

/* As stream_open_input(), but decrypt an encrypted file into a spool; without @identity, try the account's key. */
int age_open_input(const char *path, FILE *identity, FILE **out);

/* A file in memory with @contents, for secrets; NULL after an error, which is printed. */
FILE *age_memory_file(struct bytes contents);

#endif
