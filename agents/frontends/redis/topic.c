// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Channels: SUBSCRIBE and its kin. A channel is a topic of the grid
 * (pubsub/pubsub.h), so what is published at one node comes to subscribers at all.
 *
 * That a subscription has begun is said when it has, and messages follow as
 * they come, both between replies. Commands behind SUBSCRIBE wait for it.
 */
#include <frontends/redis/redis_priv.h>

#include <stdio.h>
#include <stdlib.h>

#include <pubsub/staged.h>

/**
 * struct redis_sub - a channel or pattern of a client
 * @node: in the client's
 * @client: whose
 * @kind: what it is
 * @told: the client knows that it has begun
 * @begun: it has, but its confirmation may wait for those of earlier arguments
 * @sub: the subscription
 * @name: bytes of the channel
 */
struct redis_sub {
	struct cds_list_head node;
	struct redis_client *client;
	enum sub_kind kind;
	bool told;
	bool begun;
	struct pubsub_sub sub;
	uint8_t name[];
};

/**
 * struct redis_post - a PUBLISH that is under way
 * @node: in struct redis.posts
 * @cmd: the command, whose memory the message lies in
 * @post: message
 * @topic: room for its topic
 */
struct redis_post {
	struct cds_list_head node;
	struct cmd *cmd;
	struct pubsub_post post;
	uint8_t topic[PUBSUB_TOPIC_MAX];
};

static const struct {
	const char *subscribe;
	const char *unsubscribe;
	const char *message;
} words[SUB_KINDS] = {
	[SUB_CHANNEL] = { "subscribe", "unsubscribe", "message" },
	[SUB_PATTERN] = { "psubscribe", "punsubscribe", "pmessage" },
	[SUB_SHARD] = { "ssubscribe", "sunsubscribe", "smessage" },
};

int channel_topic(enum sub_kind kind, struct bytes name, uint8_t room[static PUBSUB_TOPIC_MAX],
		  struct bytes *topic)
{
	size_t head = kind == SUB_SHARD ? PUBSUB_EXACT_LEN : 0;

	*topic = name;
	if (!name.len)
		return -EINVAL;
	if (head + name.len > PUBSUB_TOPIC_MAX)
		return -EMSGSIZE;
	if (!head)
		return pubsub_is_exact(name) ? -EPERM : 0;
	memcpy(room, PUBSUB_EXACT, head);
	memcpy(room + head, name.data, name.len);
	*topic = bytes_of(room, head + name.len);
	return 0;
}

enum sub_kind topic_channel(struct bytes topic, struct bytes *name)
{
	size_t head = pubsub_is_exact(topic) ? PUBSUB_EXACT_LEN : 0;

	*name = bytes_of(topic.data + head, topic.len - head);
	return head ? SUB_SHARD : SUB_CHANNEL;
}

static struct bytes sub_name(const struct redis_sub *s)
{
	struct bytes name;

	topic_channel(s->sub.topic, &name);
	return name;
}

/* --- what a client is told ------------------------------------------------------------- */

/* Between replies: a push in version 3 of the protocol, an array before. */
static void say(struct redis_client *c, const struct resp_reply *reply)
{
	if (reply->full) {
		c->r->counters.messages_lost++;
		return;
	}
	quota_spend(&c->r->users, c->user, 0, reply->len);
	c->owner.output(c->owner.ctx, bytes_of(reply->data, reply->len));
}

static struct resp_reply *room_for(struct redis_client *c)
{
	struct resp_reply *reply = &c->r->push;

	reply->proto = c->proto;
	reply->len = 0;
	reply->full = false;
	return reply;
}

/* (p)subscribe or (p)unsubscribe, the channel, and how many the client has now. */
static void say_change(struct redis_client *c, enum sub_kind kind, bool on,
		       const struct bytes *name)
{
	struct resp_reply *reply = room_for(c);

	resp_push(reply, 3);
	resp_text(reply, on ? words[kind].subscribe : words[kind].unsubscribe);
	if (name)
		resp_bulk(reply, *name);
	else
		resp_null(reply);
	resp_int(reply, kind == SUB_SHARD ? c->subs_told[SUB_SHARD] :
					    c->subs_told[SUB_CHANNEL] + c->subs_told[SUB_PATTERN]);
	say(c, reply);
}

static void message(struct pubsub_sub *sub, const struct pubsub_message *m)
{
	struct redis_sub *s = sub->ctx;
	struct resp_reply *reply = room_for(s->client);

	/* It was published before the confirmation. */
	if (!s->told)
		return;
	resp_push(reply, sub->pattern ? 4 : 3);
	resp_text(reply, words[s->kind].message);
	if (sub->pattern)
		resp_bulk(reply, sub->topic);
	resp_bulk(reply, sub->pattern ? m->topic : sub_name(s));
	resp_bulk(reply, m->data);
	s->client->r->counters.messages++;
	say(s->client, reply);
}

/* --- subscriptions ------------------------------------------------------------------------ */

static void sub_free(struct redis_sub *s)
{
	pubsub_leave(s->client->r->config.pubsub, &s->sub);
	cds_list_del(&s->node);
	s->client->subs_n--;
	s->client->subs_told[s->kind] -= s->told;
	free(s);
}

/* The name is needed to say so, which counts without it. */
static void sub_end(struct redis_sub *s)
{
	struct bytes name = sub_name(s);

	s->client->subs_told[s->kind] -= s->told;
	s->told = false;
	say_change(s->client, s->kind, false, &name);
	sub_free(s);
}

static void subs_confirm(struct redis_client *c, const struct cmd *cmd, enum sub_kind kind);

static enum sub_kind kind_of(const struct cmd *cmd)
{
	if (cmd->def->exec == cmd_psubscribe)
		return SUB_PATTERN;
	return cmd->def->exec == cmd_ssubscribe || !strcmp(cmd->def->name, "spublish") ?
		       SUB_SHARD :
		       SUB_CHANNEL;
}

static void ready(struct pubsub_sub *sub, int status)
{
	struct redis_sub *s = sub->ctx;
	struct redis_client *c = s->client;
	struct cmd *cmd = c->subscribing;

	if (status) {
		sub_free(s);
		work_error(&cmd->reply, status);
	} else {
		s->begun = true;
	}
	subs_confirm(c, cmd, kind_of(cmd));
	if (--c->subs_wait)
		return;
	c->subscribing = NULL;
	client_cmd_ready(cmd);
}

static struct redis_sub *sub_find(struct redis_client *c, struct bytes name, enum sub_kind kind)
{
	struct redis_sub *s;

	cds_list_for_each_entry(s, &c->subs, node) {
		if (s->kind == kind && bytes_eq(sub_name(s), name))
			return s;
	}
	return NULL;
}

/* Returns 0 when it will be told of; otherwise why not. */
static int sub_new(struct redis_client *c, struct bytes name, enum sub_kind kind)
{
	uint8_t room[PUBSUB_TOPIC_MAX];
	struct redis_sub *s;
	struct bytes topic;
	int err = channel_topic(kind, name, room, &topic);

	if (err)
		return err;
	s = c->subs_n < SUBS_MAX ? calloc(1, sizeof(*s) + topic.len) : NULL;
	if (!s)
		return -ENOBUFS;
	s->client = c;
	s->kind = kind;
	memcpy(s->name, topic.data, topic.len);
	s->sub = (struct pubsub_sub){ .ready = ready,
				      .message = message,
				      .ctx = s,
				      .topic = bytes_of(s->name, topic.len),
				      .pattern = kind == SUB_PATTERN,
				      .counted = true };
	err = pubsub_follow(c->r->config.pubsub, &s->sub);
	if (err) {
		free(s);
		return err;
	}
	cds_list_add_tail(&s->node, &c->subs);
	c->subs_n++;
	if (!env_timer_armed(&c->r->subs_timer))
		env_timer_set(c->r->config.env, &c->r->subs_timer, SUBS_LOOK_NS);
	return 0;
}

/* Confirm subscriptions in the order of the command's arguments, as far as they have begun. */
static void subs_confirm(struct redis_client *c, const struct cmd *cmd, enum sub_kind kind)
{
	for (; c->subs_confirmed < cmd->argc; c->subs_confirmed++) {
		const struct bytes *name = &cmd->argv[c->subs_confirmed];
		struct redis_sub *s = sub_find(c, *name, kind);

		if (s && !s->begun)
			return;
		if (!s)
			continue;
		c->subs_told[kind] += !s->told;
		s->told = true;
		say_change(c, kind, true, name);
	}
}

static enum call_result subscribe(struct call *c, enum sub_kind kind)
{
	struct redis_client *client = c->cmd->client;

	client->subs_wait = 0;
	client->subs_confirmed = 1;
	for (uint32_t i = 1; i < c->argc; i++) {
		int err;

		if (sub_find(client, c->argv[i], kind))
			continue;
		err = sub_new(client, c->argv[i], kind);
		if (err == -ENOBUFS)
			resp_error(
				c->reply,
				client->subs_n == SUBS_MAX ?
					"TRYAGAIN a client can have at most 4096 subscriptions" :
					"TRYAGAIN this node follows too many channels; raise limits.operations");
		else if (err)
			work_error(c->reply, err);
		else
			client->subs_wait++;
	}
	subs_confirm(client, c->cmd, kind);
	client->subscribing = client->subs_wait ? c->cmd : NULL;
	return client->subs_wait ? CALL_WAIT : CALL_DONE;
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
	uint32_t had = client->subs_n;

	for (uint32_t i = 1; i < c->argc; i++) {
		s = sub_find(client, c->argv[i], kind);
		if (s)
			sub_free(s);
		say_change(client, kind, false, &c->argv[i]);
	}
	if (c->argc > 1)
		return CALL_DONE;
	cds_list_for_each_entry_safe(s, next, &client->subs, node) {
		if (s->kind == kind)
			sub_end(s);
	}
	if (had == client->subs_n)
		say_change(client, kind, false, NULL);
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
		sub_free(s);
	/* Nothing will end a command that waits for them. */
	if (c->subscribing)
		c->subscribing->state = CMD_READY;
	c->subscribing = NULL;
}

struct bytes glob_start(struct bytes pattern)
{
	size_t len = 0;

	while (len < pattern.len && !memchr("*?[\\", pattern.data[len], 4))
		len++;
	return bytes_of(pattern.data, len);
}

static bool may_subscribe(const struct redis_client *c, struct bytes name, bool pattern)
{
	return client_may(c, ACL_SUBSCRIBE, pattern ? glob_start(name) : name);
}

bool cmd_topics_allowed(const struct redis_client *c, const struct cmd *cmd)
{
	bool pattern = cmd->def->exec == cmd_psubscribe;

	if (cmd->def->exec == cmd_publish)
		return client_may(c, ACL_PUBLISH, cmd->argv[1]);
	for (uint32_t i = 1; i < cmd->argc; i++) {
		if (!may_subscribe(c, cmd->argv[i], pattern))
			return false;
	}
	return true;
}

static void client_subs_look(struct redis_client *c)
{
	struct redis_sub *s, *next;

	cds_list_for_each_entry_safe(s, next, &c->subs, node) {
		if (!s->told || may_subscribe(c, sub_name(s), s->sub.pattern))
			continue;
		client_denied(c, "subscribe");
		sub_end(s);
	}
}

void subs_look(void *ctx)
{
	struct redis *r = ctx;
	bool ready = acl_state(r->config.acl) == ACL_READY, any = false;
	struct redis_client *c;

	cds_list_for_each_entry(c, &r->clients, node) {
		if (ready)
			client_subs_look(c);
		any = any || c->subs_n;
	}
	if (any)
		env_timer_set(r->config.env, &r->subs_timer, SUBS_LOOK_NS);
}

/* --- messages ------------------------------------------------------------------------------- */

static void published(struct pubsub_post *post)
{
	struct redis_post *p = post->ctx;
	struct cmd *cmd = p->cmd;

	if (post->status)
		work_error(&cmd->reply, post->status);
	else
		resp_int(&cmd->reply, post->receivers);
	cds_list_del(&p->node);
	free(p);
	client_cmd_ready(cmd);
}

/* A message of an EXEC, in the memory of its pass. */
struct redis_staged {
	struct cds_list_head node;
	struct pubsub_staged message;
	uint8_t mem[];
};

/* Subscriber lists are advisory: validating the list of patterns would serialise all topics. */
static enum call_result topic_item(struct call *c, char letter, struct bytes topic,
				   struct bytes *value)
{
	uint8_t key[PUBSUB_KEY_MAX];
	struct bytes name = pubsub_key(key, letter, topic, bytes_of(NULL, 0));
	struct item *item;

	if (letter == 't' ? work_get(c->work, name, &item) :
			    work_get_advisory(c->work, name, &item))
		return CALL_WAIT;
	*value = item->exists ? item->now : bytes_of(NULL, 0);
	return CALL_DONE;
}

static enum call_result topic_lists(struct call *c, struct pubsub_staged *m)
{
	enum call_result wait = topic_item(c, 'm', m->topic, &m->members);

	return topic_item(c, 'p', bytes_of(NULL, 0), &m->patterns) ? CALL_WAIT : wait;
}

/* Store a message with the transaction. Return: CALL_FAILED, without a reply, for a damaged topic. */
static enum call_result topic_stage(struct call *c, struct pubsub_staged *m)
{
	size_t size = PUBSUB_STAGE_MEM + m->data.len;
	uint8_t key[PUBSUB_KEY_MAX];
	struct work *w = c->work;
	struct redis_staged *s;
	struct buf mem;

	m->now_us = w->now_us;
	if (topic_item(c, 't', m->topic, &m->head) || topic_lists(c, m))
		return CALL_WAIT;
	s = work_mem(w, &w->pass, sizeof(*s) + size);
	if (!s || !work_copy(w, &w->pass, m->topic, &m->topic) ||
	    !work_copy(w, &w->pass, m->data, &m->data))
		return CALL_WAIT;
	mem = buf_of(s->mem, size);
	if (pubsub_stage(c->r->config.pubsub, m, &mem))
		return CALL_FAILED;
	if (work_put(w, pubsub_key(key, 't', m->topic, bytes_of(NULL, 0)), m->head) ||
	    work_put(w, m->batch_key, m->batch))
		return CALL_WAIT;
	s->message = *m;
	cds_list_add_tail(&s->node, &w->effects.staged);
	return CALL_DONE;
}

enum call_result topic_notify(struct call *c, struct bytes topic, struct bytes data)
{
	struct pubsub_staged m = { .topic = topic, .data = data };

	if (topic_lists(c, &m))
		return CALL_WAIT;
	if (!pubsub_subscribers(c->r->config.pubsub, topic, m.members, m.patterns))
		return CALL_DONE;
	return topic_stage(c, &m) == CALL_WAIT ? CALL_WAIT : CALL_DONE;
}

/* In EXEC, in a script, or if it is large, the message is stored by the command's transaction. */
static enum call_result publish_staged(struct call *c)
{
	struct pubsub_staged m = { .data = c->argv[2] };
	uint8_t room[PUBSUB_TOPIC_MAX];
	int err = channel_topic(kind_of(c->cmd), c->argv[1], room, &m.topic);
	enum call_result res;

	if (err == -EINVAL)
		return call_refuse(c, "ERR a channel needs a name");
	if (err == -EPERM)
		return call_refuse(c, "ERR channels that begin with these bytes are reserved");
	if (err || m.data.len > PUBSUB_LARGE_MAX)
		return call_refuse(c, "ERR this is too long for a channel");
	err = m.data.len > PUBSUB_MESSAGE_MAX ? txn_large_status(c->r->config.txns) : 0;
	if (err == -EINPROGRESS)
		return CALL_WAIT;
	if (err)
		return call_refuse(c, "ERR messages above 60 KiB need all nodes upgraded, and a "
				      "node runs an older release");
	res = topic_stage(c, &m);
	if (res == CALL_FAILED)
		return call_refuse(c, "ERR the stored state of the channel is damaged");
	if (!res)
		resp_int(c->reply, m.receivers);
	return res;
}

static int staged_cmp(const void *a, const void *b)
{
	const struct pubsub_staged *const *x = a, *const *y = b;

	return bytes_cmp((*x)->batch_key, (*y)->batch_key);
}

bool staged_merge(struct work *w)
{
	const struct pubsub_staged **all;
	uint8_t batch[DHT_INLINE_MAX];
	const struct redis_staged *s;
	uint32_t n = 0, at = 0, taken;

	cds_list_for_each_entry(s, &w->effects.staged, node)
		n++;
	if (n < 2)
		return true;
	all = work_mem(w, &w->pass, n * sizeof(struct pubsub_staged *));
	if (!all)
		return false;
	cds_list_for_each_entry(s, &w->effects.staged, node)
		all[at++] = &s->message;
	qsort(all, n, sizeof(struct pubsub_staged *), staged_cmp);
	for (at = 0; at < n; at += taken) {
		struct buf out = buf_of(batch, sizeof(batch));

		taken = pubsub_merge(all + at, n - at, &out);
		if (taken > 1 && work_put(w, all[at + taken - 1]->batch_key, buf_bytes(&out)))
			return false;
		for (uint32_t i = at; i < at + taken - 1; i++)
			work_item(w, all[i]->batch_key)->dirty = false;
	}
	return true;
}

void staged_announce(struct work *w)
{
	struct redis_staged *s;

	cds_list_for_each_entry(s, &w->effects.staged, node)
		pubsub_announce(w->r->config.pubsub, &s->message);
}

enum call_result cmd_publish(struct call *c)
{
	struct redis_post *p;
	int err = -ENOBUFS;

	if (c->work)
		return publish_staged(c);
	p = calloc(1, sizeof(*p));
	if (p) {
		p->cmd = c->cmd;
		p->post = (struct pubsub_post){ .done = published, .ctx = p, .data = c->argv[2] };
		err = channel_topic(kind_of(c->cmd), c->argv[1], p->topic, &p->post.topic);
		if (!err)
			err = pubsub_publish(c->r->config.pubsub, &p->post);
	}
	if (err) {
		free(p);
		work_error(c->reply, err);
		return CALL_FAILED;
	}
	cds_list_add_tail(&p->node, &c->r->posts);
	return CALL_WAIT;
}

void posts_free(struct redis *r)
{
	struct redis_post *p, *next;

	cds_list_for_each_entry_safe(p, next, &r->posts, node) {
		pubsub_publish_stop(r->config.pubsub, &p->post);
		cmd_free(p->cmd);
		free(p);
	}
}
