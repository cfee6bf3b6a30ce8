// SPDX-License-Identifier: GPL-2.0-or-later
#include "submit.h"

#include <inttypes.h>
#include <signal.h>
#include <unistd.h>

#include <common/env/level.h>
#include <common/wire/send_fd.h>

#include "agent.h"
#include "desired.h"
#include "inputs.h"
#include "progress.h"
#include "record.h"
#include "scratch.h"
#include "stream.h"

/* How often the log is read. */
constexpr uint32_t FOLLOW_MS = 200;
/* The store is checked after this many reads, and may be unavailable for this many checks. */
constexpr uint32_t CHECK_POLLS = 50;
constexpr uint32_t OUTAGE_CHECKS = 4;

static char interruption[128];

static void report_interruption(int sig)
{
	(void)!write(STDERR_FILENO, interruption, strlen(interruption));
	signal(sig, SIG_DFL);
	raise(sig);
}

static int send_uploads(struct client *c, struct wire_bytes_list *names)
{
	struct bytes *v = scratch_alloc(inputs.uploads.n * sizeof(*v));
	uint8_t memory[WIRE_OPERATION_UPLOAD_SIZE_MAX];
	struct buf b = buf_of(memory, sizeof(memory));
	int err = wire_operation_upload_encode(&(struct wire_operation_upload){}, &b);

	for (uint32_t i = 0; i < inputs.uploads.n && !err; i++) {
		v[i] = bytes_str(inputs.uploads.v[i].name);
		while ((err = wire_send_fd(c->fd, buf_bytes(&b), inputs.uploads.v[i].fd, 0)) ==
		       -EAGAIN)
			usleep(1000);
	}
	*names = (struct wire_bytes_list){ .v = v, .n = inputs.uploads.n };
	return err;
}

static int take_item(void *ctx, uint16_t type, struct bytes msg)
{
	static uint8_t memory[WIRE_OPERATION_ITEM_SIZE_MAX];

	if (msg.len > sizeof(memory))
		return -EPROTO;
	return wire_operation_item_decode(bytes_of(memcpy(memory, msg.data, msg.len), msg.len),
					  ctx) ?
		       -EPROTO :
		       0;
}

/* The uploads belong to the connection. A new one has no pipe, on which the request could overtake them. */
static int submit(struct wire_operation_submit *m, struct wire_operation_item *out)
{
	struct client *c;
	struct buf b;
	int err, status;

	agent_disconnect_all();
	status = agent_open(AGENT_XOSD, &c);
	if (status != EXIT_OK)
		return status;
	if (agent_level(AGENT_XOSD) < FEATURE_LEVEL_0_5)
		return fail(EXIT_REFUSED,
			    "xosd runs an earlier release; restart it, and repeat the command");
	m->seq = client_next_seq(c);
	m->files = (struct wire_operation_file_list){ .v = inputs.files.v, .n = inputs.files.n };
	m->resolved =
		(struct wire_operation_file_list){ .v = inputs.resolved.v, .n = inputs.resolved.n };
	m->person = bytes_str(record_person());
	m->timeout_ms = xosctl.timeout_ms;
	m->has_person = m->has_timeout_ms = true;
	m->json = print_options.json;
	*c->text = '\0';
	err = send_uploads(c, &m->uploads);
	b = agent_buffer();
	if (!err && wire_operation_submit_encode(m, &b))
		return fail(EXIT_REFUSED,
			    "the file names too many certificates; apply a part of it first");
	status = agent_verdict(c, err ?: client_call(c, buf_bytes(&b), take_item, out));
	return status || out->id ? status : agent_verdict(c, -EPROTO);
}

static void relay(FILE *log, off_t *at)
{
	char text[4096];

	for (ssize_t len; (len = pread(fileno(log), text, sizeof(text), *at)) > 0; *at += len) {
		progress_clear();
		fwrite(text, 1, (size_t)len, stderr);
	}
}

/* Without the store, the operation can neither go on nor end. */
static int check_outage(uint32_t *failed)
{
	*failed = desired_store_is_down() ? *failed + 1 : 0;
	return *failed < OUTAGE_CHECKS ?
		       EXIT_OK :
		       fail(EXIT_TIMEOUT, "the store is unavailable; see \"xosctl status\"");
}

static int follow(FILE *log, struct wire_operation_item *m)
{
	const uint64_t id = m->id;
	sighandler_t before = signal(SIGINT, SIG_IGN);
	int status = EXIT_OK;
	off_t at = 0;

	snprintf(interruption, sizeof(interruption),
		 "\nxosctl: operation %" PRIu64 " continues; see \"xosctl operation help\"\n", id);
	signal(SIGINT, before == SIG_DFL ? report_interruption : before);
	for (uint32_t polls = 1, failed = 0; status == EXIT_OK && !operation_has_ended(m->state);
	     polls++) {
		progress_show("operation %" PRIu64 ": %s %.*s", id,
			      wire_operation_state_name(m->state), (int)m->phase.len,
			      m->phase.len ? (const char *)m->phase.data : "");
		status = AGENT_REQUEST(AGENT_XOSD, operation_show, take_item, m, .id = id,
				       .has_id = true, .wait_ms = FOLLOW_MS, .has_wait_ms = true);
		relay(log, &at);
		if (status == EXIT_OK && !m->has_ended && polls % CHECK_POLLS == 0)
			status = check_outage(&failed);
	}
	signal(SIGINT, before);
	progress_clear();
	if (status != EXIT_OK && !print_options.json)
		fprintf(stderr, "For the outcome, run \"xosctl operation show %" PRIu64 "\".\n",
			id);
	return status;
}

static int status_of(const struct wire_operation_item *m)
{
	if (m->state == WIRE_OPERATION_STATE_DONE || m->state == WIRE_OPERATION_STATE_OUTDATED)
		return EXIT_OK;
	if (m->has_status)
		return (int)m->status;
	return fail(EXIT_REFUSED, "operation %" PRIu64 ": %s", m->id, scratch_text(m->failure));
}

int submit_and_wait(struct wire_operation_submit m, struct wire_operation_item *out)
{
	struct wire_operation_item item = {};
	FILE *log;
	int status = stream_memory_file(&log);

	if (status != EXIT_OK)
		return status;
	status = input_upload(SUBMIT_LOG, log) ?: submit(&m, &item);
	/* The temporary files are freed when the operation ends, even if this command is suspended. */
	inputs_reset(INPUTS_LOCAL);
	status = status ?: follow(log, &item);
	fclose(log);
	if (status != EXIT_OK)
		return status;
	*out = item;
	return status_of(out);
}
