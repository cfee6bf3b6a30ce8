// SPDX-License-Identifier: GPL-2.0-or-later
#include "machine_names.h"

#include <stdlib.h>
#include <time.h>

#include <grid/desired/messages.h>
#include <vnoded/config.h>
#include <xosd/config.h>

#include "agent.h"
#include "cmd/text.h"
#include "scratch.h"

/* Names in the output are optional, so an xosd that hangs delays it only this long. */
#define OUTPUT_WAIT_MS 1000

/* An address has the port 0 if it is unknown. */
struct agents {
	struct xos_addr xosd;
	struct xos_addr vnoded;
};

static int ask_quietly(const struct wire_msg *type, const void *m, uint32_t *seq,
		       uint32_t timeout_ms, client_item_fn item, void *ctx)
{
	uint8_t memory[512];
	struct buf b = buf_of(memory, sizeof(memory));
	struct client c;
	int err = agent_connect(AGENT_XOSD, timeout_ms, &c);

	if (err)
		return err;
	*seq = client_next_seq(&c);
	err = wire_encode(type, m, &b) ?: client_call(&c, buf_bytes(&b), item, ctx);
	client_close(&c);
	return err;
}

const struct desired_state *desired_peek(bool needed)
{
	static struct desired_state *state;
	static time_t read_s;
	struct desired_response r = { .len = 0 };
	struct wire_desired_read m = { 0 };

	if (!needed && read_s == time(NULL))
		return state;
	free(state);
	if (ask_quietly(&wire_desired_read_msg, &m, &m.seq,
			needed ? xosctl.timeout_ms : OUTPUT_WAIT_MS, desired_response_add, &r) ||
	    desired_state_decode(bytes_of(r.data, r.len), &state))
		state = NULL;
	free(r.data);
	read_s = time(NULL);
	return state;
}

static int machine_item(void *ctx, uint16_t type, struct bytes msg)
{
	char text[XOS_ADDR_STR_MAX];
	struct wire_ctl_select_item m;
	struct wire_ctl_shown shown;
	struct agents *found = ctx;
	size_t pos = 0;

	if (type != WIRE_CTL_SELECT_ITEM || wire_ctl_select_item_decode(msg, &m))
		return 0;
	found->xosd = m.addr;
	if (!wire_ctl_shown_list_next(&m.shown, &pos, &shown) ||
	    xos_addr_parse(text_of(shown.value, text, sizeof(text)), 0, &found->vnoded))
		found->vnoded.port = 0;
	return 0;
}

static bool next_is_name(const struct args *args)
{
	struct xos_addr addr;

	return args->argc && **args->argv && strlen(*args->argv) < PLACE_MACHINE_MAX &&
	       !strpbrk(*args->argv, ":\"\\") && xos_addr_parse(*args->argv, 0, &addr);
}

static struct agents find_running(const struct args *args)
{
	struct wire_ctl_select m = { 0 };
	struct agents found = { 0 };
	char query[PLACE_MACHINE_MAX + 64];

	if (!next_is_name(args))
		return found;
	snprintf(query, sizeof(query), "machine == \"%s\" limit 1 show agent.vnoded", *args->argv);
	m.query = bytes_str(query);
	ask_quietly(&wire_ctl_select_msg, &m, &m.seq, xosctl.timeout_ms, machine_item, &found);
	return found;
}

static int take(struct args *args, const struct xos_addr *found, struct xos_addr *out)
{
	args_next(args);
	*out = *found;
	return EXIT_OK;
}

static int take_host(struct args *args, const char *what, const char *agent, uint16_t port,
		     struct xos_addr *out)
{
	if (next_is_name(args))
		what = scratch_printf("%s: no machine of that name was found running %s", what,
				      agent);
	return args_address(args, what, port, false, out);
}

int args_xosd(struct args *args, const char *what, struct xos_addr *out)
{
	struct agents found = find_running(args);

	return found.xosd.port ? take(args, &found.xosd, out) :
				 take_host(args, what, "xosd", XOSD_PORT, out);
}

int args_vnoded(struct args *args, const char *what, struct xos_addr *out)
{
	struct agents found = find_running(args);

	return found.vnoded.port ? take(args, &found.vnoded, out) :
				   take_host(args, what, "vnoded", VNODED_PORT, out);
}

int args_replica(struct args *args, struct bytes vnode, struct xos_addr *out)
{
	const struct desired_state *s = next_is_name(args) ? desired_peek(true) : NULL;
	char name[WIRE_VN_NAME_MAX + 1];
	const struct desired_entry *e =
		s ? desired_find(s, VNODE_KIND, text_of(vnode, name, sizeof(name))) : NULL;
	struct wire_deploy_member m;

	for (size_t pos = 0; desired_replica_next(e, &pos, &m);) {
		if (bytes_eq(m.machine, bytes_str(*args->argv)))
			return take(args, &m.addr, out);
	}
	return args_vnoded(args, "node", out);
}

const char *machine_name(const struct xos_addr *vnoded, char out[PLACE_TEXT_MAX])
{
	const struct desired_state *s = desired_peek(false);

	return s ? desired_machine_at(s, vnoded, out) : xos_addr_format(vnoded, out);
}

void print_machines(const char *label, const struct wire_addr_list *replicas,
		    const struct xos_addr *leader)
{
	char name[PLACE_TEXT_MAX], text[XOS_ADDR_STR_MAX];
	struct xos_addr addr;
	bool named = false;

	for (size_t pos = 0; !print_options.json && wire_addr_list_next(replicas, &pos, &addr);)
		named |= strcmp(machine_name(&addr, name), xos_addr_format(&addr, text)) != 0;
	if (!named)
		return;
	print_break();
	print_text("%s", label);
	for (size_t pos = 0; wire_addr_list_next(replicas, &pos, &addr);)
		print_string(PRINT_TEXT, NULL, xos_addr_eq(&addr, leader) ? " %s (leader)" : " %s",
			     machine_name(&addr, name));
}
