// SPDX-License-Identifier: GPL-2.0-or-later
#include "requests.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include <directory/spaces.h>

#include "requests_impl.h"

static const struct {
	uint16_t type;
	void (*handle)(struct requests *all, struct control_client *client, struct bytes msg);
} handlers[] = {
	{ WIRE_CTL_STATUS, handle_status },
	{ WIRE_CTL_RING_SHOW, handle_ring_show },
	{ WIRE_CTL_NODE_REMOVE, handle_node_remove },
	{ WIRE_CTL_MONITOR, handle_monitor },
	{ WIRE_CTL_KEY_GET, handle_key_get },
	{ WIRE_CTL_KEY_PUT, handle_key_put },
	{ WIRE_CTL_KEY_DEL, handle_key_del },
	{ WIRE_CTL_KEY_RANGE, handle_key_range },
	{ WIRE_CTL_LOOKUP, handle_lookup },
	{ WIRE_CTL_LOG_SET, handle_log_set },
	{ WIRE_CTL_LOG_SHOW, handle_log_show },
	{ WIRE_CTL_COUNTERS, handle_counters },
	{ WIRE_CTL_SELECT, handle_select },
	{ WIRE_CTL_ATTR_SHOW, handle_attr_show },
	{ WIRE_CTL_ATTR_SET, handle_attr_set },
	{ WIRE_CTL_TXN, handle_txn },
	{ WIRE_CTL_TXN_OUTCOME, handle_txn_outcome },
	{ WIRE_CTL_ACL_SHOW, handle_acl_show },
	{ WIRE_CTL_ACL_SET, handle_acl_set },
	{ WIRE_CTL_MAY, handle_may },
	{ WIRE_CTL_TOPIC_LIST, handle_topic_list },
	{ WIRE_CTL_TOPIC_READ, handle_topic_read },
	{ WIRE_CTL_TOPIC_PUBLISH, handle_topic_publish },
	{ WIRE_CTL_TOPIC_DELETE, handle_topic_delete },
	{ WIRE_SCTL_CLAIM_RENEW, handle_claim_renew },
	{ WIRE_SCTL_CLAIM_RELEASE, handle_claim_release },
	{ WIRE_SCTL_CLAIM_LIST, handle_claim_list },
	{ WIRE_SCTL_GROUP_FETCH, handle_group_fetch },
	{ WIRE_SCTL_GROUP_ACK, handle_group_ack },
	{ WIRE_SCTL_GROUP_LIST, handle_group_list },
	{ WIRE_SCTL_GROUP_DELETE, handle_group_delete },
	{ WIRE_DCTL_PROVIDE, handle_dir_provide },
	{ WIRE_DCTL_WITHDRAW, handle_dir_withdraw },
	{ WIRE_DCTL_UPDATE, handle_dir_update },
	{ WIRE_DCTL_WATCH, handle_dir_watch },
	{ WIRE_DCTL_UNWATCH, handle_dir_unwatch },
	{ WIRE_DCTL_QUERY, handle_dir_query },
	{ WIRE_DCTL_SELECT, handle_dir_select },
	{ WIRE_DCTL_SPACES_SHOW, handle_dir_spaces_show },
	{ WIRE_DCTL_SPACES_SET, handle_dir_spaces_set },
	{ WIRE_CTL_RING_LEAVE, handle_ring_leave },
	{ WIRE_CTL_KEY_TRACE, handle_key_trace },
	{ WIRE_CTL_KEY_PIN, handle_key_pin },
};

void requests_init(struct requests *r)
{
	CDS_INIT_LIST_HEAD(&r->in_flight);
}

void requests_handle(void *ctx, struct control_client *client, uint16_t type, struct bytes msg,
		     int fd)
{
	struct requests *r = ctx;

	if (fd >= 0)
		close(fd);
	for (size_t i = 0; i < sizeof(handlers) / sizeof(*handlers); i++) {
		if (handlers[i].type == type) {
			handlers[i].handle(r, client, msg);
			return;
		}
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

bool request_may_write(struct requests *all, struct control_client *client, uint32_t seq,
		       struct bytes key)
{
	if (!dir_owns_key(key) || control_client_admin(client))
		return true;
	control_audit(env_uv_env(all->env), client, "write a key of the directory",
		      bytes_of(NULL, 0), false);
	all->denied++;
	control_done(client, seq, -EPERM,
		     "keys that begin with \\xffd belong to the directory; use 'xosctl dir'");
	return false;
}

void *request_start(struct requests *all, struct control_client *client, uint32_t seq, size_t size,
		    void (*cancel)(struct request *req))
{
	struct request *req = NULL;

	if (all->count < REQUESTS_MAX)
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
	cds_list_add_tail(&req->node, &all->in_flight);
	all->count++;
	return req;
}

void request_free(struct request *req)
{
	cds_list_del(&req->node);
	req->all->count--;
	control_client_put(req->client);
	free(req);
}

void request_end(struct request *req, int status, const char *text)
{
	/* To say how it went may close the client, and call all who wait for it. */
	control_wait_stop(&req->wait);
	if (text)
		control_done(req->client, req->seq, status, "%s", text);
	else
		control_done(req->client, req->seq, status, NULL);
	request_free(req);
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
