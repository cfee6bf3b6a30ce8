// SPDX-License-Identifier: GPL-2.0-or-later
#include "requests.h"

#include <errno.h>
#include <stdlib.h>

#include <common/wire/generated/reconfigure.h>
#include <common/wire/generated/settings.h>

#include "access/access.h"
#include "access/permit.h"
#include "requests_impl.h"
#include "write_order.h"

/* QUEUE_WRITE, after the earlier writes of the connection. */
#define QUEUE_ORDERED REQUEST_QUEUES

/* clang-format off */
#define REQUESTS(ROW, RAW)                                                                         \
	RAW(ctl_key_get, ALLOW_USERS, QUEUE_READ, handle_key_get, .check = permit_key_get)         \
	RAW(ctl_key_put, ALLOW_USERS, QUEUE_ORDERED, handle_key_put, .check = permit_key_put)      \
	RAW(ctl_key_del, ALLOW_USERS, QUEUE_ORDERED, handle_key_del, .check = permit_key_del)      \
	RAW(ctl_key_range, ALLOW_USERS, QUEUE_RANGE, handle_key_range, .check = permit_key_range)  \
	ROW(ctl_select, ALLOW_USERS, QUEUE_SELECT, handle_select, .check = permit_select)          \
	RAW(ctl_txn, ALLOW_USERS, QUEUE_ORDERED, handle_txn, .check = permit_txn)                  \
	RAW(ctl_txn_outcome, ALLOW_USERS, QUEUE_WRITE, handle_txn_outcome,                         \
	    .check = permit_txn_outcome)                                                           \
	RAW(ctl_topic_list, ALLOW_USERS, QUEUE_RANGE, handle_topic_list,                           \
	    .check = permit_topic_list)                                                            \
	RAW(ctl_topic_read, ALLOW_USERS, QUEUE_NONE, handle_topic_read,                            \
	    .check = permit_subscribe, .name = m->topic)                                           \
	RAW(ctl_topic_publish, ALLOW_USERS, QUEUE_PUBLISH, handle_topic_publish,                   \
	    .check = permit_topic_publish)                                                         \
	RAW(ctl_topic_delete, ALLOW_USERS, QUEUE_NONE, handle_topic_delete,                        \
	    .check = permit_topic_delete)                                                          \
	ROW(sctl_claim_renew, ALLOW_USERS, QUEUE_RENEW, handle_claim_renew, .check = permit_job,   \
	    .name = m->job)                                                                        \
	ROW(sctl_claim_release, ALLOW_USERS, QUEUE_RENEW, handle_claim_release,                    \
	    .check = permit_job, .name = m->job)                                                   \
	ROW(sctl_claim_list, ALLOW_USERS, QUEUE_SELECT, handle_claim_list, .check = permit_all)    \
	ROW(sctl_group_fetch, ALLOW_USERS, QUEUE_NONE, handle_group_fetch,                         \
	    .check = permit_subscribe, .name = m->topic)                                           \
	ROW(sctl_group_ack, ALLOW_USERS, QUEUE_WRITE, handle_group_ack,                            \
	    .check = permit_subscribe, .name = m->topic)                                           \
	ROW(sctl_group_list, ALLOW_USERS, QUEUE_RANGE, handle_group_list,                          \
	    .check = permit_subscribe, .name = m->topic)                                           \
	ROW(sctl_group_create, ALLOW_USERS, QUEUE_WRITE, handle_group_create, \
	    .check = permit_subscribe, .name = m->topic) \
	ROW(sctl_subscriber_create, ALLOW_USERS, QUEUE_WRITE, handle_subscriber_create, \
	    .check = permit_subscribe, .name = m->topic) \
	ROW(sctl_subscriber_list, ALLOW_USERS, QUEUE_RANGE, handle_subscriber_list, \
	    .check = permit_subscribe, .name = m->topic) \
	ROW(sctl_subscriber_delete, ALLOW_USERS, QUEUE_WRITE, handle_subscriber_delete, \
	    .check = permit_subscribe, .name = m->topic) \
	ROW(sctl_group_delete, ALLOW_USERS, QUEUE_WRITE, handle_group_delete,                      \
	    .check = permit_subscribe, .name = m->topic)                                           \
	RAW(dctl_provide, ALLOW_USERS, QUEUE_DIRECTORY, handle_dir_provide,                        \
	    .check = permit_directory)                                                             \
	RAW(dctl_withdraw, ALLOW_USERS, QUEUE_DIRECTORY, handle_dir_withdraw,                      \
	    .check = permit_directory)                                                             \
	RAW(dctl_update, ALLOW_USERS, QUEUE_DIRECTORY, handle_dir_update,                          \
	    .check = permit_directory)                                                             \
	RAW(dctl_watch, ALLOW_USERS, QUEUE_NONE, handle_dir_watch, .check = permit_directory)      \
	ROW(dctl_unwatch, ALLOW_USERS, QUEUE_NONE, handle_dir_unwatch, .check = permit_all)        \
	RAW(dctl_query, ALLOW_USERS, QUEUE_DIRECTORY, handle_dir_query, .check = permit_directory) \
	RAW(dctl_select, ALLOW_USERS, QUEUE_DIRECTORY, handle_dir_select,                          \
	    .check = permit_select_from)                                                           \
	ROW(dctl_spaces_show, ALLOW_USERS, QUEUE_NONE, handle_dir_spaces_show,                     \
	    .check = permit_all)                                                                   \
	ROW(ctl_status, ALLOW_ALL, QUEUE_NONE, handle_status)                                      \
	ROW(ctl_ring_show, ALLOW_ALL, QUEUE_NONE, handle_ring_show)                                \
	ROW(ctl_counters, ALLOW_ALL, QUEUE_NONE, handle_counters)                                  \
	ROW(ctl_attr_show, ALLOW_ALL, QUEUE_NONE, handle_attr_show)                                \
	RAW(reconfigure_query, ALLOW_ALL, QUEUE_NONE, handle_replicas)                             \
	RAW(ctl_monitor, ALLOW_OPERATORS, QUEUE_NONE, handle_monitor)                              \
	ROW(ctl_lookup, ALLOW_OPERATORS, QUEUE_READ, handle_lookup)                                \
	RAW(settings_show, ALLOW_OPERATORS, QUEUE_NONE, handle_settings_show)                      \
	ROW(ctl_log_show, ALLOW_OPERATORS, QUEUE_NONE, handle_log_show)                            \
	ROW(ctl_acl_show, ALLOW_OPERATORS, QUEUE_NONE, handle_acl_show)                            \
	RAW(ctl_may, ALLOW_OPERATORS, QUEUE_NONE, handle_may)                                      \
	RAW(ctl_key_trace, ALLOW_OPERATORS, QUEUE_READ, handle_key_trace)                          \
	RAW(ctl_key_pin, ALLOW_OPERATORS, QUEUE_NONE, handle_key_pin)                              \
	RAW(desired_read, ALLOW_OPERATORS, QUEUE_NONE, handle_desired_read)                        \
	ROW(desired_follow, ALLOW_OPERATORS, QUEUE_NONE, handle_desired_follow)                    \
	ROW(desired_select, ALLOW_OPERATORS, QUEUE_SELECT, handle_desired_select)                  \
	ROW(operation_show, ALLOW_OPERATORS, QUEUE_NONE, handle_operation_show)                    \
	RAW(operation_submit, ALLOW_ADMINS_AUDITED, QUEUE_NONE, handle_operation_submit,           \
	    .audit = "submit an operation")                                                         \
	ROW(operation_cancel, ALLOW_ADMINS_AUDITED, QUEUE_NONE, handle_operation_cancel,           \
	    .audit = "cancel an operation")                                                        \
	RAW(grid_export, ALLOW_ADMINS, QUEUE_NONE, handle_grid_query)                              \
	RAW(grid_diff, ALLOW_ADMINS, QUEUE_NONE, handle_grid_query)                                \
	RAW(grid_history, ALLOW_ADMINS, QUEUE_NONE, handle_grid_query)                             \
	ROW(ctl_attr_set, ALLOW_BY_HANDLER, QUEUE_NONE, handle_attr_set)                           \
	ROW(ctl_ring_leave, ALLOW_BY_HANDLER, QUEUE_NONE, handle_ring_leave)                       \
	ROW(ctl_ring_adopt, ALLOW_ADMINS_AUDITED, QUEUE_NONE, handle_ring_adopt,                   \
	    .audit = "ring-adopt")                                                                 \
	RAW(desired_leave_cancel, ALLOW_BY_HANDLER, QUEUE_NONE, handle_leave_cancel)               \
	RAW(reconfigure_command, ALLOW_BY_HANDLER, QUEUE_NONE, handle_replicas)                    \
	RAW(desired_update, ALLOW_BY_HANDLER, QUEUE_NONE, handle_desired_update)                   \
	ROW(ctl_node_remove, ALLOW_ADMINS_AUDITED, QUEUE_NONE, handle_node_remove,                 \
	    .audit = "node-remove")                                                                \
	ROW(ctl_log_set, ALLOW_ADMINS_AUDITED, QUEUE_NONE, handle_log_set,                         \
	    .audit = "set a log level")                                                            \
	RAW(dctl_spaces_set, ALLOW_ADMINS_AUDITED, QUEUE_NONE, handle_dir_spaces_set,              \
	    .audit = "change the namespaces of the directory")
/* clang-format on */

DISPATCH_ROWS(rows, REQUESTS);

static void enqueue(void *all, struct control_client *client, const struct dispatch_row *row,
		    struct bytes msg)
{
	if (row->queue == QUEUE_ORDERED)
		write_order_admit(all, client, row, msg);
	else
		request_admit(all, client, row->queue, row, msg);
}

const struct dispatch_table requests_table = { .agent = "xosd",
					       .rows = rows,
					       .ebadmsg = true,
					       .check_user = access_request,
					       .enqueue = enqueue };

void requests_init(struct requests *r)
{
	CDS_INIT_LIST_HEAD(&r->in_flight);
	dispatcher_init(&r->dispatcher, &requests_table, r->env, NULL, r);
	admission_init(r);
	values_init(r);
	write_order_init(r);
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
