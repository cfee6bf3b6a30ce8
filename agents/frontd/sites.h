/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef _XOS_FRONTD_SITES_H
#define _XOS_FRONTD_SITES_H

#include <common/base/bytes.h>
#include <common/daemon/config.h>

/* Return: tls-port in @dir/frontd.conf; -1 if that file is gone. */
int sites_tls_port(const char *dir);

/* Run a frontd for each DIR/NAME/frontd.conf until SIGTERM or SIGINT. Return: the exit status. */
int sites_supervise(const char *dir);

/* For a proxy, after its change of user, which would cancel the effect. */
void sites_end_with_supervisor(void);

#endif
