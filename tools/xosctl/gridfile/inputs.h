/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What a grid file refers to. The command reads that on its machine with its user's permissions, and
 * submits it. The worker takes it only from the submission: a name in a grid file is never a path there.
 */
#ifndef _XOS_XOSCTL_GRIDFILE_INPUTS_H
#define _XOS_XOSCTL_GRIDFILE_INPUTS_H

#include <stdio.h>

#include <common/wire/generated/operation.h>

/* INPUTS_RECORDED reads this machine's files too, and lists them for a submission. */
enum inputs_mode { INPUTS_LOCAL, INPUTS_RECORDED, INPUTS_SUBMITTED };

struct input_list {
	struct wire_operation_file *v;
	uint32_t n;
};

struct upload {
	const char *name;
	int fd;
};

/**
 * struct inputs - as in an operation-submit; the lists are in scratch memory
 * @mode: where they come from
 * @remote: the grid file came over HTTP, so it has only @files
 * @files: certificates and keys, by path
 * @resolved: by input_name(): the hashed name of a service's file, a program's operation-image, or
 *	the identities of the certificates that the authority has issued to a deleted user
 * @uploads: by input_name(): a program's packed image, or the first contents of its volume
 */
struct inputs {
	enum inputs_mode mode;
	bool remote;
	struct input_list files;
	struct input_list resolved;
	struct {
		struct upload *v;
		uint32_t n;
	} uploads;
};

extern struct inputs inputs;

static inline bool inputs_submitted(void)
{
	return inputs.mode == INPUTS_SUBMITTED;
}

/* Close the uploads, empty the lists, and set the mode. */
void inputs_reset(enum inputs_mode mode);
/* In the worker. Borrows @m, and takes @fds. Return: false if they are not those that @m names. */
[[nodiscard]] bool inputs_adopt(const struct wire_operation_submit *m, bool remote, const int *fds,
				uint32_t n);

const char *input_name(const char *what, const char *vnode);
/* Copies both, if the mode is INPUTS_RECORDED. */
void input_record(struct input_list *list, const char *name, struct bytes content);
/* Return: the content, or NULL. */
const struct bytes *input_find(const struct input_list *list, const char *name);

/* These report their error and return an exit status. The first keeps a descriptor of its own. */
int input_upload(const char *name, FILE *f);
int input_open(const char *name, FILE **out);
/* Refuse something that only the command can read. */
int input_missing(const char *what);

#endif
