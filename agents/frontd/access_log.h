/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The access log: the combined log format, followed by the duration in seconds and the site. */
#ifndef _XOS_FRONTD_ACCESS_LOG_H
#define _XOS_FRONTD_ACCESS_LOG_H

#include <common/env/ratelimit.h>
#include <common/net/proxy/proxy.h>

#include "rotated_file.h"

/**
 * struct access_log - the log; all zero when there is none
 * @env: event loop; NULL unless the log is open
 * @file: where it is written
 * @timer: writes the lines
 * @limit: of warnings about failed writes
 * @len: bytes in @lines
 * @lines: lines that were not written yet
 */
struct access_log {
	struct env *env;
	struct rotated_file file;
	struct env_timer timer;
	struct ratelimit limit;
	size_t len;
	uint8_t lines[128 * 1024];
};

/* Open or reopen it, unless the path of @file is empty. Return: 0, or a negative errno and no change. */
int access_log_open(struct access_log *l, struct env *env, struct rotated_file file);

/* The log must be open. @site may be empty. */
void access_log_add(struct access_log *l, const struct exchange *x, struct xos_addr client,
		    const char *site);

void access_log_close(struct access_log *l);

#endif
