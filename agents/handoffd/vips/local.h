/* SPDX-License-Identifier: GPL-2.0-or-later */
/* One vip on this machine, as the files of this directory share it. */
#ifndef _XOS_HANDOFFD_VIPS_LOCAL_H
#define _XOS_HANDOFFD_VIPS_LOCAL_H

#include <dserver/grid/entry.h>
#include <handoffd/echo.h>
#include <handoffd/lan.h>
#include <handoffd/planner/planner.h>
#include <handoffd/vips/vips.h>

/* A contact node sends the group every 5 s. After this silence the vip has none. */
#define VIP_ORPHANED_NS (12 * ENV_SEC)
/* The machine with the address looks this often for another host that has it. */
#define VIP_CONFLICT_NS (10 * ENV_SEC)
#define VIP_FAULT_MAX	200

/* After a start, an address that is there stays until the role is known. */
enum uplink_hold { UPLINK_KEEP, UPLINK_HOLD, UPLINK_RELEASE };

/**
 * struct uplink - where the clients' packets arrive; owned by addresses.c
 * @address: that the contact node holds; its interface is 0 if there is none
 * @source: this machine's own address there, in the vip's family; all zero if it has none
 * @hold: what the core has decided
 * @held: this machine has the address
 * @announce: announcements that are still to be sent
 * @routers: probes the routers of the interface
 * @router_known: one has answered
 * @unanswered: probes since then
 * @probe_ns: time of the next probe
 * @lan: open at each member
 * @lan_error: result of the last attempt to open it
 * @conflict_ns: time of the next probe for a conflict
 * @fault: why no packets can arrive; empty if they can
 */
struct uplink {
	struct host_address address;
	struct xos_addr source;
	enum uplink_hold hold;
	bool held;
	uint32_t announce;
	struct echo routers;
	bool router_known;
	uint32_t unanswered;
	uint64_t probe_ns;
	struct lan lan;
	int lan_error;
	uint64_t conflict_ns;
	char fault[VIP_FAULT_MAX];
};

/**
 * struct site_status - the sites of a vip on this machine; a mask has a bit for each port of the spec
 * @working: mask: there is a healthy server, a program or a redirect
 * @failing: mask: a site's server fails
 * @relayed: mask: a site depends on vnoded
 * @no_relay: which does not run, or hangs
 * @failing_n: sites of which a server fails
 * @worst: one of them
 * @lost: no other member can serve that one
 * @no_program: the program of that one does not exist
 * @of_port: unless 0, that one is the server of this port
 */
struct site_status {
	uint32_t working;
	uint32_t failing;
	uint32_t relayed;
	bool no_relay;
	uint32_t failing_n;
	char worst[SITE_NAME_SIZE];
	bool lost;
	bool no_program;
	uint16_t of_port;
};

/**
 * struct local_vip - any vip of the grid
 * @node: in &vips.list
 * @all: all vips
 * @addr: its address; with a port, the vip has only that one
 * @name: the same as text
 * @from_file: the grid has not imported it yet; see migrate/file_vips.h
 * @wanted: this machine should take part
 * @group: NULL unless it does
 * @join_error: why it does not, as a negative errno
 * @spec_version: of its entry; 0 if that is gone
 * @sites: see there
 * @relay_fd: a connection that vnoded has yet to close, if @relay_waits is not 0
 * @relay_waits: intervals that have begun since it was opened
 * @relay_ns: the end of the last one
 * @relayed: NULL except in a drain; owned by relayed.c
 * @hung: a port whose frontd does not respond, or 0
 * @taken: ports on which another program listens in place of frontd
 * @spec: borrows the desired state, so it is valid only during a pass
 * @placement_version: 0 if there is no placement
 * @placement: as @spec
 * @uplink: see there
 * @address_error: why the loopback device does not have the address, or NULL
 * @exposed: it should have closed ports, but the module is that of release 0.4.0
 * @failing_ns: since when it has had a problem; 0 if it has none
 * @broken: the problem is reported
 * @planner: NULL before the first local_plan()
 * @paths: owned by paths.c
 * @check: its own health check; owned by health.c
 * @check_fails: that one fails, or one of the configuration file
 */
struct local_vip {
	struct cds_list_head node;
	struct vips *all;
	struct xos_addr addr;
	char name[XOS_ADDR_STR_MAX];
	bool from_file;
	bool wanted;
	const struct group *group;
	int join_error;
	uint64_t spec_version;
	struct site_status sites;
	int relay_fd;
	uint32_t relay_waits;
	uint64_t relay_ns;
	struct relayed *relayed;
	uint16_t hung;
	uint16_t taken[GROUP_SERVED_MAX];
	struct vip_spec spec;
	uint64_t placement_version;
	struct vip_placement placement;
	struct uplink uplink;
	const char *address_error;
	bool exposed;
	uint64_t failing_ns;
	bool broken;
	struct planner *planner;
	struct paths *paths;
	struct vip_check *check;
	bool check_fails;
};

static inline bool local_serves(const struct local_vip *v)
{
	return v->wanted && v->group;
}

static inline bool port_has_proxy(const struct wire_vip_port *p)
{
	return p->has_server || p->sites;
}

/* addresses.c */
void addresses_sync(struct vips *all);

/* health.c */
void local_health_update(struct local_vip *v);
void local_port_down(struct group_health *health, uint16_t port);
void local_health_close(struct local_vip *v);
/* (contact node) Why a member cannot serve, as the end of a sentence; NULL if it can. */
const char *local_member_fault(const struct local_vip *v, const struct group_member *m);
/* (contact node) A port that has this fault while the member serves others; otherwise 0. */
uint16_t local_port_fault(const struct local_vip *v, const struct group_member *m);

/* paths.c: (contact node) connections to each member, through the vip */
enum path_state { PATH_UNKNOWN, PATH_PENDING, PATH_WORKS, PATH_REFUSED, PATH_SILENT };
void paths_probe(struct local_vip *v);
enum path_state paths_state(const struct local_vip *v, uint32_t member);
bool paths_port_answers(const struct local_vip *v, uint32_t index, bool filtered);
void paths_close(struct local_vip *v);

/* observe.c */
void local_plan(struct local_vip *v);

/* probe.c */
void probes_close(struct vips *all);

/* problems.c */
void problems_report(struct vips *all);
bool problems_busy(void *ctx, char why[DESIRED_BUSY_MAX]);

/* relayed.c: the operation "relayed" of struct dserver_ops, and the end of a drain */
void relayed_count(struct local_vip *v, bool close, struct dserver_drain *drain);
void relayed_close(struct local_vip *v);

/* sites.c */
void sites_sync(struct vips *all);

/* site_health.c. The first call for a site starts its checks. Return: as site_route.failing. */
uint32_t site_failing(struct vips *all, const struct site *s);
/* Do the members exchange the health of @s, and relay its requests? */
bool site_shared(const struct vips *all, const struct site *s);
/* End the checks that site_failing() has not used since the last sweep. */
void site_checks_sweep(struct vips *all);
/* Return: whether a result has changed. */
bool site_checks_poll(struct vips *all);
void site_health_publish(struct vips *all);

/* A redirect works on every member, so it says nothing about the health of one. */
static inline bool site_forwards(const struct site *s)
{
	return s->servers_n || s->program.len;
}

/* A port is down if all its sites fail here, or if one cannot be relayed. */
void site_health_report(struct local_vip *v, struct group_health *health);
void site_relay_check_close(struct local_vip *v);

/* vips.c: give an entry this value, or remove it for an empty one. It is one attempt at most. */
void vips_store(struct vips *all, const char *kind, const char *name, struct bytes value);

#endif
