// SPDX-License-Identifier: GPL-2.0-or-later
/* The program's own resolv.conf, hosts and hostname, which are derived from the machine's. */
#include "runner.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/utsname.h>
#include <unistd.h>

static void write_hostname(const struct job *j, FILE *out)
{
	struct utsname system;

	if (!uname(&system))
		fprintf(out, "%s\n", system.nodename);
}

static void write_hosts(const struct job *j, FILE *out)
{
	FILE *in = fopen("/etc/hosts", "re");
	char line[1024];

	/* A server that listens on its host name must be reachable for the gateway. */
	if (j->spec.hostname.len) {
		fputs("127.0.0.1 localhost\n127.0.0.1 ", out);
		write_hostname(j, out);
	}
	if (!in)
		return;
	for (int n = 0; fgets(line, sizeof(line), in); n = 0) {
		/* With localhost listed twice, a server would bind its address twice. */
		if (j->spec.hostname.len)
			sscanf(line, " 127.0.0.1 localhost%*[ \t\n]%n", &n);
		if (line[n])
			fprintf(out, "%s%s", n ? "127.0.0.1 " : "", line + n);
	}
	fclose(in);
}

static struct name_file {
	const char *path;
	void (*write)(const struct job *j, FILE *out);
	int fd;
	char *text;
} files[] = {
	{ .path = "/etc/resolv.conf", .write = network_resolv_conf },
	{ .path = "/etc/hosts", .write = write_hosts },
	{ .path = "/etc/hostname", .write = write_hostname },
	{ .path = NULL },
};

void names_update(const struct job *j)
{
	for (struct name_file *f = files; f->path; f++) {
		char *text = NULL;
		size_t len;
		FILE *out = open_memstream(&text, &len);

		if (!out)
			continue;
		f->write(j, out);
		if (fclose(out) || (f->text && !strcmp(f->text, text)) ||
		    pwrite(f->fd, text, len, 0) != (ssize_t)len || ftruncate(f->fd, (off_t)len)) {
			free(text);
			continue;
		}
		free(f->text);
		f->text = text;
	}
}

void name_files_create(const struct job *j)
{
	for (struct name_file *f = files; f->path; f++)
		f->fd = root_add_file(j, f->path, job_id_base(j), 0644);
	names_update(j);
}
