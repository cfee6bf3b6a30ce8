// SPDX-License-Identifier: GPL-2.0-or-later
/* Reads the paths, redirects, allow lists and response headers of sites. */
#include "site.h"

#include <ctype.h>
#include <stdcountof.h>
#include <stdio.h>
#include <strings.h>

#include <common/base/http_token.h>
#include <common/net/http/head.h>
#include <common/net/prefixes.h>

#include "backup/grid_key.h"

#define ALL_ADDRESSES "0.0.0.0/0,::/0"

constexpr uint32_t SITE_HEADERS_MAX = 32;

/* What a segment of a prefix may contain besides letters and digits. */
static const char segment_marks[] = "-._~!$&'()+=:@";

/* Clients send other characters than ASCII percent-encoded. Return: NULL if @text is no segment. */
static const char *encode_segment(const char *text)
{
	char *out = scratch_alloc(3 * strlen(text) + 1), *end = out;

	for (const unsigned char *c = (const unsigned char *)text; *c; c++) {
		if (*c > 0x7f)
			end += sprintf(end, "%%%02X", *c);
		else if (isalnum(*c) || strchr(segment_marks, *c) ||
			 (*c == '%' && c[1] > '7' && isxdigit(c[1]) && isxdigit(c[2])))
			*end++ = (char)*c;
		else
			return nullptr;
	}
	return end == out || end[-1] == '.' ? nullptr : out;
}

int site_take_prefix(const char *text, char out[SITE_NAME_SIZE])
{
	char *rest = scratch_printf("%s", text);
	const char *name;

	if (strstr(text, "://"))
		return fail(EXIT_SYNTAX,
			    "give the site without a scheme, such as shop.example.org/api");
	if (site_take_name(strsep(&rest, "/"), out))
		return EXIT_SYNTAX;
	name = out;
	for (uint32_t depth = 1; rest && *rest; depth++) {
		const char *segment = encode_segment(strsep(&rest, "/"));

		if (!segment)
			return fail(
				EXIT_SYNTAX,
				"site %s: give whole segments of a path, such as /api/v2; a segment has letters, digits and %s, and does not end with a dot",
				out, segment_marks);
		name = scratch_printf("%s/%s", name, segment);
		if (depth > SITE_DEPTH_MAX || strlen(name) >= SITE_NAME_SIZE)
			return fail(
				EXIT_SYNTAX,
				"site %s: the path is too long; the limits are %d segments, and %d bytes with the host name",
				out, SITE_DEPTH_MAX, SITE_NAME_SIZE - 1);
	}
	memmove(out, name, strlen(name) + 1);
	return EXIT_OK;
}

int site_take_redirect(struct bytes *target)
{
	char *rest = scratch_text(*target), *port, host[SITE_NAME_SIZE];
	const char *scheme = "";
	unsigned long n = 0;

	if (!strncasecmp(rest, "https://", strlen("https://")))
		scheme = "https://";
	else if (!strncasecmp(rest, "http://", strlen("http://")))
		scheme = "http://";
	rest += strlen(scheme);
	port = strsep(&rest, "/");
	if ((rest && *rest) || *port == '*' || strpbrk(port, "?#@\r\n"))
		return fail(
			EXIT_SYNTAX,
			"redirect: give only a host, such as www.example.org or https://www.example.org:8443; a request keeps its path");
	if (site_take_name(strsep(&port, ":"), host) ||
	    (port && args_positive(&(struct args){ 1, &port }, "redirect: port", UINT16_MAX, &n)))
		return EXIT_SYNTAX;
	*target = bytes_str(
		scratch_printf("%s%s%s", scheme, host, n ? scratch_printf(":%lu", n) : ""));
	return EXIT_OK;
}

/* The user's text in a message. */
static const char *shown(const char *text)
{
	char *copy = scratch_printf("%.80s", text);

	for (char *c = copy; *c; c++)
		*c = isprint((unsigned char)*c) ? *c : '?';
	return copy;
}

static int append(struct bytes *list, const struct word *w, const char *separator, const char *text)
{
	*list = bytes_str(scratch_printf("%s%s%s", scratch_text(*list), separator, text));
	if (list->len <= WIRE_VIP_LIST_MAX)
		return EXIT_OK;
	return fail(EXIT_SYNTAX, "%s: the values of a site are too long; the limit is %d bytes",
		    w->name, WIRE_VIP_LIST_MAX);
}

static int add_prefix(struct bytes *list, const struct word *w, const char *text)
{
	if (!strcmp(text, "all"))
		text = ALL_ADDRESSES;
	if (prefixes_valid(bytes_str(text)) && !strchr(text, '['))
		return append(list, w, list->len ? "," : "", text);
	return fail(
		EXIT_SYNTAX,
		"allow: '%s' is not an address or a prefix such as 192.0.2.0/24; the prefix length is at most 32 for IPv4 and 128 for IPv6",
		shown(text));
}

static int take_allow(struct args *args, const struct word *w, void *member)
{
	struct site_edit *e = word_target(w, member);
	struct bytes *list = member, text;
	char *rest, *one;
	int status;

	if (!(e->given & SITE_ALLOW))
		list->len = 0;
	e->given |= SITE_ALLOW;
	if (args_match(args, "none")) {
		if (e->changing && !list->len)
			return EXIT_OK;
		return fail(
			EXIT_SYNTAX,
			"allow: none only removes the list in \"xosctl site change\", which admits all clients; give addresses");
	}
	status = word_take_text(args, w, &text);
	if (status != EXIT_OK)
		return status;
	one = strtok_r(scratch_text(text), ", \t", &rest);
	for (status = add_prefix(list, w, one ?: "(empty)");
	     status == EXIT_OK && (one = strtok_r(nullptr, ", \t", &rest));)
		status = add_prefix(list, w, one);
	return status;
}

static void show_allow(const void *member, const struct word *w, struct fields *out)
{
	for (char *rest = scratch_text(*(const struct bytes *)member); rest && *rest;)
		fields_add(out, "allow" FIELD_LIST, strsep(&rest, ","));
}

static int check_header(const char *name, struct bytes value)
{
	/* These delimit a response, or describe one connection. */
	static const char *const reserved[] = {
		"connection", "content-length",	   "content-range",
		"keep-alive", "proxy-connection",  "te",
		"trailer",    "transfer-encoding", "upgrade",
	};

	if (!http_is_token(name))
		return fail(EXIT_SYNTAX, "header: '%s' is not the name of a header", shown(name));
	for (size_t i = 0; i < countof(reserved); i++) {
		if (!strcasecmp(name, reserved[i]))
			return fail(EXIT_SYNTAX,
				    "header: %s belongs to the protocol, and cannot be set", name);
	}
	for (size_t i = 0; i < value.len; i++) {
		if (!isprint(value.data[i]))
			return fail(
				EXIT_SYNTAX,
				"header: the value of %s has a line break or another character that is not printable ASCII; give it on one line",
				name);
	}
	return EXIT_OK;
}

static int append_header(struct bytes *list, const struct word *w, struct bytes name,
			 struct bytes value)
{
	return append(list, w, "",
		      scratch_printf("%s=%s\n", scratch_text(name), scratch_text(value)));
}

/* Also takes "NAME: VALUE". Without a value, it removes the header from a stored site. */
static int take_header(struct args *args, const struct word *w, void *member)
{
	const struct site_edit *e = word_target(w, member);
	struct bytes *list = member, rest = *list, text, name, value, old_name, old_value;
	int status = EXIT_OK;
	uint32_t n = 1;

	*list = bytes_str("");
	if (args_match(args, "none"))
		return EXIT_OK;
	if (word_take_text(args, w, &text))
		return EXIT_SYNTAX;
	name = bytes_of(text.data, strcspn((const char *)text.data, "=:"));
	if (name.len == text.len)
		return fail(EXIT_SYNTAX, "header: give NAME=VALUE, such as X-Frame-Options=DENY");
	text = bytes_of(text.data + name.len + 1, text.len - name.len - 1);
	value = head_next_part(&text, '\0');
	if (check_header(scratch_text(name), value))
		return EXIT_SYNTAX;
	if (!value.len && !e->changing)
		return fail(EXIT_SYNTAX, "header: the value of %s is missing", scratch_text(name));
	while (status == EXIT_OK && site_next_header(&rest, &old_name, &old_value)) {
		if (head_same(old_name, name))
			continue;
		status = append_header(list, w, old_name, old_value);
		n++;
	}
	if (value.len && n > SITE_HEADERS_MAX)
		return fail(EXIT_SYNTAX, "header: a site has at most %u", SITE_HEADERS_MAX);
	return status || !value.len ? status : append_header(list, w, name, value);
}

static void show_headers(const void *member, const struct word *w, struct fields *out)
{
	struct bytes rest = *(const struct bytes *)member, name, value;
	uint32_t first = out->n;

	while (site_next_header(&rest, &name, &value))
		fields_add(out, scratch_printf("header" FIELD_NEST "%s", scratch_text(name)),
			   scratch_text(value));
	fields_sort(out, first);
}

const struct word_type site_allow_type = { .take = take_allow, .show = show_allow };
const struct word_type site_header_type = { .take = take_header, .show = show_headers };

/* A frontd of 0.4.0 does not start with an option that it does not know. */
static bool rotates_log(struct bytes value)
{
	const struct bytes option = bytes_str("access-log-");
	struct vip_spec spec;

	if (vip_spec_decode(value, &spec))
		return false;
	for (uint32_t i = 0; i < spec.ports_n; i++) {
		for (struct bytes rest = spec.ports[i].options; rest.len;) {
			if (bytes_has_prefix(head_next_part(&rest, '\n'), option))
				return true;
		}
	}
	return false;
}

int sites_check_level(const struct desired_change *changes, uint32_t n)
{
	for (uint32_t i = 0; i < n; i++) {
		const struct desired_change *c = &changes[i];
		const char *what;
		struct site s;

		if (c->remove)
			continue;
		if (!strcmp(c->kind, SITE_KIND) && !site_decode(c->name, c->value, &s) &&
		    site_has_rules(&s))
			what = "a path, several servers, redirect, allow, header and the timeouts";
		else if (!strcmp(c->kind, VIP_KIND) && rotates_log(c->value))
			what = "access-log-size and access-log-keep";
		else
			continue;
		if (grid_is_upgraded())
			break;
		return fail(
			EXIT_REFUSED,
			"%s %s: %s need feature level 4; upgrade all machines to 0.5.0, and see \"xosctl status\"",
			c->kind, c->name, what);
	}
	return EXIT_OK;
}
