// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Keyspace notifications. They are messages of the transaction that makes the change, and are
 * stored only if their channel has a subscriber.
 *
 * notify-keyspace-events is stored under 0xff 'n', as its letters. Each node caches it.
 */
#include <frontends/redis/call.h>
#include <frontends/redis/keyspace/system.h>

#include <stdio.h>

/* A change of the setting reaches the other nodes within this time. */
#define SETTING_FRESH_US (1000UL * US_IN_MS)
/* What the letter A stands for. */
#define NOTIFY_ALL	 (NOTIFY_NEW - NOTIFY_GENERIC)
/* Key misses are accepted in the setting, but not reported. */
#define NOTIFY_MISS	 (NOTIFY_NEW << 1)
#define CHANNEL_HEAD_MAX 24

/* In the order in which Redis prints them. */
static const struct {
	char letter;
	uint32_t flags;
} letters[] = {
	{ 'A', NOTIFY_ALL },	  { 'g', NOTIFY_GENERIC },  { '$', NOTIFY_STRING },
	{ 'l', NOTIFY_LIST },	  { 's', NOTIFY_SET },	    { 'h', NOTIFY_HASH },
	{ 'z', NOTIFY_ZSET },	  { 'x', NOTIFY_EXPIRED },  { 'e', NOTIFY_EVICTED },
	{ 't', NOTIFY_STREAM },	  { 'd', NOTIFY_MODULE },   { 'n', NOTIFY_NEW },
	{ 'K', NOTIFY_KEYSPACE }, { 'E', NOTIFY_KEYEVENT }, { 'm', NOTIFY_MISS },
};
#define LETTERS (sizeof(letters) / sizeof(*letters))

bool notify_parse(struct bytes text, uint32_t *flags)
{
	*flags = 0;
	for (size_t i = 0; i < text.len; i++) {
		size_t at = 0;

		while (at < LETTERS && letters[at].letter != (char)text.data[i])
			at++;
		if (at == LETTERS)
			return false;
		*flags |= letters[at].flags;
	}
	return true;
}

void notify_format(uint32_t flags, char text[static NOTIFY_TEXT_MAX])
{
	for (size_t i = 0; i < LETTERS; i++) {
		if ((flags & letters[i].flags) != letters[i].flags)
			continue;
		*text++ = letters[i].letter;
		flags &= ~letters[i].flags;
	}
	*text = 0;
}

enum call_result notify_setting_get(struct call *c, uint32_t *flags)
{
	struct work *w = c->work;
	struct redis *r = c->r;
	struct item *item;

	*flags = 0;
	if (work_get_advisory(w, bytes_str(REDIS_EVENTS_KEY), &item))
		return CALL_WAIT;
	if (item->exists)
		notify_parse(item->now, flags);
	/* An attempt that began before this node's last change may have read the old value. */
	if (!w->effects.sets_notify && w->now_us >= r->notify_since_us) {
		r->notify_flags = *flags;
		r->notify_since_us = w->now_us;
		r->notify_until_us = w->now_us + SETTING_FRESH_US;
		r->notify_renewer = NULL;
	}
	return CALL_DONE;
}

void notify_setting_expire(struct redis *r)
{
	r->notify_since_us = txn_now(r->config.txns);
	r->notify_until_us = 0;
}

enum call_result notify_setting_set(struct call *c, uint32_t flags)
{
	struct bytes key = bytes_str(REDIS_EVENTS_KEY);
	char text[NOTIFY_TEXT_MAX];

	notify_format(flags, text);
	c->work->effects.sets_notify = true;
	return flags ? work_put(c->work, key, bytes_str(text)) : work_del(c->work, key);
}

static void notify_channel(struct call *c, const char *kind, uint8_t db, struct bytes name,
			   struct bytes data)
{
	char *topic = work_mem(c->work, &c->work->scratch, CHANNEL_HEAD_MAX + name.len);
	size_t len;

	if (!topic)
		return;
	len = (size_t)snprintf(topic, CHANNEL_HEAD_MAX, "__%s@%u__:", kind, db);
	memcpy(topic + len, name.data, name.len);
	if (topic_notify(c, bytes_of(topic, len + name.len), data))
		c->work->wait = true;
}

/* One transaction reads the setting early. Once it has expired, all have to. */
static bool setting_due(const struct work *w)
{
	struct redis *r = w->r;

	/* The clocks may have been set back. */
	if (r->notify_since_us > txn_now(r->config.txns))
		notify_setting_expire(r);
	if (w->now_us + SETTING_FRESH_US / 2 < r->notify_until_us)
		return false;
	if (!r->notify_renewer)
		r->notify_renewer = w;
	return r->notify_renewer == w || w->now_us >= r->notify_until_us;
}

uint32_t call_notify_flags(struct call *c)
{
	uint32_t flags = c->r->notify_flags;
	struct work *w = c->work;

	if ((w->effects.sets_notify || setting_due(w)) && notify_setting_get(c, &flags))
		w->wait = true;
	return flags;
}

void call_notify(struct call *c, enum notify_class class, const char *event, struct bytes key)
{
	uint32_t flags = call_notify_flags(c);
	uint8_t db = c->db;

	if (!(flags & class))
		return;
	if (flags & NOTIFY_KEYSPACE)
		notify_channel(c, "keyspace", db, key, bytes_str(event));
	if (flags & NOTIFY_KEYEVENT)
		notify_channel(c, "keyevent", db, bytes_str(event), key);
}
