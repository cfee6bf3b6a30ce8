// SPDX-License-Identifier: GPL-2.0-or-later
/* Requests about what users may do. */
#include "requests_impl.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <kv/acl/acl.h>
#include <common/base/assert.h>
#include <kv/api/txn.h>

_Static_assert(WIRE_CTL_ACL_MAX == ACL_TEXT_MAX, "length of the rules");

/**
 * struct acl_request - the rules are read
 * @req: request
 * @run: of one step
 * @step: it
 * @may: what somebody wants to know, when it is that
 * @msg: the request, which the others point into
 */
struct acl_request {
	struct request req;
	struct txn_run run;
	struct txn_step step;
	struct wire_ctl_may may;
	uint8_t msg[];
};

static void cancel_acl(struct request *req)
{
	struct acl_request *a = (struct acl_request *)req;

	txn_run_stop(node_txns(req->all->node), &a->run);
}

static void acl_start(struct acl_request *a)
{
	int err;

	a->step.key = bytes_of(ACL_KEY, ACL_KEY_LEN);
	a->run.ctx = a;
	a->run.steps = &a->step;
	a->run.steps_n = 1;
	a->run.strict = true;
	err = txn_own_start(node_txns(a->req.all->node), &a->run);
	if (err)
		request_end(&a->req, err, request_txn_text(err));
}

static void show_done(struct txn_run *run)
{
	struct acl_request *a = run->ctx;
	int status = run->status ? run->status : a->step.status;

	if (!status)
		REQUEST_SAY(&a->req, ctl_acl, .text = a->step.result);
	/* No rules are no error. */
	status = status == -ENOENT ? 0 : status;
	request_end(&a->req, status, request_txn_text(status));
}

void handle_acl_show(struct requests *all, struct control_client *client,
		     const struct wire_ctl_acl_show *m)
{
	struct acl_request *a;

	a = request_start(all, client, m->seq, sizeof(*a), cancel_acl);
	if (!a)
		return;
	a->step.kind = TXN_READ;
	a->run.done = show_done;
	acl_start(a);
}

/* What the rules say of somebody: 0 or a negative errno. */
static int judge(struct bytes text, const struct wire_ctl_may *m)
{
	struct acl_rules *rules = malloc(sizeof(*rules));
	struct acl_rule right;
	char who[ACL_NAME_MAX];
	uint32_t line;
	int err;

	if (!rules)
		return -ENOMEM;
	err = acl_parse(rules, text, &line);
	snprintf(who, sizeof(who), "@%u", m->user);
	if (!err && (!acl_right_parse(m->right, &right) ||
		     !acl_rules_allow(rules, who, right.right, m->object)))
		err = -EPERM;
	free(rules);
	return err;
}

static void may_done(struct txn_run *run)
{
	int status = run->status ? run->status : run->steps->status;
	struct acl_request *a = run->ctx;

	/* No rules are no error. */
	if (!status)
		status = judge(a->step.result, &a->may);
	else if (status == -ENOENT)
		status = 0;
	request_end(&a->req, status,
		    status == -EPERM ?
			    "the rules of the grid do not allow this; see 'xosctl acl show'" :
			    request_txn_text(status));
}

void handle_may(struct requests *all, struct control_client *client, struct bytes msg)
{
	struct wire_ctl_may m;
	struct acl_request *a;

	if (wire_ctl_may_decode(msg, &m)) {
		control_undecoded(client, msg);
		return;
	}
	a = request_start(all, client, m.seq, sizeof(*a) + msg.len, cancel_acl);
	if (!a)
		return;
	memcpy(a->msg, msg.data, msg.len);
	xassert(!wire_ctl_may_decode(bytes_of(a->msg, msg.len), &a->may));
	a->step.kind = TXN_READ;
	a->run.done = may_done;
	acl_start(a);
}
