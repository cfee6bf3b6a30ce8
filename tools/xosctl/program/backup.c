// SPDX-License-Identifier: GPL-2.0-or-later
/* Backup files of programs; prog-file in Documentation/wire/program.yaml has the format. */
#include "program_impl.h"

#include <stdlib.h>
#include <zstd.h>

#include <common/base/minmax.h>
#include <common/wire/generated/deploy.h>
#include <dserver/grid/entry.h>
#include <grid/desired/claims.h>
#include <vnode/program/secrets.h>

#include "backup/backup.h"
#include "backup/lack.h"
#include "backup/spool.h"
#include "cmd/text.h"
#include "desired.h"
#include "failure.h"
#include "gridfile/change.h"
#include "gridfile/inputs.h"
#include "gridfile/vnodes.h"
#include "migrate/program_backup.h"
#include "oci/oci.h"
#include "oci/source.h"
#include "vnode/replace.h"

/* Version 3 has added the mark of a backup without a leader. */
#define VERSION		  3
#define COMPRESSION_LEVEL 1

/* @used: the bytes of its changes. */
struct summary {
	uint32_t version;
	uint64_t used;
	bool alone;
	char name[WIRE_VN_NAME_MAX + 1];
	char where[WIRE_DEPLOY_WHERE_MAX + 1];
	uint8_t spec[WIRE_VOL_META_MAX];
	struct definition definition;
};

/* Changes that are not compressed yet. */
struct packer {
	struct backup_file *file;
	ZSTD_CCtx *zstd;
	struct buf changes;
};

struct filter {
	bool annex;
	change_fn take;
	void *ctx;
};

static int filter_change(void *filter, struct bytes change)
{
	const struct filter *f = filter;
	struct wire_vol_change m;
	struct bytes rest = change;

	if (!volume_change_next(&rest, &m) || (m.offset >= VOLUME_ANNEX) != f->annex)
		return EXIT_OK;
	return f->take(f->ctx, change);
}

static int put_message(struct backup_file *f, const struct wire_msg *type, const void *m)
{
	struct buf b = buf_of(LARGE_STATIC(WIRE_VOL_PACKED_SIZE_MAX), WIRE_VOL_PACKED_SIZE_MAX);

	return backup_write_status(f, wire_encode(type, m, &b) ?: backup_put(f, buf_bytes(&b)));
}

static int put_frame(struct packer *p)
{
	uint8_t *frame = LARGE_STATIC(WIRE_VOL_PACKED_FRAME_LEN_MAX);
	size_t len = ZSTD_compressCCtx(p->zstd, frame, WIRE_VOL_PACKED_FRAME_LEN_MAX,
				       p->changes.data, p->changes.len, COMPRESSION_LEVEL);

	_Static_assert(ZSTD_COMPRESSBOUND(WIRE_VOL_BATCH_MAX) <= WIRE_VOL_PACKED_FRAME_LEN_MAX,
		       "any data fits");
	if (ZSTD_isError(len))
		return fail(EXIT_REFUSED, "cannot compress the backup: %s", ZSTD_getErrorName(len));
	p->changes.len = 0;
	return put_message(p->file, &wire_vol_packed_msg,
			   &(struct wire_vol_packed){ .frame = bytes_of(frame, len) });
}

static int put_change(void *packer, struct bytes change)
{
	struct packer *p = packer;
	int status = change.len > p->changes.cap - p->changes.len ? put_frame(p) : EXIT_OK;

	return status ?:
			backup_write_status(p->file,
					    buf_append(&p->changes, change.data, change.len));
}

static int put_volume(struct backup_file *f, struct remote *r, bool only_annex)
{
	struct packer p = { f, ZSTD_createCCtx(),
			    buf_of(LARGE_STATIC(WIRE_VOL_BATCH_MAX), WIRE_VOL_BATCH_MAX) };
	int status = p.zstd ? EXIT_OK : backup_write_status(f, -ENOMEM);

	if (status == EXIT_OK && only_annex)
		status = transfer_download(r, filter_change,
					   &(struct filter){ true, put_change, &p }, NULL);
	else if (status == EXIT_OK)
		status = transfer_download(r, put_change, &p, NULL);
	status = status ?: put_frame(&p);
	ZSTD_freeCCtx(p.zstd);
	return status;
}

/* Return: 0 and the changes in @msg; -ENOMSG if it is another message; or -EBADMSG. */
static int unpack(uint16_t type, struct bytes msg, struct bytes *changes)
{
	uint8_t *memory = LARGE_STATIC(WIRE_VOL_BATCH_MAX);
	struct wire_vol_packed packed;

	if (type != WIRE_VOL_PACKED)
		return -ENOMSG;
	if (wire_vol_packed_decode(msg, &packed))
		return -EBADMSG;
	*changes = bytes_of(memory, ZSTD_decompress(memory, WIRE_VOL_BATCH_MAX, packed.frame.data,
						    packed.frame.len));
	return ZSTD_isError(changes->len) ? -EBADMSG : 0;
}

/* Pass the changes to @take. @next is the message after them, or empty if one is invalid. */
static int read_changes(struct backup_file *f, uint32_t version, change_fn take, void *ctx,
			struct bytes *next)
{
	struct wire_vol_change change;
	struct bytes rest = { 0 };
	int status = EXIT_OK, err;
	uint16_t type;

	while (status == EXIT_OK && !rest.len) {
		*next = backup_next(f, &type);
		if (!next->len)
			break;
		err = (version > 1 ? unpack : program_backup_unpack_1)(type, *next, &rest);
		if (err == -ENOMSG)
			return EXIT_OK;
		if (err)
			break;
		for (struct bytes first = rest;
		     status == EXIT_OK && volume_change_next(&rest, &change); first = rest)
			status = take(ctx, bytes_of(first.data, first.len - rest.len));
	}
	next->len = 0;
	return status;
}

/* This sets @head->alone. */
static int write_backup(struct backup_file *to, struct wire_prog_file *head, bool only_annex)
{
	struct remote r = { .name = head->name };
	int status = remote_status_anyway(&r);

	head->version = VERSION;
	head->alone = r.here;
	status = status						    ?:
			 put_message(to, &wire_prog_file_msg, head) ?:
								      put_volume(to, &r, only_annex);
	if (status == EXIT_OK)
		status = put_message(to, &wire_vol_config_msg,
				     &(struct wire_vol_config){ .size = r.status.size,
								.meta = r.status.spec });
	return status ?: backup_write_status(to, backup_finish(to));
}

int program_backup(struct bytes name, struct backup_file *to, uint32_t replicas, struct bytes where,
		   const char **lacks)
{
	struct wire_prog_file head = { .name = name, .replicas = replicas, .where = where };
	int status = write_backup(to, &head, false);

	if (status == EXIT_OK && head.alone)
		lack_add(lacks, VNODE_BACKUP_ALONE);
	return status;
}

bool program_backup_is(FILE *f)
{
	uint16_t type = 0;

	backup_next(&(struct backup_file){ .f = f }, &type);
	rewind(f);
	return type == WIRE_PROG_FILE;
}

static int count_change(void *used, struct bytes change)
{
	*(uint64_t *)used += change.len;
	return EXIT_OK;
}

static int read_whole(FILE *file, const char *path, struct summary *s)
{
	struct backup_file f = { .f = file };
	struct definition *d = &s->definition;
	struct wire_vol_config config;
	struct wire_prog_file head;
	struct bytes msg;
	uint16_t type;

	if (wire_prog_file_decode(backup_next(&f, &type), &head) || head.version > VERSION)
		return fail(EXIT_REFUSED,
			    "%s: the backup has a later format; use a later release of XOS", path);
	text_of(head.name, s->name, sizeof(s->name));
	d->where = text_of(head.where, s->where, sizeof(s->where));
	/* The default lets it start on fewer machines. */
	d->replicas = head.replicas == PROGRAM_REPLICAS ? 0 : head.replicas;
	s->version = head.version;
	s->alone = head.alone;
	read_changes(&f, head.version, count_change, &s->used, &msg);
	if (wire_vol_config_decode(msg, &config) || !backup_sum_ok(&f) ||
	    spec_load(bytes_of(memcpy(s->spec, config.meta.data, config.meta.len), config.meta.len),
		      &d->spec))
		return fail(EXIT_REFUSED, "%s: not a whole backup", path);
	d->size = config.size;
	return EXIT_OK;
}

int program_backup_check(FILE *f, const char *path)
{
	struct summary s = { .name = "" };

	return read_whole(f, path, &s);
}

int program_backup_verify(FILE *f, const char *path)
{
	struct summary s = { .name = "" };
	int status = read_whole(f, path, &s);

	if (status != EXIT_OK)
		return status;
	print_open_object(NULL);
	print_uint(PRINT_ANY, "format", "format %s", s.version);
	print_string(PRINT_ANY, "vnode", ", program %s", s.name);
	print_uint(PRINT_ANY, "size-mib", ": volume of %s MiB", s.definition.size >> 20);
	print_close_object();
	print_nl();
	return s.alone ? fail(EXIT_REFUSED, "%s: " VNODE_BACKUP_ALONE, path) : EXIT_OK;
}

static int backup_contents(FILE *file, change_fn take, void *ctx)
{
	struct backup_file f = { .f = file };
	struct wire_prog_file head;
	struct bytes next = { 0 };
	int status = EXIT_OK;
	uint16_t type;

	rewind(file);
	if (!wire_prog_file_decode(backup_next(&f, &type), &head))
		status = read_changes(&f, head.version, take, ctx, &next);
	if (status == EXIT_OK && (!next.len || !backup_sum_ok(&f)))
		return fail(EXIT_REFUSED, "the backup has changed or cannot be read");
	return status;
}

/* The files from which a volume is filled. The annex has the container images. */
struct sources {
	struct vnode_restore *restore;
	const struct remote *created;
	FILE *data;
	FILE *annex;
};

static int restored_contents(void *sources, change_fn take, void *ctx)
{
	const struct sources *s = sources;
	int status = replace_record(s->restore, s->created->group, true);

	if (status != EXIT_OK || !s->annex)
		return status ?: backup_contents(s->data, take, ctx);
	return backup_contents(s->data, filter_change, &(struct filter){ false, take, ctx }) ?:
		       backup_contents(s->annex, filter_change,
				       &(struct filter){ true, take, ctx });
}

int program_is_defined(struct bytes name, bool *defined)
{
	struct remote r = { .name = name };
	int status = remote_status(&r);

	*defined = r.status.spec.len;
	return status;
}

int program_vip_release(const struct desired_entry *vip)
{
	struct desired_change c = { .kind = VIP_KIND, .name = vip->name };
	struct buf b = buf_of(LARGE_STATIC(WIRE_VIP_SPEC_SIZE_MAX), WIRE_VIP_SPEC_SIZE_MAX);
	struct vip_spec spec;
	int err = vip_spec_decode(vip->value, &spec);

	spec.owner = spec.machines = bytes_str("");
	if (err || vip_spec_encode(&spec, &b))
		return fail(EXIT_REFUSED, "the entry of vip %s is damaged", vip->name);
	c.value = buf_bytes(&b);
	return desired_write(&c, 1, NULL);
}

/* Release 0.3.0 let programs share a port. On a common machine, the other one would take it over. */
static int check_replacement(struct bytes name, const struct definition *d)
{
	struct desired_change claim = { CLAIM_KIND, scratch_text(name), .remove = true };
	const struct desired_state *s;
	struct desired_state *now;
	char why[CLAIM_WHY_SIZE];
	int status = desired_read(&now);

	status = status ?: changes_preview(scratch_adopt(now), (struct changes){ &claim, 1 }, &s);
	status = status ?: program_check_in(now, name, d);
	if (status == EXIT_OK && !d->shares_ports &&
	    claim_conflicts(s, claim.name, NULL, &d->spec, why))
		return fail(EXIT_REFUSED, "%s", why);
	return status;
}

static bool port_is_reserved(struct bytes name, const char *where,
			     const struct wire_prog_spec *spec)
{
	const struct desired_state *s;
	char why[CLAIM_WHY_SIZE];

	return desired_read_latest(&s) || claim_conflicts(s, scratch_text(name), where, spec, why);
}

static int take_options(struct args options, struct definition *d, struct wire_vol_config *out)
{
	const struct wire_prog_spec saved = d->spec;
	uint64_t size = d->size;
	int status = definition_parse(&options, d);

	if (status == EXIT_OK && (d->from || d->size < size))
		return fail(EXIT_SYNTAX, "a restore takes neither from nor a smaller size");
	return status ?: definition_check_change(d, &saved) ?: definition_encode(d, out);
}

/* The backup was made during the trial of a change. Repeat that, if the options suit its fallback too. */
static void keep_fallback(const struct vnode_restore *from, struct bytes saved,
			  struct definition *d)
{
	struct definition old = { .shares_ports = d->shares_ports };
	struct wire_vol_config config = { .version = 0 };

	failure_options.quiet = true;
	if (!spec_load(saved, &old.spec) && !take_options(from->options, &old, &config) &&
	    !old.new_image &&
	    (d->shares_ports || !port_is_reserved(from->name, d->where, &old.spec)))
		d->fallback = scratch_copy(config.meta);
	failure_options.quiet = false;
}

static const char *missing_secret(const struct wire_prog_spec *spec, const struct desired_state *s)
{
	struct bytes variables = spec->secrets, files = spec->secret_files;
	struct secret_use use;

	while (!spec->stopped &&
	       (secret_use_next(&variables, &use) || secret_use_next(&files, &use))) {
		if (!desired_find(s, DESIRED_SECRET_VALUE, use.secret))
			return scratch_printf("%s", use.secret);
	}
	return NULL;
}

const char *program_backup_missing_secret(FILE *f, const struct desired_state *s)
{
	struct summary summary = { .name = "" };

	rewind(f);
	if (!program_backup_is(f) || read_whole(f, "the backup", &summary))
		return NULL;
	return missing_secret(&summary.definition.spec, s);
}

/* Its data is still worth restoring. *@secret is the one that it lacks, or NULL. */
static int stop_without_secret(struct definition *d, const char **secret)
{
	struct desired_state *s = NULL;
	int status = d->spec.secrets.len || d->spec.secret_files.len ? desired_read(&s) : EXIT_OK;

	*secret = s ? missing_secret(&d->spec, s) : NULL;
	d->spec.stopped |= *secret != NULL;
	free(s);
	return status;
}

/* The definition of the program that a restore replaces. @own_images: the backup may lack its images. */
struct present {
	struct summary summary;
	bool own_images;
};

static bool needs_own_images(const struct wire_prog_spec *present,
			     const struct wire_prog_spec *of_backup)
{
	return present->has_fallback ||
	       (present->image.len && !bytes_eq(present->image_digest, of_backup->image_digest));
}

/* The definition is read from that copy too, because only that is sure to name the images in it. */
static int save_images(struct vnode_restore *from, struct summary *out)
{
	struct backup_file f = { .spooled = true };
	int status = spool_open(&f.f);

	from->saved_file = f.f;
	status = status ?: write_backup(&f, &(struct wire_prog_file){ .name = from->name }, true);
	if (status != EXIT_OK)
		return status;
	rewind(f.f);
	return read_whole(f.f, "the copy of its images", out);
}

/* Set @from->present. */
static int find_present(struct vnode_restore *from, const struct definition *of_backup,
			enum vnode_restore_step step)
{
	struct present *p = scratch_alloc(sizeof(*p));
	struct definition *d = &p->summary.definition;
	struct remote r = { .name = from->name };
	int status = from->exists ? remote_status_anyway(&r) : EXIT_OK;
	bool runs = status == EXIT_OK && r.status.spec.len;

	from->present = NULL;
	if (runs && spec_load(scratch_copy(r.status.spec), &d->spec))
		return fail(EXIT_REFUSED,
			    "cannot decode the definition; check that the versions match");
	d->size = r.status.size;
	if (!runs)
		return status;
	if (step == RESTORE_PREPARE && needs_own_images(&d->spec, &of_backup->spec))
		status = save_images(from, &p->summary);
	p->own_images = needs_own_images(&d->spec, &of_backup->spec);
	d->replicas = of_backup->replicas;
	d->where = of_backup->where;
	from->present = p;
	return status;
}

/* Give @d, which is from the backup, the present definition. Its volume must hold the backup's. */
static int keep_definition(const struct present *p, struct definition *d)
{
	const struct definition *present = &p->summary.definition;
	const struct wire_prog_place image_place = d->spec.image_place;

	if (!present->spec.data.len != !d->spec.data.len)
		return fail(
			EXIT_REFUSED,
			"only one of the program and its backup has a volume; add 'definition' to restore the backup's definition too");
	d->spec = present->spec;
	if (!p->own_images)
		d->spec.image_place = image_place;
	d->size = max_u64(d->size, present->size);
	return EXIT_OK;
}

/* Make @d, which is from the backup, the definition to restore. *@fallback is that of a running trial. */
static int choose_definition(struct vnode_restore *from, enum vnode_restore_step step,
			     struct definition *d, struct bytes *fallback)
{
	const struct bytes of_backup = deployed_encode(program_words, d);
	const unsigned long replicas = d->replicas;
	const char *where = d->where;
	struct wire_vol_config checked;
	const struct present *p;
	int status = EXIT_OK;

	if (step == RESTORE_CHECK ||
	    (step == RESTORE_PREPARE && from->purpose == RESTORE_REPLACE && !from->definition))
		status = find_present(from, d, step);
	p = from->present;
	if (status == EXIT_OK && p && !from->definition)
		status = keep_definition(p, d);
	*fallback = d->spec.fallback;
	status = status ?: take_options(from->options, d, &checked);
	if (status == EXIT_OK && d->new_image && inputs_submitted())
		status = input_open(DEFINITION_IMAGE, &d->new_image->submitted);
	/* The machines of an earlier placement may be lost. One from the command line must fit. */
	d->takes_fewer = d->replicas == replicas && d->where == where;
	if (status == EXIT_OK && p && step == RESTORE_CHECK)
		vnode_restore_compare(from, PROGRAM_KIND,
				      deployed_encode(program_words, &p->summary.definition),
				      of_backup, deployed_encode(program_words, d));
	return status;
}

/* A restore in place does not reduce the replicas that the program has now. */
static uint32_t replicas_needed(const struct vnode_restore *from, const struct definition *d)
{
	uint32_t needed = (uint32_t)d->replicas;

	/* The default is one on each machine, up to three. */
	if (!needed)
		needed = (uint32_t)min_u64(
			PROGRAM_REPLICAS,
			vnode_restore_count_machines(bytes_str(d->where ?: ""), 0) ?: 1);
	return d->takes_fewer && from->hosts_n ? (uint32_t)min_u64(needed, from->hosts_n) : needed;
}

static int check_machines(const struct vnode_restore *from, const struct definition *d)
{
	if (d->takes_fewer && !from->exists)
		return EXIT_OK;
	return vnode_restore_check_machines(NULL, bytes_str(d->where ?: ""),
					    d->replicas ? replicas_needed(from, d) : 1);
}

static void report_fit(struct vnode_restore *from, const struct definition *d, bool was_stopped)
{
	const char *name = scratch_text(from->name);

	if (d->spec.stopped && !was_stopped)
		lack_add(
			&from->lacks,
			"program %s is stopped, because no machine has its memory or CPUs (add machines, and run \"xosctl vnode start %s\")",
			name, name);
	/* As for a service, a rebuild leaves this to the problems of the grid. */
	if (d->unmatched && from->purpose != RESTORE_GRID)
		lack_add(
			&from->lacks,
			"the query '%s' finds no machine, so %s is on others for now; add machines, or change it with \"xosctl vnode place\"",
			d->where, name);
}

static int create(struct vnode_restore *from, struct remote *r, struct definition *d)
{
	const struct present *p = from->definition ? NULL : from->present;
	struct sources sources = { from, r, from->file,
				   p && p->own_images ? from->saved_file : NULL };
	bool was_stopped = d->spec.stopped;
	int status;

	/* If it does not fit, the previous state returns. */
	if (from->purpose == RESTORE_REPLACE && d->takes_fewer)
		d->replicas_min = replicas_needed(from, d);
	d->unmatched = d->takes_fewer && !d->replicas_min && d->where && *d->where &&
		       !vnode_restore_count_machines(bytes_str(d->where), 1);
	status = program_create(r, d, restored_contents, &sources);
	if (status == EXIT_OK)
		report_fit(from, d, was_stopped);
	return status;
}

int program_backup_restore(struct vnode_restore *from, enum vnode_restore_step step)
{
	struct summary s = { .name = "" };
	struct definition *d = &s.definition;
	struct remote r = { .name = from->name };
	int status = read_whole(from->file, from->path, &s);
	const char *secret = NULL;
	struct bytes fallback = {};

	if (from->placement.replicas) {
		d->replicas =
			from->placement.replicas == PROGRAM_REPLICAS ? 0 : from->placement.replicas;
		d->where = from->placement.where;
	}
	from->size = s.used;
	d->prefer = (struct wire_addr_list){ .v = from->hosts, .n = from->hosts_n };
	d->shares_ports = from->purpose == RESTORE_GRID;
	if (status == EXIT_OK && s.alone)
		status = vnode_restore_check_alone(from, step);
	status = status ?: choose_definition(from, step, d, &fallback);
	/* A running program is not replaced by one that cannot run. */
	if (status == EXIT_OK && !from->exists)
		status = stop_without_secret(d, &secret);
	if (status == EXIT_OK && step != RESTORE_CREATE && !(from->early && from->definition))
		status = check_replacement(r.name, d) ?: oci_prepare(d);
	if (status == EXIT_OK && d->new_image && inputs.mode == INPUTS_RECORDED)
		status = input_upload(DEFINITION_IMAGE, oci_packed(d));
	if (status != EXIT_OK || step == RESTORE_CHECK)
		return status ?: check_machines(from, d);
	if (step == RESTORE_PREPARE)
		return EXIT_OK;
	if (from->purpose == RESTORE_REPLACE)
		d->shares_ports = port_is_reserved(r.name, d->where, &d->spec);
	if (fallback.len && !d->new_image && !secret)
		keep_fallback(from, fallback, d);
	status = create(from, &r, d);
	if (secret)
		lack_add(
			&from->lacks,
			"program %s is stopped, because the grid lacks the secret %s (set it, and run \"xosctl vnode start %s\")",
			scratch_text(r.name), secret, scratch_text(r.name));
	/* In the restore of a grid, a program may only be waiting for a later one. */
	return status ?: program_await_new(&r, from->purpose != RESTORE_COPY);
}
