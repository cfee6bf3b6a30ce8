/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef _XOS_SECURE_MIGRATE_ISSUED1_H
#define _XOS_SECURE_MIGRATE_ISSUED1_H

#include <common/secure/pki/authority_impl.h>

/* Return: @line, or its conversion in @out if it has version 1. @signer is the current authority. */
const char *migrate_issued1(const char *line, uint32_t signer, char out[AUTHORITY_LINE_LEN]);

#endif
