// SPDX-License-Identifier: GPL-2.0-or-later
/* How long "vnode place" waits, with a scripted vnoded and without pauses. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>
#include <time.h>

#undef fail
#define nanosleep(t, left) ((void)(t))
#include "tools/xosctl/vnode/place.c" /* NOLINT(bugprone-suspicious-include) */

/* Only the rest of place.c uses these. */
struct xosctl xosctl;
#pragma weak agent_call
#pragma weak agent_open
#pragma weak args_end
#pragma weak args_match
#pragma weak args_next
#pragma weak args_positive
#pragma weak select_check_placement
#pragma weak vnode_open_patient

/* One letter per second: 'e' is an error, 'p' a problem, '.' neither. Then the placement is done. */
static const char *script;
static uint32_t elapsed_ms;

int client_call(struct client *c, struct bytes msg, client_item_fn item, void *ctx)
{
	char step = script[elapsed_ms / 1000];
	struct vnode_info *info = ctx;

	elapsed_ms += POLL_MS;
	info->m.problem = bytes_str(step == 'p' ? "no machine matches" : "");
	info->m.settled = !step;
	return step == 'e' ? -EAGAIN : 0;
}

struct buf agent_buffer(void)
{
	static uint8_t memory[256];

	return buf_of(memory, sizeof(memory));
}

int agent_verdict(struct client *c, int err)
{
	return err;
}

int fail(int status, const char *fmt, ...)
{
	return status;
}

static int outcome(const char *steps)
{
	struct client c = { .timeout_ms = PATIENT_MS, .text = "no leader" };

	script = steps;
	elapsed_ms = 0;
	return await_placement(&c, bytes_str("a"), 1);
}

static void test_errors_and_problems_are_timed_separately(void **state)
{
	assert_int_equal(outcome("ppppppe"), EXIT_OK);
	assert_int_equal(outcome("eeeepppppppppppppppppp"), EXIT_OK);
	assert_int_equal(outcome("eeeepeeee"), EXIT_OK);
}

static void test_limits(void **state)
{
	assert_int_equal(outcome("eeeeee"), -EAGAIN);
	assert_int_equal(outcome("pppppppppppeppppppppppp"), EXIT_REFUSED);
	assert_int_equal(outcome("ppppppppppp.ppppppppppp"), EXIT_OK);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_errors_and_problems_are_timed_separately),
		cmocka_unit_test(test_limits),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
