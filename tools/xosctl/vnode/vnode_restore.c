// SPDX-License-Identifier: GPL-2.0-or-later
/* Restore a service or a program: under a free name, in place, or into a rebuilt grid. */
#include "vnode_backup.h"

#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include <common/base/minmax.h>
#include <common/env/level.h>
#include <common/wire/generated/program.h>
#include <common/wire/generated/vctl.h>
#include <grid/desired/machines.h>
#include <grid/desired/maintenance.h>
#include <vnode/container/vnode.h>

#include "admin/members.h"
#include "backup/age.h"
#include "backup/check.h"
#include "backup/grid_key.h"
#include "backup/lack.h"
#include "backup/scheduled.h"
#include "backup/vnodes.h"
#include "cmd/select_where.h"
#include "cmd/text.h"
#include "confirm.h"
#include "deploy.h"
#include "desired.h"
#include "failure.h"
#include "gridfile/change.h"
#include "gridfile/inputs.h"
#include "machine_names.h"
#include "program/program_impl.h"
#include "replace.h"
#include "restore_request.h"
#include "stream.h"
#include "usage.h"

/* A vnoded that has just started appears in selections within this time. */
#define APPEAR_S    5
#define COPY_WAIT_S 30
#define POLL_MS	    200

static int run(struct vnode_restore *r, enum vnode_restore_step step)
{
	rewind(r->file);
	return program_backup_is(r->file) ? program_backup_restore(r, step) :
					    vnode_service_restore(r, step);
}

/* The grid replaces replicas that were placed by hand with the same number. */
static bool find_placement(const struct desired_state *state, const char *name,
			   struct vnode_spec *out)
{
	const struct desired_entry *e = desired_find(state, VNODE_KIND, name);
	struct wire_deploy_entry entry;

	if (!e)
		return false;
	if (!vnode_spec_find(state, name, out) &&
	    !wire_set_decode(&wire_deploy_entry_set, e->value, &entry))
		out->replicas = entry.members.n;
	return true;
}

static bool responds(struct bytes name, struct vnode_info *info)
{
	struct client *c;

	return !agent_open(AGENT_VNODED, &c) &&
	       !vnode_describe_call(c, name, vnode_info_item, info);
}

static uint32_t count_machines(const struct vnode_restore *service,
			       const struct desired_state *state, struct bytes where)
{
	const struct machine_match *found;
	uint32_t n = 0;

	for (uint32_t i = machines_select("vnoded", where, &found); i--;) {
		bool takes = found[i].agent.port && !machine_drained(state, found[i].machine);

		for (uint32_t j = 0; service && j < service->hosts_n; j++)
			takes |= xos_addr_eq(&service->hosts[j], &found[i].agent);
		n += takes;
	}
	return n;
}

static uint32_t await_machines(const struct vnode_restore *service, struct bytes where,
			       uint32_t needed)
{
	const struct desired_state *state = desired_peek(true);
	time_t until = time(NULL) + APPEAR_S;
	uint32_t n = needed;

	while (state && (n = count_machines(service, state, where)) < needed && time(NULL) < until)
		pause_ms(POLL_MS);
	return n;
}

uint32_t vnode_restore_count_machines(struct bytes where, uint32_t wanted)
{
	return await_machines(NULL, where, wanted);
}

int vnode_restore_check_machines(const struct vnode_restore *service, struct bytes where,
				 uint32_t needed)
{
	int status = select_check_syntax("where", where);
	uint32_t n = status ? needed : await_machines(service, where, needed);

	if (n >= needed)
		return status;
	return fail(
		EXIT_REFUSED,
		"too few machines can take a replica: %u of %u; nothing was changed. Check the query "
		"'%s' with 'xosctl select', undrain machines, or give another 'where' or 'replicas'",
		n, needed, where.len ? scratch_text(where) : "true");
}

static const char *differences(const char *kind, struct bytes before, struct bytes after)
{
	const char *text = change_text(kind, "", &before, after);

	return *text ? text + strlen(", ") : NULL;
}

void vnode_restore_compare(struct vnode_restore *r, const char *kind, struct bytes present,
			   struct bytes of_backup, struct bytes result)
{
	r->changes = differences(kind, present, result);
	r->kept = r->definition ? NULL : differences(kind, present, of_backup);
}

/* A machine that is cut off could delete the virtual node, but not create it again. */
static int check_connected(const struct vnode_restore *r)
{
	return r->origin ? desired_check_store() : EXIT_OK;
}

static void find_hosts(struct vnode_restore *r, const struct desired_state *state, const char *name)
{
	char machine[PLACE_TEXT_MAX];
	struct wire_deploy_member m;

	r->hosts_n = 0;
	for (size_t pos = 0;
	     desired_replica_next(desired_find(state, VNODE_KIND, name), &pos, &m);) {
		if (!machine_retiring(state, text_of(m.machine, machine, sizeof(machine))))
			r->hosts[r->hosts_n++] = m.addr;
	}
}

/* The clients of a program connect to the machines of its replicas. */
static void name_hosts(const char *name)
{
	const struct desired_state *state = desired_peek(true);
	char machine[PLACE_TEXT_MAX], list[WIRE_VN_MEMBERS_MAX * (PLACE_TEXT_MAX + 1)] = "",
										   *end = list;
	struct wire_deploy_member m;

	for (size_t pos = 0;
	     state && desired_replica_next(desired_find(state, VNODE_KIND, name), &pos, &m);)
		end = stpcpy(stpcpy(end, " "), desired_machine_at(state, &m.addr, machine));
	if (*list)
		backup_notice("%s is now on%s", name, list);
}

bool vnode_restore_has_replicas(const struct vnode_restore *r)
{
	const struct desired_state *state = desired_peek(true);
	const char *name = scratch_text(r->name);
	struct wire_deploy_member m;
	struct vnode_spec spec;
	uint32_t n = 0;

	if (!state || !vnode_spec_find(state, name, &spec))
		return false;
	for (size_t pos = 0; desired_replica_next(desired_find(state, VNODE_KIND, name), &pos, &m);)
		n++;
	return n >= spec.replicas ||
	       (n >= r->hosts_n && n >= count_machines(r, state, bytes_str(spec.where)));
}

bool vnode_restore_await_copies(const struct vnode_restore *r)
{
	uint32_t limit_ms = xosctl.timeout_ms == XOSCTL_TIMEOUT_MS ? PATIENT_MS : xosctl.timeout_ms;
	time_t until = time(NULL) + limit_ms / 1000, untroubled = time(NULL);
	struct vnode_info info;

	while (!vnode_restore_has_replicas(r)) {
		if (responds(r->name, &info) && !info.m.problem.len)
			untroubled = time(NULL);
		if (time(NULL) >= until || time(NULL) >= untroubled + COPY_WAIT_S)
			return false;
		pause_ms(POLL_MS);
	}
	return true;
}

/* A service starts with one replica, so at first it does not survive the loss of this machine. */
static void await_replicas(struct vnode_restore *r, const char *name)
{
	const struct desired_state *state;
	uint32_t machines;

	if (!r->replicas)
		return;
	if (desired_store_is_down()) {
		lack_add(
			&r->lacks,
			"the store is unavailable here, so %s has one replica for now; the grid adds the others later",
			name);
		return;
	}
	if (!vnode_restore_await_copies(r))
		lack_add(&r->lacks, "%s still lacks replicas; see \"xosctl vnode show %s\"", name,
			 name);
	state = *r->where ? desired_peek(false) : NULL;
	machines = state ? count_machines(r, state, bytes_str(r->where)) : r->replicas;
	if (machines < r->replicas)
		lack_add(
			&r->lacks,
			"the query '%s' finds machines for only %u of %u replicas of %s; add machines, or change it with \"xosctl vnode place\"",
			r->where, machines, r->replicas, name);
}

/* Only under a free name may a program's backup become another virtual node. */
static int check_same(const struct vnode_restore *r, const char *name, struct bytes service)
{
	struct wire_prog_file head;
	uint16_t type;
	bool program;

	rewind(r->file);
	if (!vnode_backup_is(r->file))
		return EXIT_OK;
	program = !wire_prog_file_decode(backup_next(&(struct backup_file){ .f = r->file }, &type),
					 &head);
	if (program && !bytes_eq(head.name, r->name))
		return fail(EXIT_REFUSED, "%s is a backup of %s; to use it for %s, delete %s first",
			    r->path, scratch_text(head.name), name, name);
	if (service.len && program != vnode_file_is_program(service))
		return fail(EXIT_REFUSED,
			    "%s is a backup of a %s, which %s is not; check both names", r->path,
			    program ? "program" : "service", name);
	return EXIT_OK;
}

struct description {
	struct vnode_info info;
	uint32_t replicas;
};

static int take_replicas(void *description, uint16_t type, struct bytes msg)
{
	struct wire_vctl_item m;

	if (type == WIRE_VCTL_ITEM && !wire_vctl_item_decode(msg, &m))
		((struct description *)description)->replicas = m.replicas;
	return 0;
}

static bool is_replicated(struct client *vnoded, struct bytes name)
{
	struct description d = { .replicas = 0 };

	return !vnode_describe_call(vnoded, name, take_replicas, &d.info) && d.replicas > 1;
}

/* A vnoded can run without xosd, and then has no placements. */
static int find_existing(struct vnode_restore *r, const char *name)
{
	struct desired_state *state = NULL;
	struct client xosd, *vnoded;
	int status = agent_open(AGENT_VNODED, &vnoded);
	struct vnode_info info;

	if (status == EXIT_OK && !agent_connect(AGENT_XOSD, xosctl.timeout_ms, &xosd)) {
		client_close(&xosd);
		status = desired_read(&state);
	}
	r->exists = status == EXIT_OK && responds(r->name, &info);
	r->replicated = r->exists && !state && is_replicated(vnoded, r->name);
	if (r->exists)
		status = check_same(r, name, info.m.file);
	rewind(r->file);
	if (status == EXIT_OK && r->exists && state &&
	    machine_retiring(state, desired_local_machine()) && !program_backup_is(r->file))
		status = fail(EXIT_REFUSED,
			      "this machine is being retired; restore the service on another");
	if (status == EXIT_OK && r->exists && !state && info.m.replicas)
		status = fail(
			EXIT_REFUSED,
			"the grid places the replicas of %s, but xosd does not run here; start it, or use another machine",
			name);
	r->origin = state ? state->origin : 0;
	if (state && r->exists)
		find_hosts(r, state, name);
	if (state)
		find_placement(state, name, &r->placement);
	free(state);
	return status;
}

static int create(struct vnode_restore *r)
{
	bool quiet = failure_options.quiet, existed;
	struct vnode_info info;
	int status;

	failure_options.quiet = true;
	existed = responds(r->name, &info);
	failure_options.quiet = quiet;
	status = run(r, RESTORE_CREATE);
	if (status == EXIT_OK)
		await_replicas(r, scratch_text(r->name));
	if (status == EXIT_REFUSED && existed && !print_options.json)
		backup_notice("to restore an existing virtual node in place, add 'replace'");
	return status;
}

static void finish(struct vnode_restore *r)
{
	const char *name = scratch_text(r->name);

	rewind(r->file);
	if (program_backup_is(r->file)) {
		name_hosts(name);
		return;
	}
	if (r->replicated && !r->replicas)
		lack_add(
			&r->lacks,
			"without xosd, %s has one replica; add the others with \"xosctl vnode replica add\"",
			name);
	await_replicas(r, name);
}

/* Both states are on the disks for a while. A small one needs only a small margin for the store. */
static int check_space(const struct vnode_restore *r)
{
	const uint64_t needed = r->size + min_u64(r->size, BACKUP_RESERVE_MIN);
	const char *query = scratch_printf("disk-free < %" PRIu64, needed);
	const struct machine_match *full;

	for (uint32_t i = r->hosts_n ? machines_select("vnoded", bytes_str(query), &full) : 0;
	     i--;) {
		for (uint32_t j = 0; j < r->hosts_n; j++) {
			if (xos_addr_eq(&r->hosts[j], &full[i].agent))
				return fail(
					EXIT_REFUSED,
					"%s needs %" PRIu64
					" MiB free to hold both states; nothing was changed. Free space, or first run \"xosctl vnode delete %s purge\"",
					full[i].machine, (needed >> 20) + 1, scratch_text(r->name));
		}
	}
	return EXIT_OK;
}

static int check(struct vnode_restore *r, bool in_place)
{
	const char *name = scratch_text(r->name);
	int status = find_existing(r, name);

	if (status == EXIT_OK && in_place && r->exists)
		status = check_connected(r);
	status = status ?: run(r, RESTORE_CHECK);
	if (status == EXIT_OK && r->exists && !in_place)
		return fail(EXIT_REFUSED, "%s exists already; add 'replace' to restore it in place",
			    name);
	return status ?: check_space(r);
}

static int create_again(struct vnode_restore *r)
{
	int status = run(r, RESTORE_CREATE);

	if (status == EXIT_OK)
		finish(r);
	return status;
}

static int replace(struct vnode_restore *r)
{
	struct remote present = { .name = r->name };
	uint64_t previous = 0;
	int status;

	if (!r->exists)
		return create_again(r);
	r->purpose = RESTORE_REPLACE;
	if (program_is_unfinished(&present))
		return program_discard_unfinished(&present) ?: create_again(r);
	if (vnode_query_group(r->name, &previous) || !previous)
		return fail(EXIT_REFUSED, "%s no longer responds, so nothing was changed",
			    scratch_text(r->name));
	status = run(r, RESTORE_PREPARE) ?: replace_begin(r, previous) ?: create_again(r);
	if (!r->replacement->m.previous)
		return status;
	status = replace_settle(r, status);
	if (status == EXIT_REFUSED && r->kept && !r->replacement->cancelling)
		backup_notice("if the data needs the definition of the backup, add 'definition'");
	return status;
}

int vnode_restore_carry_out(struct vnode_restore *r)
{
	struct client *vnoded;

	return vnode_open_patient(&vnoded) ?: check(r, true) ?: replace(r);
}

/* The worker would act with more permissions than an operator has, and it does not run without xosd. */
static bool may_submit(const struct vnode_restore *r)
{
	const struct agent_probe before = agent_probe_begin(xosctl.timeout_ms);
	const bool may = r->origin && !agent_need_admin();

	agent_probe_end(before);
	return may;
}

static int replace_here(struct vnode_restore *r)
{
	inputs_reset(INPUTS_LOCAL);
	if (r->exists &&
	    (r->origin ? !grid_is_upgraded() : agent_level(AGENT_VNODED) < FEATURE_LEVEL_0_5))
		return fail(
			EXIT_REFUSED,
			"release 0.4.0 could not undo a restore in place; upgrade all machines first");
	r->replacement = scratch_alloc(sizeof(*r->replacement));
	return replace(r);
}

/* Between the steps of an earlier restore, the name is free. */
static bool is_taken(const struct vnode_restore *r)
{
	const struct desired_state *s = r->exists || !r->origin ? NULL : desired_peek(true);

	return r->exists || (s && replacement_is_running(s, r->name));
}

static void announce(const struct vnode_restore *r, const char *name)
{
	if (r->changes)
		backup_notice("the restore changes the definition of %s: %s", name, r->changes);
	if (r->kept)
		backup_notice(
			"%s keeps its present definition; 'definition' would restore that of the backup",
			name);
}

static void print_definition(const struct vnode_restore *r)
{
	if (r->changes) {
		print_break();
		print_bytes(PRINT_ANY, "changes", "the definition changes: %s",
			    bytes_str(r->changes));
	}
	if (r->kept) {
		print_break();
		print_bytes(PRINT_ANY, "kept", "only 'definition' would change: %s",
			    bytes_str(r->kept));
	}
}

static int restore_in_place(struct vnode_restore *r, const char *name)
{
	int status = EXIT_OK;

	announce(r, name);
	/* Its placement can change while the question is open. */
	if (is_taken(r) && r->purpose != RESTORE_WITH_KEYS && confirm_asks()) {
		inputs_reset(INPUTS_RECORDED);
		status = confirm("%s loses all changes since the backup.", name) ?: check(r, true);
	}
	return status ?: is_taken(r) && may_submit(r) ? restore_request_submit(r) : replace_here(r);
}

static int restore(struct vnode_restore *r, bool in_place, bool dry_run)
{
	const char *name = scratch_text(r->name);
	int status;

	if (!in_place && !dry_run)
		return create(r);
	inputs_reset(INPUTS_RECORDED);
	status = check(r, in_place);
	if (status == EXIT_OK && !dry_run)
		status = restore_in_place(r, name);
	inputs_reset(INPUTS_LOCAL);
	/* A program has printed where it runs. */
	if (status != EXIT_OK || (!dry_run && print_options.json))
		return status;
	print_open_object(NULL);
	print_string(PRINT_ANY, "action", "%s", r->exists ? "replace" : "add");
	print_string(PRINT_ANY, "name", " virtual node %s", name);
	print_text(dry_run ? "; dry run, nothing was changed" : ": done");
	if (dry_run)
		print_definition(r);
	print_close_object();
	print_nl();
	return EXIT_OK;
}

/* Pass the next option, with its value, on to the service or the program. */
static void pass_on(struct args *from, struct args *to)
{
	static const char usage[] =
		"data DIRECTORY port PORT replicas N where QUERY" PROGRAM_WORDS(WORD_USAGE);
	int n = strcmp(*from->argv, "--") ? 1 + (usage_value(usage, *from->argv) != USAGE_NONE) :
					    from->argc;

	while (n-- && from->argc)
		to->argv[to->argc++] = args_next(from);
}

int vnode_restore(struct bytes name, const char *path, struct args *rest)
{
	char file[PATH_MAX], text[WIRE_VN_NAME_MAX + 1];
	struct vnode_restore r = { .name = name, .path = file, .options.argv = rest->argv };
	bool in_place = false, dry_run = false;
	int status = EXIT_OK;
	FILE *identity = NULL;

	while (status == EXIT_OK && rest->argc) {
		if (args_match(rest, "replace"))
			in_place = true;
		else if (args_match(rest, "definition"))
			r.definition = true;
		else if (args_match(rest, "dry-run"))
			dry_run = true;
		else if (args_match(rest, "partial"))
			r.partial = true;
		else if (args_match(rest, "identity"))
			status = age_take_identity(rest, &identity);
		else
			pass_on(rest, &r.options);
	}
	status = status ?: backup_set_select(path, text_of(name, text, sizeof(text)), file);
	status = status						 ?:
			 age_open_input(file, identity, &r.file) ?:
								   vnodes_select(&r.file, file, text);
	status = status ?: restore(&r, in_place, dry_run);
	stream_close(&identity);
	stream_close(&r.file);
	stream_close(&r.saved_file);
	return status ?: lack_report("the restore has ended", r.lacks, r.partial);
}

int vnode_restore_with_keys(const struct desired_state *saved, const char *name, FILE *file,
			    const char *path, bool in_place, bool definition, const char **lacks)
{
	struct vnode_restore r = { .name = bytes_str(name),
				   .path = path,
				   .file = file,
				   .purpose = RESTORE_WITH_KEYS,
				   .definition = definition,
				   /* vnode_restore_check_early() has decided. */
				   .partial = true };
	int status;

	if (saved)
		find_placement(saved, name, &r.placement);
	status = in_place ? restore(&r, true, false) : create(&r);
	stream_close(&r.saved_file);
	*lacks = r.lacks;
	return status;
}

int vnode_restore_check_early(const char *name, FILE *file, const char *path, bool definition,
			      bool partial)
{
	struct vnode_restore r = { .name = bytes_str(name),
				   .path = path,
				   .file = file,
				   .purpose = RESTORE_WITH_KEYS,
				   .definition = definition,
				   .partial = partial,
				   .early = true };
	int status = find_existing(&r, name);

	return status || !r.exists ? status : run(&r, RESTORE_CHECK) ?: check_space(&r);
}

/* The file @mark exists while the virtual node may be the work of this restore. */
static int create_marked(struct vnode_restore *r, const char *mark)
{
	int status, fd = open(mark, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	struct vnode_info info;

	if (fd < 0 && errno != EEXIST)
		return fail(EXIT_REFUSED, "%s: %s", mark, strerror(errno));
	if (fd >= 0)
		close(fd);
	status = run(r, RESTORE_CREATE);
	if (fd >= 0 && status == EXIT_REFUSED && !responds(r->name, &info))
		unlink(mark);
	return status;
}

int vnode_rebuild(const struct desired_state *saved, const char *name, const char *path,
		  const char **lacks)
{
	struct vnode_restore r = { .name = bytes_str(name), .path = path, .purpose = RESTORE_GRID };
	struct vnode_info info;
	bool complete = true;
	char mark[PATH_MAX];
	struct client *vnoded;
	int status = agent_open(AGENT_VNODED, &vnoded) ?: stream_open_input(path, &r.file);

	if (status != EXIT_OK)
		return status;
	snprintf(mark, sizeof(mark), "%s+started", path);
	find_placement(saved, name, &r.placement);
	/* An interrupted attempt leaves a virtual node that has no program or no service file yet. */
	if (!responds(r.name, &info))
		status = create_marked(&r, mark);
	else if (access(mark, F_OK))
		status = fail(EXIT_REFUSED,
			      "another command has created it; delete either it or %s", path);
	else if (vnode_file_is_program(info.m.file))
		status = program_is_defined(r.name, &complete);
	else if (!info.m.file.len)
		complete = false;
	else if (!info.m.started)
		status = fail(EXIT_REFUSED,
			      "its service has not started; see \"xosctl vnode show %s\"", name);
	if (status == EXIT_OK && !complete)
		status = run(&r, RESTORE_PREPARE)		 ?:
				 vnode_discard(r.name, false, 0) ?:
								   run(&r, RESTORE_CREATE);
	fclose(r.file);
	*lacks = r.lacks;
	return status;
}
