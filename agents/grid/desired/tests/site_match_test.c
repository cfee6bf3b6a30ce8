// SPDX-License-Identifier: GPL-2.0-or-later
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>

#include <grid/desired/site_match.h>
#include <grid/desired/site_route.h>

/* The columns of a site. BACKEND is a program, or a redirect after '>'. */
enum { NAME, BACKEND, ALLOW };
typedef const char *const row[3];

static struct desired_state *state;
static struct sites *all;

static int release(void **unused)
{
	free(all);
	free(state);
	all = nullptr;
	state = nullptr;
	return 0;
}

static struct site site_of(row r)
{
	const char *backend = r[BACKEND] ?: "";
	struct site s = { .vips_n = 1, .allow = bytes_str(r[ALLOW] ?: "") };

	snprintf(s.name, sizeof(s.name), "%s", r[NAME]);
	assert_int_equal(xos_addr_parse("192.0.2.80", 0, s.vips), 0);
	if (*backend == '>')
		s.redirect = bytes_str(backend + 1);
	else
		s.program = bytes_str(backend);
	return s;
}

static void load(row *rows)
{
	static const struct desired_state empty;
	struct desired_change changes[16];
	uint8_t values[countof(changes)][256];
	uint32_t n;

	for (n = 0; rows[n][NAME]; n++) {
		struct buf b = buf_of(values[n], sizeof(*values));
		const struct site s = site_of(rows[n]);

		assert_int_equal(site_encode(&s, &b), 0);
		changes[n] =
			(struct desired_change){ SITE_KIND, rows[n][NAME], .value = buf_bytes(&b) };
	}
	release(nullptr);
	assert_int_equal(desired_state_apply(&empty, changes, n, 1, &state), 0);
	all = sites_read(state);
}

#define LOAD(...) load((row[]){ __VA_ARGS__, {} })

/* Return: the site that serves the request, or the status. */
static const char *request(const char *client, const char *host, const char *path)
{
	struct site_match m;
	struct xos_addr from;

	assert_int_equal(xos_addr_parse(client, 0, &from), 0);
	if (!site_match(all, bytes_str(host), bytes_str(path), nullptr, &m))
		return "400";
	if (!site_match_allows(&m, &from))
		return "403";
	return m.backend ? m.backend->name : "404";
}

#define expect(path, result) assert_string_equal(request("198.51.100.2", "a.org", path), result)

static void test_the_longest_prefix_of_whole_segments(void **unused)
{
	LOAD({ "a.org", "p" }, { "a.org/api", "p" }, { "a.org/api/v2", "p" },
	     { "a.org/api-old", "p" }, { "a.org/API/v1", "p" }, { "a.org/caf%C3%A9", "p" },
	     { "a.org.uk", "p" }, { "a.org.uk/x", "p" });
	expect("", "a.org");
	expect("/x", "a.org");
	expect("/apix", "a.org");
	expect("/x/api", "a.org");
	expect("/api", "a.org/api");
	expect("/api/", "a.org/api");
	expect("/api/v22", "a.org/api");
	expect("/api/a%2Fb/100%", "a.org/api");
	expect("/api/v2/x", "a.org/api/v2");
	expect("/api/v1/x", "a.org/API/v1");
	expect("/api-old/v2", "a.org/api-old");
	expect("/caf%c3%a9/x", "a.org/caf%C3%A9");
	expect("/caf\xc3\xa9", "a.org/caf%C3%A9");
	assert_string_equal(request("::1", "A.ORG.", "/api"), "a.org/api");
	assert_string_equal(request("::1", "a.org/api", "/"), "404");
	assert_int_equal(sites_find(all, "a.org/api")->vips_n, 1);
}

static void test_no_spelling_avoids_a_prefix(void **unused)
{
	static const char *const same[] = {
		"/ADMIN",    "/%61dmin",   "/%2561dmin", "//admin",	   "/./admin",
		"/admin//x", "/admin%2fx", "/admin\\x",	 "/admin%5Cx",	   "/%2fadmin",
		"/admin;x",  "/;x/admin",  "/admin.",	 "/admin%20",	   "/admin#x",
		"/admin%3F", "/%2e/admin", "/admin;a/b", "/%25%36%31dmin",
	};
	static const char *const ambiguous[] = {
		"/x/../admin",	   "/admin/..",	    "/x/%2e%2E/admin", "/x/..;/admin",
		"/x%2f..%2fadmin", "/x\\..\\admin", "/x/%252e./admin", "/admin%00",
		"/;x%2fy/admin",   "//x/admin",	    "/\\x/admin",      "/x#/../admin",
		"/x/..%20/admin",  "/admin\xa0",    "/admin\x85",
	};

	LOAD({ "a.org", "p" }, { "a.org/admin", nullptr, "10.0.0.0/8" }, { "b.org", "p" });
	for (size_t i = 0; i < countof(same); i++) {
		expect(same[i], "403");
		assert_string_equal(request("10.1.1.1", "a.org", same[i]), "a.org");
	}
	for (size_t i = 0; i < countof(ambiguous); i++) {
		expect(ambiguous[i], "400");
		assert_string_equal(request("::1", "b.org", ambiguous[i]), "b.org");
	}
	expect("//x/y", "a.org");
	expect("/caf%E9%A0", "a.org");
	expect("/a..b/.well-known", "a.org");
}

static void test_a_long_path(void **unused)
{
	static char path[60000];

	LOAD({ "a.org", "p" }, { "a.org/admin", "p" });
	memset(path, '/', sizeof(path) - 1);
	memcpy(path + sizeof(path) - sizeof("admin"), "admin", sizeof("admin"));
	expect(path, "a.org/admin");
	for (char *at = stpcpy(path, "/admin/"); at < path + 50000; at += 2)
		memcpy(at, "\xc3\xa0", 2);
	expect(path, "a.org/admin");
	memcpy(path + sizeof(path) - sizeof("/.."), "/..", sizeof("/.."));
	expect(path, "400");
}

static void test_only_the_exact_spelling_widens_an_allow_list(void **unused)
{
	LOAD({ "a.org", "p", "10.0.0.0/8" }, { "a.org/api", "p" },
	     { "a.org/hook", "p", "0.0.0.0/0" }, { "a.org/hook/in", "p", "10.0.0.0/8" },
	     { "a.org/hook/in/open", "p", "0.0.0.0/0" });
	expect("/api", "403");
	expect("/hook/X", "a.org/hook");
	expect("/HOOK/x", "403");
	expect("/hook%2Fx", "403");
	expect("//hook", "403");
	expect("/hook/in/open", "a.org/hook/in/open");
	expect("/hook/%69n/OPEN", "403");
	assert_string_equal(request("10.0.0.1", "a.org", "/HOOK/x"), "a.org/hook");
}

static void test_an_allow_list_has_both_families(void **unused)
{
	LOAD({ "a.org", "p", "198.51.100.0/31,2001:db8:8000::/33,192.0.2.7" },
	     { "b.org", "p", "::/0" });
	expect("/", "403");
	assert_string_equal(request("198.51.100.1", "a.org", "/"), "a.org");
	assert_string_equal(request("192.0.2.7", "a.org", "/"), "a.org");
	assert_string_equal(request("2001:db8:ffff::1", "a.org", "/"), "a.org");
	assert_string_equal(request("2001:db8:7fff::1", "a.org", "/"), "403");
	assert_string_equal(request("2001:db8::1", "b.org", "/"), "b.org");
	assert_string_equal(request("192.0.2.7", "b.org", "/"), "403");
}

static void test_other_paths_go_to_the_wildcard(void **unused)
{
	LOAD({ "*.org", "p" }, { "*.org/admin", "p", "10.0.0.0/8" },
	     { "a.org", nullptr, "0.0.0.0/0" }, { "a.org/api", "p" }, { "c.net" },
	     { "c.net/api", "p" });
	expect("/api", "a.org/api");
	expect("/x", "*.org");
	expect("/admin", "403");
	assert_string_equal(request("::1", "c.net", "/x"), "404");

	LOAD({ "*.org", "p", "10.0.0.0/8" }, { "a.org" }, { "a.org/hook", "p" });
	expect("/hook/x", "a.org/hook");
	expect("/HOOK/x", "403");
	expect("/hook%2Fx", "403");
	assert_string_equal(request("10.0.0.1", "a.org", "/HOOK/x"), "a.org/hook");
}

static void test_redirect_loops(void **unused)
{
	LOAD({ "a.org", ">b.org" }, { "b.org", ">https://c.org" }, { "d.org", ">d.org:8443" });
	assert_null(sites_redirect_loop(all, nullptr));
	LOAD({ "a.org", ">https://a.org" });
	assert_non_null(sites_redirect_loop(all, nullptr));
	LOAD({ "*.org", ">www.org" });
	assert_non_null(sites_redirect_loop(all, nullptr));
	LOAD({ "*.org", ">www.org" }, { "www.org", "p" });
	assert_null(sites_redirect_loop(all, nullptr));
	LOAD({ "a.org", ">b.org" }, { "b.org", "p" }, { "b.org/x", ">http://a.org:80" });
	assert_string_equal(sites_redirect_loop(all, nullptr)->name, "b.org/x");
	LOAD({ "a.org", ">b.org" }, { "a.org/x", "p" }, { "b.org", "p" }, { "b.org/x", ">a.org" });
	assert_null(sites_redirect_loop(all, nullptr));
}

/* Release 0.4.0 reads only the attributes that are checked here. */
static void test_the_previous_release_cannot_serve_rules(void **unused)
{
	struct site s = site_of((row){ "a.org" }), back;
	struct site_route r = { .others = 1 };
	struct wire_vip_route route;
	struct wire_vip_site entry;
	uint8_t memory[512];

	s.servers[s.servers_n++].port = 8080;
	for (int i = 0; i < 4; i++) {
		struct buf b = buf_of(memory, sizeof(memory));
		const bool has_paths = i & 1, has_list = i & 2;

		s.allow = bytes_str(has_list ? "::1" : "");
		assert_int_equal(site_encode(&s, &b), 0);
		assert_int_equal(wire_vip_site_decode(buf_bytes(&b), &entry), 0);
		assert_int_equal(entry.has_server, !has_list);
		b.len = 0;
		assert_int_equal(site_route_encode(&s, &r, has_paths, &b), 0);
		assert_int_equal(wire_set_decode(&wire_vip_route_set, buf_bytes(&b), &route), 0);
		assert_int_equal(route.has_server, !i);
		assert_int_equal(route.down, !!i);
		assert_int_equal(site_route_decode(buf_bytes(&b), &back, &r), 0);
		assert_int_equal(back.servers[0].port, 8080);
		assert_int_equal(back.allow.len, s.allow.len);
		assert_int_equal(r.failing, 0);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_the_longest_prefix_of_whole_segments),
		cmocka_unit_test(test_no_spelling_avoids_a_prefix),
		cmocka_unit_test(test_a_long_path),
		cmocka_unit_test(test_only_the_exact_spelling_widens_an_allow_list),
		cmocka_unit_test(test_an_allow_list_has_both_families),
		cmocka_unit_test(test_other_paths_go_to_the_wildcard),
		cmocka_unit_test(test_redirect_loops),
		cmocka_unit_test(test_the_previous_release_cannot_serve_rules),
	};

	return cmocka_run_group_tests(tests, nullptr, release);
}
