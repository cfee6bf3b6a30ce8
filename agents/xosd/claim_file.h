/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The file "claims" of the data directory: the claims on this machine. A thread writes it, so
 * that the event loop never waits for the disk.
 */
#ifndef _XOS_XOSD_CLAIM_FILE_H
#define _XOS_XOSD_CLAIM_FILE_H

#include <common/secure/file.h>
#include <select/routing/select.h>

#define CLAIM_BOOT_ID_LEN 36

/**
 * struct claim_file - the file
 * @select: is told when a write has ended
 * @path: of the file
 * @damaged: the claims in the file are unknown, so every write fails until it is removed
 * @data: contents to write
 * @boot: identifies this boot of the machine; zero if unknown
 */
struct claim_file {
	struct select *select;
	char path[SECURE_PATH_MAX];
	bool damaged;
	uint8_t *data;
	char boot[CLAIM_BOOT_ID_LEN];
};

/* Load the claims into @select. Return: 0, or -1 after logging why. */
int claim_file_open(struct claim_file *f, const char *data_dir, struct select *select);

/* Report a damaged file, or notice that the administrator has removed it. */
void claim_file_check(struct claim_file *f);

/* select_config.save */
void claim_file_save(struct claim_file *f, struct bytes claims);

/* Harmless without claim_file_open(). */
void claim_file_close(struct claim_file *f);

#endif
