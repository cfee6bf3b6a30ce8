// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The range is read again and again, in order, beside what it had the time before. So of several
 * changes of a key between two looks the last one is seen, and what came and went is not.
 */
#include "key_watch.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <common/base/bounds.h>
#include <common/wire/generated/control.h>

#include "agent.h"

/**
 * struct seen - a key as it was printed last
 * @version: of its value
 * @len: bytes of @key
 * @key: key
 */
struct seen {
	uint64_t version;
	size_t len;
	uint8_t key[] counted_by(len);
};

/* Keys in their order. */
struct list {
	struct seen **v;
	size_t n;
	size_t cap;
};

/**
 * struct watch - a look at the range
 * @old: as it was the time before
 * @at: of @old, the first that was not met again yet
 * @now: as it is
 * @first: there was no time before
 */
struct watch {
	struct list old;
	size_t at;
	struct list now;
	bool first;
};

void key_print_value(const struct wire_ctl_key_item *m)
{
	/* No value is printed with a backslash before a parenthesis. */
	if (m->has_type)
		print_bytes(PRINT_ANY, "type", "\\(%s)", m->type);
	else
		print_bytes(PRINT_ANY, "value", "%s", m->value);
}

static void say(const char *event, struct bytes key, const struct wire_ctl_key_item *m)
{
	print_open_object(NULL);
	print_string(PRINT_ANY, "event", "%-7s", event);
	print_bytes(PRINT_ANY, "key", "  %s", key);
	if (m) {
		print_text("\t");
		key_print_value(m);
		print_uint(print_options.details ? PRINT_ANY : PRINT_JSON, "version",
			   "\tversion %s", m->version);
	}
	print_close_object();
	print_nl();
	print_flush_line();
}

static bool list_add(struct list *l, struct seen *s)
{
	size_t cap = l->cap ? 2 * l->cap : 64;
	struct seen **v = l->v;

	if (l->n == l->cap) {
		v = realloc(l->v, cap * sizeof(struct seen *));
		if (!v)
			return false;
		l->v = v;
		l->cap = cap;
	}
	v[l->n++] = s;
	return true;
}

static struct seen *seen_new(struct bytes key)
{
	struct seen *s = malloc(sizeof(*s) + key.len);

	if (!s)
		return NULL;
	s->len = key.len;
	memcpy(s->key, key.data, key.len);
	return s;
}

/* What the range had before this key, and has not any more. */
static void gone_before(struct watch *w, const struct bytes *key)
{
	for (; w->at < w->old.n; w->at++) {
		struct seen *s = w->old.v[w->at];
		struct bytes had = bytes_of(s->key, s->len);

		if (key && bytes_cmp(had, *key) >= 0)
			return;
		say("delete", had, NULL);
		free(s);
	}
}

static int take_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_ctl_key_item m;
	struct watch *w = ctx;
	struct seen *s = NULL;

	if (type != WIRE_CTL_KEY_ITEM || wire_ctl_key_item_decode(msg, &m))
		return -EPROTO;
	gone_before(w, &m.key);
	if (w->at < w->old.n &&
	    bytes_eq(bytes_of(w->old.v[w->at]->key, w->old.v[w->at]->len), m.key)) {
		s = w->old.v[w->at++];
		if (s->version != m.version)
			say("change", m.key, &m);
	} else {
		say(w->first ? "exists" : "create", m.key, &m);
		s = seen_new(m.key);
	}
	if (!s || !list_add(&w->now, s)) {
		free(s);
		return -ENOMEM;
	}
	s->version = m.version;
	return 0;
}

static void list_free(struct list *l, size_t from)
{
	for (size_t i = from; i < l->n; i++)
		free(l->v[i]);
	free(l->v);
}

int key_watch(struct bytes from, struct bytes to, unsigned int seconds)
{
	struct watch w = { .first = true };
	struct list empty;
	int status;

	for (;;) {
		status = AGENT_REQUEST(AGENT_XOSD, ctl_key_range, take_item, &w, .from = from,
				       .to = to, .limit = 0, .types = true);
		if (status != EXIT_OK)
			break;
		gone_before(&w, NULL);
		empty = w.old;
		empty.n = 0;
		w = (struct watch){ .old = w.now, .now = empty };
		sleep(seconds);
	}
	list_free(&w.old, w.at);
	list_free(&w.now, 0);
	return status;
}
