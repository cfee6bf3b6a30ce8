// SPDX-License-Identifier: GPL-2.0-or-later
/* A call of the API, from its HTTP request to its response. */
#include "api_priv.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <common/env/queue.h>
#include <common/env/ratelimit.h>
#include <common/net/json_body.h>
#include <frontends/control/access/access.h>
#include <frontends/control/access/permit.h>
#include <kv/api/txn.h>

#include "worker.h"

#define FOLLOW_WAIT_MS 15000
#define RESPONSE_LONG  ((size_t)1024 * 1024)
/* A message is at most this many times as long as its JSON, plus what is added here. */
#define WIRE_GROWTH    8
#define WIRE_FIXED     4096
/* Each call has a control client of its own, so one number is enough. */
#define SEQ	       1

struct api {
	struct api_config config;
	struct env *env;
	struct acl *acl;
	struct cds_list_head waiting;
	struct quota_users users;
	struct ratelimit refusals;
	struct api_worker worker;
	struct queue_spares spares;
};

/**
 * struct call - a request in progress
 * @node: in api.waiting while the permissions are being read
 * @api: owner
 * @page: the HTTP request; NULL if its client has gone while @job is running
 * @route: the operation
 * @job: parses the request, and later makes the response
 * @input: the body, from the heap, until it is parsed
 * @input_len: its bytes
 * @request: the request, translated; freed when it is sent, unless it is repeated
 * @name: of the user
 * @id: a copy of its Idempotency-Key
 * @user: whose quota it uses; NULL for an administrator
 * @client: stands for the HTTP client before the handlers
 * @timer: continues after a ctl-done, outside the handler that sent it
 * @items: the messages of the response, unless they are streamed
 * @output: the response, from the heap
 * @status: of the ctl-done, or of a failure here
 * @ending: the response is being made, so further messages are ignored
 * @streaming: the head of a stream was sent
 * @blocked: the next request of the stream waits until the client has read the output
 */
struct call {
	struct cds_list_head node;
	struct api *api;
	struct page *page;
	const struct api_route *route;
	struct api_job job;
	char *input;
	size_t input_len;
	struct api_request request;
	char name[CERT_NAME_MAX];
	uint8_t id[TXN_ID_MAX];
	struct quota_user *user;
	struct control_client *client;
	struct env_timer timer;
	struct queue items;
	struct bytes output;
	int status;
	bool ending;
	bool streaming;
	bool blocked;
};

static struct api_counters *counters(const struct api *api)
{
	return &api->config.requests->api;
}

static int http_status(int error)
{
	switch (error) {
	case EDOM:
		return 400;
	case ENODEV:
	case ENXIO:
	case ESRCH:
		return 404;
	case EPROTOTYPE:
		return 405;
	case ECANCELED:
	case EALREADY:
	case ENOSTR:
		return 409;
	case ESTALE:
		return 410;
	case E2BIG:
	case EMSGSIZE:
		return 413;
	case EMEDIUMTYPE:
		return 415;
	case ENOTUNIQ:
		return 422;
	case EUSERS:
		return 429;
	case EAGAIN:
	case EBUSY:
	case EHOSTUNREACH:
	case ENOBUFS:
	case ENOMEM:
	case ESHUTDOWN:
	case ETIME:
		return 503;
	case EDQUOT:
		return 507;
	default:
		return web_status_of(error);
	}
}

static void call_free(void *ctx)
{
	struct call *c = ctx;

	c->page = NULL;
	if (c->client)
		control_local_shut(c->client);
	if (!api_job_cancel(&c->job))
		return;
	if (c->client)
		control_local_close(c->client);
	env_timer_cancel(c->api->env, &c->timer);
	cds_list_del(&c->node);
	quota_put(&c->api->users, c->user);
	api_request_free(&c->request);
	queue_drop(&c->items, &c->api->spares);
	free(c->input);
	free((void *)c->output.data);
	free(c);
}

static void respond(void *ctx)
{
	struct call *c = ctx;

	counters(c->api)->failed += c->status != 0;
	quota_spend(&c->api->users, c->user, 0, c->output.len);
	if (!c->page) {
		call_free(c);
		return;
	}
	if (c->streaming) {
		page_stream_write(c->page, c->output, true);
	} else if (!c->output.data) {
		page_refuse(c->page, 503, "out of memory");
	} else if (c->status) {
		page_respond(c->page, http_status(-c->status), PAGE_PROBLEM, c->output);
	} else {
		page_respond(c->page, 200, PAGE_JSON, c->output);
	}
	call_free(c);
}

/* A query that fails for its "min" has a summary in @response, which may tell why. */
static json_t *problem_of(const struct call *c, const json_t *response)
{
	const char *detail = *c->request.error ? c->request.error : strerror(-c->status);

	return json_pack("{ss* si ss so sO* sO*}", "type", c->streaming ? "error" : NULL, "status",
			 http_status(-c->status), "error", api_errno_name(-c->status), "detail",
			 api_text(bytes_str(detail)), "outcome",
			 json_object_get(response, "outcome"), "warnings",
			 json_object_get(response, "warnings"));
}

/* Runs as a job. */
static void render(void *ctx)
{
	struct call *c = ctx;
	json_t *response = json_object();
	struct bytes items = queue_bytes(&c->items);
	int err = api_body_summary(c->route, items, response);

	c->status = c->status ?: err;
	if (!c->status)
		c->status = api_body_render(&c->request, c->route, items, response, &c->output);
	if (c->status)
		c->output = json_body_line(problem_of(c, response));
	json_decref(response);
}

static void finish(struct call *c, int status)
{
	c->status = status;
	c->ending = true;
	c->job = (struct api_job){ .run = render, .done = respond, .ctx = c };
	/* A stream has further callbacks, and its last line is short. */
	api_job_start(&c->api->worker, &c->job, c->name, c->streaming ? 0 : c->items.len);
}

/* --- the response of the handler -------------------------------------------------------- */

static void stream_drained(void *ctx)
{
	struct call *c = ctx;

	control_local_pause(c->client, false);
	if (c->blocked)
		env_timer_set(c->api->env, &c->timer, quota_wait_ns(&c->api->users, c->user));
	c->blocked = false;
}

static int stream_item(struct call *c, const struct api_item *item, struct bytes msg)
{
	struct wire_ctl_topic_read *read = c->request.m;
	json_t *object = json_pack("{ss}", "type", item->name);
	int err = api_to_json(item->msg, msg, object);
	struct bytes line = json_body_line(object);
	struct wire_ctl_topic_next position;

	quota_spend(&c->api->users, c->user, 0, line.len);
	if (!err && line.data) {
		if (!c->streaming)
			page_stream_begin(c->page, PAGE_NDJSON, stream_drained);
		c->streaming = true;
		page_stream_write(c->page, line, false);
		control_local_pause(c->client, true);
	}
	free((void *)line.data);
	if (c->route->stream == API_FOLLOW && !wire_ctl_topic_next_decode(msg, &position)) {
		read->confirm = position.next;
		read->has_confirm = true;
		read->wait_ms = FOLLOW_WAIT_MS;
	}
	return line.len ? err : -ENOMEM;
}

static int collect_item(struct call *c, struct bytes msg)
{
	if (c->items.len + msg.len > API_RESPONSE_MAX)
		return api_fail(
			&c->request, -E2BIG,
			"the response is larger than %lu MiB; request fewer items at a time",
			API_RESPONSE_MAX >> 20);
	/* A range cannot wait for memory, because it already has some. */
	if (c->items.len > RESPONSE_LONG && c->route->msg == &wire_ctl_key_range_msg &&
	    !account_admits(page_account(c->page), msg.len))
		return api_fail(
			&c->request, -ENOBUFS,
			"the requests of user %s have used up their share of limits.client-mib; try again later",
			c->name);
	page_charge(c->page, c->items.len + msg.len);
	return queue_add(&c->items, &c->api->spares, msg.data, msg.len);
}

static void received(void *ctx, struct bytes msg)
{
	struct call *c = ctx;
	const struct api_item *item;
	struct wire_ctl_done done;
	struct wire_header h;

	if (c->ending || c->status || wire_header_decode(msg, &h))
		return;
	if (h.type == WIRE_CTL_DONE && !wire_ctl_done_decode(msg, &done)) {
		c->status = api_fail(&c->request, -(int)done.error, "%.*s", (int)done.text.len,
				     done.text.len ? (const char *)done.text.data : "");
		env_timer_set(c->api->env, &c->timer, 0);
		return;
	}
	item = api_item_of(c->route, h.type);
	if (!item)
		return;
	c->status = c->route->stream ? stream_item(c, item, msg) : collect_item(c, msg);
	if (!c->status)
		return;
	control_local_shut(c->client);
	queue_drop(&c->items, &c->api->spares);
	env_timer_set(c->api->env, &c->timer, 0);
}

static void send_request(struct call *c)
{
	const struct wire_msg *type = c->route->msg;
	size_t size = WIRE_GROWTH * c->input_len + WIRE_FIXED;
	struct buf b = buf_of(malloc(size), size);
	int err;

	*(uint32_t *)((uint8_t *)c->request.m + type->set->fields->offset) = SEQ;
	err = b.data ? wire_encode(type, c->request.m, &b) : -ENOMEM;
	if (c->route->stream != API_FOLLOW)
		api_request_free(&c->request);
	page_charge(c->page, b.len);
	if (!err)
		dispatch_request(&c->api->config.requests->dispatcher, c->client, type->type,
				 buf_bytes(&b), -1);
	free(b.data);
	if (err == -EINVAL)
		api_fail(&c->request, err, "a name or query contains a zero byte");
	if (err)
		finish(c, err);
}

/* --- the request ------------------------------------------------------------------------- */

static void deny(struct call *c, int err)
{
	uint32_t more;

	counters(c->api)->denied++;
	if (ratelimit_ok(&c->api->refusals, env_now(c->api->env), &more))
		env_log(c->api->env, ENV_WARN, ENV_SUB_CONTROL,
			"audit: user %s over HTTP: %s, refused; %u more before", c->request.user,
			c->route->path, more);
	finish(c, err);
}

/* Applying runs code on the machines, so the role alone is not enough. Only TLS makes an administrator. */
static int check_applier(struct call *c)
{
	const struct config_list *names = c->api->config.appliers;

	for (uint32_t i = 0; c->request.admin && i < names->n; i++) {
		if (strcmp(names->v[i], c->name) != 0)
			continue;
		env_log(c->api->env, ENV_INFO, ENV_SUB_CONTROL, "audit: user %s over HTTP: %s",
			c->name, c->route->path);
		return 0;
	}
	return api_fail(
		&c->request, -EACCES,
		"this needs a certificate of the role admin whose name is in the setting http.apply; see 'xosctl config'");
}

/* A stream is checked again before each of its requests, so a revoked permission ends it. */
static void check_and_send(struct call *c)
{
	struct api_request *r = &c->request;
	enum acl_state state = r->admin ? ACL_READY : acl_state(c->api->acl);
	struct permit permit = { .type = c->route->msg,
				 .m = r->m,
				 .acl = c->api->acl,
				 .user = r->user,
				 .error = r->error };
	int err = 0;

	if (state == ACL_WAIT) {
		cds_list_add_tail(&c->node, &c->api->waiting);
		return;
	}
	if (state == ACL_FAILED) {
		finish(c, api_fail(r, -EAGAIN,
				   "the permissions cannot be read from the grid; try again"));
		return;
	}
	if (c->route->applies)
		err = check_applier(c);
	else if (!r->admin)
		err = permit_check(&permit);
	if (err) {
		deny(c, err);
		return;
	}
	r->error[0] = 0;
	send_request(c);
}

static void permissions_read(void *ctx)
{
	struct api *api = ctx;
	CDS_LIST_HEAD(calls);

	cds_list_splice(&api->waiting, &calls);
	CDS_INIT_LIST_HEAD(&api->waiting);
	while (!cds_list_empty(&calls)) {
		struct call *c = cds_list_first_entry(&calls, struct call, node);

		cds_list_del_init(&c->node);
		check_and_send(c);
	}
}

static void handled(void *ctx)
{
	struct call *c = ctx;

	if (c->status || c->route->stream != API_FOLLOW)
		finish(c, c->status);
	else if (c->api->config.requests->dismissal == DISMISS_GRACEFUL)
		finish(c, api_fail(&c->request, -ESHUTDOWN, REQUESTS_DISMISSED));
	else if (page_stream_busy(c->page))
		c->blocked = true;
	else
		check_and_send(c);
}

/* Runs as a job. */
static void parse(void *ctx)
{
	struct call *c = ctx;

	c->status = api_body_parse(&c->request, c->route, bytes_of(c->input, c->input_len));
	free(c->input);
	c->input = NULL;
}

static int take_quota(struct call *c, size_t bytes)
{
	struct api *api = c->api;

	if (c->request.admin)
		return 0;
	c->user = quota_get(&api->users, c->request.user);
	if (c->user && !quota_wait_ns(&api->users, c->user)) {
		quota_spend(&api->users, c->user, 1, bytes);
		return 0;
	}
	counters(api)->throttled += c->user != NULL;
	return api_fail(&c->request, -EUSERS, "user %s has exceeded its quota; try again later",
			c->request.user);
}

/* @looks: the request only queries for machines, as far as is known yet. */
static int port_check(struct call *c, bool looks)
{
	if (!looks && !page_who(c->page) && !c->api->config.plain)
		return api_fail(
			&c->request, -EPERM,
			"without TLS this node only answers queries for machines; use a client certificate, or run 'xosctl config set http.plain-api yes'");
	return 0;
}

static int client_open(struct call *c)
{
	if (port_check(c, permit_only_looks(c->route->msg, c->request.m)))
		return -EPERM;
	page_charge(c->page, c->request.allocated);
	c->client = control_local_open(c->api->config.requests->control, page_account(c->page),
				       received, c);
	if (c->client)
		control_local_set_user(c->client, c->name, c->request.admin);
	return c->client ? 0 : -ENOMEM;
}

/*
 * For a transaction, the header Idempotency-Key is another way to give its "id".
 * No other operation recognises a repetition, so a client must not believe that it does.
 */
static int take_idempotency_key(struct call *c)
{
	const struct web_request *q = page_request(c->page);
	struct wire_ctl_txn *m = c->request.m;
	struct bytes key = q->field[WEB_KEY];

	if (c->route->msg == &wire_ctl_txn_msg && m->has_id && !m->id.len)
		return api_fail(&c->request, -EINVAL, "'id' is empty; leave it out, or give one");
	if (!q->has[WEB_KEY])
		return 0;
	if (c->route->msg != &wire_ctl_txn_msg)
		return api_fail(
			&c->request, -EINVAL,
			"%s does not support the header Idempotency-Key; remove it, or use txn/run to write, publish or acknowledge once",
			c->route->path);
	key = web_unquoted(key);
	if (!key.len || key.len > sizeof(c->id))
		return api_fail(&c->request, -EINVAL,
				"the Idempotency-Key must have 1 to %zu bytes", sizeof(c->id));
	if (m->id.len && !bytes_eq(m->id, key))
		return api_fail(&c->request, -EINVAL, "'id' differs from the Idempotency-Key");
	m->id = bytes_of(memcpy(c->id, key.data, key.len), key.len);
	m->has_id = true;
	return 0;
}

static void parsed(void *ctx)
{
	struct call *c = ctx;
	int err = c->status;

	if (!err && c->page)
		err = take_idempotency_key(c) ?: client_open(c);
	if (!c->page)
		call_free(c);
	else if (err)
		finish(c, err);
	else
		check_and_send(c);
}

static void call_start(struct call *c)
{
	const struct web_request *q = page_request(c->page);
	int err = take_quota(c, q->body.len);

	/* A browser sends this type to another origin only after a preflight, which is refused. */
	if (!err && !web_has_type(q, PAGE_JSON))
		err = api_fail(&c->request, -EMEDIUMTYPE,
			       "send the header 'Content-Type: " PAGE_JSON "'");
	err = err ?: port_check(c, c->route->msg == &wire_ctl_select_msg);
	if (err) {
		finish(c, err);
		return;
	}
	c->input_len = q->body.len;
	c->input = page_body_take(c->page);
	c->job = (struct api_job){ .run = parse, .done = parsed, .ctx = c };
	api_job_start(&c->api->worker, &c->job, c->name, c->input_len);
}

static const struct api_route *route_of(struct bytes name)
{
	for (const struct api_route *route = api_routes; route->path; route++) {
		if (bytes_eq(name, bytes_str(route->path)))
			return route;
	}
	return NULL;
}

void api_serve(void *ctx, struct page *page, struct bytes path)
{
	struct bytes name = bytes_of(path.data + strlen(PAGES_API), path.len - strlen(PAGES_API));
	const struct cert_who *who = page_who(page);
	struct call *c = calloc(1, sizeof(*c));
	struct api *api = ctx;

	if (!c) {
		page_refuse(page, 503, "out of memory");
		return;
	}
	counters(api)->requests++;
	*c = (struct call){ .api = api, .page = page, .route = route_of(name) };
	c->timer = (struct env_timer){ .fire = handled, .ctx = c };
	c->request = (struct api_request){ .user = c->name,
					   .admin = who && who->role == SECURE_ROLE_ADMIN };
	snprintf(c->name, sizeof(c->name), "%s", who ? who->name : "default");
	CDS_INIT_LIST_HEAD(&c->node);
	page_later(page, call_free, c);
	if (bytes_eq(name, bytes_str("openapi.json"))) {
		c->output = json_body_line(api_describe());
		respond(c);
	} else if (!c->route) {
		finish(c, api_fail(&c->request, -ENXIO,
				   "no such operation; /v1/openapi.json lists them"));
	} else if (page_request(page)->verb != WEB_POST) {
		finish(c, api_fail(&c->request, -EPROTOTYPE, "send a POST with a JSON object"));
	} else {
		call_start(c);
	}
}

struct api *api_create(const struct api_config *config)
{
	struct access *access = config->requests->access;
	struct api *api = calloc(1, sizeof(*api));

	if (!api || api_worker_init(&api->worker, config->requests->env,
				    &config->requests->api.json_waits)) {
		free(api);
		return NULL;
	}
	api->config = *config;
	api->env = env_uv_env(config->requests->env);
	api->acl = access->acl;
	access->ready = permissions_read;
	access->ctx = api;
	CDS_INIT_LIST_HEAD(&api->waiting);
	quota_init(&api->users, api->env, &config->quota, &api->refusals,
		   &counters(api)->throttled);
	/* Jansson would read /dev/urandom, which the sandbox forbids. */
	json_object_seed((size_t)env_random(api->env) | 1);
	return api;
}

void api_configure(struct api *api, const struct api_config *config)
{
	api->config = *config;
	api->users.quota = config->quota;
}

void api_destroy(struct api *api)
{
	if (!api)
		return;
	api_worker_exit(&api->worker);
	queue_spares_free(&api->spares);
	api->config.requests->access->ready = NULL;
	quota_exit(&api->users);
	free(api);
}
