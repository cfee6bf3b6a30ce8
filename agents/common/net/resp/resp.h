/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The Redis serialization protocol, versions 2 and 3, the side of a server:
 * requests are parsed, replies are written. Pure: no input or output, no
 * allocation; memory and limits come from the caller.
 *
 * Source: the protocol specification of Redis (redis.io, "RESP protocol spec").
 */
#ifndef _XOS_RESP_RESP_H
#define _XOS_RESP_RESP_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <common/base/bytes.h>

/* Longest request that is a plain line instead of an array, line end included. */
#define RESP_INLINE_MAX	   (64 * 1024)
/* Longest argument, and most arguments, of a request that is discarded. */
#define RESP_SKIP_BULK_MAX (512L * 1024 * 1024)
#define RESP_SKIP_ARGS_MAX (64L * 1024 * 1024)
/* Longest text of struct resp_parser.error, terminator included. */
#define RESP_ERROR_MAX	   64

/**
 * struct resp_limits - what is refused as too much
 * @args_max: arguments of a request, the command's name included
 * @bytes_max: bytes of a request as it was sent, at most INT32_MAX
 * @skip: a well-formed array over these limits is discarded instead of being RESP_BAD
 */
struct resp_limits {
	uint32_t args_max;
	uint32_t bytes_max;
	bool skip;
};

/**
 * struct resp_arg - an argument
 * @at: where it begins, counted from the first byte of the request
 * @len: bytes
 */
struct resp_arg {
	uint32_t at;
	uint32_t len;
};

/**
 * struct resp_parser - a request being parsed; zeroed but for the fields of the caller
 * @limits: of the caller
 * @args: of the caller: room for @limits.args_max arguments, or with @grow for @args_cap
 * @args_cap: of the caller
 * @grow: of the caller: increase @args_cap, or return false; may be NULL
 * @argc: arguments found so far; all of them when the request is whole
 * @error: what is wrong, after RESP_BAD
 * @at: private: bytes looked at
 * @want: private: arguments announced
 * @bulk: private: bytes of the argument being read, with its line end; 0: none
 * @skipping: private: the request is being discarded
 */
struct resp_parser {
	struct resp_limits limits;
	struct resp_arg *args;
	uint32_t args_cap;
	bool (*grow)(struct resp_parser *p);
	uint32_t argc;
	char error[RESP_ERROR_MAX];
	uint32_t at;
	uint32_t want;
	uint32_t bulk;
	bool skipping;
};

/* The likely size of the incomplete request, if its remaining arguments are like those so far. */
static inline size_t resp_expected(const struct resp_parser *p)
{
	uint64_t bytes = p->skipping ? 0 : ((uint64_t)p->at + p->bulk) * p->want / (p->argc + 1);

	return bytes < p->limits.bytes_max ? (size_t)bytes : p->limits.bytes_max;
}

/**
 * enum resp_result - what resp_parse() found
 * @RESP_MORE: more bytes are needed
 * @RESP_REQUEST: a whole request; with no argument it is an empty line or
 *	array, which gets no reply
 * @RESP_BAD: no request; the stream cannot be understood from here on
 * @RESP_SKIPPED: a part of a request over the limits was discarded; go on after it
 * @RESP_TOO_LARGE: its last part was discarded; it has no arguments
 */
enum resp_result { RESP_MORE, RESP_REQUEST, RESP_BAD, RESP_SKIPPED, RESP_TOO_LARGE };

/**
 * resp_parse() - parse the request at the beginning of a buffer
 * @p: parser
 * @data: bytes from the first of the request on; may lie elsewhere at the next
 *	call. The quotes of a plain line are resolved in place
 * @len: how many there are
 * @used: result: bytes consumed, unless the result is RESP_MORE or RESP_BAD
 *
 * What was looked at in an earlier call is not looked at again. After
 * RESP_REQUEST the parser is ready for the next request, with @argc and @args
 * still those of this one.
 *
 * Return: see enum resp_result.
 */
enum resp_result resp_parse(struct resp_parser *p, uint8_t *data, size_t len, size_t *used);

/**
 * resp_number() - a decimal number in its only form: no sign but '-', no leading zeros
 * @text: text
 * @out: result
 *
 * Return: true when it is one and fits 64 bits with sign.
 */
bool resp_number(struct bytes text, int64_t *out);

/**
 * struct resp_reply - replies being written; zeroed but for the fields of the caller
 * @data: memory
 * @len: bytes written
 * @cap: bytes there are
 * @proto: of the caller: version of the protocol, 2 or 3
 * @grow: of the caller: make @cap at least @need, or leave it; may be NULL
 * @full: a reply did not fit, and what was written since is not whole
 */
struct resp_reply {
	uint8_t *data;
	size_t len;
	size_t cap;
	uint8_t proto;
	void (*grow)(struct resp_reply *r, size_t need);
	bool full;
};

/**
 * resp_simple() - a status
 * @r: reply
 * @text: without line ends
 */
void resp_simple(struct resp_reply *r, const char *text);

/**
 * resp_error() - an error
 * @r: reply
 * @fmt: printf format; begins with a code in capitals. Line ends become spaces,
 *	a long text is cut
 */
__attribute__((format(printf, 2, 3))) void resp_error(struct resp_reply *r, const char *fmt, ...);

/**
 * resp_int() - a number
 * @r: reply
 * @n: number
 */
void resp_int(struct resp_reply *r, int64_t n);

/**
 * resp_bulk() - a string of any bytes
 * @r: reply
 * @s: string
 */
void resp_bulk(struct resp_reply *r, struct bytes s);

/**
 * resp_text() - a string
 * @r: reply
 * @s: string
 */
static inline void resp_text(struct resp_reply *r, const char *s)
{
	resp_bulk(r, bytes_str(s));
}

/**
 * resp_double() - a floating-point number; a string in version 2
 * @r: reply
 * @text: the number
 */
void resp_double(struct resp_reply *r, const char *text);

/**
 * resp_null() - nothing, in the place of a string
 * @r: reply
 */
void resp_null(struct resp_reply *r);

/* A boolean; 1 or 0 in RESP2. */
void resp_bool(struct resp_reply *r, bool value);

/**
 * resp_null_array() - nothing, in the place of an array
 * @r: reply
 */
void resp_null_array(struct resp_reply *r);

/**
 * resp_array() - begin an array; its elements follow
 * @r: reply
 * @n: elements
 */
void resp_array(struct resp_reply *r, size_t n);

/**
 * resp_push() - begin something that nobody has asked for; its elements follow. An array in
 *	version 2
 * @r: reply
 * @n: elements
 */
void resp_push(struct resp_reply *r, size_t n);

/**
 * resp_map() - begin a map; keys and values follow in turn. An array in version 2
 * @r: reply
 * @n: pairs
 */
void resp_map(struct resp_reply *r, size_t n);

/**
 * resp_set() - begin a set; its elements follow. An array in version 2
 * @r: reply
 * @n: elements
 */
void resp_set(struct resp_reply *r, size_t n);

#endif
