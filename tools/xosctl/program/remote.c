// SPDX-License-Identifier: GPL-2.0-or-later
/* Requests to a program's replicas, and the commands that only show their replies. */
#include "program_impl.h"

#include <unistd.h>

#include <common/wire/generated/vctl.h>

#include "stream.h"
#include "usage.h"
#include "vnode/deploy.h"
#include "machine_names.h"

/* Longer than an election. */
#define LEADERLESS_POLLS (3 * POLLS_IN_S)
#define FOLLOW_US	 250000

int remote_name(struct args *args, struct remote *r)
{
	const char *word = args_next(args);

	if (!word || !*word || strlen(word) > WIRE_VN_NAME_MAX)
		return fail(EXIT_SYNTAX, "the name of a virtual node is expected");
	r->name = bytes_str(word);
	return EXIT_OK;
}

static int take_reply(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_vctl_reply m;
	struct remote *r = ctx;

	if (wire_vctl_reply_decode(msg, &m))
		return -EPROTO;
	if (m.result != WIRE_VN_RESULT_OK) {
		m.error = EAGAIN;
		m.data = bytes_str(
			"no primary responds; see 'xosctl vnode show all' and 'xosctl doctor'");
	}
	if (m.data.len)
		memcpy(r->reply_memory, m.data.data, m.data.len);
	r->reply = bytes_of(r->reply_memory, m.data.len);
	r->error = m.error;
	return 0;
}

static int exchange(struct client *c, struct remote *r, const struct wire_msg *type, const void *m)
{
	static uint8_t memory[WIRE_VH_ARGS_MAX];
	struct wire_prog_request q = { .seq = client_next_seq(c),
				       .name = r->name,
				       .here = r->here,
				       .group = r->group,
				       .has_group = true };
	struct buf body = buf_of(memory, sizeof(memory)), b = agent_buffer();
	int err = wire_encode(type, m, &body);

	r->error = 0;
	q.body = buf_bytes(&body);
	return err					?:
		       wire_prog_request_encode(&q, &b) ?:
		       client_call(c, buf_bytes(&b), take_reply, r);
}

int remote_call(struct remote *r, const struct wire_msg *type, const void *m)
{
	struct client *c;
	int status = vnode_open_patient(&c) ?: agent_verdict(c, exchange(c, r, type, m));

	if (status != EXIT_OK || !r->error || r->error == r->tolerated ||
	    r->tolerated == TOLERATE_ALL)
		return status;
	return fail(EXIT_REFUSED, "%.*s: %.*s", TEXT(r->name), TEXT(r->reply));
}

int remote_decode(const struct remote *r, const struct wire_msg *type, void *out)
{
	if (!wire_decode(type, r->reply, out))
		return EXIT_OK;
	return fail(EXIT_UNREACHABLE,
		    "cannot decode the agent's response; check that the versions match");
}

int remote_status(struct remote *r)
{
	int status = remote_call(r, &wire_prog_query_msg, &(struct wire_prog_query){ 0 });

	if (status != EXIT_OK)
		return status;
	r->reply.data = memcpy(r->status_memory, r->reply_memory, r->reply.len);
	status = remote_decode(r, &wire_prog_status_msg, &r->status);
	r->group = r->group ?: r->status.group;
	return status;
}

int remote_status_anyway(struct remote *r)
{
	struct wire_prog_status local;
	struct client *c;
	int status = agent_open(AGENT_VNODED, &c);

	r->here = true;
	for (int i = 0; status == EXIT_OK && r->here && i < LEADERLESS_POLLS; i++) {
		r->here = !exchange(c, r, &wire_prog_query_msg, &(struct wire_prog_query){ 0 }) &&
			  !wire_prog_status_decode(r->reply, &local) && local.leaderless;
		if (r->here)
			usleep(POLL_US);
	}
	return status ?: remote_status(r);
}

bool remote_is_local(struct remote *r)
{
	struct client *c;
	bool local;

	r->here = true;
	local = agent_open(AGENT_VNODED, &c) == EXIT_OK &&
		!exchange(c, r, &wire_prog_query_msg, &(struct wire_prog_query){ 0 });
	r->here = false;
	return local;
}

int remote_print_logs(struct remote *r, struct wire_prog_logs *cursor, FILE *to)
{
	for (;;) {
		int status = remote_call(r, &wire_prog_logs_msg, cursor) ?:
				     remote_decode(r, &wire_prog_logs_msg, cursor);

		if (status != EXIT_OK || !cursor->text.len)
			return status;
		fwrite(cursor->text.data, 1, cursor->text.len, to);
		cursor->text.len = 0;
	}
}

int program_logs_cmd(struct args *args)
{
	struct wire_prog_logs cursor = { .source = 0 };
	struct remote r = { .here = false };
	int status = remote_name(args, &r);
	bool follow = args_match(args, "follow");

	if (args->argc && bytes_eq(r.name, bytes_str("-f")))
		return fail(EXIT_SYNTAX,
			    "to follow the output, run 'xosctl vnode logs NAME follow'");
	r.here = args_match(args, "here");
	follow |= args_match(args, "follow");
	status = status ?: args_end(args) ?: r.here || follow ? EXIT_OK : remote_status_anyway(&r);
	while (status == EXIT_OK) {
		status = remote_print_logs(&r, &cursor, stdout) ?: stream_flush_stdout();
		if (!follow)
			break;
		usleep(FOLLOW_US);
	}
	return status;
}

static void print_replicas(const char *key, const struct wire_addr_list *list)
{
	struct xos_addr addr;
	size_t pos = 0;

	if (list->n) {
		print_break();
		print_text("%s", key);
	}
	print_open_array(key);
	while (wire_addr_list_next(list, &pos, &addr))
		print_addr(PRINT_ANY, NULL, " %s", &addr);
	print_close_array();
}

/* The options that print_spec() has no fixed place for. The environment may hold passwords. */
static void print_other_options(const struct wire_prog_spec *spec)
{
	const struct definition d = { .spec = *spec };
	struct fields f = { .n = 0 };

	words_show(program_words, &d, &f);
	for (uint32_t i = 0, shown = 0; i < f.n; i++) {
		const struct word *w = words_find(program_words, f.v[i].key);

		if (!w || usage_has_keyword("data user port listen http proxy vip check", w->name))
			continue;
		if (!shown)
			print_break();
		print_text("%s%s", shown++ ? "  " : "", w->name);
		if (w->form == WORD_FLAG)
			print_bool(PRINT_JSON, w->name, NULL, true);
		else
			print_string(PRINT_ANY, w->name, " %s", f.v[i].value);
	}
}

static void print_ports(const struct wire_prog_spec *spec)
{
	struct wire_prog_port v[WIRE_PROG_PORTS_MAX];

	print_uint(PRINT_JSON, "port", NULL, spec->port);
	print_uint(PRINT_JSON, "listen", NULL, spec->listen);
	print_open_array("ports");
	for (uint32_t i = 0, n = spec_ports(spec, v); i < n; i++) {
		print_open_object(NULL);
		print_uint(PRINT_ANY, "port", "  port %s", v[i].port);
		print_uint(PRINT_ANY, "listen", v[i].listen ? "  listen %s" : "  listen off",
			   v[i].listen);
		print_close_object();
	}
	print_close_array();
}

static void print_spec(const struct wire_prog_spec *spec)
{
	const char *words = (const char *)spec->command.data;

	print_break();
	print_text("command%s", spec->command.len ? "" : " of the image");
	print_open_array("command");
	for (size_t at = 0, len; at < spec->command.len; at += len + 1) {
		len = strnlen(words + at, spec->command.len - at);
		print_bytes(PRINT_ANY, NULL, " %s", bytes_of(words + at, len));
	}
	print_close_array();
	print_break();
	print_bytes(PRINT_ANY, "data", spec->data.len ? "data %s" : "no volume", spec->data);
	print_bytes(PRINT_ANY, "user", spec->user.len ? "  user %s" : "", spec->user);
	print_ports(spec);
	print_text("%s%s", spec->http ? "  http" : "", spec->proxy ? "  proxy" : "");
	print_bool(PRINT_JSON, "http", NULL, spec->http);
	print_bool(PRINT_JSON, "proxy", NULL, spec->proxy);
	if (spec->has_vip)
		print_addr(PRINT_ANY, "vip", "  vip %s", &spec->vip);
	if (spec->check.len)
		print_bytes(PRINT_ANY, "check", "  check %s", spec->check);
	print_other_options(spec);
	if (spec->has_undone) {
		print_break();
		print_bytes(PRINT_ANY, "undone", "the last change was undone: %s", spec->undone);
	}
}

int program_status_cmd(struct args *args)
{
	struct remote r = { .here = false };
	const struct wire_prog_status *s = &r.status;
	int status = remote_name(args, &r);
	struct wire_prog_spec spec = { .port = 0 };
	struct bytes problem;

	r.here = args_match(args, "here");
	status = status ?: args_end(args) ?: r.here ? remote_status(&r) : remote_status_anyway(&r);
	if (status != EXIT_OK)
		return status;
	print_open_object(NULL);
	print_bytes(PRINT_ANY, "name", "%s", r.name);
	print_string(PRINT_ANY, "state", "  %s", wire_prog_state_name(s->state) ?: "unknown");
	print_addr(PRINT_ANY, "node", " at %s", &s->node);
	print_uint(PRINT_ANY, "seconds", " for %s s", s->state_ms / 1000);
	print_uint(PRINT_JSON, "failures", NULL, s->failures);
	if (!spec_load(s->spec, &spec))
		print_spec(&spec);
	if (!s->version || spec.data.len) {
		print_break();
		print_uint(PRINT_ANY, "size-mib", "volume %s MiB", s->size >> 20);
	}
	if (s->has_available)
		print_uint(PRINT_ANY, "free-mib", ", %s MiB free", s->available >> 20);
	print_replicas("current", &s->current);
	print_replicas("lagging", &s->lagging);
	print_machines("machines", &s->current, &s->node);
	print_machines("machines that lag", &s->lagging, &s->node);
	problem = s->leaderless ?
			  bytes_str("no replica leads; a majority must be up and reachable") :
			  s->problem;
	if (problem.len) {
		print_break();
		print_bytes(PRINT_ANY, "problem", "problem: %s", problem);
	}
	print_close_object();
	print_nl();
	return EXIT_OK;
}
