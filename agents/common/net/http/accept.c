// SPDX-License-Identifier: GPL-2.0-or-later
/* Content negotiation (RFC 9110, section 12.5.1). */
#include <strings.h>

#include <common/net/http/head.h>
#include <common/net/http/web.h>

#define QUALITY_MAX 1000

static int quality_of(struct bytes parameters)
{
	while (parameters.len) {
		struct bytes p = head_next_part(&parameters, ';');
		int quality = 0;

		if (p.len < 3 || strncasecmp((const char *)p.data, "q=", 2) != 0)
			continue;
		if (p.data[2] != '0')
			return QUALITY_MAX;
		for (size_t i = 4; i < 7; i++) {
			bool digit = i < p.len && p.data[i] >= '0' && p.data[i] <= '9';

			quality = 10 * quality + (digit ? p.data[i] - '0' : 0);
		}
		return quality;
	}
	return QUALITY_MAX;
}

/* The highest quality with which the request names this type, ignoring parameters. */
static int accepted(const struct web_request *q, const char *type)
{
	struct bytes rest = q->field[WEB_ACCEPT], full = bytes_str(type);
	struct bytes want = head_next_part(&full, ';');
	int best = 0;

	while (q->has[WEB_ACCEPT] && rest.len) {
		struct bytes range = head_next_part(&rest, ','), name = head_next_part(&range, ';');

		if (name.len == want.len && !strncasecmp((const char *)name.data, type, want.len) &&
		    quality_of(range) > best)
			best = quality_of(range);
	}
	return best;
}

bool web_prefers(const struct web_request *q, const char *type, const char *fallback)
{
	int quality = accepted(q, type);

	return quality && quality >= accepted(q, fallback);
}
