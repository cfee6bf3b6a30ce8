// SPDX-License-Identifier: GPL-2.0-or-later
/* top: a live view of the load and the problems of all nodes. */
#include "members.h"

#include <limits.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

#include "cmd/cmd.h"
#include "cmd/problems.h"
#include "terminal.h"

#define INTERVAL_S   2
#define INTERVAL_MAX 3600
#define CLEAR_SCREEN "\033[H\033[2J"

/* The earlier sample of the same run of the same node, or NULL. */
static const struct wire_roster_detail *earlier(const struct grid_members *before,
						const struct grid_member *m)
{
	for (const struct grid_member *b = before->v; before->n && b < before->v + before->n; b++) {
		if (xos_id_eq(&b->node.id, &m->node.id) && b->has_detail && m->has_detail &&
		    b->detail.uptime_ms < m->detail.uptime_ms)
			return &b->detail;
	}
	return NULL;
}

/* The percentile is the upper bound of its bucket; in the last bucket, the lower bound. */
static void show_load(const char *key, struct bytes now, struct bytes before, uint64_t ms)
{
	uint64_t counts[HISTOGRAM_BUCKETS], total = 0, below = 0, bound_us;
	int at = 0;

	for (size_t i = 0; i < HISTOGRAM_BUCKETS; i++) {
		counts[i] = (uint32_t)(detail_bucket(now, i) - detail_bucket(before, i));
		total += counts[i];
	}
	while (at < HISTOGRAM_BUCKETS - 2 && (below += counts[at]) * 100 < total * 99)
		at++;
	bound_us = histogram_bound_ns(at) / 1000;
	print_open_object(key);
	print_uint(PRINT_ANY, "per-second", " %9s", (total * 1000 + ms / 2) / ms);
	if (total) {
		print_uint(PRINT_JSON, "p99-us", NULL, bound_us);
		print_text(" %7g", (double)bound_us / 1000);
	} else {
		print_text(" %7s", "-");
	}
	print_close_object();
}

static void show_member(const struct grid_member *m, const struct wire_roster_detail *before)
{
	print_open_object(NULL);
	print_string(PRINT_ANY, "machine", "%-14s", m->machine);
	print_color_string(PRINT_ANY, member_color(m), "level", " %-7s", member_level(m));
	print_uint(PRINT_ANY, "class", " %5s", m->node.class);
	if (!m->node.level)
		print_uint(PRINT_ANY, "items", " %10s", m->node.items);
	if (m->has_detail)
		print_uint(PRINT_ANY, "disk-free-mib", " %9s", m->detail.disk_free >> 20);
	if (before) {
		show_load("reads", m->detail.reads, before->reads,
			  m->detail.uptime_ms - before->uptime_ms);
		show_load("commits", m->detail.commits, before->commits,
			  m->detail.uptime_ms - before->uptime_ms);
	}
	print_close_object();
	print_nl();
}

static void show_frame(const struct grid_members *now, const struct grid_members *before)
{
	uint32_t up = 0;

	for (uint32_t i = 0; i < now->n; i++)
		up += !now->v[i].node.level;
	if (isatty(STDOUT_FILENO) && !print_options.json)
		terminal_control(stdout, CLEAR_SCREEN);
	print_open_object(NULL);
	if (problems_show(true, false))
		print_text("\n");
	print_uint(PRINT_ANY, "nodes-up", "nodes %s", up);
	print_uint(PRINT_ANY, "nodes-known", "/%s up", now->n);
	print_text("\n%-14s %-7s %5s %10s %9s %9s %7s %9s %7s\n", "MACHINE", "STATE", "CLASS",
		   "ITEMS", "FREE-MIB", "READS/S", "P99-MS", "COMMITS/S", "P99-MS");
	print_open_array("nodes");
	for (uint32_t i = 0; i < now->n; i++)
		show_member(&now->v[i], earlier(before, &now->v[i]));
	print_close_array();
	print_close_object();
	print_flush_line();
	fflush(stdout);
}

static int top(struct args *args)
{
	struct grid_members before = { .n = 0 }, now;
	unsigned long count = 0, interval = INTERVAL_S;
	int status = EXIT_OK;

	while (args->argc && status == EXIT_OK) {
		if (args_match(args, "count"))
			status = args_uint(args, "count", UINT_MAX, &count);
		else if (args_match(args, "interval"))
			status = args_uint(args, "interval", INTERVAL_MAX, &interval);
		else
			status = args_end(args);
	}
	if (status == EXIT_OK && !interval)
		status = fail(EXIT_SYNTAX, "interval: the minimum is 1 second");
	/* Rates need two samples. */
	if (status == EXIT_OK)
		status = members_get(&before);
	for (unsigned long frame = 0; status == EXIT_OK && (!count || frame < count); frame++) {
		nanosleep(&(struct timespec){ .tv_sec = frame ? (time_t)interval : 1 }, NULL);
		status = members_get(&now);
		if (status == EXIT_OK)
			show_frame(&now, &before);
		members_free(&before);
		before = now;
	}
	members_free(&before);
	return status;
}

static const struct command commands[] = {
	{ "show", "[ interval SECONDS ] [ count N ]",
	  "problems, throughput and latency of every node, until interrupted", top },
	{ 0 },
};

const struct object object_top = {
	.name = "top",
	.help = "a live view of the grid",
	.commands = commands,
	.direct = true,
	.exact = true,
};
