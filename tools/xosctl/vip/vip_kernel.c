// SPDX-License-Identifier: GPL-2.0-or-later
#include "vip_kernel.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include <common/nl/nl_sock.h>
#include <common/nl/generated/xos_handoff_user.h>

#include "cmd/cmd.h"

static const char *const state_names[] = { "active", "draining", "down" };

static void print_ip(const char *key, const char *fmt, const uint8_t *ip, uint16_t port)
{
	struct xos_addr a = { .port = port };

	memcpy(a.ip, ip, sizeof(a.ip));
	print_addr(PRINT_ANY, key, fmt, &a);
}

/* All counters of a set; in text those that are 0 only with -ss. */
static void print_counters(const struct xnl_set *set, const void *stats)
{
	char fmt[80];
	uint64_t value;

	for (uint16_t i = 0; i < set->n; i++) {
		const struct xnl_field *f = &set->fields[i];

		if (f->kind != XNL_K_INT || f->size != sizeof(value))
			continue;
		memcpy(&value, (const uint8_t *)stats + f->offset, sizeof(value));
		snprintf(fmt, sizeof(fmt), "  %s %%s", f->name);
		print_uint(value || print_options.statistics > 1 ? PRINT_ANY : PRINT_JSON, f->name,
			   fmt, value);
	}
}

static void print_stats(const struct xnl_set *set, const void *stats)
{
	if (!print_options.statistics && !print_options.json)
		return;
	print_open_object("stats");
	print_break();
	print_counters(set, stats);
	print_close_object();
}

static int vip_item(void *arg, const struct xos_handoff_vip *v)
{
	/* The table changed meanwhile; what was printed is still true of its moment. */
	if (!v)
		return 0;
	print_open_object(NULL);
	print_ip("vip", "vip %s", v->addr, v->port);
	print_bool(PRINT_JSON, "contact", NULL, v->flags & XOS_HANDOFF_VIP_FLAGS_CONTACT);
	print_bool(PRINT_JSON, "member", NULL, v->flags & XOS_HANDOFF_VIP_FLAGS_MEMBER);
	print_bool(PRINT_JSON, "reverse", NULL, v->flags & XOS_HANDOFF_VIP_FLAGS_REVERSE);
	print_text("%s%s%s", v->flags & XOS_HANDOFF_VIP_FLAGS_CONTACT ? "  contact" : "",
		   v->flags & XOS_HANDOFF_VIP_FLAGS_MEMBER ? "  member" : "",
		   v->flags & XOS_HANDOFF_VIP_FLAGS_REVERSE ? "  reverse" : "");
	print_uint(PRINT_ANY, "members", "  members %s", v->members);
	print_uint(PRINT_ANY, "clients", "  clients %s", v->clients);
	print_uint(PRINT_ANY, "gates", "  gates %s", v->gates);
	print_uint(PRINT_ANY, "bindings", "  bindings %s", v->bindings);
	print_stats(&xos_handoff_vip_stats_attrs, &v->stats);
	print_close_object();
	print_nl();
	return 0;
}

static int member_item(void *arg, const struct xos_handoff_member *m)
{
	if (!m)
		return 0;
	print_open_object(NULL);
	print_ip("vip", "vip %s", m->vip_addr, m->vip_port);
	print_uint(PRINT_ANY, "number", "  member %s", m->id);
	print_ip("care-of", "  %s", m->care_of, 0);
	print_uint(PRINT_ANY, "weight", "  weight %s", m->weight);
	print_string(PRINT_ANY, "state", "  %s", m->state < 3 ? state_names[m->state] : "?");
	print_stats(&xos_handoff_member_stats_attrs, &m->stats);
	print_close_object();
	print_nl();
	return 0;
}

static void print_settings(struct xnl_sock *s)
{
	struct xos_handoff_settings m;

	/* The module of release 0.4.0 has parameters instead. */
	if (xos_handoff_settings_get(s, &m))
		return;
	print_open_object("settings");
	print_text("settings");
	print_uint(PRINT_ANY, "clients-max", "  clients-max %s", m.clients_max);
	print_uint(PRINT_ANY, "gates-max", "  gates-max %s", m.gates_max);
	print_uint(PRINT_ANY, "bindings-max", "  bindings-max %s", m.bindings_max);
	print_break();
	print_uint(PRINT_ANY, "hold-packets-max", "  hold-packets-max %s", m.hold_packets_max);
	print_uint(PRINT_ANY, "hold-bytes-max", "  hold-bytes-max %s", m.hold_bytes_max);
	print_uint(PRINT_ANY, "hold-bytes-all-max", "  hold-bytes-all-max %s",
		   m.hold_bytes_all_max);
	print_close_object();
	print_nl();
}

static int show(struct xnl_sock *s)
{
	struct xos_handoff_stats stats;
	int err;

	print_open_object(NULL);
	print_open_array("vips");
	err = xos_handoff_vip_get_dump(s, vip_item, NULL);
	print_close_array();
	print_open_array("members");
	err = err ? err : xos_handoff_member_get_dump(s, NULL, member_item, NULL);
	print_close_array();
	err = err ? err : xos_handoff_stats_get(s, &stats);
	if (!err) {
		print_text("all");
		print_uint(PRINT_ANY, "held-packets", "  held %s packets", stats.held_packets);
		print_uint(PRINT_ANY, "held-bytes", ", %s bytes", stats.held_bytes);
		print_stats(&xos_handoff_stats_attrs, &stats);
		print_nl();
		print_settings(s);
	}
	print_close_object();
	return err ? fail(EXIT_REFUSED, "%s", xnl_error_text(s)) : EXIT_OK;
}

static int find_contact(void *arg, const struct xos_handoff_vip *v)
{
	bool *contact = arg;

	*contact = v && (*contact || v->flags & XOS_HANDOFF_VIP_FLAGS_CONTACT);
	return 0;
}

static int flush(struct xnl_sock *s, bool force)
{
	struct xos_handoff_writer claim = {}, writer;
	struct xos_handoff_vip m = {};
	bool contact = false;
	int err = xos_handoff_writer_claim(s, &claim, &writer);

	if (err == -EBUSY)
		return fail(EXIT_REFUSED, "handoffd is using the module; stop it first");
	if (err == -EPERM)
		return fail(EXIT_REFUSED, "removing the module's vips needs root");
	err = err ?: xos_handoff_vip_get_dump(s, find_contact, &contact);
	if (err)
		return fail(EXIT_REFUSED, "%s", xnl_error_text(s));
	if (contact && !force)
		return fail(EXIT_REFUSED, "this machine is still the contact node of a vip; "
					  "start handoffd and drain the machine, or add force");
	xos_handoff_vip_put_generation(&m, writer.generation);
	err = xos_handoff_vip_flush(s, &m);
	if (err == -EOPNOTSUPP)
		return fail(EXIT_REFUSED, "the loaded module is older than release 0.5.0; "
					  "rmmod removes it with its vips");
	return err ? fail(EXIT_REFUSED, "%s", xnl_error_text(s)) : EXIT_OK;
}

int vip_kernel(struct args *args)
{
	bool flushes = args_match(args, "flush");
	bool force = flushes && args_match(args, "force");
	int status = args_end(args), err;
	struct xnl_sock *s;

	if (status != EXIT_OK)
		return status;
	err = xnl_open(&xos_handoff_family, NULL, &s);
	if (err)
		return fail(EXIT_UNREACHABLE, "xos_handoff: %s",
			    err == -ENOENT ? "the module is not loaded" : strerror(-err));
	status = flushes ? flush(s, force) : show(s);
	xnl_close(s);
	return status;
}
