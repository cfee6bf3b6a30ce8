// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * HTTP at the address of a distributed server. Whichever member a client comes to has a replica of the
 * virtual node, or says so. Connections move to other members, and go on there when this machine dies.
 */
#include "http.h"

#include <errno.h>
#include <unistd.h>

static ssize_t release(void *ctx, int fd, void *data, void *state, size_t max)
{
	return http_peer_release(data, state, max);
}

static int adopt(void *ctx, int fd, const void *state, size_t len)
{
	http_peer_vip(ctx, fd, bytes_of(state, len), 0);
	return 0;
}

static void copied(void *ctx, int fd, void *data, uint64_t number, int err)
{
	http_peer_copied(data, number, err);
}

static int rescue(void *ctx, int fd, const void *state, size_t len, size_t missing)
{
	struct http_server *s = ctx;

	s->counters.rescued++;
	http_peer_vip(s, fd, bytes_of(state, len), missing);
	return 0;
}

static void agent_ready(void *ctx, int events)
{
	xos_service_dispatch(((struct http_server *)ctx)->vip);
}

int http_vip_open(struct http_server *s, const char *address, uint16_t port)
{
	static const struct xos_service_ops ops = {
		.release = release, .adopt = adopt, .copied = copied, .rescue = rescue
	};
	const struct xos_service_config c = { .address = address,
					      .port = port,
					      .run_dir = s->d->config.agent.run_dir,
					      .name = "vnoded",
					      .ops = &ops,
					      .ctx = s };
	int err = s->d->config.http_vip_tls ? xos_service_listen_exclusive(&c, &s->vip) :
					      xos_service_listen(&c, &s->vip);

	if (!err)
		err = env_uv_poll_add(s->env, xos_service_fd(s->vip), ENV_UV_READ, agent_ready, s,
				      &s->vip_poll);
	return err ? err : listener_take(&s->vip_listener, xos_service_listener(s->vip));
}

void http_vip_close(struct http_server *s)
{
	listener_close(&s->vip_listener);
	env_uv_poll_del(s->vip_poll);
	xos_service_close(s->vip);
	s->vip_poll = NULL;
	s->vip = NULL;
}
