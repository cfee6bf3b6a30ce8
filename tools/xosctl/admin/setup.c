// SPDX-License-Identifier: GPL-2.0-or-later
#include "setup.h"

#include <errno.h>
#include <time.h>
#include <unistd.h>

#include <common/daemon/conf/addresses.h>
#include <common/daemon/datadir.h>
#include <common/env/socket.h>
#include <common/net/resolve.h>
#include <common/secure/pki/cert.h>
#include <common/wire/generated/control.h>

#include "agent.h"
#include "cmd/problems.h"
#include "cmd/text.h"
#include "usage.h"

/* After this the node goes on joining alone, which can take long in a grid with much data. */
#define WAIT_S	90
#define POLL_NS (300L * 1000 * 1000)

static int load(struct setup *s)
{
	struct xosd_config *c = &s->config;
	char reason[CONFIG_REASON_MAX];

	memset(c, 0, sizeof(*c));
	config_defaults(xosd_options, c);
	if (!access(s->path, F_OK) && config_load(xosd_options, s->path, c, NULL, reason))
		return fail(EXIT_REFUSED, "%s", reason);
	if (!*c->agent.credentials)
		snprintf(c->agent.credentials, CONFIG_TEXT_MAX, "%.240s/credentials",
			 c->agent.data_dir);
	if (s->machine)
		snprintf(c->machine, sizeof(c->machine), "%s", s->machine);
	if (!*c->machine && gethostname(c->machine, CERT_NAME_MAX - 1))
		snprintf(c->machine, sizeof(c->machine), "localhost");
	return EXIT_OK;
}

int setup_begin(struct setup *s, struct args *args, const char *usage)
{
	const struct {
		const char *keyword;
		const char **value;
	} words[] = {
		{ "config", &s->path },
		{ "listen", &s->listen },
		{ "machine", &s->machine },
		{ "advertise", &s->advertise },
		{ "rack", &s->rack },
		{ "site", &s->site },
		{ "replicas", &s->replicas },
		{ "name", &s->name },
		{ "minutes", &s->minutes },
		{ "dir", &s->dir },
		{ "passphrase-fd", &s->passphrase_fd },
		{ "from", &s->from },
		{ "identity", &s->identity },
	};

	*s = (struct setup){ .path = XOSD_CONFIG_PATH };
	while (args->argc) {
		const char **value = NULL, *keyword = *args->argv;

		keyword += strncmp(keyword, "--", 2) ? 0 : 2;
		if (!strcmp(keyword, "dc"))
			keyword = "site";
		if (!usage_has_keyword(usage, keyword))
			return args_end(args);
		args_next(args);
		s->no_start |= !strcmp(keyword, "no-start");
		s->partial |= !strcmp(keyword, "partial");
		for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
			if (!strcmp(keyword, words[i].keyword))
				value = words[i].value;
		}
		if (!value)
			continue;
		*value = args_next(args);
		if (!*value || !**value)
			return fail(EXIT_SYNTAX, "%s: a value is missing", keyword);
	}
	return load(s);
}

bool setup_has_data(const struct setup *s)
{
	char path[SECURE_PATH_MAX];

	return !access(secure_path(path, s->config.agent.data_dir, "identity"), F_OK);
}

static int check_host(const char *keyword, const char *text, struct resolved *r)
{
	const char *wrong = resolve(text, 0, r);

	if (wrong)
		return fail(EXIT_SYNTAX, "%s: cannot resolve '%s': %s", keyword, text, wrong);
	/* Debian maps the machine's own name to 127.0.1.1. Loopback addresses are sorted last. */
	if (r->named && xos_addr_is_loopback(&r->v[0]) && !strcasestr(text, "localhost"))
		return fail(EXIT_REFUSED,
			    "%s: '%s' resolves to a loopback address, which other machines cannot "
			    "reach; give an address, or correct /etc/hosts",
			    keyword, text);
	return EXIT_OK;
}

/* A wrong address must not reach the configuration file, where it would fail the next attempt. */
static int check_addresses(const struct setup *s)
{
	struct resolved r;
	int status = s->advertise ? check_host("advertise", s->advertise, &r) : EXIT_OK;

	if (status == EXIT_OK && s->advertise && socket_is_wildcard(&r.v[0]))
		return fail(EXIT_SYNTAX, "advertise: other machines cannot reach a wildcard");
	if (status == EXIT_OK && s->listen)
		status = check_host("listen", s->listen, &r);
	if (status != EXIT_OK || !s->listen)
		return status;
	if (socket_is_wildcard(&r.v[0]) && !s->advertise && !*s->config.agent.advertise)
		return fail(EXIT_SYNTAX, "listen: a wildcard also needs \"advertise ADDRESS\"");
	for (uint32_t i = 0; i < r.n; i++) {
		r.v[i].port = 0;
		if (!conf_bind_error(&r.v[i]))
			return EXIT_OK;
	}
	if (socket_unusable(&r.v[0]))
		return fail(EXIT_REFUSED, "listen: " SOCKET_NO_IPV6);
	return fail(EXIT_REFUSED, "listen: '%s' is not an address of this machine", s->listen);
}

static int check_words(const struct setup *s)
{
	if (s->config.agent.insecure)
		return fail(EXIT_REFUSED, "%s has insecure = yes; remove that line", s->path);
	if (!cert_name_good(s->config.machine))
		return fail(EXIT_SYNTAX,
			    "'%s' is not a valid machine name; give \"machine NAME\" with letters, "
			    "digits, '.', '-' and '_'",
			    s->config.machine);
	if (s->rack && !cert_name_good(s->rack))
		return fail(EXIT_SYNTAX, "rack: letters, digits, '.', '-' and '_' are expected");
	if (s->site && !cert_name_good(s->site))
		return fail(EXIT_SYNTAX, "site: letters, digits, '.', '-' and '_' are expected");
	if (geteuid() && !strcmp(s->path, XOSD_CONFIG_PATH))
		return fail(EXIT_REFUSED, "only root can set up this machine; use sudo");
	return check_addresses(s);
}

/* The other agents would listen on ::1. An address that is set already stays. */
static int configure_others(const struct setup *s)
{
	const struct agent_config *c = &s->config.agent;
	const char *self = *c->advertise ? c->advertise : c->listen;
	const struct setting settings[] = {
		{ "node", "listen", c->listen },
		{ "node", "advertise", *c->advertise ? c->advertise : NULL },
		{ 0 },
	};
	struct resolved r;
	int status = EXIT_OK;

	if (strcmp(s->path, XOSD_CONFIG_PATH) != 0 || resolve(self, 0, &r) || r.v[0].port)
		return EXIT_OK;
	if (access(SETUP_VNODED_IDENTITY, F_OK))
		status = machine_configure("/etc/xos/vnoded.conf", settings);
	if (status == EXIT_OK && access(SETUP_HANDOFFD_IDENTITY, F_OK))
		status = machine_configure("/etc/xos/handoffd.conf", settings);
	return status;
}

int setup_configure(struct setup *s, const struct xos_addr *seed, const struct setting *more)
{
	bool https = !s->config.agent.http.tls_port && !strcmp(s->path, XOSD_CONFIG_PATH);
	char found[XOS_ADDR_STR_MAX];
	const char *listen = s->listen ? s->listen : *s->config.agent.listen ? NULL : found;
	const struct setting settings[] = {
		{ "node", "listen", listen },
		{ "node", "advertise", s->advertise },
		{ "node", "machine", s->machine },
		{ "node", "rack", s->rack },
		{ "node", *s->config.site ? "site" : "dc", s->site },
		{ "http", "console", https ? "yes" : NULL },
		{ 0 },
	};
	int status = check_words(s);
	struct xos_addr self;

	if (status != EXIT_OK)
		return status;
	if (listen == found) {
		if (seed ? env_uv_source(seed, &self) != 0 : !machine_address(&self))
			return fail(EXIT_REFUSED, "%s; give \"listen ADDRESS\"",
				    seed ? "this machine has no route to that address" :
					   "this machine has no network address");
		xos_addr_format(&self, found);
	}
	status = machine_configure(s->path, settings);
	if (status == EXIT_OK)
		status = machine_configure(s->path, more);
	if (status == EXIT_OK)
		status = load(s);
	return status == EXIT_OK ? configure_others(s) : status;
}

int setup_data_dir(struct setup *s)
{
	char reason[DATADIR_REASON_MAX];

	if (privs_find(s->config.agent.user, &s->user, reason) ||
	    datadir_make(s->config.agent.data_dir, 0700, &s->user, reason))
		return fail(EXIT_REFUSED, "%s", reason);
	return EXIT_OK;
}

int setup_xosd(const struct setup *s, const char *option)
{
	const char *const argv[] = { "xosd", "--config", s->path, option, NULL };
	char output[2 * CLIENT_TEXT_MAX];

	if (machine_run(argv, output, sizeof(output)))
		return fail(EXIT_REFUSED, "xosd %s failed: %s", option, output);
	return EXIT_OK;
}

static int state_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_ctl_status_item m;

	if (type != WIRE_CTL_STATUS_ITEM || wire_ctl_status_item_decode(msg, &m))
		return -EPROTO;
	text_of(m.state, ctx, CLIENT_TEXT_MAX);
	return 0;
}

static void find_obstacle(void *ctx, const struct problem *p)
{
	if (bytes_eq(p->name, bytes_str("cannot_join")))
		text_of(p->text, ctx, CLIENT_TEXT_MAX);
}

static int wait_joined(char state[CLIENT_TEXT_MAX])
{
	char obstacle[CLIENT_TEXT_MAX] = "", shown[CLIENT_TEXT_MAX] = "";
	time_t end = time(NULL) + WAIT_S;

	for (;;) {
		int status = AGENT_REQUEST(AGENT_XOSD, ctl_status, state_item, state);

		if (status != EXIT_OK || !strcmp(state, "serving") || !strcmp(state, "client") ||
		    !strcmp(state, "waiting for machines") || time(NULL) > end)
			return status;
		problems_visit(true, find_obstacle, obstacle);
		if (*obstacle)
			return fail(EXIT_REFUSED, "%s. xosd keeps trying", obstacle);
		if (strcmp(shown, state) != 0 && !print_options.json)
			fprintf(stderr, "xosd: %s\n", state);
		memcpy(shown, state, sizeof(shown));
		nanosleep(&(struct timespec){ .tv_nsec = POLL_NS }, NULL);
	}
}

static void start_agent(const char *unit)
{
	const char *const argv[] = { "systemctl", "enable", "--now", unit, NULL };
	char failure[CLIENT_TEXT_MAX];

	if (machine_run(argv, failure, sizeof(failure)))
		fprintf(stderr,
			"xosctl: warning: %s does not start; see \"journalctl -u %s\": %s\n", unit,
			unit, failure);
}

bool setup_has_units(const struct setup *s)
{
	return !strcmp(s->path, XOSD_CONFIG_PATH) && !access("/run/systemd/system", F_OK);
}

int setup_start(struct setup *s)
{
	static const char *const enable[] = { "systemctl", "enable", "xosd", NULL };
	static const char *const restart[] = { "systemctl", "restart", "xosd", NULL };
	char text[CLIENT_TEXT_MAX];
	int status;

	print_string(PRINT_JSON, "machine", NULL, s->config.machine);
	if (s->no_start || !setup_has_units(s)) {
		print_string(PRINT_JSON, "state", NULL, "stopped");
		print_text("Machine %s is set up. Start its agent with: xosd --config %s\n",
			   s->config.machine, s->path);
		return EXIT_OK;
	}
	if (machine_run(enable, text, sizeof(text)) || machine_run(restart, text, sizeof(text)))
		return fail(EXIT_REFUSED, "xosd does not start; see \"journalctl -u xosd\": %s",
			    text);
	xosctl.run_dir = s->config.agent.run_dir;
	status = wait_joined(text);
	if (status != EXIT_OK)
		return status;
	start_agent("vnoded");
	/* Its unit is skipped for as long as the machine lacks the module. */
	start_agent("handoffd");
	print_text("Machine %s runs xosd at %s: ", s->config.machine, s->config.agent.listen);
	print_string(PRINT_ANY, "state", "%s.\n", text);
	return EXIT_OK;
}
