// SPDX-License-Identifier: GPL-2.0-or-later
/* How the ports, limits and life cycle options of a program are read and shown. */
#include "program_impl.h"

#include <ctype.h>
#include <limits.h>
#include <signal.h>
#include <stdlib.h>
#include <strings.h>

#include <common/daemon/conf/units.h>

#define MIB	 (1ULL << 20)
/* The kernel's smallest quota is 1 ms in 100 ms. */
#define CPUS_MIN 0.01
#define CPUS_MAX 8192
#define DAY_S	 86400

static int take_ports(struct args *args, const struct word *w, void *member)
{
	const char *text = args_next(args);
	char *rest = scratch_text(bytes_str(text ?: ""));
	struct port_list *list = member;

	*list = (struct port_list){ .given = true };
	if (text && (!*text || !strcmp(text, "off")))
		return EXIT_OK;
	for (char *word; (word = strsep(&rest, ",")); list->n++) {
		struct args one = { 1, &word };
		unsigned long port;

		if (list->n == WIRE_PROG_PORTS_MAX)
			return fail(EXIT_SYNTAX, "%s: a program has at most %d ports", w->name,
				    WIRE_PROG_PORTS_MAX);
		if (w->offset == offsetof(struct definition, listens) && !strcmp(word, "off"))
			continue;
		if (strchr(word, ':'))
			return fail(
				EXIT_SYNTAX,
				"%s: a number is expected; 'port' is the program's, and 'listen' the machines'",
				w->name);
		if (args_positive(&one, w->name, UINT16_MAX, &port))
			return EXIT_SYNTAX;
		list->v[list->n] = (uint16_t)port;
	}
	return EXIT_OK;
}

static void show_ports(const void *member, const struct word *w, struct fields *out)
{
	const struct definition *d = word_target(w, (void *)member);
	struct wire_prog_port ports[WIRE_PROG_PORTS_MAX];

	for (uint32_t i = 0, n = spec_ports(&d->spec, ports); i < n; i++) {
		uint16_t port = member == &d->ports ? ports[i].port : ports[i].listen;

		fields_add(out, scratch_printf("%s%s", w->name, n > 1 ? FIELD_LIST : ""),
			   port ? scratch_printf("%u", port) : "off");
	}
}

/* A port stays published as it was. So does a program's only port if it gets another number. */
static uint16_t kept_listen(const struct wire_prog_port *old, uint32_t old_n, uint16_t port,
			    uint32_t n)
{
	for (uint32_t i = 0; i < old_n; i++) {
		if (old[i].port == port || (old_n == 1 && n == 1))
			return old[i].listen;
	}
	return 0;
}

int ports_merge(struct definition *d)
{
	struct wire_prog_port old[WIRE_PROG_PORTS_MAX], *v = d->merged;
	uint32_t old_n = spec_ports(&d->spec, old), n = d->ports.given ? d->ports.n : old_n;

	if (d->listens.n && d->listens.n != n)
		return fail(
			EXIT_SYNTAX,
			"listen: one number or 'off' is expected for each value of 'port', which has %u",
			n);
	memset(d->merged, 0, sizeof(d->merged));
	for (uint32_t i = 0; i < n; i++) {
		v[i].port = d->ports.given ? d->ports.v[i] : old[i].port;
		if (d->listens.given)
			v[i].listen = d->listens.v[i];
		else
			v[i].listen = kept_listen(old, old_n, v[i].port, n);
		for (uint32_t j = 0; j < i; j++) {
			if (v[j].port == v[i].port)
				return fail(EXIT_SYNTAX, "port: %u is given twice", v[i].port);
			if (v[i].listen && v[j].listen == v[i].listen)
				return fail(EXIT_SYNTAX, "listen: %u is given twice", v[i].listen);
		}
	}
	d->spec.port = v->port;
	d->spec.listen = v->listen;
	d->spec.more_ports = (struct wire_prog_port_list){ .v = v + 1, .n = n ? n - 1 : 0 };
	return EXIT_OK;
}

static int take_local_ports(struct args *args, const struct word *w, void *member)
{
	const char *text = args_next(args), *ports = "";
	char *rest = scratch_text(bytes_str(text ?: ""));

	if (text && (!*text || !strcmp(text, "off")))
		rest = NULL;
	if (text && !strcmp(text, SPEC_ALL_LOCAL_PORTS)) {
		ports = SPEC_ALL_LOCAL_PORTS;
		rest = NULL;
	}
	for (char *word; (word = strsep(&rest, ","));) {
		unsigned long port;

		if (args_positive(&(struct args){ 1, &word }, w->name, UINT16_MAX, &port))
			return EXIT_SYNTAX;
		ports = scratch_printf("%s%s%lu", ports, *ports ? "," : "", port);
		if (strlen(ports) > WIRE_PROG_TEXT_MAX)
			return fail(EXIT_SYNTAX, "%s: the list exceeds %d bytes; give 'all'",
				    w->name, WIRE_PROG_TEXT_MAX);
	}
	*(struct bytes *)member = bytes_str(ports);
	return EXIT_OK;
}

static int take_client(struct args *args, const struct word *w, void *member)
{
	bool client = args_match(args, "client");

	if (!client && !args_match(args, "local"))
		return fail(EXIT_SYNTAX, "source: client or local is expected");
	*(uint32_t *)member = client ? WIRE_PROG_SOURCE_CLIENT : WIRE_PROG_SOURCE_LOCAL;
	return EXIT_OK;
}

static void show_client(const void *member, const struct word *w, struct fields *out)
{
	fields_add(out, w->name,
		   *(const uint32_t *)member == WIRE_PROG_SOURCE_LOCAL ? "local" : "client");
}

static int take_hostname(struct args *args, const struct word *w, void *member)
{
	const char *name = args_next(args) ?: "";
	bool valid = isalnum((unsigned char)*name) && strlen(name) <= HOST_NAME_MAX;

	for (const char *c = name; *c; c++)
		valid &= isalnum((unsigned char)*c) || strchr("-._", *c);
	*(struct bytes *)member = bytes_str(name);
	return valid ? EXIT_OK :
		       fail(EXIT_SYNTAX,
			    "hostname: up to %d letters, digits, '-' and '.' are expected",
			    HOST_NAME_MAX);
}

static int take_memory(struct args *args, const struct word *w, void *member)
{
	const struct config_option option = {
		.name = w->name, .type = CONFIG_BYTES, .min = 4 * MIB, .max = 1ULL << 50
	};
	char reason[CONFIG_REASON_MAX];
	uint64_t bytes = 0;

	if (!args_match(args, "off") &&
	    conf_number_parse(&option, args_next(args) ?: "", &bytes, reason))
		return fail(EXIT_SYNTAX, "memory: at least 4M is expected, such as 512M or 2G");
	*(uint64_t *)member = (bytes + MIB - 1) / MIB * MIB;
	return EXIT_OK;
}

void show_mebibytes(const void *member, const struct word *w, struct fields *out)
{
	unsigned long long mib = *(const uint64_t *)member / MIB;

	if (mib)
		fields_add(out, w->name,
			   mib % 1024 ? scratch_printf("%lluM", mib) :
					scratch_printf("%lluG", mib / 1024));
}

static int take_cpu(struct args *args, const struct word *w, void *member)
{
	const char *text = args_next(args) ?: "";
	char *end;
	double cpus = strtod(text, &end);

	if (strcmp(text, "off") != 0 && (*end || !(cpus >= CPUS_MIN && cpus <= CPUS_MAX)))
		return fail(EXIT_SYNTAX, "cpu: %g to %d CPUs are expected, such as 0.5 or 2",
			    CPUS_MIN, CPUS_MAX);
	*(uint32_t *)member = (uint32_t)(cpus * 2000 + 1) / 2;
	return EXIT_OK;
}

static void show_cpu(const void *member, const struct word *w, struct fields *out)
{
	if (*(const uint32_t *)member)
		fields_add(out, w->name,
			   scratch_printf("%.7g", *(const uint32_t *)member / 1000.0));
}

static int take_seconds(struct args *args, const struct word *w, void *member)
{
	const struct config_option option = {
		.name = w->name, .type = CONFIG_SECONDS, .min = 1, .max = DAY_S
	};
	char reason[CONFIG_REASON_MAX];
	uint64_t seconds;

	if (conf_number_parse(&option, args_next(args) ?: "", &seconds, reason))
		return fail(EXIT_SYNTAX, "%s: 1s to 1d is expected, such as 30s or 5min", w->name);
	*(uint32_t *)member = (uint32_t)seconds;
	return EXIT_OK;
}

static void show_seconds(const void *member, const struct word *w, struct fields *out)
{
	if (*(const uint32_t *)member)
		fields_add(out, w->name, scratch_printf("%us", *(const uint32_t *)member));
}

static const char *signal_name(int signo)
{
	return sigabbrev_np(signo) ?: scratch_printf("%d", signo);
}

static int take_signal(struct args *args, const struct word *w, void *member)
{
	const char *text = args_next(args) ?: "";

	text += strncasecmp(text, "SIG", 3) ? 0 : 3;
	for (int signo = 1; signo < NSIG; signo++) {
		*(uint32_t *)member = (uint32_t)signo;
		if (!strcasecmp(text, signal_name(signo)) ||
		    !strcmp(text, scratch_printf("%d", signo)))
			return EXIT_OK;
	}
	return fail(EXIT_SYNTAX, "%s: a signal is expected, such as TERM, INT or QUIT", w->name);
}

static void show_signal(const void *member, const struct word *w, struct fields *out)
{
	if (*(const uint32_t *)member)
		fields_add(out, w->name, signal_name((int)*(const uint32_t *)member));
}

const struct word_type ports_type = { .take = take_ports, .show = show_ports };
const struct word_type local_ports_type = { .take = take_local_ports, .show = word_show_text };
const struct word_type client_type = { .take = take_client, .show = show_client };
const struct word_type hostname_type = { .take = take_hostname, .show = word_show_text };
const struct word_type memory_type = { .take = take_memory, .show = show_mebibytes };
const struct word_type cpu_type = { .take = take_cpu, .show = show_cpu };
const struct word_type seconds_type = { .take = take_seconds, .show = show_seconds };
const struct word_type signal_type = { .take = take_signal, .show = show_signal };
