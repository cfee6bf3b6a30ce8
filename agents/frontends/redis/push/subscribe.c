// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * SUBSCRIBE and its variants. A subscription is confirmed when the grid knows of it, and later
 * commands wait for that. A pipeline of them is registered together, ahead of its turn.
 */
#include <frontends/redis/push/push.h>

#include <common/base/glob.h>
#include <frontends/redis/sched/admission.h>
#include <kv/acl/topic.h>
#include <pubsub/alias.h>

/**
 * struct redis_sub - a channel or pattern of a client
 * @node: in the client's list
 * @index: in struct redis.subs
 * @client: the client
 * @kind: what it is
 * @status: -EINPROGRESS until the grid has replied
 * @told: it has been confirmed to the client
 * @events: it receives Sentinel events
 * @local: it does not follow the topic, which is reserved, or for which the user has no permission
 * @size: its memory
 * @name: the channel or pattern
 * @sub: the subscription
 * @mem: @name, and then the topic if that differs
 */
struct redis_sub {
	struct cds_list_head node;
	struct index_node index;
	struct redis_client *client;
	enum sub_kind kind;
	int status;
	bool told;
	bool events;
	bool local;
	size_t size;
	struct bytes name;
	struct pubsub_sub sub;
	uint8_t mem[];
};

static const struct {
	enum call_result (*exec)(struct call *c);
	const char *subscribe;
	const char *unsubscribe;
	const char *message;
} kinds[SUB_KINDS] = {
	[SUB_CHANNEL] = { cmd_subscribe, "subscribe", "unsubscribe", "message" },
	[SUB_PATTERN] = { cmd_psubscribe, "psubscribe", "punsubscribe", "pmessage" },
	[SUB_SHARD] = { cmd_ssubscribe, "ssubscribe", "sunsubscribe", "smessage" },
};

/* Return: SUB_KINDS if the command does not subscribe. */
static enum sub_kind kind_of(const struct cmd *cmd)
{
	enum sub_kind kind = 0;

	while (kind < SUB_KINDS && (!cmd->def || cmd->def->exec != kinds[kind].exec))
		kind++;
	return kind;
}

struct resp_reply *push_begin(struct redis_client *c, size_t n, const char *kind)
{
	struct resp_reply *push = &c->r->push;

	push->proto = c->proto;
	push->len = 0;
	push->full = false;
	resp_push(push, n);
	resp_text(push, kind);
	return push;
}

void push_send(struct redis_client *c)
{
	const struct resp_reply *push = &c->r->push;

	if (push->full) {
		c->r->counters.messages_lost++;
		client_abort(c);
	}
	if (c->killed)
		return;
	quota_spend(&c->r->users, c->user, 0, push->len);
	c->owner.output(c->owner.ctx, bytes_of(push->data, push->len));
}

static void push_change(struct redis_client *c, enum sub_kind kind, bool on,
			const struct bytes *name)
{
	struct resp_reply *push =
		push_begin(c, 3, on ? kinds[kind].subscribe : kinds[kind].unsubscribe);

	if (name)
		resp_bulk(push, *name);
	else
		resp_null(push);
	resp_int(push, kind == SUB_SHARD ? c->subs_told[SUB_SHARD] :
					   c->subs_told[SUB_CHANNEL] + c->subs_told[SUB_PATTERN]);
	push_send(c);
}

static void message(struct pubsub_sub *sub, const struct pubsub_message *m)
{
	struct redis_sub *s = sub->ctx;
	struct resp_reply *push;

	/* It was published before the confirmation. */
	if (!s->told)
		return;
	/* The permitted prefix of a pattern may cover a dead-letter topic without its origin. */
	if (sub->pattern && acl_topic(m->topic).len < m->topic.len &&
	    !client_may(s->client, ACL_SUBSCRIBE, m->topic))
		return;
	push = push_begin(s->client, sub->pattern ? 4 : 3, kinds[s->kind].message);
	resp_bulk(push, s->name);
	if (sub->pattern)
		resp_bulk(push, m->topic);
	resp_bulk(push, m->data);
	s->client->r->counters.messages++;
	push_send(s->client);
}

void client_event(struct redis_client *c, const char *channel, const char *text)
{
	const struct pubsub_message m = { .topic = bytes_str(channel), .data = bytes_str(text) };
	struct redis_sub *s;

	cds_list_for_each_entry(s, &c->subs, node) {
		if (s->events &&
		    (s->sub.pattern ? resp_glob(s->name, m.topic) : bytes_eq(s->name, m.topic)))
			message(&s->sub, &m);
	}
}

static bool may_subscribe(const struct redis_client *c, struct bytes name, bool pattern)
{
	return client_may(c, ACL_SUBSCRIBE, pattern ? glob_start(name) : name);
}

static bool is_event(struct bytes name, enum sub_kind kind)
{
	return kind != SUB_SHARD && sentinel_is_event(name, kind == SUB_PATTERN);
}

/* No publisher may redirect Sentinel clients. An event's name without a sign may be an application's. */
static bool has_sign(struct bytes name)
{
	return name.data[0] == '+' || name.data[0] == '-' ||
	       bytes_has_prefix(name, bytes_str("[-+]"));
}

/* Every user may receive what the node itself sends on these channels. */
static bool is_open(struct bytes name, enum sub_kind kind)
{
	return is_event(name, kind) ||
	       (kind == SUB_CHANNEL && bytes_eq(name, bytes_str(INVALIDATE_CHANNEL)));
}

/* The protocol has no other way to report a gap, or a message that is out of order. */
static void lost(struct pubsub_sub *sub)
{
	struct redis_sub *s = sub->ctx;
	struct redis_client *c = s->client;

	if (!s->told || c->killed)
		return;
	ratelimit_refused(
		&c->r->denials, c->r->config.env, c->addr,
		"a subscriber has missed messages, which are no longer retained or would be out of order");
	client_abort(c);
}

static struct redis_sub *sub_find(struct redis_client *c, struct bytes name, enum sub_kind kind)
{
	uint64_t hash = cmd_hash(c->r, name) + c->id;
	struct index_node *node = NULL;

	while ((node = index_find(&c->r->subs, hash, node))) {
		struct redis_sub *s = caa_container_of(node, struct redis_sub, index);

		if (s->client == c && s->kind == kind && bytes_eq(s->name, name))
			return s;
	}
	return NULL;
}

static void sub_end(struct redis_sub *s, bool notify)
{
	struct redis_client *c = s->client;

	if (!s->local)
		pubsub_leave(c->r->config.pubsub, &s->sub);
	if (s->events)
		sentinel_unsubscribe(c->r);
	cds_list_del(&s->node);
	index_del(&c->r->subs, &s->index);
	c->subs_n--;
	c->subs_told[s->kind] -= s->told;
	c->registered -= s->size;
	if (notify)
		push_change(c, s->kind, false, &s->name);
	free(s);
}

/* Confirm in the order of the arguments. Return: false if one is still in progress. */
static bool subs_confirm(struct redis_client *c, struct cmd *cmd)
{
	for (; c->subs_confirmed < cmd->argc; c->subs_confirmed++) {
		struct redis_sub *s = sub_find(c, cmd->argv[c->subs_confirmed], kind_of(cmd));

		if (!s)
			continue;
		if (s->status == -EINPROGRESS)
			return false;
		if (s->status) {
			work_error(&cmd->reply, s->status);
			sub_end(s, false);
			continue;
		}
		c->subs_told[s->kind] += !s->told;
		s->told = true;
		push_change(c, s->kind, true, &s->name);
	}
	return true;
}

static void ready(struct pubsub_sub *sub, int status)
{
	struct redis_sub *s = sub->ctx;
	struct redis_client *c = s->client;
	struct cmd *cmd = c->subscribing;

	s->status = status;
	if (!cmd || !subs_confirm(c, cmd))
		return;
	c->subscribing = NULL;
	client_cmd_ready(cmd);
}

/* Return: 0, also if the client has it already; -EMSGSIZE; -ENOBUFS. */
static int sub_add(struct redis_client *c, struct bytes name, enum sub_kind kind)
{
	uint8_t mem[PUBSUB_TOPIC_MAX];
	struct bytes topic = name;
	struct redis_sub *s;
	size_t len;
	int err;

	if (name.len > PUBSUB_CHANNEL_MAX)
		return -EMSGSIZE;
	if (sub_find(c, name, kind))
		return 0;
	if (kind != SUB_PATTERN)
		topic = pubsub_topic_for(name, kind == SUB_SHARD, mem);
	len = name.len + (topic.data == mem ? topic.len : 0);
	s = malloc(sizeof(*s) + len);
	if (!s)
		return -ENOBUFS;
	*s = (struct redis_sub){
		.client = c, .kind = kind, .status = -EINPROGRESS, .size = sizeof(*s) + len
	};
	s->name = bytes_of(memcpy(s->mem, name.data, name.len), name.len);
	topic.data = memcpy(s->mem + len - topic.len, topic.data, topic.len);
	s->sub = (struct pubsub_sub){ .ready = ready,
				      .message = message,
				      .lost = lost,
				      .ctx = s,
				      .order = &c->subs_order,
				      .topic = topic,
				      .label = pubsub_is_alias(topic) ? s->name : bytes_of(NULL, 0),
				      .pattern = kind == SUB_PATTERN,
				      .counted = true };
	s->events = is_event(name, kind);
	s->local = (s->events && has_sign(name)) ||
		   (is_open(name, kind) && !may_subscribe(c, name, s->sub.pattern));
	err = s->local ? 0 : pubsub_follow(c->r->config.pubsub, &s->sub);
	if (err) {
		free(s);
		return err;
	}
	if (s->local)
		s->status = 0;
	if (s->events)
		sentinel_subscribe(c->r);
	cds_list_add_tail(&s->node, &c->subs);
	index_add(&c->r->subs, &s->index, cmd_hash(c->r, name) + c->id);
	c->subs_n++;
	c->registered += s->size;
	if (!env_timer_armed(&c->r->subs_timer))
		env_timer_set(c->r->config.env, &c->r->subs_timer, SUBS_LOOK_NS);
	return 0;
}

/* Start the subscriptions of the commands that directly follow. Those report any error later. */
static void subs_prefetch(struct redis_client *c, const struct cmd *first)
{
	for (struct cds_list_head *at = first->node.next; at != &c->cmds; at = at->next) {
		struct cmd *cmd = cds_list_entry(at, struct cmd, node);

		if (cmd->prefetched)
			continue;
		if (kind_of(cmd) == SUB_KINDS || !cmd_topics_allowed(c, cmd))
			return;
		cmd->prefetched = true;
		for (uint32_t i = 1; i < cmd->argc; i++)
			sub_add(c, cmd->argv[i], kind_of(cmd));
	}
}

static enum call_result subscribe(struct call *c, enum sub_kind kind)
{
	struct redis_client *client = c->cmd->client;

	for (uint32_t i = 1; i < c->argc; i++) {
		int err = sub_add(client, c->argv[i], kind);

		if (err == -ENOBUFS)
			resp_error(c->reply, "TRYAGAIN this node has no memory for more "
					     "subscriptions; raise limits.large-mib");
		else if (err)
			work_error(c->reply, err);
	}
	client->subs_rules = 0;
	client->subs_confirmed = 1;
	if (subs_confirm(client, c->cmd))
		return CALL_DONE;
	client->subscribing = c->cmd;
	if (!cds_list_entry(client->cmds.prev, struct cmd, node)->prefetched)
		subs_prefetch(client, c->cmd);
	return CALL_WAIT;
}

enum call_result cmd_subscribe(struct call *c)
{
	return subscribe(c, SUB_CHANNEL);
}

enum call_result cmd_psubscribe(struct call *c)
{
	return subscribe(c, SUB_PATTERN);
}

enum call_result cmd_ssubscribe(struct call *c)
{
	return subscribe(c, SUB_SHARD);
}

static enum call_result unsubscribe(struct call *c, enum sub_kind kind)
{
	struct redis_client *client = c->cmd->client;
	struct redis_sub *s, *next;

	for (uint32_t i = 1; i < c->argc; i++) {
		s = sub_find(client, c->argv[i], kind);
		if (s)
			sub_end(s, false);
		push_change(client, kind, false, &c->argv[i]);
	}
	if (c->argc > 1)
		return CALL_DONE;
	if (!client->subs_told[kind])
		push_change(client, kind, false, NULL);
	cds_list_for_each_entry_safe(s, next, &client->subs, node) {
		if (s->kind == kind)
			sub_end(s, s->told);
	}
	return CALL_DONE;
}

enum call_result cmd_unsubscribe(struct call *c)
{
	return unsubscribe(c, SUB_CHANNEL);
}

enum call_result cmd_punsubscribe(struct call *c)
{
	return unsubscribe(c, SUB_PATTERN);
}

enum call_result cmd_sunsubscribe(struct call *c)
{
	return unsubscribe(c, SUB_SHARD);
}

void client_subs_drop(struct redis_client *c)
{
	struct redis_sub *s, *next;

	cds_list_for_each_entry_safe(s, next, &c->subs, node)
		sub_end(s, false);
	/* Nothing will end a command that waits for them. */
	if (c->subscribing)
		c->subscribing->state = CMD_READY;
	c->subscribing = NULL;
}

bool cmd_topics_allowed(const struct redis_client *c, const struct cmd *cmd)
{
	if (cmd->def->exec == cmd_publish)
		return client_may(c, ACL_PUBLISH, cmd->argv[1]);
	for (uint32_t i = 1; i < cmd->argc; i++) {
		if (!may_subscribe(c, cmd->argv[i], kind_of(cmd) == SUB_PATTERN) &&
		    !is_open(cmd->argv[i], kind_of(cmd)))
			return false;
	}
	return true;
}

/* The list is examined only if the rules or the user have changed, or it has unconfirmed entries. */
static void client_subs_check(struct redis_client *c)
{
	uint64_t rules = acl_version(c->r->config.acl) + c->admin +
			 cmd_hash(c->r, bytes_str(client_user(c)));
	uint32_t told =
		c->subs_told[SUB_CHANNEL] + c->subs_told[SUB_PATTERN] + c->subs_told[SUB_SHARD];
	struct redis_sub *s, *next;

	if (c->subs_rules == rules && told == c->subs_n)
		return;
	c->subs_rules = told == c->subs_n ? rules : 0;
	cds_list_for_each_entry_safe(s, next, &c->subs, node) {
		bool revoked = s->told && !s->local && !may_subscribe(c, s->name, s->sub.pattern);

		if (revoked && is_open(s->name, s->kind)) {
			pubsub_leave(c->r->config.pubsub, &s->sub);
			s->local = true;
		} else if (revoked) {
			client_denied(c, "subscribe");
			sub_end(s, true);
		} else if (!s->told && !c->cmds_n) {
			/* It was prefetched for a command that was then refused. */
			sub_end(s, false);
		}
	}
}

void subs_look(void *r)
{
	struct redis *all = r;
	bool known = acl_state(all->config.acl) == ACL_READY;
	struct redis_client *c;

	cds_list_for_each_entry(c, &all->clients, node) {
		if (known && c->subs_n)
			client_subs_check(c);
	}
	if (all->subs.n)
		env_timer_set(all->config.env, &all->subs_timer, SUBS_LOOK_NS);
}
