// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/net/hello.h>

#include <gnutls/gnutls.h>

#include <common/base/be.h>

#define EXT_SERVER_NAME	       0
#define EXT_RECORD_SIZE_LIMIT  28
#define EXT_SUPPORTED_VERSIONS 43
/* The length of the list, and the type and the length of its first name. */
#define NAME_OFFSET	       5
#define RECORD_LIMIT_MIN       64
#define VERSION_TLS13	       0x0304

static int on_extension(void *ctx, unsigned int id, const unsigned char *data, unsigned int len)
{
	struct tls_hello *h = ctx;

	if (id == EXT_SERVER_NAME && len > NAME_OFFSET && !data[2]) {
		size_t n = be16_load(data + 3);

		if (n <= len - NAME_OFFSET && n < sizeof(h->name)) {
			memcpy(h->name, data + NAME_OFFSET, n);
			h->name[n] = 0;
		}
	} else if (id == EXT_RECORD_SIZE_LIMIT && len == 2 && be16_load(data) >= RECORD_LIMIT_MIN) {
		/* The limit includes the byte of the content type. */
		h->record_max = be16_load(data) - 1U;
	} else if (id == EXT_SUPPORTED_VERSIONS) {
		for (unsigned int i = 1; i + 1 < len; i += 2)
			h->tls13 |= be16_load(data + i) == VERSION_TLS13;
	}
	return 0;
}

void tls_hello_read(struct bytes raw, struct tls_hello *out)
{
	const gnutls_datum_t hello = { (uint8_t *)raw.data, (unsigned int)raw.len };

	*out = (struct tls_hello){ .tls13 = false };
	gnutls_ext_raw_parse(out, on_extension, &hello, GNUTLS_EXT_RAW_FLAG_TLS_CLIENT_HELLO);
}
