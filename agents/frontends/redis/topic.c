// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * PUBLISH. A channel is a topic of the grid (pubsub/pubsub.h), so what is published at one node
 * comes to subscribers at all (push/subscribe.c).
 */
#include <frontends/redis/redis_priv.h>

#include <kv/api/subkey.h>
#include <pubsub/alias.h>
#include <kv/api/outage.h>
#include <frontends/redis/sched/forward.h>

#define FULL_ERROR \
	"OOM the backlog of this channel or this user is full (topics.backlog-mib, user-mib or total-mib); see 'xosctl doctor'"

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

static struct bytes topic_of(const struct bytes *argv, uint8_t mem[static PUBSUB_TOPIC_MAX])
{
	return pubsub_topic_for(argv[1], arg_is(argv[0], "spublish"), mem);
}

bool publish_needs_transaction(const struct bytes *argv)
{
	uint8_t mem[PUBSUB_TOPIC_MAX];

	return argv[2].len > PUBSUB_MESSAGE_MAX || argv[1].len > PUBSUB_TOPIC_MAX ||
	       pubsub_is_alias(topic_of(argv, mem));
}

static void publish_error(struct resp_reply *reply, int status)
{
	if (status == PUBSUB_FULL)
		resp_error(reply, FULL_ERROR);
	else
		work_error(reply, status);
}

static void published(struct pubsub_post *post)
{
	struct redis_post *p = post->ctx;
	struct cmd *cmd = p->cmd;

	if (post->status)
		publish_error(&cmd->reply, post->status);
	else
		resp_int(&cmd->reply, post->receivers);
	cds_list_del(&p->node);
	free(p);
	client_cmd_ready(cmd);
}

/* A message of an EXEC, in the memory of its pass. @stamp is 0 for that of the commit. */
struct redis_staged {
	struct cds_list_head node;
	struct pubsub_staged message;
	uint64_t stamp;
	bool exported;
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
	/* The stamps of staged_export() must be above that of the topic's last commit. */
	if (letter == 't')
		txn_clock_learn(c->r->config.txns, item->version.counter);
	*value = item->exists ? item->now : bytes_of(NULL, 0);
	return CALL_DONE;
}

static enum call_result topic_lists(struct call *c, struct pubsub_staged *m)
{
	enum call_result wait = topic_item(c, 'm', m->topic, &m->members);

	return topic_item(c, 'p', bytes_of(NULL, 0), &m->patterns) ? CALL_WAIT : wait;
}

/* Store a message with the transaction. Return: CALL_FAILED, without a reply, for an error *@err. */
static enum call_result topic_stage(struct call *c, struct pubsub_staged *m, int *err)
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
	*err = pubsub_stage(c->r->config.pubsub, m, &mem);
	if (*err)
		return CALL_FAILED;
	if (work_put(w, pubsub_key(key, 't', m->topic, bytes_of(NULL, 0)), m->head) ||
	    work_put(w, m->batch_key, m->batch))
		return CALL_WAIT;
	s->message = *m;
	s->stamp = 0;
	s->exported = false;
	cds_list_add_tail(&s->node, &w->effects.staged);
	return CALL_DONE;
}

/* Add the channel's name to the message if the topic is an alias. Return: false without memory. */
static bool message_wrap(struct work *w, struct bytes channel, struct pubsub_staged *m)
{
	uint8_t *mem;

	if (!pubsub_is_alias(m->topic))
		return true;
	mem = work_mem(w, &w->scratch, PUBSUB_ALIAS_HEAD + channel.len + m->data.len);
	if (mem)
		m->data = pubsub_alias_wrap(channel, m->data, mem);
	return mem;
}

static bool topic_lost(const struct call *c, struct bytes topic)
{
	static const char letters[] = { 't', 'b', 'm', 'p' };
	const struct bytes newest = bytes_of(SUBKEY_MARK "\xff", SUBKEY_MARK_LEN + 1);
	const struct bytes none = bytes_of(NULL, 0);
	uint8_t key[PUBSUB_KEY_MAX];

	for (const char *l = letters; l < letters + sizeof(letters); l++) {
		if (dht_key_lost(c->r->config.dht,
				 pubsub_key(key, *l, *l == 'p' ? none : topic, none)))
			return true;
	}
	return dht_key_lost(c->r->config.dht, pubsub_key(key, 't', topic, newest));
}

enum call_result topic_notify(struct call *c, struct bytes channel, struct bytes data)
{
	uint8_t mem[PUBSUB_TOPIC_MAX];
	struct pubsub_staged m = { .topic = pubsub_topic_for(channel, false, mem), .data = data };
	int err;

	/* The write is more important than its event. */
	if (topic_lost(c, m.topic))
		return CALL_DONE;
	if (topic_lists(c, &m))
		return CALL_WAIT;
	if (!pubsub_subscribers(c->r->config.pubsub, m.topic, channel, m.members, m.patterns))
		return CALL_DONE;
	if (!message_wrap(c->work, channel, &m))
		return CALL_WAIT;
	return topic_stage(c, &m, &err) == CALL_WAIT ? CALL_WAIT : CALL_DONE;
}

/* In EXEC, in a script, or if it is large, the message is stored by the command's transaction. */
static enum call_result publish_staged(struct call *c)
{
	uint8_t mem[PUBSUB_TOPIC_MAX];
	struct pubsub_staged m = { .topic = topic_of(c->argv, mem), .data = c->argv[2] };
	enum call_result res;
	int err = 0;

	if (!message_wrap(c->work, c->argv[1], &m))
		return CALL_WAIT;
	if (c->argv[1].len > PUBSUB_CHANNEL_MAX || m.data.len > PUBSUB_LARGE_MAX)
		return call_refuse(c, "ERR this is too long for a channel");
	m.user = c->cmd->share;
	res = topic_stage(c, &m, &err);
	if (err == PUBSUB_FULL)
		return call_refuse(c, FULL_ERROR);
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

	cds_list_for_each_entry(s, &w->effects.staged, node) {
		if (!s->exported)
			pubsub_announce(w->r->config.pubsub, &s->message,
					s->stamp ?: w->commit.end.version.counter);
	}
}

bool staged_export(struct work *w, struct buf *list)
{
	uint64_t stamp = txn_age(w->r->config.txns);
	struct wire_forward_staged m = { .stamp = stamp };
	struct redis_staged *s;

	cds_list_for_each_entry(s, &w->effects.staged, node) {
		const struct pubsub_staged *from = &s->message;

		if (s->stamp)
			continue;
		s->stamp = stamp;
		s->exported = list;
		m.topic = from->topic;
		m.data = bytes_of(from->data.data, pubsub_is_alias(m.topic) ? from->data.len : 0);
		m.batch = from->batch;
		m.head = from->head;
		m.has_members = !bytes_eq(m.members, from->members);
		m.has_patterns = !bytes_eq(m.patterns, from->patterns);
		m.members = from->members;
		m.patterns = from->patterns;
		if (list && !forward_list_encode(list, &wire_forward_staged_set, &m))
			return false;
	}
	return true;
}

void staged_import(struct redis *r, struct bytes list, size_t at)
{
	struct pubsub_staged s = { 0 };
	struct wire_forward_staged m;

	while (forward_list_decode(list, &at, &wire_forward_staged_set, &m)) {
		s.topic = m.topic;
		s.data = m.data;
		s.batch = m.batch;
		s.head = m.head;
		s.members = m.has_members ? m.members : s.members;
		s.patterns = m.has_patterns ? m.patterns : s.patterns;
		pubsub_announce(r->config.pubsub, &s, m.stamp);
	}
}

struct bytes publish_key(const struct cmd *cmd, uint8_t key[static PUBSUB_KEY_MAX])
{
	uint8_t mem[PUBSUB_TOPIC_MAX];

	return pubsub_key(key, 't', topic_of(cmd->argv, mem), bytes_of(NULL, 0));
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
		p->post.topic = topic_of(c->argv, p->topic);
		p->post.place.user = c->cmd->share;
		p->post.sender = c->cmd->client->id;
		err = pubsub_publish(c->r->config.pubsub, &p->post);
	}
	if (err) {
		free(p);
		publish_error(c->reply, err);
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
