// SPDX-License-Identifier: GPL-2.0-or-later
/* Checks of a vip against files, the machines and the network, before it is stored. */
#include "grid.h"

#include <errno.h>
#include <unistd.h>

#include <gnutls/gnutls.h>
#include <netlink/route/neighbour.h>

#include <common/base/be.h>
#include <common/env/socket.h>
#include <common/net/resolve.h>
#include <common/secure/file.h>
#include <common/wire/generated/desired.h>
#include <common/wire/generated/hctl.h>
#include <handoffd/vips/host.h>
#include <validate/vip.h>

#include "agent.h"
#include "gridfile/inputs.h"
#include "cmd/text.h"
#include "desired.h"
#include "validated.h"

#define IN_USE_US   300000
/* Machines that are tried until one can probe the address. */
#define PROBERS_MAX 8

static int check_pair(const char *certificate, const char *key, struct bytes pem)
{
	const gnutls_datum_t both = { (unsigned char *)pem.data, (unsigned int)pem.len };
	gnutls_certificate_credentials_t tls;
	int err = gnutls_certificate_allocate_credentials(&tls);

	if (!err) {
		err = gnutls_certificate_set_x509_key_mem(tls, &both, &both, GNUTLS_X509_FMT_PEM);
		gnutls_certificate_free_credentials(tls);
	}
	if (err >= 0)
		return EXIT_OK;
	return fail(EXIT_REFUSED,
		    "cannot use the certificate in %s with the key in %s: %s Give PEM files, with "
		    "\"certificate FILE key FILE\"",
		    certificate, key ? key : certificate, gnutls_strerror(err));
}

static int read_pem(const char *path, struct secure_blob *out)
{
	const struct bytes *given = input_find(&inputs.files, path);
	char reason[SECURE_REASON_MAX];
	int err;

	if (inputs_submitted()) {
		if (!given)
			return input_missing(scratch_printf("the file %s", path));
		*out = (struct secure_blob){ calloc(1, given->len + 1), given->len };
		if (!out->data)
			return fail(EXIT_REFUSED, "out of memory");
		memcpy(out->data, given->data, given->len);
		return EXIT_OK;
	}
	err = secure_text_read(path, false, out, reason);
	if (err == -EINVAL)
		return fail(
			EXIT_REFUSED,
			"%s is not a PEM file; convert DER with \"openssl x509\" or \"openssl pkey\"",
			path);
	if (err)
		return fail(EXIT_REFUSED, "%s", reason);
	input_record(&inputs.files, path, bytes_str((const char *)out->data));
	return EXIT_OK;
}

static int append_file(const char *path, char end, struct buf *out)
{
	struct secure_blob file = {};
	int err, status = read_pem(path, &file);

	if (!file.data)
		return status;
	err = buf_append(out, file.data, strlen((char *)file.data)) ?: buf_append(out, &end, 1);
	secure_blob_wipe(&file);
	return err ? fail(EXIT_REFUSED, "the certificates exceed %zu bytes", out->cap) : EXIT_OK;
}

int vip_load_certificate(const char *certificate, const char *key, struct buf *out)
{
	size_t start = out->len;
	int status = append_file(certificate, key ? '\n' : 0, out);

	if (status == EXIT_OK && key)
		status = append_file(key, 0, out);
	return status ?:
			check_pair(certificate, key,
				   bytes_of(out->data + start, out->len - start - 1));
}

static const struct xos_addr *announced(const struct grid_vip *v)
{
	return vip_announced(&v->addr, &v->spec);
}

int vip_validate(const struct grid_vip *v, const struct desired_state *s)
{
	return VALIDATED(vip_check, &v->addr, &v->spec, s, !desired_find(s, VIP_KIND, v->name));
}

/**
 * struct survey - the machines that match the query
 * @vip: the vip
 * @host: this machine's addresses
 * @matching: their number
 * @eligible: those that run handoffd
 * @probers: the agents of some of these, beginning with this machine's
 * @here: this machine is one of them
 * @taken: one of them has the vip's address as its own
 */
struct survey {
	const struct grid_vip *vip;
	struct host host;
	uint32_t matching;
	uint32_t eligible;
	struct xos_addr probers[PROBERS_MAX];
	bool here;
	bool taken;
};

static int survey_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_ctl_select_item m;
	struct wire_ctl_shown agent;
	struct survey *s = ctx;
	char text[XOS_ADDR_STR_MAX];
	struct xos_addr at;
	bool here = false;
	size_t pos = 0;

	if (type != WIRE_CTL_SELECT_ITEM || wire_ctl_select_item_decode(msg, &m))
		return 0;
	m.addr.port = 0;
	s->taken |= xos_addr_eq(&m.addr, announced(s->vip)) || xos_addr_eq(&m.addr, &s->vip->addr);
	if (!vip_spec_allows(&s->vip->spec, m.machine, &m.addr))
		return 0;
	s->matching++;
	for (uint32_t i = 0; i < s->host.n; i++)
		here |= xos_addr_eq(&s->host.v[i].addr, &m.addr);
	s->here |= here;
	if (!wire_ctl_shown_list_next(&m.shown, &pos, &agent) ||
	    xos_addr_parse(text_of(agent.value, text, sizeof(text)), 0, &at))
		return 0;
	if (s->eligible < PROBERS_MAX)
		s->probers[s->eligible] = here ? s->probers[0] : at;
	if (here)
		s->probers[0] = at;
	s->eligible++;
	return 0;
}

/* Return: 0 if a connection is accepted, or a negative errno. */
static int probe(const struct xos_addr *addr, uint16_t port)
{
	const struct timeval limit = { .tv_usec = IN_USE_US };
	int fd = socket_dual_stack(SOCK_STREAM);
	struct xos_addr to = *addr;
	int err = 0;

	if (fd < 0)
		return -EIO;
	to.port = port;
	if (setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof(limit)) ||
	    socket_connect(fd, &to))
		err = -errno;
	close(fd);
	return err;
}

/* Without handoffd: does a host respond to a connection, or at least to the address resolution for it? */
static bool in_use(const struct survey *s, const struct xos_addr *addr, int index)
{
	int err = probe(addr, s->vip->spec.ports[0].port ?: 80);
	struct nl_addr *ip = resolve_is_v4(addr) ?
				     nl_addr_build(AF_INET, addr->ip + 12, 4) :
				     nl_addr_build(AF_INET6, addr->ip, sizeof(addr->ip));
	struct rtnl_neigh *entry = NULL;
	struct nl_cache *all = NULL;
	bool resolved;

	if (ip && !rtnl_neigh_alloc_cache(s->host.sock, &all))
		entry = rtnl_neigh_get(all, index, ip);
	resolved = entry && rtnl_neigh_get_state(entry) & (NUD_REACHABLE | NUD_DELAY | NUD_PROBE);
	rtnl_neigh_put(entry);
	nl_cache_free(all);
	nl_addr_put(ip);
	return resolved || !err || err == -ECONNREFUSED;
}

/* Return: as hctl-address-probe, with its text in @why; -EOPNOTSUPP without a current handoffd. */
static int request_probe(const struct grid_vip *v, const struct xos_addr *at, char *why)
{
	struct wire_hctl_address_probe m = { .addr = *announced(v), .dev = v->spec.dev, .at = *at };
	struct buf b = agent_buffer();
	struct client c;
	int err;

	if (agent_connect(AGENT_HANDOFFD, xosctl.timeout_ms, &c))
		return -EOPNOTSUPP;
	m.seq = client_next_seq(&c);
	err = wire_hctl_address_probe_encode(&m, &b) ?: client_call(&c, buf_bytes(&b), NULL, NULL);
	snprintf(why, CLIENT_TEXT_MAX, "%s", *c.text ? c.text : strerror(-err));
	client_close(&c);
	return err == -EPERM || err == -EACCES ? -EOPNOTSUPP : err;
}

static int check_unused(const struct survey *s, const char *text)
{
	int index = host_subnet_of(&s->host, announced(s->vip)), err = -ENODEV;
	char why[CLIENT_TEXT_MAX] = "a neighbour of this machine";

	for (uint32_t i = 0; i < s->eligible && i < PROBERS_MAX; i++) {
		char reason[CLIENT_TEXT_MAX];
		int result = request_probe(s->vip, &s->probers[i], reason);

		if (result != -ENODEV && result != -EOPNOTSUPP)
			memcpy(why, reason, sizeof(why));
		if (result != -ENODEV)
			err = result;
		if (!err || err == -EADDRINUSE || err == -EOPNOTSUPP)
			break;
	}
	if (err == -EOPNOTSUPP && index)
		err = in_use(s, announced(s->vip), index) ? -EADDRINUSE : 0;
	if (err == -EADDRINUSE)
		return fail(EXIT_REFUSED,
			    "a host uses %s already (%s); remove it there, or add \"force\"", text,
			    why);
	if (err == -EOPNOTSUPP)
		fprintf(stderr,
			"Warning: cannot test from this machine whether a host uses %s; see \"xosctl status\" for a conflict.\n",
			text);
	if (!err || err == -EOPNOTSUPP || err == -ENODEV)
		return EXIT_OK;
	return fail(
		EXIT_REFUSED,
		"cannot test whether a host uses %s: %s; try on one of the members, or add \"force\"",
		text, why);
}

/* A listener on a loopback address that nobody configures is on the wildcard address. IPv6 has no such address. */
static bool wildcard_listens(const struct grid_vip *v, uint16_t port)
{
	static const struct xos_addr unused = { .ip = { [10] = 0xff, 0xff, 127, 88, 79, 83 } };

	return resolve_is_v4(&v->addr) && !probe(&unused, port);
}

/* frontd cannot listen beside such a program, and would keep it from starting again. */
static int resolve_port_conflicts(struct grid_vip *v)
{
	for (struct wire_vip_port *p = v->spec.ports; p < v->spec.ports + v->spec.ports_n; p++) {
		if ((!p->has_server && !p->sites) || !wildcard_listens(v, p->port))
			continue;
		if (p->sites || p->server.port != p->port || !xos_addr_is_loopback(&p->server) ||
		    p->tls || p->options.len)
			return fail(
				EXIT_REFUSED,
				"a program listens on port %u of all addresses, so frontd cannot; "
				"restrict that program to 127.0.0.1, or add \"force\"",
				p->port);
		fprintf(stderr,
			"Warning: the server has port %u of all addresses, so it serves the vip without "
			"frontd, and drains wait for its connections. To let them move, restrict it to "
			"127.0.0.1 and set \"server\" with \"xosctl vip change\".\n",
			p->port);
		*p = (struct wire_vip_port){ .port = p->port };
	}
	return EXIT_OK;
}

/* Is @addr the first or last address of one of this machine's IPv4 subnets? A /31 reserves neither. */
static bool is_reserved(const struct host *h, const struct xos_addr *addr)
{
	uint32_t ip = be32_load(addr->ip + 12);

	for (uint32_t i = 0; i < h->n && resolve_is_v4(addr); i++) {
		const struct host_address *a = &h->v[i];
		uint32_t own = be32_load(a->addr.ip + 12);
		uint32_t hosts = a->length < 31 ? UINT32_MAX >> a->length : 0;

		if (resolve_is_v4(&a->addr) && hosts &&
		    (ip == (own | hosts) || ip == (own & ~hosts)))
			return true;
	}
	return false;
}

static int judge_survey(const struct survey *s, const struct grid_vip *old)
{
	const struct grid_vip *v = s->vip;
	bool on_link = host_subnet_of(&s->host, announced(v));
	uint32_t listed = v->spec.machines.len > 0;
	char text[XOS_ADDR_STR_MAX];

	for (size_t i = 0; i < v->spec.machines.len; i++)
		listed += v->spec.machines.data[i] == ',';
	if (!s->matching)
		return fail(EXIT_REFUSED,
			    "no machine matches; see \"xosctl select\", or add \"force\"");
	if (!s->eligible)
		return fail(EXIT_REFUSED,
			    "no matching machine runs handoffd; install xos-dkms there, "
			    "and see \"systemctl status handoffd\"");
	if (s->eligible < listed && !bytes_eq(v->spec.machines, old->spec.machines))
		return fail(
			EXIT_REFUSED,
			"only %u of the %u machines run handoffd; check the names, or add \"force\"",
			s->eligible, listed);
	if (s->eligible < s->matching)
		fprintf(stderr, "Warning: %u of the %u matching machines do not run handoffd.\n",
			s->matching - s->eligible, s->matching);
	if (old->version && xos_addr_eq(announced(v), announced(old)))
		return EXIT_OK;
	xos_addr_format(announced(v), text);
	if (is_reserved(&s->host, announced(v))) {
		const char *why = "is the network or broadcast address of its subnet";

		/* Releases without sites accept it, and their commands keep their exit status. */
		if (v->spec.ports[0].sites)
			return fail(EXIT_REFUSED, "%s %s; give another one", text, why);
		fprintf(stderr, "Warning: %s %s.\n", text, why);
	}
	if (s->here && !on_link && !v->spec.dev.len)
		return fail(
			EXIT_REFUSED,
			"%s is in no subnet of this machine; give the router's next hop for the "
			"vip with \"via ADDRESS\", or the interface with \"dev NAME\"",
			text);
	return check_unused(s, text);
}

int vip_preflight(struct grid_vip *v, const struct grid_vip *old, bool force)
{
	struct survey s = { .vip = v };
	int status;

	host_read(&s.host);
	status = AGENT_REQUEST(AGENT_XOSD, desired_select, survey_item, &s,
			       .agent = bytes_str(AGENT_HANDOFFD), .query = v->spec.query);
	if (status == EXIT_OK && s.taken)
		status = fail(EXIT_REFUSED,
			      "a machine of the grid has that address; give an unused one");
	if (status == EXIT_OK && !force)
		status = judge_survey(&s, old);
	if (status == EXIT_OK && !force && s.here)
		status = resolve_port_conflicts(v);
	host_close(&s.host);
	return status;
}

int vip_preflight_port(const struct grid_vip *v, uint16_t port)
{
	struct grid_vip one = *v;

	one.spec.ports_n = 1;
	one.spec.ports[0] = (struct wire_vip_port){ .port = port, .sites = true };
	return wildcard_listens(v, port) ? vip_preflight(&one, v, false) : EXIT_OK;
}
