// SPDX-License-Identifier: GPL-2.0-or-later
/* The console's script and style sheet. */
#include "console.h"

static const uint8_t script[] = {
#embed "console.js"
};

static const uint8_t style[] = {
#embed "console.css"
};

const char *console_asset(struct bytes path, struct bytes *data)
{
	if (bytes_eq(path, bytes_str(CONSOLE_SCRIPT))) {
		*data = bytes_of(script, sizeof(script));
		return "text/javascript; charset=utf-8";
	}
	if (bytes_eq(path, bytes_str(CONSOLE_STYLE))) {
		*data = bytes_of(style, sizeof(style));
		return "text/css; charset=utf-8";
	}
	return NULL;
}
