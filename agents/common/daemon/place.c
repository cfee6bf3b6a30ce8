// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/daemon/place.h>

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <common/base/assert.h>
#include <common/daemon/agent.h>
#include <common/daemon/datadir.h>
#include <common/daemon/health.h>
#include <common/daemon/log.h>
#include <common/secure/file_batch.h>
#include <common/wire/generated/suspect.h>

#define PLACE	 "place"
#define REFUSED	 "copy-refused"
#define ACCEPTED "copy-accepted"

#define CHECK_NS      (3 * ENV_SEC)
#define CHECK_POLL_NS (10 * ENV_MS)
/* A copy is reported for this long after it was last seen. */
#define REPORT_NS     (600 * ENV_SEC)
/* Counters reserved at a time. They count nanoseconds at start, so this is only 67 ms ahead. */
#define COUNTER_STEP  (1ULL << 26)
#define COUNTER_NS    (10 * ENV_SEC)

static const char *path_of(const struct agent *a, const char *name, char *out)
{
	snprintf(out, AGENT_PATH_MAX, "%s/%s", a->config->data_dir, name);
	return out;
}

/* Return: false if the file cannot be read. */
static bool text_read(const struct agent *a, const char *name, char *out, size_t size)
{
	char path[AGENT_PATH_MAX];
	int fd = open(path_of(a, name, path), O_RDONLY | O_CLOEXEC);
	ssize_t n = fd < 0 ? -1 : read(fd, out, size - 1);

	if (fd >= 0)
		close(fd);
	out[n < 0 ? 0 : n] = 0;
	return n >= 0;
}

static int refusal_log(const struct agent *a, const char *why)
{
	log_say(ENV_ERR, "%s", why);
	log_say(ENV_ERR,
		"to make this machine a new node, empty %s and use new credentials; to use this copy "
		"instead of the original, stop the original for good and rename " REFUSED
		" in that directory to " ACCEPTED,
		a->config->data_dir);
	return -1;
}

/* @ctx names the event. The agent waits for the write before it exits. */
static void recorded(void *ctx, int err, const char *reason)
{
	if (err)
		log_say(ENV_ERR, "the %s is not recorded: %s", (const char *)ctx, reason);
}

int place_refuse(struct agent *a, const char *why)
{
	char text[HEALTH_TEXT_MAX], self[PLACE_TEXT_MAX], path[AGENT_PATH_MAX];
	int n = snprintf(text, sizeof(text) - 1,
			 "duplicate node identity: the data directory of %s is a copy: %.300s",
			 place_text(a->place.machine, &env_uv_self(a->env)->addr, self), why);

	refusal_log(a, text);
	memcpy(text + n, "\n", 2);
	file_write_later(path_of(a, REFUSED, path), 0600, bytes_str(text), recorded,
			 (void *)"refusal");
	return -1;
}

void place_rolled_back(struct agent *a)
{
	char path[AGENT_PATH_MAX];

	log_say(ENV_ERR,
		"this machine has gone back in time, as after a restored snapshot: another node has seen "
		"a later state of %s. The next start replaces the data with copies from the other replicas",
		a->config->data_dir);
	file_write_later(path_of(a, ACCEPTED, path), 0600, bytes_str(""), recorded,
			 (void *)"rollback");
}

void place_accepted(struct agent *a)
{
	char path[AGENT_PATH_MAX];

	if (a->place.accepted && unlink(path_of(a, ACCEPTED, path)) && errno != ENOENT)
		log_say(ENV_WARN, "cannot remove %s: %s", path, strerror(errno));
	a->place.accepted = false;
}

int place_open(struct agent *a)
{
	char text[HEALTH_TEXT_MAX];
	struct agent_place *p = &a->place;
	char *counter;

	if (!*p->machine && gethostname(p->machine, sizeof(p->machine) - 1))
		*p->machine = 0;
	if (text_read(a, REFUSED, text, sizeof(text))) {
		text[strcspn(text, "\n")] = 0;
		return refusal_log(a, text);
	}
	p->accepted = text_read(a, ACCEPTED, text, sizeof(text));
	/* "address ADDRESS\ncounter N\n". Without it, the agent starts as earlier releases did. */
	text_read(a, PLACE, text, sizeof(text));
	if (datadir_checksum_remove(text) == -EBADMSG) {
		log_say(ENV_WARN, "%s/" PLACE " is damaged; writing a new one",
			a->config->data_dir);
		return 0;
	}
	counter = strstr(text, "\ncounter ");
	if (!counter || strncmp(text, "address ", strlen("address ")) != 0)
		return 0;
	*counter = 0;
	p->counter_limit = strtoull(counter + strlen("\ncounter "), NULL, 10);
	if (p->counter_limit > INT64_MAX || xos_addr_parse(text + strlen("address "), 0, &p->was)) {
		p->counter_limit = 0;
		p->was.port = 0;
	}
	return 0;
}

static void copy_forget(void *ctx)
{
	health_clear(HEALTH_duplicate_node,
		     "no copy of a data directory has started for 10 minutes");
}

void place_copy_seen(struct agent *a, const char *copy, const char *original)
{
	const struct health_problem *problem = health_get(HEALTH_duplicate_node);
	bool reported = problem->level != HEALTH_OK;
	char before[HEALTH_TEXT_MAX];

	memcpy(before, problem->text, sizeof(before));
	health_report(
		HEALTH_duplicate_node, HEALTH_WARNING,
		"duplicate node identity: %s was started with a copy of the data directory of "
		"%s and is refused; empty the data directory of the copy",
		copy, original);
	if (reported && strcmp(before, problem->text) != 0)
		log_say(ENV_WARN, "%s", problem->text);
	a->place.copy_timer.fire = copy_forget;
	env_timer_set(env_uv_env(a->env), &a->place.copy_timer, REPORT_NS);
}

/* A stream has led to another process with this agent's identity. */
static void twin_met(void *ctx, const struct xos_addr *addr, const char *machine, bool outgoing)
{
	char other[PLACE_TEXT_MAX], self[PLACE_TEXT_MAX];
	struct agent *a = ctx;

	place_text(machine, addr, other);
	if (outgoing)
		memcpy(a->place.original, other, sizeof(other));
	else
		place_copy_seen(a, other,
				place_text(a->place.machine, &env_uv_self(a->env)->addr, self));
}

static void check_poll(void *ctx)
{
	struct agent *a = ctx;
	const struct env_uv_counters *c = env_uv_counters(a->env);
	struct env *env = env_uv_env(a->env);

	if (c->connected || c->connect_failed || env_now(env) - a->place.since_ns >= CHECK_NS)
		env_uv_stop(a->env, 0);
	else
		env_timer_set(env, &a->place.timer, CHECK_POLL_NS);
}

/* Open a stream to the previous address; its greeting tells who is there. */
static void original_find(struct agent *a)
{
	uint8_t mem[WIRE_SUSPECT_PING_SIZE_MAX];
	struct buf ping = buf_of(mem, sizeof(mem));
	struct env *env = env_uv_env(a->env);
	char text[XOS_ADDR_STR_MAX];

	log_say(ENV_INFO, "the address has changed; checking that this node no longer runs at %s",
		xos_addr_format(&a->place.was, text));
	if (wire_suspect_ping_encode(&(struct wire_suspect_ping){ .seq = 0 }, &ping) ||
	    env_send(env, &a->place.was, ENV_STREAM, buf_bytes(&ping)))
		return;
	a->place.since_ns = env_now(env);
	a->place.timer = (struct env_timer){ .fire = check_poll, .ctx = a };
	env_timer_set(env, &a->place.timer, CHECK_POLL_NS);
	env_uv_run(a->env);
}

/* A full disk must not keep the agent from starting; the timer tries again. */
static void place_written(void *ctx, int err, const char *reason)
{
	struct agent_place *p = ctx;

	if (err)
		log_say(ENV_DEBUG, "%s", reason);
	else
		p->counter_limit = p->next_limit;
	p->next_limit = 0;
}

static void place_write(struct agent *a)
{
	char text[XOS_ADDR_STR_MAX + 64], addr[XOS_ADDR_STR_MAX], path[AGENT_PATH_MAX];

	a->place.next_limit = secure_counter(a->secure) + COUNTER_STEP;
	snprintf(text, sizeof(text), "address %s\ncounter %" PRIu64 "\n",
		 xos_addr_format(&env_uv_self(a->env)->addr, addr), a->place.next_limit);
	datadir_checksum_add(text, sizeof(text));
	file_write_later(path_of(a, PLACE, path), 0600, bytes_str(text), place_written, &a->place);
}

static void counter_renew(void *ctx)
{
	struct agent *a = ctx;

	if (!a->place.next_limit &&
	    secure_counter(a->secure) + COUNTER_STEP / 2 > a->place.counter_limit)
		place_write(a);
	env_timer_set(env_uv_env(a->env), &a->place.timer, COUNTER_NS);
}

int place_check(struct agent *a)
{
	char why[PLACE_TEXT_MAX + 64];
	struct agent_place *p = &a->place;

	secure_on_twin(a->secure, twin_met, a);
	if (p->was.port && !xos_addr_eq(&p->was, &env_uv_self(a->env)->addr))
		original_find(a);
	if (*p->original) {
		place_accepted(a);
		snprintf(why, sizeof(why), "the original is running on %s", p->original);
		return place_refuse(a, why);
	}
	p->timer = (struct env_timer){ .fire = counter_renew, .ctx = a };
	counter_renew(a);
	return 0;
}
