/* SPDX-License-Identifier: GPL-2.0-or-later */
/* An invitation is a token file written as one word, so that it can be pasted into a shell. */
#ifndef _XOS_XOSCTL_INVITATION_H
#define _XOS_XOSCTL_INVITATION_H

#include <stdio.h>

#include <common/secure/file.h>

/* Write the PEM text of a token file as one word. */
void invitation_write(FILE *f, const char *pem);

/* Does the word contain an invitation? */
bool invitation_in(const char *word);

/**
 * invitation_read() - read an invitation, or a token file, from standard input
 * @out: the text of a token file, to be given to secure_blob_wipe()
 *
 * Return: an enum xosctl_exit.
 */
int invitation_read(struct secure_blob *out);

#endif
