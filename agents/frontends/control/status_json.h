/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The JSON members that "xosctl -j" and /status.json share. Each function adds to an open object. */
#ifndef _XOS_CONTROL_STATUS_JSON_H
#define _XOS_CONTROL_STATUS_JSON_H

#include <common/base/json_writer.h>
#include <common/daemon/problem.h>
#include <common/wire/generated/control.h>

/* Number.MAX_SAFE_INTEGER */
constexpr int64_t JSON_INTEGER_MAX = (INT64_C(1) << 53) - 1;

/* A number that JavaScript would round becomes a string. */
void status_json_number(struct json_writer *w, const char *key, uint64_t value);

void status_json_node(struct json_writer *w, const struct wire_ctl_status_item *m);
void status_json_problem(struct json_writer *w, const struct problem *p);

/* Without "start" and "end": the callers differ in who may see keys, and in how they encode them. */
void status_json_member(struct json_writer *w, const struct wire_ctl_ring_node *m);
void status_json_ring(struct json_writer *w, const struct wire_ctl_ring_summary *m);

/* "up", "suspect" or "failed". */
const char *status_level_name(const struct wire_ctl_ring_node *m);

#endif
