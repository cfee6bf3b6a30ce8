// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The shards of a Redis Cluster. A key that moves between shards during an import can escape both
 * scans, so each primary must report the same slots, none of them migrating, before and after.
 */
#include "import/import.h"

#include <stdio.h>
#include <stdlib.h>

#define CLUSTER_SLOTS 16384

/* The fields of a line of CLUSTER NODES. The last one is the rest of the line. */
enum { NODE_ADDRESS = 1, NODE_FLAGS, NODE_SLOTS = 8, NODE_FIELDS };

/* Split the next line of @text. Missing fields are empty. Return: false at the end. */
static bool node_next(char **text, const char *field[static NODE_FIELDS])
{
	char *line = strsep(text, "\r\n");

	if (!line)
		return false;
	for (int i = 0; i < NODE_SLOTS; i++)
		field[i] = strsep(&line, " ") ?: "";
	field[NODE_SLOTS] = line ?: "";
	return true;
}

/* @slots is a list such as "0-99 105". */
static long slots_count(const char *slots)
{
	long count = 0;

	for (char *end;; slots = end) {
		long first = strtol(slots, &end, 10);
		long last = *end == '-' ? strtol(end + 1, &end, 10) : first;

		if (end == slots || first < 0 || last < first || last >= CLUSTER_SLOTS)
			return count;
		count += last - first + 1;
	}
}

/* @text is "IP:PORT@BUS-PORT", without brackets around an IPv6 address. */
static bool address_parse(const char *text, struct xos_addr *out)
{
	size_t len = strcspn(text, "@,");
	const char *port = memrchr(text, ':', len);
	char host[XOS_ADDR_STR_MAX];

	if (!port)
		return false;
	snprintf(host, sizeof(host), "%.*s", (int)(port - text), text);
	return !xos_addr_parse(host, (uint16_t)strtoul(port + 1, NULL, 10), out);
}

static int shard_add(struct import *im, struct cluster *c, const char *const *field)
{
	struct shard *shard = reallocarray(c->shards, c->n + 1, sizeof(*shard));

	if (!shard)
		return fail(EXIT_REFUSED, "out of memory");
	c->shards = shard;
	shard += c->n++;
	*shard = (struct shard){ .addr = im->from.addr, .slots = strdup(field[NODE_SLOTS]) };
	if (!shard->slots)
		return fail(EXIT_REFUSED, "out of memory");
	if (strstr(field[NODE_FLAGS], "myself") || address_parse(field[NODE_ADDRESS], &shard->addr))
		return EXIT_OK;
	return fail(EXIT_REFUSED,
		    "the source cluster announces the unusable address '%s'; " SHARD_HINT,
		    field[NODE_ADDRESS]);
}

static int nodes_failed(const struct import *im)
{
	return fail(
		import_connected(im) ? EXIT_REFUSED : EXIT_UNREACHABLE,
		"cannot list the shards of the cluster (%s); permit CLUSTER NODES, or " SHARD_HINT,
		im->error);
}

int cluster_discover(struct import *im, struct cluster *c)
{
	redisReply *nodes = server_call(im, &im->from, "CLUSTER NODES");
	const char *field[NODE_FIELDS];
	int status = EXIT_OK;
	long slots = 0;

	if (!nodes)
		return nodes_failed(im);
	for (char *text = nodes->str; !status && node_next(&text, field);) {
		slots += slots_count(field[NODE_SLOTS]);
		if (*field[NODE_SLOTS] && strstr(field[NODE_FLAGS], "master"))
			status = shard_add(im, c, field);
	}
	freeReplyObject(nodes);
	if (!status && slots != CLUSTER_SLOTS)
		return fail(EXIT_REFUSED,
			    "the source cluster serves %ld of %d slots; repair it, or " SHARD_HINT,
			    slots, CLUSTER_SLOTS);
	return status;
}

int shard_connect(struct import *im, const struct shard *shard)
{
	const char *field[NODE_FIELDS];
	char addr[XOS_ADDR_STR_MAX];
	bool stable = false;
	redisReply *nodes;
	int status;

	im->from.addr = shard->addr;
	im->from.role = "source cluster's shard";
	status = server_connect(im, &im->from);
	if (status)
		return status;
	nodes = server_call(im, &im->from, "CLUSTER NODES");
	if (!nodes)
		return nodes_failed(im);
	for (char *text = nodes->str; node_next(&text, field);) {
		/* A slot in brackets is migrating. */
		if (strstr(field[NODE_FLAGS], "myself"))
			stable = !strcmp(field[NODE_SLOTS], shard->slots) &&
				 !strchr(shard->slots, '[');
	}
	freeReplyObject(nodes);
	if (stable)
		return EXIT_OK;
	return fail(
		EXIT_REFUSED,
		"slots of the source cluster are moving at %s, so keys could be missed; run the "
		"import again after the resharding or failover",
		xos_addr_format(&shard->addr, addr));
}

int cluster_check(struct import *im, const struct cluster *c)
{
	int status = EXIT_OK;

	for (size_t i = 0; i < c->n && !status; i++)
		status = shard_connect(im, &c->shards[i]);
	return status;
}

void cluster_free(struct cluster *c)
{
	for (size_t i = 0; i < c->n; i++)
		free(c->shards[i].slots);
	free(c->shards);
}
