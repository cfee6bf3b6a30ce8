/* SPDX-License-Identifier: (GPL-2.0 WITH Linux-syscall-note) OR BSD-3-Clause */
/* Do not edit directly, auto-generated from:
 *	Documentation/netlink/specs/xos_lookup.yaml
 * by scripts/gen.
 *
 * Control of the lookup module: an agent lends it the UDP socket of a ring node and the
 * table that says which nodes own which keys; the module answers lookup queries on that
 * socket in softirq. What it cannot answer goes up to the socket as if the module were
 * not there. With an item table and sessions it also answers reads.
 *
 * Attaching needs CAP_NET_ADMIN, or the group that the settings of the network namespace
 * allow. The netlink socket that attached is from then on the only one that may change
 * the table, and when it closes the module lets go of the UDP socket and forgets table
 * and keys: a table never outlives the agent that vouches for it. Every refusal carries
 * an extended acknowledgment that names the attribute.
 */
#ifndef _UAPI_LINUX_XOS_LOOKUP_H
#define _UAPI_LINUX_XOS_LOOKUP_H

#define XOS_LOOKUP_FAMILY_NAME	  "xos_lookup"
#define XOS_LOOKUP_FAMILY_VERSION 1

/* Bytes of a node's identity. */
#define XOS_LOOKUP_ID_LEN 16

/* Bytes of an IPv6 address. */
#define XOS_LOOKUP_ADDR_LEN 16

/* Bytes of a key that authenticates datagrams. */
#define XOS_LOOKUP_KEY_LEN 32

/* Largest number of keys of a responder. */
#define XOS_LOOKUP_KEYS_MAX 4

/* Longest start of an arc, in bytes. */
#define XOS_LOOKUP_START_MAX 1024

/* Largest number of replica classes. */
#define XOS_LOOKUP_CLASSES_MAX 7

/* Largest number of arcs of a table. */
#define XOS_LOOKUP_ARCS_MAX 4096

/* Largest number of responders in a network namespace. */
#define XOS_LOOKUP_RESPONDERS_MAX 64

/* Largest capacity of all item tables of a network namespace together. */
#define XOS_LOOKUP_ITEMS_MAX 262144

/* Sessions of a responder. */
#define XOS_LOOKUP_SESSIONS_MAX 1024

/* Unused. */
#define XOS_LOOKUP_SECRET_LEN 48

/* Bytes of a session's key. */
#define XOS_LOOKUP_AEAD_KEY_LEN 32

/* Value of the setting group that allows no group. */
#define XOS_LOOKUP_GROUP_NONE 0xffffffff

/**
 * enum xos_lookup_responder_attr - responder attributes
 * @XOS_LOOKUP_A_RESPONDER_PAD: (pad) pad
 * @XOS_LOOKUP_A_RESPONDER_SOCKET_FD: (u32) Bound UDP socket, a descriptor of the process
 *   that asks.
 * @XOS_LOOKUP_A_RESPONDER_NODE_ID: (binary) Identity of the ring node; the sender of the
 *   answers.
 * @XOS_LOOKUP_A_RESPONDER_PORT_ID: (u32) Netlink port of the socket that attached.
 * @XOS_LOOKUP_A_RESPONDER_PORT: (u16) UDP port of the socket.
 * @XOS_LOOKUP_A_RESPONDER_ARCS: (u32) Arcs in the table.
 * @XOS_LOOKUP_A_RESPONDER_CLASSES: (u32) Replica classes of the grid.
 * @XOS_LOOKUP_A_RESPONDER_EPOCH: (u64) Version of the table.
 * @XOS_LOOKUP_A_RESPONDER_LEASE_MS: (u32) Milliseconds until the table must have been
 *   renewed; 0 when it has run out.
 * @XOS_LOOKUP_A_RESPONDER_STATS: (nest) Counters of the responder.
 * @XOS_LOOKUP_A_RESPONDER_CAPACITY: (u32) Items that the item table can hold; absent
 *   without a table.
 * @XOS_LOOKUP_A_RESPONDER_ITEMS: (u32) Valid items, as the agent counts them.
 * @XOS_LOOKUP_A_RESPONDER_ITEMS_LEASE_MS: (u32) Milliseconds until the lease of the item
 *   table expires.
 * @XOS_LOOKUP_A_RESPONDER_SESSIONS: (u32) Sessions that have not expired.
 * @__XOS_LOOKUP_A_RESPONDER_MAX: One more than the last.
 * @XOS_LOOKUP_A_RESPONDER_MAX: The last.
 */
enum xos_lookup_responder_attr {
	XOS_LOOKUP_A_RESPONDER_PAD = 1,
	XOS_LOOKUP_A_RESPONDER_SOCKET_FD = 2,
	XOS_LOOKUP_A_RESPONDER_NODE_ID = 3,
	XOS_LOOKUP_A_RESPONDER_PORT_ID = 4,
	XOS_LOOKUP_A_RESPONDER_PORT = 5,
	XOS_LOOKUP_A_RESPONDER_ARCS = 6,
	XOS_LOOKUP_A_RESPONDER_CLASSES = 7,
	XOS_LOOKUP_A_RESPONDER_EPOCH = 8,
	XOS_LOOKUP_A_RESPONDER_LEASE_MS = 9,
	XOS_LOOKUP_A_RESPONDER_STATS = 10,
	XOS_LOOKUP_A_RESPONDER_CAPACITY = 11,
	XOS_LOOKUP_A_RESPONDER_ITEMS = 12,
	XOS_LOOKUP_A_RESPONDER_ITEMS_LEASE_MS = 13,
	XOS_LOOKUP_A_RESPONDER_SESSIONS = 14,
	__XOS_LOOKUP_A_RESPONDER_MAX,
	XOS_LOOKUP_A_RESPONDER_MAX = (__XOS_LOOKUP_A_RESPONDER_MAX - 1)
};

/**
 * enum xos_lookup_stats_attr - stats attributes
 * @XOS_LOOKUP_A_STATS_PAD: (pad) pad
 * @XOS_LOOKUP_A_STATS_ANSWERED: (u64) Queries that were answered here.
 * @XOS_LOOKUP_A_STATS_PASSED: (u64) Datagrams that are no queries and went up to the
 *   socket.
 * @XOS_LOOKUP_A_STATS_MISS_TABLE: (u64) Queries that went up because there is no table,
 *   or it is not complete.
 * @XOS_LOOKUP_A_STATS_MISS_LEASE: (u64) Queries that went up because the lease of the
 *   table had run out.
 * @XOS_LOOKUP_A_STATS_MISS_PAD: (u64) Queries that went up because they were too short to
 *   hold the answer.
 * @XOS_LOOKUP_A_STATS_MISS_PACKET: (u64) Queries that went up because of their packet
 *   (extension headers, IP options, multicast).
 * @XOS_LOOKUP_A_STATS_DROP_MAC: (u64) Queries dropped because they were not authentic.
 * @XOS_LOOKUP_A_STATS_DROP_MALFORMED: (u64) Authentic queries dropped because they could
 *   not be parsed.
 * @XOS_LOOKUP_A_STATS_DROP_ROUTE: (u64) Answers lost because there was no route or no
 *   memory.
 * @XOS_LOOKUP_A_STATS_READ_HITS: (u64) Reads answered with an item.
 * @XOS_LOOKUP_A_STATS_READ_MISSES: (u64) Reads for which there was no valid item.
 * @XOS_LOOKUP_A_STATS_READ_MISS_LEASE: (u64) Reads that missed because the item table's
 *   lease had expired.
 * @XOS_LOOKUP_A_STATS_READ_MISS_PAD: (u64) Requests that missed because the reply would
 *   have been longer.
 * @XOS_LOOKUP_A_STATS_OWNER_HITS: (u64) Encrypted owner lookups answered with an arc.
 * @XOS_LOOKUP_A_STATS_OWNER_MISSES: (u64) Encrypted owner lookups for which no owner was
 *   known.
 * @XOS_LOOKUP_A_STATS_READ_DROP_AUTH: (u64) Requests dropped because they belonged to no
 *   valid session.
 * @XOS_LOOKUP_A_STATS_READ_DROP_REPLAY: (u64) Requests dropped because they were replays.
 * @__XOS_LOOKUP_A_STATS_MAX: One more than the last.
 * @XOS_LOOKUP_A_STATS_MAX: The last.
 */
enum xos_lookup_stats_attr {
	XOS_LOOKUP_A_STATS_PAD = 1,
	XOS_LOOKUP_A_STATS_ANSWERED = 2,
	XOS_LOOKUP_A_STATS_PASSED = 3,
	XOS_LOOKUP_A_STATS_MISS_TABLE = 4,
	XOS_LOOKUP_A_STATS_MISS_LEASE = 5,
	XOS_LOOKUP_A_STATS_MISS_PAD = 6,
	XOS_LOOKUP_A_STATS_MISS_PACKET = 7,
	XOS_LOOKUP_A_STATS_DROP_MAC = 8,
	XOS_LOOKUP_A_STATS_DROP_MALFORMED = 9,
	XOS_LOOKUP_A_STATS_DROP_ROUTE = 10,
	XOS_LOOKUP_A_STATS_READ_HITS = 11,
	XOS_LOOKUP_A_STATS_READ_MISSES = 12,
	XOS_LOOKUP_A_STATS_READ_MISS_LEASE = 13,
	XOS_LOOKUP_A_STATS_READ_MISS_PAD = 14,
	XOS_LOOKUP_A_STATS_OWNER_HITS = 15,
	XOS_LOOKUP_A_STATS_OWNER_MISSES = 16,
	XOS_LOOKUP_A_STATS_READ_DROP_AUTH = 17,
	XOS_LOOKUP_A_STATS_READ_DROP_REPLAY = 18,
	__XOS_LOOKUP_A_STATS_MAX,
	XOS_LOOKUP_A_STATS_MAX = (__XOS_LOOKUP_A_STATS_MAX - 1)
};

/**
 * enum xos_lookup_key_attr - key attributes
 * @XOS_LOOKUP_A_KEY_KEY_ID: (u16) Number of the key, as datagrams carry it.
 * @XOS_LOOKUP_A_KEY_SECRET: (binary) The key; never given back.
 * @XOS_LOOKUP_A_KEY_REMOVE: (flag) Forget the key instead.
 * @__XOS_LOOKUP_A_KEY_MAX: One more than the last.
 * @XOS_LOOKUP_A_KEY_MAX: The last.
 */
enum xos_lookup_key_attr {
	XOS_LOOKUP_A_KEY_KEY_ID = 1,
	XOS_LOOKUP_A_KEY_SECRET = 2,
	XOS_LOOKUP_A_KEY_REMOVE = 3,
	__XOS_LOOKUP_A_KEY_MAX,
	XOS_LOOKUP_A_KEY_MAX = (__XOS_LOOKUP_A_KEY_MAX - 1)
};

/**
 * enum xos_lookup_table_attr - table attributes
 * @XOS_LOOKUP_A_TABLE_EPOCH: (u64) Version of the table; a renewal of the lease names it.
 * @XOS_LOOKUP_A_TABLE_CLASSES: (u32) Replica classes of the grid.
 * @XOS_LOOKUP_A_TABLE_LEASE_MS: (u32) Milliseconds for which the table may be used unless
 *   it is renewed.
 * @XOS_LOOKUP_A_TABLE_MORE: (flag) More arcs follow in the next message; the table takes
 *   effect without it.
 * @XOS_LOOKUP_A_TABLE_ARC: (nest list) Arcs, in ascending order of class and start over
 *   all messages.
 * @__XOS_LOOKUP_A_TABLE_MAX: One more than the last.
 * @XOS_LOOKUP_A_TABLE_MAX: The last.
 */
enum xos_lookup_table_attr {
	XOS_LOOKUP_A_TABLE_EPOCH = 1,
	XOS_LOOKUP_A_TABLE_CLASSES = 2,
	XOS_LOOKUP_A_TABLE_LEASE_MS = 3,
	XOS_LOOKUP_A_TABLE_MORE = 4,
	XOS_LOOKUP_A_TABLE_ARC = 5,
	__XOS_LOOKUP_A_TABLE_MAX,
	XOS_LOOKUP_A_TABLE_MAX = (__XOS_LOOKUP_A_TABLE_MAX - 1)
};

/**
 * enum xos_lookup_arc_attr - arc attributes
 * @XOS_LOOKUP_A_ARC_CLASS: (u32) Replica class.
 * @XOS_LOOKUP_A_ARC_START: (binary) First key of the arc; it ends where the next one of
 *   its class starts.
 * @XOS_LOOKUP_A_ARC_VACANT: (flag) Nobody serves the arc; queries for its keys go up to
 *   the socket.
 * @XOS_LOOKUP_A_ARC_ID: (binary) Identity of the owner.
 * @XOS_LOOKUP_A_ARC_ADDR: (binary) Address of the owner.
 * @XOS_LOOKUP_A_ARC_PORT: (u16) UDP port of the owner.
 * @XOS_LOOKUP_A_ARC_EPOCH: (u64) Epoch of the arc. An answer carries the greatest of its
 *   arcs.
 * @__XOS_LOOKUP_A_ARC_MAX: One more than the last.
 * @XOS_LOOKUP_A_ARC_MAX: The last.
 */
enum xos_lookup_arc_attr {
	XOS_LOOKUP_A_ARC_CLASS = 1,
	XOS_LOOKUP_A_ARC_START = 2,
	XOS_LOOKUP_A_ARC_VACANT = 3,
	XOS_LOOKUP_A_ARC_ID = 4,
	XOS_LOOKUP_A_ARC_ADDR = 5,
	XOS_LOOKUP_A_ARC_PORT = 6,
	XOS_LOOKUP_A_ARC_EPOCH = 7,
	__XOS_LOOKUP_A_ARC_MAX,
	XOS_LOOKUP_A_ARC_MAX = (__XOS_LOOKUP_A_ARC_MAX - 1)
};

/**
 * enum xos_lookup_share_attr - share attributes
 * @XOS_LOOKUP_A_SHARE_ADDRESS: (u64) Page-aligned address of a struct xos_lookup_items in
 *   the calling process.
 * @XOS_LOOKUP_A_SHARE_CAPACITY: (u32) Items of the table, a power of two.
 * @__XOS_LOOKUP_A_SHARE_MAX: One more than the last.
 * @XOS_LOOKUP_A_SHARE_MAX: The last.
 */
enum xos_lookup_share_attr {
	XOS_LOOKUP_A_SHARE_ADDRESS = 1,
	XOS_LOOKUP_A_SHARE_CAPACITY = 2,
	__XOS_LOOKUP_A_SHARE_MAX,
	XOS_LOOKUP_A_SHARE_MAX = (__XOS_LOOKUP_A_SHARE_MAX - 1)
};

/**
 * enum xos_lookup_session_attr - session attributes
 * @XOS_LOOKUP_A_SESSION_NUMBER: (u32) Number of the session, as requests carry it.
 * @XOS_LOOKUP_A_SESSION_LIFETIME_MS: (u32) Milliseconds until the session expires.
 * @XOS_LOOKUP_A_SESSION_AEAD_KEY: (binary) ChaCha20-Poly1305 key. Must not have been used
 *   before.
 * @__XOS_LOOKUP_A_SESSION_MAX: One more than the last.
 * @XOS_LOOKUP_A_SESSION_MAX: The last.
 */
enum xos_lookup_session_attr {
	XOS_LOOKUP_A_SESSION_NUMBER = 1,
	XOS_LOOKUP_A_SESSION_LIFETIME_MS = 3,
	XOS_LOOKUP_A_SESSION_AEAD_KEY = 4,
	__XOS_LOOKUP_A_SESSION_MAX,
	XOS_LOOKUP_A_SESSION_MAX = (__XOS_LOOKUP_A_SESSION_MAX - 1)
};

/**
 * enum xos_lookup_settings_attr - settings attributes
 * @XOS_LOOKUP_A_SETTINGS_GROUP: (u32) Processes with this effective group ID may attach
 *   without CAP_NET_ADMIN. The default is group-none.
 * @__XOS_LOOKUP_A_SETTINGS_MAX: One more than the last.
 * @XOS_LOOKUP_A_SETTINGS_MAX: The last.
 */
enum xos_lookup_settings_attr {
	XOS_LOOKUP_A_SETTINGS_GROUP = 1,
	__XOS_LOOKUP_A_SETTINGS_MAX,
	XOS_LOOKUP_A_SETTINGS_MAX = (__XOS_LOOKUP_A_SETTINGS_MAX - 1)
};

/**
 * enum xos_lookup_cmd - operations
 * @XOS_LOOKUP_CMD_ATTACH: Answer queries on a UDP socket. The netlink socket that asks
 *   owns the responder until it closes; it may own one.
 * @XOS_LOOKUP_CMD_DETACH: Let go of the UDP socket of the responder that this netlink
 *   socket owns.
 * @XOS_LOOKUP_CMD_KEY_SET: Set or forget a key of the responder that this netlink socket
 *   owns.
 * @XOS_LOOKUP_CMD_TABLE_SET: Replace the table of the responder that this netlink socket
 *   owns. A table that needs several messages has the flag more in all but the last; a
 *   message without arcs and without more empties it.
 * @XOS_LOOKUP_CMD_LEASE_RENEW: Renew the lease of the present table. Refused when the
 *   table's epoch is another one.
 * @XOS_LOOKUP_CMD_RESPONDER_GET: Show the responders of the network namespace with their
 *   counters.
 * @XOS_LOOKUP_CMD_ITEMS_SET: Answer reads from an item table (linux/xos_lookup_read.h) in
 *   the memory of the caller. The memory stays pinned until the responder is detached.
 *   Without CAP_IPC_LOCK it counts against RLIMIT_MEMLOCK, together with the other pinned
 *   memory of the user; above that the request fails with ENOMEM.
 * @XOS_LOOKUP_CMD_SESSION_SET: Start a session in which a requester may read the item
 *   table.
 * @XOS_LOOKUP_CMD_SETTINGS_GET: Show the settings of the network namespace.
 * @XOS_LOOKUP_CMD_SETTINGS_SET: Change the given settings of the network namespace.
 *   Responders that are already attached stay attached.
 * @__XOS_LOOKUP_CMD_MAX: One more than the last.
 * @XOS_LOOKUP_CMD_MAX: The last.
 */
enum xos_lookup_cmd {
	XOS_LOOKUP_CMD_ATTACH = 1,
	XOS_LOOKUP_CMD_DETACH = 2,
	XOS_LOOKUP_CMD_KEY_SET = 3,
	XOS_LOOKUP_CMD_TABLE_SET = 4,
	XOS_LOOKUP_CMD_LEASE_RENEW = 5,
	XOS_LOOKUP_CMD_RESPONDER_GET = 6,
	XOS_LOOKUP_CMD_ITEMS_SET = 7,
	XOS_LOOKUP_CMD_SESSION_SET = 8,
	XOS_LOOKUP_CMD_SETTINGS_GET = 9,
	XOS_LOOKUP_CMD_SETTINGS_SET = 10,
	__XOS_LOOKUP_CMD_MAX,
	XOS_LOOKUP_CMD_MAX = (__XOS_LOOKUP_CMD_MAX - 1)
};

#endif
