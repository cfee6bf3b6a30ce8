// SPDX-License-Identifier: GPL-2.0-or-later
#include "inputs.h"

#include <fcntl.h>
#include <unistd.h>

#include "scratch.h"
#include "xosctl.h"

struct inputs inputs;

void inputs_reset(enum inputs_mode mode)
{
	for (uint32_t i = 0; i < inputs.uploads.n; i++)
		close(inputs.uploads.v[i].fd);
	inputs = (struct inputs){ .mode = mode };
}

static void adopt_list(const struct wire_operation_file_list *from, struct input_list *to)
{
	struct wire_operation_file f;

	for (size_t pos = 0; wire_operation_file_list_next(from, &pos, &f);)
		*SCRATCH_PUSH(to) = f;
}

bool inputs_adopt(const struct wire_operation_submit *m, bool remote, const int *fds, uint32_t n)
{
	struct bytes name;

	inputs_reset(INPUTS_SUBMITTED);
	inputs.remote = remote;
	if (m->uploads.n != n || (remote && m->resolved.n))
		return false;
	adopt_list(&m->files, &inputs.files);
	adopt_list(&m->resolved, &inputs.resolved);
	for (size_t pos = 0; wire_bytes_list_next(&m->uploads, &pos, &name);)
		*SCRATCH_PUSH(&inputs.uploads) = (struct upload){ scratch_text(name), *fds++ };
	return true;
}

const char *input_name(const char *what, const char *vnode)
{
	return scratch_printf("%s of %s", what, vnode);
}

static struct bytes without_dot(struct bytes path)
{
	return bytes_has_prefix(path, bytes_str("./")) ? bytes_of(path.data + 2, path.len - 2) :
							 path;
}

const struct bytes *input_find(const struct input_list *list, const char *name)
{
	for (uint32_t i = 0; i < list->n; i++) {
		if (bytes_eq(without_dot(list->v[i].name), without_dot(bytes_str(name))))
			return &list->v[i].content;
	}
	return nullptr;
}

void input_record(struct input_list *list, const char *name, struct bytes content)
{
	if (inputs.mode == INPUTS_RECORDED && !input_find(list, name))
		*SCRATCH_PUSH(list) =
			(struct wire_operation_file){ .name = scratch_copy(bytes_str(name)),
						      .content = scratch_copy(content) };
}

int input_upload(const char *name, FILE *f)
{
	int fd;

	if (inputs.uploads.n == WIRE_OPERATION_UPLOADS_MAX)
		return fail(
			EXIT_REFUSED,
			"the file has more than %d new images and volumes; apply a part of it first",
			WIRE_OPERATION_UPLOADS_MAX - 1);
	fd = fcntl(fileno(f), F_DUPFD_CLOEXEC, 0);
	if (fd < 0)
		return fail(EXIT_REFUSED, "cannot keep the %s open: %m", name);
	*SCRATCH_PUSH(&inputs.uploads) = (struct upload){ name, fd };
	return EXIT_OK;
}

int input_open(const char *name, FILE **out)
{
	for (uint32_t i = 0; i < inputs.uploads.n; i++) {
		if (strcmp(inputs.uploads.v[i].name, name) != 0)
			continue;
		*out = fdopen(inputs.uploads.v[i].fd, "r");
		return *out ? EXIT_OK : fail(EXIT_REFUSED, "cannot open the %s: %m", name);
	}
	return input_missing(scratch_printf("the %s", name));
}

int input_missing(const char *what)
{
	return fail(EXIT_REFUSED,
		    "%s was not submitted; run \"xosctl apply\" on a machine that has it", what);
}
