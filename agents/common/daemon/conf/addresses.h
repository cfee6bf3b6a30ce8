/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Replaces the host names in a configuration by numeric addresses, once, at startup. */
#ifndef _XOS_DAEMON_CONF_ADDRESSES_H
#define _XOS_DAEMON_CONF_ADDRESSES_H

#include <common/base/addr.h>
#include <common/daemon/config.h>

struct args;

/**
 * conf_bind_error() - test whether a TCP socket can be bound
 * @addr: the address; with port 0, test only whether this machine has it
 *
 * Return: 0 or a negative errno.
 */
int conf_bind_error(const struct xos_addr *addr);

/**
 * conf_resolve_listen() - resolve an address to listen on, to one that this machine has
 * @a: arguments; a failure is reported with args_refuse_option()
 * @field: the option's field; may be empty
 * @v6: prefer IPv6
 */
void conf_resolve_listen(struct args *a, char *field, bool v6);

/* The same for a client listener, whose address may be SETTING_SELF. */
void conf_resolve_listener(struct args *a, char *field);

/**
 * conf_resolve_advertised() - resolve the address that other agents are given
 * @a: arguments; a failure is reported with args_refuse_option()
 * @field: the option's field; may be empty. Behind NAT it is not an address of this machine
 * @listen: the numeric listen address, whose family is preferred; may be empty
 * @v6: prefer IPv6 in any case
 */
void conf_resolve_advertised(struct args *a, char *field, const char *listen, bool v6);

/**
 * conf_resolve_address() - resolve one address
 * @a: arguments; a failure is reported with args_refuse_option()
 * @field: the option's field
 * @text: the address, in a buffer of CONFIG_TEXT_MAX bytes; may be empty
 * @listen: numeric address whose family is required; NULL accepts both and prefers IPv6
 */
void conf_resolve_address(struct args *a, const void *field, char *text, const char *listen);

/**
 * conf_resolve_peers() - replace each name in a list of other agents by all of its addresses
 * @a: arguments; a failure is reported with args_refuse_option()
 * @list: the option's field; unknown names only cause a warning if another entry is usable
 * @listen: this agent's numeric address, whose family is preferred; empty prefers IPv4
 * @data_dir: an agent that has run there knows its peers, and needs no usable entry
 */
void conf_resolve_peers(struct args *a, struct config_list *list, const char *listen,
			const char *data_dir);

#endif
