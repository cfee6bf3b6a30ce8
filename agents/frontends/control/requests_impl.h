/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Shared by the files that handle requests. */
#ifndef _XOS_XOSD_REQUESTS_IMPL_H
#define _XOS_XOSD_REQUESTS_IMPL_H

#include <common/wire/generated/control.h>
#include <common/wire/generated/dctl.h>
#include <common/wire/generated/desired.h>
#include <common/wire/generated/operation.h>
#include <common/wire/generated/sctl.h>
#include <pubsub/pubsub.h>
#include <kv/api/txn.h>

#include "requests.h"

/* Directory operations of all watches at once, so that other clients keep the rest. */
#define WATCH_OPS_MAX (DIRECTORY_OPS_MAX / 4)

/* A further operation of a request, and what it has to wait for. */
struct request_next {
	void (*run)(void *req);
	enum request_queue queue;
	size_t amount;
	uint64_t memory_until_ns;
	struct env_timer memory_retry;
};

/**
 * struct request - a request in flight; first member of what its kind needs
 * @node: in struct requests
 * @all: where it belongs
 * @client: who asked, counted
 * @wait: for the client to take a part of a long answer
 * @limited: it counts toward REQUESTS_MAX
 * @ordered: later writes of its client wait for it (write_order.c)
 * @session: the session that counts it as running, or NULL
 * @claim: its admission
 * @next: its next operation, while that waits
 * @ends_at: the mildest dismissal that ends it; DISMISS_NONE: none does
 * @waits_since_ns: when that was set
 * @seq: number of the request
 * @cancel: gives up what is under way for it, so that it can be freed
 */
struct request {
	struct cds_list_head node;
	struct requests *all;
	struct control_client *client;
	struct control_wait wait;
	bool limited;
	bool ordered;
	struct kv_session *session;
	struct budget_claim claim;
	struct request_next next;
	enum dismissal ends_at;
	uint64_t waits_since_ns;
	uint32_t seq;
	void (*cancel)(struct request *req);
};

/**
 * request_admin() - may this client change the agent itself? Writes a line for the audit
 * @all: requests
 * @client: who asks
 * @seq: number of its request, which is answered when it may not
 * @what: what it asks for, without secrets
 *
 * Return: whether it may.
 */
bool request_admin(struct requests *all, struct control_client *client, uint32_t seq,
		   const char *what);

/* Only administrators write the keys of the directory. Return: why the client may not write, or NULL. */
const char *request_write_denied(const struct control_client *client, struct bytes key);
/* The same, with a response. Return: false if the request was refused. */
bool request_may_write(struct requests *all, struct control_client *client, uint32_t seq,
		       struct bytes key);

/* values.c */
void values_init(struct requests *all);
/* Return: NULL if the values of @key are stored as they are. */
const struct txn_codec *values_codec(const struct requests *all, struct bytes key);
/* Replace a stored value by what clients see. Return: as txn_decode(); -ENOSTR if it is no string. */
[[nodiscard]] int value_decode(const struct requests *all, struct bytes key, struct bytes *value);
/* The Redis type of a value for which value_decode() gives -ENOSTR. */
const char *value_type(struct bytes stored);
/* Above @value.len if the value needs a header, because it resembles one. */
size_t value_stored_len(struct bytes key, struct bytes value);
/* Return: the stored form, in the value_stored_len() bytes at @out. */
struct bytes value_encode(struct bytes key, struct bytes value, uint8_t *out);

/**
 * request_start() - make a request
 * @all: requests
 * @client: who asks
 * @seq: number
 * @size: bytes of the struct that begins with struct request
 * @cancel: see struct request
 *
 * Return: zeroed memory; NULL when there are too many, and the client was told.
 */
void *request_start(struct requests *all, struct control_client *client, uint32_t seq, size_t size,
		    void (*cancel)(struct request *req));

/* The same, and the caller says whether REQUESTS_MAX applies. */
void *request_new(struct requests *all, struct control_client *client, uint32_t seq, size_t size,
		  void (*cancel)(struct request *req), bool limited);

/**
 * request_end() - tell the client how it went, and free
 * @req: request; nothing is under way for it any more
 * @status: 0 or a negative errno
 * @text: why, NULL for what the errno says
 */
void request_end(struct request *req, int status, const char *text);

/* The request may wait for long, and its client can repeat it at another node. */
void request_may_dismiss(struct request *req, enum dismissal from);

/* Free a request whose response another request sends. */
void request_free(struct request *req);

void admission_init(struct requests *all);

/* Pass the admission of @req to the request that the handler of @row starts, and free @req. */
void request_dispatch(struct request *req, const struct dispatch_row *row, struct bytes msg);

/* Call the handler of @row when @queue admits the request. */
void request_admit(struct requests *all, struct control_client *client, enum request_queue queue,
		   const struct dispatch_row *row, struct bytes msg);

/*
 * Call @run when the request may read the next page of a range, or a large value. The request must have
 * nothing in progress. It ends if its client disconnects first.
 */
void request_next_page(struct request *req, enum request_queue queue, void (*run)(void *req));
void request_move(struct request *req, enum request_queue queue, size_t amount,
		  void (*run)(void *req));
void request_read_long(struct request *req, size_t bytes, void (*run)(void *req));

bool request_is_in(const struct request *req, enum request_queue queue);

/**
 * REQUEST_SAY() - send one message of an answer
 * @req: struct request
 * @msg: name of the message, as generated
 * @...: its fields besides seq
 */
#define REQUEST_SAY(req, msg, ...) CONTROL_SAY((req)->client, (req)->seq, msg, __VA_ARGS__)

/* Why a transaction failed, for people; NULL for what the errno says. */
const char *request_txn_text(int status);
/* The same of an operation on a key. */
const char *request_key_text(int status);

/* Does a ctl-txn have a step that changes a key or a topic? */
bool request_txn_writes(struct bytes msg);

/* Why an operation of the directory failed; and how its outcome is called. */
const char *request_dir_text(int status);
const char *request_dir_outcome(enum directory_outcome outcome);
/*
 * Set the user whose permissions apply to @op: @named if the request names one, else the client.
 * @name keeps it. Return: false if the client may not name a user; the request has then ended.
 */
bool request_dir_user(struct request *req, struct bytes named, char name[DIR_USER_MAX + 1],
		      struct directory_op *op);
/* Start @op. Return: 0, or an error that @text explains. */
int request_dir_start(struct request *req, struct directory_op *op, char text[CONTROL_TEXT_MAX]);
/* Convert a record into a dctl-item, whose attributes are valid until the next call. */
struct wire_dctl_item request_dir_item(const struct directory_item *item);
void request_dir_send(struct request *req, struct wire_dctl_item *m);

/* Why a walk of the ring failed; NULL for what the errno says. */
const char *request_walk_text(int status);

/* Send a ctl-ring-node; @listed is the node's entry in the roster, or NULL. */
void request_say_node(struct request *req, const struct ring_member *m,
		      const struct roster_member *listed);

/* Answer a ctl-ring-show that asks for all members. */
void request_members(struct requests *all, struct control_client *client, uint32_t seq);

/* Handlers, one a message; @msg is of the type they are for. */
void handle_status(struct requests *all, struct control_client *client,
		   const struct wire_ctl_status *m);
void handle_ring_show(struct requests *all, struct control_client *client,
		      const struct wire_ctl_ring_show *m);
void handle_node_remove(struct requests *all, struct control_client *client,
			const struct wire_ctl_node_remove *m);
void handle_replicas(struct requests *all, struct control_client *client, struct bytes msg);
void handle_leave_cancel(struct requests *all, struct control_client *client, struct bytes msg);
void handle_ring_leave(struct requests *all, struct control_client *client,
		       const struct wire_ctl_ring_leave *m);
void handle_ring_adopt(struct requests *all, struct control_client *client,
		       const struct wire_ctl_ring_adopt *m);
void handle_monitor(struct requests *all, struct control_client *client, struct bytes msg);
void handle_key_get(struct requests *all, struct control_client *client, struct bytes msg);
void handle_key_put(struct requests *all, struct control_client *client, struct bytes msg);
void handle_key_del(struct requests *all, struct control_client *client, struct bytes msg);
void handle_key_range(struct requests *all, struct control_client *client, struct bytes msg);
void handle_key_pin(struct requests *all, struct control_client *client, struct bytes msg);
void handle_key_trace(struct requests *all, struct control_client *client, struct bytes msg);
void handle_lookup(struct requests *all, struct control_client *client,
		   const struct wire_ctl_lookup *m);
void handle_select(struct requests *all, struct control_client *client,
		   const struct wire_ctl_select *m);
void handle_attr_show(struct requests *all, struct control_client *client,
		      const struct wire_ctl_attr_show *m);
/* Write the warnings about a select query that has ended. */
void request_select_warnings(struct requests *all, const struct select_op *op, struct bytes text,
			     char out[NOTES_TEXT_MAX]);

/* The faults of a query's result: those that it has, or those for which its client wants an error. */
enum query_fault : uint8_t { FAULT_PARTIAL = 1, FAULT_AMBIGUOUS = 2 };

static inline uint8_t query_faults(bool partial, bool ambiguous)
{
	return (partial ? FAULT_PARTIAL : 0) | (ambiguous ? FAULT_AMBIGUOUS : 0);
}

/* The faults that fail the request @m. */
#define FAULTS_REFUSED(m) query_faults((m)->strict && !(m)->partial, true)

/* As request_end(), but a result with one of @faults is an error. */
void request_end_query(struct request *req, uint8_t faults, int status, const char *text);

/**
 * struct select_args - a select query of a client
 * @text: the query
 * @where_at: characters before the text of "where", if that came separately
 * @owner: the user of the job, if the request names one
 * @reader: who must be a reader of "nodes", as in struct directory_op; NULL for the client
 * @one_machine: a release that names its machine
 * @refused: from FAULTS_REFUSED()
 */
struct select_args {
	struct bytes text;
	uint32_t where_at;
	struct bytes owner;
	const struct bytes *reader;
	bool one_machine;
	uint8_t refused;
};

void request_select(struct requests *all, struct control_client *client, uint32_t seq,
		    const struct select_args *args);
/* Copy lines that begin with "column N", counting columns after @where_at from there. */
void request_where_columns(const char *lines, uint32_t where_at, char *out, size_t size);
void request_say_claim(struct request *req, const struct found *f,
		       const struct wire_select_reservation *claim);
void handle_claim_renew(struct requests *all, struct control_client *client,
			const struct wire_sctl_claim_renew *m);
void handle_claim_release(struct requests *all, struct control_client *client,
			  const struct wire_sctl_claim_release *m);
void handle_claim_list(struct requests *all, struct control_client *client,
		       const struct wire_sctl_claim_list *m);
/* The text of a read or fetch that has succeeded, if reader_unheld() applies. */
#define REQUEST_UNHELD \
	"this reader can lose messages, because its owner has neither 'publish' on the topic nor 'write' on group/TOPIC; grant one of them, or choose 'lossy' with 'xosctl topic create'"
/* The client as a consumer in the groups of a topic. */
struct pubsub_user request_consumer(const struct request *req, struct bytes topic);
void handle_group_fetch(struct requests *all, struct control_client *client,
			const struct wire_sctl_group_fetch *m);
void handle_group_ack(struct requests *all, struct control_client *client,
		      const struct wire_sctl_group_ack *m);
void handle_group_create(struct requests *all, struct control_client *client,
			 const struct wire_sctl_group_create *m);
void handle_subscriber_create(struct requests *all, struct control_client *client,
			      const struct wire_sctl_subscriber_create *m);
void handle_subscriber_list(struct requests *all, struct control_client *client,
			    const struct wire_sctl_subscriber_list *m);
void handle_subscriber_delete(struct requests *all, struct control_client *client,
			      const struct wire_sctl_subscriber_delete *m);
void handle_group_list(struct requests *all, struct control_client *client,
		       const struct wire_sctl_group_list *m);
void handle_group_delete(struct requests *all, struct control_client *client,
			 const struct wire_sctl_group_delete *m);
void handle_attr_set(struct requests *all, struct control_client *client,
		     const struct wire_ctl_attr_set *m);
void handle_settings_show(struct requests *all, struct control_client *client, struct bytes msg);
void handle_log_set(struct requests *all, struct control_client *client,
		    const struct wire_ctl_log_set *m);
void handle_log_show(struct requests *all, struct control_client *client,
		     const struct wire_ctl_log_show *m);
void handle_txn(struct requests *all, struct control_client *client, struct bytes msg);
void handle_txn_outcome(struct requests *all, struct control_client *client, struct bytes msg);
void handle_acl_show(struct requests *all, struct control_client *client,
		     const struct wire_ctl_acl_show *m);
void handle_may(struct requests *all, struct control_client *client, struct bytes msg);
void handle_topic_list(struct requests *all, struct control_client *client, struct bytes msg);
void handle_topic_publish(struct requests *all, struct control_client *client, struct bytes msg);
void handle_topic_read(struct requests *all, struct control_client *client, struct bytes msg);
void handle_topic_delete(struct requests *all, struct control_client *client, struct bytes msg);
void handle_dir_provide(struct requests *all, struct control_client *client, struct bytes msg);
void handle_dir_withdraw(struct requests *all, struct control_client *client, struct bytes msg);
void handle_dir_update(struct requests *all, struct control_client *client, struct bytes msg);
void handle_dir_watch(struct requests *all, struct control_client *client, struct bytes msg);
void handle_dir_unwatch(struct requests *all, struct control_client *client,
			const struct wire_dctl_unwatch *m);
void handle_dir_query(struct requests *all, struct control_client *client, struct bytes msg);
void handle_dir_select(struct requests *all, struct control_client *client, struct bytes msg);
void handle_dir_spaces_show(struct requests *all, struct control_client *client,
			    const struct wire_dctl_spaces_show *m);
void handle_dir_spaces_set(struct requests *all, struct control_client *client, struct bytes msg);
void handle_grid_query(struct requests *all, struct control_client *client, struct bytes msg);
void handle_operation_submit(struct requests *all, struct control_client *client, struct bytes msg);
void handle_operation_show(struct requests *all, struct control_client *client,
			   const struct wire_operation_show *m);
void handle_operation_cancel(struct requests *all, struct control_client *client,
			     const struct wire_operation_cancel *m);

void handle_desired_read(struct requests *all, struct control_client *client, struct bytes msg);
void handle_desired_follow(struct requests *all, struct control_client *client,
			   const struct wire_desired_follow *m);
void handle_desired_update(struct requests *all, struct control_client *client, struct bytes msg);
void handle_desired_select(struct requests *all, struct control_client *client,
			   const struct wire_desired_select *m);
void handle_counters(struct requests *all, struct control_client *client,
		     const struct wire_ctl_counters *m);

#endif
