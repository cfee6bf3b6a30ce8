/* SPDX-License-Identifier: GPL-2.0-or-later */
/* vo: renewal requests and replies on their way between a machine and the authority. */
#ifndef _XOSCTL_VO_BUNDLE_H
#define _XOSCTL_VO_BUNDLE_H

#include <stdio.h>

#include <common/secure/pki/bundle.h>

struct args;

/* Read a file, or standard input for "-". Returns an exit status. */
int vo_bundle_read(const char *path, struct bundle *out);

/* Write to a file, or to standard output for NULL. Returns an exit status. */
[[nodiscard]] int vo_bundle_write(const struct bundle *b, const char *path);

/* Print one line for each certificate of a reply. */
void vo_bundle_describe(const struct bundle *b, FILE *to);

/* The commands "vo request" and "vo install". */
int vo_request(struct args *args);
int vo_install(struct args *args);

/* Write @text to a file or a stream; to standard output if @path is NULL. */
[[nodiscard]] int vo_write(const char *path, unsigned int mode, const gnutls_datum_t *text);

#endif
