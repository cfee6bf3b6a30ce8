/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A distributed service file is called NAME@HASH, with the SHA-256 of its content in hexadecimal. */
#ifndef _XOS_VNODED_FILE_NAME_H
#define _XOS_VNODED_FILE_NAME_H

#include <nettle/sha2.h>
#include <stdbool.h>

#include <common/base/bytes.h>

#define FILE_HASH_DIGITS (2 * SHA256_DIGEST_SIZE)
#define FILE_LABEL_MAX	 63
#define FILE_NAME_SIZE	 (FILE_LABEL_MAX + 1 + FILE_HASH_DIGITS + 1)
#define FILE_SIZE_MAX	 (256 * 1024 * 1024)

/* Such a name is safe as the last component of a path. */
bool file_is_hashed(struct bytes name);

/* The name for @content. It begins with the last component of @path, without any earlier hash. */
void file_name_of(const char *path, struct bytes content, char name[FILE_NAME_SIZE]);

/* Is @hash the one in @name? Finishes @hash. */
bool file_name_matches(const char *name, struct sha256_ctx *hash);

/* Read a regular file; free() @out->data. Return: 0, -EFBIG, -ENOEXEC if it is no ELF file, or an errno. */
int file_load(const char *path, struct bytes *out);

#endif
