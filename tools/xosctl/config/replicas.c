// SPDX-License-Identifier: GPL-2.0-or-later
#include "replicas.h"

#include <errno.h>
#include <stdio.h>
#include <time.h>

#include <common/wire/generated/reconfigure.h>
#include <grid/desired/kinds.h>

#include "agent.h"
#include "backup/grid_key.h"
#include "cmd/text.h"
#include "desired.h"
#include "gridfile/record.h"
#include "print.h"
#include "scratch.h"

#define POLL_NS	   100000000
/* Polls between two lines of progress. */
#define SHOW_POLLS 10

static int state_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct replicas_state *out = ctx;
	struct wire_reconfigure_state m;

	if (wire_reconfigure_state_decode(msg, &m))
		return -EPROTO;
	*out = (struct replicas_state){ .count = m.replicas,
					.target = m.target,
					.generation = m.generation };
	text_of(m.text, out->text, sizeof(out->text));
	return 0;
}

int replicas_read(struct replicas_state *out)
{
	return AGENT_REQUEST(AGENT_XOSD, reconfigure_command, state_item, out);
}

/* A refusal is no error. */
static struct replicas_state query(void)
{
	struct replicas_state state = { 0 };
	struct buf request = agent_buffer();
	struct wire_reconfigure_query m;
	struct client *c;

	if (agent_open(AGENT_XOSD, &c) != EXIT_OK)
		return state;
	m = (struct wire_reconfigure_query){ .seq = client_next_seq(c) };
	if (!wire_reconfigure_query_encode(&m, &request))
		client_call(c, buf_bytes(&request), state_item, &state);
	return state;
}

uint8_t replicas_count(void)
{
	return query().count;
}

void replicas_show_pending(void)
{
	const struct replicas_state state = query();

	if (!state.target || state.target == state.count)
		return;
	print_break();
	print_uint(PRINT_ANY, "replicas-target", "changing to %s replicas", state.target);
	print_string(PRINT_ANY, "replicas-progress", " (%s)",
		     *state.text ? state.text : "waiting for the outcome");
	print_text("; to cancel: xosctl config set replicas %u", state.count);
}

struct bytes replicas_text(uint8_t count)
{
	return bytes_str(scratch_printf("%u", count));
}

int replicas_check(const char *value)
{
	if (*value < '1' || *value > '7' || value[1])
		return fail(EXIT_SYNTAX, REPLICAS_SETTING ": a number from 1 to 7 is expected");
	return EXIT_OK;
}

int replicas_record(struct bytes before, uint8_t count)
{
	struct desired_change c = { DESIRED_REPLICAS, REPLICAS_SETTING,
				    .value = replicas_text(count) };
	const struct desired_entry *e;
	const struct desired_state *s;
	int status = desired_read_latest(&s);

	if (status != EXIT_OK)
		return status;
	e = desired_find(s, c.kind, c.name);
	if (bytes_eq(e ? e->value : before, c.value))
		return EXIT_OK;
	if (!e)
		history_note(c.kind, c.name, &before, &c.value);
	/* Release 0.4.0 would not keep the entry true. */
	return grid_is_upgraded() ? desired_replace(s, &c, 1, nullptr) :
				    desired_write(nullptr, 0, nullptr);
}

/* The change does not need the store. xosd corrects the entry if this fails. */
static void try_to_record(uint8_t before, const struct replicas_state *now)
{
	const struct agent_probe probe = agent_probe_begin(RECORD_MS);
	const uint32_t notes = record_count();

	if (replicas_record(replicas_text(before), now->target ?: now->count))
		record_keep(notes);
	agent_probe_end(probe);
}

int replicas_change(const char *value, struct replicas_state *out)
{
	const struct timespec pause = { .tv_nsec = POLL_NS };
	struct replicas_state shown = { 0 };
	int count = value[0] - '0', status, before;
	uint8_t was = replicas_count();

	if (replicas_check(value))
		return EXIT_SYNTAX;
	status = AGENT_REQUEST(AGENT_XOSD, reconfigure_command, state_item, out,
			       .replicas = (uint8_t)count, .has_replicas = true);
	before = out->count;
	if (status == EXIT_OK)
		try_to_record(was, out);
	was = out->target ?: out->count;
	for (uint32_t polls = 1; status == EXIT_OK && out->target; polls++) {
		if (polls % SHOW_POLLS == 0 && *out->text && strcmp(out->text, shown.text)) {
			if (!*shown.text && out->count != count)
				fprintf(stderr,
					"replicas: the change continues if you interrupt this command; to cancel it, set the count to %u\n",
					out->count);
			shown = *out;
			fprintf(stderr, "replicas: %s\n", out->text);
		}
		nanosleep(&pause, NULL);
		status = replicas_read(out);
	}
	if (status != EXIT_OK)
		return status;
	try_to_record(was, out);
	if (out->count != count && out->count != before)
		return fail(EXIT_REFUSED,
			    "another command has changed the replica count to %u; try again",
			    out->count);
	if (out->count != count)
		return fail(EXIT_REFUSED, "the replica count stays %u: %s", out->count,
			    *out->text ? out->text : "the change was interrupted; try again");
	if (*out->text)
		fprintf(stderr, "replicas: %s\n", out->text);
	return EXIT_OK;
}
