// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/base/textfile.h>

#include <string.h>

#define BOM	"\xef\xbb\xbf"
#define BOM_LEN 3
#define CTRL_Z	0x1a

static bool is_surrogate(uint32_t code)
{
	return code >= 0xd800 && code <= 0xdfff;
}

size_t utf8_next(struct bytes s, uint32_t *code)
{
	static const uint32_t least[] = { [2] = 0x80, [3] = 0x800, [4] = 0x10000 };
	size_t len;

	if (!s.len)
		return 0;
	*code = s.data[0];
	if (*code < 0x80)
		return 1;
	len = 2 + (*code >= 0xe0) + (*code >= 0xf0);
	if (*code < 0xc0 || *code >= 0xf8 || len > s.len)
		return 0;
	*code &= 0x7fU >> len;
	for (size_t i = 1; i < len; i++) {
		if ((s.data[i] & 0xc0) != 0x80)
			return 0;
		*code = *code << 6 | (s.data[i] & 0x3f);
	}
	return *code < least[len] || *code > 0x10ffff || is_surrogate(*code) ? 0 : len;
}

bool utf8_valid(struct bytes s)
{
	uint32_t code;

	for (size_t n; (n = utf8_next(s, &code));)
		s = bytes_of(s.data + n, s.len - n);
	return !s.len;
}

static size_t utf8_put(uint32_t code, char *out)
{
	size_t len = 1 + (code >= 0x80) + (code >= 0x800) + (code >= 0x10000);

	for (size_t i = len - 1; i; i--, code >>= 6)
		out[i] = (char)(0x80 | (code & 0x3f));
	out[0] = (char)(len == 1 ? code : code | 0xff00U >> len);
	return len;
}

bool textfile_is_utf16(struct bytes start)
{
	const uint8_t *b = start.data;

	return start.len >= 2 &&
	       ((b[0] == 0xff && b[1] == 0xfe) || (b[0] == 0xfe && b[1] == 0xff) || !b[0] != !b[1]);
}

static uint32_t utf16_unit(const uint8_t *at, bool big)
{
	return (uint32_t)at[!big] << 8 | at[big];
}

/* Not iconv(3): it loads a module, and agents reread their configuration inside the sandbox. */
static bool from_utf16(struct bytes in, char *out, size_t *len)
{
	bool big = in.data[0] == 0xfe || !in.data[0];

	for (size_t i = 0; i + 2 <= in.len; i += 2) {
		uint32_t code = utf16_unit(in.data + i, big), low;

		if (is_surrogate(code)) {
			i += 2;
			low = i + 2 <= in.len ? utf16_unit(in.data + i, big) : 0;
			if (code >= 0xdc00 || low < 0xdc00 || low > 0xdfff)
				return false;
			code = 0x10000 + ((code & 0x3ff) << 10 | (low & 0x3ff));
		}
		*len += utf8_put(code, out + *len);
	}
	return in.len % 2 == 0;
}

static const char *normalize(char *text, size_t len, unsigned int *line)
{
	char end = memchr(text, '\n', len) ? '\n' : '\r';
	size_t n = 0;

	if (len && text[len - 1] == CTRL_Z)
		len--;
	for (size_t i = 0; i < len; i++) {
		if (!text[i])
			return "unexpected NUL byte; save the file as UTF-8 text";
		if ((!n || text[n - 1] == '\n') && len - i >= BOM_LEN &&
		    !memcmp(text + i, BOM, BOM_LEN)) {
			i += BOM_LEN - 1;
		} else if (text[i] == end) {
			while (n && text[n - 1] == '\r')
				n--;
			text[n++] = '\n';
			++*line;
		} else {
			text[n++] = text[i];
		}
	}
	while (n && text[n - 1] == '\r')
		n--;
	text[n] = 0;
	return NULL;
}

const char *textfile_decode(struct bytes in, char *out, unsigned int *line)
{
	const char *wrong;
	bool valid = true;
	size_t len = 0;

	if (textfile_is_utf16(in)) {
		valid = from_utf16(in, out, &len);
	} else if (in.len) {
		memcpy(out, in.data, in.len);
		len = in.len;
	}
	*line = 1;
	wrong = normalize(out, len, line);
	return wrong || valid ? wrong : "invalid UTF-16; save the file as UTF-8 text";
}
