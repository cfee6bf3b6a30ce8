// SPDX-License-Identifier: GPL-2.0-or-later
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/program.yaml
 * by scripts/gen.
 */
#include <common/wire/generated/program.h>

const char *wire_prog_state_name(uint64_t value)
{
	switch (value) {
	case WIRE_PROG_STATE_EMPTY:
		return "empty";
	case WIRE_PROG_STATE_STANDBY:
		return "standby";
	case WIRE_PROG_STATE_STARTING:
		return "starting";
	case WIRE_PROG_STATE_RUNNING:
		return "running";
	case WIRE_PROG_STATE_DRAINING:
		return "draining";
	case WIRE_PROG_STATE_STOPPING:
		return "stopping";
	case WIRE_PROG_STATE_FAILED:
		return "failed";
	default:
		return NULL;
	}
}

const char *wire_run_role_name(uint64_t value)
{
	switch (value) {
	case WIRE_RUN_ROLE_OUTPUT:
		return "output";
	case WIRE_RUN_ROLE_DEVICE:
		return "device";
	case WIRE_RUN_ROLE_SOCKETS:
		return "sockets";
	case WIRE_RUN_ROLE_LISTENER:
		return "listener";
	default:
		return NULL;
	}
}

const char *wire_gw_stage_name(uint64_t value)
{
	switch (value) {
	case WIRE_GW_STAGE_IDLE:
		return "idle";
	case WIRE_GW_STAGE_REQUEST:
		return "request";
	case WIRE_GW_STAGE_UPLOAD:
		return "upload";
	case WIRE_GW_STAGE_RESPONSE:
		return "response";
	case WIRE_GW_STAGE_CLOSING:
		return "closing";
	default:
		return NULL;
	}
}

static const struct wire_field prog_spec_fields[] = {
	[0] = {
		.name = "command",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.min = 2,
		.max = 12288ULL,
		.offset = offsetof(struct wire_prog_spec, command),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "env",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 12288ULL,
		.offset = offsetof(struct wire_prog_spec, env),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "data",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.min = 2,
		.max = 1024ULL,
		.offset = offsetof(struct wire_prog_spec, data),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "user",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.min = 1,
		.max = 64ULL,
		.offset = offsetof(struct wire_prog_spec, user),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "port",
		.kind = WIRE_K_U16,
		.flags = WIRE_F_REQUIRED,
		.max = 65535ULL,
		.offset = offsetof(struct wire_prog_spec, port),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "listen",
		.kind = WIRE_K_U16,
		.flags = WIRE_F_REQUIRED,
		.max = 65535ULL,
		.offset = offsetof(struct wire_prog_spec, listen),
		.has = WIRE_HAS_NONE,
	},
	[6] = {
		.name = "check",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 1024ULL,
		.offset = offsetof(struct wire_prog_spec, check),
		.has = WIRE_HAS_NONE,
	},
	[7] = {
		.name = "http",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_prog_spec, http),
		.has = WIRE_HAS_NONE,
	},
	[8] = {
		.name = "proxy",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_prog_spec, proxy),
		.has = WIRE_HAS_NONE,
	},
	[9] = {
		.name = "vip",
		.kind = WIRE_K_ADDR,
		.offset = offsetof(struct wire_prog_spec, vip),
		.has = offsetof(struct wire_prog_spec, has_vip),
	},
};

const struct wire_set wire_prog_spec_set = {
	.name = "prog-spec",
	.fields = prog_spec_fields,
	.n = 10,
	.required = 0x7fULL,
	.size = sizeof(struct wire_prog_spec),
};

static const struct wire_field prog_request_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_prog_request, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "name",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.min = 1,
		.max = 63ULL,
		.offset = offsetof(struct wire_prog_request, name),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "body",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 65536ULL,
		.offset = offsetof(struct wire_prog_request, body),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "here",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_prog_request, here),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_prog_request_set = {
	.name = "prog-request",
	.fields = prog_request_fields,
	.n = 4,
	.required = 0x7ULL,
	.size = sizeof(struct wire_prog_request),
};

const struct wire_set wire_prog_query_set = {
	.name = "prog-query",
	.size = sizeof(struct wire_prog_query),
};

static const struct wire_field prog_status_fields[] = {
	[0] = {
		.name = "group",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_prog_status, group),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "node",
		.kind = WIRE_K_ADDR,
		.flags = WIRE_F_REQUIRED,
		.offset = offsetof(struct wire_prog_status, node),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "term",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_prog_status, term),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "state",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.enum_name = wire_prog_state_name,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_prog_status, state),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "state-ms",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_prog_status, state_ms),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "version",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_prog_status, version),
		.has = WIRE_HAS_NONE,
	},
	[6] = {
		.name = "started",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_prog_status, started),
		.has = WIRE_HAS_NONE,
	},
	[7] = {
		.name = "spec",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 32768ULL,
		.offset = offsetof(struct wire_prog_status, spec),
		.has = WIRE_HAS_NONE,
	},
	[8] = {
		.name = "size",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_prog_status, size),
		.has = WIRE_HAS_NONE,
	},
	[9] = {
		.name = "available",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_prog_status, available),
		.has = offsetof(struct wire_prog_status, has_available),
	},
	[10] = {
		.name = "failures",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_prog_status, failures),
		.has = WIRE_HAS_NONE,
	},
	[11] = {
		.name = "problem",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 1024ULL,
		.offset = offsetof(struct wire_prog_status, problem),
		.has = WIRE_HAS_NONE,
	},
	[12] = {
		.name = "current",
		.kind = WIRE_K_ADDR,
		.flags = WIRE_F_LIST,
		.offset = offsetof(struct wire_prog_status, current),
		.has = WIRE_HAS_NONE,
		.count_max = 16,
		.list = 0,
	},
	[13] = {
		.name = "lagging",
		.kind = WIRE_K_ADDR,
		.flags = WIRE_F_LIST,
		.offset = offsetof(struct wire_prog_status, lagging),
		.has = WIRE_HAS_NONE,
		.count_max = 16,
		.list = 1,
	},
	[14] = {
		.name = "leaderless",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_prog_status, leaderless),
		.has = WIRE_HAS_NONE,
	},
	[15] = {
		.name = "syncs",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_prog_status, syncs),
		.has = WIRE_HAS_NONE,
	},
	[16] = {
		.name = "port-taken",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_prog_status, port_taken),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_prog_status_set = {
	.name = "prog-status",
	.fields = prog_status_fields,
	.n = 17,
	.required = 0x8dffULL,
	.size = sizeof(struct wire_prog_status),
};

static const struct wire_field prog_load_fields[] = {
	[0] = {
		.name = "term",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_prog_load, term),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "changes",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 57344ULL,
		.offset = offsetof(struct wire_prog_load, changes),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_prog_load_set = {
	.name = "prog-load",
	.fields = prog_load_fields,
	.n = 2,
	.required = 0x3ULL,
	.size = sizeof(struct wire_prog_load),
};

static const struct wire_field prog_logs_fields[] = {
	[0] = {
		.name = "source",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_prog_logs, source),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "position",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_prog_logs, position),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "text",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 57344ULL,
		.offset = offsetof(struct wire_prog_logs, text),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_prog_logs_set = {
	.name = "prog-logs",
	.fields = prog_logs_fields,
	.n = 3,
	.required = 0x7ULL,
	.size = sizeof(struct wire_prog_logs),
};

static const struct wire_field prog_move_fields[] = {
	[0] = {
		.name = "term",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_prog_move, term),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "to",
		.kind = WIRE_K_ADDR,
		.offset = offsetof(struct wire_prog_move, to),
		.has = offsetof(struct wire_prog_move, has_to),
	},
};

const struct wire_set wire_prog_move_set = {
	.name = "prog-move",
	.fields = prog_move_fields,
	.n = 2,
	.required = 0x1ULL,
	.size = sizeof(struct wire_prog_move),
};

static const struct wire_field prog_sync_fields[] = {
	[0] = {
		.name = "term",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_prog_sync, term),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "syncs",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_prog_sync, syncs),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_prog_sync_set = {
	.name = "prog-sync",
	.fields = prog_sync_fields,
	.n = 2,
	.required = 0x3ULL,
	.size = sizeof(struct wire_prog_sync),
};

static const struct wire_field prog_file_fields[] = {
	[0] = {
		.name = "version",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_prog_file, version),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "name",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.min = 1,
		.max = 63ULL,
		.offset = offsetof(struct wire_prog_file, name),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "replicas",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_prog_file, replicas),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "where",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 2048ULL,
		.offset = offsetof(struct wire_prog_file, where),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_prog_file_set = {
	.name = "prog-file",
	.fields = prog_file_fields,
	.n = 4,
	.required = 0xfULL,
	.size = sizeof(struct wire_prog_file),
};

static const struct wire_field run_start_fields[] = {
	[0] = {
		.name = "spec",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 32768ULL,
		.offset = offsetof(struct wire_run_start, spec),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "verify",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_run_start, verify),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "listen",
		.kind = WIRE_K_ADDR,
		.offset = offsetof(struct wire_run_start, listen),
		.has = offsetof(struct wire_run_start, has_listen),
	},
};

const struct wire_set wire_run_start_set = {
	.name = "run-start",
	.fields = run_start_fields,
	.n = 3,
	.required = 0x1ULL,
	.size = sizeof(struct wire_run_start),
};

static const struct wire_field run_descriptor_fields[] = {
	[0] = {
		.name = "role",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.enum_name = wire_run_role_name,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_run_descriptor, role),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_run_descriptor_set = {
	.name = "run-descriptor",
	.fields = run_descriptor_fields,
	.n = 1,
	.required = 0x1ULL,
	.size = sizeof(struct wire_run_descriptor),
};

static const struct wire_field run_ready_fields[] = {
	[0] = {
		.name = "addr",
		.kind = WIRE_K_ADDR,
		.flags = WIRE_F_REQUIRED,
		.offset = offsetof(struct wire_run_ready, addr),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_run_ready_set = {
	.name = "run-ready",
	.fields = run_ready_fields,
	.n = 1,
	.required = 0x1ULL,
	.size = sizeof(struct wire_run_ready),
};

static const struct wire_field run_usage_fields[] = {
	[0] = {
		.name = "available",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_run_usage, available),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_run_usage_set = {
	.name = "run-usage",
	.fields = run_usage_fields,
	.n = 1,
	.required = 0x1ULL,
	.size = sizeof(struct wire_run_usage),
};

const struct wire_set wire_run_sync_set = {
	.name = "run-sync",
	.size = sizeof(struct wire_run_sync),
};

const struct wire_set wire_run_stop_set = {
	.name = "run-stop",
	.size = sizeof(struct wire_run_stop),
};

static const struct wire_field run_failed_fields[] = {
	[0] = {
		.name = "text",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 1024ULL,
		.offset = offsetof(struct wire_run_failed, text),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "setup",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_run_failed, setup),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_run_failed_set = {
	.name = "run-failed",
	.fields = run_failed_fields,
	.n = 2,
	.required = 0x1ULL,
	.size = sizeof(struct wire_run_failed),
};

static const struct wire_field gw_segment_fields[] = {
	[0] = {
		.name = "group",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_gw_segment, group),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "stream",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_gw_segment, stream),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "offset",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_gw_segment, offset),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "consumed",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_gw_segment, consumed),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "data",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 262144ULL,
		.offset = offsetof(struct wire_gw_segment, data),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "end",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_gw_segment, end),
		.has = WIRE_HAS_NONE,
	},
	[6] = {
		.name = "reset",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_gw_segment, reset),
		.has = WIRE_HAS_NONE,
	},
	[7] = {
		.name = "client",
		.kind = WIRE_K_ADDR,
		.offset = offsetof(struct wire_gw_segment, client),
		.has = offsetof(struct wire_gw_segment, has_client),
	},
	[8] = {
		.name = "server",
		.kind = WIRE_K_ADDR,
		.offset = offsetof(struct wire_gw_segment, server),
		.has = offsetof(struct wire_gw_segment, has_server),
	},
	[9] = {
		.name = "request",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_gw_segment, request),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_gw_segment_set = {
	.name = "gw-segment",
	.fields = gw_segment_fields,
	.n = 10,
	.required = 0x1fULL,
	.size = sizeof(struct wire_gw_segment),
};

static const struct wire_field gw_http_fields[] = {
	[0] = {
		.name = "stage",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.enum_name = wire_gw_stage_name,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_gw_http, stage),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_gw_http_set = {
	.name = "gw-http",
	.fields = gw_http_fields,
	.n = 1,
	.required = 0x1ULL,
	.size = sizeof(struct wire_gw_http),
};

const struct wire_msg wire_prog_spec_msg = {
	.name = "prog-spec",
	.doc = "How a program is run",
	.set = &wire_prog_spec_set,
	.type = WIRE_PROG_SPEC,
};

const struct wire_msg wire_prog_request_msg = {
	.name = "prog-request",
	.doc = "Control request, answered by vctl-reply",
	.set = &wire_prog_request_set,
	.type = WIRE_PROG_REQUEST,
};

const struct wire_msg wire_prog_query_msg = {
	.name = "prog-query",
	.doc = "Answered by prog-status",
	.set = &wire_prog_query_set,
	.type = WIRE_PROG_QUERY,
};

const struct wire_msg wire_prog_status_msg = {
	.name = "prog-status",
	.doc = "A program as one replica sees it",
	.set = &wire_prog_status_set,
	.type = WIRE_PROG_STATUS,
};

const struct wire_msg wire_prog_load_msg = {
	.name = "prog-load",
	.doc = "First contents of a volume",
	.set = &wire_prog_load_set,
	.type = WIRE_PROG_LOAD,
};

const struct wire_msg wire_prog_logs_msg = {
	.name = "prog-logs",
	.doc = "Requests the program's output, and is the reply",
	.set = &wire_prog_logs_set,
	.type = WIRE_PROG_LOGS,
};

const struct wire_msg wire_prog_move_msg = {
	.name = "prog-move",
	.doc = "Stop the program and transfer the leadership",
	.set = &wire_prog_move_set,
	.type = WIRE_PROG_MOVE,
};

const struct wire_msg wire_prog_sync_msg = {
	.name = "prog-sync",
	.doc = "Commit what the program has written without syncing it",
	.set = &wire_prog_sync_set,
	.type = WIRE_PROG_SYNC,
};

const struct wire_msg wire_prog_file_msg = {
	.name = "prog-file",
	.doc = "Start of a backup file",
	.set = &wire_prog_file_set,
	.type = WIRE_PROG_FILE,
};

const struct wire_msg wire_run_start_msg = {
	.name = "run-start",
	.doc = "First message to xos-runner",
	.set = &wire_run_start_set,
	.type = WIRE_RUN_START,
};

const struct wire_msg wire_run_descriptor_msg = {
	.name = "run-descriptor",
	.doc = "Comes with a file descriptor",
	.set = &wire_run_descriptor_set,
	.type = WIRE_RUN_DESCRIPTOR,
};

const struct wire_msg wire_run_ready_msg = {
	.name = "run-ready",
	.doc = "The program accepts connections and has passed its check",
	.set = &wire_run_ready_set,
	.type = WIRE_RUN_READY,
};

const struct wire_msg wire_run_usage_msg = {
	.name = "run-usage",
	.doc = "State of the file system",
	.set = &wire_run_usage_set,
	.type = WIRE_RUN_USAGE,
};

const struct wire_msg wire_run_sync_msg = {
	.name = "run-sync",
	.doc = "Requests syncfs(2), and reports its success",
	.set = &wire_run_sync_set,
	.type = WIRE_RUN_SYNC,
};

const struct wire_msg wire_run_stop_msg = {
	.name = "run-stop",
	.doc = "Have the program exit, and unmount",
	.set = &wire_run_stop_set,
	.type = WIRE_RUN_STOP,
};

const struct wire_msg wire_run_failed_msg = {
	.name = "run-failed",
	.doc = "The program cannot start or has ended",
	.set = &wire_run_failed_set,
	.type = WIRE_RUN_FAILED,
};

const struct wire_msg wire_gw_segment_msg = {
	.name = "gw-segment",
	.doc = "Part of a client's connection, between its gateway and the primary's",
	.set = &wire_gw_segment_set,
	.type = WIRE_GW_SEGMENT,
};

const struct wire_msg wire_gw_http_msg = {
	.name = "gw-http",
	.doc = "State of an HTTP connection at a vip, for a copy or a move",
	.set = &wire_gw_http_set,
	.type = WIRE_GW_HTTP,
};
