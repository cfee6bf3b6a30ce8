// SPDX-License-Identifier: GPL-2.0-or-later
/* Transactions: a script of steps, one a line, that is committed at its end. */
#include "cmd.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <common/wire/generated/control.h>

#include <common/base/suggest.h>

#include "agent.h"
#include "key_watch.h"
#include "lines.h"
#include "text.h"

#define SCRIPT_MAX (40 * 1024 * 1024)
#define WORDS_MAX  6

/**
 * struct script - a transaction being read
 * @n: steps
 * @cut: the first range that has returned less than was requested, from 1; or 0
 * @steps: steps; borrow the text
 * @used: bytes of @text
 * @text: the words of the steps
 */
struct script {
	uint32_t n;
	uint32_t cut;
	struct wire_ctl_txn_step steps[WIRE_CTL_LARGE_STEPS];
	size_t used;
	char text[SCRIPT_MAX + 1];
};

/* What a line may begin with, and how many words follow at least and at most. */
static const struct verb {
	const char *name;
	uint8_t kind;
	int min;
	int max;
	const char *usage;
} verbs[] = {
	{ "read", WIRE_CTL_TXN_KIND_READ, 1, 1, "KEY" },
	{ "write", WIRE_CTL_TXN_KIND_WRITE, 2, 2, "KEY VALUE" },
	{ "delete", WIRE_CTL_TXN_KIND_DELETE, 1, 1, "KEY" },
	{ "swap", WIRE_CTL_TXN_KIND_TEST_SET, 3, 3, "KEY OLD NEW" },
	{ "create", WIRE_CTL_TXN_KIND_TEST_SET, 2, 2, "KEY VALUE" },
	{ "add", WIRE_CTL_TXN_KIND_ADD, 2, 2, "KEY NUMBER" },
	{ "append", WIRE_CTL_TXN_KIND_APPEND, 2, 2, "KEY ELEMENT" },
	{ "remove", WIRE_CTL_TXN_KIND_REMOVE, 2, 2, "KEY ELEMENT" },
	{ "range", WIRE_CTL_TXN_KIND_RANGE, 2, 3, "FROM TO [ LIMIT ]" },
	{ "expect", WIRE_CTL_TXN_KIND_EXPECT, 3, 3, "KEY COUNTER WRITER" },
	{ "publish", WIRE_CTL_TXN_KIND_PUBLISH, 2, 2, "TOPIC MESSAGE" },
	{ "ack", WIRE_CTL_TXN_KIND_ACK, 3, 3, "TOPIC GROUP NUMBER" },
};

/* As the agent keeps numbers: decimal, 64 bits, with a sign where it is wanted. */
static bool number_of(const char *word, bool sign, uint64_t *out)
{
	char *end;

	errno = 0;
	*out = sign ? (uint64_t)strtoll(word, &end, 10) : strtoull(word, &end, 10);
	return !errno && end != word && !*end && (sign || !strchr(word, '-'));
}

/* Fill in a step from the words behind its verb. Return: NULL, or what is wrong. */
static const char *step_fill(struct wire_ctl_txn_step *s, const struct verb *v, char **word, int n)
{
	struct bytes arg[WORDS_MAX] = { 0 };
	uint64_t limit = 0;
	bool ok;

	for (int i = 0; i < n; i++) {
		bool value = i && v->kind != WIRE_CTL_TXN_KIND_RANGE &&
			     v->kind != WIRE_CTL_TXN_KIND_ACK;
		const char *wrong = text_unescape_word(word[i], value, &arg[i]);

		if (wrong)
			return wrong;
	}
	*s = (struct wire_ctl_txn_step){ .kind = v->kind, .key = arg[0] };
	switch (v->kind) {
	case WIRE_CTL_TXN_KIND_ADD:
		s->has_number = true;
		return number_of(word[1], true, &s->number) ? NULL : "a number is expected";
	case WIRE_CTL_TXN_KIND_ACK:
		s->value = arg[1];
		s->has_value = s->has_number = true;
		return number_of(word[2], false, &s->number) ? NULL : "a number is expected";
	case WIRE_CTL_TXN_KIND_EXPECT:
		s->has_counter = s->has_writer = true;
		ok = number_of(word[1], false, &s->counter) &&
		     number_of(word[2], false, &s->writer);
		return ok ? NULL : "a version must be two numbers";
	case WIRE_CTL_TXN_KIND_RANGE:
		s->to = arg[1];
		s->has_to = s->to.len != 0;
		if (n == 3 && (!number_of(word[2], false, &limit) || limit > UINT32_MAX))
			return "a number is expected";
		s->limit = (uint32_t)limit;
		s->has_limit = true;
		return NULL;
	default:
		s->has_expect = n == 3;
		s->expect = n == 3 ? arg[1] : s->expect;
		s->value = n > 1 ? arg[n - 1] : s->value;
		s->has_value = n > 1;
		return NULL;
	}
}

/* Return: false if the script is too long. */
static bool words_keep(struct script *script, char **word, int n)
{
	for (int i = 0; i < n; i++) {
		size_t size = strlen(word[i]) + 1;

		if (size > sizeof(script->text) - script->used)
			return false;
		word[i] = memcpy(script->text + script->used, word[i], size);
		script->used += size;
	}
	return true;
}

static int step_read(struct script *script, char **word, int n, const char *where)
{
	struct suggestion s = { .typed = word[0] };
	const char *wrong;

	if (script->n == WIRE_CTL_LARGE_STEPS)
		return fail(EXIT_SYNTAX, "%s: more than %d steps", where, WIRE_CTL_LARGE_STEPS);
	if (!words_keep(script, word, n))
		return fail(
			EXIT_SYNTAX,
			"%s: the script is longer than %d bytes; a transaction writes at most 32 MiB",
			where, SCRIPT_MAX);
	for (size_t i = 0; i < sizeof(verbs) / sizeof(*verbs); i++) {
		const struct verb *v = &verbs[i];

		suggest_offer(&s, v->name);
		if (strcasecmp(word[0], v->name))
			continue;
		if (n - 1 < v->min || n - 1 > v->max)
			return fail(EXIT_SYNTAX,
				    "%s: %s %s is expected; quote words that contain "
				    "blanks or start with '#'",
				    where, v->name, v->usage);
		wrong = step_fill(&script->steps[script->n], v, word + 1, n - 1);
		if (!wrong && script->steps[script->n++].value.len > WIRE_CTL_LARGE_MAX)
			wrong = "the value is longer than 16 MiB";
		return wrong ? fail(EXIT_SYNTAX, "%s: %s", where, wrong) : EXIT_OK;
	}
	if (*s.best)
		return fail(EXIT_SYNTAX, "%s: there is no step '%s'; did you mean '%s'?", where,
			    word[0], s.best);
	return fail(EXIT_SYNTAX, "%s: there is no step '%s'", where, word[0]);
}

static int script_read(struct script *script, const char *path)
{
	char *word[LINE_WORDS_MAX], where[256];
	struct lines lines;
	int n, status = lines_open(&lines, path ? path : "-");

	if (status != EXIT_OK)
		return status;
	script->n = script->cut = 0;
	script->used = 0;
	while (status == EXIT_OK && (n = lines_next(&lines, word))) {
		snprintf(where, sizeof(where), "%.200s%s%u", path ? path : "line", path ? ":" : " ",
			 lines.number);
		if (n < 0 || lines.inner_quotes)
			status = fail(EXIT_SYNTAX, "%s: %s", where,
				      n < 0 ? lines.error : LINES_INNER_QUOTES);
		else
			status = step_read(script, word, n, where);
	}
	lines_close(&lines);
	if (status == EXIT_OK && !script->n)
		return fail(EXIT_SYNTAX, "the script has no steps");
	return status;
}

static const char *kind_name(uint8_t kind)
{
	const char *name = wire_ctl_txn_kind_name(kind);

	return name ? name : "unknown";
}

static void show_list(struct bytes list)
{
	size_t pos = 0;

	print_open_array("elements");
	while (pos + 4 <= list.len) {
		size_t len = (size_t)list.data[pos] << 24 | (size_t)list.data[pos + 1] << 16 |
			     (size_t)list.data[pos + 2] << 8 | list.data[pos + 3];

		if (len > list.len - pos - 4)
			break;
		print_bytes(PRINT_ANY, NULL, " %s", bytes_of(list.data + pos + 4, len));
		pos += 4 + len;
	}
	print_close_array();
}

static int show_result(struct script *script, struct bytes msg)
{
	struct wire_ctl_txn_result m;
	bool list;

	if (wire_ctl_txn_result_decode(msg, &m) || m.step >= script->n)
		return -EPROTO;
	if (m.has_resume && !script->cut && m.count < (script->steps[m.step].limit ?: UINT32_MAX))
		script->cut = m.step + 1;
	list = m.kind == WIRE_CTL_TXN_KIND_APPEND || m.kind == WIRE_CTL_TXN_KIND_REMOVE;
	print_open_object(NULL);
	print_string(PRINT_ANY, "step", "%s", kind_name(m.kind));
	print_bytes(PRINT_ANY, "key", "\t%s", m.key);
	if (m.error)
		print_string(PRINT_ANY, "error", "\t(%s)",
			     m.error == ENOSTR ? "The key holds a Redis collection" :
						 strerror((int)m.error));
	if (m.has_number)
		print_int(PRINT_ANY, "number", "\t%s", (int64_t)m.number);
	if (list && m.has_value)
		show_list(m.value);
	else if (m.has_value)
		print_bytes(PRINT_ANY, "value", "\t%s", m.value);
	if (m.kind == WIRE_CTL_TXN_KIND_RANGE)
		print_uint(PRINT_ANY, "count", "\t%s items", m.count);
	if (m.has_resume)
		print_bytes(PRINT_ANY, "resume", ", more from %s", m.resume);
	print_uint(print_options.details ? PRINT_ANY : PRINT_JSON, "counter", "\tversion %s",
		   m.counter);
	print_opaque(print_options.details ? PRINT_ANY : PRINT_JSON, "writer", " %s", m.writer);
	print_close_object();
	print_nl();
	return 0;
}

static int txn_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_ctl_txn_item item;
	struct wire_ctl_txn_end end;

	if (type == WIRE_CTL_TXN_RESULT)
		return show_result(ctx, msg);
	if (type == WIRE_CTL_TXN_END) {
		if (wire_ctl_txn_end_decode(msg, &end))
			return -EPROTO;
		print_open_object(NULL);
		print_string(PRINT_ANY, "outcome", "%s",
			     end.repeated ? "committed before" : "committed");
		/* What was written then has a version that is not known any more. */
		if (!end.repeated) {
			print_uint(PRINT_ANY, "counter", "\tversion %s", end.counter);
			print_opaque(PRINT_ANY, "writer", " %s", end.writer);
		}
		print_close_object();
		print_nl();
		return 0;
	}
	if (type != WIRE_CTL_TXN_ITEM || wire_ctl_txn_item_decode(msg, &item))
		return -EPROTO;
	print_open_object(NULL);
	print_bytes(PRINT_ANY, "key", "  %s", item.key);
	print_text("\t");
	key_print_value(&(struct wire_ctl_key_item){
		.value = item.value, .type = item.type, .has_type = item.has_type });
	print_close_object();
	print_nl();
	return 0;
}

static int run(struct args *args)
{
	struct script *script = LARGE_STATIC(sizeof(*script));
	struct bytes id = { 0 };
	const char *path = NULL;
	unsigned long ms = 0;
	bool strict = true;
	int status = EXIT_OK;
	char *word;

	while (status == EXIT_OK && args->argc) {
		if (args_match(args, "id")) {
			word = args_next(args);
			if (!word || text_unescape(word, &id) || !id.len || id.len > 64)
				status = fail(EXIT_SYNTAX, "an ID must have 1 to 64 bytes");
		} else if (args_match(args, "timeout")) {
			status = args_uint(args, "timeout", 1UL << 31, &ms);
		} else if (args_match(args, "lenient")) {
			strict = false;
		} else if (!path) {
			path = args_next(args);
		} else {
			status = args_end(args);
		}
	}
	if (path && !strcmp(path, "-"))
		path = NULL;
	if (status == EXIT_OK)
		status = script_read(script, path);
	if (status != EXIT_OK)
		return status;
	print_open_array(NULL);
	status = AGENT_REQUEST(AGENT_XOSD, ctl_txn, txn_item, script, .id = id,
			       .has_id = id.len != 0, .timeout_ms = (uint32_t)ms,
			       .has_timeout_ms = ms != 0, .strict = strict,
			       .steps = { .v = script->steps, .n = script->n });
	print_close_array();
	if (status == EXIT_OK && script->cut)
		return fail(
			EXIT_REFUSED,
			"the transaction was committed, but step %u has read only a part of its range; give a smaller limit, or use 'xosctl key range'",
			script->cut);
	return status;
}

static int outcome(struct args *args)
{
	char *word = args_next(args);
	struct bytes id = { 0 };
	int status;

	if (!word || text_unescape(word, &id) || !id.len || id.len > 64)
		return fail(EXIT_SYNTAX, "an ID must have 1 to 64 bytes");
	status = args_end(args);
	if (status == EXIT_OK)
		status = AGENT_REQUEST(AGENT_XOSD, ctl_txn_outcome, NULL, NULL, .id = id);
	if (status != EXIT_OK)
		return status;
	print_open_object(NULL);
	print_string(PRINT_ANY, "outcome", "%s", "committed");
	print_close_object();
	print_nl();
	return status;
}

static const struct command commands[] = {
	{ "run", "[ id ID ] [ timeout MS ] [ lenient ] [ FILE | - ]",
	  "run a script of steps and commit: read, write, delete, swap, create, add, append, "
	  "remove, range, expect, publish, ack; all or nothing, 'lenient' leaves out steps that fail",
	  run },
	{ "outcome", "ID", "show the outcome of the transaction with this ID", outcome },
	{ 0 },
};

const struct object object_txn = {
	.name = "txn",
	.help = "transactions over any keys",
	.commands = commands,
};
