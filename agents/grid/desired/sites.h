/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Sites: host names that a vip maps to a server or a program. Each is an entry of SITE_KIND, or a
 * name in the option "https" of a program's claim. Their ports are derived, so that a change of a
 * site is a change of one entry.
 *
 * A site named HOST/PATH gets the requests below that prefix. It has the addresses and the
 * certificates of the site HOST, and no address while there is none.
 *
 * The agents also treat the server of a vip's port as a site. It is named ADDRESS:PORT, and gets the
 * requests for all other host names.
 */
#ifndef _XOS_DESIRED_SITES_H
#define _XOS_DESIRED_SITES_H

#include <dserver/grid/entry.h>
#include <grid/desired/state.h>

#define SITE_KIND	 "site"
/* By host name, in the format of VIP_SECRET_KIND: the administrator's certificates, and those from ACME. */
#define SITE_SECRET_KIND "secret-site"
#define SITE_ACME_KIND	 "secret-acme"
/* By the address of a member's handoffd: what fails there, as ",SITE," or ",SITE SERVER,". */
#define SITE_HEALTH_KIND "site-health"

#define SITE_NAME_SIZE	(WIRE_VIP_HOST_MAX + 1)
/* One for each family. */
#define SITE_VIPS_MAX	2
#define SITE_HTTP_PORT	80
#define SITE_HTTPS_PORT 443
/* Segments of a path prefix. */
#define SITE_DEPTH_MAX	16

/*
 * As vip-site in Documentation/wire/vip.yaml, and borrows the state. @claimed: it has no entry, but
 * belongs to a program. @of_port: it is the server of a port.
 */
struct site {
	char name[SITE_NAME_SIZE];
	uint32_t vips_n;
	struct xos_addr vips[SITE_VIPS_MAX];
	uint32_t servers_n;
	struct xos_addr servers[WIRE_VIP_SERVERS_MAX];
	struct bytes program;
	struct bytes redirect;
	struct bytes check;
	struct bytes allow;
	struct bytes headers;
	uint32_t timeout_s;
	uint32_t connect_timeout_s;
	bool acme;
	bool certificates;
	bool claimed;
	bool of_port;
};

/* Sorted by name. */
struct sites {
	uint32_t n;
	struct site v[];
};

#define sites_for_each(s, all) \
	for (const struct site *(s) = (all)->v; (s) < (all)->v + (all)->n; (s)++)

/* A part of a struct sites. */
struct site_range {
	const struct site *first, *end;
};

/* Its prefix, such as "/api"; empty for the site of a whole host name. */
static inline const char *site_path(const struct site *s)
{
	return s->name + strcspn(s->name, "/");
}

/* Return: @out, with the name of @s without its path. */
char *site_host(const struct site *s, char out[SITE_NAME_SIZE]);

/* If not, the requests go to the site with the next shorter prefix, the wildcard or the port. */
static inline bool site_has_backend(const struct site *s)
{
	return s->servers_n || s->program.len || s->redirect.len;
}

/* Does it need FEATURE_LEVEL_0_5? */
bool site_has_rules(const struct site *s);

/* Remove the first response header from @headers. Return: false if there is none. */
bool site_next_header(struct bytes *headers, struct bytes *name, struct bytes *value);

/* Both return 0 or a negative errno. */
[[nodiscard]] int site_encode(const struct site *s, struct buf *out);
[[nodiscard]] int site_decode(const char *name, struct bytes value, struct site *out);

/* The site of the first of a program's @names, which is removed. Return: false if there is none. */
bool site_of_program(struct bytes program, const struct xos_addr *vip, struct bytes *names,
		     struct site *out);

/* Of two sites with one name, the entry counts, or else the first program. */
bool site_find(const struct desired_state *state, const char *name, struct site *out);
/* The other site whose wildcard matches the host name of @s. */
bool site_wildcard(const struct desired_state *state, const struct site *s, struct site *out);
/* Return: all sites, for free(). */
struct sites *sites_read(const struct desired_state *state);
/* The same with the servers of ports. */
struct sites *sites_read_served(const struct desired_state *state);
/* Return: the site with exactly this name, or NULL. */
const struct site *sites_find(const struct sites *all, const char *name);
/* The sites with paths of the host name @host. */
struct site_range sites_paths(const struct sites *all, const char *host);
/* The servers of the ports of @vip, an entry of VIP_KIND. Return: their number. */
uint32_t sites_of_ports(const struct desired_entry *vip, struct site out[VIP_PORTS_MAX]);

static inline bool site_names_port(struct bytes name)
{
	return memchr(name.data, ':', name.len) && !memchr(name.data, '/', name.len);
}

/* Its port at @vip, whose own port is ignored; 0 if it is not there. */
uint16_t site_port(const struct site *s, const struct xos_addr *vip);
bool site_tls(const struct site *s, const struct xos_addr *vip);
/* Has it HTTPS, but neither ACME nor certificates of its own, its wildcard site or its port? */
bool site_lacks_certificate(const struct desired_state *state, const struct site *s);
/* A bit for each of its servers, or one for its program. */
static inline uint32_t site_all_servers(const struct site *s)
{
	return (1U << (s->servers_n ?: 1)) - 1;
}

/* Is it up and not drained, and has it reported? */
static inline bool site_member_reports(const struct wire_vip_member *m)
{
	return m->state != WIRE_VIP_STATE_STARTING && m->state < WIRE_VIP_STATE_DOWN;
}

/* Append to a value of SITE_HEALTH_KIND that the servers in the mask @failing fail. */
void site_health_append(struct buf *value, const struct site *s, uint32_t failing);
/* Return: a bit for each server that works at @m; 0 if @m does not report. */
uint32_t site_healthy_at(const struct desired_state *state, const struct site *s,
			 const struct wire_vip_member *m);

/* Return: one of the sites at @vip, or NULL. */
const struct site *sites_at(const struct sites *all, const struct xos_addr *vip);

/* Add its ports to @spec, which must then not be stored. Return: 0, or a port that it cannot have. */
uint16_t site_add_ports(const struct site *s, const struct xos_addr *vip, struct vip_spec *spec);
void sites_add_ports(const struct sites *all, const struct xos_addr *vip, struct vip_spec *spec);

/* The value of a vip without ports and options, which exists only while it has sites. */
struct bytes site_bare_vip(void);

#endif
