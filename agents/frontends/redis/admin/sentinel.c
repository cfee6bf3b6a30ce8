// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The discovery commands of Redis Sentinel. A client is given the nodes as its sentinels, and asks
 * the first one that it reaches for the master. Every node can serve every key, so each names
 * itself, at the address that the client has used. A node that does not serve reports itself as
 * down, and the client asks the next one.
 *
 * A hung node can do neither, so the others announce its failure to their subscribers.
 *
 * &redis_config.sentinels counts only the nodes that clients may be directed to: none if
 * redis.sentinel-peers is off. It stores the nodes that have failed in the entries after those.
 */
#include <frontends/redis/admin/admin.h>

#include <inttypes.h>
#include <stdio.h>
#include <common/base/glob.h>
#include <overlay/ring/quorum.h>

/* Other nodes that a client is given. Some clients connect to all of them. */
#define SENTINELS_MAX 8
/* Failed nodes that the list has space for, at least. */
#define FAILED_MIN    256
#define POLL_NS	      (500 * ENV_MS)

struct endpoint {
	char host[CLIENT_ADDR_MAX];
	char port[sizeof("65535")];
};

/* Split "host:port" or "[host]:port". */
static struct endpoint endpoint_of(const char *text)
{
	int colon = (int)strlen(text), bracket = text[0] == '[';
	struct endpoint at;

	while (colon && text[colon] != ':')
		colon--;
	snprintf(at.host, sizeof(at.host), "%.*s", colon ? colon - 2 * bracket : 0, text + bracket);
	snprintf(at.port, sizeof(at.port), "%.5s", colon ? text + colon + 1 : "0");
	return at;
}

static struct endpoint endpoint_at(const struct xos_addr *addr)
{
	char text[XOS_ADDR_STR_MAX];

	return endpoint_of(xos_addr_format(addr, text));
}

static int addr_order(const void *a, const void *b)
{
	return xos_addr_cmp(a, b);
}

/* Return: a list without @addr if the nodes are not known. */
static struct sentinel_list list_get(const struct redis *r, bool tls, bool failed)
{
	struct sentinel_list list = { 0 };
	uint32_t max, listed;

	if (!r->config.sentinels)
		return list;
	max = peers_list(r, NULL) + FAILED_MIN;
	list.addr = calloc(max + 1, sizeof(*list.addr));
	if (!list.addr)
		return list;
	listed = r->config.sentinels(r->config.peers_ctx, tls, list.addr, max);
	list.n = failed ? 0 : listed;
	for (uint32_t i = listed; failed && list.addr[i].port; i++)
		list.addr[list.n++] = list.addr[i];
	qsort(list.addr, list.n, sizeof(*list.addr), addr_order);
	return list;
}

/* Are both in one /24, or in one /64 of IPv6? Then a router is unlikely to filter between them. */
static bool same_network(const struct xos_addr *a, const struct xos_addr *b)
{
	static const uint8_t ipv4[12] = { [10] = 0xff, [11] = 0xff };

	if (xos_addr_is_loopback(a) || xos_addr_is_loopback(b))
		return xos_addr_is_loopback(a) == xos_addr_is_loopback(b);
	return !memcmp(a->ip, b->ip, memcmp(a->ip, ipv4, sizeof(ipv4)) ? 8 : sizeof(ipv4) + 3);
}

/* @nearby: a node on the network of both the client and this node; without a port if there is none. */
struct others {
	struct xos_addr addr[SENTINELS_MAX];
	uint32_t n;
	struct xos_addr nearby;
};

/* The nodes whose addresses follow this one's. They tend to be near, and each node has a different first one. */
static struct others others_of(const struct redis_client *c)
{
	struct xos_addr self, client;
	struct sentinel_list list;
	struct others o = { 0 };
	uint32_t first = 0;

	if (xos_addr_parse(c->local, 0, &self) || xos_addr_parse(c->addr, 0, &client))
		return o;
	list = list_get(c->r, c->tls, false);
	while (first < list.n && xos_addr_cmp(&list.addr[first], &self) < 0)
		first++;
	for (uint32_t i = 0; i < list.n; i++) {
		const struct xos_addr *addr = &list.addr[(first + i) % list.n];

		/* A client on the loopback interface may have come through a tunnel. */
		if (xos_addr_is_loopback(addr) != xos_addr_is_loopback(&self))
			continue;
		if (o.n < SENTINELS_MAX)
			o.addr[o.n++] = *addr;
		if (!o.nearby.port && same_network(addr, &client) && same_network(&self, &client))
			o.nearby = *addr;
	}
	free(list.addr);
	return o;
}

static void failure_announce(struct redis_client *c, const struct endpoint *failed)
{
	const struct endpoint self = endpoint_of(c->local);
	const char *name = c->r->config.sentinel_name;
	char text[TEXT_PIECE_MAX];

	snprintf(text, sizeof(text), "master %s %s %s", name, failed->host, failed->port);
	client_event(c, "+sdown", text);
	snprintf(text, sizeof(text), "%s %s %s %s %s", name, failed->host, failed->port, self.host,
		 self.port);
	client_event(c, "+switch-master", text);
}

static void list_update(struct redis *r, bool tls)
{
	struct sentinel_list *seen = &r->sentinel.seen[tls], now = list_get(r, tls, true);
	struct redis_client *c;
	struct endpoint failed;

	if (!now.addr)
		return;
	for (uint32_t i = 0; seen->addr && i < now.n; i++) {
		if (bsearch(&now.addr[i], seen->addr, seen->n, sizeof(*now.addr), addr_order))
			continue;
		failed = endpoint_at(&now.addr[i]);
		cds_list_for_each_entry(c, &r->clients, node) {
			if (c->subs_n && c->tls == tls)
				failure_announce(c, &failed);
		}
	}
	free(seen->addr);
	*seen = now;
}

static void nodes_poll(void *ctx)
{
	struct redis *r = ctx;

	/* A node that is cut off sees all others fail, and must not attract their clients. */
	if (node_state(r).serving || !r->sentinel.seen[0].addr) {
		list_update(r, false);
		list_update(r, true);
	}
	env_timer_set(r->config.env, &r->sentinel.timer, POLL_NS);
}

bool sentinel_is_event(struct bytes name, bool pattern)
{
	/* Clients subscribe to several in one command, including some that are never sent. */
	static const char *const channels[] = { "+switch-master",
						"switch-master",
						"+sdown",
						"-sdown",
						"+odown",
						"-odown",
						"+sentinel",
						"+reboot",
						"+slave",
						"+slave-reconf-done",
						"+replica-reconf-done" };

	if (pattern && memchr(name.data, '*', name.len))
		return false;
	for (size_t i = 0; i < sizeof(channels) / sizeof(*channels); i++) {
		struct bytes channel = bytes_str(channels[i]);

		/* The last character rules out patterns that match only by their length. */
		if ((pattern ? resp_glob(name, channel) : bytes_eq(name, channel)) &&
		    name.data[name.len - 1] == channel.data[channel.len - 1])
			return true;
	}
	return false;
}

void sentinel_subscribe(struct redis *r)
{
	if (r->sentinel.subscriptions++)
		return;
	r->sentinel.timer = (struct env_timer){ .fire = nodes_poll, .ctx = r };
	nodes_poll(r);
}

void sentinel_unsubscribe(struct redis *r)
{
	struct sentinel *s = &r->sentinel;

	if (--s->subscriptions)
		return;
	env_timer_cancel(r->config.env, &s->timer);
	free(s->seen[0].addr);
	free(s->seen[1].addr);
	*s = (struct sentinel){ 0 };
}

static void field(struct call *c, const char *name, struct bytes value)
{
	resp_text(c->reply, name);
	resp_bulk(c->reply, value);
}

/*
 * node-redis subscribes to events only at this node, which cannot announce that it hangs. It therefore
 * needs another node as its master, @elsewhere. It retries an unreachable master indefinitely.
 */
static void master_reply(struct call *c, struct bytes name, bool elsewhere)
{
	const struct others o = others_of(c->cmd->client);
	char run_id[RUN_ID_TEXT_MAX], others[sizeof("4294967295")];
	struct endpoint at = endpoint_of(c->cmd->client->local);
	bool serving = node_state(c->r).serving;

	if (elsewhere && serving && o.nearby.port)
		at = endpoint_at(&o.nearby);
	snprintf(others, sizeof(others), "%u", o.n);
	run_id_text(c->r, run_id);
	resp_map(c->reply, 10);
	field(c, "name", name);
	field(c, "ip", bytes_str(at.host));
	field(c, "port", bytes_str(at.port));
	field(c, "runid", bytes_str(run_id));
	field(c, "flags", bytes_str(serving ? "master" : "s_down,o_down,master"));
	field(c, "role-reported", bytes_str("master"));
	field(c, "config-epoch", bytes_str("0"));
	field(c, "num-slaves", bytes_str("0"));
	field(c, "num-other-sentinels", bytes_str(others));
	field(c, "quorum", bytes_str("1"));
}

static enum call_result sentinel_masters(struct call *c)
{
	resp_array(c->reply, 1);
	master_reply(c, bytes_str(c->r->config.sentinel_name), false);
	return CALL_DONE;
}

static enum call_result sentinel_master(struct call *c)
{
	master_reply(c, c->argv[2], c->cmd->client->knows_sentinels);
	return CALL_DONE;
}

static enum call_result sentinel_address(struct call *c)
{
	struct endpoint at = endpoint_of(c->cmd->client->local);

	if (!node_state(c->r).serving) {
		resp_null_array(c->reply);
		return CALL_DONE;
	}
	resp_array(c->reply, 2);
	resp_text(c->reply, at.host);
	resp_text(c->reply, at.port);
	return CALL_DONE;
}

static enum call_result sentinel_others(struct call *c)
{
	struct redis_client *client = c->cmd->client;
	const struct others o = others_of(client);
	/*
	 * node-redis replaces its configured sentinels with this node and the list, and removes this node's
	 * first entry when the connection breaks. If it reaches no other node, it needs a second entry.
	 */
	uint32_t n = o.n + (o.n && !o.nearby.port);

	client->knows_sentinels = true;
	resp_array(c->reply, n);
	for (uint32_t i = 0; i < n; i++) {
		struct endpoint at = i < o.n ? endpoint_at(&o.addr[i]) : endpoint_of(client->local);
		char name[sizeof(at)];

		snprintf(name, sizeof(name), "%s:%s", at.host, at.port);
		resp_map(c->reply, 4);
		field(c, "name", bytes_str(name));
		field(c, "ip", bytes_str(at.host));
		field(c, "port", bytes_str(at.port));
		field(c, "flags", bytes_str("sentinel"));
	}
	return CALL_DONE;
}

static enum call_result sentinel_none(struct call *c)
{
	resp_array(c->reply, 0);
	return CALL_DONE;
}

static enum call_result cmd_sentinel(struct call *c)
{
	static const struct subcommand table[] = {
		{ "get-master-addr-by-name", sentinel_address, 3,
		  "GET-MASTER-ADDR-BY-NAME <name>" },
		{ "master", sentinel_master, 3, "MASTER <name>" },
		{ "masters", sentinel_masters, 2, "MASTERS" },
		{ "replicas", sentinel_none, 3, "REPLICAS <name>" },
		{ "slaves", sentinel_none, 3, "SLAVES <name>" },
		{ "sentinels", sentinel_others, 3, "SENTINELS <name>" },
		{ 0 },
	};

	return subcommand_run(c, "SENTINEL", table);
}

static enum call_result cmd_role(struct call *c)
{
	resp_array(c->reply, 3);
	resp_text(c->reply, "master");
	resp_int(c->reply, 0);
	resp_array(c->reply, 0);
	return CALL_DONE;
}

/* An acknowledged write is durable on a majority: one "master" and this many "replicas". */
static enum call_result cmd_wait(struct call *c)
{
	int64_t n;

	if (!resp_number(c->argv[1], &n))
		return call_not_integer(c);
	if (!resp_number(c->argv[2], &n))
		return call_error(c, "ERR timeout is not an integer or out of range");
	if (n < 0)
		return call_error(c, "ERR timeout is negative");
	resp_int(c->reply, quorum_others(node_state(c->r).replicas));
	return CALL_DONE;
}

static const struct command commands[] = {
	COMMAND(sentinel, -2, CMD_LOCAL | CMD_CLIENT | CMD_NOSCRIPT, 0, 0, 0),
	COMMAND(role, 1, CMD_LOCAL | CMD_NOSCRIPT, 0, 0, 0),
	COMMAND(wait, 3, CMD_LOCAL | CMD_BARRIER | CMD_NOSCRIPT, 0, 0, 0),
};
COMMAND_GROUP(sentinel, commands);
