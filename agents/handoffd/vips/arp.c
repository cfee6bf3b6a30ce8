// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Keeps ARP from revealing the IPv4 vips on the loopback device. Before a setting changes, its
 * value is saved as a line "INTERFACE SETTING VALUE" in the run directory. Like the settings, that
 * file survives a restart of the agent but not a reboot.
 */
#include "host.h"

#include <net/if.h>
#include <unistd.h>

#include <linux/ip.h>
#include <netlink/msg.h>
#include <netlink/route/link.h>
#include <netlink/route/link/inet.h>

#include <common/daemon/log.h>
#include <common/secure/file.h>

#define SAVED_FILE "handoffd.arp"

/* A value below @enough is replaced with @ours; see the kernel's ip-sysctl.rst. */
static const struct setting {
	int id;
	uint32_t enough;
	uint32_t ours;
} settings[] = {
	{ IPV4_DEVCONF_ARP_IGNORE, 1, 3 }, /* no replies for addresses of host scope */
	{ IPV4_DEVCONF_ARP_ANNOUNCE, 2, 2 }, /* requests name the interface's own address */
};

#define SETTINGS_N (sizeof(settings) / sizeof(settings[0]))

/* /proc/sys is read-only for the service, so the settings go through rtnetlink. */
static int link_configure(struct host *h, int index, int setting, uint32_t value)
{
	struct ifinfomsg head = { .ifi_index = index };
	struct nl_msg *msg = nlmsg_alloc_simple(RTM_SETLINK, 0);
	struct nlattr *spec, *inet, *conf;

	if (!msg)
		return -NLE_NOMEM;
	nlmsg_append(msg, &head, sizeof(head), NLMSG_ALIGNTO);
	spec = nla_nest_start(msg, IFLA_AF_SPEC);
	inet = nla_nest_start(msg, AF_INET);
	conf = nla_nest_start(msg, IFLA_INET_CONF);
	nla_put_u32(msg, setting, value);
	nla_nest_end(msg, conf);
	nla_nest_end(msg, inet);
	nla_nest_end(msg, spec);
	return nl_send_sync(h->sock, msg);
}

/* The kernel uses the larger of this and the interface's value, and 1 and 2 are stricter than 3. */
static bool all_ignore_arp(void)
{
	FILE *f = fopen("/proc/sys/net/ipv4/conf/all/arp_ignore", "re");
	int digit = f ? fgetc(f) : EOF;

	if (f)
		fclose(f);
	return digit > '0';
}

/* Read the next saved line. Return: false at the end. */
static bool saved_next(FILE *saved, int *index, int *id, uint32_t *value)
{
	/* NOLINTNEXTLINE(cert-err34-c): hide() has printed these numbers, so they are in range */
	return saved && fscanf(saved, "%d %d %u", index, id, value) == 3;
}

/* Does the interface still exist, with the value that handoffd has set? */
static bool is_ours(struct nl_cache *links, int index, int id)
{
	struct rtnl_link *link = rtnl_link_get(links, index);
	bool ours = false;
	uint32_t value;

	for (const struct setting *s = settings; s < settings + SETTINGS_N; s++)
		ours |= link && s->id == id && !rtnl_link_inet_get_conf(link, id, &value) &&
			value == s->ours;
	rtnl_link_put(link);
	return ours;
}

/* Print the values that have to change or, without @out, change them. Return: how many, or an error. */
static int links_visit(struct host *h, struct nl_cache *links, FILE *out)
{
	bool ignored = all_ignore_arp();
	uint32_t value;
	int n = 0;

	for (struct nl_object *o = nl_cache_get_first(links); o; o = nl_cache_get_next(o)) {
		struct rtnl_link *link = (struct rtnl_link *)o;
		int index = rtnl_link_get_ifindex(link), err = 0;

		for (const struct setting *s = settings; s < settings + SETTINGS_N; s++) {
			if (rtnl_link_get_flags(link) & (IFF_LOOPBACK | IFF_NOARP) ||
			    (ignored && s->id == IPV4_DEVCONF_ARP_IGNORE) ||
			    rtnl_link_inet_get_conf(link, s->id, &value) || value >= s->enough)
				continue;
			if (out)
				fprintf(out, "%d %d %u\n", index, s->id, value);
			else
				err = link_configure(h, index, s->id, s->ours);
			if (err && err != -NLE_NODEV)
				return err;
			n++;
		}
	}
	return n;
}

static int hide(struct host *h, struct nl_cache *links, FILE *saved, const char *path)
{
	char reason[SECURE_REASON_MAX], *text = NULL;
	int index, id, changes;
	uint32_t value;
	size_t len;
	FILE *out = open_memstream(&text, &len);

	if (!out)
		return -NLE_NOMEM;
	changes = links_visit(h, links, out);
	while (changes && saved_next(saved, &index, &id, &value)) {
		if (is_ours(links, index, id))
			fprintf(out, "%d %d %u\n", index, id, value);
	}
	if (fclose(out))
		changes = -NLE_NOMEM;
	else if (changes && secure_file_write(path, 0600 | SECURE_FILE_VOLATILE, text, len, reason))
		log_say(ENV_WARN,
			"cannot save the ARP settings, so the new ones stay until a reboot: %s",
			reason);
	free(text);
	return changes > 0 ? links_visit(h, links, NULL) : changes;
}

static int restore(struct host *h, struct nl_cache *links, FILE *saved, const char *path)
{
	int index, id, err = 0;
	uint32_t value;

	while (!err && saved_next(saved, &index, &id, &value)) {
		if (is_ours(links, index, id))
			err = link_configure(h, index, id, value);
	}
	if (!err)
		unlink(path);
	return err;
}

const char *host_hide_loopback(struct host *h, const char *run_dir, bool on)
{
	char path[SECURE_PATH_MAX];
	FILE *saved = fopen(secure_path(path, run_dir, SAVED_FILE), "re");
	struct nl_cache *links;
	int err;

	if (!on && !saved)
		return NULL;
	err = rtnl_link_alloc_cache(h->sock, AF_UNSPEC, &links);
	if (!err) {
		err = on ? hide(h, links, saved, path) : restore(h, links, saved, path);
		nl_cache_free(links);
	}
	if (saved)
		fclose(saved);
	return err < 0 ? nl_geterror(err) : NULL;
}
