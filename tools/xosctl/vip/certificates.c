// SPDX-License-Identifier: GPL-2.0-or-later
/* Shows certificates, requests orders, and runs an order under its lease. */
#include "certificates.h"

#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include <common/daemon/conf/names.h>
#include <common/env/level.h>
#include <common/secure/file.h>
#include <common/secure/pki/lifetime.h>

#include "agent.h"
#include "desired.h"
#include "machine_names.h"
#include "progress.h"
#include "scratch.h"
#include "site.h"

/* Time for a member to begin a requested order. */
#define BEGIN_S 60
/* Orders on this machine wait for a survey of the renewal windows, so it ends after this time. */
#define SURVEY_MAX_S 300

/* The lease of this process's order. @version is that of its record, or 0 once it is taken over. */
static struct {
	const char *name;
	struct wire_acme_record *record;
	uint64_t version;
	bool lost;
} lease;

static uint64_t now_s(void)
{
	return (uint64_t)time(NULL);
}

static void print_time(const char *key, const char *label, uint64_t at_s)
{
	char date[LIFETIME_DATE_MAX];

	print_uint(PRINT_JSON, key, NULL, at_s);
	print_text("  %s %s", label, lifetime_date((int64_t)at_s, date));
}

static void print_certificate(const struct desired_state *s, const struct certificate *c)
{
	const char *fault = certificate_fault(c, now_s());
	const char *state = fault		   ? "invalid" :
			    now_s() < c->expires_s ? "expiring" :
			    c->expires_s	   ? "expired" :
						     "missing";
	bool valid = !fault && now_s() < c->warn_s;
	struct wire_acme_record r;

	print_open_object("certificate");
	print_color_string(PRINT_ANY, valid ? COLOR_GOOD : COLOR_BAD, "state", "  certificate %s",
			   valid ? "valid" : state);
	if (fault)
		print_string(PRINT_ANY, "reason", " (%s)", fault);
	if (c->expires_s)
		print_time("expires", "expires", c->expires_s);
	if (c->acme && acme_record(s, c->name, &r)) {
		if (acme_leased(&r, now_s()))
			print_string(PRINT_ANY, "ordering", "  ordering on %s",
				     scratch_text(r.machine));
		else
			print_time("next-order", "next order", acme_due(s, &r, now_s()) ?: now_s());
		print_uint(PRINT_JSON, "attempts", NULL, r.attempts);
		if (r.error.len)
			print_string(PRINT_ANY, "error", "  failed %s", scratch_text(r.error));
	}
	print_close_object();
}

void certificate_print_site(const struct desired_state *s, const struct site *site)
{
	struct certificate c;

	if (certificate_of_site(s, site, NULL, &c))
		print_certificate(s, &c);
}

void certificate_print_port(const struct desired_state *s, struct xos_addr vip, uint16_t port)
{
	struct certificate c = { .expires_s = 0 };
	const struct desired_entry *e;

	vip.port = port;
	e = desired_find(s, VIP_SECRET_KIND, xos_addr_format(&vip, c.name));
	if (!e)
		return;
	certificate_parse(&c, e->value);
	print_certificate(s, &c);
}

/*
 * Replace the record of @*version, together with the certificate if @chain is not empty. Sets
 * @*version to the new one, or to 0 if another process has changed the record. Retries until @until_s.
 */
static int store(const char *name, const struct wire_acme_record *r, struct bytes chain,
		 uint64_t *version, uint64_t until_s)
{
	struct desired_change v[] = { { .kind = ACME_KIND,
					.name = name,
					.touch = true,
					.conditional = true,
					.expected = *version },
				      { .kind = SITE_ACME_KIND, .name = name, .value = chain } };
	struct buf b = scratch_buf(WIRE_ACME_RECORD_SIZE_MAX);
	bool unknown = false;

	if (wire_acme_record_encode(r, &b))
		return fail(EXIT_REFUSED, "cannot encode the order of %s", name);
	v->value = buf_bytes(&b);
	for (; now_s() < until_s; sleep(1)) {
		bool conflict = false, changed;
		int status = desired_try_write(v, chain.len ? 2 : 1, version, &conflict, NULL);
		struct desired_state *s = NULL;
		const struct desired_entry *e;

		if (status == EXIT_OK && !conflict)
			return status;
		unknown |= !conflict;
		agent_disconnect_all();
		e = desired_read_fresh(&s) ? NULL : desired_find(s, ACME_KIND, name);
		changed = e && e->version != v->expected;
		*version = changed && unknown && bytes_eq(e->value, v->value) ? e->version : 0;
		free(s);
		if (changed)
			return EXIT_OK;
	}
	return fail(EXIT_TIMEOUT, "cannot store the order of %s; see \"xosctl status\"", name);
}

/* The grid has one account key. The first machine to store one wins. */
static int create_account_key(void)
{
	struct desired_change c = { .kind = ACME_ACCOUNT_KIND, .name = "key", .conditional = true };
	bool conflict = false;

	c.value = uacme_new_key();
	return c.value.len ? desired_try_write(&c, 1, NULL, &conflict, NULL) : EXIT_REFUSED;
}

/* Renew the lease when that is due. Other machines' clocks may end it ACME_SKEW_S early or late. */
static bool lease_held(void)
{
	uint64_t renewed_s = lease.record->attempted;

	if (!lease.lost && now_s() >= renewed_s + ACME_EXTEND_S) {
		acme_extend(lease.record, now_s());
		lease.lost = store(lease.name, lease.record, bytes_str(""), &lease.version,
				   renewed_s + ACME_LEASE_S - 2ULL * ACME_SKEW_S) ||
			     !lease.version;
	}
	return !lease.lost;
}

static int order(const struct wire_acme_job *job, const struct desired_state *s,
		 struct wire_acme_record *r, uint64_t version)
{
	struct buf chain = scratch_buf(DESIRED_VALUE_MAX);
	const char *name = scratch_text(job->name), *why;
	struct certificate c = { .expires_s = 0 };
	int status = EXIT_OK;
	uint64_t ended_s;

	lease = (typeof(lease)){ name, r, version, false };
	why = uacme_order(job, s, lease_held, &chain);
	version = lease.version;
	ended_s = now_s();
	certificate_parse(&c, buf_bytes(&chain));
	if (!why && c.expires_s <= ended_s)
		why = "the new certificate has expired already; check the clock";
	if (!why) {
		acme_succeed(s, r, c.expires_s, ended_s);
	} else if (uacme_stopped()) {
		why = "it was stopped, and is repeated";
		acme_release(r);
	} else {
		acme_fail(r, scratch_printf("on %s: %s", scratch_text(r->machine), why));
	}
	if (version)
		status = store(name, r, why ? bytes_str("") : buf_bytes(&chain), &version,
			       ended_s + ACME_LEASE_S);
	if (why || (status == EXIT_OK && !version))
		return fail(EXIT_REFUSED, "cannot obtain a certificate for %s: %s", name,
			    why ?: "another machine has taken over the order");
	if (status == EXIT_OK)
		print_text("Obtained a certificate for %s.\n", name);
	return status;
}

static void survey_site(const struct wire_acme_job *job, const struct desired_state *s,
			const struct site *site, const char *machine)
{
	const struct desired_entry *chain = desired_find(s, SITE_ACME_KIND, site->name);
	struct wire_acme_record r;
	uint64_t version = acme_record(s, site->name, &r), start_s, end_s;
	bool ours = false;

	for (uint32_t i = 0; site->acme && chain && i < site->vips_n; i++)
		ours |= acme_surveyed_on(s, &r, &site->vips[i], machine);
	if (ours && uacme_window(job->directory, site->name, chain->value, &start_s, &end_s) &&
	    acme_advise(&r, site->name, start_s, end_s))
		store(site->name, &r, bytes_str(""), &version, now_s() + ACME_SKEW_S);
}

/* Each survey begins at another site, so that a slow authority is queried for all in the end. */
static int survey(const struct wire_acme_job *job, const struct desired_state *s)
{
	const struct sites *all = scratch_adopt(sites_read(s));
	const char *machine = scratch_printf("%s", desired_local_machine());
	uint64_t begun_s = now_s(), first = (uint64_t)getpid();

	uacme_catch_stop();
	if (job->settings != acme_settings(s) || !uacme_has_windows())
		return EXIT_OK;
	for (uint32_t i = 0; i < all->n && !uacme_stopped() && now_s() < begun_s + SURVEY_MAX_S;
	     i++)
		survey_site(job, s, &all->v[(first + i) % all->n], machine);
	return EXIT_OK;
}

/* A job that is out of date is no error: xosd starts another for as long as an order is due. */
int certificate_run_job(struct bytes encoded)
{
	const struct desired_state *s;
	struct wire_acme_record r;
	struct wire_acme_job job;
	struct site site;
	uint64_t version, begun_s;
	int status;

	if (wire_acme_job_decode(encoded, &job))
		return fail(EXIT_REFUSED, "cannot decode the order of a certificate");
	status = desired_read_latest(&s);
	if (status != EXIT_OK)
		return status;
	if (job.survey)
		return survey(&job, s);
	begun_s = now_s();
	version = acme_record(s, scratch_text(job.name), &r);
	if (version != job.version || job.settings != acme_settings(s) ||
	    acme_due(s, &r, begun_s) > begun_s || !site_find(s, scratch_text(job.name), &site) ||
	    !site.acme)
		return EXIT_OK;
	if (!desired_next(s, ACME_ACCOUNT_KIND, NULL))
		return create_account_key();
	uacme_catch_stop();
	acme_begin(s, &r, scratch_printf("%s", desired_local_machine()), begun_s);
	status = store(scratch_text(job.name), &r, bytes_str(""), &version, begun_s + ACME_SKEW_S);
	return status || !version ? status : order(&job, s, &r, version);
}

/* Until the agents are restarted after an upgrade, frontd of 0.4.0 runs this for a file of its xosd. */
static int renew_due(void)
{
	char path[SECURE_PATH_MAX], reason[SECURE_REASON_MAX];
	struct secure_blob file;
	struct client *xosd;
	int status = agent_open(AGENT_XOSD, &xosd);

	if (status != EXIT_OK || agent_level(AGENT_XOSD) >= FEATURE_LEVEL_0_5)
		return status;
	if (secure_file_read(secure_path(path, xosctl.run_dir, "acme-job"), true, &file, reason))
		return fail(EXIT_REFUSED, "no order is due for this user: %s", reason);
	return certificate_run_job(bytes_of(scratch_adopt(file.data), file.len));
}

static int await_order(const struct site *site)
{
	const char *name = site->name;

	for (uint64_t until_s = now_s() + BEGIN_S; now_s() < until_s; sleep(1)) {
		const struct desired_state *s = desired_peek(true);
		struct wire_acme_record r;

		if (!s || !acme_record(s, name, &r))
			continue;
		if (acme_leased(&r, now_s()))
			until_s = now_s() + BEGIN_S;
		progress_show("waiting for the certificate of %s", name);
		if (r.requested || acme_leased(&r, now_s()) || (r.running && r.attempts))
			continue;
		progress_clear();
		if (r.error.len)
			return fail(EXIT_REFUSED, "the order failed %s", scratch_text(r.error));
		print_open_object(NULL);
		print_string(PRINT_ANY, "site", "site %s", name);
		certificate_print_site(s, site);
		print_close_object();
		print_nl();
		return EXIT_OK;
	}
	progress_clear();
	return fail(
		EXIT_TIMEOUT,
		"the request is stored, but no member has run the order yet; check \"xosctl vip show\" and the logs of xosd");
}

static int request_order(const struct desired_state *s, const char *name, bool force)
{
	struct wire_acme_record r;
	uint64_t version = acme_record(s, name, &r), now = now_s();
	uint64_t due_s = force ? 0 : acme_request_due(s, &r, now);

	if (acme_leased(&r, now))
		return EXIT_OK;
	r.requested = true;
	if (due_s <= now)
		return store(name, &r, bytes_str(""), &version, now + BEGIN_S);
	if (r.attempts)
		return fail(
			EXIT_REFUSED,
			"%u orders have failed (see \"xosctl site show\"), and authorities limit failures; try again in %u s, or add \"force\"",
			r.attempts, (unsigned int)(due_s - now));
	if (!print_options.json)
		fputs("The certificate is new, so none was ordered; \"force\" replaces it.\n",
		      stderr);
	return EXIT_OK;
}

int site_renew(struct args *args)
{
	const char *word = args_next(args);
	char name[SITE_NAME_SIZE];
	const struct desired_state *s;
	bool force = args_match(args, "force");
	struct site site;
	int status;

	if (!word)
		return fail(EXIT_SYNTAX, "a host name is expected");
	if (!strcmp(word, "due"))
		return args_end(args) ?: renew_due();
	status = site_take_name(word, name) ?: args_end(args) ?: desired_read_latest(&s);
	if (status != EXIT_OK)
		return status;
	if (!site_find(s, name, &site) || !site.acme)
		return fail(EXIT_REFUSED,
			    "there is no site %s with \"https\"; see \"xosctl site show\"", name);
	if (!desired_find(s, SETTING_KIND, "acme.directory"))
		return fail(
			EXIT_REFUSED,
			"the grid has no certificate authority; run \"xosctl config set acme.directory URL\"");
	return request_order(s, name, force) ?: await_order(&site);
}
