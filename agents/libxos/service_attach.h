/* SPDX-License-Identifier: GPL-2.0-or-later */
/* For the agents only; libxos.so does not export it. */
#ifndef _XOS_SERVICE_ATTACH_H
#define _XOS_SERVICE_ATTACH_H

#include "xos_service.h"

/* As xos_service_listen(), for a server that has its own listening socket. */
int service_attach(const struct xos_service_config *config, struct xos_service **out);

#endif
