/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What backup and restore of keys share: the file, and the keys that are meant. */
#ifndef _XOS_XOSCTL_BACKUP_H
#define _XOS_XOSCTL_BACKUP_H

#include <limits.h>
#include <stdio.h>

#include <common/wire/generated/control.h>

#include "xosctl.h"

#define BACKUP_ASIDE	  ".incomplete"
/* Begins the error of a write to the file itself. */
#define BACKUP_UNWRITABLE "the file cannot be written"

/* A key with its memory; as an end, the empty one stands for "there is none". */
struct backup_key {
	size_t len;
	uint8_t b[WIRE_CTL_KEY_MAX];
};

/* Keys from @from on, without @to. */
struct backup_range {
	struct backup_key from;
	struct backup_key to;
};

/**
 * struct backup_file - a file that is written or read
 * @f: file
 * @sum: CRC-32C of what was put or got
 * @spooled: @f is a spool, which backup_close() copies to a stream or encrypts
 * @recipients: the keys to encrypt it to, or NULL
 * @target: otherwise, the file that it replaces
 * @checked: bytes that may be put before the free space is checked again
 * @aside: add BACKUP_ASIDE to that name, so that an incomplete backup replaces no earlier one
 */
struct backup_file {
	FILE *f;
	uint32_t sum;
	bool spooled;
	const char *recipients;
	char target[PATH_MAX];
	uint64_t checked;
	bool aside;
};

static inline struct bytes backup_key_of(const struct backup_key *k)
{
	return bytes_of(k->b, k->len);
}

void backup_key_set(struct backup_key *k, struct bytes from);

/**
 * backup_take_prefix() - take "prefix KEY"
 * @args: words
 * @range: result: all keys that begin with it
 * @status: result: EXIT_SYNTAX after a complaint
 *
 * Return: whether the next word was "prefix".
 */
bool backup_take_prefix(struct args *args, struct backup_range *range, int *status);

/*
 * Begin a backup in a temporary file, so that @path, a file or a stream, gets only a whole one.
 * @f->f can be read back. Return: an enum xosctl_exit.
 */
int backup_create(struct backup_file *f, const char *path);
/*
 * The same, and until backup_close(), leave the space that the store needs (reserve.h). Unless
 * @recipients is empty, only encrypted data reaches the directory of @path.
 */
int backup_create_for(struct backup_file *f, const char *path, const char *recipients);
int backup_put(struct backup_file *f, struct bytes data);
/* Discard what was put. Return: 0 or -errno. */
int backup_restart(struct backup_file *f);
/* Return: 0 or -errno. */
int backup_sync(struct backup_file *f);

/* The checksum, and everything onto the disk. Return: 0 or -errno. */
int backup_finish(struct backup_file *f);

/* Turn the result of a write, 0 or -errno, into an enum xosctl_exit. */
int backup_write_status(const struct backup_file *f, int err);

/*
 * Put the file in its place if @status is EXIT_OK, or else discard it. If that place is standard
 * output, later results go to standard error. Return: @status, or that of a failure.
 */
int backup_close(struct backup_file *f, const char *path, int status);

/*
 * backup_close() for a backup that may lack something (lack.h). Unless that is @accepted, it is put
 * beside an existing file. *@path is then set to its name.
 */
int backup_close_lacking(struct backup_file *f, const char **path, int status, const char *lacks,
			 bool accepted);

/**
 * backup_next() - read the next message
 * @f: file
 * @type: result: enum wire_type
 *
 * Return: the message, valid until the next one is read; empty where there is none.
 */
struct bytes backup_next(struct backup_file *f, uint16_t *type);

/* Behind the last message: is the checksum that of all before? */
bool backup_sum_ok(struct backup_file *f);

#endif
