// SPDX-License-Identifier: GPL-2.0-or-later
/* Starting, changing and moving a program. */
#include "program_impl.h"

#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

#include <common/wire/generated/deploy.h>
#include <common/wire/generated/vctl.h>
#include <grid/desired/claims.h>
#include <grid/desired/vnode_spec.h>
#include <vnode/container/vnode.h>
#include <vnode/program/secrets.h>

#include "backup/grid_key.h"
#include "cmd/cmd.h"
#include "desired.h"
#include "failure.h"
#include "gridfile/vnodes.h"
#include "oci/oci.h"
#include "progress.h"
#include "retry.h"
#include "stream.h"
#include "vnode/deploy.h"
#include "machine_names.h"

/* A program that exits right after it has opened its port has not started. */
#define STABLE_MS      500
#define OUTPUT_LINES   10
#define RELEASE_WAIT_S 2
/* An unfinished volume that gets no data for this long is abandoned. */
#define ABANDONED_MS   10000
#define RETURNING      "xosctl: returning to the previous command and options\n"

/* The permissions that the program was denied are not those that the machine shows. */
static void explain_denied_write(const struct remote *r, const char *output)
{
	struct wire_prog_spec spec;

	if (strcasestr(output, strerror(EACCES)) && !spec_load(r->status.spec, &spec) &&
	    !spec.image.len && !spec.volatile_files)
		fprintf(stderr,
			"xosctl: a program cannot create files %s, where a restart would lose them; "
			"keep them in 'data', or add 'volatile-files'\n",
			spec.data.len ? "in the directories above its volume" :
					"in a HOME without a volume");
}

static void print_last_output(struct remote *r)
{
	struct wire_prog_logs cursor = { .source = 0 };
	char *text = NULL;
	size_t len = 0, at;
	FILE *f = print_options.json ? NULL : open_memstream(&text, &len);
	int lines = 0;

	if (!f)
		return;
	remote_print_logs(r, &cursor, f);
	fclose(f);
	for (at = len; at && (text[at - 1] != '\n' || ++lines <= OUTPUT_LINES);)
		at--;
	progress_clear();
	fwrite(text + at, 1, len - at, stderr);
	explain_denied_write(r, text + at);
	free(text);
}

static int report_running(const struct remote *r)
{
	program_vip_await(r);
	progress_clear();
	if (r->status.problem.len)
		fprintf(stderr, "xosctl: warning: %.*s\n", TEXT(r->status.problem));
	print_open_object(NULL);
	print_bytes(PRINT_ANY, "name", "%s", r->name);
	print_addr(PRINT_ANY, "node", " is running at %s", &r->status.node);
	/* Scripts read the address from the end of the output. */
	if (isatty(STDOUT_FILENO))
		print_machines("machines", &r->status.current, &r->status.node);
	print_close_object();
	print_nl();
	return EXIT_OK;
}

static int report_stopped(const struct remote *r)
{
	progress_clear();
	print_open_object(NULL);
	print_bytes(PRINT_ANY, "name", "%s", r->name);
	print_string(PRINT_ANY, "state", " is %s", "stopped");
	print_close_object();
	print_nl();
	return EXIT_OK;
}

static int report_failed(struct remote *r, struct bytes why)
{
	char node[PLACE_TEXT_MAX];

	print_last_output(r);
	return fail(EXIT_REFUSED, "%.*s does not start at %s: %.*s", TEXT(r->name),
		    machine_name(&r->status.node, node), TEXT(why));
}

/* The primary enforces the deadlines. This only bounds the wait for a program that stays busy. */
static uint64_t polls_max(const struct wire_prog_spec *spec)
{
	uint64_t seconds = spec_stop_timeout(spec) + SPEC_TRIAL_TIMEOUTS * spec_start_timeout(spec);

	return (uint64_t)START_POLLS + seconds * POLLS_IN_S;
}

/* With @trial, @version has a fallback, and the next version tells how it has fared. */
static int await_version(struct remote *r, uint64_t version, bool trial, bool is_new)
{
	const struct wire_prog_status *s = &r->status;
	struct wire_prog_spec spec = { .port = 0 };
	bool stable;

	for (uint64_t i = 0; i < polls_max(&spec); i++, usleep(POLL_US)) {
		if (remote_status(r) != EXIT_OK)
			return EXIT_UNREACHABLE;
		progress_show("waiting for the program");
		if (s->version < version || wire_prog_spec_decode(s->spec, &spec))
			continue;
		if (spec.stopped && s->state == WIRE_PROG_STATE_STOPPED)
			return report_stopped(r);
		if (trial && spec.has_undone)
			return report_failed(r, spec.undone);
		trial |= spec.has_fallback;
		if (s->started < version || spec.fallback.len)
			continue;
		stable = s->state == WIRE_PROG_STATE_RUNNING &&
			 s->state_ms >= (is_new ? spec_trial_ms(&spec) : STABLE_MS);
		if (s->state == WIRE_PROG_STATE_FAILED ||
		    (stable && s->port_taken && !spec.shares_ports))
			return report_failed(r, s->problem);
		if (stable && !spec.has_fallback)
			return report_running(r);
	}
	print_last_output(r);
	return fail(EXIT_TIMEOUT, "%.*s is still starting%s%.*s", TEXT(r->name),
		    s->problem.len ? ": " : "", TEXT(s->problem));
}

int program_await(struct remote *r, uint64_t version)
{
	return await_version(r, version, false, false);
}

bool program_is_failing(const struct wire_prog_status *s)
{
	return s->failures && s->started >= s->version && s->state != WIRE_PROG_STATE_RUNNING;
}

bool program_is_unfinished(struct remote *r)
{
	bool unfinished;

	failure_options.quiet = true;
	unfinished = remote_status(r) == EXIT_OK && r->status.term && !r->status.version;
	failure_options.quiet = false;
	return unfinished;
}

static int take_group(void *remote, uint16_t type, struct bytes msg)
{
	struct wire_vctl_created m;

	if (!wire_vctl_created_decode(msg, &m))
		((struct remote *)remote)->group = m.group;
	return 0;
}

int program_check_secrets(const struct desired_state *s, const struct definition *d)
{
	struct buf resolved = scratch_buf(WIRE_VOL_META_MAX);
	const char *why = program_secrets_resolve(&d->spec, s, &resolved) ?:
				  program_secret_files(&d->spec, s, &(struct wire_run_start){ 0 });

	return why && !d->spec.stopped ? fail(EXIT_REFUSED, "%s", why) : EXIT_OK;
}

static bool port_conflicts(const struct desired_state *s, struct bytes name,
			   const struct definition *d, char why[CLAIM_WHY_SIZE])
{
	struct vnode_spec placement;

	vnode_spec_find(s, scratch_text(name), &placement);
	return !d->shares_ports &&
	       claim_conflicts(s, scratch_text(name), d->where ?: placement.where, &d->spec, why);
}

int program_check_in(const struct desired_state *s, struct bytes name, const struct definition *d)
{
	int status = program_check_secrets(s, d) ?: program_vip_check(s, name, d);
	char why[CLAIM_WHY_SIZE];

	if (status == EXIT_OK && port_conflicts(s, name, d, why))
		return fail(EXIT_REFUSED, "%s", why);
	return status;
}

int program_check(const struct remote *r, const struct definition *d)
{
	const struct wire_prog_spec *spec = &d->spec;
	const struct desired_state *seen;
	char why[CLAIM_WHY_SIZE];
	struct desired_state *s;

	/* A program releases a port shortly after its change. The primary checks again, atomically. */
	for (int i = 0; (seen = desired_peek(false)) && port_conflicts(seen, r->name, d, why);
	     i++, sleep(1)) {
		if (i == RELEASE_WAIT_S)
			return desired_read(&s) ?: program_check_in(scratch_adopt(s), r->name, d);
	}
	if (!spec->has_vip && !spec->secrets.len && !spec->secret_files.len)
		return EXIT_OK;
	return desired_read(&s) ?: program_check_in(scratch_adopt(s), r->name, d);
}

/* The program's own message would only say that a file does not exist. */
static void explain_private_tmp(const struct definition *d)
{
	const struct wire_prog_spec *s = &d->spec;
	const char *words = scratch_text(s->command);
	bool named = false;

	for (const char *w = words; w < words + s->command.len; w += strlen(w) + 1)
		named |= strstr(w, "/tmp/") != NULL;
	if (named && !s->image.len && !s->shared_tmp)
		fputs("xosctl: a program has its own /tmp and /var/tmp; keep the files that it needs elsewhere\n",
		      stderr);
}

/* A primary of release 0.4.0 drops the attributes that it does not know when it ends a trial. */
static int check_stored(const struct remote *r, const struct wire_prog_spec *sent)
{
	struct wire_prog_spec now;

	if (wire_prog_spec_decode(r->status.spec, &now) || now.has_format)
		return EXIT_OK;
	spec_migrate(&now);
	if (now.nosync == sent->nosync && now.shared_tmp == sent->shared_tmp &&
	    now.volatile_files == sent->volatile_files &&
	    bytes_eq(now.local_ports, sent->local_ports))
		return EXIT_OK;
	return fail(
		EXIT_REFUSED,
		"the primary of %.*s runs release 0.4.0, which has reset 'nosync', 'shared-tmp', 'local-ports' and 'volatile-files'; set them after its upgrade",
		TEXT(r->name));
}

/* Return: false if both do not fit into one definition. */
static bool add_fallback(struct wire_prog_spec spec, struct bytes fallback, struct bytes *meta)
{
	struct buf b = scratch_buf(WIRE_VOL_META_MAX - WIRE_PROG_TEXT_MAX);

	spec.fallback = fallback;
	spec.has_fallback = true;
	if (wire_prog_spec_encode(&spec, &b))
		return false;
	*meta = buf_bytes(&b);
	return true;
}

/* Create it on machines that have the ports and the memory for @needs. */
static int create_group(struct remote *r, const struct definition *d,
			const struct wire_prog_spec *needs)
{
	struct wire_vn_about about = { .name = r->name,
				       .path = bytes_str(VNODE_PROGRAM_FILE),
				       .policy = WIRE_VN_POLICY_PROGRAM };
	uint8_t claim[CLAIM_SIZE_MAX];

	return AGENT_REQUEST(AGENT_VNODED, deploy_create, take_group, r, .about = about,
			     .replicas = (uint32_t)d->replicas, .where = bytes_str(d->where ?: ""),
			     .prefer = d->prefer, .has_claim = true,
			     .claim = claim_encode(0, needs, NULL, claim));
}

/* A program that shares a port gets machines where that is free, if there are enough. */
static int create_sharing(struct remote *r, const struct definition *d)
{
	struct wire_prog_spec portless = d->spec;
	bool quiet = failure_options.quiet;
	int status;

	failure_options.quiet = true;
	status = create_group(r, d, &d->spec);
	failure_options.quiet = quiet;
	portless.port = 0;
	return status == EXIT_OK ? status : create_group(r, d, &portless);
}

static int create_on_machines(struct remote *r, const struct definition *d)
{
	return d->shares_ports ? create_sharing(r, d) : create_group(r, d, &d->spec);
}

/* Return: false if the machines have refused it. That is not reported. */
static bool try_to_create(struct remote *r, const struct definition *d, int *status)
{
	bool quiet = failure_options.quiet;

	failure_options.quiet = true;
	*status = create_on_machines(r, d);
	failure_options.quiet = quiet;
	if (*status != EXIT_OK && *status != EXIT_REFUSED)
		fail(*status, "vnoded has not confirmed the creation of %.*s", TEXT(r->name));
	return *status != EXIT_REFUSED;
}

/* *@replaced: the group has another placement than @d. This may stop @d. */
static int create_fitting(struct remote *r, struct definition *d, bool *replaced)
{
	struct definition *fewer = memcpy(scratch_alloc(sizeof(*d)), d, sizeof(*d));
	int status;

	/* The default is up to three. */
	fewer->replicas = d->replicas_min > 1 ? d->replicas_min :
						d->replicas && d->replicas < PROGRAM_REPLICAS;
	if (!d->unmatched && d->replicas > fewer->replicas && try_to_create(r, d, &status))
		return status;
	*replaced = d->unmatched ||
		    (fewer->replicas ?: PROGRAM_REPLICAS) != (d->replicas ?: PROGRAM_REPLICAS);
	if (d->unmatched)
		fewer->where = NULL;
	if (d->replicas_min || d->spec.stopped || (!d->spec.memory && !d->spec.cpu))
		return create_on_machines(r, fewer);
	if (try_to_create(r, fewer, &status))
		return status;
	/* A stopped program claims neither memory nor CPUs. */
	d->spec.stopped = fewer->spec.stopped = true;
	d->fallback.len = 0;
	return create_on_machines(r, fewer);
}

/* The grid adds and moves the replicas when there are machines for them. */
static int store_placement(const struct remote *r, const struct definition *d)
{
	struct vnode_spec spec = { .replicas = (uint32_t)d->replicas ?: PROGRAM_REPLICAS };
	uint8_t memory[VNODE_SPEC_SIZE_MAX];
	const struct desired_state *s;
	struct desired_change c;
	int status = desired_read_latest(&s);

	if (status != EXIT_OK)
		return status;
	snprintf(spec.where, sizeof(spec.where), "%s", d->where ?: "");
	c = vnode_spec_change(s, scratch_text(r->name), &spec, memory);
	return desired_write(&c, 1, NULL);
}

/* Free the name now; the primary would wait a minute. With @empty, it is known to have no definition. The caller has reported the error. */
static void undo_creation(struct remote *r, bool empty)
{
	bool quiet = failure_options.quiet;

	if (!empty && !program_is_unfinished(r))
		return;
	failure_options.quiet = true;
	program_discard(r);
	failure_options.quiet = quiet;
}

int program_create(struct remote *r, struct definition *d, contents_fn contents, void *from)
{
	struct wire_vol_config config = { .version = 1 };
	int status = definition_encode(d, &config) ?: program_check(r, d) ?: oci_prepare(d);
	bool uploaded, replaced = false;

	r->group = 0;
	if (status == EXIT_OK)
		status = d->takes_fewer ? create_fitting(r, d, &replaced) :
					  create_on_machines(r, d);
	if (status != EXIT_OK)
		return status;
	status = definition_encode(d, &config) ?: transfer_upload(r, contents, from);
	status = status ?: oci_store(r, d, &config);
	/* Before the definition, so that an interruption leaves an unfinished program. */
	if (status == EXIT_OK && replaced)
		status = store_placement(r, d);
	if (d->fallback.len || d->on_trial)
		add_fallback(d->spec, d->fallback, &config.meta);
	uploaded = status == EXIT_OK;
	status = status ?: remote_call(r, &wire_vol_config_msg, &config);
	if (status != EXIT_OK)
		undo_creation(r, !uploaded);
	else
		deployed_record(scratch_text(r->name), false);
	return status;
}

static void report_interruption(int sig)
{
	static const char text[] =
		"\nxosctl: interrupted; the grid deletes the program if it does not start; see 'xosctl vnode status'\n";

	(void)!write(STDERR_FILENO, text, sizeof(text) - 1);
	signal(sig, SIG_DFL);
	raise(sig);
}

static void replace_handlers(sighandler_t from, sighandler_t to)
{
	static const int signals[] = { SIGINT, SIGTERM, 0 };
	struct sigaction old;

	for (const int *sig = signals; *sig; sig++) {
		if (!sigaction(*sig, NULL, &old) && old.sa_handler == from)
			signal(*sig, to);
	}
}

int program_await_new(struct remote *r, bool keep)
{
	uint64_t version = 1;
	struct wire_prog_spec spec;
	int status;

	status = await_version(r, version, false, true);
	if (status == EXIT_REFUSED && r->status.version == 2 &&
	    !wire_prog_spec_decode(r->status.spec, &spec) && spec.has_undone) {
		fputs(RETURNING, stderr);
		status = program_await(r, ++version);
	}
	if (status == EXIT_REFUSED && !keep && r->status.version == version)
		program_discard(r);
	return status;
}

int program_run(struct remote *r, struct definition *d)
{
	struct wire_vol_config checked;
	struct client *agent;
	FILE *made = NULL;
	int status = definition_encode(d, &checked) ?: vnode_open_patient(&agent);

	/* A primary of release 0.4.0 would drop the new options when it ends the trial. */
	d->on_trial = status == EXIT_OK && !d->spec.stopped && grid_is_upgraded();
	if (status == EXIT_OK && !d->volume)
		status = d->from ? stream_temp_file(&made) : stream_memory_file(&made);
	if (made && d->spec.data.len)
		status = image_create(made, d->size, d->from, &d->spec);
	if (status == EXIT_OK) {
		status = program_create(r, d, image_contents, d->volume ?: made);
		vnode_report_unknown(r->name, status);
	}
	stream_close(&made);
	if (status != EXIT_OK)
		return status;
	replace_handlers(SIG_DFL, report_interruption);
	status = program_await_new(r, false);
	replace_handlers(report_interruption, SIG_DFL);
	if (status == EXIT_REFUSED)
		explain_private_tmp(d);
	return status;
}

/* No program has written to a volume without a definition, but a command may still be filling it. */
int program_discard_unfinished(struct remote *r)
{
	const struct wire_prog_status *s = &r->status;
	int status = remote_status(r);

	if (status == EXIT_OK && !s->version && s->state_ms < ABANDONED_MS) {
		pause_ms((uint32_t)(ABANDONED_MS + ABANDONED_MS / 10 - s->state_ms));
		status = remote_status(r);
	}
	if (status == EXIT_OK && (s->version || !s->term || s->state_ms < ABANDONED_MS))
		return fail(EXIT_REFUSED, "another command is creating or restoring it; try again");
	return status ?: program_discard(r);
}

int program_run_cmd(struct args *args)
{
	struct remote r = { .here = false };
	int status = remote_name(args, &r);
	const struct desired_state *s;
	struct definition d;

	if (status != EXIT_OK)
		return status;
	definition_init(&d, r.name);
	status = definition_parse(args, &d);
	if (status == EXIT_OK && d.spec.data.len)
		status = image_check(d.from, d.spec.data);
	s = status == EXIT_OK ? desired_peek(false) : NULL;
	if (s && desired_find(s, VNODE_KIND, scratch_text(r.name)) && program_is_unfinished(&r))
		status = program_discard_unfinished(&r);
	status = status ?: program_run(&r, &d);
	if (status == EXIT_OK && d.spec.port && !d.listens.given && !d.spec.has_vip)
		fprintf(stderr,
			"xosctl: only programs can connect; to admit other clients, run 'xosctl vnode restart %.*s listen %s'\n",
			TEXT(r.name), d.spec.more_ports.n ? "PORTS" : "PORT");
	return status;
}

static int current_definition(struct remote *r, struct definition *d)
{
	int status = remote_status(r);

	d->size = r->status.size;
	if (status == EXIT_OK && spec_load(scratch_copy(r->status.spec), &d->spec))
		return fail(EXIT_REFUSED,
			    "%.*s has no program yet; if its creation was interrupted, delete it",
			    TEXT(r->name));
	return status;
}

/* Return: the latest specification that is not known to fail, or no bytes. */
static struct bytes working_spec(const struct wire_prog_status *s, struct wire_prog_spec old)
{
	struct buf b = scratch_buf(WIRE_VOL_META_MAX);

	if (old.has_fallback)
		return scratch_copy(old.fallback);
	old.has_confirms = old.has_undone = old.has_tried = old.stopped = old.shares_ports = false;
	if (program_is_failing(s) || wire_prog_spec_encode(&old, &b))
		return bytes_str("");
	return buf_bytes(&b);
}

static bool runs_the_same(struct wire_prog_spec spec, struct bytes other)
{
	struct buf b = scratch_buf(WIRE_VOL_META_MAX);

	spec.stopped = false;
	return !wire_prog_spec_encode(&spec, &b) && bytes_eq(buf_bytes(&b), other);
}

/* A fallback reserves its ports until the trial ends, which for a stopped program may be never. */
static bool releases_port(const struct wire_prog_spec *spec, struct bytes before)
{
	struct wire_prog_port ports[WIRE_PROG_PORTS_MAX];
	uint8_t memory[CLAIM_SIZE_MAX];
	struct wire_prog_claim kept;
	struct wire_prog_spec old;

	if (wire_prog_spec_decode(before, &old) ||
	    wire_set_decode(&wire_prog_claim_set, claim_encode(0, spec, NULL, memory), &kept))
		return false;
	for (uint32_t n = spec_ports(&old, ports); n--;) {
		if (ports[n].listen && !claim_reserves(&kept, ports[n].listen))
			return true;
	}
	return false;
}

/* The primary accepts only the version that follows its own. May return conflict(). */
static int send_change(struct remote *r, const struct wire_vol_config *config)
{
	int status;

	r->tolerated = EBUSY;
	status = remote_call(r, &wire_vol_config_msg, config);
	r->tolerated = 0;
	if (status != EXIT_OK || !r->error)
		return status;
	return conflict(scratch_printf("%.*s: %.*s", TEXT(r->name), TEXT(r->reply)));
}

/* The primary replaces a definition that does not start by the previous one, unless that was failing too. */
int program_change(struct remote *r, struct definition *d)
{
	const struct wire_prog_status *s = &r->status;
	struct wire_vol_config config = { .version = s->version + 1 };
	struct wire_prog_spec old;
	struct bytes before;
	bool trial;
	int status;

	if (d->from || d->replicas || d->where)
		return fail(EXIT_SYNTAX,
			    "from, replicas and where do not apply here; see 'xosctl vnode place'");
	if (d->size < s->size)
		return fail(EXIT_REFUSED, "the volume has %llu MiB and cannot shrink",
			    (unsigned long long)s->size >> 20);
	if (spec_load(scratch_copy(s->spec), &old))
		return fail(EXIT_REFUSED, "another command has replaced the program; try again");
	before = working_spec(s, old);
	status = definition_check_change(d, &old);
	status = status ?: definition_encode(d, &config) ?: program_check(r, d);
	status = status ?: oci_store(r, d, &config);
	if (status != EXIT_OK)
		return status;
	trial = before.len && !runs_the_same(d->spec, before) &&
		!(d->spec.stopped && releases_port(&d->spec, before));
	if (trial && !add_fallback(d->spec, before, &config.meta) && !d->spec.stopped)
		return fail(
			EXIT_REFUSED,
			"the old and the new options are too long to be kept together, so the change could not be undone; make it with 'stopped', and then start the program");
	status = send_change(r, &config);
	if (status != EXIT_OK)
		return status;
	deployed_record(scratch_text(r->name), false);
	status = await_version(r, config.version, trial, false);
	if (status == EXIT_OK)
		return check_stored(r, &d->spec);
	if (status == EXIT_REFUSED)
		explain_private_tmp(d);
	if (status != EXIT_REFUSED || !trial)
		return status;
	fputs(RETURNING, stderr);
	return program_await(r, config.version + 1) ?: EXIT_REFUSED;
}

int program_await_return(struct remote *r)
{
	struct definition d = { .size = 0 };
	struct wire_prog_spec spec;
	int status = program_await(r, 1);

	if (status != EXIT_REFUSED || wire_prog_spec_decode(r->status.spec, &spec) ||
	    !spec.has_fallback || spec.fallback.len || current_definition(r, &d))
		return status;
	d.spec.stopped = true;
	if (program_change(r, &d) == EXIT_OK)
		fputs("xosctl: it is stopped, and keeps its data\n", stderr);
	return status;
}

static int try_program_restart(struct args *args)
{
	struct definition d = { .size = 0 };
	struct remote r = { .here = false };
	int status = remote_name(args, &r) ?: current_definition(&r, &d);

	d.spec.stopped = false;
	return status ?: definition_parse(args, &d) ?: program_change(&r, &d);
}

int program_restart_cmd(struct args *args)
{
	return retry_command(try_program_restart, args);
}

static int try_program_pull(struct args *args)
{
	struct definition d = { .size = 0 };
	struct remote r = { .here = false };
	int status = remote_name(args, &r) ?: args_end(args) ?: current_definition(&r, &d);
	char *words[] = { "image", scratch_text(d.spec.image) };

	if (status == EXIT_OK && !oci_can_change(words[1]))
		return fail(EXIT_REFUSED, "%.*s has no image with a tag; see 'xosctl vnode status'",
			    TEXT(r.name));
	status = status ?: definition_parse(&(struct args){ 2, words }, &d);
	if (status != EXIT_OK || d.new_image)
		return status ?: program_change(&r, &d);
	print_open_object(NULL);
	print_bytes(PRINT_ANY, "name", "%s", r.name);
	print_bytes(PRINT_ANY, "digest", " is up to date with %s", d.spec.image_digest);
	print_close_object();
	print_nl();
	return EXIT_OK;
}

int program_pull_cmd(struct args *args)
{
	return retry_command(try_program_pull, args);
}

static int set_stopped(struct args *args, bool stopped)
{
	struct definition d = { .size = 0 };
	struct remote r = { .here = false };
	int status = remote_name(args, &r) ?: args_end(args) ?: current_definition(&r, &d);

	if (status != EXIT_OK || d.spec.stopped == stopped)
		return status ?: program_await(&r, r.status.version);
	d.spec.stopped = stopped;
	return program_change(&r, &d);
}

static int try_program_stop(struct args *args)
{
	return set_stopped(args, true);
}

int program_stop_cmd(struct args *args)
{
	return retry_command(try_program_stop, args);
}

static int try_program_start(struct args *args)
{
	return set_stopped(args, false);
}

int program_start_cmd(struct args *args)
{
	return retry_command(try_program_start, args);
}

static int try_program_grow(struct args *args)
{
	struct definition d = { .size = 0 };
	struct remote r = { .here = false };
	int status = remote_name(args, &r) ?: current_definition(&r, &d);

	status = status ?: definition_size(args, &d.size) ?: args_end(args);
	return status != EXIT_OK || d.size == r.status.size ? status : program_change(&r, &d);
}

int program_grow_cmd(struct args *args)
{
	return retry_command(try_program_grow, args);
}

int program_move_cmd(struct args *args)
{
	struct wire_prog_move m = { .term = 0 };
	struct remote r = { .here = false };
	const struct wire_prog_status *s = &r.status;
	int status = remote_name(args, &r);
	struct xos_addr from;

	m.has_to = args_match(args, "to") || args->argc;
	if (status == EXIT_OK && m.has_to)
		status = args_replica(args, r.name, &m.to);
	status = status ?: args_end(args) ?: remote_status(&r);
	from = s->node;
	for (int i = 0; status == EXIT_OK && i < START_POLLS; usleep(POLL_US)) {
		/* The primary bounds the time for the stop. */
		i += s->state != WIRE_PROG_STATE_STOPPING;
		if (m.has_to ? xos_addr_eq(&s->node, &m.to) : !xos_addr_eq(&s->node, &from))
			return program_await(&r, s->version);
		if (m.term != s->term) {
			m.term = s->term;
			status = remote_call(&r, &wire_prog_move_msg, &m);
		}
		status = status ?: remote_status(&r);
	}
	return status ?:
			fail(EXIT_TIMEOUT,
			     "the program has not moved; see 'xosctl vnode status %.*s'",
			     TEXT(r.name));
}
