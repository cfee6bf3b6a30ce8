// SPDX-License-Identifier: GPL-2.0-or-later
#include "cmd/cmd.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include <vnode/container/vnode.h>
#include <vnode/order/key.h>
#include <common/base/textfile.h>
#include <common/wire/generated/control.h>
#include <common/wire/generated/hctl.h>
#include <common/wire/generated/vctl.h>

#include "agent.h"
#include "cmd/text.h"
#include "program/program.h"
#include "usage.h"
#include "vnode/deploy.h"
#include "vnode/service.h"
#include "vnode_backup.h"
#include "machine_names.h"

#define VNODED_PORT 7430
#define ARGS_LEN    WIRE_VH_ARGS_MAX

static const char *const result_texts[] = {
	"done",
	"the service crashed or hung; the request was skipped",
	"no replica leads",
	"the outcome is unknown: the request may have been executed",
	"too many requests are in progress; not executed, try again",
	"the session does not exist or was evicted; an earlier attempt may have been executed. Open a new one",
	"the request number is out of sequence; not executed",
	"there is no such virtual node",
	"the operation is not declared read-only; not executed",
};

static int counters_cmd(struct args *args)
{
	int status = args_end(args);

	if (status != EXIT_OK)
		return status;
	print_open_object(NULL);
	status = AGENT_REQUEST(AGENT_VNODED, ctl_counters, counter_item, NULL);
	print_close_object();
	if (status == EXIT_OK)
		print_nl();
	return status;
}

static int take_name(struct args *args, struct bytes *name)
{
	const char *word = args_next(args);

	if (!word || !*word || strlen(word) > WIRE_VN_NAME_MAX)
		return fail(EXIT_SYNTAX, "the name of a virtual node is expected");
	*name = bytes_str(word);
	return EXIT_OK;
}

struct members {
	uint32_t n;
	struct xos_addr v[WIRE_VN_MEMBERS_MAX];
};

static int take_members(struct args *args, struct members *out)
{
	while (args->argc) {
		if (out->n == WIRE_VN_MEMBERS_MAX)
			return fail(EXIT_SYNTAX, "members: more than %d", WIRE_VN_MEMBERS_MAX);
		if (args_vnoded(args, "members", &out->v[out->n++]))
			return EXIT_SYNTAX;
	}
	return out->n ? EXIT_OK : fail(EXIT_SYNTAX, "members NODE... is expected");
}

/* Who collects the members of a distributed server. */
struct vip_members {
	struct xos_addr vip;
	struct members *out;
	uint32_t serving;
};

static int vip_member(void *ctx, uint16_t type, struct bytes msg)
{
	struct vip_members *v = ctx;
	struct wire_hctl_member m;

	if (type != WIRE_HCTL_MEMBER || wire_hctl_member_decode(msg, &m))
		return -EPROTO;
	if (!xos_addr_eq(&m.vip, &v->vip) || !m.member.weight || ++v->serving > WIRE_VN_MEMBERS_MAX)
		return 0;
	m.member.addr.port = VNODED_PORT;
	v->out->v[v->serving - 1] = m.member.addr;
	return 0;
}

/* A replica at every member that gets clients, because a member serves only its own replicas. */
static int take_vip(struct args *args, struct members *out)
{
	struct vip_members v = { .out = out };
	int status = args_address(args, "vip", 0, true, &v.vip);

	if (status == EXIT_OK)
		status = AGENT_REQUEST(AGENT_HANDOFFD, hctl_member_show, vip_member, &v);
	if (status != EXIT_OK)
		return status;
	if (!v.serving || v.serving > WIRE_VN_MEMBERS_MAX)
		return fail(
			EXIT_REFUSED,
			"the vip has %u members with a weight, and a virtual node needs 1 to %d;"
			" see 'xosctl member show'",
			v.serving, WIRE_VN_MEMBERS_MAX);
	out->n = v.serving;
	return EXIT_OK;
}

/* Only "create" passes @members. */
static int take_options(struct args *args, struct service_options *o, struct members *members,
			bool *wait)
{
	const char *refused = members ? SERVICE_PLACEMENT_WORDS(WORD_USAGE) : "service";
	int status = EXIT_OK;

	while (status == EXIT_OK && args->argc) {
		if (args_match(args, "nowait"))
			*wait = false;
		else if (members && args_match(args, "vip"))
			status = take_vip(args, members);
		else if (members && args_match(args, "members"))
			status = take_members(args, members);
		else if (usage_has_keyword(refused, *args->argv))
			status = args_end(args);
		else
			status = words_take(service_words, args, o);
	}
	if (status == EXIT_OK && members && (!o->about.path.len || !members->n))
		return fail(EXIT_SYNTAX, "service FILE and members NODE... are expected");
	return status;
}

static int created_verdict(struct client *c, int err)
{
	if (err != -EINPROGRESS)
		return agent_verdict(c, err);
	fprintf(stderr, "xosctl: the virtual node exists, but %s; see 'xosctl vnode show all'\n",
		c->text);
	return EXIT_OK;
}

static int vnode_create_cmd(struct args *args)
{
	struct wire_vctl_create m = { .has_wait_ms = true };
	struct buf b = agent_buffer();
	struct members members = { .n = 0 };
	int status = take_name(args, &m.about.name);
	struct service_options o = service_defaults(m.about.name);
	struct client *c;

	if (status == EXIT_OK)
		status = take_options(args, &o, &members, &m.has_wait_ms);
	if (status == EXIT_OK)
		status = agent_open(AGENT_VNODED, &c);
	if (status != EXIT_OK)
		return status;
	m.seq = client_next_seq(c);
	m.about = service_about(&o);
	m.members = (struct wire_addr_list){ .v = members.v, .n = members.n };
	/* The agent has to respond before this command times out. */
	m.wait_ms = xosctl.timeout_ms / 3 * 2;
	if (wire_vctl_create_encode(&m, &b))
		return fail(EXIT_SYNTAX, "an argument is too long");
	return created_verdict(c, client_call(c, buf_bytes(&b), NULL, NULL));
}

int service_deploy(const struct service_options *o, const char *path, bool wait)
{
	struct wire_deploy_create m = { .about = service_about(o),
					.replicas = o->replicas,
					.where = o->where };
	char file[FILE_NAME_SIZE];
	struct client *c;
	struct buf b;
	int status = vnode_open_patient(&c) ?:
			     path	    ? vnode_stage(m.about.name, path, file) :
					      EXIT_OK;

	if (status != EXIT_OK)
		return status;
	m.seq = client_next_seq(c);
	if (path)
		m.about.path = bytes_str(file);
	m.wait_ms = wait ? c->timeout_ms / 3 : 0;
	b = agent_buffer();
	if (wire_deploy_create_encode(&m, &b))
		return fail(EXIT_SYNTAX, "an argument is too long");
	status = created_verdict(c, client_call(c, buf_bytes(&b), NULL, NULL));
	vnode_report_unknown(m.about.name, status);
	return status == EXIT_OK && wait ? vnode_show_one(m.about.name) : status;
}

static int deploy_cmd(struct args *args)
{
	struct bytes name = { 0 };
	int status = take_name(args, &name);
	struct service_options o = service_defaults(name);
	const char *path = args_next(args);
	bool wait = true;

	if (status == EXIT_OK && (!path || !*path))
		return fail(EXIT_SYNTAX, "a service file is expected");
	return status ?: take_options(args, &o, NULL, &wait) ?: service_deploy(&o, path, wait);
}

static int place_cmd(struct args *args)
{
	struct bytes name;

	return take_name(args, &name) ?: vnode_place(name, args);
}

static int delete_cmd(struct args *args)
{
	struct bytes name;

	return take_name(args, &name) ?: vnode_delete(name, args);
}

static int undelete_cmd(struct args *args)
{
	struct bytes name;

	return take_name(args, &name) ?: vnode_undelete(name, args);
}

static int purge_cmd(struct args *args)
{
	struct bytes name;

	return take_name(args, &name) ?: vnode_purge(name, args);
}

/* What the service said goes out as it is, but a text ends its line; how it went is the exit status. */
static int reply_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_vctl_reply m, *out = ctx;

	if (type != WIRE_VCTL_REPLY || wire_vctl_reply_decode(msg, &m))
		return -EPROTO;
	*out = m;
	if (m.result != WIRE_VN_RESULT_OK && m.error == ENOTRECOVERABLE)
		fail(EXIT_REFUSED, "%.*s", (int)m.data.len, (const char *)m.data.data);
	if (out->result == WIRE_VN_RESULT_OK && m.data.len) {
		fwrite(m.data.data, 1, m.data.len, stdout);
		if (m.data.data[m.data.len - 1] != '\n' && utf8_valid(m.data) &&
		    !memchr(m.data.data, 0, m.data.len))
			putchar('\n');
	}
	return 0;
}

static int judge(int status, const struct wire_vctl_reply *m)
{
	uint32_t n = sizeof(result_texts) / sizeof(*result_texts);

	if (status != EXIT_OK)
		return status;
	if (m->result == WIRE_VN_RESULT_BUSY && m->error == ENOTRECOVERABLE)
		return fail(EXIT_REFUSED, "the service has stopped; not executed");
	if (m->result == WIRE_VN_RESULT_BUSY && m->error == EDQUOT)
		return fail(
			EXIT_REFUSED,
			"this user has too many idempotency keys; not executed. Wait until some expire, or raise vnoded.vnode.idempotency-keys");
	if (m->result == WIRE_VN_RESULT_BAD && m->error == EEXIST)
		return fail(
			EXIT_REFUSED,
			"the request number was used for another request; not executed. Use the next number");
	if (m->result == WIRE_VN_RESULT_BAD && m->error == EACCES)
		return fail(
			EXIT_REFUSED,
			"the session belongs to another user; not executed. Open one with 'xosctl vnode session'");
	if (m->reply_dropped)
		return fail(EXIT_REFUSED,
			    "the request was executed earlier, and its reply is no longer stored");
	if (m->result != WIRE_VN_RESULT_OK)
		return fail(EXIT_REFUSED, "%s", m->result < n ? result_texts[m->result] : "failed");
	if (m->error)
		return fail(EXIT_REFUSED, "the service returned an error: %s",
			    strerror((int)m->error));
	return EXIT_OK;
}

/* Why the replicas could not be changed stands in the reply. */
static int change_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_vctl_reply m, *out = ctx;
	char text[CLIENT_TEXT_MAX];

	if (type != WIRE_VCTL_REPLY || wire_vctl_reply_decode(msg, &m))
		return -EPROTO;
	*out = m;
	if (m.error) {
		fail(EXIT_REFUSED, "%s", text_of(m.data, text, sizeof(text)));
		out->result = WIRE_VN_RESULT_OK;
	}
	return 0;
}

/* The words that follow are the arguments, with one space between them. */
static int take_words(struct args *args, char *out, size_t size)
{
	size_t len = 0;

	*out = '\0';
	while (args->argc) {
		const char *word = args_next(args);
		int n = snprintf(out + len, size - len, "%s%s", len ? " " : "", word);

		if ((size_t)n >= size - len)
			return fail(EXIT_SYNTAX, "the arguments are too long");
		len += (size_t)n;
	}
	return EXIT_OK;
}

static int call_cmd(struct args *args)
{
	static char text[ARGS_LEN];
	unsigned long session = 0, number = 0;
	struct wire_vctl_reply m = { .result = WIRE_VN_RESULT_UNKNOWN };
	const char *operation, *key = NULL;
	struct bytes name;
	int status = take_name(args, &name);

	if (status == EXIT_OK && args_match(args, "session")) {
		status = args_uint(args, "session", (unsigned long)-1, &session);
		if (status == EXIT_OK)
			status = args_uint(args, "number", (unsigned long)-1, &number);
		if (status == EXIT_OK && !session)
			return fail(EXIT_SYNTAX, "session: there is no session 0");
	} else if (status == EXIT_OK && args_match(args, "idempotency-key")) {
		key = args_next(args);
		if (!key || !*key)
			return fail(EXIT_SYNTAX, "idempotency-key: a key is expected");
	}
	if (status != EXIT_OK)
		return status;
	operation = args_next(args);
	if (!operation || !*operation)
		return fail(EXIT_SYNTAX, "an operation of the service is expected");
	status = take_words(args, text, sizeof(text));
	if (status != EXIT_OK)
		return status;
	if (key) {
		session = order_key(bytes_str(""), bytes_str(key));
		number = order_print(bytes_str(operation), bytes_str(text));
	}
	status = AGENT_REQUEST(AGENT_VNODED, vctl_call, reply_item, &m, .name = name,
			       .operation = bytes_str(operation), .args = bytes_str(text),
			       .session = session, .has_session = session != 0, .number = number,
			       .has_number = session != 0, .key = bytes_str(key ?: ""),
			       .has_key = key && strlen(key) <= WIRE_VCTL_CALL_KEY_LEN_MAX);
	if (status == EXIT_OK && key && m.result == WIRE_VN_RESULT_BAD)
		return fail(EXIT_REFUSED,
			    "the idempotency key was used for another request; not executed");
	return judge(status, &m);
}

static int session_cmd(struct args *args)
{
	struct wire_vctl_reply m = { .result = WIRE_VN_RESULT_UNKNOWN };
	struct bytes name;
	int status = take_name(args, &name);

	if (status == EXIT_OK)
		status = args_end(args);
	if (status != EXIT_OK)
		return status;
	status = judge(AGENT_REQUEST(AGENT_VNODED, vctl_session, reply_item, &m, .name = name), &m);
	if (status == EXIT_OK)
		printf("%llu\n", (unsigned long long)m.index);
	return status;
}

static int switch_cmd(struct args *args, bool policy)
{
	struct wire_vctl_reply m = { .result = WIRE_VN_RESULT_UNKNOWN };
	uint32_t value = 0;
	struct bytes name;
	int status = take_name(args, &name);

	if (status == EXIT_OK)
		status = policy ? service_take_policy(args, &value) :
				  service_take_scheduler(args, &value);
	if (status == EXIT_OK)
		status = args_end(args);
	if (status != EXIT_OK)
		return status;
	status = AGENT_REQUEST(AGENT_VNODED, vctl_switch, reply_item, &m, .name = name,
			       .policy = value, .has_policy = policy, .scheduler = value,
			       .has_scheduler = !policy);
	return judge(status, &m);
}

static int entropy_cmd(struct args *args)
{
	struct wire_vctl_reply m = { .result = WIRE_VN_RESULT_UNKNOWN };
	bool fresh = false;
	struct bytes name;
	int status = take_name(args, &name);

	if (status == EXIT_OK)
		status = service_take_entropy(args, &fresh);
	if (status == EXIT_OK)
		status = args_end(args);
	if (status != EXIT_OK)
		return status;
	status = AGENT_REQUEST(AGENT_VNODED, vctl_entropy, reply_item, &m, .name = name,
			       .fresh = fresh);
	return judge(status, &m);
}

static int policy_cmd(struct args *args)
{
	return switch_cmd(args, true);
}

static int scheduler_cmd(struct args *args)
{
	return switch_cmd(args, false);
}

/* A line for each scheduler; the one to take is kept. */
static int advice_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_vctl_advice m;
	char text[CLIENT_TEXT_MAX];
	int *best = ctx;

	if (type != WIRE_VCTL_ADVICE || wire_vctl_advice_decode(msg, &m))
		return -EPROTO;
	if (m.best)
		*best = vsched_kind_parse((const char *)m.scheduler.data, m.scheduler.len);
	print_open_object(NULL);
	print_string(PRINT_ANY, "scheduler", "%s", text_of(m.scheduler, text, sizeof(text)));
	if (m.obstacle.len)
		print_string(PRINT_ANY, "obstacle", "  cannot order %s",
			     text_of(m.obstacle, text, sizeof(text)));
	else
		print_uint(PRINT_ANY, "rate", "  %s requests a second", m.rate);
	print_text("%s%s", m.current ? "  now" : "", m.best ? "  best" : "");
	print_bool(PRINT_JSON, "current", NULL, m.current);
	print_bool(PRINT_JSON, "best", NULL, m.best);
	print_close_object();
	print_nl();
	return 0;
}

static int advise_cmd(struct args *args)
{
	struct wire_vctl_reply m = { .result = WIRE_VN_RESULT_UNKNOWN };
	struct bytes name;
	bool follow = false;
	int best = -EINVAL, status = take_name(args, &name);

	if (status == EXIT_OK) {
		follow = args_match(args, "switch");
		status = args_end(args);
	}
	if (status != EXIT_OK)
		return status;
	print_open_array(NULL);
	status = AGENT_REQUEST(AGENT_VNODED, vctl_advise, advice_item, &best, .name = name);
	print_close_array();
	if (status != EXIT_OK || !follow || best < 0)
		return status;
	status = AGENT_REQUEST(AGENT_VNODED, vctl_switch, reply_item, &m, .name = name,
			       .scheduler = (uint32_t)best, .has_scheduler = true);
	return judge(status, &m);
}

/* What a trial came to, then how the order went. */
static int upgrade_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_vctl_tried m;

	if (type != WIRE_VCTL_TRIED)
		return reply_item(ctx, type, msg);
	if (wire_vctl_tried_decode(msg, &m))
		return -EPROTO;
	print_open_object(NULL);
	print_uint(PRINT_ANY, "requests", "tried: %s requests done again,", m.requests);
	print_uint(PRINT_ANY, "bytes", " %s bytes of state, all as before", m.bytes);
	print_close_object();
	print_nl();
	return 0;
}

int vnode_upgrade(struct bytes name, struct bytes file, bool untried)
{
	struct wire_vctl_reply m = { .result = WIRE_VN_RESULT_UNKNOWN };
	int status = AGENT_REQUEST(AGENT_VNODED, vctl_upgrade, upgrade_item, &m, .name = name,
				   .path = file, .untried = untried);

	return judge(status, &m);
}

static int upgrade_cmd(struct args *args)
{
	char staged[FILE_NAME_SIZE];
	const char *file = NULL;
	bool untried = false;
	struct bytes name;
	int status = take_name(args, &name);

	if (status == EXIT_OK) {
		file = args_next(args);
		if (!file || !*file)
			return fail(EXIT_SYNTAX, "a service file is expected");
		untried = args_match(args, "untried");
		status = args_end(args) ?: vnode_stage_upgrade(name, &file, staged);
	}
	return status ?: vnode_upgrade(name, bytes_str(file), untried);
}

static int skip_cmd(struct args *args)
{
	struct wire_vctl_reply m = { .result = WIRE_VN_RESULT_UNKNOWN };
	unsigned long index = 0;
	struct bytes name;
	int status = take_name(args, &name);

	if (status == EXIT_OK)
		status = args_uint(args, "index", (unsigned long)-1, &index);
	if (status == EXIT_OK)
		status = args_end(args);
	if (status != EXIT_OK)
		return status;
	status = AGENT_REQUEST(AGENT_VNODED, vctl_skip, reply_item, &m, .name = name,
			       .index = index);
	return judge(status, &m);
}

static int change_replicas(struct bytes name, const struct xos_addr *add,
			   const struct xos_addr *remove)
{
	struct xos_addr none = { .port = 0 };
	struct wire_vctl_reply m = { .result = WIRE_VN_RESULT_UNKNOWN };
	int status;

	status = AGENT_REQUEST(AGENT_VNODED, vctl_replica, change_item, &m, .name = name,
			       .add = add ? *add : none, .has_add = add,
			       .remove = remove ? *remove : none, .has_remove = remove);
	return status == EXIT_OK && m.error ? EXIT_REFUSED : judge(status, &m);
}

static int replica_cmd(struct args *args)
{
	const char *what = args_next(args);
	struct xos_addr first, second;
	bool replace = what && !strcmp(what, "replace");
	struct bytes name;
	int status;

	if (!what || (!replace && strcmp(what, "add") && strcmp(what, "remove")))
		return fail(EXIT_SYNTAX, "replica: add, remove or replace is expected");
	status = take_name(args, &name);
	if (status == EXIT_OK)
		status = strcmp(what, "add") ? args_replica(args, name, &first) :
					       args_vnoded(args, "node", &first);
	if (status == EXIT_OK && replace)
		status = args_vnoded(args, "node", &second);
	if (status == EXIT_OK)
		status = args_end(args);
	if (status != EXIT_OK)
		return status;
	if (replace)
		return change_replicas(name, &second, &first);
	return strcmp(what, "add") ? change_replicas(name, NULL, &first) :
				     change_replicas(name, &first, NULL);
}

static int file_cmd(struct args *args,
		    int (*fn)(struct bytes name, const char *path, struct args *rest))
{
	const char *path = NULL;
	struct bytes name;
	int status = take_name(args, &name);

	if (status == EXIT_OK) {
		path = args_next(args);
		status = path ? EXIT_OK : fail(EXIT_SYNTAX, "a file is expected");
	}
	return status == EXIT_OK ? fn(name, path, args) : status;
}

static int snapshot_cmd(struct args *args)
{
	struct bytes name;
	int status = take_name(args, &name);

	if (status == EXIT_OK)
		status = args_end(args);
	return status == EXIT_OK ? vnode_snapshot(name) : status;
}

static int resume_cmd(struct args *args)
{
	struct bytes name;
	int status = take_name(args, &name) ?: args_end(args);

	return status == EXIT_OK ? vnode_resume(name) : status;
}

static int monitor_cmd(struct args *args)
{
	return monitor_agent(AGENT_VNODED, args);
}

static int backup_cmd(struct args *args)
{
	return file_cmd(args, vnode_backup);
}

static int restore_cmd(struct args *args)
{
	return file_cmd(args, vnode_restore);
}

static const struct command vnode_commands[] = {
	{ "show", "[ NAME | all ]",
	  "show the replicas here, or one or all virtual nodes of the grid", vnode_show },
	{ "deploy", "NAME FILE" SERVICE_PLACEMENT_WORDS(WORD_USAGE) SERVICE_USAGE,
	  "run a service on machines that the grid selects and replaces", deploy_cmd },
	{ "run", PROGRAM_RUN_USAGE, "run an unmodified program with a replicated directory",
	  program_run_cmd },
	{ "status", "NAME [ here ]", "show where and how a program runs", program_status_cmd },
	{ "logs", "NAME [ follow ] [ here ]", "print its latest output", program_logs_cmd },
	{ "exec", "NAME -- COMMAND...", "run a command beside it, with its files and user",
	  program_exec_cmd },
	{ "restart", PROGRAM_RESTART_USAGE,
	  "restart it, optionally with other options or another command", program_restart_cmd },
	{ "stop", "NAME", "stop it until 'start'; it keeps its data and ports", program_stop_cmd },
	{ "start", "NAME", "start a stopped program", program_start_cmd },
	{ "pull", "NAME", "restart it with the image that its tag names now", program_pull_cmd },
	{ "grow", "NAME SIZE", "enlarge its volume, which restarts it", program_grow_cmd },
	{ "move", "NAME [ to NODE ]", "stop it and start it at another replica", program_move_cmd },
	{ "export", "NAME DIRECTORY", "copy its files into a plain directory, while it serves",
	  program_export_cmd },
	{ "place", "NAME [ replicas N ] [ where QUERY ] [ nowait ]",
	  "change the number of its replicas, or the query for their machines", place_cmd },
	{ "create", "NAME service FILE" SERVICE_USAGE " { members NODE... | vip ADDRESS }",
	  "create one with a replica at each address, and wait for its service", vnode_create_cmd },
	{ "check", "FILE [ requests FILE ] [ config TEXT ] [ host PROGRAM ]",
	  "run a service on local hosts and report whether it is deterministic", vnode_check_cmd },
	{ "call", "NAME [ idempotency-key KEY | session N NUMBER ] OPERATION [ ARGUMENT... ]",
	  "call an operation; with a key or a session it is executed exactly once", call_cmd },
	{ "session", "NAME", "open a session and print its number", session_cmd },
	{ "policy", "NAME active|semi-active|hot|warm|cold", "change the replication policy",
	  policy_cmd },
	{ "scheduler", "NAME seq|sat|mat|lsa|pds|ord", "change the thread scheduler",
	  scheduler_cmd },
	{ "advise", "NAME [ switch ]", "recommend a scheduler, and optionally switch to it",
	  advise_cmd },
	{ "upgrade", "NAME FILE [ untried ]",
	  "switch to another service file, after replaying recent requests with it", upgrade_cmd },
	{ "replica", "add NAME NODE | remove NAME NODE | replace NAME OLD NEW",
	  "add, remove or replace a replica, or change its address", replica_cmd },
	{ "skip", "NAME INDEX",
	  "let the leader skip a failing request that may have been acknowledged", skip_cmd },
	{ "resume", "NAME",
	  "continue after all replicas have diverged, with the results of the replay", resume_cmd },
	{ "snapshot", "NAME", "take a snapshot of the local replica and truncate its log",
	  snapshot_cmd },
	{ "backup", "NAME FILE [ partial ] [ encrypt RECIPIENT ]...",
	  "write its state and sessions into a file, while it serves", backup_cmd },
	{ "restore",
	  "NAME FILE [ listen PORT ] [ replicas N ] [ where QUERY ] [ replace ] [ definition ]"
	  " [ dry-run ] [ partial ] [ identity FILE ] [ -- COMMAND... ]",
	  "recreate it from such a file, with 'replace' only its data unless 'definition' is given; a program takes the options of run",
	  restore_cmd },
	{ "monitor", "", "the replicas here, then every change, until interrupted; -t for times",
	  monitor_cmd },
	{ "counters", "", "counters of vnoded; -s -s for those that are 0, too", counters_cmd },
	{ "delete", "NAME [ here | force ] [ purge ]",
	  "stop it and keep its data for three days, or erase only the local replica", delete_cmd },
	{ "deleted", "", "the virtual nodes that can be brought back", vnode_deleted_cmd },
	{ "undelete", "NAME [ group NUMBER ]", "bring a deleted one back", undelete_cmd },
	{ "purge", "NAME [ group NUMBER ]", "erase the data of a deleted one now", purge_cmd },
	{ "entropy", "NAME fixed|fresh",
	  "give start the same random bytes each time, or new ones (policy hot)", entropy_cmd },
	{ 0 },
};

/* The question can stay unanswered while another command restores the virtual node. */
static void prepare(const struct command *command, const struct args *args)
{
	if (command->run == delete_cmd && args->argc)
		vnode_identify(*args->argv);
}

const struct object object_vnode = {
	.name = "vnode",
	.help = "services that run on several machines as if on one",
	.commands = vnode_commands,
	.prepare = prepare,
};
