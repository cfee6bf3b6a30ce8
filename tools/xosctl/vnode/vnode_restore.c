// SPDX-License-Identifier: GPL-2.0-or-later
/* Restore a service or a program: under a free name, in place, or into a rebuilt grid. */
#include "vnode_backup.h"

#include <fcntl.h>
#include <glob.h>
#include <libgen.h>
#include <limits.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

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
#include "machine_names.h"
#include "program/program_impl.h"
#include "saved_placement.h"
#include "stream.h"
#include "usage.h"

/* A vnoded that has just started appears in selections within this time. */
#define APPEAR_S    5
#define COPY_WAIT_S 30
#define POLL_MS	    200
/* Beside a saved state, which is encrypted: the name of its virtual node. */
#define NAME_SUFFIX ".name"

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

/* Return: 0 if the virtual node does not respond. */
static uint64_t group_of(struct bytes name)
{
	uint64_t group = 0;

	vnode_query_group(name, &group);
	return group;
}

static int delete_and_restore(struct vnode_restore *r)
{
	return run(r, RESTORE_DELETE) ?: run(r, RESTORE_CREATE);
}

static int roll_back(const struct vnode_restore *failed, const char *path)
{
	struct vnode_restore r = *failed;
	int status = age_open_input(path, NULL, &r.file);
	struct vnode_info info;

	r.path = path;
	r.purpose = RESTORE_ROLLBACK;
	r.options.argc = 0;
	r.definition = true;
	r.present = NULL;
	r.lacks = NULL;
	backup_notice("returning to the previous state");
	if (failed->kept)
		backup_notice("if the data needs the definition of the backup, add 'definition'");
	if (status == EXIT_OK)
		status = responds(r.name, &info) ? delete_and_restore(&r) : run(&r, RESTORE_CREATE);
	if (status == EXIT_OK)
		lack_report("the previous state is back", r.lacks, true);
	stream_close(&r.file);
	return status;
}

/* Return: the name of the virtual node whose state is saved as @path; NULL if that cannot be read. */
static const char *name_in(const char *path)
{
	char reason[SECURE_REASON_MAX], *text = scratch_alloc(KEY_TEXT_MAX);
	struct secure_blob name;

	if (secure_file_read(scratch_printf("%s" NAME_SUFFIX, path), true, &name, reason) ||
	    name.len > WIRE_VN_NAME_MAX)
		return NULL;
	return key_text(bytes_of(scratch_adopt(name.data), name.len), text);
}

/* They are not deleted, because one may be the only copy of a state. */
static void name_leftovers(void)
{
	glob_t found;

	if (glob(scratch_printf("%s/xosctl.*/" SAVED_STATE "{,.part}", stream_temp_dir()),
		 GLOB_BRACE, NULL, &found))
		return;
	for (size_t i = 0; i < found.gl_pathc; i++) {
		const char *path = found.gl_pathv[i], *name;
		struct stat st;

		/* Other users choose the names of their directories. */
		if (lstat(dirname(scratch_printf("%s", path)), &st) || !S_ISDIR(st.st_mode) ||
		    st.st_uid != geteuid())
			continue;
		name = name_in(path);
		if (strcmp(strrchr(path, '/'), "/" SAVED_STATE) != 0)
			backup_notice(
				"%s is incomplete; if no restore is running, delete its directory",
				path);
		else if (name)
			backup_notice(
				"a running or interrupted restore has saved virtual node %s in %s; once %s is restored, you can delete that directory",
				name, path, name);
		else
			backup_notice(
				"a running or interrupted restore has saved a virtual node in %s",
				path);
	}
	globfree(&found);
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

int vnode_restore_open_saved(struct vnode_restore *r)
{
	if (r->saved_file)
		rewind(r->saved_file);
	else if (age_open_input(r->saved, NULL, &r->saved_file))
		return fail(
			EXIT_REFUSED,
			"cannot read the definition of %s from its saved state; add 'definition' to use that of the backup",
			scratch_text(r->name));
	return EXIT_OK;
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

/* @saved is the file with the present state. Return: whether that file is still needed. */
static bool exchange(struct vnode_restore *r, const char *saved, int *status)
{
	const char *name = scratch_text(r->name);
	struct vnode_info info;

	*status = run(r, RESTORE_DELETE);
	if (*status != EXIT_OK) {
		uint64_t group = *status == EXIT_REFUSED && r->group ? group_of(r->name) : 0;

		if (group && group != r->group) {
			backup_notice(
				"another command has replaced %s meanwhile, so the backup was not loaded; the state before that is in %s",
				name, saved);
			return true;
		}
		backup_notice(
			"the backup was not loaded, because the deletion of %s is not confirmed; replicas that did not respond may still serve, or delete it later",
			name);
	} else {
		*status = run(r, RESTORE_CREATE);
		if (*status == EXIT_OK ||
		    (*status == EXIT_REFUSED && roll_back(r, saved) == EXIT_OK))
			return false;
		if (responds(r->name, &info))
			backup_notice(
				"%s exists again. If another command has created it, it may have newer data, and you should leave it as it is",
				name);
		else
			backup_notice("%s was deleted, and its replacement is not known to run",
				      name);
	}
	backup_notice(
		"when \"xosctl status\" shows that the grid serves, repeat the command to finish the restore, or return to the previous state with \"xosctl vnode restore %s %s replace definition\"",
		name, saved);
	return true;
}

/* The file outlasts an interruption, so it is encrypted to a key that does too. */
static int save_present(const struct vnode_restore *r, const char *path, const char *recipient)
{
	char reason[SECURE_REASON_MAX];
	const char *lacks = NULL;
	struct backup_file f;

	if (secure_file_write(scratch_printf("%s" NAME_SUFFIX, path), 0600, r->name.data,
			      r->name.len, reason))
		return fail(EXIT_REFUSED, "%s", reason);
	return backup_create_for(&f, path, recipient) ?:
		       backup_close(&f, path, vnode_backup_write(r->name, &f, path, &lacks));
}

/* The present state is saved first, because the backup may turn out not to start. */
static int replace(struct vnode_restore *r)
{
	char dir[PATH_MAX / 2], path[PATH_MAX], recipient[AGE_RECIPIENT_SIZE];
	struct remote present = { .name = r->name };
	int status;

	r->purpose = RESTORE_REPLACE;
	if (program_is_unfinished(&present))
		return program_discard_unfinished(&present) ?: run(r, RESTORE_CREATE);
	if (account_key_recipient(recipient))
		return EXIT_REFUSED;
	snprintf(dir, sizeof(dir), "%s/xosctl.XXXXXX", stream_temp_dir());
	if (!mkdtemp(dir))
		return stream_temp_failed(errno);
	snprintf(path, sizeof(path), "%s/" SAVED_STATE, dir);
	r->group = group_of(r->name);
	status = save_present(r, path, recipient) ?: saved_placement_write(r, dir);
	if (status != EXIT_OK) {
		stream_remove_tree(dir);
		if (status != EXIT_REFUSED)
			return fail(
				status,
				"cannot save the present state, so nothing was changed; repeat the command, if necessary on another machine");
		return fail(
			status,
			"cannot save the present state, so nothing was changed. If another command "
			"is restoring it, wait for that; otherwise, to discard it, run \"xosctl vnode delete %.*s force\" first",
			(int)r->name.len, r->name.data);
	}
	/* Again, because the confirmation and the backup take time. */
	status = check_connected(r);
	r->group = r->group ?: group_of(r->name);
	if (status != EXIT_OK) {
		stream_remove_tree(dir);
		return status;
	}
	backup_notice("the present state is in %s until the restore has succeeded", path);
	stream_close(&r->saved_file);
	r->saved = scratch_printf("%s", path);
	if (!exchange(r, path, &status))
		stream_remove_tree(dir);
	return status;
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

/* The hosts alone do not suffice: an interrupted restore may have left only one. */
static bool has_replicas(const struct vnode_restore *r, const char *name)
{
	const struct desired_state *state = desired_peek(true);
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

/* Return: false if the grid has reported a problem for COPY_WAIT_S, or the time is up. */
static bool await_copies(const struct vnode_restore *r, const char *name)
{
	uint32_t limit_ms = xosctl.timeout_ms == XOSCTL_TIMEOUT_MS ? PATIENT_MS : xosctl.timeout_ms;
	time_t until = time(NULL) + limit_ms / 1000, untroubled = time(NULL);
	struct vnode_info info;

	while (!has_replicas(r, name)) {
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
	if (!await_copies(r, name))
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
	const struct desired_state *state;
	struct vnode_info info;
	int status;

	failure_options.quiet = true;
	existed = responds(r->name, &info);
	failure_options.quiet = quiet;
	status = run(r, RESTORE_CREATE);
	state = status == EXIT_OK ? desired_peek(false) : NULL;
	if (state) {
		r->origin = state->origin;
		saved_placement_remove(r);
	}
	if (status == EXIT_OK)
		await_replicas(r, scratch_text(r->name));
	if (status == EXIT_REFUSED && existed && !print_options.json)
		backup_notice("to restore an existing virtual node in place, add 'replace'");
	return status;
}

static void finish(struct vnode_restore *r, const char *name)
{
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

static int restore(struct vnode_restore *r, bool in_place, bool dry_run)
{
	bool confirmed = r->purpose == RESTORE_WITH_KEYS;
	char name[WIRE_VN_NAME_MAX + 1];
	int status;

	if (!in_place && !dry_run)
		return create(r);
	name_leftovers();
	status = find_existing(r, text_of(r->name, name, sizeof(name)));
	/* After an incomplete deletion, a majority may still serve beyond a partition. */
	if (status == EXIT_OK && in_place && (r->exists || saved_placement_read(r)))
		status = check_connected(r);
	if (status == EXIT_OK && in_place)
		r->saved = saved_state_find(r);
	status = status ?: run(r, RESTORE_CHECK);
	if (status != EXIT_OK)
		return status;
	if (r->exists && !in_place)
		return fail(EXIT_REFUSED, "%s exists already; add 'replace' to restore it in place",
			    name);
	if (!dry_run)
		announce(r, name);
	/* Its placement can change while the question is open. */
	if (!dry_run && r->exists && !confirmed && confirm_asks())
		status = confirm("%s loses all changes since the backup.", name) ?:
				 find_existing(r, name)				 ?:
				 run(r, RESTORE_CHECK);
	if (status == EXIT_OK && !dry_run)
		status = r->exists ? replace(r) : run(r, RESTORE_CREATE);
	if (status == EXIT_OK && !dry_run)
		saved_placement_remove(r);
	if (status == EXIT_OK && !dry_run)
		finish(r, name);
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

	if (status == EXIT_OK)
		r.saved = saved_state_find(&r);
	if (status == EXIT_OK && (r.exists || (r.saved && !definition)))
		status = run(&r, RESTORE_CHECK);
	stream_close(&r.saved_file);
	return status;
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
		status = delete_and_restore(&r);
	fclose(r.file);
	*lacks = r.lacks;
	return status;
}
