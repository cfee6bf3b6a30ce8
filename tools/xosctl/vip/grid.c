// SPDX-License-Identifier: GPL-2.0-or-later
#include "grid.h"

#include <stdlib.h>
#include <unistd.h>
#include <uv.h>

#include <common/base/minmax.h>
#include <grid/desired/messages.h>

#include "agent.h"
#include "certificates.h"
#include "cmd/text.h"
#include "desired.h"
#include "progress.h"
#include "site.h"

#define SECOND_NS 1000000000ULL
#define AWAIT_NS  (45 * SECOND_NS)
/* Time for the proxies to start and the checks to pass, once the vip has a contact node. */
#define SETTLE_NS (10 * SECOND_NS)

struct desired_state *grid_vip_state(void)
{
	struct desired_response r = { .len = 0 };
	struct desired_state *s = NULL;
	struct buf b = agent_buffer();
	struct client c;

	if (agent_connect(AGENT_XOSD, xosctl.timeout_ms, &c))
		return NULL;
	if (!wire_desired_read_encode(&(struct wire_desired_read){ .seq = client_next_seq(&c) },
				      &b) &&
	    !client_call(&c, buf_bytes(&b), desired_response_add, &r) &&
	    desired_state_decode(bytes_of(r.data, r.len), &s))
		s = NULL;
	free(r.data);
	client_close(&c);
	return s;
}

/* The vip still exists, so that it can be changed or deleted. */
static void warn_malformed(const char *what, const char *vip)
{
	fprintf(stderr, "Warning: the stored %s of vip %s are malformed, and are read as empty.\n",
		what, vip);
}

bool grid_vip_find_exact(const struct desired_state *s, const struct xos_addr *addr,
			 struct grid_vip *out)
{
	const struct desired_entry *e;

	*out = (struct grid_vip){ .state = s, .addr = *addr };
	xos_addr_format(addr, out->name);
	e = s ? desired_find(s, VIP_KIND, out->name) : NULL;
	if (!e)
		return false;
	out->version = e->version;
	if (vip_spec_decode(e->value, &out->spec))
		warn_malformed("options", out->name);
	e = desired_find(s, VIP_PLACEMENT_KIND, out->name);
	if (e && vip_placement_decode(e->value, &out->placement))
		warn_malformed("members", out->name);
	return true;
}

bool grid_vip_find(const struct desired_state *s, const struct xos_addr *addr, struct grid_vip *out)
{
	struct xos_addr ip = *addr;

	ip.port = 0;
	return grid_vip_find_exact(s, &ip, out);
}

bool grid_vip_select(const struct desired_state *s, const struct xos_addr *addr,
		     struct grid_vip *out)
{
	return (addr->port && grid_vip_find_exact(s, addr, out)) || grid_vip_find(s, addr, out);
}

static void print_setting(const char *key, struct bytes value)
{
	char text[WIRE_VIP_SPEC_MACHINES_LEN_MAX + 1];

	if (!value.len)
		return;
	print_break();
	print_text("%s ", key);
	print_string(PRINT_ANY, key, "%s", text_of(value, text, sizeof(text)));
}

static void print_port(const struct grid_vip *v, const struct wire_vip_port *p)
{
	char options[WIRE_VIP_PORT_OPTIONS_LEN_MAX + 1], *rest = options;

	print_break();
	print_open_object(NULL);
	print_uint(PRINT_ANY, "port", "port %s", p->port);
	if (p->has_server)
		print_addr(PRINT_ANY, "server", p->tls ? "  https  server %s" : "  http  server %s",
			   &p->server);
	else if (p->sites)
		print_string(PRINT_ANY, "server", "  server %s", "sites");
	print_bool(PRINT_JSON, "tls", NULL, p->tls);
	text_of(p->options, options, sizeof(options));
	print_open_array("options");
	while (rest && *rest)
		print_string(PRINT_ANY, NULL, "  %s", strsep(&rest, "\n"));
	print_close_array();
	certificate_print_port(v->state, v->addr, p->port);
	print_close_object();
}

static void print_member(const struct grid_vip *v, const struct wire_vip_member *m)
{
	static const char *const states[] = { "starting", "serving", "unhealthy", "down",
					      "draining", "drained", "unknown" };
	char name[WIRE_VIP_NAME_MAX + 1];

	print_break();
	print_open_object(NULL);
	print_string(PRINT_ANY, "name", "%-12s", text_of(m->name, name, sizeof(name)));
	print_color_string(
		PRINT_ANY, m->state == WIRE_VIP_STATE_SERVING ? COLOR_GOOD : COLOR_WARN, "state",
		" %-9s",
		states[m->state <= WIRE_VIP_STATE_DRAINED ? m->state : WIRE_VIP_STATE_DRAINED + 1]);
	print_uint(PRINT_ANY, "weight", "  weight %s", vip_spec_override(&v->spec, m->name).weight);
	if (xos_addr_eq(&m->addr, &v->placement.contact))
		print_string(PRINT_ANY, "role", "  %s", "contact");
	else if (xos_addr_eq(&m->addr, &v->placement.standby))
		print_string(PRINT_ANY, "role", "  %s", "standby");
	print_text("%s", m->leaving ? "  leaving" : "");
	print_bool(PRINT_JSON, "leaving", NULL, m->leaving);
	print_close_object();
}

static bool opens_all_ports(const struct grid_vip *v)
{
	struct vip_spec spec = v->spec;

	sites_add_ports(scratch_adopt(sites_read(v->state)), &v->addr, &spec);
	return vip_opens_all_ports(&spec, &v->placement);
}

void grid_vip_print(const struct grid_vip *v)
{
	const struct vip_spec *s = &v->spec;
	bool all_ports = opens_all_ports(v);

	print_bool(PRINT_JSON, "announced", NULL, v->placement.announced);
	print_text("%s", v->placement.announced ? "" : "  not announced");
	if (!xos_addr_is_zero(&s->via))
		print_addr(PRINT_ANY, "via", "  via %s", &s->via);
	if (s->members)
		print_uint(PRINT_ANY, "wanted", "  wanted %s", s->members);
	if (s->deadline_s)
		print_uint(PRINT_ANY, "drain-deadline", "  drain-deadline %s", s->deadline_s);
	print_bool(PRINT_JSON, "all-ports", NULL, all_ports);
	print_text("%s", all_ports ? "  all-ports" : "");
	print_open_array("ports");
	for (uint32_t i = 0; i < s->ports_n; i++)
		print_port(v, &s->ports[i]);
	print_close_array();
	sites_print(v);
	print_setting("where", s->query);
	print_setting("machines", s->machines);
	print_setting("dev", s->dev);
	print_setting("check", s->check);
	print_setting("vnode", s->owner);
	print_open_array("placement");
	for (uint32_t i = 0; i < v->placement.n; i++)
		print_member(v, &v->placement.members[i]);
	print_close_array();
}

void grid_vip_show(const struct grid_vip *v)
{
	print_open_object(NULL);
	print_addr(PRINT_ANY, "vip", "vip %s", &v->addr);
	if (v->placement.n)
		print_addr(PRINT_ANY, "contact", "  contact %s", &v->placement.contact);
	print_uint(PRINT_ANY, "members", "  members %s", v->placement.n);
	grid_vip_print(v);
	print_close_object();
	print_nl();
}

int grid_vip_change(const struct grid_vip *v, uint8_t *mem, struct desired_change *out)
{
	struct buf b = buf_of(mem, WIRE_VIP_SPEC_SIZE_MAX);

	if (vip_spec_encode(&v->spec, &b))
		return fail(EXIT_SYNTAX, "a setting of vip %s is too long", v->name);
	*out = (struct desired_change){ .kind = VIP_KIND,
					.name = v->name,
					.value = buf_bytes(&b),
					.conditional = true,
					.expected = v->version };
	return EXIT_OK;
}

/* Replace @s and @v by their latest versions, after a pause. */
static int poll_vip(struct desired_state **s, struct grid_vip *v)
{
	const struct xos_addr addr = v->addr;

	usleep(VIP_POLL_US);
	free(*s);
	*s = grid_vip_state();
	if (grid_vip_select(*s, &addr, v))
		return EXIT_OK;
	if (*s)
		return fail(EXIT_REFUSED, "another command has deleted vip %s", v->name);
	return fail(EXIT_UNREACHABLE, "the change is stored, but xosd has stopped responding");
}

static int not_applied(const struct grid_vip *v)
{
	return fail(EXIT_TIMEOUT,
		    "the change of vip %s is stored, but no contact node serves it yet; see "
		    "\"xosctl doctor\"",
		    v->name);
}

const struct wire_vip_member *grid_vip_member(const struct grid_vip *v, struct bytes name)
{
	for (uint32_t i = 0; i < v->placement.n; i++) {
		if (bytes_eq(v->placement.members[i].name, name))
			return &v->placement.members[i];
	}
	return NULL;
}

int grid_vip_await_member(struct grid_vip *v, struct bytes name, uint64_t version, bool drained)
{
	uint64_t deadline = uv_hrtime() + AWAIT_NS;
	struct desired_state *s = NULL;
	int status = EXIT_OK;

	while (status == EXIT_OK && (status = poll_vip(&s, v)) == EXIT_OK) {
		const struct wire_vip_member *m = grid_vip_member(v, name);

		if (v->placement.applied < version)
			status = uv_hrtime() < deadline ? EXIT_OK : not_applied(v);
		else if (!drained || !m || m->state == WIRE_VIP_STATE_DRAINED)
			break;
		else if (m->state != WIRE_VIP_STATE_DRAINING)
			status = fail(EXIT_REFUSED, "%.*s is down or has been undrained",
				      (int)name.len, name.data);
		else
			progress_show("waiting for connections to move or end");
	}
	progress_clear();
	free(s);
	return status;
}

static uint32_t count_failing(const struct vip_placement *p)
{
	uint32_t n = 0;

	for (uint32_t i = 0; i < p->n; i++)
		n += p->members[i].state != WIRE_VIP_STATE_SERVING &&
		     p->members[i].state < WIRE_VIP_STATE_DRAINING;
	return n;
}

int grid_vip_await(const struct xos_addr *addr, uint64_t version)
{
	uint64_t deadline = uv_hrtime() + AWAIT_NS;
	struct grid_vip v = { .addr = *addr };
	struct desired_state *s = NULL;
	bool applied = false;
	int status;

	while ((status = poll_vip(&s, &v)) == EXIT_OK && uv_hrtime() < deadline) {
		if (!applied && v.placement.applied >= min_u64(version, v.version) &&
		    v.placement.announced) {
			applied = true;
			deadline = uv_hrtime() + SETTLE_NS;
		}
		if (applied && !count_failing(&v.placement))
			break;
		progress_show("waiting for the members of %s", v.name);
	}
	progress_clear();
	if (status == EXIT_OK && !applied)
		status = not_applied(&v);
	if (status == EXIT_OK)
		grid_vip_show(&v);
	if (status == EXIT_OK && count_failing(&v.placement))
		fprintf(stderr,
			"Warning: %u of %u members do not serve yet; see \"xosctl doctor\".\n",
			count_failing(&v.placement), v.placement.n);
	free(s);
	return status;
}
