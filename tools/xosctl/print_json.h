/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The JSON output of print.h, for the members that xosctl and the agents write with the same code. */
#ifndef _XOS_XOSCTL_PRINT_JSON_H
#define _XOS_XOSCTL_PRINT_JSON_H

#include <frontends/control/status_json.h>

/* Return: NULL unless the output is JSON. */
struct json_writer *print_json(void);

#endif
