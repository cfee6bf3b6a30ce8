/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What backup and restore of keys share: the file, and the keys that are meant. */
#ifndef _XOS_XOSCTL_BACKUP_H
#define _XOS_XOSCTL_BACKUP_H

#include <stdio.h>

#include <common/wire/generated/control.h>

#include "xosctl.h"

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
 */
struct backup_file {
	FILE *f;
	uint32_t sum;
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
 * Write beside @path, so that an old backup stays until the new one is whole. Return: 0 or -errno;
 * -EBUSY when another program does so.
 */
int backup_create(struct backup_file *f, const char *path);
/* The name of the file until backup_close(); valid until the next call. */
const char *backup_part_path(const char *path);
int backup_put(struct backup_file *f, struct bytes data);

/* The checksum, and everything onto the disk. Return: 0 or -errno. */
int backup_finish(struct backup_file *f);

/* Rename it and sync the directory, or remove it. Return: 0, or -1 with errno. */
int backup_close(struct backup_file *f, const char *path, bool keep);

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
