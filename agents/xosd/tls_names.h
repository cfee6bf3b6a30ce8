/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The names and addresses by which clients reach this machine, for its server certificate. */
#ifndef _XOS_XOSD_TLS_NAMES_H
#define _XOS_XOSD_TLS_NAMES_H

#include "config.h"

/* Check of the option [tls] name: NULL, or what is wrong with @value. */
const char *tls_name_check(const char *value);

/**
 * tls_names_add() - add to the names of the server certificate
 * @c: configuration
 * @text: a host name or an address, with or without a port; a wildcard address, a name that is
 *	there already and anything that a certificate cannot hold are skipped
 *
 * Return: false if the list is full.
 */
bool tls_names_add(struct xosd_config *c, const char *text);

/* Add the addresses of the listeners: before they are resolved for names, and afterwards. */
void tls_names_add_listeners(struct xosd_config *c);

/* Add the listeners, the host's name, and the name and addresses in the node's certificate. */
void tls_names_add_machine(struct xosd_config *c, const struct credentials *credentials);

#endif
