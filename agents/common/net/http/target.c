// SPDX-License-Identifier: GPL-2.0-or-later
/* The target of a request, and its Host field (RFC 9112, section 3.2). */
#include <common/net/http/head.h>

/* What a host and port may contain besides letters and digits. */
#define HOST_MARKS "-._~%!$&'()*+,;=:[]"

/* Remove the leading letters, digits and @marks from @text. Return: their number. */
static size_t skip_word(struct bytes *text, const char *marks)
{
	size_t n;

	for (n = 0; n < text->len; n++) {
		uint8_t c = text->data[n], lower = c | ' ';

		if ((lower < 'a' || lower > 'z') && (c < '0' || c > '9') &&
		    (!c || !strchr(marks, c)))
			break;
	}
	*text = bytes_of(text->data + n, text->len - n);
	return n;
}

static bool skip_scheme_and_host(struct bytes *target)
{
	const struct bytes separator = bytes_str("://");

	if (!skip_word(target, "+-.") || !bytes_has_prefix(*target, separator))
		return false;
	*target = bytes_of(target->data + separator.len, target->len - separator.len);
	return skip_word(target, HOST_MARKS "@") &&
	       (!target->len || target->data[0] == '/' || target->data[0] == '?');
}

bool head_split_target(struct bytes target, struct bytes *path, struct bytes *query)
{
	if (!target.len ||
	    (target.data[0] != '/' && !head_is(target, "*") && !skip_scheme_and_host(&target)))
		return false;
	*query = head_next_part(&target, '#');
	*path = head_next_part(query, '?');
	return true;
}

const char *head_host_fault(const struct head *h)
{
	struct bytes host = bytes_str("");
	uint32_t n = head_find(h, "host", &host);

	if (n > 1)
		return "the Host header is duplicated";
	if (!n && h->version > 10)
		return "the Host header is missing";
	skip_word(&host, HOST_MARKS);
	return host.len ? "the Host header is malformed" : NULL;
}
