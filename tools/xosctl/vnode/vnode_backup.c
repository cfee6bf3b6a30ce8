// SPDX-License-Identifier: GPL-2.0-or-later
#include "vnode_backup.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <stdlib.h>
#include <unistd.h>

#include <common/base/be.h>
#include <common/base/crc32c.h>
#include <common/wire/generated/vctl.h>
#include <vnode/container/vnode.h>

#include "agent.h"
#include "backup/age.h"
#include "backup/backup.h"
#include "backup/check.h"
#include "backup/lack.h"
#include "failure.h"
#include "gridfile/change.h"
#include "gridfile/vnodes.h"
#include "program/program_impl.h"
#include "stream.h"
#include "vnode/deploy.h"
#include "vnode/replace.h"

/*
 * Each version has only added optional parts, so an earlier file needs no conversion: the group's
 * secret (version 2), its revision, entropy, log and files (3), the start of revision 4 (4), and
 * revision 5 with its idempotency keys and the mark of a backup without a leader (5).
 */
#define VERSION	  5
#define HEADER	  16
#define SUM_LEN	  4
/* How often is asked again for what is not there yet, and how often at most. */
#define AGAIN_MS  50
#define TRIES_MAX 600
/* Snapshots that may replace each other while one is read. */
#define NEWER_MAX 20

/* --- backup ----------------------------------------------------------------------------- */

static int chunk_item(void *ctx, uint16_t type, struct bytes msg)
{
	if (type != WIRE_VCTL_CHUNK || wire_vctl_chunk_decode(msg, ctx))
		return -EPROTO;
	return 0;
}

#define CHUNK_REQUEST(from, out, ...)                                                   \
	AGENT_REQUEST(AGENT_VNODED, vctl_backup, chunk_item, out, .name = (from)->name, \
		      .at = (from)->info.m.at, .has_at = (from)->info.m.has_at, __VA_ARGS__)

static int put_header(struct backup_file *o, const struct vnode_source *from,
		      const struct wire_vctl_backed *backed, bool alone)
{
	struct wire_vctl_file m = { .version = VERSION,
				    .name = from->name,
				    .backed = *backed,
				    .alone = alone,
				    .prologue = from->records,
				    .has_prologue = from->records != 0 };
	uint8_t room[512];
	struct buf b = buf_of(room, sizeof(room));

	if (wire_vctl_file_encode(&m, &b))
		return -EMSGSIZE;
	return backup_restart(o)		    ?:
		       backup_put(o, buf_bytes(&b)) ?:
						      backup_put(o, buf_bytes(&from->prologue));
}

/*
 * Wait for a snapshot that has all that is applied now; a large one takes as long as it takes.
 * Who led when it was asked first has all that was acknowledged before, whoever leads later.
 * A service that does not run takes none; the backup is then its last snapshot and the log.
 */
static int wait_fresh(const struct vnode_source *from, bool here, struct wire_vctl_chunk *m)
{
	uint64_t target = 0;
	int status;

	for (int i = 0; i < TRIES_MAX; i += !m->making) {
		status = CHUNK_REQUEST(from, m, .fresh = !m->making, .here = here || target);
		if (status != EXIT_OK)
			return status;
		if (m->stopped && here)
			return fail(
				EXIT_REFUSED,
				"cannot take a snapshot, because the service does not run here; see 'xosctl vnode show'");
		if (m->stopped && !m->making)
			return CHUNK_REQUEST(from, m, .here = true, .log = true);
		if (!target)
			target = m->applied;
		if (m->backed.snapshot && m->backed.index >= target)
			return EXIT_OK;
		pause_ms(AGAIN_MS);
	}
	if (m->applied < target && !m->replaying)
		return fail(
			EXIT_TIMEOUT,
			"cannot take a snapshot, because the replica was replaced by an older state meanwhile; try again");
	if (m->replaying)
		return fail(
			EXIT_TIMEOUT,
			"cannot take a snapshot, because the replica is still replaying its log; try again later");
	return fail(EXIT_TIMEOUT, "cannot take a snapshot, because running requests do not finish");
}

static int write_chunks(const struct vnode_source *from, struct backup_file *o,
			struct wire_vctl_chunk *m)
{
	struct wire_vctl_backed now = { .snapshot = 0 };
	int status = EXIT_OK, newer = 0, empty = 0, err = 0;
	bool log = m->stopped, alone = m->alone;

	for (uint32_t n = 0; status == EXIT_OK && !err;) {
		if (!newer || m->backed.snapshot != now.snapshot) {
			if (newer++ == NEWER_MAX)
				return fail(
					EXIT_REFUSED,
					"new snapshots replace the one being read; raise log-scale or reduce the load");
			now = m->backed;
			n = 0;
			err = put_header(o, from, &now, alone);
		} else if (!m->chunk.len) {
			pause_ms(AGAIN_MS);
			if (++empty == TRIES_MAX)
				return fail(
					EXIT_TIMEOUT,
					"the new snapshot does not become durable; check the disk");
		} else {
			err = backup_put(o, m->chunk);
			n++;
		}
		/* While a new snapshot is being made durable, the response describes none. */
		if ((n && n == now.chunks + now.entries) || err)
			break;
		status = CHUNK_REQUEST(from, m, .number = n, .here = true, .log = log);
	}
	if (status == EXIT_OK && !err)
		status = vnode_prologue_check(from);
	if (status == EXIT_OK && !err)
		err = backup_finish(o);
	return err ? backup_write_status(o, err) : status;
}

int vnode_snapshot(struct bytes name)
{
	struct wire_vctl_chunk m = { .seq = 0 };
	int status = wait_fresh(&(struct vnode_source){ .name = name }, true, &m);

	if (status != EXIT_OK)
		return status;
	print_open_object(NULL);
	print_uint(PRINT_ANY, "snapshot", "snapshot %s", m.backed.index);
	print_uint(PRINT_ANY, "chunks", "  chunks %s", m.backed.chunks);
	print_close_object();
	print_nl();
	return EXIT_OK;
}

static int back_up(struct vnode_source *from, struct backup_file *o, const char **lacks)
{
	struct wire_vctl_chunk m = { .seq = 0 };
	int status = wait_fresh(from, false, &m) ?: vnode_prologue_read(from, m.stopped);

	if (status != EXIT_OK)
		return status;
	if (m.stopped)
		backup_notice("%s does not run; saving its last snapshot and the log after it",
			      scratch_text(from->name));
	if (m.alone)
		lack_add(lacks, VNODE_BACKUP_ALONE);
	return write_chunks(from, o, &m);
}

int vnode_backup_write(struct bytes name, struct backup_file *to, const char *path,
		       const char **lacks)
{
	struct vnode_source from = { .name = name };
	const struct wire_deploy_info *m = &from.info.m;
	int status = vnode_describe(name, &from.info);

	if (status == EXIT_OK && vnode_file_is_program(m->file))
		status = program_backup(name, to, m->replicas, m->where, lacks);
	else if (status == EXIT_OK)
		status = back_up(&from, to, lacks);
	free(from.prologue.data);
	return status ?: vnode_backup_check(to->f, path);
}

bool vnode_is_unfinished(const char *name)
{
	struct remote r = { .name = bytes_str(name) };
	struct vnode_info info;
	bool is_program;

	failure_options.quiet = true;
	is_program = !vnode_describe(r.name, &info) && vnode_file_is_program(info.m.file);
	failure_options.quiet = false;
	return is_program && program_is_unfinished(&r);
}

int vnode_backup(struct bytes name, const char *path, struct args *rest)
{
	char recipients[AGE_RECIPIENTS_SIZE] = "";
	int status = bytes_eq(name, bytes_str(path)) ? EXIT_OK : stream_check_name(path);
	const char *lacks = NULL;
	bool partial = false;
	struct backup_file f;

	while (status == EXIT_OK && rest->argc) {
		if (args_match(rest, "partial"))
			partial = true;
		else if (args_match(rest, "encrypt"))
			status = age_take_recipients(rest, recipients);
		else
			status = args_end(rest);
	}
	status = status ?: backup_create_for(&f, path, recipients);
	if (status != EXIT_OK)
		return status;
	status = vnode_backup_write(name, &f, path, &lacks);
	return backup_close_lacking(&f, &path, status, lacks, partial) ?:
		       lack_report(scratch_printf("%s was written", path), lacks, partial);
}

/* --- restore ---------------------------------------------------------------------------- */

/* The next message of the file; empty at its end, or where it is none. */
static struct bytes next(FILE *f)
{
	static uint8_t room[WIRE_VCTL_CHUNK_MAX + 4096];
	size_t len;

	if (fread(room, 1, HEADER, f) != HEADER || wire_frame_len(bytes_of(room, HEADER), &len) ||
	    len < HEADER || len > sizeof(room) ||
	    fread(room + HEADER, 1, len - HEADER, f) != len - HEADER)
		return bytes_of(NULL, 0);
	return bytes_of(room, len);
}

static bool whole(FILE *f, struct wire_vctl_file *m, char *name)
{
	struct bytes b = next(f);
	uint8_t sum[SUM_LEN];
	uint32_t crc;

	if (wire_vctl_file_decode(b, m) || !m->version || m->version > VERSION)
		return false;
	/* it has to outlive the message */
	memcpy(name, m->name.data, m->name.len);
	m->name.data = (uint8_t *)name;
	crc = crc32c(0, b.data, b.len);
	for (uint32_t i = 0; i < m->prologue + m->backed.chunks + m->backed.entries; i++) {
		b = next(f);
		if (!b.len)
			return false;
		crc = crc32c(crc, b.data, b.len);
	}
	return fread(sum, 1, sizeof(sum), f) == sizeof(sum) && be32_load(sum) == crc &&
	       fgetc(f) == EOF;
}

static int not_whole(const struct wire_vctl_file *m, const char *path)
{
	if (m->version <= VERSION)
		return fail(EXIT_REFUSED, "%s: not a whole backup", path);
	return fail(EXIT_REFUSED,
		    "%s: the backup has format version %u, and this xosctl reads up to %d; use a "
		    "later release of XOS",
		    path, m->version, VERSION);
}

bool vnode_backup_is(FILE *f)
{
	struct wire_vctl_file m;
	bool is = !wire_vctl_file_decode(next(f), &m);

	rewind(f);
	return is || program_backup_is(f);
}

int vnode_backup_check(FILE *f, const char *path)
{
	struct wire_vctl_file m = { .version = 0 };
	char name[WIRE_VN_NAME_MAX + 1];

	rewind(f);
	if (program_backup_is(f))
		return program_backup_check(f, path);
	return whole(f, &m, name) ? EXIT_OK : not_whole(&m, path);
}

int vnode_backup_verify(FILE *f, const char *path)
{
	struct wire_vctl_file m = { .version = 0 };
	char name[WIRE_VN_NAME_MAX + 1] = "";

	if (program_backup_is(f))
		return program_backup_verify(f, path);
	if (!whole(f, &m, name))
		return not_whole(&m, path);
	print_open_object(NULL);
	print_uint(PRINT_ANY, "format", "format %s", m.version);
	print_string(PRINT_ANY, "vnode", ", virtual node %s", name);
	print_uint(PRINT_ANY, "snapshot", ": snapshot %s", m.backed.index);
	print_close_object();
	print_nl();
	return m.alone ? fail(EXIT_REFUSED, "%s: " VNODE_BACKUP_ALONE, path) : EXIT_OK;
}

int vnode_restore_check_alone(struct vnode_restore *r, enum vnode_restore_step step)
{
	if (step == RESTORE_CHECK && r->exists && !r->partial)
		return fail(EXIT_REFUSED,
			    "%s: " VNODE_BACKUP_ALONE
			    "; nothing was changed. The option 'partial' accepts this",
			    r->path);
	/* A rebuild runs unattended, and has nothing better to restore. */
	if (step == RESTORE_CREATE && r->purpose == RESTORE_GRID)
		backup_notice("%s: " VNODE_BACKUP_ALONE, scratch_text(r->name));
	else if (step == RESTORE_CREATE)
		lack_add(&r->lacks, "%s: " VNODE_BACKUP_ALONE, scratch_text(r->name));
	return EXIT_OK;
}

static int group_item(void *ctx, uint16_t type, struct bytes msg)
{
	if (type != WIRE_VCTL_RESTORED || wire_vctl_restored_decode(msg, ctx))
		return -EPROTO;
	return 0;
}

/* Ask until it is not "again" any more. */
#define UNTIL_DONE(msg, ...)                                                                      \
	({                                                                                        \
		struct client *_c;                                                                \
		int _err = -EAGAIN, _status = agent_open(AGENT_VNODED, &_c);                      \
                                                                                                  \
		for (int _i = 0; _status == EXIT_OK && _err == -EAGAIN && _i < TRIES_MAX; _i++) { \
			struct buf _b = agent_buffer();                                           \
			struct wire_##msg _m = { .seq = client_next_seq(_c), __VA_ARGS__ };       \
                                                                                                  \
			if (_i)                                                                   \
				pause_ms(AGAIN_MS);                                               \
			_err = wire_##msg##_encode(&_m, &_b) ?                                    \
				       -EMSGSIZE :                                                \
				       client_call(_c, buf_bytes(&_b), NULL, NULL);               \
		}                                                                                 \
		_status == EXIT_OK ? agent_verdict(_c, _err) : _status;                           \
	})

static int send_chunks(FILE *f, const struct wire_vctl_file *m, uint64_t group)
{
	int status = EXIT_OK;

	for (uint32_t i = 0; status == EXIT_OK && i < m->backed.chunks + m->backed.entries; i++) {
		struct bytes chunk = next(f);

		status =
			UNTIL_DONE(vctl_restore_chunk, .group = group, .number = i, .chunk = chunk);
	}
	return status == EXIT_OK ? UNTIL_DONE(vctl_restore_end, .group = group) : status;
}

static int resume_item(void *ctx, uint16_t type, struct bytes msg)
{
	return type != WIRE_VCTL_REPLY || wire_vctl_reply_decode(msg, ctx) ? -EPROTO : 0;
}

static int resume(struct bytes name, bool *differs)
{
	struct wire_vctl_reply m = { .result = WIRE_VN_RESULT_UNKNOWN };
	int status = AGENT_REQUEST(AGENT_VNODED, vctl_resume, resume_item, &m, .name = name);

	if (status != EXIT_OK || m.result != WIRE_VN_RESULT_OK)
		return fail(
			status ?: EXIT_REFUSED,
			"the virtual node has no leader or is still replaying its log; see 'xosctl vnode show all'");
	*differs = !m.error;
	return EXIT_OK;
}

int vnode_resume(struct bytes name)
{
	bool differs = false;
	int status = resume(name, &differs);

	if (status == EXIT_OK && !differs)
		return fail(EXIT_REFUSED,
			    "nothing to resume: the leader has not diverged from the log");
	if (differs)
		backup_notice(REPLAY_DIFFERS);
	return status;
}

static int take_placement(const struct vnode_restore *r, struct wire_deploy_place *out)
{
	struct args options = r->options;
	int status = EXIT_OK;

	*out = (struct wire_deploy_place){ .replicas = r->placement.replicas,
					   .where = bytes_str(r->placement.where),
					   .has_where = r->placement.replicas };
	while (status == EXIT_OK && vnode_take_placement(&options, out, &status))
		;
	return status ?: args_end(&options);
}

/*
 * With nothing to replace, only a query from the command line must match. The machines of an
 * earlier one may be lost; the service then starts here and waits for others.
 */
static bool needs_match(const struct vnode_restore *r, enum vnode_restore_step step,
			struct bytes where)
{
	if (r->exists)
		return where.len && step == RESTORE_CHECK;
	return where.len && !bytes_eq(where, bytes_str(r->placement.where));
}

/* Get the description in a backup. With @upload, also give its service files to vnoded. */
static int read_prologue(FILE *f, struct vnode_info *info, bool upload)
{
	struct wire_deploy_data data;
	struct wire_vctl_file m;
	int status = EXIT_OK;

	rewind(f);
	if (wire_vctl_file_decode(next(f), &m))
		return fail(EXIT_REFUSED, "the file is not the backup of a service");
	for (uint32_t i = 0; i < m.prologue && status == EXIT_OK; i++) {
		struct bytes record = next(f);

		if (upload || wire_deploy_data_decode(record, &data))
			status = vnode_prologue_apply(record, info);
	}
	return status;
}

/* Set @r->present to the description of the service that is replaced, if it has one. */
static int find_present(struct vnode_restore *r)
{
	struct vnode_info *info = scratch_alloc(sizeof(*info));
	int status = r->exists ? vnode_describe(r->name, info) : EXIT_OK;

	r->present = status == EXIT_OK && info->m.file.len ? info : NULL;
	return status;
}

/* What @info lacks is taken from @other: a backup from before release 0.5.0 names only the file. */
static struct service_options options_of(const struct vnode_info *info,
					 const struct vnode_info *other)
{
	struct service_options o = service_options_of(info->m.has_about ? &info->m : &other->m);

	o.about.path = info->m.file.len ? info->m.file : other->m.file;
	return o;
}

static int check_keepable(const struct service_options *of_backup,
			  const struct service_options *present)
{
	if (service_can_become(of_backup, present))
		return EXIT_OK;
	return fail(
		EXIT_REFUSED,
		"the backup has another config, time-max or memory-max, which are part of its state; add 'definition' to restore them too");
}

static int compare_definitions(struct vnode_restore *r)
{
	struct vnode_info *saved = scratch_alloc(sizeof(*saved));
	int status = find_present(r) ?: read_prologue(r->file, saved, false);
	struct service_options present, of_backup;
	struct bytes before, after;

	if (status != EXIT_OK || !r->present)
		return status;
	present = options_of(r->present, saved);
	of_backup = options_of(saved, r->present);
	before = deployed_encode(service_words, &present);
	after = deployed_encode(service_words, &of_backup);
	vnode_restore_compare(r, SERVICE_KIND, before, after, r->definition ? after : before);
	return r->definition ? EXIT_OK : check_keepable(&of_backup, &present);
}

/* vnoded may discard the file of a deleted service, and this machine may never have had it. */
static int save_service_file(struct vnode_restore *r)
{
	struct vnode_source from = { .name = r->name };
	int status;

	if (!r->kept)
		return EXIT_OK;
	status = vnode_describe(r->name, &from.info) ?: vnode_prologue_read(&from, false);
	if (status == EXIT_OK && !(r->saved_file = age_memory_file(buf_bytes(&from.prologue))))
		status = EXIT_REFUSED;
	free(from.prologue.data);
	return status;
}

static int upload_service_file(FILE *saved)
{
	struct vnode_info info;
	int status = EXIT_OK;

	for (struct bytes record; status == EXIT_OK && (record = next(saved)).len;)
		status = vnode_prologue_apply(record, &info);
	return status;
}

/* A snapshot has the definition of its time, so the service starts with that and is then changed. */
static int keep_definition(struct vnode_restore *r)
{
	struct vnode_info now;
	struct service_options was, is;
	int status = vnode_describe(r->name, &now);

	if (status != EXIT_OK)
		return status;
	was = service_options_of(&now.m);
	is = options_of(r->present, &now);
	is.untried = true;
	status = check_keepable(&was, &is);
	if (status == EXIT_OK && r->saved_file && !bytes_eq(was.about.path, is.about.path))
		status = upload_service_file(r->saved_file);
	return status ?: service_redefine(&was, &is);
}

int vnode_service_restore(struct vnode_restore *r, enum vnode_restore_step step)
{
	struct wire_vctl_restored made = { .group = 0 };
	char its_name[WIRE_VN_NAME_MAX + 1] = "";
	struct wire_vctl_file m = { .version = 0 };
	struct vnode_info info = { 0 };
	struct wire_deploy_place place;
	int status = take_placement(r, &place);
	struct bytes name = r->name;
	bool differs = false, final, loaded;
	FILE *f = r->file;

	if (status != EXIT_OK)
		return status;
	if (step == RESTORE_PREPARE)
		return save_service_file(r);
	if (!whole(f, &m, its_name))
		return not_whole(&m, r->path);
	r->size = (uint64_t)ftello(f);
	if (!bytes_eq(name, m.name))
		return fail(
			EXIT_REFUSED,
			"%s is a backup of %s, and a service cannot be renamed; restore it as %s, or name another file",
			r->path, its_name, its_name);
	if (m.alone)
		status = vnode_restore_check_alone(r, step);
	if (status == EXIT_OK && needs_match(r, step, place.where))
		status = vnode_restore_check_machines(r, place.where, 1);
	if (status != EXIT_OK || step == RESTORE_CHECK)
		return status ?: compare_definitions(r);
	status = read_prologue(f, &info, true);
	place.replicas = place.replicas ?: info.m.replicas;
	place.where = place.has_where ? place.where : info.m.where;
	if (status == EXIT_OK)
		status = AGENT_REQUEST(AGENT_VNODED, vctl_restore, group_item, &made, .name = name,
				       .backed = m.backed, .service = info.m.file,
				       .has_service = true, .replicas = place.replicas,
				       .has_replicas = true, .where = place.where,
				       .has_where = true);
	if (status != EXIT_OK)
		return status;
	final = !m.backed.entries && !r->kept;
	status = replace_record(r, made.group, final) ?: send_chunks(f, &m, made.group);
	loaded = status == EXIT_OK;
	status = status ?: vnode_require_start(name);
	/* One that is only slow may serve at any moment. Without its log or definition it must not stay. */
	if (status != EXIT_OK && (!loaded || status == EXIT_REFUSED || (!final && !r->present)))
		vnode_discard(name, true, made.group);
	else if (r->replacement)
		r->replacement->served = true;
	if (status == EXIT_OK && m.backed.entries)
		status = resume(name, &differs);
	if (r->replacement)
		r->replacement->m.differs = differs;
	if (status == EXIT_OK && r->present && !r->definition)
		status = keep_definition(r);
	if (status == EXIT_OK && !final)
		status = replace_record(r, made.group, true);
	if (differs)
		lack_add(&r->lacks, "%s: " REPLAY_DIFFERS, its_name);
	r->replicas = place.replicas;
	r->where = scratch_text(place.where);
	return status;
}
