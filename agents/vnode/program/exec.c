// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Relays the packets of "xosctl vnode exec" to xos-runner. Calls can be repeated, also at the next
 * primary. A session belongs to one start of the program, so its command runs at most once.
 */
#include "program_impl.h"

#include <stdlib.h>
#include <unistd.h>

#include <common/wire/send_fd.h>

/* The command is killed when its client has been silent for this long. */
#define EXEC_SILENT_NS (30 * ENV_SEC)

struct exec_session {
	struct program *program;
	struct exec_session **slot;
	int sock;
	struct env_timer silent;
	/* To the latest step. */
	struct wire_prog_exec reply;
	uint8_t packet[WIRE_RUN_OUTPUT_SIZE_MAX];
};

static void close_session(void *ctx)
{
	struct exec_session *s = ctx;

	env_timer_cancel(s->program->env, &s->silent);
	close(s->sock);
	*s->slot = NULL;
	free(s);
}

void exec_close_all(struct program *p)
{
	for (int i = 0; i < PROGRAM_EXECS_MAX; i++) {
		if (p->instance.execs[i])
			close_session(p->instance.execs[i]);
	}
}

/* With @id 0, a free slot. */
static struct exec_session **find_slot(struct program *p, uint64_t id)
{
	for (int i = 0; i < PROGRAM_EXECS_MAX; i++) {
		struct exec_session **slot = &p->instance.execs[i];

		if ((*slot ? (*slot)->reply.session : 0) == id)
			return slot;
	}
	return NULL;
}

static const char *open_session(struct program *p, struct exec_session **slot)
{
	uint8_t memory[WIRE_RUN_EXEC_SIZE_MAX];
	struct buf b = buf_of(memory, sizeof(memory));
	struct exec_session *s;
	int pair[2], err;

	if (!program_serving(p) && p->supervisor.state != WIRE_PROG_STATE_STARTING)
		return "the program is not running; see 'xosctl vnode status'";
	s = calloc(1, sizeof(*s));
	if (!s || socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair)) {
		free(s);
		return "vnoded is out of memory or descriptors";
	}
	*slot = s;
	s->program = p;
	s->slot = slot;
	s->sock = pair[0];
	s->silent = (struct env_timer){ .fire = close_session, .ctx = s };
	s->reply.session = env_random(p->env) | 1;
	err = !program_active(p) || wire_run_exec_encode(&(struct wire_run_exec){ 0 }, &b) ||
	      wire_send_fd(p->instance.link.fd, buf_bytes(&b), pair[1], 0);
	close(pair[1]);
	if (!err)
		return NULL;
	close_session(s);
	return "xos-runner does not respond; try again";
}

static bool advance(struct exec_session *s, struct bytes input)
{
	ssize_t len = recv(s->sock, s->packet, sizeof(s->packet), MSG_DONTWAIT);

	if (!len || (len < 0 && errno != EAGAIN))
		return false;
	s->reply.step++;
	s->reply.packet = bytes_of(s->packet, len > 0 ? (size_t)len : 0);
	s->reply.full = input.len && wire_send_fd(s->sock, input, -1, MSG_DONTWAIT);
	return true;
}

const char *exec_step(struct program *p, struct wire_prog_exec *m)
{
	struct exec_session **slot = find_slot(p, m->session), *s;
	const char *why;

	if (!slot && m->session)
		return "the command was interrupted, and may have had an effect: the program has stopped or moved, or xosctl was suspended";
	if (!slot) {
		p->d->programs.stats.execs_full++;
		return "too many commands run beside the program; try again when one has ended";
	}
	why = m->session ? NULL : open_session(p, slot);
	if (why)
		return why;
	s = *slot;
	if (m->close || (m->step == s->reply.step + 1 && !advance(s, m->packet))) {
		close_session(s);
		return m->close ?
			       NULL :
			       "the command was interrupted, and may have had an effect; see 'xosctl vnode logs'";
	}
	env_timer_set(p->env, &s->silent, EXEC_SILENT_NS);
	*m = s->reply;
	return NULL;
}
