// SPDX-License-Identifier: GPL-2.0-or-later
/* /healthz and /metrics of vnoded. Neither can be a call, whose path is /NAME/OPERATION. */
#include "http.h"

#include <stdio.h>
#include <stdlib.h>

#include <common/daemon/health.h>
#include <common/daemon/metrics.h>
#include <common/net/pages.h>

static void write_health(FILE *f, struct web_reply *reply)
{
	const struct health_problem *problem = health_critical();

	reply->status = problem ? 503 : 200;
	reply->type = PAGE_TEXT;
	fprintf(f, "%s\n", problem ? problem->text : "serving");
}

static void write_metrics(FILE *out, struct web_reply *reply, const struct agent *agent,
			  const struct web_request *q)
{
	bool open = web_prefers(q, PAGE_OPENMETRICS, PAGE_PROMETHEUS);
	char *text = NULL;
	size_t len = 0;
	FILE *f = open ? out : open_memstream(&text, &len);

	reply->status = f ? 200 : 507;
	reply->type = open ? PAGE_OPENMETRICS : PAGE_PROMETHEUS;
	if (!f)
		return;
	metrics_problems(f);
	metrics_end(f, (double)agent->started_s);
	if (!open && !fclose(f))
		metrics_as_prometheus(out, bytes_of(text, len));
	free(text);
}

bool http_status_serve(struct http_call *c, const struct web_request *q, const char *who)
{
	static uint8_t page[WIRE_VH_REPLY_MAX], message[sizeof(page) + WEB_REPLY_MAX];
	struct buf out = buf_of(message, sizeof(message));
	struct web_fault fault;
	struct bytes path;
	bool health;
	FILE *f;

	/* Anyone can reach a distributed server, and its address names no single machine. */
	if (c->copy || !web_page_of(q, who && !*who, &path, &fault))
		return false;
	health = bytes_eq(path, bytes_str(PAGES_HEALTH));
	if (!health && !(who && bytes_eq(path, bytes_str("/metrics"))))
		return false;
	f = fmemopen(page, sizeof(page), "w");
	if (!f)
		return false;
	c->reply = (struct web_reply){ .keep = q->keep, .bare = q->verb == WEB_HEAD };
	if (health)
		write_health(f, &c->reply);
	else
		write_metrics(f, &c->reply, &c->s->d->agent, q);
	c->reply.data = bytes_of(page, (size_t)ftell(f));
	fclose(f);
	web_reply_write(&c->reply, &out);
	c->write(c->ctx, buf_bytes(&out));
	return true;
}
