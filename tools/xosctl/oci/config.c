// SPDX-License-Identifier: GPL-2.0-or-later
/* The configuration of an image, from the JSON of the OCI image specification. */
#include "source.h"

#include <jansson.h>
#include <signal.h>
#include <stdlib.h>

#include <vnode/runner/oci.h>

#include "scratch.h"
#include "xosctl.h"

static const char *text_at(const json_t *object, const char *key)
{
	return scratch_text(bytes_str(json_string_value(json_object_get(object, key)) ?: ""));
}

/* The strings of an array or the keys of an object. Return: false if they are too long. */
static bool list_at(const json_t *object, const char *key, size_t max, struct bytes *out)
{
	json_t *list = json_object_get(object, key), *item;
	struct buf b = scratch_buf(max);
	const char *name;
	int err = 0;

	for (size_t i = 0; (name = json_string_value(json_array_get(list, i))); i++)
		err = err ?: buf_append(&b, name, strlen(name) + 1);
	json_object_foreach(list, name, item) err = err ?: buf_append(&b, name, strlen(name) + 1);
	*out = buf_bytes(&b);
	return !err;
}

static struct bytes tcp_ports(json_t *exposed)
{
	bool *listed = scratch_alloc(UINT16_MAX + 1);
	const char *text = "", *name;
	json_t *item;

	json_object_foreach(exposed, name, item)
	{
		char *end;
		unsigned long port = strtoul(name, &end, 10);

		if (port <= UINT16_MAX && (!*end || !strcasecmp(end, "/tcp")))
			listed[port] = true;
	}
	for (int port = 1, n = 0; port <= UINT16_MAX && n < WIRE_PROG_PORTS_MAX; port++) {
		if (listed[port])
			text = scratch_printf("%s%s%d", text, n++ ? "," : "", port);
	}
	return bytes_str(text);
}

/* Return: 0 for the default. */
static uint32_t signal_number(const char *name)
{
	long number;

	name += strncasecmp(name, "SIG", 3) ? 0 : 3;
	for (int signo = 1; signo < SIGRTMIN; signo++) {
		if (!strcasecmp(name, sigabbrev_np(signo) ?: "?"))
			return (uint32_t)signo;
	}
	number = strncasecmp(name, "RTMIN", 5) ? strtol(name, NULL, 10) :
						 SIGRTMIN + (uint8_t)strtol(name + 5, NULL, 10);
	return number > 0 && number < NSIG ? (uint32_t)number : 0;
}

int oci_config_read(const char *name, FILE *json, struct wire_prog_image *out)
{
	json_t *root = json_loadf(json, 0, NULL), *c = json_object_get(root, "config");
	const char *os = text_at(root, "os"), *architecture = text_at(root, "architecture");
	bool valid = root && list_at(c, "Entrypoint", WIRE_PROG_WORDS_MAX, &out->entrypoint) &&
		     list_at(c, "Cmd", WIRE_PROG_WORDS_MAX, &out->command) &&
		     list_at(c, "Env", WIRE_PROG_WORDS_MAX, &out->env) &&
		     list_at(c, "Volumes", WIRE_PROG_TEXT_MAX, &out->volumes);

	/* ENTRYPOINT [""] removes that of the base image. */
	if (out->entrypoint.len == 1)
		out->entrypoint.len = 0;
	out->architecture = bytes_str(architecture);
	out->user = bytes_str(text_at(c, "User"));
	out->workdir = bytes_str(text_at(c, "WorkingDir"));
	out->stop_signal = signal_number(text_at(c, "StopSignal"));
	out->ports = tcp_ports(json_object_get(c, "ExposedPorts"));
	json_decref(root);
	if (!valid)
		return fail(
			EXIT_REFUSED,
			"the configuration of the image %s is invalid, or its command or environment exceeds %d bytes",
			name, WIRE_PROG_WORDS_MAX);
	if (strcmp(os, "linux") != 0 || strcmp(architecture, OCI_ARCHITECTURE) != 0)
		return fail(
			EXIT_REFUSED,
			"the image %s is for %s/%s; build it with --platform linux/" OCI_ARCHITECTURE
			" for this machine",
			name, os, architecture);
	return EXIT_OK;
}
