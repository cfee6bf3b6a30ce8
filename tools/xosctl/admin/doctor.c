// SPDX-License-Identifier: GPL-2.0-or-later
/* doctor: check this machine and its grid, and say what to do. */
#include "members.h"

#include <errno.h>
#include <netinet/in.h>
#include <stdarg.h>
#include <stdlib.h>
#include <sys/timex.h>
#include <time.h>
#include <unistd.h>

#include <common/env/socket.h>
#include <common/secure/pki/join.h>
#include <grid/certificates/expiry.h>
#include <grid/desired/claims.h>
#include <grid/desired/machines.h>
#include <grid/roster/tolerance.h>

#include "agent.h"
#include "backup/authority.h"
#include "backup/grid_key.h"
#include "backup/keys.h"
#include "backup/scheduled.h"
#include "cmd/cmd.h"
#include "cmd/problems.h"
#include "cmd/text.h"
#include "identity/rotation.h"
#include "machine.h"
#include "machine_names.h"
#include "scratch.h"

#define CONNECT_S 2
/* The one result of the check "placement" that a problem can explain. */
#define TOLERANCE "tolerance"

enum verdict { GOOD, NOTE, WARN, FAIL };

struct doctor {
	struct grid_members members;
	struct local_node local;
	/* The results of checks have no agent, and their verdict as the tag. */
	struct diagnosis diagnosis;
	/* The machine that the current check is about, or NULL. */
	const char *machine;
	/* Findings above NOTE in the current check. */
	unsigned int findings;
	/* The check "certificates" has the details of the problem site_certificate. */
	bool sites_listed;
	/* Of the keys; zero if it is unknown. */
	struct wire_ctl_tolerance survives;
	bool failed;
};

__attribute__((format(printf, 4, 5))) static void report(struct doctor *d, enum verdict v,
							 const char *check, const char *fmt, ...)
{
	char text[2 * CLIENT_TEXT_MAX];
	va_list args;

	va_start(args, fmt);
	vsnprintf(text, sizeof(text), fmt, args);
	va_end(args);
	d->findings += v > NOTE;
	diagnosis_add(&d->diagnosis, d->machine ?: "",
		      &(struct problem){ .name = bytes_str(check), .text = bytes_str(text) }, v);
}

static enum verdict verdict_of(const struct finding *f)
{
	const struct problem *p = &f->problem;

	if (!p->agent.len)
		return f->tag;
	return problem_is_outage(p) ? FAIL : WARN;
}

static void print_finding(const struct finding *f)
{
	static const char *const names[] = { "ok", "note", "warning", "failed" };
	static const enum print_color colors[] = { COLOR_GOOD, COLOR_NONE, COLOR_WARN, COLOR_BAD };
	const struct bytes shown = print_options.json ? f->problem.text : f->shown;
	const char *name = (const char *)f->problem.name.data;
	const char *check = strcmp(name, TOLERANCE) ? name : "placement";
	char text[3 * CLIENT_TEXT_MAX], who[DIAGNOSIS_WHO_SIZE] = "";
	enum verdict v = verdict_of(f);

	if (f->problem.agent.len) {
		check = strstr(name, "clock") ? "clocks" : "problems";
		if (print_options.json)
			snprintf(who, sizeof(who), "%s on %s", f->problem.agent.data,
				 f->tag == PROBLEM_LOCAL ? THIS_MACHINE :
							   (const char *)f->machine.data);
		else
			finding_reporters(f, who);
	}
	snprintf(text, sizeof(text), "%s%s%.*s", who, *who ? ": " : "", (int)shown.len, shown.data);
	print_open_object(NULL);
	print_color_string(PRINT_ANY, colors[v], "result", "%-8s", names[v]);
	print_string(PRINT_ANY, "check", "%-13s", check);
	print_string(PRINT_ANY, "text", f->cause ? "    %s" : "%s", text);
	if (*who)
		print_string(PRINT_JSON, "name", NULL, name);
	if (f->cause)
		print_string(PRINT_JSON, "cause", NULL, (const char *)f->cause->problem.name.data);
	print_close_object();
	print_nl();
}

/* JSON has every report in full. */
static void print_diagnosis(struct doctor *d)
{
	diagnosis_finish(&d->diagnosis);
	d->failed |= d->diagnosis.dropped != 0;
	print_open_array(NULL);
	for (const struct finding *f = d->diagnosis.first; f; f = f->next) {
		d->failed |= verdict_of(f) == FAIL;
		if (d->sites_listed && !print_options.json &&
		    bytes_eq(f->problem.name, bytes_str("site_certificate")))
			continue;
		if (print_options.json || (!f->cause && !f->original))
			print_finding(f);
		if (print_options.json || !diagnosis_next(d->diagnosis.first, f))
			continue;
		print_text("%23sas a result:\n", "");
		diagnosis_for_each(consequence, &d->diagnosis, f)
			print_finding(consequence);
	}
	print_close_array();
}

static void each_member(struct doctor *d,
			void (*one)(struct doctor *d, const struct grid_member *m))
{
	d->findings = 0;
	for (uint32_t i = 0; i < d->members.n; i++) {
		d->machine = d->members.v[i].machine;
		one(d, &d->members.v[i]);
	}
	d->machine = NULL;
}

/* Run a check on each member, and print @good if it has found nothing. */
static void check_members(struct doctor *d, const char *check, const char *good,
			  void (*one)(struct doctor *d, const struct grid_member *m))
{
	each_member(d, one);
	if (!d->findings && d->members.n)
		report(d, GOOD, check, "%s", good);
}

int tcp_error(const struct xos_addr *addr)
{
	const struct timeval limit = { .tv_sec = CONNECT_S };
	int fd = socket_dual_stack(SOCK_STREAM), err = 0;

	if (fd < 0)
		return errno;
	if (setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof(limit)) ||
	    socket_connect(fd, addr))
		err = errno == EINPROGRESS ? ETIMEDOUT : errno;
	close(fd);
	return err;
}

const char *member_runs(const struct grid_member *m, const struct local_node *l)
{
	enum trust_verdict verdict;
	struct cert_who anchor, newest;
	const char *retired = "";

	if (!join_probe(&l->trust, &m->node.id, &m->node.addr, time(NULL), &verdict))
		return NULL;
	trust_newest(&l->trust, &newest);
	if (trust_anchor(&l->trust, l->own.chain, l->own.chain_n, &anchor) &&
	    anchor.seq < newest.seq)
		retired = scratch_printf(
			"if %s has been retired, this machine has missed a rotation of the "
			"authority and needs \"xosctl vo issue node NAME id ID\"; otherwise ",
			anchor.name);
	if (!l->trust.n || verdict == TRUST_GOOD)
		return scratch_printf(
			"%sopen that port for UDP in both directions, and look for refused "
			"certificates in the logs of xosd on both machines",
			retired);
	return scratch_printf("this machine refuses its certificate (%s)%s",
			      trust_verdict_text(verdict),
			      verdict == TRUST_AUTHORITY ?
				      "; the one that has missed a rotation of the authority needs "
				      "\"xosctl vo issue node NAME id ID\"" :
				      "");
}

static void check_port(struct doctor *d, const struct grid_member *m)
{
	bool silent = m->node.level && !m->node.joining;
	int err = m->node.self ? 0 : tcp_error(&m->node.addr);
	char addr[XOS_ADDR_STR_MAX];
	const char *why;

	why = silent && !err ? member_runs(m, &d->local) : NULL;
	xos_addr_format(&m->node.addr, addr);
	if (err == ECONNREFUSED && silent)
		report(d, FAIL, "ports", "%s refuses connections at %s; start xosd there",
		       m->machine, addr);
	else if (err)
		report(d, FAIL, "ports", "%s is not reachable by TCP at %s (%s); check %s",
		       m->machine, addr, strerror(err),
		       silent ? "the machine, the route and the firewall" : "the firewall");
	else if (why)
		report(d, FAIL, "ports", "xosd runs on %s at %s but is not in contact: %s",
		       m->machine, addr, why);
	else if (silent)
		report(d, FAIL, "ports",
		       "%s accepts TCP at %s but does not respond; open that port for UDP in both "
		       "directions, and check that xosd there is not hung or refused (see its log)",
		       m->machine, addr);
}

static void check_name(struct doctor *d, const struct grid_member *m)
{
	const struct machine_view v = { .members = d->members.v, .n = d->members.n };
	char why[MACHINE_REASONS_MAX] = "";

	if (view_find(&v, m->machine) == m && view_name_shared(&v, m->machine, why))
		report(d, WARN, "names", "%s", why);
}

static void check_certificate(struct doctor *d, const struct grid_member *m)
{
	long days = detail_days_left(&m->detail, time(NULL));

	if (m->has_detail && m->detail.has_expires && days < DETAIL_EXPIRY_DAYS)
		report(d, days < 0 ? FAIL : WARN, "certificates",
		       "a certificate of %s has %ld days left; run \"xosctl status\" there to see "
		       "which one to renew",
		       m->machine, days < 0 ? 0 : days);
	else if (m->has_detail && !m->detail.has_expires && m->node.self)
		report(d, WARN, "certificates",
		       "the grid runs with insecure = yes; use \"xosctl init\" for real data");
}

/* Has a rotation reached the grid and its backups, and has it been finished? */
static void check_authority(struct doctor *d, const struct desired_state *s)
{
	char path[SECURE_PATH_MAX], reason[SECURE_REASON_MAX];
	const char *mismatch = NULL, *fault = NULL;
	bool here = false;
	struct cert_who newest;
	struct authority a;
	int err = authority_open(authority_dir(NULL, path), NULL, time(NULL), &a, reason);

	if (!err) {
		mismatch = rotation_mismatch(&d->local, &a);
		here = trust_related(&d->local.trust, &a.trust);
		authority_close(&a);
	} else if (err == -EBADMSG || err == -EPROTONOSUPPORT) {
		report(d, WARN, "certificates", "cannot read the authority in %s: %s", path,
		       reason);
	}
	trust_newest(&d->local.trust, &newest);
	if (mismatch)
		report(d, WARN, "certificates", "%s", mismatch);
	else if (trust_oldest_seq(&d->local.trust) < newest.seq)
		report(d, NOTE, "certificates",
		       "authorities older than %s are still trusted; when all machines and users have "
		       "followed the rotation, run 'xosctl vo retire'",
		       newest.name);
	/* An authority that is kept off the grid need not be in the backups. */
	if (s && (here || authority_sealed_is_old(s, &d->local.trust)))
		fault = authority_sealed_fault(s, &d->local.trust);
	if (fault)
		report(d, WARN, "certificates",
		       "%s; run 'xosctl backup schedule authority' where the authority is", fault);
}

static void check_certificates(struct doctor *d)
{
	const struct desired_state *s = d->members.n ? desired_peek(true) : NULL;
	struct certificates *all = s ? certificates_read(s, NULL) : NULL;
	uint64_t now_s = (uint64_t)time(NULL);
	char text[CERTIFICATE_TEXT_MAX];

	each_member(d, check_certificate);
	certificates_for_each(c, all) {
		if (!certificate_problem(s, c, now_s, text))
			continue;
		d->sites_listed = true;
		report(d, now_s < c->expires_s && !certificate_fault(c, now_s) ? WARN : FAIL,
		       "certificates", "%s", text);
	}
	free(all);
	if (!d->findings && d->members.n)
		report(d, GOOD, "certificates", "no node's certificates expire soon");
	check_authority(d, s);
}

static void check_disk(struct doctor *d, const struct grid_member *m)
{
	if (m->has_detail && detail_disk_low(&m->detail))
		report(d, WARN, "disks",
		       "%s has %llu MiB free, less than %d%% of its disk; free space or add machines",
		       m->machine, (unsigned long long)m->detail.disk_free >> 20,
		       DETAIL_DISK_LOW_PERCENT);
}

static void check_version(struct doctor *d, const struct grid_member *m)
{
	char text[CLIENT_TEXT_MAX];

	if (m->node.level || !m->has_detail)
		report(d, WARN, "versions", "%s has not reported its release", m->machine);
	else if (strcmp(text_of(m->detail.version, text, sizeof(text)), XOS_VERSION) != 0)
		report(d, WARN, "versions",
		       "%s runs %s, and this xosctl is " XOS_VERSION
		       "; finish the upgrade and restart xosd",
		       m->machine, text);
}

/* A member's version is that of its xosd. Its feature level also covers its other agents. */
static int check_versions(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_ctl_level_holder holder;
	struct wire_ctl_status_item m;
	struct doctor *d = ctx;
	char name[CLIENT_TEXT_MAX];
	size_t pos = 0;

	if (type != WIRE_CTL_STATUS_ITEM || wire_ctl_status_item_decode(msg, &m))
		return -EPROTO;
	each_member(d, check_version);
	while (wire_ctl_level_holder_list_next(&m.level_holder, &pos, &holder))
		report(d, WARN, "versions",
		       "%s has not reported feature level %u; upgrade and restart xosd, vnoded and "
		       "handoffd there",
		       text_of(holder.machine, name, sizeof(name)), m.feature_level_supported);
	if (!d->findings)
		report(d, GOOD, "versions", "all nodes run " XOS_VERSION);
	return 0;
}

static void check_problems(struct doctor *d)
{
	uint32_t before = d->diagnosis.n;

	problems_collect(&d->diagnosis, &d->members);
	if (d->diagnosis.n == before && d->members.n)
		report(d, GOOD, "problems", "no agent reports a problem or a wrong clock");
}

/* Check the site labels, or the rack labels. @enough: the planned placement survives the loss of one. */
static void check_labels(struct doctor *d, bool site, bool enough)
{
	const char *kind = site ? "site" : "rack", *unlabelled = NULL;
	struct bytes last = bytes_of(NULL, 0);
	bool several = false;

	for (const struct grid_member *m = d->members.v; m < d->members.v + d->members.n; m++) {
		struct bytes label = site ? m->node.site : m->node.rack;

		if (label.len) {
			several |= last.len && !bytes_eq(last, label);
			last = label;
		} else if (!m->node.level) {
			unlabelled = m->machine;
		}
	}
	if (last.len && unlabelled)
		report(d, WARN, "placement",
		       "%s reports no %s, but other machines do; set [node] %s in its xosd.conf",
		       unlabelled, kind, kind);
	else if (several && !enough)
		report(d, NOTE, "placement",
		       "the loss of a %s can stop the grid; to survive it, use 3, 5 or 7 replicas in at least three %ss of similar size",
		       kind, kind);
}

/* Return: empty if the machine is unknown or has no such label. */
static struct bytes label_of(const struct doctor *d, struct bytes machine, bool site)
{
	for (const struct grid_member *m = d->members.v; m < d->members.v + d->members.n; m++) {
		if (machine.len && bytes_eq(bytes_str(m->machine), machine))
			return site ? m->node.site : m->node.rack;
	}
	return bytes_of(NULL, 0);
}

/* Return: whether one site, or one rack, has at least half of the replicas. */
static bool check_spread(struct doctor *d, const char *name, const struct bytes *machines,
			 uint32_t n, bool site)
{
	const char *kind = site ? "site" : "rack";
	char text[KEY_TEXT_MAX];

	for (uint32_t i = 0; i < n; i++) {
		struct bytes label = label_of(d, machines[i], site);
		uint32_t same = 0;

		for (uint32_t j = 0; j < n && label.len; j++)
			same += bytes_eq(label_of(d, machines[j], site), label) &&
				bytes_eq(label_of(d, machines[j], true),
					 label_of(d, machines[i], true));
		if (2 * same < n)
			continue;
		report(d, NOTE, "placement",
		       "virtual node %s stops if %s %s fails, which has %u of its %u replicas; each %s must have fewer than half, so move replicas with 'xosctl vnode replica replace' or change the count with 'xosctl vnode place'",
		       name, kind, key_text(label, text), same, n, kind);
		return true;
	}
	return false;
}

/* Name the virtual nodes that a single loss can stop although the keys survive it. */
static void check_vnodes(struct doctor *d)
{
	const struct wire_ctl_tolerance *keys = &d->survives;
	const struct desired_state *s = keys->machines ? desired_peek(false) : NULL;

	if (!s)
		return;
	desired_for_each(e, s, VNODE_KIND) {
		struct bytes machines[WIRE_VN_MEMBERS_MAX];
		struct wire_deploy_member m;
		uint32_t n = 0;

		for (size_t pos = 0; n < WIRE_VN_MEMBERS_MAX && desired_replica_next(e, &pos, &m);)
			machines[n++] = m.machine;
		if (n && n < 3)
			report(d, NOTE, "placement",
			       "virtual node %s has %u replica%s, so the loss of one machine can stop it; to add more, run 'xosctl vnode place %s replicas 3'",
			       e->name, n, n > 1 ? "s" : "", e->name);
		else if (!(keys->racks && check_spread(d, e->name, machines, n, false)) &&
			 keys->sites)
			check_spread(d, e->name, machines, n, true);
	}
}

static int check_placement(void *ctx, uint16_t type, struct bytes msg)
{
	char now[TOLERANCE_TEXT_MAX], planned[TOLERANCE_TEXT_MAX];
	struct wire_ctl_status_item s;
	struct doctor *d = ctx;

	if (type != WIRE_CTL_STATUS_ITEM || wire_ctl_status_item_decode(msg, &s))
		return -EPROTO;
	if (!s.has_survives)
		return 0;
	if (s.survives.sites < s.planned.sites || s.survives.racks < s.planned.racks ||
	    s.survives.machines < s.planned.machines)
		report(d, WARN, TOLERANCE,
		       "the grid survives %s, but with %s could survive %s; nodes move by themselves if all are up, upgraded and able to write, and grid.class-moves is on",
		       tolerance_text(&s.survives, now),
		       s.nodes_up < s.nodes_known ? "all machines up" : "another placement",
		       tolerance_text(&s.planned, planned));
	else
		report(d, s.survives.machines ? GOOD : NOTE, "placement", "the grid survives %s",
		       tolerance_text(&s.survives, now));
	if (s.replicas < 3 && s.nodes_up >= 3)
		report(d, NOTE, "replicas",
		       "the loss of one machine makes keys unavailable; run \"xosctl config set replicas 3\"");
	check_labels(d, true, s.planned.sites);
	check_labels(d, false, s.planned.racks);
	d->survives = s.survives;
	return 0;
}

static void check_programs(struct doctor *d)
{
	const struct desired_state *s = desired_peek(false);
	struct wire_prog_claim c;

	if (!s)
		return;
	desired_for_each(e, s, CLAIM_KIND) {
		if (claim_find(s, e->name, &c) && c.hostname_unset)
			report(d, NOTE, "programs",
			       "%s gets another host name when it moves; to keep the present one, run "
			       "'xosctl vnode restart %s hostname NAME'",
			       e->name, e->name);
	}
}

/* The problem "backup" covers a schedule that fails. */
static void check_backup_schedule(struct doctor *d)
{
	const struct desired_state *s = d->members.n ? desired_peek(true) : NULL;
	struct wire_backup_schedule schedule;

	if (!s || backups_pending_restore(s))
		return;
	if (!backups_schedule(s, &schedule))
		report(d, WARN, "backups",
		       "no backups are scheduled; run 'xosctl backup schedule every 1d encrypt PUBLIC-KEY'");
	else if (!schedule.upload.len)
		report(d, NOTE, "backups",
		       "the schedule has no 'upload' command; unless its directory is on other storage, the backups are lost with the machines");
}

static void check_backup_key(struct doctor *d)
{
	/* Only an administrator sees the keys. */
	const struct desired_state *s = d->local.running ? desired_peek(true) : NULL;

	if (s && grid_key_needs_export(s))
		report(d, WARN, "backups", GRID_KEY_ADVICE);
	else if (s && grid_key_current(s))
		report(d, GOOD, "backups", "the backup key has been exported");
}

static void check_clock(struct doctor *d)
{
	struct timex state = { .modes = 0 };

	if (adjtimex(&state) < 0 || state.status & STA_UNSYNC)
		report(d, WARN, "clocks",
		       "this machine's clock is not synchronized; run systemd-timesyncd or chrony");
	else
		report(d, GOOD, "clocks", "this machine's clock is synchronized");
}

static void check_module(struct doctor *d, const char *name, const char *without)
{
	char path[64];

	snprintf(path, sizeof(path), "/sys/module/%s", name);
	if (access(path, F_OK))
		report(d, NOTE, "modules",
		       "%s is not loaded, so %s; to use it, install xos-dkms and the kernel headers",
		       name, without);
	else
		report(d, GOOD, "modules", "%s is loaded", name);
}

static void check_agent(struct doctor *d, const char *config)
{
	const char *const argv[] = { "xosd", "--check-config", "--config", config, NULL };
	char output[CLIENT_TEXT_MAX];
	struct client client;
	int err = agent_connect(AGENT_XOSD, xosctl.timeout_ms, &client);

	if (!err) {
		client_close(&client);
		if (members_get(&d->members) == EXIT_OK)
			report(d, GOOD, "agent", "xosd is running");
		else
			report(d, FAIL, "agent",
			       "xosd runs but cannot list the members of its grid");
	} else if (err == -EACCES) {
		report(d, FAIL, "agent", "no access to xosd; run as root or join the group xos");
	} else if (machine_run(argv, output, sizeof(output))) {
		report(d, FAIL, "agent",
		       "xosd is not running and cannot start (on a new machine, run \"xosctl init\" "
		       "or \"xosctl join\"): %s",
		       output);
	} else {
		report(d, FAIL, "agent",
		       "xosd is not running; run \"systemctl start xosd\" and check \"journalctl -u "
		       "xosd\"");
	}
}

static int doctor(struct args *args)
{
	const char *config = args_match(args, "config") ? args_next(args) : XOSD_CONFIG_PATH;
	struct doctor d = { .failed = false };
	int status = config ? args_end(args) : fail(EXIT_SYNTAX, "config: a file is expected");

	if (status != EXIT_OK)
		return status;
	check_agent(&d, config);
	if (d.members.n)
		local_peek(&d.local);
	check_problems(&d);
	check_members(&d, "ports", "all members respond", check_port);
	each_member(&d, check_name);
	if (d.members.n)
		d.failed |= AGENT_REQUEST(AGENT_XOSD, ctl_status, check_placement, &d) != EXIT_OK;
	check_vnodes(&d);
	check_programs(&d);
	check_clock(&d);
	check_certificates(&d);
	check_backup_schedule(&d);
	check_backup_key(&d);
	check_members(&d, "disks", "all nodes have enough free space", check_disk);
	if (d.members.n)
		d.failed |= AGENT_REQUEST(AGENT_XOSD, ctl_status, check_versions, &d) != EXIT_OK;
	check_module(&d, "xos_lookup", "xosd answers lookups itself");
	check_module(&d, "xos_handoff", "distributed servers are not available");
	print_diagnosis(&d);
	diagnosis_free(&d.diagnosis);
	members_free(&d.members);
	local_close(&d.local);
	return d.failed ? EXIT_REFUSED : EXIT_OK;
}

static const struct command commands[] = {
	{ "run", "[ config FILE ]",
	  "check ports, placement, clocks, certificates, disks, versions and modules; exits 2 if a check fails",
	  doctor },
	{ 0 },
};

const struct object object_doctor = {
	.name = "doctor",
	.help = "find what is wrong with this machine or its grid",
	.commands = commands,
	.direct = true,
	.exact = true,
};
