// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The program's latest output. The leader copies it to the other replicas, outside the log and without
 * waiting, so that a successor can show it. They adopt its positions, which keeps a reader's cursor valid.
 */
#include "program_impl.h"

#include <stdio.h>

#include <common/base/minmax.h>
#include <vnode/lifecycle/lifecycle.h>

#define REQUEST_PAUSE_NS ENV_SEC

void logs_init(struct program *p)
{
	p->log.id = env_random(p->env);
	/* The output of another source may come to lie before the first position. */
	p->log.end = p->log.sent = PROGRAM_LOG_BYTES;
}

void logs_append(void *ctx, struct bytes text)
{
	struct program_log *log = ctx;

	for (size_t i = 0; i < text.len; i++)
		log->ring[log->stored++ % PROGRAM_LOG_BYTES] = text.data[i];
	log->end += text.len;
}

void logs_mark_start(struct program *p)
{
	struct program_log *log = &p->log;
	char line[128];

	if (!log->copied)
		return;
	snprintf(line, sizeof(line), "%s-- moved to %.63s --\n",
		 log->ring[(log->stored - 1) % PROGRAM_LOG_BYTES] == '\n' ? "" : "\n",
		 desired_machine(p->d->agent.desired));
	logs_append(log, bytes_str(line));
	log->copied = false;
}

void logs_read(const struct program_log *log, struct wire_prog_logs *m)
{
	uint64_t left = min_u64(log->stored, PROGRAM_LOG_BYTES), at;

	if (m->source == log->id)
		left = min_u64(left, log->end - min_u64(m->position, log->end));
	at = (log->stored - left) % PROGRAM_LOG_BYTES;
	m->text = bytes_of(log->ring + at,
			   min_u64(min_u64(left, PROGRAM_LOG_BYTES - at), WIRE_PROG_PIECE_MAX));
	m->source = log->id;
	m->position = log->end - left + m->text.len;
}

static void send_piece(struct program *p, const struct xos_addr *to,
		       const struct wire_prog_logs *piece, bool requested)
{
	VNODED_SEND(p->d, to, prog_output, .group = p->replica->id, .source = piece->source,
		    .position = piece->position - piece->text.len, .text = piece->text,
		    .requested = requested);
}

static void send_new(struct program *p)
{
	struct wire_prog_logs piece = { .source = p->log.id, .position = p->log.sent };
	struct order_info info;

	logs_read(&p->log, &piece);
	p->log.sent = piece.position;
	order_group_info(p->replica->group, &info);
	for (uint32_t i = 0; i < info.members.n; i++) {
		if (info.members.v[i].tag != info.tag && program_member_current(&info, i))
			send_piece(p, &info.members.v[i].addr, &piece, false);
	}
}

void logs_tick(struct program *p)
{
	struct program_log *log = &p->log;
	struct order_member leader;

	if (p->replica->role == ORDER_LEADER) {
		log->leader = 0;
		if (log->sent != log->end)
			send_new(p);
	} else if (!order_leader(p->replica->group, &leader)) {
		log->leader = 0;
	} else if (leader.tag != log->leader && env_now(p->env) >= log->request_ns) {
		log->leader = leader.tag;
		log->request_ns = env_now(p->env) + REQUEST_PAUSE_NS;
		send_piece(p, &leader.addr,
			   &(struct wire_prog_logs){ .source = log->id, .position = log->end },
			   false);
	}
}

static void send_missed(struct program *p, const struct xos_addr *to,
			const struct wire_prog_output *m)
{
	struct wire_prog_logs piece = { .source = m->source, .position = m->position };

	/* Otherwise the replica would get the newest output twice. */
	while (p->log.sent != p->log.end)
		send_new(p);
	for (logs_read(&p->log, &piece); piece.text.len; logs_read(&p->log, &piece))
		send_piece(p, to, &piece, true);
}

void logs_recv(struct program *p, const struct env_peer *from, const struct wire_prog_output *m)
{
	struct program_log *log = &p->log;
	bool gap = m->source != log->id || m->position > log->end;
	uint64_t known = m->requested && !gap ? log->end - m->position : 0;

	if (p->replica->role == ORDER_LEADER) {
		if (!m->text.len)
			send_missed(p, &from->addr, m);
	} else if (gap && !m->requested && (log->stored || m->position != PROGRAM_LOG_BYTES)) {
		log->leader = 0;
	} else if (known < m->text.len) {
		logs_append(log, bytes_of(m->text.data + known, m->text.len - known));
		log->id = m->source;
		log->end = log->sent = m->position + m->text.len;
		log->copied = true;
	}
}
