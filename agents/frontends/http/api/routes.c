// SPDX-License-Identifier: GPL-2.0-or-later
/* The operations of the API. The server and the OpenAPI description both come from this table. */
#include "api_priv.h"

#include <common/wire/generated/dctl.h>
#include <common/wire/generated/operation.h>
#include <common/wire/generated/sctl.h>

#define FIELDS(...) ((const struct api_field[]){ __VA_ARGS__, { .name = NULL } })
#define MUST(n, text)                                        \
	{                                                    \
		.name = (n), .doc = (text), .required = true \
	}
#define MAY(n, text)                       \
	{                                  \
		.name = (n), .doc = (text) \
	}
#define ALIAS(n, a, text)                               \
	{                                               \
		.name = (n), .doc = (text), .attr = (a) \
	}
#define LIST(m, array)                                  \
	{                                               \
		.msg = &wire_##m##_msg, .name = (array) \
	}
#define MERGE(m)                       \
	{                              \
		.msg = &wire_##m##_msg \
	}

#define KEY	  MUST("key", "The key.")
#define TOPIC	  MUST("topic", "The topic.")
#define GROUP	  MUST("group", "The consumer group.")
#define LOSSY	  MAY("lossy", "The topic does not keep messages for it.")
#define JOB	  MUST("job", "The job, as after 'claim TIME as'.")
#define JOB_OWNER MAY("owner", "For administrators: the user whose job it is.")
#define WAIT	  MAY("wait_ms", "How long to wait if there is no message; at most 30000.")
#define OLDEST	  MAY("oldest", "Start with the oldest message instead of the next one.")
#define SPACE	  MUST("space", "The namespace.")
#define RECORD	  MUST("key", "The key of the record.")
#define OWNED \
	MAY("owned", "The record belongs to the user instead of the node. Needs backend ring.")
#define IF_VERSION        \
	MAY("if_version", \
	    "Fail with EEXIST unless the record has this version; 0: unless nobody provides the key.")
#define OWNER	 MAY("owner", "For administrators: the record belongs to this user.")
#define PARTIAL	 MAY("partial", "Accept a partial result, which otherwise fails with EHOSTUNREACH.")
#define STRICT	 "{\"strict\": true}"
#define MACHINES LIST(ctl_select_item, "machines"), MERGE(ctl_select_summary)

static const struct api_field step_fields[] = {
	MUST("kind", "What the step does."),
	MAY("key", "The key; of a range, the first key."),
	MAY("value", "write, test-set: the new value. append, remove: the element."),
	MAY("expect", "test-set: the current value. Without it the key must not exist."),
	MAY("number", "add: the increment. ack: the number of the message."),
	MAY("to", "range: the first key after the range."),
	MAY("limit", "range: the most items to return."),
	MAY("counter", "expect: the version's counter, from keys/get, keys/range or a read step."),
	ALIAS("version", "counter", "expect: the same as 'counter'."),
	MAY("writer", "expect: the version's writer, from the same response."),
	ALIAS("topic", "key", "publish, ack: the topic."),
	ALIAS("message", "value", "publish: the message."),
	ALIAS("group", "value", "ack: the consumer group."),
	{ .name = NULL },
};

static const struct api_field file_fields[] = {
	MUST("name", "As the document names it."),
	MUST("content", "PEM."),
	{ .name = NULL },
};

#define OPERATION MUST("id", "The number of the operation.")
#define GRID_FILE                                                                   \
	MUST("document", "The grid file, as YAML or JSON text."),                   \
		MAY("prune", "Remove what it lacks, except for data."),             \
	{                                                                           \
		.name = "files", .doc = "The certificates and keys that it names.", \
		.members = file_fields                                              \
	}

/* The handler would take the agent's own user for the owner. */
static void name_owner(struct api_request *r)
{
	struct wire_dctl_update *m = r->m;

	if (m->owned && !m->owner.len) {
		m->owner = bytes_str(r->user);
		m->has_owner = true;
	}
}

const struct api_route api_routes[] = {
	{ .path = "keys/get",
	  .doc = "Read a key. Fails with ENOENT if it does not exist.",
	  .msg = &wire_ctl_key_get_msg,
	  .fields = FIELDS(KEY),
	  .items = { MERGE(ctl_key_item) } },
	{ .path = "keys/put",
	  .doc = "Write a key.",
	  .msg = &wire_ctl_key_put_msg,
	  .fields = FIELDS(KEY, MUST("value", "The value.")) },
	{ .path = "keys/delete",
	  .doc = "Delete a key.",
	  .msg = &wire_ctl_key_del_msg,
	  .fields = FIELDS(KEY) },
	{ .path = "keys/range",
	  .doc = "Read keys in order. If the response has 'resume', pass it as 'from' to continue.",
	  .msg = &wire_ctl_key_range_msg,
	  .fields = FIELDS(
		  MAY("from", "The first key."), MAY("to", "The first key after the range."),
		  MAY("limit", "The most items to return; 0 for all."),
		  MAY("types",
		      "List Redis collections, with their 'type' and an empty value. If false, they are omitted.")),
	  .defaults = "{\"limit\": 1000, \"types\": true}",
	  .items = { LIST(ctl_key_item, "items"),
		     { .msg = &wire_ctl_key_resume_msg, .optional = true } } },
	{ .path = "txn/run",
	  .doc = "Run steps on keys and topics as one transaction.",
	  .msg = &wire_ctl_txn_msg,
	  .fields = FIELDS(
		  { .name = "steps",
		    .doc = "The steps, in order.",
		    .required = true,
		    .members = step_fields },
		  MAY("id",
		      "Idempotency id, or the header Idempotency-Key: a repetition does nothing and returns 'repeated'. Other steps fail with ENOTUNIQ."),
		  MAY("timeout_ms", "Time limit."),
		  MAY("strict",
		      "A step that fails aborts the transaction. If false, it is skipped.")),
	  .defaults = STRICT,
	  .items = { LIST(ctl_txn_result, "results"), LIST(ctl_txn_item, "items"),
		     MERGE(ctl_txn_end) } },
	{ .path = "txn/outcome",
	  .doc = "Succeeds if the transaction was committed. ENOENT aborts the id: it was not committed in the period that 'detail' names, and anything earlier is unknown.",
	  .msg = &wire_ctl_txn_outcome_msg,
	  .fields = FIELDS(MUST("id", "Its idempotency id.")) },
	{ .path = "select",
	  .doc = "Find machines, and claim them if the query has 'claim'. Fails with ENOENT if there are fewer than 'min'.",
	  .msg = &wire_ctl_select_msg,
	  .fields = FIELDS(MUST("query", "A query; after 'where' it also sees dynamic attributes."),
			   PARTIAL),
	  .defaults = STRICT,
	  .items = { MACHINES, LIST(ctl_select_clause, "conditions"),
		     LIST(sctl_claim, "claims") } },
	{ .path = "select/from",
	  .doc = "Find machines by their attributes and their records in a namespace.",
	  .msg = &wire_dctl_select_msg,
	  .fields = FIELDS(MAY("query", "An expression over static attributes."), SPACE,
			   MUST("where", "An expression and clauses over the records."), PARTIAL),
	  .defaults = STRICT,
	  .items = { MACHINES, LIST(ctl_select_clause, "conditions") } },
	{ .path = "claims/list",
	  .doc = "List claims.",
	  .msg = &wire_sctl_claim_list_msg,
	  .fields = FIELDS(MAY("job", "Only the claims of this job."), PARTIAL),
	  .defaults = STRICT,
	  .items = { LIST(sctl_claim, "claims"), MERGE(ctl_select_summary) } },
	{ .path = "claims/renew",
	  .doc = "Extend the claims of a job. It never takes another machine.",
	  .msg = &wire_sctl_claim_renew_msg,
	  .fields = FIELDS(JOB, MUST("ttl_ms", "The new lifetime, from 1 second to 1 day."),
			   MAY("min", "Fail with ENOENT if the job holds fewer machines."),
			   JOB_OWNER),
	  .defaults = "{\"min\": 1}",
	  .items = { MACHINES } },
	{ .path = "claims/release",
	  .doc = "End the claims of a job. Fails with ENOENT if it has none.",
	  .msg = &wire_sctl_claim_release_msg,
	  .fields = FIELDS(JOB, MAY("machine", "Only on this machine."), JOB_OWNER),
	  .items = { MACHINES } },
	{ .path = "directory/provide",
	  .doc = "Create a record, or replace all of its attributes.",
	  .msg = &wire_dctl_update_msg,
	  .fields = FIELDS(SPACE, RECORD,
			   MAY("attrs", "Its attributes. Numbers and booleans are accepted too."),
			   MAY("ttl_ms", "Its lifetime; the default is that of the namespace."),
			   MAY("permanent", "It does not expire. Needs backend ring."), OWNED,
			   OWNER, IF_VERSION),
	  .prepare = name_owner,
	  .items = { MERGE(dctl_provided) } },
	{ .path = "directory/withdraw",
	  .doc = "Delete a record. Fails with ESRCH if this node or owner has no such record.",
	  .msg = &wire_dctl_update_msg,
	  .fields = FIELDS(SPACE, RECORD, OWNED, OWNER, IF_VERSION),
	  .defaults = "{\"withdraw\": true}",
	  .prepare = name_owner },
	{ .path = "directory/query",
	  .doc = "Find records. If the response has a cursor, more of them match.",
	  .msg = &wire_dctl_query_msg,
	  .fields = FIELDS(SPACE, MAY("key", "Only records with this key."),
			   MAY("query", "An expression and clauses."),
			   MAY("after", "The cursor of the previous response."), PARTIAL),
	  .defaults = STRICT,
	  .items = { LIST(dctl_item, "records"), MERGE(dctl_summary) } },
	{ .path = "directory/watch",
	  .doc = "Stream the matching records, a 'progress' line with 'synced', and then every change.",
	  .msg = &wire_dctl_watch_msg,
	  .fields = FIELDS(SPACE, MAY("query", "An expression."),
			   MAY("after", "Resume after this position. Needs backend ring.")),
	  .items = { LIST(dctl_item, "record"), LIST(dctl_progress, "progress") },
	  .stream = API_STREAM },
	{ .path = "directory/namespaces",
	  .doc = "Read the definitions of the namespaces, one per line.",
	  .msg = &wire_dctl_spaces_show_msg,
	  .fields = (const struct api_field[]){ { .name = NULL } },
	  .items = { MERGE(dctl_spaces) } },
	{ .path = "topics/list",
	  .doc = "List topics.",
	  .msg = &wire_ctl_topic_list_msg,
	  .fields = FIELDS(MAY("topic", "Only this topic.")),
	  .items = { LIST(ctl_topic_item, "topics") } },
	{ .path = "topics/publish",
	  .doc = "Publish a message. To publish exactly once, use txn/run with an id.",
	  .msg = &wire_ctl_topic_publish_msg,
	  .fields = FIELDS(TOPIC, MUST("message", "The message.")),
	  .items = { MERGE(ctl_topic_published) } },
	{ .path = "topics/read",
	  .doc = "Read some of the next messages; an empty list means that there are none. 'lost' is true if retention has removed some.",
	  .msg = &wire_ctl_topic_read_msg,
	  .fields = FIELDS(TOPIC, MAY("name", "A subscriber whose position the grid stores."),
			   MAY("confirm",
			       "'next' of the previous response: earlier messages are done."),
			   OLDEST, WAIT),
	  .items = { LIST(ctl_topic_message, "messages"), MERGE(ctl_topic_next) } },
	{ .path = "topics/subscribe",
	  .doc = "Stream messages. A 'position' line follows each batch and every 15 idle seconds; its 'lost' is true if retention has removed messages.",
	  .msg = &wire_ctl_topic_read_msg,
	  .fields = FIELDS(TOPIC,
			   ALIAS("from", "confirm", "The number of the first message, to resume."),
			   OLDEST),
	  .items = { LIST(ctl_topic_message, "message"), LIST(ctl_topic_next, "position") },
	  .stream = API_FOLLOW },
	{ .path = "topics/delete",
	  .doc = "Remove all messages of a topic, and the topic if it has no subscribers.",
	  .msg = &wire_ctl_topic_delete_msg,
	  .fields = FIELDS(TOPIC) },
	{ .path = "subscribers/create",
	  .doc = "Create a named subscriber before its first read, or set its option.",
	  .msg = &wire_sctl_subscriber_create_msg,
	  .fields = FIELDS(TOPIC, MUST("name", "The subscriber."), OLDEST, LOSSY) },
	{ .path = "subscribers/list",
	  .doc = "List the named subscribers of a topic.",
	  .msg = &wire_sctl_subscriber_list_msg,
	  .fields = FIELDS(TOPIC),
	  .items = { LIST(sctl_subscriber, "subscribers") } },
	{ .path = "subscribers/delete",
	  .doc = "Remove a named subscriber.",
	  .msg = &wire_sctl_subscriber_delete_msg,
	  .fields = FIELDS(TOPIC, MUST("name", "The subscriber.")) },
	{ .path = "groups/create",
	  .doc = "Create a consumer group before its first fetch, or set its options. 'lost' is true if the topic has already removed messages.",
	  .msg = &wire_sctl_group_create_msg,
	  .fields = FIELDS(
		  TOPIC, GROUP, LOSSY,
		  MAY("latest", "A new group starts with the next message instead of the oldest."),
		  MAY("attempts",
		      "Failed deliveries after which a message goes to the topic TOPIC@dead:GROUP; 16 at first, 0 for never.")),
	  .items = { MERGE(sctl_group_fetched) } },
	{ .path = "groups/fetch",
	  .doc = "Take messages for a consumer group, which is created if necessary. 'lost' is true if retention has removed unacknowledged messages, and 'lossy' if it may because the group's owner lacks a permission.",
	  .msg = &wire_sctl_group_fetch_msg,
	  .fields = FIELDS(
		  TOPIC, GROUP, MAY("count", "The most messages to take, up to 256."), WAIT,
		  MAY("ack_ms", "Time until an unacknowledged message is redelivered."),
		  MAY("latest", "A new group starts with the next message instead of the oldest.")),
	  .defaults = "{\"count\": 1, \"ack_ms\": 30000}",
	  .items = { LIST(sctl_group_message, "messages"), MERGE(sctl_group_fetched) } },
	{ .path = "groups/ack",
	  .doc = "Acknowledge messages. Fails with EALREADY, and changes nothing, if one is not pending.",
	  .msg = &wire_sctl_group_ack_msg,
	  .fields = FIELDS(
		  TOPIC, GROUP, MUST("numbers", "The messages."),
		  MAY("retry_ms",
		      "Do not acknowledge them: redeliver them after this time. With 0, the delivery counts as failed."),
		  MAY("deliveries",
		      "With retry_ms: 'deliveries' of each message, as it was fetched; default 1. Fails with EALREADY if one has been delivered again.")) },
	{ .path = "groups/list",
	  .doc = "List the consumer groups of a topic.",
	  .msg = &wire_sctl_group_list_msg,
	  .fields = FIELDS(TOPIC),
	  .items = { LIST(sctl_group, "groups") } },
	{ .path = "groups/delete",
	  .doc = "Remove a consumer group.",
	  .msg = &wire_sctl_group_delete_msg,
	  .fields = FIELDS(TOPIC, GROUP) },
	{ .path = "grid/export",
	  .doc = "Read the grid's configuration as a grid file. For administrators.",
	  .msg = &wire_grid_export_msg,
	  .fields = FIELDS(MAY("version", "An earlier version, from grid/history.")),
	  .items = { MERGE(grid_document) } },
	{ .path = "grid/diff",
	  .doc = "Check a grid file, and list what grid/apply would change. For administrators.",
	  .msg = &wire_grid_diff_msg,
	  .fields = FIELDS(GRID_FILE),
	  .items = { MERGE(grid_plan) } },
	{ .path = "grid/apply",
	  .doc = "Start an operation that applies a grid file; operations/get has its result. For the administrators in the setting http.apply.",
	  .msg = &wire_operation_submit_msg,
	  .fields = FIELDS(
		  GRID_FILE,
		  MAY("plan",
		      "From grid/diff. If the changes would be others, the operation ends as 'outdated'."),
		  MAY("nowait", "The operation does not wait until the vips serve.")),
	  .items = { MERGE(operation_item) },
	  .applies = true },
	{ .path = "grid/history",
	  .doc = "List the changes of the grid's configuration, the oldest first. For administrators.",
	  .msg = &wire_grid_history_msg,
	  .fields = FIELDS(MAY("last", "Only this many of the latest versions.")),
	  .defaults = "{\"last\": 100}",
	  .items = { LIST(grid_version, "versions") } },
	{ .path = "operations/list",
	  .doc = "List the latest operations, the oldest first. For administrators.",
	  .msg = &wire_operation_show_msg,
	  .fields = (const struct api_field[]){ { .name = NULL } },
	  .items = { LIST(operation_item, "operations") } },
	{ .path = "operations/get",
	  .doc = "Read one operation. It has 'ended' once its state is final. For administrators.",
	  .msg = &wire_operation_show_msg,
	  .fields =
		  FIELDS(OPERATION, MAY("wait_ms", "How long to wait for its end; at most 30000.")),
	  .items = { MERGE(operation_item) } },
	{ .path = "operations/cancel",
	  .doc = "Begin no further step of an operation. Fails with EALREADY if it has ended. For the administrators in the setting http.apply.",
	  .msg = &wire_operation_cancel_msg,
	  .fields = FIELDS(OPERATION),
	  .items = { MERGE(operation_item) },
	  .applies = true },
	{ .path = NULL },
};
