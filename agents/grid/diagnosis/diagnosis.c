// SPDX-License-Identifier: GPL-2.0-or-later
#include "diagnosis.h"

#include <stdio.h>
#include <stdlib.h>

#include <common/daemon/health.h>

/*
 * What a cause and its consequence must have in common. A problem concerns the machine that it
 * names, or else the one that reports it. node_down concerns all absent members.
 */
enum link {
	/* The machine, if the consequence names one. */
	LINK_GRID,
	/* Nothing, but enough members are absent to leave keys without a majority. */
	LINK_MAJORITY,
	LINK_MACHINE,
	/* The machine that reports both, and the cause is critical. */
	LINK_CRITICAL,
	/* The machine, which the consequence must name. */
	LINK_NAMED,
	/* The machine, and the cause names the agent that reports the consequence. */
	LINK_AGENT,
	/* The virtual node whose name begins the text of the cause, and no other one. */
	LINK_VNODE,
};

#define SERVICES "vnode_degraded vnode_failing"
#define PLANNERS "vnode_placement vip_degraded vip_down"
#define REQUESTS "keys_failing writes_failing topics_failing selection_failing directory_failing"

/*
 * The first rule that applies wins. @advice: that of the consequence is still needed.
 * ports, versions, tolerance, disks and certificates are checks of "xosctl doctor".
 */
static const struct rule {
	const char *causes;
	const char *consequences;
	enum link link;
	bool advice;
} rules[] = {
	{ "certificate second_grid",
	  "node_down under_replicated requests_failing replica_fenced cannot_join", LINK_CRITICAL,
	  false },
	{ "node_down", "requests_failing " REQUESTS, LINK_MAJORITY, false },
	{ "requests_failing", REQUESTS, LINK_MACHINE, false },
	{ "disk_full disk_stalled", "writes_failing", LINK_GRID, false },
	{ "node_down", "under_replicated tolerance", LINK_GRID, false },
	{ "node_down", "writes_failing collection_waits issuers deployment_failing", LINK_GRID,
	  true },
	{ "node_down", SERVICES " versions", LINK_MACHINE, false },
	{ "node_down", PLANNERS " ports", LINK_MACHINE, true },
	{ "node_down", "replica_fenced", LINK_GRID, true },
	{ "disk_full disk_stalled replica_damaged replica_behind", "under_replicated", LINK_NAMED,
	  false },
	{ "under_replicated", "tolerance", LINK_GRID, false },
	{ "agent_failing", SERVICES " not_running not_responding", LINK_AGENT, false },
	{ "agent_failing", PLANNERS, LINK_AGENT, true },
	{ "vnode_storage", SERVICES, LINK_MACHINE, false },
	{ "vnode_program vnode_replica", SERVICES, LINK_VNODE, true },
	{ "disk_full", "disks desired_state", LINK_MACHINE, false },
	{ "clock", "peer_clock", LINK_MACHINE, true },
	{ "certificate issuer_certificate", "certificates", LINK_MACHINE, false },
};

static bool is_separator(uint8_t c)
{
	return strchr(" ,;:()'\"", c);
}

bool text_mentions(struct bytes text, struct bytes name)
{
	for (size_t at = 0, end = name.len; name.len && end <= text.len; at++, end++) {
		if (text.data[at] == name.data[0] && !memcmp(text.data + at, name.data, name.len) &&
		    (!at || is_separator(text.data[at - 1])) &&
		    (end == text.len || is_separator(text.data[end])))
			return true;
	}
	return false;
}

bool problem_is_outage(const struct problem *p)
{
	return problem_is_failure(p) || text_mentions(bytes_str("cannot_join vip_down"), p->name);
}

const char *problem_severity(const struct problem *p)
{
	return problem_label(&(struct problem){ .critical = problem_is_outage(p) });
}

/* The NAME of the first "machine NAME (ADDRESS)". */
static struct bytes named_machine(const char *text)
{
	while ((text = strstr(text, "machine "))) {
		size_t len;

		text += strlen("machine ");
		len = strcspn(text, " ");
		if (text[len] && text[len + 1] == '(')
			return bytes_of(text, len);
	}
	return bytes_str("");
}

static struct bytes copy(char **to, struct bytes text)
{
	struct bytes result = bytes_of(*to, text.len);

	if (text.len)
		memcpy(*to, text.data, text.len);
	*to += text.len + 1;
	return result;
}

static struct finding *finding_new(const char *machine, const struct problem *p)
{
	size_t size = strlen(machine) + p->agent.len + p->name.len + p->text.len + 4;
	struct finding *f = calloc(1, sizeof(*f) + size);
	char *to;

	if (!f)
		return NULL;
	to = f->strings;
	f->shown = f->problem.text = copy(&to, p->text);
	f->problem.agent = copy(&to, p->agent);
	f->problem.name = copy(&to, p->name);
	f->problem.critical = p->critical;
	f->machine = copy(&to, bytes_str(machine));
	f->named = named_machine(f->strings);
	f->failure = problem_is_outage(p);
	return f;
}

void diagnosis_add_member(struct diagnosis *d, const char *machine, uint8_t class, bool absent)
{
	struct finding *f = absent ? finding_new(machine, &(struct problem){ 0 }) : NULL;

	if (class >= d->classes)
		d->classes = class + 1U;
	if (!f)
		return;
	d->absent_classes |= 1U << class % 32;
	f->next = d->absent;
	d->absent = f;
}

void diagnosis_add(struct diagnosis *d, const char *machine, const struct problem *p, int tag)
{
	struct finding *f;

	if (d->classes && bytes_eq(p->name, bytes_str("peer_failure")))
		return;
	f = finding_new(machine, p);
	if (!f) {
		d->dropped++;
		return;
	}
	f->tag = tag;
	*(d->last ? &d->last->next : &d->first) = f;
	d->last = f;
	d->n++;
}

static bool is_one_of(const struct finding *f, const char *names)
{
	return text_mentions(bytes_str(names), f->problem.name);
}

static struct bytes text_until(const struct finding *f, const char *ends)
{
	return bytes_of(f->strings, strcspn(f->strings, ends));
}

/* The NAMES of "virtual node[s] NAMES lack[s] a replica:" and "... NAMES fail:", or nothing. */
static struct bytes named_vnodes(struct bytes whole)
{
	const char *text = (const char *)whole.data, *start = strstr(text, "virtual node");
	const char *end = strstr(text, " lacks a replica:") ?: strstr(text, " lack a replica:");

	end = end ?: strstr(text, " fail:");
	start = start ? strchr(start + strlen("virtual node"), ' ') : NULL;
	if (!start || !end || end <= start)
		return bytes_str("");
	return bytes_of(start + 1, (size_t)(end - start - 1));
}

/* What follows the subject of the text, from its first colon on. */
static struct bytes shown_reason(const struct finding *f)
{
	const uint8_t *colon = memchr(f->shown.data, ':', f->shown.len);

	return colon ? bytes_of(colon, f->shown.len - (size_t)(colon - f->shown.data)) : f->shown;
}

static bool same_machine(const struct diagnosis *d, const struct finding *cause,
			 const struct finding *f)
{
	struct bytes machine = f->named.len ? f->named : f->machine;

	if (!is_one_of(cause, "node_down"))
		return bytes_eq(cause->machine, machine);
	for (const struct finding *m = d->absent; m; m = m->next) {
		if (machine.len && bytes_eq(m->machine, machine))
			return true;
	}
	return false;
}

static bool is_linked(const struct diagnosis *d, enum link link, const struct finding *cause,
		      const struct finding *f)
{
	switch (link) {
	case LINK_GRID:
		return !f->named.len || same_machine(d, cause, f);
	case LINK_MAJORITY:
		return d->classes && 2U * __builtin_popcount(d->absent_classes) >= d->classes;
	case LINK_MACHINE:
		return same_machine(d, cause, f);
	case LINK_CRITICAL:
		return cause->problem.critical && bytes_eq(cause->machine, f->machine);
	case LINK_NAMED:
		return f->named.len && same_machine(d, cause, f);
	case LINK_AGENT:
		return same_machine(d, cause, f) &&
		       text_mentions(cause->problem.text, f->problem.agent);
	case LINK_VNODE:
		return !f->named.len &&
		       bytes_eq(named_vnodes(f->problem.text), text_until(cause, ": "));
	}
	return false;
}

static void find_cause(const struct diagnosis *d, struct finding *f)
{
	for (const struct rule *r = rules; r < rules + sizeof(rules) / sizeof(*rules); r++) {
		if (!is_one_of(f, r->consequences))
			continue;
		for (struct finding *cause = d->first; cause; cause = cause->next) {
			if (!is_one_of(cause, r->causes) || !is_linked(d, r->link, cause, f))
				continue;
			f->cause = cause;
			f->shown = r->advice ? f->problem.text : problem_facts(&f->problem);
			return;
		}
	}
}

static bool repeats(const struct finding *a, const struct finding *b)
{
	if (a->cause != b->cause || a->problem.critical != b->problem.critical ||
	    !bytes_eq(a->problem.name, b->problem.name) ||
	    !bytes_eq(a->problem.agent, b->problem.agent))
		return false;
	/* Each machine names only the virtual nodes of which it has a replica. */
	if (is_one_of(a, SERVICES) && named_vnodes(a->shown).len && named_vnodes(b->shown).len)
		return bytes_eq(shown_reason(a), shown_reason(b));
	/* Each machine describes a disagreement from its own side. */
	return bytes_eq(a->shown, b->shown) || (is_one_of(a, "setting_differs") &&
						bytes_eq(text_until(a, ":"), text_until(b, ":")));
}

/* Add the virtual nodes of @f to the text of its original. Return: false if they do not fit. */
static bool merge_vnodes(struct finding *original, const struct finding *f)
{
	struct bytes have = named_vnodes(original->shown), more = named_vnodes(f->shown);
	struct bytes reason = shown_reason(original);
	char names[HEALTH_TEXT_MAX], list[HEALTH_TEXT_MAX], *rest = list, *text;
	bool failing = is_one_of(f, "vnode_failing");

	if (bytes_eq(have, more))
		return true;
	/* The whole text must fit, or its reason would be cut off. */
	if (original->shown.len + strlen("s, ") + more.len >= sizeof(names))
		return false;
	snprintf(names, sizeof(names), "%.*s", (int)have.len, have.data);
	snprintf(list, sizeof(list), "%.*s", (int)more.len, more.data);
	for (char *name; (name = strsep(&rest, ","));)
		health_list_add(names, sizeof(names), name + strspn(name, " "));
	if (strlen(names) == have.len)
		return true;
	if (asprintf(&text, "%svirtual nodes %s %s%.*s", failing ? "calls of " : "", names,
		     failing ? "fail" : "lack a replica", (int)reason.len, reason.data) < 0)
		return false;
	free(original->merged);
	original->merged = text;
	original->shown = bytes_str(text);
	return true;
}

static void find_original(const struct diagnosis *d, struct finding *f)
{
	for (struct finding *other = d->first; other != f && !f->original; other = other->next) {
		if (!other->original && repeats(other, f) &&
		    (!is_one_of(f, SERVICES) || merge_vnodes(other, f)))
			f->original = other;
	}
}

void diagnosis_finish(struct diagnosis *d)
{
	for (struct finding *f = d->first; f; f = f->next) {
		find_cause(d, f);
		if (!f->cause)
			find_original(d, f);
	}
	for (struct finding *f = d->first; f; f = f->next) {
		if (!f->cause)
			continue;
		/* The rules have no cycle. */
		while (f->cause->cause || f->cause->original)
			f->cause = f->cause->cause ?: f->cause->original;
		f->cause->failure |= f->failure;
		find_original(d, f);
	}
}

const char *finding_reporters(const struct finding *f, char out[DIAGNOSIS_WHO_SIZE])
{
	int len = snprintf(out, DIAGNOSIS_WHO_SIZE, "%.15s on %.63s", f->problem.agent.data,
			   f->machine.data);
	uint32_t n = 1;

	for (const struct finding *other = f->next; other; other = other->next) {
		if (other->original == f && ++n <= DIAGNOSIS_NAMED_MAX)
			len += snprintf(out + len, DIAGNOSIS_WHO_SIZE - len, ", %.63s",
					other->machine.data);
	}
	if (n > DIAGNOSIS_NAMED_MAX)
		snprintf(out + len, DIAGNOSIS_WHO_SIZE - len, " and %u more",
			 n - DIAGNOSIS_NAMED_MAX);
	return out;
}

static void free_list(struct finding *f)
{
	for (struct finding *next; f; f = next) {
		next = f->next;
		free(f->merged);
		free(f);
	}
}

void diagnosis_free(struct diagnosis *d)
{
	free_list(d->first);
	free_list(d->absent);
	*d = (struct diagnosis){ 0 };
}
