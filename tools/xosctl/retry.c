// SPDX-License-Identifier: GPL-2.0-or-later
#include "retry.h"

#include <unistd.h>
#include <uv.h>

#include "scratch.h"

constexpr uint32_t ATTEMPTS_MAX = 50;
constexpr uint32_t BACKOFF_US = 20000;
/* No exit status has this value. */
constexpr int STATUS_CONFLICT = 256;

/* The innermost retry() has an attempt left. */
static bool may_repeat;

struct command_attempt {
	int (*run)(struct args *args);
	const struct args *args;
};

int conflict(const char *why)
{
	return may_repeat ? STATUS_CONFLICT : fail(EXIT_REFUSED, "%s", why);
}

bool is_conflict(int status)
{
	return status == STATUS_CONFLICT;
}

int retry(int (*attempt)(void *ctx), void *ctx)
{
	const bool outer = may_repeat;
	int status;

	for (uint32_t i = 1;; i++) {
		may_repeat = i < ATTEMPTS_MAX;
		status = attempt(ctx);
		if (status != STATUS_CONFLICT)
			break;
		usleep((useconds_t)(uv_hrtime() % BACKOFF_US * i));
	}
	may_repeat = outer;
	return status;
}

/* Parsers change the words in place. */
static int run_copy(void *ctx)
{
	const struct command_attempt *c = ctx;
	struct args copy = { c->args->argc,
			     scratch_alloc((size_t)(c->args->argc + 1) * sizeof(*copy.argv)) };

	for (int i = 0; i < copy.argc; i++)
		copy.argv[i] = scratch_text(bytes_str(c->args->argv[i]));
	return c->run(&copy);
}

int retry_command(int (*run)(struct args *args), struct args *args)
{
	return retry(run_copy, &(struct command_attempt){ run, args });
}
