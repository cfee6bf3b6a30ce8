// SPDX-License-Identifier: GPL-2.0-or-later
/* An agent's trust records: their enforcement, their file, and their exchange with peers. */
#include <common/secure/secure_impl.h>

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <common/env/file_work.h>
#include <common/secure/grid/reserve.h>

struct records *secure_records(struct secure *s)
{
	return s->member ? &s->member->records.set : NULL;
}

void secure_on_revocation(struct secure *s, struct env_timer *timer)
{
	if (s->member)
		s->member->records.revoked = timer;
}

bool grid_session_ready(const struct env_session *session)
{
	return session->step == STEP_OPEN && !session->ended;
}

int grid_send(struct env_session *session, const struct wire_msg *type, const void *m)
{
	uint8_t mem[WIRE_PEER_ISSUER_KEY_SIZE_MAX];
	struct buf out = buf_of(mem, sizeof(mem));
	int err = wire_encode(type, m, &out) ?: session_send(session, buf_bytes(&out));

	explicit_bzero(mem, out.len);
	return err;
}

/* The agents of a machine share the file. One that finds records missing there writes it again. */
static void file_read(struct secure *s)
{
	char path[SECURE_PATH_MAX], reason[SECURE_REASON_MAX];
	struct records_state *r = &s->member->records;
	const char *dir = s->member->credentials.dir;
	uint64_t stamp;
	int n;

	/* A file that is being written is visible before it is durable. */
	if (!*dir || r->saving)
		return;
	stamp = secure_file_stamp(secure_path(path, dir, RECORDS_FILE));
	stamp += secure_file_stamp(secure_path(path, dir, RESERVE_FILE));
	if (stamp == r->stamp)
		return;
	r->stamp = stamp;
	n = records_load(&r->set, dir, reason);
	if (n < 0)
		env_log(s->env, ENV_ERR, ENV_SUB_NET,
			"%s; the revocations in it are fetched from the other nodes", reason);
	r->saved = n < 0 ? 0 : (uint32_t)n;
}

static uint32_t revocations(const struct records *set)
{
	return records_first(set, RECORD_REVOKED + 1);
}

/**
 * struct records_job - a save of the records in the background
 * @job: the job
 * @secure: whose records
 * @dir: the credentials directory
 * @set: a copy of the records
 * @writes: the file lacks some of them
 * @reserves: this agent maintains the reserved space, which only xosd does
 * @has_reserve: that space exists; also a result
 * @reserved: all revocations are durable; also a result
 * @err: result of writing the file
 * @reason: why that failed
 */
struct records_job {
	struct file_job job;
	struct secure *secure;
	char dir[SECURE_PATH_MAX];
	struct records set;
	bool writes;
	bool reserves;
	bool has_reserve;
	bool reserved;
	int err;
	char reason[SECURE_REASON_MAX];
};

static void save_work(struct file_job *job)
{
	struct records_job *j = caa_container_of(job, struct records_job, job);

	j->err = j->writes ? records_save(&j->set, j->dir, j->reason) : 0;
	j->reserved |= !j->err;
	if (!j->reserves)
		return;
	j->has_reserve = j->has_reserve || !reserve_create(j->dir);
	j->reserved = j->reserved || !records_save_revocations(&j->set, j->dir);
}

static void save_done(struct file_job *job)
{
	struct records_job *j = caa_container_of(job, struct records_job, job);
	struct secure *s = j->secure;
	struct records_state *r = &s->member->records;
	bool outdated = j->set.n != r->set.n;

	/* Under systemd only xosd can write there. */
	if (j->err && j->err != r->save_error && (j->err != -EROFS || j->reserves))
		env_log(s->env, ENV_WARN, ENV_SUB_NET, "cannot save the trust records: %s",
			j->reason);
	r->saving = false;
	r->save_error = j->err;
	r->has_reserve = j->has_reserve;
	r->attempted = revocations(&j->set);
	if (!j->err)
		r->saved = j->set.n;
	if (j->reserved)
		r->reserved = r->attempted;
	records_exit(&j->set);
	free(j);
	if (outdated)
		secure_records_changed(s);
	else
		holder_sync(s);
}

static void save_start(struct secure *s)
{
	struct records_state *r = &s->member->records;
	const char *dir = s->member->credentials.dir;
	bool reserves = s->member->holder.enabled;
	struct records_job *j;

	if (!*dir)
		r->saved = r->set.n;
	if (r->saved == r->set.n)
		r->reserved = revocations(&r->set);
	if (!*dir || r->saving || (r->saved == r->set.n && (!reserves || r->has_reserve)))
		return;
	j = malloc(sizeof(*j));
	xassert(j);
	*j = (struct records_job){ .job = { .work = save_work, .done = save_done },
				   .secure = s,
				   .set = r->set,
				   .writes = r->saved != r->set.n,
				   .reserves = reserves,
				   .has_reserve = r->has_reserve,
				   .reserved = r->reserved == revocations(&r->set) };
	snprintf(j->dir, sizeof(j->dir), "%s", dir);
	j->set.capacity = r->set.n + 1;
	j->set.v = calloc(j->set.capacity, sizeof(*j->set.v));
	xassert(j->set.v);
	if (r->set.n)
		memcpy(j->set.v, r->set.v, r->set.n * sizeof(*j->set.v));
	r->saving = true;
	file_work_submit(&j->job);
}

/* Return: 0 if all revocations are durable, else why not. */
static int save_status(const struct records_state *r)
{
	uint32_t revoked = revocations(&r->set);

	if (r->reserved == revoked)
		return 0;
	return r->attempted == revoked && r->save_error ? r->save_error : -EINPROGRESS;
}

static uint32_t restrictions(const struct records *set)
{
	return revocations(set) + set->enrolled_only;
}

static void enforce(struct secure *s)
{
	struct records_state *r = &s->member->records;

	if (r->enforced == restrictions(&r->set))
		return;
	r->enforced = restrictions(&r->set);
	env_log(s->env, ENV_INFO, ENV_SUB_NET, "audit: revocations in force: %u",
		revocations(&r->set));
	renewal_survey(s);
	member_forget_tickets(s);
	member_recheck(s);
	keys_replace(s);
	if (r->revoked)
		env_timer_set(s->env, r->revoked, 0);
}

static void send_new(struct secure *s)
{
	struct records_state *r = &s->member->records;
	struct env_session *session, *next;
	struct bytes msg;

	if (r->sent == r->set.n)
		return;
	msg = records_encode(&r->set, true);
	if (!msg.data)
		return;
	r->sent = r->set.n;
	cds_list_for_each_entry_safe(session, next, &s->member->sessions, node) {
		if (grid_session_ready(session) && session_send(session, msg))
			session->owner.end(session->owner.ctx);
	}
	free((void *)msg.data);
}

int secure_records_commit(struct secure *s)
{
	struct records *set = &s->member->records.set;

	file_read(s);
	if (s->member->holder.enabled && secure_is_issuer(s))
		records_add(set, RECORD_HOLDER, &s->id);
	s->counters.records_full = set->refused;
	enforce(s);
	send_new(s);
	save_start(s);
	holder_sync(s);
	return save_status(&s->member->records);
}

void secure_records_changed(struct secure *s)
{
	/* The records are in force in memory, and each tick tries to save them again. */
	(void)secure_records_commit(s);
}

static void add_listed(struct member *m)
{
	const struct trust *t = &m->credentials.trust;

	for (uint32_t i = 0; i < t->revoked_n; i++) {
		if (t->revoked[i].seq == CERT_SEQ_ALL)
			records_add(&m->records.set, RECORD_REVOKED, &t->revoked[i].id);
	}
}

void grid_keep_revocations(struct secure *s)
{
	add_listed(s->member);
	secure_records_changed(s);
}

void grid_enrol(struct secure *s, gnutls_x509_crt_t crt)
{
	const struct xos_id fingerprint = cert_fingerprint(crt);
	struct cert_who who;

	if (!cert_read(crt, &who) && who.role == SECURE_ROLE_NODE)
		records_add(&s->member->records.set, RECORD_JOINED, &who.id);
	if (records_add(&s->member->records.set, RECORD_ENROLLED, &fingerprint))
		secure_records_changed(s);
}

void grid_start(struct secure *s)
{
	struct member *m = s->member;

	m->credentials.trust.records = &m->records.set;
	file_read(s);
	add_listed(m);
	m->records.enforced = restrictions(&m->records.set);
}

void grid_exit(struct secure *s)
{
	records_exit(&s->member->records.set);
	for (int i = 0; i < SECURE_SIGNED_MAX; i++)
		free(s->member->signed_users.v[i].chain);
}

void grid_hello_fill(struct env_session *session, struct wire_peer_hello *hello)
{
	session->grid.ours = holder_announcement(session->secure);
	hello->issuer_rank = session->grid.ours.rank;
	hello->has_issuer_rank = session->grid.ours.has_rank;
	hello->records = session->secure->member->records.set.digest;
	hello->has_records = true;
}

int grid_hello_recv(struct env_session *session, const struct wire_peer_hello *hello)
{
	struct records *set = &session->secure->member->records.set;
	int err = 0;

	holder_peer_set(session, &(struct wire_peer_issuer){ .issuer = hello->issuer,
							     .rank = hello->issuer_rank,
							     .has_rank = hello->has_issuer_rank });
	if (hello->records != set->digest) {
		struct bytes msg = records_encode(set, false);

		err = msg.data ? session_send(session, msg) : -ENOMEM;
		free((void *)msg.data);
	}
	/* Releases before 0.3.0 issued certificates without enrolling them. The next tick commits this. */
	if (session->has_issuer && !set->enrolled_only)
		records_add(set, RECORD_ENROLLED, &session->who.fingerprint);
	return err;
}

static int records_recv(struct secure *s, struct bytes msg)
{
	struct records *set = &s->member->records.set;
	uint32_t before = set->n;

	if (records_merge(set, msg) < 0)
		return -EBADMSG;
	if (set->n != before)
		secure_records_changed(s);
	return 0;
}

int grid_recv(struct env_session *session, uint16_t type, struct bytes msg)
{
	/* The peer may have been revoked since it sent this. */
	if (session->ended)
		return 0;
	switch (type) {
	case WIRE_PEER_RECORDS:
		return records_recv(session->secure, msg);
	case WIRE_PEER_ISSUER:
		return holder_announcement_recv(session, msg);
	case WIRE_PEER_ISSUER_KEY:
		return holder_key_recv(session, msg);
	case WIRE_PEER_USER_REQUEST:
		return user_request_recv(session, msg);
	case WIRE_PEER_USER_ISSUED:
		return user_issued_recv(session->secure, msg);
	default:
		return -EBADMSG;
	}
}
