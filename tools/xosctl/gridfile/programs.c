// SPDX-License-Identifier: GPL-2.0-or-later
/* The section "programs". */
#include "vnodes.h"

#include <pwd.h>

#include <common/env/socket.h>
#include <grid/desired/claims.h>
#include <validate/catalog.h>

#include "failure.h"
#include "inputs.h"
#include "oci/oci.h"
#include "oci/source.h"
#include "stream.h"
#include "vip/site.h"

/* The port of a program that was just deleted may still be open. */
#define CLOSE_POLLS POLLS_IN_S

struct program_step {
	struct deployed old;
	struct definition wanted;
};

/* Return: a copy with only the options that "vnode restart" takes. */
static struct definition *without_placement(const struct definition *d)
{
	struct definition *copy = scratch_alloc(sizeof(*copy));

	*copy = *d;
	copy->from = copy->where = NULL;
	copy->replicas = 0;
	return copy;
}

static bool restarts(const struct program_step *x)
{
	return x->old.kind &&
	       !bytes_eq(deployed_encode(program_words, without_placement(x->old.program)),
			 deployed_encode(program_words, without_placement(&x->wanted)));
}

/* It must be the one that the primary would store afterwards. */
static struct bytes wanted_entry(const struct program_step *x)
{
	struct definition *d =
		without_placement(x->old.kind && !restarts(x) ? x->old.program : &x->wanted);

	d->replicas = x->wanted.replicas ?: x->old.kind ? 0 : PROGRAM_REPLICAS;
	d->where = x->wanted.where;
	return deployed_program(d);
}

static bool copies_directory(const struct program_step *x)
{
	return !x->old.kind && x->wanted.from;
}

static int upload_program(const struct step *s)
{
	const struct program_step *x = s->ctx;
	const struct definition *d = &x->wanted;
	int status = oci_prepare(d);
	FILE *volume = NULL;

	if (status == EXIT_OK && d->new_image)
		status = input_upload(input_name("image", s->name), oci_packed(d));
	if (status != EXIT_OK || !copies_directory(x))
		return status;
	status = stream_temp_file(&volume) ?: image_create(volume, d->size, d->from, &d->spec);
	status = status ?: input_upload(input_name("directory 'from'", s->name), volume);
	stream_close(&volume);
	return status;
}

static int open_uploads(const struct step *s)
{
	struct program_step *x = s->ctx;
	struct definition *d = &x->wanted;
	int status = EXIT_OK;

	if (d->new_image)
		status = input_open(input_name("image", s->name), &d->new_image->submitted);
	if (status == EXIT_OK && copies_directory(x))
		status = input_open(input_name("directory 'from'", s->name), &d->volume);
	d->from = NULL;
	return status;
}

/* The primary accepts only a change of the version in @r. An undone change may have enlarged the volume. */
static int check_unchanged(const struct remote *r, const struct program_step *x)
{
	struct definition *now = without_placement(x->old.program);
	const struct bytes planned = deployed_encode(program_words, now);

	if (!spec_load(r->status.spec, &now->spec) &&
	    bytes_eq(deployed_encode(program_words, now), planned))
		return EXIT_OK;
	return fail(EXIT_REFUSED, "another command has changed it meanwhile");
}

static int run_program(const struct step *s)
{
	struct remote r = { .name = bytes_str(s->name) };
	struct program_step *x = s->ctx;
	int status = x->old.unfinished && !s->tried ? program_discard_unfinished(&r) : EXIT_OK;

	if (!x->old.kind)
		return status ?: program_run(&r, &x->wanted);
	if (restarts(x))
		status = remote_status(&r)		?:
				 check_unchanged(&r, x) ?:
				 program_change(&r, without_placement(&x->wanted));
	return status ?:
			deployed_place(s->name, &x->old, (uint32_t)x->wanted.replicas,
				       x->wanted.where);
}

static int await_program(const struct step *s)
{
	const struct program_step *x = s->ctx;
	struct remote r = { .name = bytes_str(s->name) };
	int status = remote_status(&r) ?: program_await(&r, r.status.version);
	struct wire_prog_spec now;

	if (status != EXIT_OK || x->wanted.spec.stopped)
		return status;
	/* The plan may have seen a change that the primary has undone since. */
	if (x->old.kind && x->old.program->spec.has_fallback &&
	    !wire_prog_spec_decode(r.status.spec, &now) && now.has_undone)
		return fail(EXIT_REFUSED, "it does not start: %.*s", TEXT(now.undone));
	/* A program that keeps failing runs in between. vnoded clears the count once it is stable. */
	for (int i = 0; i < START_POLLS && status == EXIT_OK && r.status.failures; i++) {
		usleep(POLL_US);
		status = remote_status(&r);
		if (status == EXIT_OK && r.status.state != WIRE_PROG_STATE_RUNNING)
			return fail(EXIT_REFUSED, "it keeps failing; see 'xosctl vnode logs %s'",
				    s->name);
	}
	return status;
}

/* A new program that does not start is deleted, as if its step had not been interrupted. */
static int settle_program(const struct step *s, bool created)
{
	struct remote r = { .name = bytes_str(s->name) };

	return created ? program_await_new(&r, false) : await_program(s);
}

/* A default must not change the host name, the replicas or the volume. See also enum spec_migrated. */
static void keep_options(struct definition *d, const struct definition *old, const struct doc *t)
{
	struct wire_prog_spec *s = &d->spec;

	s->migrated = old->spec.migrated;
	if (doc_find(t, "nosync") || doc_find(t, "http") || old->spec.http)
		s->migrated &= ~MIGRATED_NOSYNC;
	if (doc_find(t, "shared-tmp"))
		s->migrated &= ~MIGRATED_SHARED_TMP;
	if (doc_find(t, "volatile-files"))
		s->migrated &= ~MIGRATED_VOLATILE_FILES;
	if (doc_find(t, "local-ports"))
		s->migrated &= ~MIGRATED_LOCAL_PORTS;
	if (doc_find(t, "shared-parents"))
		s->migrated &= ~MIGRATED_SHARED_PARENTS;
	if (doc_find(t, "listen"))
		s->migrated &= ~MIGRATED_LISTEN;
	if (doc_find(t, "source"))
		s->migrated &= ~MIGRATED_SOURCE;
	if (s->migrated & MIGRATED_LISTEN) {
		s->port = old->spec.port;
		s->more_ports = old->spec.more_ports;
		s->listen = old->spec.listen;
	}
	if (s->migrated & MIGRATED_SOURCE)
		s->source = old->spec.source;
	s->nosync = s->migrated & MIGRATED_NOSYNC;
	s->shared_tmp = s->migrated & MIGRATED_SHARED_TMP;
	s->volatile_files = s->migrated & MIGRATED_VOLATILE_FILES;
	s->shared_parents = s->migrated & MIGRATED_SHARED_PARENTS;
	if (s->migrated & MIGRATED_LOCAL_PORTS)
		s->local_ports = old->spec.local_ports;
	s->hostname = old->spec.hostname;
	d->replicas = old->replicas;
	d->size = old->size;
}

static int take_definition(struct program_step *x, const struct doc *t)
{
	const struct definition *old = x->old.program;
	struct definition *d = &x->wanted;
	struct wire_vol_config checked;
	int status;

	definition_init(d, bytes_str(t->key));
	d->where = "";
	if (old)
		keep_options(d, old, t);
	status = doc_options(t, program_words, d);
	status = status ?:
			  oci_pin(d, old ? &old->spec : NULL, doc_path(t, "."),
				  input_name("image", t->key));
	d->ports.given = true;
	if (status == EXIT_OK && !d->spec.command.len && !d->spec.image.len)
		return fail(EXIT_SYNTAX, "%s: 'command' or 'image' is required", t->key);
	if (status == EXIT_OK && old)
		status = definition_check_change(d, &old->spec);
	if (status == EXIT_OK && old && d->size < old->size) {
		fprintf(stderr, "Warning: the volume of %s cannot shrink; it keeps its %llu MiB.\n",
			t->key, (unsigned long long)old->size >> 20);
		d->size = old->size;
	}
	return status ?: definition_encode(d, &checked);
}

/* Only vnoded knows the address, and only root may bind a low port. */
static bool port_is_taken(const char *name, const struct wire_prog_spec *spec)
{
	struct remote r = { .name = bytes_str(name), .here = true };
	int fd = socket_dual_stack(SOCK_STREAM);
	struct xos_addr addr;
	bool taken;

	if (fd < 0)
		return false;
	failure_options.quiet = true;
	taken = !remote_call(&r, &wire_prog_spec_msg, spec) &&
		!xos_addr_parse(scratch_text(r.reply), 0, &addr) &&
		!setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){ 1 }, sizeof(int));
	failure_options.quiet = false;
	for (int i = 0; taken && i < CLOSE_POLLS; i++, usleep(POLL_US))
		taken = socket_bind(fd, &addr) && errno == EADDRINUSE;
	close(fd);
	return taken;
}

static bool listens_on(const struct wire_prog_spec *spec, uint16_t port)
{
	struct wire_prog_port ports[WIRE_PROG_PORTS_MAX];

	for (uint32_t i = 0, n = spec_ports(spec, ports); i < n; i++) {
		if (ports[i].listen == port)
			return true;
	}
	return false;
}

/* Does the thing that @s changes use @port before or, with @after, after the step? */
static bool uses_port(const struct step *s, bool after, uint16_t port)
{
	const struct bytes *value = after ? s->after : s->before;
	const struct program_step *x = s->ctx;
	const struct definition *d;

	if (value && !strcmp(s->kind, SETTING_KIND))
		return catalog_is_listener(s->name) &&
		       bytes_eq(*value, bytes_str(scratch_printf("%u", port)));
	if (!value || s->run != run_program)
		return false;
	d = after ? &x->wanted : x->old.program;
	/* claim_conflicts() compares the ports that programs will publish. */
	if (!after && listens_on(&d->spec, port))
		return true;
	return d->spec.has_vip && !d->spec.https.len &&
	       (d->spec.vip.port       ?:
			d->spec.listen ?:
					 d->spec.port) == port;
}

static int check_port(const struct plan *p, const char *name, const struct program_step *x,
		      uint16_t port)
{
	struct wire_prog_spec probe = x->wanted.spec;
	bool released = false;

	for (const struct step *s = p->v; s < p->v + p->n; s++) {
		if (s->ctx != x && uses_port(s, true, port))
			return fail(EXIT_REFUSED, "listen: %s uses port %u too; choose another one",
				    s->name, port);
		released |= uses_port(s, false, port);
	}
	probe.listen = port;
	if (released || probe.stopped || !port_is_taken(name, &probe))
		return EXIT_OK;
	return fail(EXIT_REFUSED, "listen: port %u is in use on this machine; choose another one",
		    port);
}

/* An image has its own accounts. */
static bool needs_account(const struct wire_prog_spec *spec)
{
	return !spec->image.len && !spec->stopped;
}

/* Without "where", the program must be able to run on this machine, and beside the others. */
static int check_machine(const struct plan *p, const char *name, const struct program_step *x)
{
	const struct wire_prog_spec *is = &x->wanted.spec,
				    *was = x->old.kind ? &x->old.program->spec : NULL;
	bool same_account = was && needs_account(was) && bytes_eq(was->user, is->user);
	int status = EXIT_OK;

	if (needs_account(is) && !same_account && !getpwnam(scratch_text(is->user)))
		return fail(EXIT_REFUSED, "there is no user '%.*s'; create it on every machine",
			    TEXT(is->user));
	for (uint32_t i = 0; i < WIRE_PROG_PORTS_MAX && status == EXIT_OK; i++) {
		uint16_t port = x->wanted.merged[i].listen;

		if (port && !(was && listens_on(was, port)))
			status = check_port(p, name, x, port);
	}
	return status;
}

/* Add the entries that the program @name has with the definition @d. */
static void preview_claim(const struct plan *p, const char *name, const struct definition *d,
			  struct changes *out)
{
	const struct desired_entry *e = desired_find(p->state, VNODE_KIND, name);
	struct buf b = scratch_buf(strlen(d->where) + CLAIM_SIZE_MAX);
	struct wire_deploy_entry entry;

	if (!e || wire_set_decode(&wire_deploy_entry_set, e->value, &entry) ||
	    !bytes_eq(entry.where, bytes_str(d->where)))
		entry = (struct wire_deploy_entry){ .where = bytes_str(d->where),
						    .follows_spec = true };
	if (wire_set_encode(&wire_deploy_entry_set, &entry, &b))
		return;
	*SCRATCH_PUSH(out) = (struct desired_change){ VNODE_KIND, name, .value = buf_bytes(&b) };
	*SCRATCH_PUSH(out) = (struct desired_change){
		CLAIM_KIND, name,
		.value = claim_encode(entry.group, &d->spec, NULL, scratch_alloc(CLAIM_SIZE_MAX))
	};
}

static int check_change(struct plan *p, const char *name, const struct program_step *x)
{
	const struct definition *d = &x->wanted;
	struct changes changes = plan_changes(p, NULL);
	const struct desired_state *planned;
	int status = x->old.kind || inputs_submitted() ? EXIT_OK :
							 image_check(d->from, d->spec.data);

	/* The earlier programs of the file will have changed by then. */
	for (const struct step *s = p->v; s < p->v + p->n; s++) {
		const struct program_step *other = s->ctx;

		if (s->run == run_program && (other != x || x->old.kind))
			preview_claim(p, s->name, other == x ? x->old.program : &other->wanted,
				      &changes);
	}
	status = status ?: changes_preview(p->state, changes, &planned);
	status = status ?: program_check_in(planned, bytes_str(name), d);
	if (status == EXIT_OK && !*d->where)
		status = check_machine(p, name, x);
	return status ?: deployed_check_placement(&x->old, (uint32_t)d->replicas, d->where);
}

/* A file gives a host name to one program, so each other program in it gives that name up. */
static bool owner_is_listed(const struct plan *p, const char *host)
{
	struct site old;

	return !site_find(p->state, host, &old) || !old.claimed ||
	       doc_find(doc_find(p->file, "programs"), scratch_text(old.program));
}

static int plan_program(struct plan *p, const struct doc *t)
{
	struct program_step *x = scratch_alloc(sizeof(*x));
	const struct wire_prog_spec *spec = &x->wanted.spec;
	int status = deployed_find(p, t, DESIRED_PROGRAM, &x->old) ?: take_definition(x, t);
	char vip[XOS_ADDR_STR_MAX];
	const char *site = NULL;
	struct bytes value;
	struct step *s;

	x->wanted.takes_names = true;
	for (char *rest = scratch_text(spec->https); status == EXIT_OK && rest && *rest;) {
		status = plan_name(p, "the host name", site = strsep(&rest, ","));
		x->wanted.takes_names &= owner_is_listed(p, site);
	}
	if (status == EXIT_OK && spec->has_vip && !site)
		status = plan_name(p, "the address", vip_entry_name(&spec->vip, vip));
	if (status != EXIT_OK)
		return status;
	value = wanted_entry(x);
	s = plan_add(p, STEP_STORED, DESIRED_PROGRAM, t->key, x->old.kind ? &x->old.value : NULL,
		     &value);
	if (x->old.kind && (spec->stopped || x->old.program->spec.stopped))
		s->effect = spec->stopped ? "is stopped" : "starts";
	else if (x->old.kind)
		s->effect = restarts(x) ? "restarts" : "restarts if its primary has to move";
	else if (x->old.unfinished)
		s->effect = "discards the volume of an interrupted creation or restore";
	else if (spec->port && !spec->more_ports.n && !spec->listen && !spec->has_vip)
		s->effect = "only programs can connect without \"listen\" or \"vip\"";
	s->upload = upload_program;
	s->prepare = open_uploads;
	s->run = run_program;
	s->settle = settle_program;
	s->await = await_program;
	s->ctx = x;
	s->site = site;
	s->vip = spec->has_vip && !spec->stopped ? &spec->vip : NULL;
	return s->changes ? check_change(p, t->key, x) : EXIT_OK;
}

static int plan_programs(struct plan *p, const struct doc *t)
{
	int status = EXIT_OK;

	doc_for_each(child, t)
		status = status ?: plan_program(p, child);
	/* The services have been named before. */
	desired_for_each(e, p->state, VNODE_KIND) {
		if (plan_prunes(p, e->kind, e->name))
			fields_add(&p->kept, e->kind, e->name);
	}
	return status;
}

static void export_programs(const struct desired_state *s, struct doc *out)
{
	deployed_export(s, PROGRAM_KIND, out);
}

const struct section section_programs = { "programs", plan_programs, export_programs };
