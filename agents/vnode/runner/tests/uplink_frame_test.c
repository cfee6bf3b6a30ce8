// SPDX-License-Identifier: GPL-2.0-or-later
/* Which frames of a program reach the machine's loopback, and which wait for the barrier. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <stdcountof.h>
#include <string.h>

#include <common/base/be.h>
#include <common/wire/program_net.h>
#include <vnode/runner/frame.h>

static const char *const machine[] = { NET_MACHINE,  NET_PREFIX "77",  "255.255.255.255",
				       NET_MACHINE6, NET_PREFIX6 "77", "ff02::1" };
static struct local_ports ports;
static uint8_t frame[128], *addresses, *transport;
static size_t len;

static void allow(const char *text, bool any)
{
	memset(&ports, 0, sizeof(ports));
	assert_int_equal(local_ports_parse(text, &ports), any);
}

/* Of the addresses and the TCP segment, which are adjacent. The rest of the pseudo-header is constant. */
static uint16_t sum(void)
{
	uint32_t total = 0;

	for (const uint8_t *at = addresses; at < frame + len; at += 2)
		total += be16_load(at);
	return (uint16_t)(total % UINT16_MAX);
}

static enum frame_kind classify(const char *to, uint8_t protocol, uint16_t port, uint8_t flags,
				size_t data)
{
	bool v6 = strchr(to, ':');
	uint8_t *ip = frame + 14;

	memset(frame, 0, sizeof(frame));
	addresses = ip + (v6 ? 8 : 12);
	transport = ip + (v6 ? 40 : 20);
	len = (size_t)(transport - frame) + 20 + data;
	be16_store(frame + 12, v6 ? 0x86dd : 0x0800);
	ip[0] = v6 ? 0x60 : 0x45;
	be16_store(ip + (v6 ? 4 : 2), (uint16_t)(len - 14 - (v6 ? 40 : 0)));
	ip[v6 ? 6 : 9] = protocol;
	inet_pton(v6 ? AF_INET6 : AF_INET, v6 ? NET_SELF6 : NET_SELF, addresses);
	inet_pton(v6 ? AF_INET6 : AF_INET, to, addresses + (v6 ? 16 : 4));
	be16_store(transport, 40000);
	be16_store(transport + 2, port);
	transport[12] = 5 << 4;
	transport[13] = flags;
	return frame_classify(frame, len, &ports);
}

static void test_only_named_local_ports(void **state)
{
	for (size_t i = 0; i < countof(machine); i++) {
		allow("", false);
		assert_int_equal(classify(machine[i], IPPROTO_TCP, 25, TH_SYN, 0), FRAME_REFUSED);
		assert_int_equal(classify(machine[i], IPPROTO_UDP, 25, 0, 0), FRAME_DROPPED);
		allow("25,65535", true);
		assert_int_equal(classify(machine[i], IPPROTO_TCP, 25, TH_SYN, 0), FRAME_OUTPUT);
		assert_int_equal(classify(machine[i], IPPROTO_UDP, 65535, 0, 0), FRAME_OUTPUT);
		assert_int_equal(classify(machine[i], IPPROTO_TCP, 26, TH_SYN, 0), FRAME_REFUSED);
		assert_int_equal(classify(machine[i], IPPROTO_TCP, 26, TH_ACK, 2), FRAME_DROPPED);
		assert_int_equal(classify(machine[i], IPPROTO_UDP, 26, 0, 0), FRAME_DROPPED);
		assert_int_equal(classify(machine[i], IPPROTO_FRAGMENT, 25, 0, 0), FRAME_DROPPED);
		allow("all", true);
		assert_int_equal(classify(machine[i], IPPROTO_TCP, 26, TH_SYN, 0), FRAME_OUTPUT);
	}
	assert_int_equal(classify("127.0.0.1", IPPROTO_TCP, 25, TH_SYN, 0), FRAME_DROPPED);
	assert_int_equal(classify("::ffff:127.0.0.1", IPPROTO_TCP, 25, TH_SYN, 0), FRAME_DROPPED);
}

static void test_output_passes_the_barrier(void **state)
{
	allow("", false);
	assert_int_equal(classify("192.0.2.1", IPPROTO_TCP, 80, TH_SYN, 0), FRAME_OUTPUT);
	assert_int_equal(classify("192.0.2.1", IPPROTO_TCP, 80, TH_ACK, 2), FRAME_OUTPUT);
	assert_int_equal(classify("192.0.2.1", IPPROTO_TCP, 80, TH_ACK | TH_FIN, 0), FRAME_OUTPUT);
	assert_int_equal(classify("2001:db8::1", IPPROTO_UDP, 80, 0, 0), FRAME_OUTPUT);
	assert_int_equal(classify("2001:db8::1", IPPROTO_TCP, 80, TH_ACK, 0), FRAME_CONTROL);
	assert_int_equal(classify(NET_MACHINE6, IPPROTO_ICMPV6, 0, 0, 0), FRAME_CONTROL);
	while (len--)
		assert_int_equal(frame_classify(frame, len, &ports), FRAME_DROPPED);
}

static void test_refusal_is_a_valid_reset(void **state)
{
	static const uint32_t sequences[] = { 0, 0xffff, 0x89abcdef, UINT32_MAX };

	allow("", false);
	for (size_t i = 0; i < countof(machine) * countof(sequences); i++) {
		uint32_t sequence = sequences[i / countof(machine)];
		uint16_t before;

		classify(machine[i % countof(machine)], IPPROTO_TCP, 25, TH_SYN, 0);
		be32_store(transport + 4, sequence);
		before = sum();
		assert_int_equal(frame_refuse(frame, len), 25);
		assert_int_equal(sum(), before);
		assert_int_equal(be16_load(transport + 2), 40000);
		assert_int_equal(be32_load(transport + 8), (uint32_t)(sequence + 1));
		assert_int_equal(transport[13], TH_RST | TH_ACK);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_only_named_local_ports),
					    cmocka_unit_test(test_output_passes_the_barrier),
					    cmocka_unit_test(test_refusal_is_a_valid_reset) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
