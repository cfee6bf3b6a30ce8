/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Copying the keys of a running Redis server to a node's Redis port. */
#ifndef _XOS_XOSCTL_IMPORT_IMPORT_H
#define _XOS_XOSCTL_IMPORT_IMPORT_H

#include <gnutls/gnutls.h>
#include <hiredis/hiredis.h>

#include "xosctl.h"

#define IMPORT_ERROR_MAX    256
#define IMPORT_PASSWORD_MAX 1024
#define ID_TEXT_MAX	    48
#define SHARD_HINT	    "import from each primary with 'one-shard'"
/* Seconds that a server may take for one reply. */
#define REPLY_TIMEOUT_S	    120

/**
 * struct server_tls - the encryption of a connection; options that were not given are NULL
 * @on: it is requested
 * @cacert: file of the authorities, in place of the system's
 * @cert: file of the client's certificate
 * @key: file of its key, if that is another one
 * @name: what the server's certificate must contain, in place of @host
 * @host: the server as the user has named it
 * @credentials: the contents of the files
 * @session: of the current connection
 */
struct server_tls {
	bool on;
	const char *cacert;
	const char *cert;
	const char *key;
	const char *name;
	char host[256];
	gnutls_certificate_credentials_t credentials;
	gnutls_session_t session;
};

/**
 * struct server - a connection to one of the two servers
 * @role: its name in messages
 * @addr: where it is
 * @user: user to log in as, or NULL
 * @password_file: file whose first line is the password, or NULL
 * @password: that line, once it has been read
 * @context: the connection
 * @tls: its encryption
 */
struct server {
	const char *role;
	struct xos_addr addr;
	const char *user;
	const char *password_file;
	char password[IMPORT_PASSWORD_MAX];
	redisContext *context;
	struct server_tls tls;
};

/**
 * struct import - an import
 * @from: the Redis server
 * @to: the node
 * @replace: overwrite keys that the grid has
 * @persist_fields: copy hash fields that have an expiry time, without it
 * @no_field_expiry: the source has been found to lack that feature
 * @error: the last error; "" if there was none
 */
struct import {
	struct server from;
	struct server to;
	bool replace;
	bool persist_fields;
	bool no_field_expiry;
	char error[IMPORT_ERROR_MAX];
};

/* Only key_compare() tells KEY_DIFFERS from KEY_EXISTS. */
enum key_result { KEY_COPIED, KEY_EXISTS, KEY_DIFFERS, KEY_GONE, KEY_FAILED, KEY_RESULTS };

/* The arguments of hiredis's "%b" for a string reply. */
#define REPLY_BYTES(reply) (reply)->str, (size_t)(reply)->len

/* server.c */
/* Connect, in place of any earlier connection. Return: an exit status. */
int server_connect(struct import *im, struct server *s);
void server_close(struct server *s);
/* The next reply. An error reply or a lost connection gives NULL, and sets @im->error. */
redisReply *server_reply(struct import *im, struct server *s);
/* Send a command in hiredis's format, and return server_reply(). */
redisReply *server_call(struct import *im, struct server *s, const char *format, ...);
/* Free a reply. Return: whether there was one. */
bool reply_consume(redisReply *reply);
bool import_connected(const struct import *im);

/* tls.c */
/* Shake hands on the new connection to @ip, and verify the server. Return: an exit status. */
int server_tls_start(struct server *s, const char *ip);
/* In place of redisGetReply(). */
int server_tls_reply(struct server *s, void **reply);
void server_tls_close(struct server_tls *t);

/* cluster.c; the functions return an exit status */
/* A primary of a Redis Cluster, and its slots as CLUSTER NODES lists them. */
struct shard {
	struct xos_addr addr;
	char *slots;
};

struct cluster {
	struct shard *shards;
	size_t n;
};

/* List the shards of the source's cluster. Call cluster_free() whatever the result. */
int cluster_discover(struct import *im, struct cluster *c);
/* Make @shard the source. Fails if its slots have changed or are migrating. */
int shard_connect(struct import *im, const struct shard *shard);
/* Try that with every shard. */
int cluster_check(struct import *im, const struct cluster *c);
void cluster_free(struct cluster *c);

/* pieces.c */
/* Elements in the first read of a key. */
constexpr int PIECE_FIRST = 16;
/* Return: the number of elements for the next read, after one of @piece has returned @page. */
int piece_next(int piece, const redisReply *page);
/* Copy a key with the commands of its type, under another name until it is complete. */
enum key_result key_copy_in_pieces(struct import *im, const redisReply *key, const char *type);
/* A value of an XINFO reply; a nil reply if the server's version does not have it. */
const redisReply *info_field(const redisReply *info, const char *name);
/* Set @next to the ID after @id. Servers before 6.2 have no exclusive ranges. */
void stream_id_after(const char *id, char next[static ID_TEXT_MAX]);

/* compare.c */
/* For a key that the target has. Return: KEY_EXISTS if its value and expiry time match the source's. */
enum key_result key_compare(struct import *im, const redisReply *key);

#endif
