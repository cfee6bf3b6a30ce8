// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The lock is an entry of the desired state. A child process renews its version, and removes it as
 * soon as the command ends, even by SIGKILL. If the machine fails, a waiting command sees the same
 * version for EXPIRY_NS and takes over, so no clocks are compared. On its own machine, a command
 * also locks one byte of the run directory, which shows at once whether it still runs.
 */
#include "lock.h"

#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>
#include <uv.h>

#include "agent.h"
#include "backup/scheduled.h"
#include "desired.h"
#include "failure.h"
#include "plan.h"
#include "record.h"

#define KIND	    "lock"
#define NAME	    "apply"
#define RENEW_MS    5000
#define EXPIRY_NS   (6 * 1000000ULL * RENEW_MS)
#define WAIT_NS	    (20 * EXPIRY_NS)
#define POLL_US	    250000
#define WRITE_TRIES 5

/* The entry as it was just read. @version is 0 if there is none. */
struct lock_entry {
	uint64_t version;
	bool own;
	bool ended;
	const char *holder;
};

bool lock_is_taken(const struct desired_state *s)
{
	return desired_find(s, KIND, NAME);
}

static struct flock byte_lock(short type, uint64_t at)
{
	return (struct flock){ .l_type = type, .l_start = (off_t)at, .l_len = 1 };
}

/* A value has the holder's description, this text, and the offset of the locked byte. */
static const char *local_place(void)
{
	return scratch_printf("\n%s %s\n", desired_local_machine(), xosctl.run_dir);
}

static bool has_ended(const struct apply_lock *l, const char *value)
{
	const char *place = local_place(), *found = strstr(value, place);
	struct flock f = byte_lock(F_WRLCK, found ? strtoull(found + strlen(place), NULL, 10) : 0);

	return found && !fcntl(l->dir, F_OFD_GETLK, &f) && f.l_type == F_UNLCK;
}

static int entry_read(const struct apply_lock *l, struct lock_entry *out)
{
	struct desired_state *s = NULL;
	int status = desired_read_fresh(&s);
	const struct desired_entry *e = status ? NULL : desired_find(s, KIND, NAME);

	*out = (struct lock_entry){ .holder = "" };
	if (e) {
		char *text = scratch_text(e->value);
		bool ended = has_ended(l, text);

		*out = (struct lock_entry){ e->version, bytes_eq(e->value, l->holder), ended,
					    strsep(&text, "\n") };
	}
	free(s);
	return status;
}

static int entry_write(const struct apply_lock *l, uint64_t expected, bool remove)
{
	const struct desired_change c = { .kind = KIND,
					  .name = NAME,
					  .value = l->holder,
					  .remove = remove,
					  .touch = true,
					  .conditional = true,
					  .expected = expected };

	return desired_write(&c, 1, NULL);
}

static bool entry_remove(const struct apply_lock *l)
{
	struct lock_entry e;

	return !entry_read(l, &e) && (!e.own || !entry_write(l, e.version, true));
}

__attribute__((noreturn)) static void renew(struct apply_lock *l, int parent)
{
	struct lock_entry e;

	close(l->dir);
	l->dir = -1;
	setsid();
	agent_disconnect_all();
	failure_options.quiet = true;
	while (poll(&(struct pollfd){ .fd = parent, .events = POLLIN }, 1, RENEW_MS) <= 0) {
		if (!entry_read(l, &e) && e.own)
			entry_write(l, e.version, false);
	}
	/* The command does not wait for a store that is unavailable. */
	if (!entry_remove(l) && !daemon(true, false)) {
		for (uint64_t end = uv_hrtime() + 2 * EXPIRY_NS;
		     !entry_remove(l) && uv_hrtime() < end;)
			usleep(POLL_US);
	}
	_exit(EXIT_OK);
}

static int start_renewer(struct apply_lock *l)
{
	uint64_t nonce = uv_hrtime();
	struct flock f = byte_lock(F_RDLCK, nonce);
	int ends[2];

	l->dir = open(xosctl.run_dir, O_RDONLY | O_CLOEXEC);
	l->holder = bytes_str(scratch_printf(
		"%s on %s (process %d)%s%" PRIu64, record_person(), desired_local_machine(),
		getpid(), l->dir < 0 || fcntl(l->dir, F_OFD_SETLK, &f) ? "\n" : local_place(),
		nonce));
	if (pipe2(ends, O_CLOEXEC))
		return fail(EXIT_REFUSED, "cannot create a pipe: %m");
	l->pipe = ends[1];
	l->renewer = fork();
	if (l->renewer <= 0)
		close(ends[1]);
	if (!l->renewer)
		renew(l, ends[0]);
	close(ends[0]);
	return l->renewer > 0 ? EXIT_OK : fail(EXIT_REFUSED, "cannot start a process: %m");
}

int lock_take(struct apply_lock *l, uint64_t *version)
{
	uint64_t began = uv_hrtime(), seen_ns = began;
	struct lock_entry e, seen = { .holder = "" };
	int status = start_renewer(l), tries = 0;

	for (; status == EXIT_OK && !(status = entry_read(l, &e)); seen = e) {
		*version = e.version;
		if (e.own)
			break;
		if (e.version != seen.version) {
			seen_ns = uv_hrtime();
			tries = 0;
		}
		if (!e.version || e.ended || uv_hrtime() - seen_ns > EXPIRY_NS) {
			/* The next read shows the outcome; another command may have been faster. */
			failure_options.quiet = ++tries < WRITE_TRIES;
			status = entry_write(l, e.version, false);
			status = failure_options.quiet ? EXIT_OK : status;
			failure_options.quiet = false;
			continue;
		}
		if (uv_hrtime() - began > WAIT_NS)
			return fail(EXIT_TIMEOUT,
				    "%s is still applying a file; nothing was changed", e.holder);
		if (strcmp(e.holder, seen.holder) != 0 && !print_options.json)
			fprintf(stderr, "Waiting: %s is applying a file.\n", e.holder);
		usleep(POLL_US);
	}
	return status;
}

int lock_check(const struct apply_lock *l)
{
	struct desired_state *s = NULL;
	int status = desired_read_fresh(&s) ?: backup_check_restored(s);
	const struct desired_entry *e = status ? NULL : desired_find(s, KIND, NAME);
	bool own = e && bytes_eq(e->value, l->holder);

	free(s);
	if (status != EXIT_OK || own)
		return status;
	return fail(
		EXIT_REFUSED,
		"another \"xosctl apply\" took over while this one did not reach the store; see \"xosctl history\"");
}

void lock_release(struct apply_lock *l)
{
	if (l->renewer <= 0)
		return;
	close(l->pipe);
	close(l->dir);
	waitpid(l->renewer, NULL, 0);
	l->renewer = 0;
}
