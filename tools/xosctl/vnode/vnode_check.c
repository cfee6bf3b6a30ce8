// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * "xosctl vnode check": is a service deterministic? Three local hosts execute the same requests.
 * The second pretends to be another machine. The third is restarted from its own snapshot between
 * the requests, which reveals state that the snapshot omits.
 * Replies, digests and the whole state are compared after each request.
 */
#include "cmd/cmd.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <time.h>
#include <unistd.h>

#include "vnode_host.h"

#define HOST_PATH     "/usr/lib/xos/xos-vnhost"
/* The requests run this often: state that a snapshot omits shows only on its second use. */
#define ROUNDS	      2
#define RESTARTS_MAX  32
#define REQUESTS_MAX  100000
#define DECISIONS_MAX (1024 * 1024)
#define STEP_NS	      1000000

enum { REFERENCE, TWIN, RESTARTED, HOSTS };

/**
 * struct check - a check
 * @service: what is checked
 * @host: its hosts
 * @lines: the requests: an operation, a space and the arguments
 * @count: how many
 * @state: of the reference host after the last request
 * @executed: requests so far
 * @rejected: of these, the ones that the service answered with an error
 * @restarts: restarts so far
 * @finding: the first difference, or ""
 * @advice: what to do about it
 */
struct check {
	struct local_service service;
	struct local_host host[HOSTS];
	char *lines[REQUESTS_MAX];
	size_t count;
	struct wire_vh_state state;
	uint64_t executed;
	uint64_t rejected;
	uint64_t restarts;
	char finding[256];
	const char *advice;
};

static const char *const advice[HOSTS] = {
	[REFERENCE] = "remove XOS_VNODE_READ_ONLY from the operation",
	[TWIN] = "the service depends on the machine (files, the CPU, addresses, a data race)",
	[RESTARTED] = ("the snapshot omits state, perhaps a library's, or writes equal states "
		       "differently; complete it, or provide a fingerprint function"),
};

static const char needs_fresh[] =
	"start draws random bytes: create the virtual node with 'policy hot entropy fresh',"
	" or a generator that they seed repeats its output after a failover";
static const char may_need_fresh[] =
	"start draws random bytes: create the virtual node with 'entropy fixed' if they may repeat,"
	" or with 'policy hot entropy fresh' if they seed a generator that these requests did not use";

static struct bytes operation_of(const char *line)
{
	return bytes_of(line, strcspn(line, " "));
}

static bool is_read_only(const struct local_host *h, struct bytes operation)
{
	for (uint32_t i = 0; i < h->operation_count; i++) {
		if (bytes_eq(bytes_str(h->operations[i]), operation))
			return h->read_only[i];
	}
	return false;
}

static void found(struct check *c, int host, const char *line, const char *what)
{
	static const char *const where[HOSTS] = { "", " between two hosts",
						  " after a restart from a snapshot" };
	struct bytes operation = operation_of(line);

	if (*c->finding)
		return;
	snprintf(c->finding, sizeof(c->finding), "request %llu (%.*s): %s%s",
		 (unsigned long long)c->executed, (int)operation.len, line, what, where[host]);
	c->advice = advice[host];
}

static int host_failed(const struct check *c, int host, const char *line)
{
	return fail(EXIT_REFUSED, "request %llu (%.*s)%s: %s", (unsigned long long)c->executed,
		    (int)operation_of(line).len, line, host == RESTARTED ? ", after a restart" : "",
		    c->host[host].error);
}

static int execute(struct check *c, const char *line, uint64_t start_ns)
{
	static uint8_t memory[DECISIONS_MAX];
	struct buf decisions = buf_of(memory, sizeof(memory));
	struct wire_vh_request m = { .index = ++c->executed, .operation = operation_of(line) };
	struct local_result result[HOSTS];
	struct wire_vh_state state[HOSTS];

	m.time_ns = start_ns + m.index * STEP_NS;
	m.args = bytes_str(line + m.operation.len + (line[m.operation.len] == ' '));
	for (int i = 0; i < HOSTS; i++) {
		if (!local_request(&c->host[i], &m, &decisions, &result[i]) ||
		    !local_state(&c->host[i], &state[i]))
			return host_failed(c, i, line);
		if (result[i].error != result[0].error || result[i].reply != result[0].reply)
			found(c, i, line, "the reply differs");
		if (result[i].effect != result[0].effect)
			found(c, i, line, "the digests or the order of locks differ");
		if (state[i].hash != state[0].hash)
			found(c, i, line, "the state differs");
	}
	if (is_read_only(&c->host[REFERENCE], m.operation) && state[0].hash != c->state.hash)
		found(c, REFERENCE, line, "a read-only operation changes the state");
	c->rejected += result[0].error != 0;
	c->state = state[0];
	return EXIT_OK;
}

static int run(struct check *c)
{
	size_t total = ROUNDS * c->count, stride = (total + RESTARTS_MAX - 1) / RESTARTS_MAX;
	uint64_t start_ns = (uint64_t)time(NULL) * 1000000000;
	int status = EXIT_OK;

	if (!local_state(&c->host[REFERENCE], &c->state))
		return fail(EXIT_REFUSED, "%s", c->host[REFERENCE].error);
	for (size_t i = 0; i < total && status == EXIT_OK && !*c->finding; i++) {
		if (c->state.has_hash && i % stride == 0) {
			if (!local_restart(&c->host[RESTARTED], &c->service))
				return fail(EXIT_REFUSED, "restart from a snapshot: %s",
					    c->host[RESTARTED].error);
			c->restarts++;
		}
		status = execute(c, c->lines[i % c->count], start_ns);
	}
	return status;
}

static int report(const struct check *c)
{
	bool good = !*c->finding, fix = c->advice == advice[REFERENCE];
	bool draws = c->host[REFERENCE].start_draws || c->host[RESTARTED].start_draws;
	bool fresh = draws && !good && !fix;

	print_open_object(NULL);
	print_text("%s", good ? "deterministic" : "not deterministic");
	print_bool(PRINT_JSON, "deterministic", NULL, good);
	print_string(PRINT_ANY, "policy", "  policy %s", good ? "active" : fix ? "none" : "hot");
	print_uint(PRINT_ANY, "requests", "  requests %s", c->executed);
	print_uint(PRINT_ANY, "rejected", "  rejected %s", c->rejected);
	print_uint(PRINT_ANY, "restarts", "  restarts %s", c->restarts);
	print_string(PRINT_JSON, "entropy", NULL, fresh ? "fresh" : "fixed");
	if (!good) {
		print_break();
		print_string(PRINT_ANY, "finding", "%s", c->finding);
		print_break();
		print_string(PRINT_ANY, "advice", "%s", c->advice);
	}
	if (draws) {
		print_break();
		print_string(PRINT_ANY, "warning", "%s", fresh ? needs_fresh : may_need_fresh);
	}
	print_close_object();
	print_nl();
	if (!c->state.has_hash)
		fputs("xosctl: the service writes no snapshot, so only replies were compared\n",
		      stderr);
	if (good && c->rejected == c->executed)
		return fail(
			EXIT_REFUSED,
			"the service rejected every request, so nothing was checked; give it requests FILE");
	return good ? EXIT_OK : EXIT_REFUSED;
}

static int read_requests(struct check *c, const char *path)
{
	FILE *f = strcmp(path, "-") ? fopen(path, "re") : stdin;
	char *line = NULL;
	size_t size = 0;
	bool more;

	if (!f)
		return fail(EXIT_REFUSED, "%s: %s", path, strerror(errno));
	while ((more = getline(&line, &size, f) > 0) && c->count < REQUESTS_MAX) {
		line[strcspn(line, "\n")] = '\0';
		if (!*line || *line == '#')
			continue;
		c->lines[c->count++] = line;
		line = NULL;
	}
	free(line);
	if (f != stdin)
		fclose(f);
	if (more || !c->count)
		return fail(EXIT_REFUSED, "%s: 1 to %d lines 'OPERATION ARGUMENTS' are expected",
			    path, REQUESTS_MAX);
	return EXIT_OK;
}

/* Without a file: each declared operation, and one that is not declared. */
static void default_requests(struct check *c)
{
	const struct local_host *h = &c->host[REFERENCE];

	fputs("xosctl: no requests were given; trying the declared operations without arguments\n",
	      stderr);
	/* NOLINTNEXTLINE(clang-analyzer-unix.Malloc): c->lines keeps each line */
	for (uint32_t i = 0; i <= h->operation_count; i++) {
		char *line = strdup(i ? h->operations[i - 1] : "check");

		if (line)
			c->lines[c->count++] = line;
	}
}

/* Beside xosctl in a build directory, or where it is installed. */
static const char *find_host(char *path, size_t size)
{
	static const char *const relative[] = { "/xos-vnhost", "/../lib/xos/xos-vnhost" };
	char self[PATH_MAX] = "", *slash;

	if (readlink("/proc/self/exe", self, sizeof(self) - 1) < 0 || !(slash = strrchr(self, '/')))
		return HOST_PATH;
	*slash = '\0';
	for (size_t i = 0; i < sizeof(relative) / sizeof(*relative); i++) {
		snprintf(path, size, "%s%s", self, relative[i]);
		if (!access(path, X_OK))
			return path;
	}
	return HOST_PATH;
}

static int check_service(struct check *c, const char *requests)
{
	int status = requests ? read_requests(c, requests) : EXIT_OK, err = process_fix_addresses();

	if (status != EXIT_OK)
		return status;
	if (err)
		fprintf(stderr, "xosctl: cannot turn off address randomisation: %s\n",
			strerror(-err));
	if (getrandom(c->service.secret, sizeof(c->service.secret), 0) < 0)
		return fail(EXIT_REFUSED, "getrandom: %s", strerror(errno));
	for (int i = 0; i < HOSTS; i++) {
		c->host[i].follower = i != REFERENCE;
		c->host[i].other_machine = i == TWIN;
		if (!local_start(&c->host[i], &c->service))
			return fail(EXIT_REFUSED, "%s", c->host[i].error);
	}
	if (!requests)
		default_requests(c);
	status = run(c);
	return status == EXIT_OK ? report(c) : status;
}

int vnode_check_cmd(struct args *args)
{
	static char path[PATH_MAX], host[PATH_MAX + 32];
	const char *file = args_next(args), *requests = NULL;
	static struct check c;
	int status;

	c.service = (struct local_service){ .program = find_host(host, sizeof(host)),
					    .path = path,
					    .config = "" };
	if (!file)
		return fail(EXIT_SYNTAX, "the file of a service is expected");
	while (args->argc > 1) {
		if (args_match(args, "requests"))
			requests = args_next(args);
		else if (args_match(args, "config"))
			c.service.config = args_next(args);
		else if (args_match(args, "host"))
			c.service.program = args_next(args);
		else
			break;
	}
	status = args_end(args);
	if (status != EXIT_OK)
		return status;
	if (!realpath(file, path))
		return fail(EXIT_REFUSED, "%s: %s", file, strerror(errno));
	status = check_service(&c, requests);
	for (int i = 0; i < HOSTS; i++)
		local_stop(&c.host[i]);
	while (c.count)
		free(c.lines[--c.count]);
	return status;
}
