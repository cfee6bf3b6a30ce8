// SPDX-License-Identifier: GPL-2.0-or-later
/* "vnode place", and waiting for a virtual node. */
#include <errno.h>
#include <time.h>

#include "cmd/select_where.h"
#include "deploy.h"

#define POLL_MS	    100
/* The leader tries other machines after a failure, so a problem may pass. */
#define PROBLEM_MS  20000
/* How long requests may fail while the group has no leader. */
#define ELECTION_MS 5000

void pause_ms(long ms)
{
	struct timespec t = { .tv_sec = ms / 1000, .tv_nsec = ms % 1000 * 1000000 };

	nanosleep(&t, NULL);
}

int vnode_info_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct vnode_info *info = ctx;

	if (!msg.len || msg.len > sizeof(info->message))
		return -EPROTO;
	memcpy(info->message, msg.data, msg.len);
	info->len = msg.len;
	return wire_deploy_info_decode(bytes_of(info->message, info->len), &info->m) ? -EPROTO : 0;
}

int vnode_describe_call(struct client *c, struct bytes name, client_item_fn item,
			struct vnode_info *out)
{
	const struct wire_deploy_describe m = { .seq = client_next_seq(c),
						.name = name,
						.about = true,
						.item = item != vnode_info_item };
	struct buf b = agent_buffer();

	memset(out, 0, sizeof(*out));
	return wire_deploy_describe_encode(&m, &b) ?: client_call(c, buf_bytes(&b), item, out);
}

struct description {
	struct vnode_info info;
	uint64_t *group;
};

static int take_group(void *info, uint16_t type, struct bytes msg)
{
	struct wire_vctl_item m;

	if (type == WIRE_VCTL_ITEM && !wire_vctl_item_decode(msg, &m))
		*((struct description *)info)->group = m.group;
	return 0;
}

int vnode_query_group(struct bytes name, uint64_t *group)
{
	struct description d = { .group = group };
	struct client *c;

	return agent_open(AGENT_VNODED, &c) ? -ECONNREFUSED :
					      vnode_describe_call(c, name, take_group, &d.info);
}

int vnode_describe(struct bytes name, struct vnode_info *out)
{
	struct client *c;
	int status = agent_open(AGENT_VNODED, &c);

	return status ?: agent_verdict(c, vnode_describe_call(c, name, vnode_info_item, out));
}

/* Without @patient it ends at the first failed call. *@started: the start was seen. */
static int poll_start(struct bytes name, bool patient, bool *started)
{
	uint32_t limit_ms = patient && xosctl.timeout_ms == XOSCTL_TIMEOUT_MS ? PATIENT_MS :
										xosctl.timeout_ms;
	time_t until = time(NULL) + limit_ms / 1000;
	struct vnode_info info;
	struct client *c;
	int status = agent_open(AGENT_VNODED, &c);

	*started = false;
	while (status == EXIT_OK && time(NULL) <= until) {
		int err = vnode_describe_call(c, name, vnode_info_item, &info);

		*started = !err && info.m.started;
		if (*started || (err && (!patient || err == -ENOENT || !*c->text)))
			break;
		if (!err && info.m.failure.len)
			return fail(EXIT_REFUSED, "the service does not start: %.*s",
				    (int)info.m.failure.len, (const char *)info.m.failure.data);
		pause_ms(POLL_MS);
	}
	return status;
}

int vnode_await_start(struct bytes name)
{
	return poll_start(name, false, &(bool){});
}

int vnode_require_start(struct bytes name)
{
	bool started;
	int status = poll_start(name, true, &started);

	return status || started ? status : fail(EXIT_TIMEOUT, "the service has not started");
}

bool vnode_take_placement(struct args *args, struct wire_deploy_place *out, int *status)
{
	unsigned long replicas = 0;

	if (args_match(args, "replicas")) {
		*status = args_positive(args, "replicas", WIRE_VN_MEMBERS_MAX, &replicas);
		out->replicas = (uint32_t)replicas;
		return true;
	}
	if (!args_match(args, "where"))
		return false;
	out->has_where = true;
	if (args->argc) {
		out->where = bytes_str(args_next(args));
		*status = select_check_placement(out->where);
	} else {
		*status = fail(EXIT_SYNTAX, "where: a query is expected, as one argument");
	}
	return true;
}

static int placed_item(void *ctx, uint16_t type, struct bytes msg)
{
	return wire_deploy_placed_decode(msg, ctx) ? -EPROTO : 0;
}

static int await_placement(struct client *c, struct bytes name, uint64_t version)
{
	time_t until = time(NULL) + c->timeout_ms / 1000;
	uint32_t error_ms = 0, problem_ms = 0;
	struct vnode_info info;

	do {
		int err = vnode_describe_call(c, name, vnode_info_item, &info);

		/* The leader may be leaving the group at this moment. */
		error_ms = err ? error_ms + POLL_MS : 0;
		if (!err)
			problem_ms = info.m.problem.len ? problem_ms + POLL_MS : 0;
		if (err && (!*c->text || error_ms > ELECTION_MS || time(NULL) >= until))
			return agent_verdict(c, err);
		if (info.m.settled >= version)
			return EXIT_OK;
		if (problem_ms > PROBLEM_MS)
			return fail(EXIT_REFUSED, "the placement is stored, but %.*s",
				    (int)info.m.problem.len, (const char *)info.m.problem.data);
		pause_ms(POLL_MS);
	} while (time(NULL) <= until);
	return fail(
		EXIT_TIMEOUT,
		"the placement is stored, and the replicas are still moving; see 'xosctl vnode show all'");
}

int vnode_place(struct bytes name, struct args *args)
{
	struct wire_deploy_placed placed = { 0 };
	struct wire_deploy_place m = { 0 };
	int status = EXIT_OK;
	bool wait = true;
	struct client *c;

	while (status == EXIT_OK && args->argc) {
		if (args_match(args, "nowait"))
			wait = false;
		else if (!vnode_take_placement(args, &m, &status))
			return args_end(args);
	}
	if (status == EXIT_OK && !m.replicas && !m.has_where)
		return fail(EXIT_SYNTAX, "replicas N or where QUERY is expected");
	status = status ?: vnode_open_patient(&c);
	if (status != EXIT_OK)
		return status;
	status = AGENT_REQUEST(AGENT_VNODED, deploy_place, placed_item, &placed, .name = name,
			       .replicas = m.replicas, .where = m.where, .has_where = m.has_where);
	return status == EXIT_OK && wait ? await_placement(c, name, placed.version) : status;
}
