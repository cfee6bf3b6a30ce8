/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The change of one vip, by a command or by the grid file. Functions return an exit status. */
#ifndef _XOS_XOSCTL_VIP_EDIT_H
#define _XOS_XOSCTL_VIP_EDIT_H

#include "grid.h"

/* The spec, the placement, and the certificates of the old and the new ports. */
#define EDIT_CHANGES_MAX (2 + 2 * VIP_PORTS_MAX)

enum edit_kind { EDIT_ADD, EDIT_CHANGE, EDIT_DEL };

/*
 * What the command line gives for a port. The first @kept bytes of @options are from earlier commands.
 * @chains.data is NULL unless it names certificates. @plain_http is the word "plain-http".
 */
struct port_edit {
	char secret_name[XOS_ADDR_STR_MAX];
	char options[WIRE_VIP_PORT_OPTIONS_LEN_MAX + 1];
	size_t kept;
	bool plain_http;
	struct buf chains;
	uint8_t chains_mem[DESIRED_VALUE_MAX];
};

/**
 * struct edit - the change of one address
 * @kind: the command
 * @old: the vip before it
 * @vip: and after it
 * @port: the port that the following words apply to, or NULL
 * @nowait: "nowait"
 * @force: "force"
 * @has_sites: the vip stays when its last port is deleted
 * @query: the words of the query, joined
 * @ports: parallel to the ports of @vip
 * @removed: names of the secrets of @old
 * @encoded: the new spec
 */
struct edit {
	enum edit_kind kind;
	struct grid_vip old;
	struct grid_vip vip;
	struct wire_vip_port *port;
	bool nowait;
	bool force;
	bool has_sites;
	char query[WIRE_VIP_SPEC_QUERY_LEN_MAX + 1];
	struct port_edit ports[VIP_PORTS_MAX];
	char removed[VIP_PORTS_MAX][XOS_ADDR_STR_MAX];
	uint8_t encoded[WIRE_VIP_SPEC_SIZE_MAX];
};

/* For a struct edit: all options, and those of one port. */
extern const struct word vip_words[], vip_port_words[];

/* Add, select or delete a port, according to @e->kind. */
int edit_port(struct edit *e, unsigned long port);
/* @word is HOST:PORT, "sites", or empty to remove the proxy. */
int edit_server(struct wire_vip_port *p, const char *word);
/* Add a chain to the current port. @key may be NULL. */
int edit_certificate(struct edit *e, const char *certificate, const char *key);
/* Does frontd serve plain HTTP at the port of HTTPS? */
bool port_is_plain_443(const struct wire_vip_port *p);
/* Refuse to create such a port without the word "plain-http". */
int edit_check_plain(struct edit *e);
/* Append at most EDIT_CHANGES_MAX changes, that of the spec first. */
int edit_changes(struct edit *e, const struct desired_state *state, struct desired_change *out,
		 uint32_t *n);

#endif
