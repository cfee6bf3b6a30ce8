// SPDX-License-Identifier: GPL-2.0-or-later
#include "restore_request.h"

#include <sys/stat.h>
#include <unistd.h>

#include "backup/age.h"
#include "backup/reserve.h"
#include "backup/spool.h"
#include "failure.h"
#include "gridfile/inputs.h"
#include "gridfile/submit.h"
#include "scratch.h"
#include "stream.h"

/* The names of the uploads. The worker writes the last two. */
#define BACKUP "backup"
#define KEY    "key of the backup"
#define OUTPUT "output"
#define LACKS  "report"

static int create_for_copy(FILE *from, FILE **out)
{
	const uint64_t size = fseeko(from, 0, SEEK_END) ? 0 : (uint64_t)ftello(from);
	int err, status;

	rewind(from);
	if (size <= spool_memory())
		return stream_memory_file(out);
	status = stream_temp_file(out);
	reserve_guard(true);
	err = status ? 0 : reserve_check(fileno(*out), size);
	status = err ? stream_temp_failed(-err) : status;
	reserve_guard(false);
	return status;
}

/* A spool has no descriptor, and its contents must not reach a disk in clear text. */
static int upload_spool(FILE *spool)
{
	char recipient[AGE_RECIPIENT_SIZE];
	struct secure_blob key = {};
	FILE *sealed = nullptr;
	int status = age_generate(&key, recipient) ?: create_for_copy(spool, &sealed);

	status = status ?: age_encrypt(spool, sealed, recipient) ?: input_upload(BACKUP, sealed);
	input_record(&inputs.resolved, KEY, bytes_of(key.data, key.len));
	secure_blob_wipe(&key);
	stream_close(&sealed);
	return status;
}

static const char *text_in(FILE *f)
{
	struct stat st;
	char *text = fstat(fileno(f), &st) || !st.st_size ? nullptr :
							    scratch_alloc((size_t)st.st_size + 1);

	return text && stream_read_at(f, text, (size_t)st.st_size, 0) ? text : nullptr;
}

static struct wire_operation_submit request_of(const struct vnode_restore *r)
{
	struct bytes *words = scratch_alloc((size_t)r->options.argc * sizeof(*words));

	for (int i = 0; i < r->options.argc; i++)
		words[i] = bytes_str(r->options.argv[i]);
	return (struct wire_operation_submit){
		.path = bytes_str(r->path),
		.has_path = true,
		.restore = { .vnode = r->name,
			     .options = { .v = words, .n = (uint32_t)r->options.argc },
			     .definition = r->definition,
			     .partial = r->partial,
			     .with_keys = r->purpose == RESTORE_WITH_KEYS },
		.has_restore = true,
	};
}

int restore_request_submit(struct vnode_restore *r)
{
	FILE *output = nullptr, *lacks = nullptr;
	struct wire_operation_item end;
	int status = fileno(r->file) < 0 ? upload_spool(r->file) : input_upload(BACKUP, r->file);

	status = status ?: stream_memory_file(&output) ?: input_upload(OUTPUT, output);
	status = status ?: stream_memory_file(&lacks) ?: input_upload(LACKS, lacks);
	if (status == EXIT_OK) {
		status = submit_and_wait(request_of(r), &end);
		fputs(text_in(output) ?: "", stdout);
		r->lacks = text_in(lacks);
	}
	stream_close(&output);
	stream_close(&lacks);
	return status;
}

int restore_request_open_backup(struct vnode_restore *r)
{
	const struct bytes *key = input_find(&inputs.resolved, KEY);
	FILE *upload, *identity;
	int status = input_open(BACKUP, &upload);

	if (status != EXIT_OK)
		return status;
	rewind(upload);
	if (!key) {
		r->file = upload;
		return EXIT_OK;
	}
	identity = age_memory_file(*key);
	status = spool_open(&r->file) ?: age_decrypt(upload, r->file, identity, r->path);
	stream_close(&identity);
	return status;
}

int restore_request_adopt(const struct wire_operation_submit *m, struct vnode_restore *out)
{
	const struct wire_operation_restore *words = &m->restore;
	struct bytes word;
	FILE *output;
	int status = input_open(OUTPUT, &output);

	if (status != EXIT_OK)
		return status;
	dup2(fileno(output), STDOUT_FILENO);
	*out = (struct vnode_restore){
		.name = words->vnode,
		.path = scratch_text(m->path),
		.options.argv = scratch_alloc((words->options.n + 1) * sizeof(char *)),
		.purpose = words->with_keys ? RESTORE_WITH_KEYS : RESTORE_COPY,
		.definition = words->definition,
		.partial = words->partial,
	};
	for (size_t pos = 0; wire_bytes_list_next(&words->options, &pos, &word);)
		out->options.argv[out->options.argc++] = scratch_text(word);
	if (words->with_keys)
		failure_options.context =
			scratch_printf("virtual node %s", scratch_text(out->name));
	print_mute(words->with_keys);
	reserve_guard(true);
	return EXIT_OK;
}

int restore_request_reply(const struct vnode_restore *r)
{
	FILE *f;
	int status = r->lacks ? input_open(LACKS, &f) : EXIT_OK;

	if (r->lacks && status == EXIT_OK && dprintf(fileno(f), "%s", r->lacks) < 0)
		return fail(EXIT_REFUSED, "out of memory");
	return status;
}
