// SPDX-License-Identifier: GPL-2.0-or-later
/* Which callers each permission admits. */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <common/daemon/control_priv.h>
#include <common/daemon/dispatch.h>
#include <common/wire/generated/control.h>

enum caller { ADMIN, OPERATOR, USER, OTHER_USER, CALLERS };

static bool handle(void *ctx, struct control_client *client, struct bytes msg)
{
	control_done(client, 1, 0, NULL);
	return true;
}

DISPATCH_TARGET(ctl_status, .name = bytes_str("alice"))

static bool may_call(void *ctx, const char *user, struct bytes vnode)
{
	return bytes_eq(vnode, bytes_str(user));
}

static void replied(void *error, struct bytes msg)
{
	struct wire_ctl_done m;

	assert_int_equal(wire_ctl_done_decode(msg, &m), 0);
	*(int *)error = (int)m.error;
}

/* Each caller sends a ctl-status to a table of one row. No xosd is reachable. */
static void expect(struct dispatch_row row, const int errors[CALLERS])
{
	struct dispatch_row rows[2] = { row };
	struct dispatch_table table = { .agent = "test", .rows = rows, .right = "place" };
	struct control_accounts accounts = { .may_call = may_call };
	struct control_server s = { .config.accounts = &accounts };
	struct dispatcher d = { 0 };
	uint8_t data[64];
	struct buf b = buf_of(data, sizeof(data));

	rows->handle = handle;
	rows->target = target_ctl_status;
	CDS_INIT_LIST_HEAD(&s.clients);
	assert_int_equal(env_uv_create(&(struct env_uv_config){ .timers_max = 0 }, &s.env), 0);
	assert_int_equal(wire_ctl_status_encode(&(struct wire_ctl_status){ .seq = 1 }, &b), 0);
	dispatcher_init(&d, &table, s.env, "/dev/null", NULL);
	for (enum caller i = ADMIN; i < CALLERS; i++) {
		int error = -1;
		struct control_client *c = control_local_open(&s, NULL, replied, &error);

		c->cred.uid += i;
		c->mapped = i >= USER;
		control_local_set_user(c, i == USER ? "alice" : "bob", i == ADMIN);
		dispatch_request(&d, c, WIRE_CTL_STATUS, buf_bytes(&b), -1);
		assert_int_equal(error, errors[i]);
		control_local_close(c);
	}
	assert_int_equal(d.denied, row.permission == ALLOW_ADMINS_AUDITED);
	dispatcher_exit(&d);
	env_uv_destroy(s.env);
}

static void test_denied_by_default(void **state)
{
	expect((struct dispatch_row){ .msg = &wire_ctl_status_msg },
	       (int[]){ 0, EPERM, EPERM, EPERM });
}

static void test_no_row(void **state)
{
	expect((struct dispatch_row){ .msg = &wire_ctl_counters_msg, .permission = ALLOW_ALL },
	       (int[]){ EOPNOTSUPP, EOPNOTSUPP, EACCES, EACCES });
}

static void test_permissions(void **state)
{
	static const int errors[][CALLERS] = {
		[ALLOW_ADMINS] = { 0, EPERM, EPERM, EPERM },
		[ALLOW_ADMINS_AUDITED] = { 0, EPERM, EACCES, EACCES },
		[ALLOW_BY_HANDLER] = { 0, 0, EACCES, EACCES },
		[ALLOW_BY_RULE] = { 0, ENOTDIR, EACCES, EACCES },
		[ALLOW_OPERATORS] = { 0, 0, EACCES, EACCES },
		[ALLOW_USERS] = { 0, 0, 0, EACCES },
		[ALLOW_ALL] = { 0, 0, 0, 0 },
	};

	for (size_t p = 0; p < sizeof(errors) / sizeof(*errors); p++)
		expect((struct dispatch_row){ .msg = &wire_ctl_status_msg, .permission = p },
		       errors[p]);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_denied_by_default),
		cmocka_unit_test(test_no_row),
		cmocka_unit_test(test_permissions),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
