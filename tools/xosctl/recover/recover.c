// SPDX-License-Identifier: GPL-2.0-or-later
/* recover: continue a grid on this machine after the loss of a majority. Each step can be repeated. */
#include "recover.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <sys/file.h>
#include <unistd.h>

#include <common/base/hex.h>
#include <grid/desired/kinds.h>
#include <grid/syskeys/image.h>
#include <grid/users/entries.h>
#include <xosd/recover.h>

#include "admin/members.h"
#include "agent.h"
#include "backup/child.h"
#include "backup/restore.h"
#include "cmd/cmd.h"
#include "config/replicas.h"
#include "desired.h"

#define USAGE                                                                   \
	"[ from DIRECTORY ]... [ partial ] [ dir DIRECTORY ] [ config FILE ]\n" \
	"           [ vnoded-config FILE ]"

/* Among the originals: the old store, which lists the members, is no longer needed. */
#define REVOKED_MARKER "revoked"

static void progress(const char *text)
{
	if (!print_options.json)
		fprintf(stderr, "recover: %s\n", text);
}

/* --- before the commit ------------------------------------------------------------------ */

static int load_vnoded(struct recovery *r, const char *given)
{
	const char *slash = strrchr(r->setup.path, '/');
	char reason[CONFIG_REASON_MAX];

	snprintf(r->vnoded_path, sizeof(r->vnoded_path), "%.*s%s",
		 slash && !given ? (int)(slash + 1 - r->setup.path) : 0, r->setup.path,
		 given ?: "vnoded.conf");
	if (given || !access(r->vnoded_path, F_OK)) {
		config_defaults(vnoded_options, &r->vnoded);
		if (config_load(vnoded_options, r->vnoded_path, &r->vnoded, NULL, reason))
			return fail(EXIT_REFUSED, "%s", reason);
		r->has_vnoded = marker_exists(r->vnoded.agent.data_dir, "identity");
	}
	if (r->has_vnoded || !agents_running(AGENT_VNODED))
		return EXIT_OK;
	return fail(EXIT_REFUSED, "vnoded runs, but not with %s; give \"vnoded-config FILE\"",
		    r->vnoded_path);
}

static int lock_machine(struct recovery *r, const char *dir)
{
	const struct agent_config *c = &r->setup.config.agent;
	char real[PATH_MAX];

	r->lock = open(c->data_dir, O_RDONLY | O_DIRECTORY);
	if (r->lock < 0 || !setup_has_data(&r->setup))
		return fail(
			EXIT_REFUSED,
			"cannot read a node's data in %s; run this as root on a surviving machine",
			c->data_dir);
	if (c->insecure || r->setup.config.client)
		return fail(EXIT_REFUSED, "this node has no %s; see \"xosctl salvage\"",
			    c->insecure ? "certificates, so it cannot exclude the others" : "keys");
	if (!realpath(dir ?: c->data_dir, real))
		return fail(EXIT_REFUSED, "%s: %s", dir ?: c->data_dir, strerror(errno));
	if (snprintf(r->prefix, sizeof(r->prefix), "%s%s.before-recovery", real,
		     dir ? "/xos" : "") >= (int)sizeof(r->prefix))
		return fail(EXIT_SYNTAX, "dir: the path is too long");
	for (unsigned int ms = 0; flock(r->lock, LOCK_EX | LOCK_NB); ms += RECOVER_POLL_US / 1000) {
		if (ms >= xosctl.timeout_ms)
			return fail(EXIT_REFUSED, "another recovery is running here; wait for it");
		usleep(RECOVER_POLL_US);
	}
	return EXIT_OK;
}

static int begin(struct recovery *r, struct args *args)
{
	char keyword[] = "config", *config[] = { keyword, NULL }, *vnoded = NULL, *dir = NULL;
	int status;

	while (args->argc) {
		const char *word = *args->argv;
		char **value = NULL;

		if (args_match(args, "partial"))
			r->partial = true;
		else if (args_match(args, "config"))
			value = &config[1];
		else if (args_match(args, "vnoded-config"))
			value = &vnoded;
		else if (args_match(args, "dir"))
			value = &dir;
		else if (!args_match(args, "from"))
			return args_end(args);
		else if (r->from_n == RECOVER_FROM_MAX)
			return fail(EXIT_SYNTAX, "from: at most %d directories", RECOVER_FROM_MAX);
		else
			value = &r->from[r->from_n++];
		if (value && !args->argc)
			return fail(EXIT_SYNTAX, "%s: a value is missing", word);
		if (value)
			*value = args_next(args);
	}
	for (int i = 0; i < r->from_n; i++) {
		if (!marker_exists(r->from[i], "store.db"))
			return fail(EXIT_REFUSED, "from: %s is no data directory of xosd",
				    r->from[i]);
	}
	status = setup_begin(&r->setup, &(struct args){ config[1] ? 2 : 0, config }, USAGE);
	if (status != EXIT_OK)
		return status;
	agent_disconnect_all();
	xosctl.run_dir = r->setup.config.agent.run_dir;
	secure_path(r->private_dir, xosctl.run_dir, RECOVERY_RUN_DIR);
	return lock_machine(r, dir) ?: load_vnoded(r, vnoded) ?: originals_find(r);
}

static int stop_and_commit(struct recovery *r)
{
	int locks[2], status;

	progress(*r->kept ? "continuing the interrupted recovery, with the keys that it salvaged" :
			    "stopping the agents and copying their data");
	status = agents_stop(r, locks);
	if (status == EXIT_OK && !*r->kept)
		status = originals_keep(r);
	if (status == EXIT_OK && r->has_vnoded)
		status = marker_write(r->vnoded.agent.data_dir, RECOVERY_MARKER, "");
	for (int i = 0; i < 2; i++) {
		if (locks[i] >= 0)
			close(locks[i]);
	}
	if (status == EXIT_OK || *r->kept)
		return status;
	if (setup_has_units(&r->setup) && agents_start_units() == EXIT_OK)
		progress("no data was changed");
	else
		progress("no data was changed; the agents are stopped");
	return status;
}

/* --- after the commit ------------------------------------------------------------------- */

static int exclude_others(struct recovery *r)
{
	const char *const argv[] = { "vnoded", "--config", r->vnoded_path, "--recover", NULL };
	char output[16 * CLIENT_TEXT_MAX];
	int status = EXIT_OK;

	progress("revoking the other machines");
	if (!marker_exists(r->kept, REVOKED_MARKER))
		status = setup_xosd(&r->setup, "--recover=revoke") ?:
				 marker_write(r->kept, REVOKED_MARKER, "");
	if (status != EXIT_OK)
		return status;
	if (!r->has_vnoded && marker_exists(r->kept, "vnoded"))
		return fail(EXIT_REFUSED, "give the same \"vnoded-config\" as before");
	if (!r->has_vnoded)
		return EXIT_OK;
	if (machine_run(argv, output, sizeof(output)))
		return fail(EXIT_REFUSED, "vnoded --recover failed: %s", output);
	if (*output)
		fprintf(stderr, "xosctl: warning: vnoded: %s\n", output);
	return EXIT_OK;
}

/* The identity, the credentials, the desired state and the machine's attributes stay. */
static bool belongs_to_store(const char *name)
{
	static const char *const others[] = { RECOVER_REPLICATED, RECOVER_PENDING, RECOVER_KEPT,
					      SYSKEYS_FILE, "copy-accepted" };

	for (size_t i = 0; i < sizeof(others) / sizeof(*others); i++) {
		if (!strcmp(name, others[i]))
			return true;
	}
	return !strncmp(name, "store.", strlen("store."));
}

static int remove_store(const char *data_dir)
{
	DIR *dir = opendir(data_dir);
	char path[SECURE_PATH_MAX];
	const struct dirent *e;
	int status = EXIT_OK;

	if (!dir)
		return fail(EXIT_REFUSED, "%s: %s", data_dir, strerror(errno));
	while (status == EXIT_OK && (e = readdir(dir))) {
		if (belongs_to_store(e->d_name))
			status = RUN("rm", "-rf", "--", secure_path(path, data_dir, e->d_name));
	}
	closedir(dir);
	return status;
}

/* A drain would keep this machine from serving, and its successors would inherit that of another. */
static int forget_machines(void)
{
	static const char *const kinds[] = { DESIRED_DRAIN, DESIRED_RETIRE };
	struct desired_state *state = NULL;
	int status = desired_read(&state);

	for (size_t i = 0; status == EXIT_OK && i < sizeof(kinds) / sizeof(*kinds); i++) {
		desired_for_each(e, state, kinds[i]) {
			const struct desired_change c = { e->kind, e->name, .remove = true };

			status = status ?: desired_write(&c, 1, NULL);
		}
	}
	free(state);
	return status;
}

/* Those of the "from" directories, except a revocation of this machine. */
static int store_revocations(const struct recovery *r)
{
	char name[ID_TEXT_MAX], reason[SECURE_REASON_MAX];
	const struct desired_change c = { .kind = DESIRED_REVOKED, .name = name };
	struct grid_members members = { .n = 0 };
	struct records records = { .n = 0 };
	const struct desired_state *state;
	int status = desired_read_latest(&state) ?: members_get(&members);

	if (status == EXIT_OK && records_load(&records, r->kept, reason) < 0)
		status = fail(EXIT_REFUSED, "%s", reason);
	records_for_each(i, &records, RECORD_REVOKED) {
		hex_format(records.v[i].id.b, XOS_ID_LEN, name);
		if (status == EXIT_OK && !desired_find(state, c.kind, name) &&
		    !member_by_id(&members, &records.v[i].id))
			status = desired_write(&c, 1, NULL);
	}
	records_exit(&records);
	members_free(&members);
	return status;
}

static int record_replicas(const struct recovery *r)
{
	char path[SECURE_PATH_MAX], reason[SECURE_REASON_MAX];
	struct secure_blob text;
	int status;

	/* An earlier release may have begun the recovery. */
	if (secure_file_read(secure_path(path, r->kept, REPLICAS_MARKER), false, &text, reason))
		return EXIT_OK;
	status = replicas_record(bytes_of(text.data, text.len), 1);
	secure_blob_wipe(&text);
	return status;
}

static int restore_salvaged(const void *path)
{
	agent_disconnect_all();
	print_options.json = false;
	return restore_into_new_store(path);
}

static int fill_store(struct recovery *r)
{
	static const struct setting settings[] = { { "grid", "replicas", "1" }, { 0 } };
	char keys[SECURE_PATH_MAX];
	struct child c = { .in = NULL };
	int status;

	progress("restoring the keys");
	secure_path(keys, r->kept, "keys");
	status = remove_store(r->setup.config.agent.data_dir);
	if (status == EXIT_OK && r->setup.config.replicas != 1)
		status = machine_configure(r->setup.path, settings);
	xosctl.run_dir = r->private_dir;
	status = status ?: agents_spawn(r, "--recover=fill");
	if (status == EXIT_OK && child_call(&c, restore_salvaged, keys))
		status = fail(EXIT_REFUSED, "cannot restore %s: %s", keys, c.error);
	status = status ?: forget_machines() ?: store_revocations(r) ?: record_replicas(r);
	agents_reap(r);
	return status ?: RUN("rm", "-rf", "--", r->private_dir);
}

/* If the marker came back after a power cut, the next run would discard all later writes. */
static int release(const char *data_dir)
{
	char path[SECURE_PATH_MAX];

	if (unlink(secure_path(path, data_dir, RECOVERY_MARKER)))
		return fail(EXIT_REFUSED, "%s: %s", path, strerror(errno));
	return RUN("sync", "--", data_dir);
}

static int convert(struct recovery *r)
{
	int status = exclude_others(r) ?: fill_store(r);

	if (status == EXIT_OK && r->has_vnoded)
		status = release(r->vnoded.agent.data_dir);
	status = status ?: release(r->setup.config.agent.data_dir);
	if (status != EXIT_OK)
		progress("not complete; remove the cause, and run the same command again");
	return status;
}

static int finish(struct recovery *r)
{
	const char *credentials = r->setup.config.agent.credentials;
	int status;

	print_open_object(NULL);
	print_string(PRINT_ANY, "originals", "The grid is recovered. The original data is in %s.\n",
		     r->kept);
	/* A repeated command starts nothing once xosd runs. */
	if (setup_has_units(&r->setup))
		RUN("systemctl", "start", "--no-block", "vnoded");
	status = setup_start(&r->setup);
	if (r->has_vnoded && !setup_has_units(&r->setup))
		print_text("Also start: vnoded --config %s\n", r->vnoded_path);
	if (!marker_exists(credentials, "issuer.key"))
		print_text(
			"This machine has no issuer key. With the authority, run: xosctl vo issue "
			"issuer %s-issuer out %s\n",
			r->setup.config.machine, credentials);
	print_text(
		"Add machines with \"xosctl invite\"; on an old one, first erase the data of all "
		"agents.\n" SETUP_GROWTH_ADVICE);
	print_close_object();
	if (print_options.json)
		print_nl();
	return status;
}

static int recover(struct args *args)
{
	const char *run_dir = xosctl.run_dir;
	static struct recovery r;
	int status;

	if (args_match(args, "ranges"))
		return recover_ranges(args);
	r = (struct recovery){ .lock = -1 };
	status = begin(&r, args);
	if (status == EXIT_OK && !*r.kept)
		status = recover_survey(&r);
	status = status ?: stop_and_commit(&r) ?: convert(&r) ?: finish(&r);
	agents_reap(&r);
	if (r.lock >= 0)
		close(r.lock);
	xosctl.run_dir = run_dir;
	return status;
}

static const struct command commands[] = {
	{ "run", USAGE,
	  "revoke all other machines, and serve the keys and virtual nodes that are left; 'from' adds "
	  "the keys in another machine's data directory; 'partial' accepts that keys are missing",
	  recover },
	{ "run", "ranges [ partial ]",
	  "revoke the machines that are down, and let the others serve what is left of the key ranges "
	  "without a majority; 'partial' accepts ranges without any replica",
	  recover },
	{ 0 },
};

const struct object object_recover = {
	.name = "recover",
	.help = "continue on this machine after the loss of a majority",
	.commands = commands,
	.direct = true,
	.exact = true,
};
