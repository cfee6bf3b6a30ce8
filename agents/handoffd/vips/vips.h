/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Makes this machine match the vips of the grid's desired state: the core's groups, the addresses,
 * the module's tables and the configuration of frontd. It also reports their health.
 */
#ifndef _XOS_HANDOFFD_VIPS_VIPS_H
#define _XOS_HANDOFFD_VIPS_VIPS_H

#include <common/wire/generated/hctl.h>
#include <grid/desired/desired.h>
#include <grid/desired/sites.h>
#include <handoffd/apps.h>
#include <handoffd/check.h>
#include <handoffd/config.h>
#include <handoffd/kernel.h>
#include <handoffd/migrate/file_vips.h>
#include <handoffd/vips/host.h>
#include <handoffd/ways.h>

/**
 * struct vips - all vips; the caller zeroes it and sets the fields up to @checks
 * @agent: the agent
 * @config: its configuration
 * @core: the core
 * @kernel: the module
 * @apps: the server programs
 * @ways: the return paths
 * @lan_key: authenticates frames on the clients' networks
 * @checks: the health checks of the configuration file
 * @env: that of @agent
 * @list: of struct local_vip
 * @file: the vips of handoffd.conf, which the grid imports
 * @sites: of the grid; borrows the desired state, so it is valid only during a pass
 * @site_checks: owned by site_health.c
 * @probes: of new addresses; owned by probe.c
 * @probes_n: their number
 * @probes_refused: requests beyond their limit
 * @host: the machine's addresses
 * @watch: follows the desired state
 * @cleanup: the update of vips_store()
 * @cleaning: @cleanup is in flight
 * @timer: the next pass
 * @host_ns: when addresses and tables are checked next
 * @arp_ns: when the ARP settings are checked next
 * @sites_ns: when the files for frontd are checked next
 * @fresh_ns: when the desired state was last known to be current
 * @stop_ns: when a stopping agent stops waiting for its standbys; otherwise 0
 */
struct vips {
	struct agent *agent;
	const struct handoffd_config *config;
	struct dserver *core;
	struct kernel *kernel;
	struct apps *apps;
	struct ways *ways;
	uint64_t lan_key[2];
	const struct checks *checks;
	struct env *env;
	struct cds_list_head list;
	struct file_vips file;
	struct sites *sites;
	struct cds_list_head site_checks;
	struct cds_list_head probes;
	uint32_t probes_n;
	uint64_t probes_refused;
	struct host host;
	struct desired_watch watch;
	struct desired_update cleanup;
	bool cleaning;
	struct env_timer timer;
	uint64_t host_ns;
	uint64_t arp_ns;
	uint64_t sites_ns;
	uint64_t fresh_ns;
	uint64_t stop_ns;
};

/* Add the vips to the core, before dserver_recover(). */
void vips_open(struct vips *all);

/* Before the agent exits: run the event loop until the standbys have taken over, for at most 2 s. */
void vips_hand_over(struct vips *all);

/* Addresses and tables stay, so that the kernel keeps serving. */
void vips_close(struct vips *all);

/* The operations "front", "beacon", "locate" and "relayed" of struct dserver_ops. */
void vips_front(struct vips *all, const struct xos_addr *vip, bool on);
void vips_beacon(struct vips *all, const struct xos_addr *vip, struct bytes msg);
void vips_locate(struct vips *all, const struct xos_addr *vip);
void vips_relayed(struct vips *all, const struct xos_addr *vip, bool close,
		  struct dserver_drain *drain);

void vips_probe(struct vips *all, struct control_client *client,
		const struct wire_hctl_address_probe *request);
/* Return: whether @msg belongs to such a probe. */
bool vips_probe_recv(struct vips *all, const struct env_peer *from, struct bytes msg);

/* Does this agent report a problem of the vip? */
bool vips_broken(struct vips *all, const struct xos_addr *vip);

#endif
