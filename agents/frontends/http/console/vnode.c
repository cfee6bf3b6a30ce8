// SPDX-License-Identifier: GPL-2.0-or-later
/* The pages of a virtual node and of its output. A program's environment is never shown. */
#include "console.h"

#include <inttypes.h>

#include <dserver/grid/entry.h>
#include <grid/desired/machines.h>
#include <vnode/container/vnode.h>

#include "inspect.h"

static void put_group(FILE *f, const struct status_view *v, const struct wire_vctl_item *m)
{
	uint32_t up = m->has_responding ? m->responding : m->voters;
	char name[PLACE_TEXT_MAX];

	html_fact(f, "State", m->has_outage ? "wide bad" : "", "%.*s",
		  BYTES_ARG(m->has_outage ? m->outage : m->host));
	html_fact(f, "Leader", m->has_leader_addr ? "" : "bad", "%s",
		  m->has_leader_addr ? desired_machine_at(v->desired, &m->leader_addr, name) :
				       "none");
	html_fact(f, "Replicas that vote", up < m->replicas ? "warn" : "", "%u of %u", up,
		  m->replicas);
	if (m->leader)
		html_fact(f, "Restarts on the leader", "", "%" PRIu64, m->restarts - !!m->restarts);
	if (bytes_eq(m->service, bytes_str(VNODE_PROGRAM_FILE)))
		return;
	html_fact(f, "Policy", "", "%s", wire_vn_policy_name(m->policy) ?: "");
	html_fact(f, "Scheduler", "", "%.*s", BYTES_ARG(m->scheduler));
	html_fact(f, "Requests", "", "%" PRIu64, m->requests + m->reads);
	html_fact(f, "Service", "wide", "%.*s", BYTES_ARG(m->service));
	if (v->admin)
		html_fact(f, "Last failure", "wide warn", "%.*s", BYTES_ARG(m->failure));
}

static void put_program(FILE *f, const struct status_view *v, const struct wire_prog_status *s)
{
	char vip[XOS_ADDR_STR_MAX];
	struct wire_prog_spec spec;

	if (wire_prog_spec_decode(s->spec, &spec))
		return;
	html_facts_begin(f, "program", "Program");
	html_fact(f, "State", s->state == WIRE_PROG_STATE_RUNNING ? "good" : "warn", "%s for %s",
		  wire_prog_state_name(s->state) ?: "unknown",
		  html_duration(s->state_ms / 1000).text);
	if (spec.listen)
		html_fact(f, "Port for clients", "", "%u (%s)", spec.listen,
			  spec.http ? "HTTP" : "TCP");
	else
		html_fact(f, "Port for clients", "", "none on the machines");
	html_fact(f, "Port of the program", "", "%u", spec.port);
	if (spec.has_vip)
		html_link_fact(f, "Vip", LINK_TO_VIP, bytes_str(vip_entry_name(&spec.vip, vip)));
	html_fact(f, "Volume", "", "%s", html_size(s->size).text);
	if (s->has_available)
		html_fact(f, "Volume free", "", "%s", html_size(s->available).text);
	html_fact(f, "Directory", "", "%.*s", BYTES_ARG(spec.data));
	html_fact(f, "User", "", "%.*s", BYTES_ARG(spec.user));
	html_fact(f, "Failures in a row", s->failures ? "warn" : "", "%u", s->failures);
	if (v->admin) {
		fputs("<div><dt>Output</dt><dd>", f);
		html_link(f, LINK_TO_LOGS, bytes_str(v->name), "", "Logs");
		fputs("</dd></div><div><dt>Command</dt><dd class=\"wide\"><code>", f);
		console_text(f, spec.command);
		fputs("</code></dd></div>", f);
	} else {
		html_fact(f, "Command and logs", "dim", "for administrators");
	}
	html_facts_end(f);
}

void console_vnode(FILE *f, const struct status_view *v)
{
	const struct inspection *x = v->inspection;
	struct vnode_spec spec;

	html_facts_begin(f, "facts", "Group");
	if (vnode_spec_find(v->desired, v->name, &spec))
		html_fact(f, "Replicas wanted", "", "%u", spec.replicas);
	if (x->has_item)
		put_group(f, v, &x->item);
	html_fact(f, "Placed where", "wide", "%s", spec.where);
	html_fact(f, "Details are missing", "wide warn", "%s", x->error);
	html_facts_end(f);
	if (x->has_status)
		put_program(f, v, &x->status);
	console_instances(f, v, LINK_TO_VNODE);
	console_events(f, v);
}

void console_logs(FILE *f, const struct status_view *v)
{
	const struct inspection *x = v->inspection;

	fputs("<section id=\"logs\"><h2>Latest output of ", f);
	html_link(f, LINK_TO_VNODE, bytes_str(v->name), "", NULL);
	fputs("</h2>", f);
	if (*x->error || !x->log_len)
		html_element(f, "p", "dim", "%s", *x->error ? x->error : "There is none.");
	fputs("<div class=\"tail\"><pre>", f);
	html_output(f, bytes_of(x->log, x->log_len));
	fputs("</pre></div></section>\n", f);
}
