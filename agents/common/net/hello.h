/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What a server must know of a TLS ClientHello before GnuTLS processes it, or cannot get from it. */
#ifndef _XOS_NET_HELLO_H
#define _XOS_NET_HELLO_H

#include <common/base/bytes.h>

/**
 * struct tls_hello - a ClientHello
 * @name: the server name (RFC 6066), or ""
 * @tls13: it offers TLS 1.3
 * @record_max: the most bytes of content in a TLS 1.3 record (RFC 8449); 0 without a limit
 */
struct tls_hello {
	char name[256];
	bool tls13;
	size_t record_max;
};

/* Malformed extensions count as absent. It is for GnuTLS to refuse them. */
void tls_hello_read(struct bytes raw, struct tls_hello *out);

#endif
