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
 * @told: the client knows that it has begun
 * @again: how often it was asked for again before that
 * @sub: the subscription
 * @name: bytes of the channel
 */
struct redis_sub {
	struct cds_list_head node;
	struct redis_client *client;
	bool told;
	uint32_t again;
	struct pubsub_sub sub;
	uint8_t name[];
};

/**
 * struct redis_post - a PUBLISH that is under way
 * @node: in struct redis.posts
 * @cmd: the command, whose memory the message lies in
 * @post: message
 */
struct redis_post {
	struct cds_list_head node;
	struct cmd *cmd;
	struct pubsub_post post;
};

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
static void say_change(struct redis_client *c, const char *what, const struct bytes *name)
{
	struct resp_reply *reply = room_for(c);

	resp_push(reply, 3);
	resp_text(reply, what);
	if (name)
		resp_bulk(reply, *name);
	else
		resp_null(reply);
	resp_int(reply, c->subs_told);
	say(c, reply);
}

static void message(struct pubsub_sub *sub, const struct pubsub_message *m)
{
	struct redis_sub *s = sub->ctx;
	struct resp_reply *reply = room_for(s->client);

	resp_push(reply, sub->pattern ? 4 : 3);
	resp_text(reply, sub->pattern ? "pmessage" : "message");
	if (sub->pattern)
		resp_bulk(reply, sub->topic);
	resp_bulk(reply, m->topic);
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
	s->client->subs_told -= s->told;
	free(s);
}

/* The name is needed to say so, which counts without it. */
static void sub_end(struct redis_sub *s)
{
	s->client->subs_told -= s->told;
	s->told = false;
	say_change(s->client, s->sub.pattern ? "punsubscribe" : "unsubscribe", &s->sub.topic);
	sub_free(s);
}

/* One less to wait for: the command is over with the last one. */
static void subscribed(struct redis_client *c)
{
	struct cmd *cmd = c->subscribing;

	if (--c->subs_wait)
		return;
	c->subscribing = NULL;
	client_cmd_ready(cmd);
}

static void ready(struct pubsub_sub *sub, int status)
{
	struct redis_sub *s = sub->ctx;
	struct redis_client *c = s->client;

	if (status) {
		struct resp_reply *reply = room_for(c);

		sub_free(s);
		work_error(reply, status);
		say(c, reply);
	} else {
		s->told = true;
		c->subs_told++;
		for (uint32_t i = 0; i <= s->again; i++)
			say_change(c, sub->pattern ? "psubscribe" : "subscribe", &sub->topic);
	}
	subscribed(c);
}

static struct redis_sub *sub_find(struct redis_client *c, struct bytes name, bool pattern)
{
	struct redis_sub *s;

	cds_list_for_each_entry(s, &c->subs, node) {
		if (s->sub.pattern == pattern && bytes_eq(s->sub.topic, name))
			return s;
	}
	return NULL;
}

/* Returns 0 when it will be told of; otherwise why not. */
static int sub_new(struct redis_client *c, struct bytes name, bool pattern)
{
	struct redis_sub *s = c->subs_n < SUBS_MAX ? calloc(1, sizeof(*s) + name.len) : NULL;
	int err;

	if (!s)
		return -ENOBUFS;
	s->client = c;
	memcpy(s->name, name.data, name.len);
	s->sub = (struct pubsub_sub){ .ready = ready,
				      .message = message,
				      .ctx = s,
				      .topic = bytes_of(s->name, name.len),
				      .pattern = pattern };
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

static enum call_result subscribe(struct call *c, bool pattern)
{
	struct redis_client *client = c->cmd->client;
	struct redis_sub *s;

	client->subs_wait = 1;
	client->subscribing = c->cmd;
	for (uint32_t i = 1; i < c->argc; i++) {
		int err;

		s = sub_find(client, c->argv[i], pattern);
		if (s && s->told)
			say_change(client, pattern ? "psubscribe" : "subscribe", &c->argv[i]);
		else if (s)
			s->again++;
		if (s)
			continue;
		err = sub_new(client, c->argv[i], pattern);
		if (err)
			work_error(c->reply, err);
		else
			client->subs_wait++;
	}
	if (--client->subs_wait)
		return CALL_WAIT;
	client->subscribing = NULL;
	return CALL_DONE;
}

enum call_result cmd_subscribe(struct call *c)
{
	return subscribe(c, false);
}

enum call_result cmd_psubscribe(struct call *c)
{
	return subscribe(c, true);
}

static enum call_result unsubscribe(struct call *c, bool pattern)
{
	const char *what = pattern ? "punsubscribe" : "unsubscribe";
	struct redis_client *client = c->cmd->client;
	struct redis_sub *s, *next;
	uint32_t had = client->subs_n;

	for (uint32_t i = 1; i < c->argc; i++) {
		s = sub_find(client, c->argv[i], pattern);
		if (s)
			sub_free(s);
		say_change(client, what, &c->argv[i]);
	}
	if (c->argc > 1)
		return CALL_DONE;
	cds_list_for_each_entry_safe(s, next, &client->subs, node) {
		if (s->sub.pattern == pattern)
			sub_end(s);
	}
	if (had == client->subs_n)
		say_change(client, what, NULL);
	return CALL_DONE;
}

enum call_result cmd_unsubscribe(struct call *c)
{
	return unsubscribe(c, false);
}

enum call_result cmd_punsubscribe(struct call *c)
{
	return unsubscribe(c, true);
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
		if (!s->told || may_subscribe(c, s->sub.topic, s->sub.pattern))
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

/* --- who listens --------------------------------------------------------------------------- */

static int name_cmp(const void *a, const void *b)
{
	return bytes_cmp(*(const struct bytes *)a, *(const struct bytes *)b);
}

/*
 * What the clients of this node listen to, in order, once for each of them; to be freed. Who asks
 * sees only what it may listen to itself. NULL: there is no memory.
 */
static struct bytes *heard(const struct redis_client *asks, bool pattern, uint32_t *n)
{
	struct redis *r = asks->r;
	struct redis_client *c;
	struct redis_sub *s;
	struct bytes *v;
	size_t room = 1;

	cds_list_for_each_entry(c, &r->clients, node)
		room += c->subs_n;
	v = malloc(room * sizeof(*v));
	*n = 0;
	if (!v)
		return NULL;
	cds_list_for_each_entry(c, &r->clients, node) {
		cds_list_for_each_entry(s, &c->subs, node) {
			if (s->told && s->sub.pattern == pattern &&
			    may_subscribe(asks, s->sub.topic, pattern))
				v[(*n)++] = s->sub.topic;
		}
	}
	qsort(v, *n, sizeof(*v), name_cmp);
	return v;
}

/* Leave each name once that the glob matches. Return: how many are left. */
static uint32_t distinct(struct bytes *v, uint32_t n, struct bytes glob)
{
	uint32_t k = 0;

	for (uint32_t i = 0; i < n; i++) {
		if ((!k || !bytes_eq(v[k - 1], v[i])) && resp_glob(glob, v[i]))
			v[k++] = v[i];
	}
	return k;
}

/* Each channel asked for, and how many have it. */
static void say_listeners(const struct call *c, const struct bytes *v, uint32_t n)
{
	resp_array(c->reply, 2 * (c->argc - 2));
	for (uint32_t i = 2; i < c->argc; i++) {
		int64_t count = 0;

		for (uint32_t k = 0; k < n; k++)
			count += bytes_eq(v[k], c->argv[i]);
		resp_bulk(c->reply, c->argv[i]);
		resp_int(c->reply, count);
	}
}

/* As a node of Redis Cluster does: about its own clients. */
enum call_result cmd_pubsub(struct call *c)
{
	bool channels = arg_is(c->argv[1], "channels") && c->argc <= 3;
	bool patterns = arg_is(c->argv[1], "numpat") && c->argc == 2;
	struct bytes *v;
	uint32_t n;

	if (!channels && !patterns && !arg_is(c->argv[1], "numsub"))
		return call_refuse(c, "ERR unknown subcommand or wrong number of arguments. Try "
				      "PUBSUB CHANNELS, NUMSUB or NUMPAT.");
	v = heard(c->cmd->client, patterns, &n);
	if (!v)
		return call_refuse(c, "ERR out of memory");
	if (channels) {
		n = distinct(v, n, c->argc == 3 ? c->argv[2] : bytes_str("*"));
		resp_array(c->reply, n);
		for (uint32_t i = 0; i < n; i++)
			resp_bulk(c->reply, v[i]);
	} else if (patterns) {
		resp_int(c->reply, distinct(v, n, bytes_str("*")));
	} else {
		say_listeners(c, v, n);
	}
	free(v);
	return CALL_DONE;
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

/* Inside EXEC the message is stored by the same transaction as the keys. */
static enum call_result publish_staged(struct call *c)
{
	struct pubsub_staged m = { .topic = c->argv[1],
				   .data = c->argv[2],
				   .now_us = c->work->now_us };
	size_t size = PUBSUB_STAGE_MEM + m.data.len;
	uint8_t key[PUBSUB_KEY_MAX];
	struct work *w = c->work;
	struct redis_staged *s;
	enum call_result wait;
	struct buf mem;

	if (!m.topic.len)
		return call_refuse(c, "ERR a channel needs a name");
	if (m.topic.len > PUBSUB_TOPIC_MAX || m.data.len > PUBSUB_MESSAGE_MAX)
		return call_refuse(c, "ERR this is too long for a channel");
	if (topic_item(c, 't', m.topic, &m.head))
		return CALL_WAIT;
	wait = topic_item(c, 'm', m.topic, &m.members);
	if (topic_item(c, 'p', bytes_of(NULL, 0), &m.patterns) || wait)
		return CALL_WAIT;
	s = work_mem(w, &w->pass, sizeof(*s) + size);
	if (!s)
		return CALL_WAIT;
	mem = buf_of(s->mem, size);
	if (pubsub_stage(c->r->config.pubsub, &m, &mem))
		return call_refuse(c, "ERR the stored state of the channel is damaged");
	if (work_put(w, pubsub_key(key, 't', m.topic, bytes_of(NULL, 0)), m.head) ||
	    work_put(w, m.batch_key, m.batch))
		return CALL_WAIT;
	s->message = m;
	cds_list_add_tail(&s->node, &w->staged);
	resp_int(c->reply, m.receivers);
	return CALL_DONE;
}

void staged_announce(struct work *w)
{
	struct redis_staged *s;

	cds_list_for_each_entry(s, &w->staged, node)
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
		p->post = (struct pubsub_post){
			.done = published, .ctx = p, .topic = c->argv[1], .data = c->argv[2]
		};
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
