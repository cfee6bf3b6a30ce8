// SPDX-License-Identifier: GPL-2.0-or-later
/* Content negotiation (RFC 9110, section 12.5.1). */
#include <strings.h>

#include <common/net/http/web.h>

#define QUALITY_MAX 1000

/* Removes and returns the part of @rest before @separator, without blanks around it. */
static struct bytes next_part(struct bytes *rest, char separator)
{
	const uint8_t *end = rest->len ? memchr(rest->data, separator, rest->len) : NULL;
	struct bytes part = bytes_of(rest->data, end ? (size_t)(end - rest->data) : rest->len);

	*rest = end ? bytes_of(end + 1, rest->len - part.len - 1) : bytes_of(NULL, 0);
	while (part.len && (part.data[0] == ' ' || part.data[0] == '\t'))
		part = bytes_of(part.data + 1, part.len - 1);
	while (part.len && (part.data[part.len - 1] == ' ' || part.data[part.len - 1] == '\t'))
		part.len--;
	return part;
}

static int quality_of(struct bytes parameters)
{
	while (parameters.len) {
		struct bytes p = next_part(&parameters, ';');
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
	struct bytes want = next_part(&full, ';');
	int best = 0;

	while (q->has[WEB_ACCEPT] && rest.len) {
		struct bytes range = next_part(&rest, ','), name = next_part(&range, ';');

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
