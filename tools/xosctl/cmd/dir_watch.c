// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The directory is asked again and again; what differs from the answer before is printed. So a
 * change is seen after the time between two questions, and one that was undone by then is not.
 */
#include "dir_watch.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <common/base/siphash.h>

#include "agent.h"
#include "text.h"

/* Records that are compared, as many as an answer has. */
#define SEEN_MAX 1024

/* A record as it was printed last; the whole message is kept to say which one went. */
struct seen {
	struct bytes key;
	struct xos_id provider;
	uint64_t digest;
	bool there;
};

static struct watch {
	struct seen v[SEEN_MAX];
	uint32_t n;
	bool first;
} watch;

static const uint64_t digest_key[2] = { 1, 2 };

static void say(const char *event, const struct wire_dctl_item *m)
{
	print_open_object(NULL);
	print_string(PRINT_ANY, "event", "%-8s", event);
	dir_print_record(m);
	print_close_object();
	print_nl();
	print_flush_line();
}

static struct seen *find_seen(const struct wire_dctl_item *m)
{
	for (uint32_t i = 0; i < watch.n; i++) {
		if (bytes_eq(watch.v[i].key, m->key) &&
		    xos_id_eq(&watch.v[i].provider, &m->provider))
			return &watch.v[i];
	}
	return NULL;
}

static struct seen *new_seen(const struct wire_dctl_item *m)
{
	uint8_t *key = malloc(m->key.len + 1);
	struct seen *s = &watch.v[watch.n];

	if (!key || watch.n == SEEN_MAX) {
		free(key);
		return NULL;
	}
	memcpy(key, m->key.data, m->key.len);
	*s = (struct seen){ .key = bytes_of(key, m->key.len), .provider = m->provider };
	watch.n++;
	return s;
}

static int take_record(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_dctl_item m;
	struct seen *s;
	uint64_t digest;

	if (type == WIRE_DCTL_SUMMARY)
		return 0;
	if (type != WIRE_DCTL_ITEM || wire_dctl_item_decode(msg, &m))
		return -EPROTO;
	/* A record that was only provided again has not changed. */
	digest = siphash(digest_key, m.attrs.raw.data, m.attrs.raw.len);
	s = find_seen(&m);
	if (s && s->digest != digest)
		say("change", &m);
	if (!s) {
		s = new_seen(&m);
		say(watch.first ? "exists" : "create", &m);
	}
	if (s) {
		s->digest = digest;
		s->there = true;
	}
	return 0;
}

static void drop_gone(void)
{
	for (uint32_t i = 0; i < watch.n;) {
		struct seen *s = &watch.v[i];
		struct wire_dctl_item m = { .key = s->key, .provider = s->provider };

		if (s->there) {
			s->there = false;
			i++;
			continue;
		}
		say("destroy", &m);
		free((void *)s->key.data);
		*s = watch.v[--watch.n];
	}
}

int dir_watch(struct args *args)
{
	struct wire_dctl_query m = { .has_key = false };
	unsigned long seconds = 1;
	const char *name = args_next(args);
	char query[QUERY_MAX];
	int status = EXIT_OK;

	if (!name)
		return fail(EXIT_SYNTAX, "a namespace is expected");
	if (args_match(args, "every"))
		status = args_uint(args, "every", 3600, &seconds);
	m.space = bytes_str(name);
	status = status == EXIT_OK ? dir_take_query(args, query, &m) : status;
	watch.first = true;
	while (status == EXIT_OK) {
		status = AGENT_REQUEST(AGENT_XOSD, dctl_query, take_record, NULL, .space = m.space,
				       .query = m.query, .has_query = m.has_query);
		if (status != EXIT_OK)
			break;
		drop_gone();
		watch.first = false;
		sleep(seconds ? (unsigned int)seconds : 1);
	}
	return status;
}
