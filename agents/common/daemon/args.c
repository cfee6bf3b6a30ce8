// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/daemon/args.h>

#include <errno.h>
#include <stdarg.h>
#include <string.h>
#include <unistd.h>

#include <common/base/assert.h>
#include <common/daemon/fatal.h>
#include <common/daemon/version.h>

enum { OPT_CHECK = 256, OPT_PRINT };

static const struct option common[] = {
	{ "config", required_argument, NULL, 'c' },
	{ "check-config", no_argument, NULL, OPT_CHECK },
	{ "print-config", no_argument, NULL, OPT_PRINT },
	{ "version", no_argument, NULL, 'V' },
	{ "help", no_argument, NULL, 'h' },
};
#define COMMON (sizeof(common) / sizeof(common[0]))

static void usage(const struct args_program *p, FILE *to)
{
	fprintf(to,
		"Usage: %s [ OPTIONS ]\n"
		"  -c, --config FILE    configuration (%s)\n"
		"%s"
		"      --check-config   check that the agent can start on this machine, and exit\n"
		"      --print-config   print all options with their defaults, and exit\n"
		"  -V, --version        print the version, and exit\n"
		"  -h, --help           print this help, and exit\n"
		"Exit status: 0 stopped by a signal, 1 failed, 2 invalid configuration%s\n",
		p->name, p->path, p->more_usage,
		p->standalone ? "" : ",\n             3 a peer is too old for this upgrade");
}

/* Return: -1 to go on, otherwise the exit status. */
static int take(const struct args_program *p, struct args *a, int option)
{
	if (option >= ARGS_MORE) {
		int status = p->take(p->ctx, option, optarg);

		return status ? status : -1;
	}
	if (option == 'c') {
		a->path = optarg;
		a->given = true;
	} else if (option == OPT_CHECK) {
		a->check = true;
		fatal_ignore_exit();
	} else if (option == OPT_PRINT) {
		config_print(p->options, stdout);
		return 0;
	} else if (option == 'V') {
		version_print(p->name);
		return 0;
	} else {
		usage(p, option == 'h' ? stdout : stderr);
		return option == 'h' ? 0 : ARGS_EXIT_CONFIG;
	}
	return -1;
}

static int parse(int argc, char **argv, const struct args_program *p, struct args *a)
{
	struct option options[COMMON + ARGS_MORE_MAX + 1] = { 0 };
	int option, status;

	memcpy(options, common, sizeof(common));
	for (size_t i = 0; p->more && p->more[i].name; i++) {
		xassert(i < ARGS_MORE_MAX);
		options[COMMON + i] = p->more[i];
	}
	while ((option = getopt_long(argc, argv, "c:Vh", options, NULL)) != -1) {
		status = take(p, a, option);
		if (status >= 0)
			return status;
	}
	if (optind == argc)
		return -1;
	fprintf(stderr, "%s: '%s' is not expected\n", p->name, argv[optind]);
	return ARGS_EXIT_CONFIG;
}

static void warn_of_removed(const struct args *a)
{
	const struct config_option *table = a->program->options;

	for (const struct config_option *o = table; o->section; o++) {
		if (o->scope & CONFIG_REMOVED && a->sources[o - table].line)
			fprintf(stderr,
				"%s: %s:%u: warning: [%s] %s was removed and has no effect: %s\n",
				a->program->name, a->path, a->sources[o - table].line, o->section,
				o->name, o->doc);
	}
}

int args_load(int argc, char **argv, const struct args_program *p, void *config, struct args *a)
{
	char reason[CONFIG_REASON_MAX];
	int status, err;

	*a = (struct args){ .path = p->path, .program = p, .config = config };
	config_defaults(p->options, config);
	status = parse(argc, argv, p, a);
	if (status >= 0)
		return status;
	err = config_load(p->options, a->path, config, a->sources, reason);
	warn_of_removed(a);
	/* Without a file at the usual place the defaults hold. */
	if (!err || (err == -ENOENT && !a->given))
		return -1;
	fprintf(stderr, "%s: %s\n", p->name, reason);
	return ARGS_EXIT_CONFIG;
}

struct config_source *args_source(struct args *a, const void *field)
{
	const struct config_option *o = a->program->options;

	while (o->section && o->offset != (size_t)((const char *)field - (const char *)a->config))
		o++;
	xassert(o->section);
	return &a->sources[o - a->program->options];
}

static void print_place(const struct args *a, unsigned int line)
{
	fprintf(stderr, "%s: %s:", a->program->name, a->path);
	if (line)
		fprintf(stderr, "%u:", line);
	fputc(' ', stderr);
}

static void print_option(struct args *a, const void *field, const char *level)
{
	const struct config_source *source = args_source(a, field);
	const struct config_option *o = &a->program->options[source - a->sources];

	/* A section with free names has a line for each of them. */
	print_place(a, o->name ? source->line : 0);
	fprintf(stderr, "%s[%s]%s%s: ", level, o->section, o->name ? " " : "",
		o->name ? o->name : "");
}

int args_refuse(struct args *a, unsigned int line, const char *fmt, ...)
{
	va_list args;

	if (a->refused)
		return ARGS_EXIT_CONFIG;
	a->refused = true;
	print_place(a, line);
	va_start(args, fmt);
	vfprintf(stderr, fmt, args);
	va_end(args);
	fputc('\n', stderr);
	return ARGS_EXIT_CONFIG;
}

int args_refuse_option(struct args *a, const void *field, const char *fmt, ...)
{
	va_list args;

	if (a->refused)
		return ARGS_EXIT_CONFIG;
	a->refused = true;
	print_option(a, field, "");
	va_start(args, fmt);
	vfprintf(stderr, fmt, args);
	va_end(args);
	fputc('\n', stderr);
	return ARGS_EXIT_CONFIG;
}

void args_warn_option(struct args *a, const void *field, const char *fmt, ...)
{
	va_list args;

	print_option(a, field, "warning: ");
	va_start(args, fmt);
	vfprintf(stderr, fmt, args);
	va_end(args);
	fputc('\n', stderr);
}

int args_finish(const struct args *a)
{
	if (a->refused)
		return ARGS_EXIT_CONFIG;
	if (!a->check)
		return -1;
	printf("%s: %s\n", a->path,
	       access(a->path, F_OK) ? "not found; all options have their defaults" : "good");
	return 0;
}
