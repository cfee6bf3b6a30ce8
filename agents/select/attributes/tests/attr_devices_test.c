// SPDX-License-Identifier: GPL-2.0-or-later
/* Attributes from files: of a kernel that is made up, and of programs that say odd things. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include <select/attributes/attr_devices.h>
#include <select/attributes/attr_limits.h>
#include <select/attributes/attr_packages.h>

static char root[] = "/tmp/xos-attr-XXXXXX";

static void put(const char *path, const char *text)
{
	char full[256];
	FILE *f;

	snprintf(full, sizeof(full), "%s/%s", root, path);
	for (char *p = strchr(full + sizeof(root), '/'); p; p = strchr(p + 1, '/')) {
		*p = 0;
		mkdir(full, 0755);
		*p = '/';
	}
	f = fopen(full, "w");
	assert_non_null(f);
	fputs(text, f);
	fclose(f);
}

static void is(const struct attr_set *set, const char *name, const char *want)
{
	char text[ATTR_STR_MAX + 1] = "none";
	struct attr a;

	if (attr_set_get(set, bytes_str(name), &a))
		attr_format(&a, text, sizeof(text));
	assert_string_equal(text, want);
}

static void test_devices(void **state)
{
	struct attr_set set;

	attr_set_init(&set);
	attr_devices_read(&set, "/nonexistent");
	assert_int_equal(set.n, 1);
	is(&set, "gpus", "0");
	put("sys/devices/system/node/node0/x", "");
	put("sys/devices/system/node/node1/x", "");
	put("sys/devices/system/node/possible", "0-1\n");
	put("sys/bus/pci/devices/0000:01:00.0/class", "0x030200\n");
	put("sys/bus/pci/devices/0000:01:00.0/vendor", "0x10de\n");
	put("sys/bus/pci/devices/0000:02:00.0/class", "0x030000\n");
	put("sys/bus/pci/devices/0000:02:00.0/vendor", "0x10de\n");
	/* The console of a server, and a network card of a maker of GPUs. */
	put("sys/bus/pci/devices/0000:03:00.0/class", "0x030000\n");
	put("sys/bus/pci/devices/0000:03:00.0/vendor", "0x1a03\n");
	put("sys/bus/pci/devices/0000:04:00.0/class", "0x020000\n");
	put("sys/bus/pci/devices/0000:04:00.0/vendor", "0x8086\n");
	put("sys/class/net/eth0/speed", "1000\n");
	put("sys/class/net/eth1/speed", "25000\n");
	put("sys/class/net/eth2/speed", "-1\n");
	put("proc/filesystems", "nodev\tsysfs\n\text4\nnodev\toverlay\n\txfs\n");
	attr_devices_read(&set, root);
	is(&set, "numa", "2");
	is(&set, "gpus", "2");
	is(&set, "gpu", "nvidia");
	is(&set, "net-speed", "25000000000bit/s");
	is(&set, "filesystems", "ext4 xfs");
}

static void test_files(void **state)
{
	static char large[6000];
	char folder[64];
	struct attr_set set;

	attr_set_init(&set);
	snprintf(folder, sizeof(folder), "%s/files", root);
	assert_int_equal(attr_files_read(&set, folder), 0);
	put("files/site", "# where it stands\n\n site = north hall \nlicences=4\r\nfree = 2GiB");
	put("files/.new", "hidden = yes\n");
	assert_int_equal(attr_files_read(&set, folder), 0);
	is(&set, "site", "north hall");
	is(&set, "licences", "4");
	is(&set, "free", "2GiB");
	is(&set, "hidden", "none");
	put("files/odd", "no sign\n= nothing\nfine = yes\n1x = 2\n");
	assert_int_equal(attr_files_read(&set, folder), 3);
	is(&set, "fine", "yes");
	/* Of a line that is cut nothing is believed. */
	memset(large, '#', sizeof(large) - 1);
	memcpy(large + 4080, "\nlong = 123456789012\n", 21);
	put("files/odd", large);
	assert_int_equal(attr_files_read(&set, folder), 1);
	is(&set, "long", "none");
}

/* What is given at run time is there when the files are read again, until it is taken back. */
static void test_keep(void **state)
{
	char folder[64], reason[SECURE_REASON_MAX];
	struct bytes name = bytes_str("Disk-Class"), ssd = bytes_str("ssd"),
		     four = bytes_str("4GiB");
	struct bytes lines = bytes_str("a\nb = c"), flag = bytes_str("bool:7");
	struct attr_set set;

	attr_set_init(&set);
	snprintf(folder, sizeof(folder), "%s/kept", root);
	assert_int_equal(attr_files_keep(folder, name, &ssd, reason), 0);
	assert_int_equal(attr_files_keep(folder, bytes_str("scratch"), &ssd, reason), 0);
	assert_int_equal(attr_files_keep(folder, bytes_str("scratch"), &four, reason), 0);
	assert_int_equal(attr_files_read(&set, folder), 0);
	is(&set, "disk-class", "ssd");
	is(&set, "scratch", "4GiB");
	assert_int_equal(attr_files_keep(folder, bytes_str("disk-class"), NULL, reason), 0);
	assert_int_equal(attr_files_keep(folder, name, NULL, reason), -ENOENT);
	attr_set_init(&set);
	assert_int_equal(attr_files_read(&set, folder), 0);
	is(&set, "disk-class", "none");
	assert_int_equal(attr_files_keep(folder, bytes_str("../x"), &ssd, reason), -EINVAL);
	assert_int_equal(attr_files_keep(folder, bytes_str("limit"), &ssd, reason), -EINVAL);
	assert_int_equal(attr_files_keep(folder, name, &lines, reason), -EINVAL);
	assert_int_equal(attr_files_keep(folder, name, &flag, reason), -EINVAL);
	/* No more than are read again. */
	for (int i = 1; i < ATTR_SET_MAX; i++) {
		char more[16];

		snprintf(more, sizeof(more), "more%d", i);
		assert_int_equal(attr_files_keep(folder, bytes_str(more), &ssd, reason), 0);
	}
	assert_int_equal(attr_files_keep(folder, name, &ssd, reason), -ENOSPC);
	assert_int_equal(attr_files_keep(folder, bytes_str("more1"), &four, reason), 0);
}

static void list_packages(const char *version, const char *status)
{
	char text[1024];

	snprintf(text, sizeof(text),
		 "Package: libstdc++6\nStatus: install ok installed\nVersion: 12.2.0-14\n\n"
		 "Package: openmpi-bin\nStatus: %s\nArchitecture: amd64\nVersion: %s\n"
		 "Description: not a\n Package: of-its-own\n\n"
		 "Package: openmpi-doc\nStatus: deinstall ok config-files\nVersion: 4.1.4-3\n",
		 status, version);
	put("status", text);
}

static void test_packages(void **state)
{
	static struct attr_packages p;
	struct attr_set set;
	char path[64];

	snprintf(path, sizeof(path), "%s/status", root);
	attr_set_init(&set);
	assert_int_equal(attr_packages_read(&p, &set, "openmpi-* libstdc*", path), 0);
	list_packages("4.1.4-3+b1", "install ok installed");
	assert_int_equal(attr_packages_read(&p, &set, "openmpi-* libstdc*", path), 0);
	assert_int_equal(set.n, 2);
	is(&set, "package.openmpi-bin", "4.1.4-3+b1");
	is(&set, "package.libstdc__6", "12.2.0-14");
	/* A machine whose list did not change is not read again; one that did is. */
	attr_set_init(&set);
	assert_int_equal(attr_packages_read(&p, &set, "openmpi-* libstdc*", path), 0);
	assert_int_equal(set.n, 2);
	list_packages("4.1.4-3+b1", "deinstall ok config-files");
	p.changed.tv_sec--;
	attr_set_init(&set);
	assert_int_equal(attr_packages_read(&p, &set, "openmpi-* libstdc*", path), 0);
	is(&set, "package.openmpi-bin", "none");
	list_packages("4.1.4-3+b1", "hold ok installed");
	p.changed.tv_sec--;
	assert_int_equal(attr_packages_read(&p, &set, "openmpi-* libstdc*", path), 0);
	is(&set, "package.openmpi-bin", "4.1.4-3+b1");
}

/* The smallest limit between the process's cgroup and the root counts. */
static void test_limits(void **state)
{
	struct attr_set set;
	char folder[64];

	attr_set_init(&set);
	snprintf(folder, sizeof(folder), "%s/host", root);
	put("host/size", "cores = int:64\nmemory = int:1GiB\n");
	assert_int_equal(attr_files_read(&set, folder), 0);
	put("proc/self/cgroup", "0::/jobs/xosd\n");
	put("sys/fs/cgroup/jobs/xosd/memory.max", "max\n");
	put("sys/fs/cgroup/jobs/xosd/cpu.max", "max 100000\n");
	attr_limits_apply(&set, root);
	is(&set, "cores", "64");
	is(&set, "memory", "1073741824B");
	put("sys/fs/cgroup/jobs/memory.max", "8192\n");
	put("sys/fs/cgroup/jobs/cpu.max", "250000 100000\n");
	attr_limits_apply(&set, root);
	is(&set, "cores", "3");
	is(&set, "memory", "8192B");
	/* Version 1, in a container that sees its own cgroup as the root. */
	put("proc/self/cgroup", "4:memory:/docker/1\n1:cpu,cpuacct:/\n");
	put("sys/fs/cgroup/memory/memory.limit_in_bytes", "4096\n");
	put("sys/fs/cgroup/cpu,cpuacct/cpu.cfs_quota_us", "50000\n");
	put("sys/fs/cgroup/cpu,cpuacct/cpu.cfs_period_us", "100000\n");
	attr_limits_apply(&set, root);
	is(&set, "cores", "1");
	is(&set, "memory", "4096B");
}

static void test_cpu_flags(void **state)
{
	char flags[2500] = "", text[2600];
	struct attr_set set;

	for (int i = 0; i < 300; i++)
		snprintf(flags + strlen(flags), sizeof(flags) - strlen(flags), "flag%03d ", i);
	snprintf(text, sizeof(text), "vmx flags\t: ept\nflags\t\t: %s\nbugs\t: none\n", flags);
	put("proc/cpuinfo", text);
	attr_set_init(&set);
	assert_int_equal(attr_cpu_flags_read(&set, root), 0);
	is(&set, "cpu-flags", flags);
}

static int begin(void **state)
{
	return !mkdtemp(root);
}

static int end(void **state)
{
	char command[64];

	snprintf(command, sizeof(command), "rm -rf %s", root);
	return system(command);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_devices), cmocka_unit_test(test_files),
		cmocka_unit_test(test_keep),	cmocka_unit_test(test_packages),
		cmocka_unit_test(test_limits),	cmocka_unit_test(test_cpu_flags),
	};

	return cmocka_run_group_tests_name("attr_devices", tests, begin, end);
}
