// SPDX-License-Identifier: GPL-2.0-or-later
#include "oci.h"

#include <sys/mount.h>
#include <unistd.h>

#include "loop.h"

static void append(const struct job *j, struct buf *to, struct bytes words)
{
	if ((words.len && words.data[words.len - 1]) || buf_append(to, words.data, words.len))
		job_die(j, "with that of the image, the command or the environment is too long");
}

void oci_defaults(struct job *j)
{
	static uint8_t arguments[WIRE_PROG_WORDS_MAX], variables[2 * WIRE_PROG_WORDS_MAX];
	struct buf command = buf_of(arguments, sizeof(arguments));
	struct buf env = buf_of(variables, sizeof(variables));
	const struct wire_prog_image *image = &j->spec.image_config;
	struct wire_prog_spec *s = &j->spec;

	j->image = s->image.len;
	if (!j->image)
		return;
	if (!bytes_eq(image->architecture, bytes_str(OCI_ARCHITECTURE)))
		job_die(j,
			"the image is for %.*s and this machine is " OCI_ARCHITECTURE
			"; select other machines with 'where'",
			(int)image->architecture.len, image->architecture.data);
	if (!s->has_entrypoint)
		append(j, &command, image->entrypoint);
	else if (s->entrypoint.len && !buf_append(&command, s->entrypoint.data, s->entrypoint.len))
		append(j, &command, bytes_of("", 1));
	append(j, &command, s->command.len || s->has_entrypoint ? s->command : image->command);
	append(j, &env, image->env);
	append(j, &env, s->env);
	s->command = buf_bytes(&command);
	s->env = buf_bytes(&env);
	s->stop_signal = s->stop_signal ?: image->stop_signal;
	if (!s->user.len)
		memcpy(j->user, image->user.data, image->user.len);
	memcpy(j->workdir, image->workdir.data, image->workdir.len);
}

void oci_mount(const struct job *j, const char *dir)
{
	char path[LOOP_PATH_MAX];
	int loop = mount_attach(j, WIRE_RUN_ROLE_IMAGE, "xos-image", path);

	if (mount(path, dir, "squashfs", MS_RDONLY | MS_NOSUID | MS_NODEV, NULL))
		job_die(j,
			"cannot mount the image: %m; load the module squashfs, and see the kernel's log");
	close(loop);
}
