// SPDX-License-Identifier: GPL-2.0-or-later
#include "vnode_host.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <common/base/crc32c.h>
#include <common/wire/generated/vnode.h>
#include <vnode/sched/sched.h>
#include <vnoded/blocked.h>

#include "xosctl.h"

#define HEADER_LEN 16
/* Timed waits end at once here, so a request that waits in a loop is stopped by their number. */
#define WAITS_MAX  10000

static bool broken(struct local_host *h, const char *why)
{
	snprintf(h->error, sizeof(h->error), "%s", why);
	return false;
}

static bool transmit(struct local_host *h, struct bytes msg)
{
	return send(h->process.fd, msg.data, msg.len, MSG_NOSIGNAL) == (ssize_t)msg.len;
}

static bool tell(struct local_host *h, const struct wire_msg *msg, const void *m)
{
	static uint8_t memory[LOCAL_MSG_MAX];
	struct buf b = buf_of(memory, sizeof(memory));

	if (wire_encode(msg, m, &b))
		return broken(h, "an argument is too long, or an operation is not UTF-8");
	/* If the host has died, the next receive finds out why. */
	transmit(h, buf_bytes(&b));
	return true;
}

#define TELL(h, msg, ...) tell((h), &wire_##msg##_msg, &(struct wire_##msg){ __VA_ARGS__ })

static bool timed_out(struct local_host *h)
{
	/* Requests run one at a time, so each gets the first slot. */
	const struct progress_slot *slot = h->process.progress->slot;
	bool computing = slot->index && slot->computing;
	const char *call = blocked_call(h->process.pid, computing ? (pid_t)slot->tid : 0);

	if (!*call)
		return broken(h, slot->joining ? PROGRESS_JOINING :
						 "the service does not finish in time (see -w)");
	snprintf(h->error, sizeof(h->error), "the service blocks in %s; " PROGRESS_BLOCKED_ADVICE,
		 call);
	return false;
}

static bool read_exactly(struct local_host *h, uint8_t *at, size_t len)
{
	struct pollfd p = { .fd = h->process.fd, .events = POLLIN };

	for (ssize_t n; len; at += n, len -= (size_t)n) {
		if (poll(&p, 1, (int)xosctl.timeout_ms) <= 0)
			return timed_out(h);
		n = read(p.fd, at, len);
		if (n <= 0)
			return broken(h, "the service has crashed");
	}
	return true;
}

/* Return: the next message, or none. */
static struct bytes receive(struct local_host *h, struct wire_header *header)
{
	struct bytes none = bytes_of(NULL, 0);
	struct wire_vh_failed failed;
	size_t len;

	if (!read_exactly(h, h->message, HEADER_LEN))
		return none;
	broken(h, "xos-vnhost is of another release than xosctl");
	if (wire_frame_len(bytes_of(h->message, HEADER_LEN), &len) || len < HEADER_LEN ||
	    len > sizeof(h->message) ||
	    !read_exactly(h, h->message + HEADER_LEN, len - HEADER_LEN) ||
	    wire_header_decode(bytes_of(h->message, len), header))
		return none;
	if (header->type != WIRE_VH_FAILED || wire_vh_failed_body_decode(header, &failed))
		return bytes_of(h->message, len);
	snprintf(h->error, sizeof(h->error), "%.*s", (int)failed.text.len,
		 (const char *)failed.text.data);
	return none;
}

void local_stop(struct local_host *h)
{
	if (h->process.pid)
		process_stop(h->process.pid);
	process_detach(&h->process);
}

static bool begin(struct local_host *h, const struct local_service *s, bool restore)
{
	struct process_ends ends;
	int err = process_start(s->program, false, &ends);

	if (!err)
		err = process_attach(&h->process, &ends);
	if (err) {
		snprintf(h->error, sizeof(h->error), "cannot run %s: %s", s->program,
			 strerror(-err));
		return false;
	}
	return TELL(h, vh_secret, .secret = bytes_of(s->secret, sizeof(s->secret))) &&
	       TELL(h, vh_revise, .since = 0, .has_revision4_since = true,
		    .has_revision5_since = true) &&
	       TELL(h, vh_begin, .path = bytes_str(s->path), .config = bytes_str(s->config),
		    .scheduler = VSCHED_SAT, .restore = restore, .leader = !h->follower,
		    .other_machine = h->other_machine);
}

static bool await_ready(struct local_host *h)
{
	struct wire_vh_operation o;
	struct wire_header header;
	struct wire_vh_ready m;
	size_t pos = 0;

	if (wire_vh_ready_decode(receive(h, &header), &m))
		return false;
	/* There is no log for which decisions would have to wait. */
	TELL(h, vh_stable, .count = UINT64_MAX);
	h->start_draws = m.start_draws;
	for (h->operation_count = 0; wire_vh_operation_list_next(&m.operations, &pos, &o);) {
		h->read_only[h->operation_count] = o.read_only;
		snprintf(h->operations[h->operation_count++], sizeof(*h->operations), "%.*s",
			 (int)o.name.len, (const char *)o.name.data);
	}
	return true;
}

bool local_start(struct local_host *h, const struct local_service *s)
{
	return begin(h, s, false) && await_ready(h);
}

bool local_restart(struct local_host *h, const struct local_service *s)
{
	static struct local_host next;
	struct wire_vh_chunk chunk = { .last = false };
	struct wire_header header;
	bool good;

	next.follower = h->follower;
	if (!begin(&next, s, true))
		return broken(h, next.error);
	good = TELL(h, vh_snapshot, .index = 0);
	while (good && !chunk.last) {
		struct bytes msg = receive(h, &header);

		good = !wire_vh_chunk_decode(msg, &chunk);
		if (good)
			transmit(&next, msg);
	}
	local_stop(h);
	h->process = next.process;
	return good && await_ready(h);
}

/* Do what a log would: end waits, and answer calls as if the callee did not exist. */
static void assist(struct local_host *h, struct bytes msg, struct buf *decisions)
{
	struct wire_vh_decisions made;
	struct wire_vh_wait wait;
	struct wire_vh_call call;

	if (!wire_vh_wait_decode(msg, &wait)) {
		TELL(h, vh_wake, .index = wait.index, .thread = wait.thread, .wait = wait.wait);
	} else if (!wire_vh_call_decode(msg, &call)) {
		TELL(h, vh_return, .index = call.index, .thread = call.thread, .wait = call.wait,
		     .result = WIRE_VN_RESULT_NO_GROUP);
	} else if (!wire_vh_decisions_decode(msg, &made)) {
		buf_append(decisions, msg.data, msg.len);
	}
}

bool local_request(struct local_host *h, const struct wire_vh_request *m, struct buf *decisions,
		   struct local_result *out)
{
	struct wire_vh_request request = *m;
	struct wire_header header;
	struct wire_vh_reply reply;

	request.quiet = h->follower;
	if (!tell(h, &wire_vh_request_msg, &request))
		return false;
	if (h->follower)
		transmit(h, buf_bytes(decisions));
	else
		decisions->len = 0;
	for (int i = 0; i < WAITS_MAX; i++) {
		struct bytes msg = receive(h, &header);

		if (!msg.len)
			return false;
		if (wire_vh_reply_decode(msg, &reply)) {
			assist(h, msg, decisions);
			continue;
		}
		*out = (struct local_result){ reply.error,
					      crc32c(0, reply.data.data, reply.data.len),
					      reply.effect };
		return true;
	}
	return broken(h, "the request keeps waiting, perhaps for another one");
}

bool local_state(struct local_host *h, struct wire_vh_state *out)
{
	struct wire_header header;

	return TELL(h, vh_audit, .index = 0) && !wire_vh_state_decode(receive(h, &header), out);
}
