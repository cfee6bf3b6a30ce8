// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * xosctl import. The keys of each database are listed with SCAN. A small key is copied with DUMP
 * and RESTORE, and so as it was at one moment; the requests for one page are pipelined.
 */
#include "import/import.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

#include "backup/keys.h"
#include "cmd/cmd.h"

#define REDIS_PORT	6379
#define DATABASES	16
#define PAGE_KEYS	100
/* A key that takes more memory in the source is copied in pieces. */
#define WHOLE_BYTES_MAX (128LL * 1024)
/* Attempts to copy a key in pieces, since the grid may be busy. */
#define ATTEMPTS	3

struct job {
	struct import im;
	bool one_shard;
	long db;
	uint64_t keys[KEY_RESULTS];
};

/* A key of a page. @sent: a request about it is in flight. */
struct page_key {
	const redisReply *name;
	bool sent;
	enum key_result result;
};

static void dumps_request(struct import *im, struct page_key *keys, size_t n)
{
	for (size_t i = 0; i < n; i++)
		redisAppendCommand(im->from.context, "MEMORY USAGE %b", REPLY_BYTES(keys[i].name));
	for (size_t i = 0; i < n; i++) {
		redisReply *size = server_reply(im, &im->from);

		keys[i].sent = size && size->integer <= WHOLE_BYTES_MAX;
		freeReplyObject(size);
	}
	for (size_t i = 0; i < n; i++) {
		if (!keys[i].sent)
			continue;
		redisAppendCommand(im->from.context, "DUMP %b", REPLY_BYTES(keys[i].name));
		redisAppendCommand(im->from.context, "PTTL %b", REPLY_BYTES(keys[i].name));
	}
}

static void restore_request(struct import *im, struct page_key *key)
{
	redisReply *dump = server_reply(im, &im->from), *ttl = server_reply(im, &im->from);

	key->sent = dump && ttl && dump->str && (ttl->integer > 0 || ttl->integer == -1);
	if (key->sent)
		redisAppendCommand(im->to.context,
				   im->replace ? "RESTORE %b %lld %b REPLACE" :
						 "RESTORE %b %lld %b",
				   REPLY_BYTES(key->name), ttl->integer > 0 ? ttl->integer : 0,
				   REPLY_BYTES(dump));
	freeReplyObject(dump);
	freeReplyObject(ttl);
}

/* This also decides about keys that have gone, or that the grid has already. */
static enum key_result copy_slowly(struct import *im, const redisReply *name)
{
	enum key_result result = KEY_FAILED;

	for (int i = 0; i < ATTEMPTS && result == KEY_FAILED && import_connected(im); i++) {
		redisReply *type = server_call(im, &im->from, "TYPE %b", REPLY_BYTES(name));

		if (type && type->str)
			result = strcmp(type->str, "none") != 0 ?
					 key_copy_in_pieces(im, name, type->str) :
					 KEY_GONE;
		freeReplyObject(type);
	}
	return result;
}

static void copy_page(struct job *job, const redisReply *names)
{
	struct page_key *keys = calloc(names->elements + 1, sizeof(*keys));
	struct page_key *key, *end = keys + names->elements;
	struct import *im = &job->im;
	char text[KEY_TEXT_MAX];

	if (!keys)
		exit(fail(EXIT_REFUSED, "out of memory"));
	for (key = keys; key < end; key++)
		*key = (struct page_key){ names->element[key - keys], false, KEY_FAILED };
	dumps_request(im, keys, names->elements);
	for (key = keys; key < end; key++) {
		if (key->sent)
			restore_request(im, key);
	}
	for (key = keys; key < end; key++) {
		if (key->sent && reply_consume(server_reply(im, &im->to)))
			key->result = KEY_COPIED;
		else if (key->sent && strstr(im->error, "BUSYKEY"))
			key->result = KEY_EXISTS;
	}
	for (key = keys; key < end; key++) {
		size_t len = key->name->len < WIRE_CTL_KEY_MAX ? key->name->len : WIRE_CTL_KEY_MAX;

		if (key->result == KEY_FAILED)
			key->result = copy_slowly(im, key->name);
		if (key->result == KEY_EXISTS)
			key->result = key_compare(im, key->name);
		job->keys[key->result]++;
		if (key->result == KEY_DIFFERS)
			fprintf(stderr, "key '%s' of database %ld differs from the source's\n",
				key_text(bytes_of(key->name->str, len), text), job->db);
		if (key->result == KEY_FAILED && import_connected(im))
			fprintf(stderr, "key '%s' of database %ld was not copied: %s\n",
				key_text(bytes_of(key->name->str, len), text), job->db, im->error);
	}
	free(keys);
}

static bool copy_database(struct job *job)
{
	struct import *im = &job->im;
	char cursor[32] = "0";
	bool ok = reply_consume(server_call(im, &im->from, "SELECT %ld", job->db)) &&
		  reply_consume(server_call(im, &im->to, "SELECT %ld", job->db));

	while (ok) {
		redisReply *page =
			server_call(im, &im->from, "SCAN %s COUNT %d", cursor, PAGE_KEYS);

		ok = page && page->elements == 2 && page->element[0]->str;
		if (ok) {
			snprintf(cursor, sizeof(cursor), "%s", page->element[0]->str);
			copy_page(job, page->element[1]);
		}
		freeReplyObject(page);
		if (!strcmp(cursor, "0"))
			break;
	}
	return ok && import_connected(im);
}

/* An empty keyspace section may only mean that the user is not permitted to count keys. */
static bool copy_unlisted(struct job *job)
{
	bool ok;

	job->db = 0;
	do
		ok = copy_database(job);
	while (ok && ++job->db < DATABASES &&
	       reply_consume(server_call(&job->im, &job->im.from, "SELECT %ld", job->db)));
	return ok && import_connected(&job->im);
}

static int copy_server(struct job *job)
{
	redisReply *info = server_call(&job->im, &job->im.from, "INFO keyspace");
	bool ok = info && info->str;

	job->im.no_field_expiry = false;
	if (ok && !strstr(info->str, "\ndb"))
		ok = copy_unlisted(job);
	for (const char *at = ok ? info->str : ""; ok && (at = strstr(at, "\ndb")); at++) {
		job->db = strtol(at + strlen("\ndb"), NULL, 10);
		ok = copy_database(job);
	}
	freeReplyObject(info);
	if (ok)
		return EXIT_OK;
	return fail(import_connected(&job->im) ? EXIT_REFUSED : EXIT_UNREACHABLE,
		    "the import stopped in database %ld: %s; run it again to continue", job->db,
		    job->im.error);
}

static int copy_cluster(struct job *job)
{
	struct cluster cluster = { 0 };
	struct import *im = &job->im;
	int status = cluster_discover(im, &cluster) ?: cluster_check(im, &cluster);

	for (size_t i = 0; i < cluster.n && !status; i++)
		status = shard_connect(im, &cluster.shards[i]) ?: copy_server(job);
	status = status ?: cluster_check(im, &cluster);
	cluster_free(&cluster);
	return status;
}

static int copy_source(struct job *job)
{
	redisReply *info = server_call(&job->im, &job->im.from, "INFO");
	int status;

	if (!info || !info->str)
		status = fail(import_connected(&job->im) ? EXIT_REFUSED : EXIT_UNREACHABLE,
			      "the command INFO failed: %s", job->im.error);
	else if (strstr(info->str, "_mode:sentinel"))
		status = fail(EXIT_REFUSED,
			      "the source is a Sentinel; import from the primary that it monitors");
	else if (strstr(info->str, "\ncluster_enabled:1") && !job->one_shard)
		status = copy_cluster(job);
	else if (strstr(info->str, "\nmaster_link_status:down"))
		status =
			fail(EXIT_REFUSED,
			     "the source is a replica that is not in sync, so keys may be missing; "
			     "import from its primary, or promote it with REPLICAOF NO ONE");
	else
		status = copy_server(job);
	freeReplyObject(info);
	return status;
}

static int copy_all(struct job *job)
{
	int status = copy_source(job);

	print_open_object(NULL);
	print_uint(PRINT_ANY, "copied", "copied %s", job->keys[KEY_COPIED]);
	print_uint(PRINT_ANY, "existing", " existing %s",
		   job->keys[KEY_EXISTS] + job->keys[KEY_DIFFERS]);
	print_uint(PRINT_ANY, "vanished", " vanished %s", job->keys[KEY_GONE]);
	print_uint(PRINT_ANY, "failed", " failed %s", job->keys[KEY_FAILED]);
	print_uint(job->keys[KEY_DIFFERS] ? PRINT_ANY : PRINT_JSON, "different", " different %s",
		   job->keys[KEY_DIFFERS]);
	print_close_object();
	print_nl();
	if (!status && job->keys[KEY_DIFFERS])
		return fail(
			EXIT_REFUSED,
			"the grid has kept its own values of the keys that differ; add 'replace' to overwrite them");
	if (!status && job->keys[KEY_FAILED])
		return fail(EXIT_REFUSED, "some keys were not copied; all others were");
	return status;
}

/* The host of HOST, HOST:PORT, [HOST]:PORT or an IPv6 address. */
static void host_parse(const char *word, struct server_tls *t)
{
	bool brackets = *word == '[', v6 = strchr(word, ':') != strrchr(word, ':');

	word += brackets;
	snprintf(t->host, sizeof(t->host), "%.*s", (int)strcspn(word, v6 ? "]" : ":"), word);
}

/* These words cannot be abbreviated, so "t" remains "to". */
static bool tls_word(struct args *args, const char *word, struct server *s)
{
	bool found = args->argc && !strcmp(*args->argv, word) && args_next(args);

	s->tls.on |= found;
	return found;
}

/* Return: where the value of the next option belongs; NULL after the last option. */
static const char **option_next(struct args *args, struct server *s)
{
	tls_word(args, "tls", s);
	if (tls_word(args, "cacert", s))
		return &s->tls.cacert;
	if (tls_word(args, "cert", s))
		return &s->tls.cert;
	if (tls_word(args, "key", s))
		return &s->tls.key;
	if (tls_word(args, "tls-name", s))
		return &s->tls.name;
	if (args_match(args, "user"))
		return &s->user;
	return args_match(args, "password-file") ? &s->password_file : NULL;
}

static int server_parse(struct args *args, const char *keyword, struct server *s)
{
	const char **option;

	if (!args_match(args, keyword))
		return fail(EXIT_SYNTAX, "'%s ADDRESS' is expected", keyword);
	if (args_address(args, keyword, REDIS_PORT, false, &s->addr))
		return EXIT_SYNTAX;
	host_parse(args->argv[-1], &s->tls);
	while ((option = option_next(args, s))) {
		*option = args_next(args);
		if (!*option)
			return fail(EXIT_SYNTAX, "'%s' needs a value", args->argv[-1]);
	}
	if (s->tls.key && !s->tls.cert)
		return fail(EXIT_SYNTAX, "'key' needs 'cert'");
	return s->user && !s->password_file ? fail(EXIT_SYNTAX, "'user' needs 'password-file'") :
					      EXIT_OK;
}

static int import(struct args *args)
{
	struct job job = { .im = { .from.role = "source", .to.role = "target" } };
	struct import *im = &job.im;
	int status = server_parse(args, "from", &im->from) ?: server_parse(args, "to", &im->to);
	void (*on_pipe)(int) = signal(SIGPIPE, SIG_IGN);

	while (!status && args->argc) {
		if (args_match(args, "replace"))
			im->replace = true;
		else if (args_match(args, "persist-fields"))
			im->persist_fields = true;
		else if (args_match(args, "one-shard"))
			job.one_shard = true;
		else
			status = args_end(args);
	}
	if (!status && xos_addr_eq(&im->from.addr, &im->to.addr))
		status = fail(EXIT_SYNTAX, "the source and the target are the same server");
	status = status ?: server_connect(im, &im->from);
	status = status ?: server_connect(im, &im->to);
	status = status ?: copy_all(&job);
	server_close(&im->from);
	server_close(&im->to);
	signal(SIGPIPE, on_pipe);
	return status;
}

#define SERVER                                                      \
	"ADDRESS [ user NAME ] [ password-file FILE ]\n           " \
	"[ tls ] [ cacert FILE ] [ cert FILE ] [ key FILE ] [ tls-name NAME ]\n           "

static const struct command commands[] = {
	{ "", "from " SERVER "to " SERVER "[ replace ] [ persist-fields ] [ one-shard ]",
	  "copy all keys of a running Redis or Valkey server or cluster, with their expiry times, to a "
	  "node's Redis port",
	  import },
	{ 0 },
};

const struct object object_import = {
	.name = "import",
	.help = "copy the keys of a Redis server into the grid",
	.commands = commands,
	.direct = true,
};
