/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What an agent counts and measures, as text for Prometheus and its like: OpenMetrics 1.0.0,
 * or converted to the Prometheus text format. Names begin with "xos_".
 *
 * A counter is called as in "xosctl -s status", and told with what the comment says that
 * stands where it is declared (scripts/counter-help).
 */
#ifndef _XOS_DAEMON_METRICS_H
#define _XOS_DAEMON_METRICS_H

#include <stdint.h>
#include <stdio.h>

#include <common/base/bytes.h>

/**
 * metrics_counter() - write a counter
 * @f: where to
 * @name: as in "xosctl -s status"; what counts bytes gets the unit at the end of its name:
 *	"net_bytes_in" is the family xos_net_in_bytes
 * @value: since the agent has started
 */
void metrics_counter(FILE *f, const char *name, uint64_t value);

/**
 * metrics_gauge() - write what goes up and down
 * @f: where to
 * @name: without "xos_"; ends with "_" and the unit, if there is one
 * @unit: unit ("seconds", "bytes"); NULL: none
 * @help: what it is
 * @value: now
 */
void metrics_gauge(FILE *f, const char *name, const char *unit, const char *help, double value);

/**
 * metrics_gauge_family() - write the head of a gauge with labels
 * @f: output
 * @name: as for metrics_gauge()
 * @unit: as for metrics_gauge()
 * @help: what it is
 */
void metrics_gauge_family(FILE *f, const char *name, const char *unit, const char *help);

/**
 * metrics_gauge_sample() - write one value of the family that was written last
 * @f: output
 * @name: its name
 * @labels: names and values, alternating; at least one pair, then NULL
 * @value: current value
 */
void metrics_gauge_sample(FILE *f, const char *name, const char *const *labels, double value);

/**
 * metrics_info() - write texts that change seldom, as labels of one metric
 * @f: where to
 * @name: without "xos_" and "_info"
 * @help: what they are
 * @labels: names and values, one after the other; ends with NULL
 */
void metrics_info(FILE *f, const char *name, const char *help, const char *const *labels);

/**
 * metrics_problems() - write a gauge for each problem of health.h
 * @f: output
 */
void metrics_problems(FILE *f);

/**
 * metrics_end() - write what every process measures of itself, and the end
 * @f: where to
 * @started_s: when the process has started, in seconds since 1970
 */
void metrics_end(FILE *f, double started_s);

/**
 * metrics_as_prometheus() - convert to the Prometheus text format 0.0.4
 * @f: where to
 * @text: OpenMetrics from the functions above
 *
 * The samples stay as they are. That format has no units and no type "info", and names a
 * family exactly like its samples.
 */
void metrics_as_prometheus(FILE *f, struct bytes text);

#endif
