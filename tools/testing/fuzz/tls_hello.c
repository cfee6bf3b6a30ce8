// SPDX-License-Identifier: GPL-2.0-or-later
/* The extensions of a ClientHello that the agents read themselves. */
#include <common/base/assert.h>
#include <common/net/hello.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct tls_hello h;

	tls_hello_read(bytes_of(data, size), &h);
	xassert(strlen(h.name) <= size && (!h.record_max || h.record_max >= 63));
	return 0;
}
