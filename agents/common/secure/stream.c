// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Streams: a TLS 1.3 session over the bytes of env_uv.c. Everything that
 * arrives is consumed by GnuTLS at once, everything that it sends goes to the
 * owner's queue at once; so neither end ever waits in here.
 */
#include <common/secure/secure_impl.h>

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <common/base/assert.h>
#include <common/base/be.h>
#include <common/env/io/link.h>
#include <common/env/level.h>
#include <common/wire/generated/peer.h>
#include <common/wire/wire.h>

/* What a peer may send before it is known: a handshake with certificates, and a greeting. */
#define EARLY_MAX (64 * 1024)
/* A greeting may carry attributes of later versions, up to here. */
#define HELLO_MAX 4096

static int output(void *ctx, struct bytes data)
{
	struct env_session *s = ctx;

	return s->owner.output(s->owner.ctx, data);
}

static int insecure_session_init(struct env_session *s)
{
	struct secure *sec = s->secure;

	gnutls_db_set_ptr(s->io.tls, sec);
	return gnutls_credentials_set(s->io.tls, GNUTLS_CRD_PSK,
				      s->client ? (void *)sec->psk_client :
						  (void *)sec->psk_server) ?
		       -EIO :
		       0;
}

int secure_session_new(struct env_guard *guard, bool client, const struct env_peer *self,
		       const struct xos_addr *addr, const struct env_session_owner *owner,
		       struct env_session **out)
{
	/* All agents prefer the same group, so a second key share would never be used. */
	unsigned int flags = client ? GNUTLS_CLIENT | GNUTLS_KEY_SHARE_TOP : GNUTLS_SERVER;
	struct secure *sec = secure_of(guard);
	struct env_session *s = calloc(1, sizeof(*s));
	int err;

	if (!s)
		return -ENOMEM;
	s->secure = sec;
	s->owner = *owner;
	s->self = *self;
	s->addr = *addr;
	s->client = client;
	CDS_INIT_LIST_HEAD(&s->node);
	s->io = (struct tls_io){ .output = output, .ctx = s };
	err = tls_io_init(&s->io, flags | (sec->member ? 0 : GNUTLS_NO_TICKETS), sec->priority);
	if (!err)
		err = sec->member ? member_session_init(s) : insecure_session_init(s);
	if (err) {
		secure_session_free(s);
		return err;
	}
	*out = s;
	return 0;
}

void secure_session_free(struct env_session *s)
{
	tls_io_exit(&s->io);
	member_session_exit(s);
	free(s->plain.data);
	free(s);
}

int session_send(struct env_session *s, struct bytes msgs)
{
	return s->link ? output(s, msgs) : tls_io_send(&s->io, msgs);
}

static int hello_send(struct env_session *s)
{
	struct wire_peer_hello hello = {
		.id = s->self.id,
		.addr = s->self.addr,
		.wire_version = WIRE_VERSION,
		.program = bytes_str(s->secure->program),
		.has_program = true,
		.machine = bytes_str(s->secure->machine),
		.has_machine = s->secure->machine[0],
		.has_trust = s->secure->member,
		.has_keys = s->secure->member,
		.issuer = s->secure->member && s->secure->member->credentials.issuer,
		.checking = s->secure->releases.checking,
		.level = FEATURE_LEVEL_MAX,
		.has_level = true,
		.grid_level = s->secure->env->feature_level,
		.has_grid_level = s->secure->env->feature_level,
	};
	uint8_t mem[WIRE_PEER_HELLO_SIZE_MAX];
	struct buf out = buf_of(mem, sizeof(mem));
	int err;

	if (s->secure->member) {
		hello.trust = trust_digest(&s->secure->member->credentials.trust);
		hello.keys = keyring_digest(&s->secure->member->keyring);
		grid_hello_fill(s, &hello);
	}
	err = wire_peer_hello_encode(&hello, &out);
	xassert(!err);
	return session_send(s, buf_bytes(&out));
}

/* The agents of one machine share an identity, so the program must be the same, too. */
static void twin_report(struct env_session *s, const struct wire_peer_hello *hello)
{
	char machine[WIRE_PEER_HELLO_MACHINE_LEN_MAX + 1] = "";
	struct secure *sec = s->secure;
	size_t len = strcspn(sec->program, " ");

	if (!sec->twin || xos_addr_eq(&hello->addr, &s->self.addr) || hello->program.len < len ||
	    !bytes_eq(bytes_of(hello->program.data, len), bytes_of(sec->program, len)) ||
	    (sec->member && !xos_id_eq(&s->who.id, &sec->id)))
		return;
	if (hello->machine.len)
		memcpy(machine, hello->machine.data, hello->machine.len);
	sec->twin(sec->twin_ctx, &hello->addr, machine, s->client);
}

static int hello_recv(struct env_session *s, struct bytes msg)
{
	struct secure *sec = s->secure;
	struct wire_peer_hello hello;
	struct env_peer peer;
	int err;

	if (wire_peer_hello_decode(msg, &hello) || xos_id_is_zero(&hello.id)) {
		secure_refuse(sec, &sec->counters.stream_hello, "stream", "invalid greeting");
		return -EPROTO;
	}
	if (xos_id_eq(&hello.id, &sec->id)) {
		secure_refuse(sec, &sec->counters.stream_self, "stream",
			      "it comes from this node itself");
		twin_report(s, &hello);
		return -EACCES;
	}
	peer = (struct env_peer){ .id = hello.id, .addr = hello.addr };
	err = sec->member ? member_session_claim(s, &peer) : 0;
	if (!err)
		err = release_greeted(sec, &hello);
	if (err)
		return err;
	if (sec->member && xos_id_eq(&s->who.id, &sec->member->renewal.revoker.id))
		sec->member->renewal.revoker.role = SECURE_ROLE_NONE;
	s->step = STEP_OPEN;
	s->is_issuer = hello.issuer;
	sec->counters.stream_opened++;
	if (sec->member && gnutls_session_is_resumed(s->io.tls))
		sec->counters.stream_resumed++;
	err = s->owner.opened(s->owner.ctx, &peer);
	if (sec->releases.checking)
		return err;
	if (!err && sec->member && hello.has_trust &&
	    hello.trust != trust_digest(&sec->member->credentials.trust))
		err = trust_send(s);
	if (!err && sec->member)
		err = grid_hello_recv(s, &hello);
	if (!err && sec->member && hello.has_keys)
		err = keys_meet(s, hello.keys);
	if (!err && sec->member && hello.issuer)
		server_request(sec);
	return err;
}

static int handshake(struct env_session *s)
{
	struct secure *sec = s->secure;
	int err;

	err = tls_io_handshake(&s->io);
	if (!err)
		return 0;
	if (err < 0) {
		if (s->io.output_err)
			return s->io.output_err;
		secure_refuse(sec, &sec->counters.stream_auth, "stream", gnutls_strerror(err));
		return -EACCES;
	}
	if (gnutls_protocol_get_version(s->io.tls) != GNUTLS_TLS1_3 ||
	    (!sec->member && gnutls_auth_get_type(s->io.tls) != GNUTLS_CRD_PSK)) {
		secure_refuse(sec, &sec->counters.stream_auth, "stream",
			      "the peer does not use the group key");
		return -EACCES;
	}
	err = sec->member ? member_session_check(s) : 0;
	if (err || s->step != STEP_HANDSHAKE)
		return err;
	s->step = STEP_HELLO;
	return hello_send(s) ?: sec->member ? trust_introduce(s) : 0;
}

int secure_session_start(struct env_session *s)
{
	return handshake(s);
}

static int frame_bad(struct env_session *s)
{
	secure_refuse(s->secure, &s->secure->counters.stream_frame, "stream", "no message");
	return -EBADMSG;
}

/* Messages that the guard keeps for itself. */
static int guard_recv(struct env_session *s, uint16_t type, struct bytes msg)
{
	int err;

	/* A check of the releases needs the datagram keys, which alone are never written to a file. */
	if (s->secure->releases.checking && type != WIRE_PEER_KEYS)
		err = 0;
	else if (type == WIRE_PEER_AUTHORITY || type == WIRE_PEER_REVOKED)
		err = trust_recv(s, type, msg);
	else if (type == WIRE_PEER_KEYS)
		err = keys_recv(s, msg);
	else if (type == WIRE_PEER_RENEW)
		err = renew_recv(s, msg);
	else if (type == WIRE_PEER_ISSUED)
		err = issued_recv(s, msg);
	else
		err = grid_recv(s, type, msg);
	/* There may have been secrets in it; it lies in our own buffer. */
	explicit_bzero((void *)msg.data, msg.len);
	return err ? frame_bad(s) : 0;
}

/* A whole message of an open stream; the greeting comes once. */
static int message_recv(struct env_session *s, struct bytes msg)
{
	uint16_t type = be16_load(msg.data + WIRE_OFF_TYPE);

	if (type == WIRE_PEER_HELLO) {
		secure_refuse(s->secure, &s->secure->counters.stream_hello, "stream",
			      "a second greeting");
		return -EPROTO;
	}
	if (s->secure->member && (type & 0xff00) == (WIRE_PEER_HELLO & 0xff00))
		return guard_recv(s, type, msg);
	return s->owner.input(s->owner.ctx, msg);
}

static size_t early_max(const struct env_session *s)
{
	return s->step == STEP_LAPSED ? WIRE_PEER_ISSUED_SIZE_MAX : HELLO_MAX;
}

/* A whole message before the stream is open. */
static int early_recv(struct env_session *s, struct bytes msg)
{
	uint16_t type = be16_load(msg.data + WIRE_OFF_TYPE);

	if (s->secure->releases.checking && (s->step != STEP_HELLO || type != WIRE_PEER_HELLO))
		return -ECONNRESET;
	if (s->step == STEP_JOIN)
		return join_recv(s, msg);
	if (s->step == STEP_OUTDATED)
		return trust_catch_up(s, type, msg);
	/* The other end closes when it has read its certificate; the handshake timeout applies. */
	if (s->step == STEP_GRANTED)
		return 0;
	/* Also in STEP_HELLO: by the issuer's clock this node may have expired already. */
	if (type == WIRE_PEER_ISSUED && s->secure->member)
		return issued_recv(s, msg) ? frame_bad(s) : -ECONNRESET;
	return s->step == STEP_HELLO ? hello_recv(s, msg) : -ECONNRESET;
}

/* Hand out the whole messages in @plain; what remains moves to its front. */
static int frames(struct env_session *s)
{
	struct queue *plain = &s->plain;
	size_t at = 0, len;
	int err = 0;

	while (!err) {
		struct bytes rest = bytes_of(plain->data + at, plain->len - at);

		err = wire_frame_len(rest, &len);
		if (err == -EAGAIN) {
			err = 0;
			break;
		}
		if (err || (s->step != STEP_OPEN && len > early_max(s)))
			return frame_bad(s);
		if (len > rest.len) {
			err = queue_reserve(plain, &s->secure->spare,
					    len - rest.len + TLS_RECORD_MAX);
			break;
		}
		rest.len = len;
		at += len;
		err = s->step == STEP_OPEN ? message_recv(s, rest) : early_recv(s, rest);
	}
	plain->len -= at;
	memmove(plain->data, plain->data + at, plain->len);
	return err;
}

/* These three run on the I/O thread. */
static int link_decode(void *ctx, struct bytes data)
{
	struct env_session *s = ctx;
	uint8_t plain[TLS_RECORD_MAX];
	ssize_t n;

	s->io.in = data;
	while ((n = tls_io_recv(&s->io, plain, sizeof(plain))) > 0) {
		int err = io_codec_deliver(s->link, bytes_of(plain, (size_t)n));

		explicit_bzero(plain, (size_t)n);
		if (err)
			return err;
	}
	if (n == GNUTLS_E_AGAIN)
		return 0;
	s->record_err = (int)n;
	return -ECONNRESET;
}

static int link_encode(void *ctx, struct bytes data)
{
	return tls_io_send(&((struct env_session *)ctx)->io, data);
}

static void link_finish(void *ctx)
{
	tls_io_end(&((struct env_session *)ctx)->io);
}

void secure_session_offload(struct env_session *s, struct io_link *link)
{
	static const struct io_codec codec = { link_decode, link_encode, link_finish };

	xassert(s->step == STEP_OPEN && !s->link && !s->io.in.len);
	s->link = link;
	s->io.output = io_codec_send;
	s->io.ctx = link;
	io_link_start(link, &codec, s);
}

static int plaintext_feed(struct env_session *s, struct bytes in)
{
	int err = queue_add(&s->plain, &s->secure->spare, in.data, in.len) ?: frames(s);

	if (!s->plain.len)
		queue_drop(&s->plain, &s->secure->spare);
	return err;
}

/*
 * A revoked node gets no trust records, so it learns of its revocation only from the alert of a
 * verified peer.
 */
static void alert_recv(struct env_session *s)
{
	struct secure *sec = s->secure;

	if (sec->member && s->step == STEP_HELLO &&
	    gnutls_alert_get(s->io.tls) == ALERT_NODE_REVOKED)
		sec->member->renewal.revoker = s->who;
}

int secure_session_feed(struct env_session *s, struct bytes in)
{
	struct secure *sec = s->secure;
	struct queue *plain = &s->plain;
	ssize_t n;
	int err;

	if (s->link)
		return plaintext_feed(s, in);
	xassert(!s->io.in.len);
	if (s->step != STEP_OPEN && s->early > EARLY_MAX) {
		secure_refuse(sec, &sec->counters.stream_auth, "stream",
			      "the handshake is too long");
		return -EACCES;
	}
	/* The last of it may come with messages that follow: only what came before counts. */
	if (s->step != STEP_OPEN)
		s->early += in.len;
	s->io.in = in;
	if (s->step == STEP_HANDSHAKE) {
		err = handshake(s);
		if (err || s->step == STEP_HANDSHAKE)
			goto out;
	}
	for (;;) {
		err = queue_reserve(plain, &sec->spare, TLS_RECORD_MAX);
		if (err)
			break;
		n = tls_io_recv(&s->io, plain->data + plain->len, plain->cap - plain->len);
		if (n == GNUTLS_E_AGAIN)
			break;
		if (n == GNUTLS_E_FATAL_ALERT_RECEIVED)
			alert_recv(s);
		if (n <= 0) {
			/* 0: the other end closed properly. */
			err = -ECONNRESET;
			if (n)
				secure_refuse(sec,
					      s->step != STEP_OPEN ? &sec->counters.stream_auth :
								     &sec->counters.stream_record,
					      "stream", gnutls_strerror((int)n));
			break;
		}
		if (s->client && !s->saved && sec->member && s->step >= STEP_HELLO)
			member_session_save(s);
		plain->len += (size_t)n;
		err = frames(s);
		if (err)
			break;
	}
	/* Only a message that has begun keeps its memory. */
	if (!plain->len)
		queue_drop(plain, &sec->spare);
out:
	s->io.in = bytes_of(NULL, 0);
	return err;
}

void secure_session_close(struct env_session *s)
{
	if (s->step == STEP_OPEN && !s->link)
		tls_io_end(&s->io);
}

/* During a handshake the owner says that the connection ended. */
void secure_session_cut(struct env_session *s)
{
	struct secure *sec = s->secure;

	if (s->step != STEP_OPEN)
		sec->counters.stream_cut++;
	else if (s->record_err)
		secure_refuse(sec, &sec->counters.stream_record, "stream",
			      gnutls_strerror(s->record_err));
	else if (!s->ended && !(s->link && io_link_status(s->link)->codec_err))
		secure_refuse(sec, &sec->counters.stream_cut, "stream",
			      "the peer closed the connection without a TLS close_notify");
}

int secure_session_write(struct env_session *s, struct bytes msgs)
{
	xassert(s->step == STEP_OPEN);
	return session_send(s, msgs);
}

bool secure_session_needed(struct env_session *s)
{
	/* Both only rise. */
	uint64_t dgrams = s->pair.counter + s->pair.top, before = s->dgrams;

	s->dgrams = dgrams;
	return dgrams != before || (s->secure->member && renew_needs(s));
}
