// SPDX-License-Identifier: GPL-2.0-or-later
#include "requests.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include <common/wire/generated/desired.h>
#include <common/wire/generated/settings.h>

#include "requests_impl.h"
#include "write_order.h"

static const struct {
	uint16_t type;
	enum request_queue queue;
	request_handler_fn handle;
} handlers[] = {
	{ WIRE_CTL_STATUS, QUEUE_NONE, handle_status },
	{ WIRE_CTL_RING_SHOW, QUEUE_NONE, handle_ring_show },
	{ WIRE_CTL_NODE_REMOVE, QUEUE_NONE, handle_node_remove },
	{ WIRE_CTL_MONITOR, QUEUE_NONE, handle_monitor },
	{ WIRE_CTL_KEY_GET, QUEUE_READ, handle_key_get },
	{ WIRE_CTL_KEY_PUT, QUEUE_WRITE, handle_key_put },
	{ WIRE_CTL_KEY_DEL, QUEUE_WRITE, handle_key_del },
	{ WIRE_CTL_KEY_RANGE, QUEUE_RANGE, handle_key_range },
	{ WIRE_CTL_LOOKUP, QUEUE_READ, handle_lookup },
	{ WIRE_SETTINGS_SHOW, QUEUE_NONE, handle_settings_show },
	{ WIRE_CTL_LOG_SET, QUEUE_NONE, handle_log_set },
	{ WIRE_CTL_LOG_SHOW, QUEUE_NONE, handle_log_show },
	{ WIRE_CTL_COUNTERS, QUEUE_NONE, handle_counters },
	{ WIRE_CTL_SELECT, QUEUE_SELECT, handle_select },
	{ WIRE_CTL_ATTR_SHOW, QUEUE_NONE, handle_attr_show },
	{ WIRE_CTL_ATTR_SET, QUEUE_NONE, handle_attr_set },
	{ WIRE_CTL_TXN, QUEUE_WRITE, handle_txn },
	{ WIRE_CTL_TXN_OUTCOME, QUEUE_WRITE, handle_txn_outcome },
	{ WIRE_CTL_ACL_SHOW, QUEUE_NONE, handle_acl_show },
	{ WIRE_CTL_ACL_SET, QUEUE_NONE, handle_acl_set },
	{ WIRE_CTL_MAY, QUEUE_NONE, handle_may },
	{ WIRE_CTL_TOPIC_LIST, QUEUE_RANGE, handle_topic_list },
	{ WIRE_CTL_TOPIC_READ, QUEUE_NONE, handle_topic_read },
	{ WIRE_CTL_TOPIC_PUBLISH, QUEUE_PUBLISH, handle_topic_publish },
	{ WIRE_CTL_TOPIC_DELETE, QUEUE_NONE, handle_topic_delete },
	{ WIRE_SCTL_CLAIM_RENEW, QUEUE_RENEW, handle_claim_renew },
	{ WIRE_SCTL_CLAIM_RELEASE, QUEUE_RENEW, handle_claim_release },
	{ WIRE_SCTL_CLAIM_LIST, QUEUE_SELECT, handle_claim_list },
	{ WIRE_SCTL_GROUP_FETCH, QUEUE_NONE, handle_group_fetch },
	{ WIRE_SCTL_GROUP_ACK, QUEUE_WRITE, handle_group_ack },
	{ WIRE_SCTL_GROUP_LIST, QUEUE_RANGE, handle_group_list },
	{ WIRE_SCTL_GROUP_DELETE, QUEUE_WRITE, handle_group_delete },
	{ WIRE_DCTL_PROVIDE, QUEUE_DIRECTORY, handle_dir_provide },
	{ WIRE_DCTL_WITHDRAW, QUEUE_DIRECTORY, handle_dir_withdraw },
	{ WIRE_DCTL_UPDATE, QUEUE_DIRECTORY, handle_dir_update },
	{ WIRE_DCTL_WATCH, QUEUE_NONE, handle_dir_watch },
	{ WIRE_DCTL_UNWATCH, QUEUE_NONE, handle_dir_unwatch },
	{ WIRE_DCTL_QUERY, QUEUE_DIRECTORY, handle_dir_query },
	{ WIRE_DCTL_SELECT, QUEUE_DIRECTORY, handle_dir_select },
	{ WIRE_DCTL_SPACES_SHOW, QUEUE_NONE, handle_dir_spaces_show },
	{ WIRE_DCTL_SPACES_SET, QUEUE_NONE, handle_dir_spaces_set },
	{ WIRE_CTL_RING_LEAVE, QUEUE_NONE, handle_ring_leave },
	{ WIRE_DESIRED_LEAVE_CANCEL, QUEUE_NONE, handle_leave_cancel },
	{ WIRE_RECONFIGURE_COMMAND, QUEUE_NONE, handle_replicas },
	{ WIRE_RECONFIGURE_QUERY, QUEUE_NONE, handle_replicas },
	{ WIRE_CTL_KEY_TRACE, QUEUE_READ, handle_key_trace },
	{ WIRE_CTL_KEY_PIN, QUEUE_NONE, handle_key_pin },
	{ WIRE_DESIRED_READ, QUEUE_NONE, handle_desired_read },
	{ WIRE_DESIRED_FOLLOW, QUEUE_NONE, handle_desired_follow },
	{ WIRE_DESIRED_UPDATE, QUEUE_NONE, handle_desired_update },
	{ WIRE_DESIRED_SELECT, QUEUE_SELECT, handle_desired_select },
};

void requests_init(struct requests *r)
{
	CDS_INIT_LIST_HEAD(&r->in_flight);
	admission_init(r);
	write_order_init(r);
}

void requests_handle(void *ctx, struct control_client *client, uint16_t type, struct bytes msg,
		     int fd)
{
	struct requests *r = ctx;

	if (fd >= 0)
		close(fd);
	for (size_t i = 0; i < sizeof(handlers) / sizeof(*handlers); i++) {
		if (handlers[i].type != type)
			continue;
		if (handlers[i].queue == QUEUE_NONE)
			handlers[i].handle(r, client, msg);
		else if (type == WIRE_CTL_KEY_PUT || type == WIRE_CTL_KEY_DEL ||
			 type == WIRE_CTL_TXN)
			write_order_admit(r, client, type, handlers[i].handle, msg);
		else
			request_admit(r, client, handlers[i].queue, handlers[i].handle, msg);
		return;
	}
	control_done(client, control_number(msg), -EOPNOTSUPP,
		     "xosd does not know requests of type 0x%04x; it may be older than this client",
		     type);
}

bool request_admin(struct requests *all, struct control_client *client, uint32_t seq,
		   const char *what)
{
	bool may = control_client_admin(client);

	control_audit(env_uv_env(all->env), client, what, bytes_of(NULL, 0), may);
	if (may)
		return true;
	all->denied++;
	control_done(client, seq, -EPERM, "only root and the agent's own user may do this");
	return false;
}

void *request_new(struct requests *all, struct control_client *client, uint32_t seq, size_t size,
		  void (*cancel)(struct request *req), bool limited)
{
	struct request *req = NULL;

	if (!limited || all->count < REQUESTS_MAX)
		req = calloc(1, size);
	if (!req) {
		all->refused++;
		control_done(client, seq, -ENOBUFS, "xosd has too many requests in flight");
		return NULL;
	}
	req->all = all;
	req->client = control_client_get(client);
	req->seq = seq;
	req->cancel = cancel;
	budget_move(&req->claim, &all->admitted);
	cds_list_add_tail(&req->node, &all->in_flight);
	req->limited = limited;
	all->count += limited;
	return req;
}

void *request_start(struct requests *all, struct control_client *client, uint32_t seq, size_t size,
		    void (*cancel)(struct request *req))
{
	return request_new(all, client, seq, size, cancel, !all->admitted.budget);
}

void request_free(struct request *req)
{
	if (req->session)
		kv_session_leave(req->session);
	if (env_timer_armed(&req->next.memory_retry))
		env_timer_cancel(env_uv_env(req->all->env), &req->next.memory_retry);
	control_claim_return(req->client, &req->claim);
	cds_list_del(&req->node);
	req->all->count -= req->limited;
	control_client_put(req->client);
	free(req);
}

void request_end(struct request *req, int status, const char *text)
{
	/* To say how it went may close the client, and call all who wait for it. */
	control_wait_stop(&req->wait);
	if (status && req->session)
		kv_session_failed(req->session, status);
	if (status == PUBSUB_FOREIGN) {
		req->all->denied++;
		status = -EACCES;
	}
	if (text)
		control_done(req->client, req->seq, status, "%s", text);
	else
		control_done(req->client, req->seq, status, NULL);
	request_free(req);
}

void request_may_dismiss(struct request *req, enum dismissal from)
{
	/* A client of the control socket has no other node to go to. */
	req->ends_at = control_client_local(req->client) ? from : DISMISS_OUTAGE;
	req->waits_since_ns = env_now(env_uv_env(req->all->env));
}

void requests_dismiss(struct requests *r, enum dismissal how)
{
	int status = how == DISMISS_OUTAGE ? -EHOSTUNREACH : -ESHUTDOWN;
	uint64_t now = env_now(env_uv_env(r->env));
	struct request *req, *next;
	CDS_LIST_HEAD(ending);

	r->dismissal = how;
	if (how == DISMISS_NONE)
		return;
	cds_list_for_each_entry_safe(req, next, &r->in_flight, node) {
		if (req->ends_at && how >= req->ends_at &&
		    now - req->waits_since_ns >= DISMISS_MIN_AGE_NS)
			cds_list_move(&req->node, &ending);
	}
	while (!cds_list_empty(&ending)) {
		req = cds_list_first_entry(&ending, struct request, node);
		r->health.waits_ended++;
		req->cancel(req);
		control_release(req->client, &req->wait);
		request_end(req, status, request_txn_text(status) ?: REQUESTS_DISMISSED);
	}
}

void requests_exit(struct requests *r)
{
	/* Others may end with one, when their client is gone. */
	while (!cds_list_empty(&r->in_flight)) {
		struct request *req = cds_list_first_entry(&r->in_flight, struct request, node);

		req->cancel(req);
		request_end(req, -ESHUTDOWN, "xosd is stopping");
	}
}
