// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/base/escape.h>

#include <errno.h>

#include <common/base/hex.h>
#include <common/base/textfile.h>

bool escape_resembles_json(struct bytes s)
{
	size_t i = 0;

	while (i < s.len && (s.data[i] == ' ' || (s.data[i] >= '\t' && s.data[i] <= '\r')))
		i++;
	return i < s.len && (s.data[i] == '{' || s.data[i] == '[' || s.data[i] == '"');
}

bool escape_is_visible(uint32_t c)
{
	if (c <= 0xa0)
		return c >= ' ' && c <= '~';
	return c != 0xad && c != 0x61c && !(c >= 0x200b && c <= 0x200f) &&
	       !(c >= 0x2028 && c <= 0x202e) && !(c >= 0x2060 && c <= 0x206f) && c != 0xfeff &&
	       !(c >= 0xe0000 && c <= 0xe007f);
}

/* Return: the length of the first character, or 0 if its first byte needs an escape. */
static size_t plain_len(struct bytes s, unsigned int flags)
{
	uint32_t c;
	size_t n = utf8_next(s, &c);

	if (!n || (n > 1 && flags & ESCAPE_NON_ASCII) || (c == ' ' && flags & ESCAPE_BLANK) ||
	    (c == '\\' && flags & ESCAPE_BACKSLASH))
		return 0;
	if (escape_is_visible(c))
		return n;
	return flags & ESCAPE_KEEP_LAYOUT &&
	       (c == '\t' || c == '\n' || bytes_has_prefix(s, bytes_str("\r\n")));
}

int escape_text(struct bytes s, unsigned int flags, struct buf *out)
{
	static const char digits[] = "0123456789abcdef";
	size_t before = out->len;
	int err = 0;

	for (size_t i = 0, n; i < s.len && !err; i += n ?: 1) {
		uint8_t c = s.data[i];
		char code[4] = { '\\', 'x', digits[c >> 4], digits[c & 15] };

		n = plain_len(bytes_of(s.data + i, s.len - i), flags);
		if (n)
			err = buf_append(out, s.data + i, n);
		else if (c == '\\' && !(flags & ESCAPE_BACKSLASH_HEX))
			err = buf_append(out, "\\\\", 2);
		else
			err = buf_append(out, code, sizeof(code));
	}
	if (err)
		out->len = before;
	return err;
}

int escape_put(struct bytes s, struct buf *out)
{
	return escape_text(s, ESCAPE_BACKSLASH | ESCAPE_BLANK | ESCAPE_NON_ASCII, out);
}

int escape_undo(const char *text, size_t len, uint8_t *out)
{
	size_t n = 0;

	for (size_t i = 0; i < len; n++) {
		const char *s = text + i;

		if (*s != '\\') {
			out[n] = (uint8_t)*s;
			i++;
		} else if (len - i >= 2 && s[1] == '\\') {
			out[n] = '\\';
			i += 2;
		} else if (len - i >= 4 && s[1] == 'x' && hex_digit(s[2]) >= 0 &&
			   hex_digit(s[3]) >= 0) {
			out[n] = (uint8_t)(hex_digit(s[2]) << 4 | hex_digit(s[3]));
			i += 4;
		} else {
			return -EINVAL;
		}
	}
	return (int)n;
}
