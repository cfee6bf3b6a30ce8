// SPDX-License-Identifier: GPL-2.0-or-later
#include "file_vips.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <common/daemon/conf/addresses.h>
#include <common/daemon/log.h>
#include <common/env/level.h>
#include <common/net/resolve.h>
#include <grid/desired/kinds.h>
#include <handoffd/link.h>
#include <handoffd/vips/local.h>

/* Below every generation that the grid issues. */
constexpr uint64_t FILE_GENERATION = 1;
constexpr uint64_t RETRY_NS = ENV_SEC;

/* --- the options ------------------------------------------------------------------------- */

/* Return: how many addresses or host names a value has, 2 or 3; 0 if it is malformed. */
static int vip_split(const char *text, char host[3][CONFIG_TEXT_MAX])
{
	char contact[16], standby[16], rest;
	int n = sscanf(text, "%255s %15s %255s %15s %255s %c", host[0], contact, host[1], standby,
		       host[2], &rest);

	if ((n != 3 && n != 5) || strcasecmp(contact, "contact") ||
	    (n == 5 && (strcasecmp(standby, "standby") || !strcmp(host[1], host[2]))))
		return 0;
	n = n == 5 ? 3 : 2;
	for (int i = 0; i < n; i++) {
		if (!resolve_syntax_ok(host[i]))
			return 0;
	}
	return n;
}

const char *file_vip_check(const char *value)
{
	char host[3][CONFIG_TEXT_MAX];

	return vip_split(value, host) ? NULL : "not 'ADDRESS contact ADDRESS [ standby ADDRESS ]'";
}

int file_vip_parse(const char *text, struct file_vip *out)
{
	char host[3][CONFIG_TEXT_MAX];
	int n = vip_split(text, host);

	*out = (struct file_vip){};
	if (!n || xos_addr_parse(host[0], 0, &out->addr) ||
	    xos_addr_parse(host[1], HANDOFFD_PORT, &out->contact) ||
	    (n == 3 && xos_addr_parse(host[2], HANDOFFD_PORT, &out->standby)))
		return -EINVAL;
	return 0;
}

/* Read "ADDRESS/LENGTH dev NAME". */
static bool contact_address_parse(const char *text, struct xos_addr *addr, char dev[IF_NAMESIZE])
{
	unsigned int length;
	char ip[64], rest;

	/* NOLINTNEXTLINE(cert-err34-c): three digits cannot overflow */
	return sscanf(text, "%63[^/]/%3u dev %15s %c", ip, &length, dev, &rest) == 3 &&
	       !xos_addr_parse(ip, 0, addr) && !addr->port &&
	       length <= (resolve_is_v4(addr) ? 32 : 128);
}

const char *file_vip_check_contact_address(const char *value)
{
	char dev[IF_NAMESIZE];
	struct xos_addr addr;

	return !*value || contact_address_parse(value, &addr, dev) ?
		       NULL :
		       "not 'ADDRESS/LENGTH dev NAME'";
}

void file_vips_resolve(struct args *a, struct handoffd_config *c)
{
	const char *self = *c->agent.advertise ? c->agent.advertise : c->agent.listen;
	char host[3][CONFIG_TEXT_MAX], dev[IF_NAMESIZE];
	struct file_vip f[CONFIG_LIST_MAX];
	struct xos_addr via;

	for (uint32_t i = 0; i < c->vip.n && !a->refused; i++) {
		int n = vip_split(c->vip.v[i], host);

		for (int j = 0; j < n; j++)
			conf_resolve_address(a, &c->vip, host[j], j ? self : NULL);
		snprintf(c->vip.v[i], CONFIG_TEXT_MAX, "%.63s contact %.63s%s%.63s", host[0],
			 host[1], n == 3 ? " standby " : "", n == 3 ? host[2] : "");
		if (file_vip_parse(c->vip.v[i], &f[i]))
			args_refuse_option(a, &c->vip, "contact and standby are the same node");
		for (uint32_t j = 0; j < i && !a->refused; j++) {
			if (xos_addr_eq(&f[i].addr, &f[j].addr))
				args_refuse_option(a, &c->vip, "%s is given twice", host[0]);
		}
	}
	if (a->check && contact_address_parse(c->contact_address, &via, dev) &&
	    !if_nametoindex(dev))
		args_refuse_option(a, c->contact_address, "there is no interface '%s'", dev);
	if (c->vip.n && !a->refused)
		args_warn_option(
			a, &c->vip,
			"obsolete: the grid imports the vip once, which needs xosd on each "
			"member. Remove this option and contact-address when \"xosctl vip "
			"show\" lists the vip's machines");
}

/* --- serving until the import ------------------------------------------------------------ */

/* The other members may name their interfaces differently, so @dev is set only where it is needed. */
static void find_uplink(struct vips *all, struct file_vip *f)
{
	const struct xos_addr *self = &all->kernel->self;
	unsigned int index;

	if (!xos_addr_eq(self, &f->contact) && !xos_addr_eq(self, &f->standby))
		return;
	if (contact_address_parse(all->config->contact_address, &f->via, f->dev)) {
		if (host_subnet_of(&all->host, &f->via) == (int)if_nametoindex(f->dev))
			*f->dev = '\0';
		/* A standby must not take the machine's own address. */
		if (!memcmp(f->via.ip, self->ip, sizeof(self->ip)) ||
		    !memcmp(f->via.ip, f->addr.ip, sizeof(self->ip)))
			f->via = (struct xos_addr){};
	}
	if (*f->dev || !xos_addr_is_zero(&f->via) || host_subnet_of(&all->host, &f->addr))
		return;
	/* The router's next hop is the contact node itself. */
	index = link_default(resolve_is_v4(&f->addr)) ?: link_of(self);
	if (!if_indextoname(index, f->dev))
		*f->dev = '\0';
}

static bool shares_via(const struct file_vips *file, const struct file_vip *f)
{
	for (const struct file_vip *o = file->v; o < file->v + file->n; o++) {
		if (!xos_addr_is_zero(&f->via) && xos_addr_eq(&o->via, &f->via) &&
		    memcmp(o->addr.ip, f->addr.ip, sizeof(f->addr.ip)))
			return true;
	}
	return false;
}

static bool shares_address(const struct file_vips *file, const struct file_vip *f)
{
	for (const struct file_vip *o = file->v; o < file->v + file->n; o++) {
		if (o != f && !memcmp(o->addr.ip, f->addr.ip, sizeof(f->addr.ip)))
			return true;
	}
	return false;
}

static void import_done(void *ctx, int err, struct bytes why)
{
	struct vips *all = ctx;
	const struct file_vip *f = all->file.importing;
	char name[XOS_ADDR_STR_MAX];

	all->file.importing = NULL;
	all->file.retry_ns = env_now(all->env) + RETRY_NS;
	xos_addr_format(&f->addr, name);
	if (!err)
		log_say(ENV_INFO,
			"vip %s now belongs to the grid; remove it from handoffd.conf on all machines",
			name);
	else if (err != -EEXIST)
		log_say(ENV_WARN, "cannot import vip %s into the grid, will try again: %s", name,
			strerror(-err));
	if (!err && shares_via(&all->file, f))
		log_say(ENV_WARN,
			"vip %s shares its next hop with another vip, but they no longer fail over "
			"together; give it its own with \"xosctl vip change ADDRESS via ADDRESS\"",
			name);
	if (!err && shares_address(&all->file, f))
		log_say(ENV_WARN,
			"vip %s shares its address with another vip, but each chooses its own "
			"contact node; give both the same two machines, or different addresses",
			name);
}

void file_vips_open(struct vips *all)
{
	struct file_vips *file = &all->file;

	file->update.done = import_done;
	file->update.ctx = all;
	if (all->config->vip.n)
		host_read(&all->host);
	for (uint32_t i = 0; i < all->config->vip.n; i++) {
		if (!file_vip_parse(all->config->vip.v[i], &file->v[file->n]))
			find_uplink(all, &file->v[file->n++]);
	}
}

bool file_vip_pending(const struct file_vip *f, const struct desired_state *s)
{
	char name[XOS_ADDR_STR_MAX];

	return !desired_find(s, DESIRED_FILE_VIP, xos_addr_format(&f->addr, name));
}

const char *file_vip_obstacle(const struct xos_addr *vip, const struct group *g)
{
	if (!vip_address_usable(vip))
		return "the grid does not accept its address";
	if (g->n > VIP_MEMBERS_MAX)
		return "it has too many members";
	for (const struct group_member *m = g->member; m < g->member + g->n; m++) {
		if (m->name_len > WIRE_VIP_NAME_MAX)
			return "the name of a member is too long";
	}
	return NULL;
}

static struct vip_spec spec_of(const struct file_vip *f)
{
	return (struct vip_spec){ .ports_n = f->addr.port != 0,
				  .ports = { { .port = f->addr.port } },
				  .all_ports = !f->addr.port,
				  .via = f->via,
				  .dev = bytes_str(f->dev) };
}

static void import_start(struct local_vip *v, const struct file_vip *f,
			 const struct desired_state *s)
{
	struct vips *all = v->all;
	struct file_vip_import *import = malloc(sizeof(*import));
	uint64_t generation = dserver_view(all->core, &v->addr).roles.generation + 1;
	uint64_t ms = env_wall(all->env) / ENV_MS;
	int err = import ? file_vip_import_make(f, v->group, s, ms > generation ? ms : generation,
						import) :
			   -ENOMEM;

	err = err   ?:
		      desired_update(all->agent->desired, &all->file.update, import->changes,
				     import->n);
	free(import);
	if (err == -EAGAIN)
		return;
	all->file.importing = f;
	if (err)
		import_done(all, err, bytes_str(""));
}

void file_vip_follow(struct local_vip *v, const struct desired_state *s)
{
	struct vips *all = v->all;
	struct file_vips *file = &all->file;
	const struct file_vip *f = file->v;
	bool fresh = desired_fresh(all->agent->desired);

	while (f < file->v + file->n && !xos_addr_eq(&f->addr, &v->addr))
		f++;
	v->from_file = f < file->v + file->n && file_vip_pending(f, s);
	if (!v->from_file)
		return;
	/* Without a version, no planner runs and the group keeps its members. */
	v->spec_version = v->placement_version = 0;
	v->spec = spec_of(f);
	v->placement = (struct vip_placement){ .generation = FILE_GENERATION,
					       .contact = f->contact,
					       .standby = f->standby };
	/* A machine with an empty data directory cannot know yet whether the vip has been deleted. */
	v->wanted = v->group || fresh || dserver_group_stored(all->core, &v->addr);
	if (v->group && fresh && feature_level_reached(all->env, FEATURE_LEVEL_0_5) &&
	    !file_vip_obstacle(&v->addr, v->group) && !file->importing &&
	    env_now(all->env) >= file->retry_ns)
		import_start(v, f, s);
}

/* --- the import -------------------------------------------------------------------------- */

static bool has_port(const struct vip_spec *spec, uint16_t port)
{
	for (uint32_t i = 0; i < spec->ports_n; i++) {
		if (spec->ports[i].port == port)
			return true;
	}
	return false;
}

static void add_port(struct vip_spec *spec, uint16_t port)
{
	if (spec->ports_n < VIP_PORTS_MAX && !has_port(spec, port))
		spec->ports[spec->ports_n++] = (struct wire_vip_port){ .port = port };
}

static bool is_serving(const struct group_member *m)
{
	return m->weight && m->life == WIRE_DS_MEMBER_LIFE_ALIVE;
}

static bool all_listen(const struct group *g, uint16_t port)
{
	for (const struct group_member *m = g->member; m < g->member + g->n; m++) {
		if (is_serving(m) && !group_health_listens(&m->health, port))
			return false;
	}
	return true;
}

/* For a vip of all ports, the list selects the ports whose health is checked. */
static void add_served_ports(struct vip_spec *spec, const struct group *g)
{
	for (const struct group_member *m = g->member; m < g->member + g->n; m++) {
		for (uint32_t i = 0; i < GROUP_SERVED_MAX && m->health.served[i]; i++) {
			if (is_serving(m) && all_listen(g, m->health.served[i]))
				add_port(spec, m->health.served[i]);
		}
	}
}

/* By address, because a member's name need not be that of its machine. */
static int add_machines(struct vip_spec *spec, const struct group *g, struct buf list)
{
	char ip[XOS_ADDR_STR_MAX];

	for (const struct group_member *m = g->member; m < g->member + g->n; m++) {
		if (list.len && vip_spec_allows(spec, group_member_name(m), &m->addr))
			continue;
		vip_entry_name(&m->addr, ip);
		if ((list.len && buf_append(&list, ",", 1)) || buf_append(&list, ip, strlen(ip)))
			return -EMSGSIZE;
		spec->machines = buf_bytes(&list);
	}
	return 0;
}

static void add_overrides(struct vip_spec *spec, const struct group *g)
{
	for (const struct group_member *m = g->member; m < g->member + g->n; m++) {
		bool drain = m->state != WIRE_DS_MEMBER_STATE_ACTIVE && !m->self_drained;

		if (drain || m->weight != 1)
			spec->overrides[spec->overrides_n++] = (struct wire_vip_override){
				.name = group_member_name(m),
				.weight = m->weight,
				.drain = drain,
				.deadline_s = m->deadline_s,
				.has_deadline_s = drain && m->deadline_s,
				.addr = m->addr,
				.has_addr = true,
			};
	}
}

/* The update fails if the entry exists. */
static void add_change(struct file_vip_import *out, const char *kind, struct bytes value)
{
	out->changes[out->n++] = (struct desired_change){
		.kind = kind, .name = out->name, .value = value, .conditional = true
	};
}

static int add_placement(const struct file_vip *f, const struct group *g, uint64_t generation,
			 struct file_vip_import *out)
{
	const struct xos_addr *other = xos_addr_eq(&g->contact, &f->contact) ? &f->standby :
									       &f->contact;
	struct vip_placement p = { .generation = generation, .contact = g->contact };
	struct buf b = buf_of(out->placement, sizeof(out->placement));
	int err;

	if (group_find_addr(g, other))
		p.standby = *other;
	for (const struct group_member *m = g->member; m < g->member + g->n; m++)
		p.members[p.n++] =
			(struct wire_vip_member){ .name = group_member_name(m), .addr = m->addr };
	err = vip_placement_encode(&p, &b);
	add_change(out, VIP_PLACEMENT_KIND, buf_bytes(&b));
	return err;
}

static bool all_reported(const struct group *g)
{
	for (const struct group_member *m = g->member; m < g->member + g->n; m++) {
		if (is_serving(m) && !m->reported)
			return false;
	}
	return g->self_contact;
}

int file_vip_import_make(const struct file_vip *f, const struct group *g,
			 const struct desired_state *s, uint64_t generation,
			 struct file_vip_import *out)
{
	bool listed = desired_find(s, VIP_KIND, xos_addr_format(&f->addr, out->name));
	bool placed = desired_find(s, VIP_PLACEMENT_KIND, out->name);
	struct buf b = buf_of(out->spec, sizeof(out->spec));
	struct vip_spec spec = spec_of(f);
	int err = 0;

	out->n = 0;
	add_change(out, DESIRED_FILE_VIP, bytes_str("imported"));
	if (listed && placed)
		return 0;
	if (file_vip_obstacle(&f->addr, g))
		return -EINVAL;
	if (!all_reported(g))
		return -EAGAIN;
	if (!placed)
		err = add_placement(f, g, generation, out);
	if (err || listed)
		return err;
	if (!f->addr.port)
		add_served_ports(&spec, g);
	add_overrides(&spec, g);
	err = add_machines(&spec, g, buf_of(out->machines, sizeof(out->machines)));
	err = err ?: vip_spec_encode(&spec, &b);
	add_change(out, VIP_KIND, buf_bytes(&b));
	return err;
}
