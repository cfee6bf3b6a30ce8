// SPDX-License-Identifier: GPL-2.0-or-later
#include "site_certificates.h"

#include <stdlib.h>
#include <unistd.h>

#include <common/daemon/log.h>
#include <common/secure/file.h>
#include <frontends/control/requests.h>
#include <grid/certificates/expiry.h>
#include <overlay/ring/witness/witness.h>

#include "config.h"

#define CHECK_NS	(2 * ENV_SEC)
/* For a challenge from each of several hundred machines at once. */
#define CHALLENGES_SIZE (64 * 1024)

static uint64_t usable_until(const struct certificate *c, uint64_t now_s)
{
	return certificate_fault(c, now_s) ? now_s : c->expires_s;
}

static void report(const struct desired_state *s, const struct certificates *all, uint64_t now_s)
{
	const struct certificate *worst = NULL;
	char text[CERTIFICATE_TEXT_MAX];
	uint32_t n = 0;

	certificates_for_each(c, all) {
		if (certificate_problem(s, c, now_s, text) &&
		    (!n++ || usable_until(c, now_s) < usable_until(worst, now_s)))
			worst = c;
	}
	if (worst && certificate_problem(s, worst, now_s, text))
		health_report(HEALTH_site_certificate, HEALTH_WARNING, "%s%s", text,
			      n > 1 ? " (\"xosctl doctor\" lists more)" : "");
	else
		health_clear(HEALTH_site_certificate,
			     "the certificates of all sites and vips are valid");
}

/* Runs before this machine confirms the version, for which the order waits. */
static void publish_challenges(void *ctx)
{
	const struct site_certificates *sc = ctx;
	char path[SECURE_PATH_MAX], reason[SECURE_REASON_MAX];
	uint8_t mem[CHALLENGES_SIZE];
	struct buf b = buf_of(mem, sizeof(mem));

	desired_for_each(e, desired_current(sc->desired), ACME_CHALLENGE_KIND) {
		if (buf_append(&b, e->value.data, e->value.len) || buf_append(&b, "\n", 1))
			log_say(ENV_WARN, "too many ACME challenges; an order will be retried");
	}
	secure_path(path, sc->config->agent.run_dir, ACME_CHALLENGES_FILE);
	if (!b.len)
		unlink(path);
	else if (secure_file_write(path, 0600 | SECURE_FILE_VOLATILE, b.data, b.len, reason))
		log_say(ENV_WARN, "cannot take part in the order of a certificate: %s", reason);
}

/* A job logs its own errors, and stores them in the record. */
static void job_ended(void *ctx, enum duty_end how)
{
	if (how == DUTY_KILLED)
		log_say(ENV_WARN, "the job for a certificate was killed; its lease will expire");
}

/* Start the order for @c if it is due here; with @survey, the queries if its window is queried here. */
static bool offer_job(struct site_certificates *sc, const struct desired_state *s,
		      const struct certificate *c, uint64_t now_s, bool survey)
{
	const struct xosd_config *config = sc->config;
	struct wire_operation_job m = { .kind = WIRE_OPERATION_JOB_KIND_CERTIFICATE };
	uint8_t mem[WIRE_ACME_JOB_SIZE_MAX];
	struct buf b = buf_of(mem, sizeof(mem));
	struct wire_acme_record r;
	const struct wire_acme_job job = { .name = bytes_str(c->name),
					   .version = acme_record(s, c->name, &r),
					   .settings = acme_settings(s),
					   .directory = bytes_str(config->acme_directory),
					   .email = bytes_str(config->acme_email),
					   .survey = survey };
	bool due = false;

	for (uint32_t i = 0; i < c->vips_n && acme_due(s, &r, now_s) <= now_s; i++)
		due |= acme_due_on(s, &r, &c->vips[i], config->machine, now_s) <= now_s;
	for (uint32_t i = 0; survey && i < c->vips_n; i++)
		due |= acme_surveyed_on(s, &r, &c->vips[i], config->machine);
	if (!due || wire_acme_job_encode(&job, &b))
		return false;
	m.request = buf_bytes(&b);
	return !duty_start(&sc->job, &m);
}

static bool offer_any(struct site_certificates *sc, const struct desired_state *s, uint64_t now_s,
		      bool survey)
{
	certificates_for_each(c, sc->requests->certificates) {
		if (c->acme && offer_job(sc, s, c, now_s, survey))
			return true;
	}
	return false;
}

static void cleaned(void *ctx, int err, struct bytes why)
{
	((struct site_certificates *)ctx)->cleaning = false;
}

/* Remove a deleted site's expired certificate, or a challenge that a killed order has left. */
static void clean_up(struct site_certificates *sc, const struct desired_state *s, uint64_t now_s)
{
	const struct desired_entry *challenge = desired_next(s, ACME_CHALLENGE_KIND, NULL),
				   *old = NULL;
	struct desired_change v[2] = { { .remove = true, .conditional = true },
				       { .kind = SITE_ACME_KIND, .remove = true } };
	struct wire_acme_record r;

	desired_for_each(e, s, ACME_KIND) {
		const struct certificate *c;

		acme_record(s, e->name, &r);
		if (acme_leased(&r, now_s))
			challenge = NULL;
		if (!acme_obsolete(&r, now_s))
			continue;
		c = certificates_find(sc->requests->certificates, e->name);
		if (!c || !c->acme)
			old = e;
	}
	old = challenge ?: old;
	if (!old || sc->cleaning)
		return;
	v[0].kind = old->kind;
	v[0].name = v[1].name = old->name;
	v[0].expected = old->version;
	sc->cleaning = !desired_update(sc->desired, &sc->cleanup, v, challenge ? 1 : 2);
}

static void check(void *ctx)
{
	struct site_certificates *sc = ctx;
	const struct desired_state *s = desired_current(sc->desired);
	struct certificates *all = sc->requests->certificates;
	struct env *env = env_uv_env(sc->requests->env);
	uint64_t now_s = env_wall(env) / ENV_SEC;
	struct witness_view clock;

	env_timer_set_aligned(env, &sc->timer, CHECK_NS);
	if (!all || all->version != s->version) {
		all = certificates_read(s, all);
		if (!all)
			return;
		free(sc->requests->certificates);
		sc->requests->certificates = all;
	}
	report(s, all, now_s);
	witness_view_get(node_witness(sc->requests->node), &clock);
	if (!desired_fresh(sc->desired) || llabs(clock.ahead_us) > ACME_SKEW_S * 1000000LL)
		return;
	clean_up(sc, s, now_s);
	if (duty_runs(&sc->job) || !*sc->config->acme_directory || offer_any(sc, s, now_s, false))
		return;
	if (env_now(env) >= sc->survey_ns && offer_any(sc, s, now_s, true))
		sc->survey_ns = env_now(env) + ACME_SURVEY_S * ENV_SEC;
}

void site_certificates_start(struct site_certificates *sc)
{
	sc->timer = (struct env_timer){ .fire = check, .ctx = sc };
	sc->job = (struct duty){ .all = sc->requests->operations, .done = job_ended };
	sc->cleanup.done = cleaned;
	sc->cleanup.ctx = sc;
	sc->watch = (struct desired_watch){ .changed = publish_challenges, .ctx = sc };
	desired_watch(sc->desired, &sc->watch);
	publish_challenges(sc);
	check(sc);
}

void site_certificates_stop(struct site_certificates *sc)
{
	if (!sc->requests)
		return;
	env_timer_cancel(env_uv_env(sc->requests->env), &sc->timer);
	duty_abandon(&sc->job);
	desired_unwatch(&sc->watch);
	desired_update_cancel(&sc->cleanup);
	free(sc->requests->certificates);
	sc->requests->certificates = NULL;
}
