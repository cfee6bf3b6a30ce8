/* SPDX-License-Identifier: (GPL-2.0-or-later OR BSD-3-Clause) */
/*
 * A service for a virtual node: a shared object with one symbol,
 * xos_vnode_service, that says how to run it. Several machines run it as if
 * they were one. The service may use plain pthreads: mutexes, read-write locks,
 * condition variables, barriers, once, semaphores, and threads that end within
 * their request. The host replaces them, and clocks, sleeps and random numbers,
 * so that all replicas do the same.
 *
 * Link it with -shared; what the host offers (xos_vnode_reply() ...) is found
 * when it is loaded. Documentation/admin-guide/vnode-service.rst is the guide.
 */
#ifndef XOS_VNODE_H
#define XOS_VNODE_H

#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

/* Version of this interface. Services that were built for versions 2 and 3 run, too. */
#define XOS_VNODE_ABI	    4
/* Longest reply, in bytes, unless the request came over HTTP. */
#define XOS_VNODE_REPLY_MAX 61440
/* Longest body of an HTTP request or response, in bytes. */
#define XOS_VNODE_BODY_MAX  16777216

/**
 * struct xos_vnode_field - a header field of an HTTP request
 * @name: as the client sent it
 * @value: its value
 */
struct xos_vnode_field {
	const char *name;
	const char *value;
};

/**
 * struct xos_vnode_http - the head of an HTTP request
 * @method: "GET", "PUT" and so on
 * @path: the path after the name of the virtual node, not decoded: "/item/7" for /shop/item/7
 * @query: the query without its question mark, not decoded; NULL if there is none
 * @user: name in the client's certificate; NULL if it has none
 * @fields: header fields, in the order in which they were sent
 * @field_count: number of @fields
 */
struct xos_vnode_http {
	const char *method;
	const char *path;
	const char *query;
	const char *user;
	const struct xos_vnode_field *fields;
	size_t field_count;
};

/**
 * struct xos_vnode_request - a request
 * @index: its place in the log; the same on all replicas, greater than of those before
 * @operation: name of what is asked for
 * @args: arguments; may be NULL when @len is 0
 * @len: bytes of @args
 * @http: NULL unless the request came over HTTP
 */
struct xos_vnode_request {
	uint64_t index;
	const char *operation;
	const void *args;
	size_t len;
	const struct xos_vnode_http *http;
};

/*
 * The operation changes nothing. It may be done outside of the log, at any
 * replica, beside other such operations. It may lock mutexes and read-write locks,
 * but wait for nothing else, begin no threads, and make no objects that stay.
 */
#define XOS_VNODE_READ_ONLY	   1U
/*
 * What it does depends on the machine: its clocks and random numbers are those of the leader's, as under
 * the policy semi-active, whatever the policy is. Each look at them is ordered, which takes time.
 */
#define XOS_VNODE_NONDETERMINISTIC 2U
/*
 * It may run beside any other, under every scheduler: it synchronises nothing, as after
 * xos_vnode_no_more_locks(), and nothing that it uses does anybody else change.
 */
#define XOS_VNODE_PARALLEL	   4U
/* Like XOS_VNODE_READ_ONLY, but only for the HTTP methods GET and HEAD. */
#define XOS_VNODE_READS_ON_GET	   8U

/*
 * Flag of a service: it looks at the method, path and query of HTTP requests. It then receives
 * every method, and the operation is the first segment of the path. Without this flag the
 * requests whose meaning the service would miss are refused: PUT, or POST with a query.
 */
#define XOS_VNODE_HTTP	       1U
/*
 * Flag of a service: a reply may show things that are not part of the state, such as a cache or the
 * version of a library. Replicas then compare only digests, the lock order and the state.
 */
#define XOS_VNODE_REPLIES_VARY 2U

/**
 * struct xos_vnode_operation - what is known about an operation
 * @name: its name; NULL ends the list
 * @flags: any of XOS_VNODE_READ_ONLY, XOS_VNODE_NONDETERMINISTIC, XOS_VNODE_PARALLEL,
 *	XOS_VNODE_READS_ON_GET
 */
struct xos_vnode_operation {
	const char *name;
	uint32_t flags;
};

/* Take bytes of a snapshot. Returns 0, or a negative errno: give up then. */
typedef int (*xos_vnode_write_fn)(void *ctx, const void *data, size_t len);

/* Give up to @len bytes of a snapshot. Returns how many, 0 at the end, a negative errno. */
typedef long (*xos_vnode_read_fn)(void *ctx, void *data, size_t len);

/**
 * struct xos_vnode_service - what a service is
 * @abi: XOS_VNODE_ABI
 * @name: what it calls itself
 * @start: make an empty state from a configuration text; returns 0 or a negative errno.
 *	Called again after @stop where the policy hot puts another state in the place of this one
 * @invoke: do a request; called from many threads at once. It answers by
 *	xos_vnode_reply() and returns 0, or a positive errno for the client
 * @snapshot: write the whole state; no request runs meanwhile. NULL: it has none
 * @restore: called after @start, reads what @snapshot wrote
 * @stop: give the state back; NULL when there is nothing to give back
 * @locks: which mutexes and rwlocks a request will lock, each once for every
 *	time it is locked; it may look at the request only. Returns how many, a
 *	negative number for "run it alone". NULL: all requests run alone. Only
 *	the scheduler ord asks
 * @operations: what is known about its operations, at most 64 of them; NULL: nothing
 * @changes: write what has changed since it, @apply or @restore was called last; no request
 *	runs meanwhile. Only the policy hot asks. NULL: it takes a whole snapshot each time
 * @apply: read what @changes of another replica wrote, and change the state so
 * @flags: any of XOS_VNODE_HTTP, XOS_VNODE_REPLIES_VARY
 * @fingerprint: write the state so that equal states give equal bytes; no request runs meanwhile.
 *	Replicas regularly compare a hash of these bytes. NULL: @snapshot does that
 *
 * Nothing of the result of a request may depend on addresses, on the order of
 * threads outside of locks, on files, or on the machine.
 */
struct xos_vnode_service {
	uint32_t abi;
	const char *name;
	int (*start)(void **state, const char *config);
	int (*invoke)(void *state, const struct xos_vnode_request *request);
	int (*snapshot)(void *state, xos_vnode_write_fn write, void *ctx);
	int (*restore)(void *state, xos_vnode_read_fn read, void *ctx);
	void (*stop)(void *state);
	int (*locks)(void *state, const struct xos_vnode_request *request, void **locks, int max);
	const struct xos_vnode_operation *operations;
	int (*changes)(void *state, xos_vnode_write_fn write, void *ctx);
	int (*apply)(void *state, xos_vnode_read_fn read, void *ctx);
	uint32_t flags;
	int (*fingerprint)(void *state, xos_vnode_write_fn write, void *ctx);
};

/* The symbol that the host looks for. */
extern const struct xos_vnode_service xos_vnode_service;

/**
 * xos_vnode_reply() - append to the reply of the request that this thread works on
 * @data: bytes, copied
 * @len: how many
 *
 * The limit is XOS_VNODE_BODY_MAX for an HTTP request, and XOS_VNODE_REPLY_MAX for any other and
 * for requests that the policy hot executes.
 *
 * Return: 0; -EMSGSIZE over the limit; -EINVAL outside of a request.
 */
int xos_vnode_reply(const void *data, size_t len);

/**
 * xos_vnode_header() - a header field of the HTTP request that this thread works on
 * @name: name of the field, in any case
 *
 * Return: the value of the first such field, valid until the request ends, or NULL.
 */
const char *xos_vnode_header(const char *name);

/**
 * xos_vnode_set_status() - set the status code of the HTTP response
 * @status: 200 to 599; it replaces the one that follows from the result of @invoke
 *
 * Does nothing if the request did not come over HTTP.
 *
 * Return: 0; -EINVAL for another status, or outside of a request; -EMSGSIZE.
 */
int xos_vnode_set_status(int status);

/**
 * xos_vnode_set_header() - add a header field to the HTTP response
 * @name: name of the field, such as "Content-Type"
 * @value: its value, without control characters
 *
 * Does nothing if the request did not come over HTTP.
 *
 * Return: 0; -EINVAL for a malformed field, or outside of a request; -EPERM for a field that the
 * gateway sets (Content-Length, Transfer-Encoding, Connection, Keep-Alive, Upgrade, Trailer,
 * those that start with Xos-); -EMSGSIZE if the fields exceed 8 KiB together.
 */
int xos_vnode_set_header(const char *name, const char *value);

/**
 * xos_vnode_digest() - have a piece of the state compared between the replicas
 * @data: bytes without addresses or padding, as this request leaves them; under their lock
 * @len: how many
 *
 * They go into the state hash of this request. A replica whose hash differs from the
 * leader's is stopped and rebuilt. Without it a wrong state is found by the next comparison
 * of the whole state. Does nothing outside of a request of the log.
 */
void xos_vnode_digest(const void *data, size_t len);

/**
 * xos_vnode_call() - call an operation of another virtual node, from inside a request
 * @node: its name
 * @operation: what to do
 * @args: arguments
 * @len: bytes of @args, 64 KiB at most
 * @reply: memory for the reply; may be NULL when @reply_len is, or points to, 0
 * @reply_len: bytes of it; then length of the reply, which is cut when that is more. May be NULL
 *
 * It is done once, whatever happens to machines of either one, and all replicas of
 * the caller get the same reply. Others run meanwhile. The one that is called may call back.
 *
 * Return: 0; a positive errno that the other service answered; or a negative one:
 * -ENOENT there is no such virtual node; -EIO the request crashed the other service;
 * -ETIMEDOUT it is not reached, and may have done it or not; -ELOOP calls below each other
 * are too deep; -EAGAIN too many are under way; -EINVAL @node, @operation or @args is too
 * long; -EPERM a read-only operation, or no request; -EOPNOTSUPP the policy is hot.
 */
int xos_vnode_call(const char *node, const char *operation, const void *args, size_t len,
		   void *reply, size_t *reply_len);

/**
 * xos_vnode_revision() - revision of the execution rules for the current request
 *
 * Under revision 1 random numbers are predictable. It applies to the requests that a
 * virtual node ordered while one of its replicas ran a version without this function,
 * and to @start of such a virtual node. The result is the same on all replicas and on
 * every replay. Declare the function weak to load the service on those versions too.
 *
 * Return: 1 to 5; later releases may add higher ones.
 */
unsigned int xos_vnode_revision(void);

/**
 * xos_vnode_no_more_locks() - the rest of this request synchronises nothing
 *
 * Lets others go on (last-lock analysis). A request that locks after it fails.
 */
void xos_vnode_no_more_locks(void);

#ifdef __cplusplus
}
#endif

#endif
