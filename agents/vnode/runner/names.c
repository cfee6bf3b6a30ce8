// SPDX-License-Identifier: GPL-2.0-or-later
/* The program's own resolv.conf, hosts and hostname, which are derived from the machine's. */
#include "runner.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <common/wire/program_net.h>

static void write_hostname(const struct job *j, FILE *out)
{
	struct utsname system;

	if (!uname(&system))
		fprintf(out, "%s\n", system.nodename);
}

/*
 * A short name would hide the program of that name, so the gateway's name server has those. With
 * localhost listed twice, a server would bind its address twice.
 */
static bool stays_in_hosts(const char *address, const char *name)
{
	if (!strcmp(name, "localhost"))
		return strcmp(address, "127.0.0.1") != 0;
	return strchr(name, '.') || !strncmp(name, "ip6-", strlen("ip6-"));
}

static void write_long_names(char *line, FILE *out)
{
	const char *address = hosts_next_word(&line), *name;
	bool listed = false;

	while ((name = hosts_next_word(&line))) {
		if (!stays_in_hosts(address, name))
			continue;
		fprintf(out, "%s %s", listed ? "" : address, name);
		listed = true;
	}
	if (listed)
		fputc('\n', out);
}

static void write_hosts(const struct job *j, FILE *out)
{
	FILE *in = fopen("/etc/hosts", "re");
	char *line = NULL;
	size_t size = 0;

	/* A server that listens on its host name must be reachable for the gateway. */
	if (j->spec.hostname.len) {
		fputs("127.0.0.1 localhost\n127.0.0.1 ", out);
		write_hostname(j, out);
	}
	if (!in)
		return;
	while (getline(&line, &size, in) > 0) {
		if (j->spec.hostname.len)
			write_long_names(line, out);
		else
			fputs(line, out);
	}
	free(line);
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
