/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Imports the vips that releases up to 0.4.0 defined in handoffd.conf into the grid, once.
 *
 * Agents of 0.4.0 ignore the grid's entries for such a vip, so the import waits for feature level 4.
 * Until then the option stands in for these entries: it names the pair, and the stored group has the
 * members. The contact node then writes the entries and a DESIRED_FILE_VIP entry in one update. That
 * entry disables the option on all machines, also after the vip has been deleted.
 */
#ifndef _XOS_HANDOFFD_MIGRATE_FILE_VIPS_H
#define _XOS_HANDOFFD_MIGRATE_FILE_VIPS_H

#include <net/if.h>

#include <common/daemon/args.h>
#include <dserver/core/group.h>
#include <dserver/grid/entry.h>
#include <grid/desired/desired.h>
#include <handoffd/config.h>

struct local_vip;
struct vips;

/**
 * struct file_vip - one value of the option "vip"
 * @addr: the vip; port 0 for all ports
 * @contact: the agent of its contact node
 * @standby: that of its standby, or zero
 * @via: the option "contact-address", or zero
 * @dev: the uplink, if no subnet determines it
 */
struct file_vip {
	struct xos_addr addr;
	struct xos_addr contact;
	struct xos_addr standby;
	struct xos_addr via;
	char dev[IF_NAMESIZE];
};

/* The vips of the file. While @importing is set, @update is in flight for it. */
struct file_vips {
	uint32_t n;
	struct file_vip v[CONFIG_LIST_MAX];
	const struct file_vip *importing;
	struct desired_update update;
	uint64_t retry_ns;
};

/* An update of the desired state, and the memory that its @n changes borrow. */
struct file_vip_import {
	uint32_t n;
	struct desired_change changes[3];
	char name[XOS_ADDR_STR_MAX];
	char machines[WIRE_VIP_SPEC_MACHINES_LEN_MAX + 1];
	uint8_t spec[WIRE_VIP_SPEC_SIZE_MAX];
	uint8_t placement[WIRE_VIP_PLACEMENT_SIZE_MAX];
};

/* The checks of the two options. Return: NULL, or what is wrong. */
const char *file_vip_check(const char *value);
const char *file_vip_check_contact_address(const char *value);

/* Replace the host names in the option "vip" with addresses. */
void file_vips_resolve(struct args *a, struct handoffd_config *c);

/* Read a value that file_vips_resolve() has accepted. Return: 0 or -EINVAL. */
int file_vip_parse(const char *text, struct file_vip *out);

/* Fill @all->file from the configuration. */
void file_vips_open(struct vips *all);

/* Has the grid not imported it yet? */
bool file_vip_pending(const struct file_vip *f, const struct desired_state *s);

/* Return: why the grid's entries cannot describe this group, or NULL. The file's vip then stays. */
const char *file_vip_obstacle(const struct xos_addr *vip, const struct group *g);

/* Set @v->from_file and, if so, the vip's spec and pair. Start its import when that is possible. */
void file_vip_follow(struct local_vip *v, const struct desired_state *s);

/**
 * file_vip_import_make() - compute the update that imports a vip
 * @f: the vip
 * @g: its group on this machine
 * @s: the desired state
 * @generation: for a new placement
 * @out: result
 *
 * A vip of one port keeps the port in its name. It thus stays the same group, and can have other
 * members than the address's other ports. If the grid has the vip already, its settings stay.
 *
 * Return: 0; -EAGAIN if it needs the contact node, or the members' reports; another negative errno.
 */
int file_vip_import_make(const struct file_vip *f, const struct group *g,
			 const struct desired_state *s, uint64_t generation,
			 struct file_vip_import *out);

#endif
