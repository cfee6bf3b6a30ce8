// SPDX-License-Identifier: GPL-2.0-or-later
/* Requests of CLIENT to the other nodes. All are sent at once; a long list comes in pages. */
#include <frontends/redis/admin/remote.h>

#include <common/base/size.h>
#include <frontends/redis/push/push.h>

/* The command replies without the nodes that have not responded for this time. */
#define REMOTE_WAIT_NS (2 * ENV_SEC)

/**
 * struct remote - a command that waits for other nodes
 * @node: in struct redis.remotes
 * @cmd: the command
 * @request: what they are sent
 * @result: what they have responded
 * @timer: gives up
 * @caller: memory of @request.caller
 * @n: entries of @pending
 * @pending: nodes whose last response has not arrived; the IDs of @request follow in memory
 */
struct remote {
	struct cds_list_head node;
	struct cmd *cmd;
	struct wire_redis_clients request;
	struct clients_result result;
	struct env_timer timer;
	char caller[CLIENT_USER_MAX];
	uint32_t n;
	struct env_peer pending[];
};

static void remote_free(struct remote *m)
{
	env_timer_cancel(m->cmd->r->config.env, &m->timer);
	cds_list_del(&m->node);
	free(m);
}

static void remote_end(void *ctx)
{
	struct remote *m = ctx;
	struct cmd *cmd = m->cmd;

	cmd->r->counters.nodes_silent += m->n;
	clients_reply(cmd, &cmd->reply, m->request.action, &m->result);
	remote_free(m);
	client_cmd_ready(cmd);
}

/* A filter that is too long to be sent matches no client. */
static bool remote_send(struct remote *m, const struct env_peer *to, uint64_t after)
{
	m->request.after = after;
	return !ring_link_send(m->cmd->r->config.link, &wire_redis_clients_msg, &m->request, to,
			       true);
}

bool remote_start(struct cmd *cmd, const struct wire_redis_clients *request,
		  const struct clients_result *result)
{
	struct redis *r = cmd->r;
	uint32_t n = peers_list(r, NULL);
	struct remote *m = NULL;

	if (n)
		m = malloc(size_add(struct_size(m, pending, n), request->ids.len));
	if (!m) {
		r->counters.nodes_silent += n;
		return false;
	}
	*m = (struct remote){ .cmd = cmd, .request = *request, .result = *result };
	m->timer = (struct env_timer){ .fire = remote_end, .ctx = m };
	m->request.op = env_random(r->config.env);
	m->request.caller.data = memcpy(m->caller, request->caller.data, request->caller.len);
	if (request->ids.len)
		m->request.ids.data = memcpy(m->pending + n, request->ids.data, request->ids.len);
	peers_list(r, m->pending);
	for (uint32_t i = 0; i < n; i++) {
		if (remote_send(m, &m->pending[i], 0))
			m->pending[m->n++] = m->pending[i];
	}
	if (!m->n) {
		free(m);
		return false;
	}
	cds_list_add_tail(&m->node, &r->remotes);
	env_timer_set(r->config.env, &m->timer, REMOTE_WAIT_NS);
	return true;
}

static void remote_take(struct remote *m, struct env_peer *peer,
			const struct wire_redis_clients_answer *a)
{
	m->result.count += a->count;
	reply_append(&m->result.text, a->text);
	if (a->after && remote_send(m, peer, a->after)) {
		env_timer_set(m->cmd->r->config.env, &m->timer, REMOTE_WAIT_NS);
		return;
	}
	*peer = m->pending[--m->n];
	if (!m->n)
		remote_end(m);
}

static void answer_recv(struct redis *r, const struct env_peer *from,
			const struct wire_redis_clients_answer *a)
{
	struct remote *m;

	cds_list_for_each_entry(m, &r->remotes, node) {
		for (uint32_t i = 0; m->request.op == a->op && i < m->n; i++) {
			if (xos_id_eq(&m->pending[i].id, &from->id)) {
				remote_take(m, &m->pending[i], a);
				return;
			}
		}
	}
}

static void request_recv(struct redis *r, struct ring_link *link, const struct env_peer *from,
			 const struct wire_redis_clients *request)
{
	struct clients_result result = { .text.grow = reply_grow };
	struct wire_redis_clients_answer a;

	if (r)
		clients_apply(r, request, NULL, false, &result);
	a = (struct wire_redis_clients_answer){ .op = request->op,
						.count = result.count,
						.text = bytes_of(result.text.data, result.text.len),
						.after = result.after };
	ring_link_send(link, &wire_redis_clients_answer_msg, &a, from, true);
	free(result.text.data);
}

/* A node without Redis clients ignores these. */
static bool needs_engine(uint16_t type)
{
	return type >> 8 == WIRE_REDIS_LOAD >> 8 || type >> 8 == WIRE_CACHE_POLL >> 8 ||
	       type == WIRE_CHANGES_FLUSH;
}

bool redis_recv(struct redis *r, struct ring_link *link, const struct env_peer *from,
		const struct wire_header *h)
{
	struct wire_redis_clients_answer answer;
	struct wire_redis_clients request;
	struct wire_redis_load load;

	if (r && tracking_recv(r, from, h))
		return true;
	if (h->type == WIRE_REDIS_CLIENTS && !wire_redis_clients_body_decode(h, &request))
		request_recv(r, link, from, &request);
	else if (r && h->type == WIRE_REDIS_CLIENTS_ANSWER &&
		 !wire_redis_clients_answer_body_decode(h, &answer))
		answer_recv(r, from, &answer);
	else if (r && h->type == WIRE_REDIS_LOAD && !wire_redis_load_body_decode(h, &load))
		throttle_recv(r, from, &load);
	else
		return r ? cache_recv(r, from, h) : needs_engine(h->type);
	return true;
}

void remotes_free(struct redis *r)
{
	struct remote *m, *next;

	cds_list_for_each_entry_safe(m, next, &r->remotes, node) {
		struct cmd *cmd = m->cmd;

		free(m->result.text.data);
		remote_free(m);
		cmd_free(cmd);
	}
}
