// SPDX-License-Identifier: GPL-2.0-or-later
/* Shell completion after the command: keywords and paths from its usage, names from the agents. */
#include "xosctl.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include <common/wire/generated/control.h>
#include <common/wire/generated/vctl.h>

#include "agent.h"
#include "cmd/cmd.h"

/* The user is waiting. */
#define TIMEOUT_MS 1500
#define WORDS_MAX  128
#define USAGE_MAX  1024

/* A usage text as words; brackets, braces and bars are words of their own. */
struct words {
	int n;
	const char *v[WORDS_MAX];
	char text[USAGE_MAX];
};

static bool is_operand(const char *word)
{
	return isupper((unsigned char)*word);
}

static bool is_keyword(const char *word)
{
	return islower((unsigned char)*word);
}

/* A name that the shell would have to quote is left out. */
static void offer_name(struct bytes name)
{
	for (size_t i = 0; i < name.len; i++) {
		if (!isalnum(name.data[i]) && (!name.data[i] || !strchr("._-/:@", name.data[i])))
			return;
	}
	if (name.len)
		printf("%.*s\n", (int)name.len, (const char *)name.data);
}

static int name_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_ctl_topic_item topic;
	struct wire_ctl_ring_node node;
	struct wire_vctl_item vnode;

	if (type == WIRE_CTL_RING_NODE && !wire_ctl_ring_node_decode(msg, &node) && node.level)
		offer_name(node.machine);
	else if (type == WIRE_CTL_TOPIC_ITEM && !wire_ctl_topic_item_decode(msg, &topic))
		offer_name(topic.topic);
	else if (type == WIRE_VCTL_ITEM && !wire_vctl_item_decode(msg, &vnode))
		offer_name(vnode.name);
	return 0;
}

static void offer_operand(const struct object *object, const char *operand, bool first)
{
	xosctl.timeout_ms = TIMEOUT_MS;
	if (strstr(operand, "FILE") || strstr(operand, "DIRECTORY"))
		puts("<file>");
	else if (object == &object_node)
		AGENT_REQUEST(AGENT_XOSD, ctl_ring_show, name_item, NULL, .all = true);
	else if (object == &object_topic && !strcmp(operand, "TOPIC"))
		AGENT_REQUEST(AGENT_XOSD, ctl_topic_list, name_item, NULL);
	else if (object == &object_vnode && first)
		AGENT_REQUEST(AGENT_VNODED, vctl_show, name_item, NULL);
}

/* Offer the word at @at, or each alternative of the braces there. Return: the next position. */
static int offer_at(const struct object *object, const struct words *w, int at, bool print)
{
	bool braces = *w->v[at] == '{';
	int i = at + braces;

	for (; i < w->n && *w->v[i] != '}' && (braces || i == at); i++) {
		if (!print || (braces && !strchr("{|", *w->v[i - 1])))
			continue;
		if (is_operand(w->v[i]))
			offer_operand(object, w->v[i], !at);
		else if (is_keyword(w->v[i]))
			puts(w->v[i]);
	}
	return i + braces;
}

void complete_arguments(const struct object *object, const char *usage, int argc, char **argv)
{
	struct words w = { .n = 0 };
	int at = 0, given = 0;
	char *rest;

	snprintf(w.text, sizeof(w.text), "%s", usage);
	for (char *word = strtok_r(w.text, " \n", &rest); word && w.n < WORDS_MAX;
	     word = strtok_r(NULL, " \n", &rest))
		w.v[w.n++] = word;
	/* The operands that the command starts with. */
	for (; at < w.n && (is_operand(w.v[at]) || *w.v[at] == '{'); given++) {
		at = offer_at(object, &w, at, given == argc);
		if (given == argc)
			return;
	}
	/* The value of the keyword that was typed last. */
	for (int i = at; argc > given && i + 1 < w.n; i++) {
		if (!strcmp(w.v[i], argv[argc - 1]) &&
		    (is_operand(w.v[i + 1]) || *w.v[i + 1] == '{')) {
			offer_at(object, &w, i + 1, true);
			return;
		}
	}
	for (int i = at; i < w.n; i++) {
		if (*w.v[i] == '{' && is_keyword(w.v[i - 1]))
			i = offer_at(object, &w, i, false) - 1;
		else if (is_keyword(w.v[i]))
			puts(w.v[i]);
		else if (is_operand(w.v[i]) && *w.v[i - 1] == '[' && argc == given)
			offer_operand(object, w.v[i], false);
	}
}
