// SPDX-License-Identifier: GPL-2.0-or-later
/* The connection to vnoded for requests that can take minutes. */
#include <errno.h>
#include <stdio.h>

#include "deploy.h"

#define HUNG_MS 30000

/* A request may take long, but vnoded must respond to another one meanwhile. */
static bool vnoded_responds(struct client *waiting)
{
	uint8_t memory[WIRE_VCTL_SHOW_SIZE_MAX];
	struct buf b = buf_of(memory, sizeof(memory));
	struct client c;
	int err = agent_connect(AGENT_VNODED, HUNG_MS, &c);

	if (!err) {
		err = wire_vctl_show_encode(&(struct wire_vctl_show){ .seq = client_next_seq(&c) }, &b) ?:
			      client_call(&c, buf_bytes(&b), NULL, NULL);
		client_close(&c);
	}
	if (err != -ETIMEDOUT && err != -EAGAIN)
		return true;
	/* For the error message, and for any further request on that connection. */
	waiting->timeout_ms = HUNG_MS;
	return false;
}

int vnode_open_patient(struct client **out)
{
	int status = agent_open(AGENT_VNODED, out);

	if (status == EXIT_OK && xosctl.timeout_ms == XOSCTL_TIMEOUT_MS && !(*out)->alive) {
		(*out)->timeout_ms = PATIENT_MS;
		(*out)->alive = vnoded_responds;
	}
	return status;
}

void vnode_report_unknown(struct bytes name, int status)
{
	if ((status == EXIT_UNREACHABLE || status == EXIT_TIMEOUT) && !agent_is_open(AGENT_VNODED))
		fprintf(stderr, "xosctl: %.*s may have been created; see 'xosctl vnode show all'\n",
			(int)name.len, name.data);
}
