/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/
 * by scripts/gen.
 */
#ifndef _XOS_WIRE_TYPES_H
#define _XOS_WIRE_TYPES_H

/* Header of a message. */
#define WIRE_MAGIC	  0x584f
#define WIRE_VERSION	  1
#define WIRE_HEADER_LEN	  16
#define WIRE_OFF_MAGIC	  0
#define WIRE_OFF_VERSION  2
#define WIRE_OFF_FLAGS	  3
#define WIRE_OFF_TYPE	  4
#define WIRE_OFF_RESERVED 6
#define WIRE_OFF_LEN	  8
#define WIRE_OFF_CRC	  12

/* Type and length before the value of an attribute. */
#define WIRE_TLV_LEN 6

/* A longer message is refused, in bytes. */
#define WIRE_MSG_LEN_MAX 1048576

/**
 * enum wire_type - types of messages
 * @WIRE_PEER_HELLO: First message in both directions of a stream
 * @WIRE_PEER_AUTHORITY: An authority of the virtual organisation that the receiver may
 *   not know yet
 * @WIRE_PEER_REVOKED: A revocation list
 * @WIRE_PEER_KEYS: The keys of datagrams that the sender has
 * @WIRE_PEER_TOKEN: A token to join with, as it lies in a file
 * @WIRE_PEER_JOIN: First and only message to an issuer on a stream that was opened
 *   without a certificate (ALPN "xos-join/1")
 * @WIRE_PEER_RENEW: Ask an issuer for a new certificate with the identity and name of the
 *   old
 * @WIRE_PEER_ISSUED: Answer to peer-join and peer-renew
 * @WIRE_PEER_RECORDS: Trust records, which the receiver adds to its own
 * @WIRE_PEER_ISSUER: The issuer on the sender's machine has changed since peer-hello
 * @WIRE_PEER_ISSUER_KEY: The grid's issuer, for a node that is recorded as its holder and
 *   has an older one or none
 * @WIRE_PEER_USER_REQUEST: Request a client certificate with a new identity from an
 *   issuer
 * @WIRE_PEER_USER_ISSUED: Response to peer-user-request
 * @WIRE_SUSPECT_PING: Are you there?
 * @WIRE_SUSPECT_PONG: I am
 * @WIRE_RING_FIND: Who owns a position, or who is the last before it?
 * @WIRE_RING_FIND_ANSWER: Answer to ring-find
 * @WIRE_RING_STABILIZE: The sender takes the receiver for its successor
 * @WIRE_RING_STABILIZE_ANSWER: Neighbours of the sender
 * @WIRE_RING_FINGER: Ask for one finger
 * @WIRE_RING_FINGER_ANSWER: Answer to ring-finger
 * @WIRE_RING_DESCRIBE: Ask a node for itself and its neighbours
 * @WIRE_RING_DESCRIBE_ANSWER: Answer to ring-describe
 * @WIRE_RING_JOIN: Ask the owner of an arc for a part of it
 * @WIRE_RING_JOIN_ANSWER: Answer to ring-join
 * @WIRE_RING_PULL: Ask for the next items of an arc that is being transferred
 * @WIRE_RING_CHUNK: Items of an arc that is being transferred
 * @WIRE_RING_COMMIT: The joiner has all items durable and asks for the arc
 * @WIRE_RING_GRANT: The source's reply to a commit
 * @WIRE_RING_SETTLE: The joiner owns the arc durably; the giver may forget the transfer
 * @WIRE_RING_SETTLE_ANSWER: The giver has forgotten the transfer
 * @WIRE_RING_RENEW: Ask the owner of the same keys in another class for a lease of an
 *   arc; or, with claim, for a new epoch of keys whose owner has failed
 * @WIRE_RING_RENEW_ANSWER: Answer to ring-renew
 * @WIRE_RING_FETCH: Ask for items, to copy them into an arc that is taken over
 * @WIRE_RING_FETCH_ANSWER: Answer to ring-fetch
 * @WIRE_RING_OFFER: To a neighbour in the same class - take this part of the sender's arc
 * @WIRE_RING_OFFER_ANSWER: Answer to ring-offer
 * @WIRE_RING_BATCH: Several stream messages to one node, which handles them in order
 * @WIRE_DHT_READ: Read one replica of a key
 * @WIRE_DHT_READ_ANSWER: Answer to dht-read
 * @WIRE_DHT_WRITE: Write one replica of a key, unless it has a newer version
 * @WIRE_DHT_WRITE_ANSWER: Answer to dht-write, sent when the replica holds this version,
 *   or a newer one, durably
 * @WIRE_DHT_SCAN: Read keys of one replica in order
 * @WIRE_DHT_SCAN_ANSWER: Answer to dht-scan
 * @WIRE_DHT_COMPARE: Repair - has another replica class the same items?
 * @WIRE_DHT_COMPARE_ANSWER: Answer to dht-compare
 * @WIRE_DHT_NEWER: Repair - ask for what the sender lacks in a range, or has an older
 *   version of
 * @WIRE_DHT_NEWER_ANSWER: Answer to dht-newer
 * @WIRE_DHT_PIN: For the next 30 seconds, keep items up to a time when later ones replace
 *   them
 * @WIRE_DHT_WATCH: Send one dht-changed if the key has a newer version now or within 6
 *   seconds
 * @WIRE_DHT_CHANGED: A watched key has a newer committed version
 * @WIRE_DHT_GUARD: For one second from now, delay younger writers of the keys of a
 *   transaction
 * @WIRE_DHT_VERSIONS: Request the versions of several keys
 * @WIRE_DHT_VERSIONS_ANSWER: Response to dht-versions
 * @WIRE_DHT_PIN_PREFIX: As dht-pin, for the keys with a prefix
 * @WIRE_LOOKUP_QUERY: Ask who owns a key
 * @WIRE_LOOKUP_ANSWER: Who owns the key, in the order of the replica classes
 * @WIRE_CTL_DONE: The end of an answer
 * @WIRE_CTL_STATUS: Ask an agent how it is
 * @WIRE_CTL_STATUS_ITEM: How an agent is
 * @WIRE_CTL_RING_SHOW: Ask for all nodes of the ring, in order
 * @WIRE_CTL_RING_NODE: A node of the ring and the arc that it holds
 * @WIRE_CTL_RING_SUMMARY: Last item of the answer to ctl-ring-show
 * @WIRE_CTL_KEY_GET: Read a key
 * @WIRE_CTL_KEY_PUT: Write a key
 * @WIRE_CTL_KEY_DEL: Remove a key
 * @WIRE_CTL_KEY_RANGE: Read keys in order
 * @WIRE_CTL_KEY_ITEM: An item
 * @WIRE_CTL_SELECT: Find machines
 * @WIRE_CTL_SELECT_ITEM: A machine that answered for itself
 * @WIRE_CTL_SELECT_SUMMARY: Last item of the answer to ctl-select
 * @WIRE_CTL_ATTR_SHOW: Ask for the attributes of the node
 * @WIRE_CTL_ATTR_ITEM: An attribute of the node
 * @WIRE_CTL_LOOKUP: Find who owns a key
 * @WIRE_CTL_LOOKUP_OWNER: One owner of a key
 * @WIRE_CTL_LOG_SET: Change how much a part of the agent logs
 * @WIRE_CTL_LOG_SHOW: Ask for the log levels
 * @WIRE_CTL_LOG_ITEM: The log level of a part
 * @WIRE_CTL_COUNTERS: Ask for all counters
 * @WIRE_CTL_COUNTER: A counter
 * @WIRE_CTL_MONITOR: Ask for events until the connection ends
 * @WIRE_CTL_EVENT: Something happened
 * @WIRE_CTL_TXN: Run a transaction
 * @WIRE_CTL_TXN_OUTCOME: Ask what became of an idempotency id
 * @WIRE_CTL_TXN_RESULT: What a step has found
 * @WIRE_CTL_TXN_ITEM: An item of a range in a transaction
 * @WIRE_CTL_TXN_END: Last item of the answer to a transaction that was committed
 * @WIRE_CTL_ACL_SHOW: Ask what users may do
 * @WIRE_CTL_ACL: What users may do
 * @WIRE_CTL_ACL_SET: Change what users may do, when it is still what somebody saw
 * @WIRE_CTL_SELECT_CLAUSE: What a condition did, in the answer to a query with explain
 * @WIRE_CTL_TOPIC_LIST: Ask for topics
 * @WIRE_CTL_TOPIC_ITEM: A topic
 * @WIRE_CTL_TOPIC_PUBLISH: Publish a message
 * @WIRE_CTL_TOPIC_PUBLISHED: A message is durable
 * @WIRE_CTL_TOPIC_READ: Ask for the next messages of a subscriber
 * @WIRE_CTL_TOPIC_MESSAGE: A message
 * @WIRE_CTL_TOPIC_NEXT: Where a subscriber is; last item of the answer to ctl-topic-read
 * @WIRE_CTL_TOPIC_DELETE: Remove all messages of a topic, and the topic when it has no
 *   subscribers
 * @WIRE_CTL_ATTR_SET: Give the node an attribute, which it keeps over a restart, or take
 *   one back that was given to it
 * @WIRE_CTL_RING_LEAVE: Let the agent's node hand over its arc and leave the ring
 * @WIRE_CTL_RING_LEAVING: How far a node is that leaves
 * @WIRE_CTL_KEY_TRACE: What has each replica of a key? Answered by ctl-key-copy items
 * @WIRE_CTL_KEY_COPY: What an owner has of a key
 * @WIRE_CTL_MAY: May an operator of this machine do something? Answered by ctl-done:
 *   EPERM when the rules of the grid do not allow it
 * @WIRE_CTL_PACKS: From now on a packet to this client may hold several messages, one
 *   behind the other
 * @WIRE_CTL_KEY_PIN: Have a snapshot of all keys kept for the next 30 seconds
 * @WIRE_CTL_KEY_PINNED: A snapshot can be read
 * @WIRE_CTL_PROBLEMS: Request the current problems of an agent
 * @WIRE_CTL_PROBLEM: A problem that an administrator must see
 * @WIRE_CTL_NODE_REMOVE: Retire a member that is down
 * @WIRE_CTL_FRAGMENT: A part of a message that is longer than a packet (128 KiB), in
 *   either direction
 * @WIRE_CTL_REQUEST_PIPE: Comes with the read end of a pipe in packet mode
 * @WIRE_CTL_REPLY_PIPE: Comes with the write end of a pipe
 * @WIRE_HCTL_STATUS: Ask how the agent is
 * @WIRE_HCTL_STATUS_ITEM: How the agent is
 * @WIRE_HCTL_VIP_SHOW: Ask for the addresses
 * @WIRE_HCTL_VIP: A distributed server's address
 * @WIRE_HCTL_MEMBER_SHOW: Ask for the members of all addresses
 * @WIRE_HCTL_MEMBER: A member
 * @WIRE_HCTL_MEMBER_SET: Add or change a member; at the contact node
 * @WIRE_HCTL_MEMBER_DEL: Remove a member; at the contact node
 * @WIRE_HCTL_MOVE: Move a connection that is served here to another member
 * @WIRE_DS_JOIN: A member asks the contact node for the group of a vip
 * @WIRE_DS_GROUP: The contact node tells a member who is in the group
 * @WIRE_DS_HERE: Contact node to standby
 * @WIRE_DS_CLIENTS: Contact node to standby - entries of the client table, new or all
 * @WIRE_DS_PREPARE: Donor to acceptor
 * @WIRE_DS_READY: Acceptor to donor
 * @WIRE_DS_STATE: Donor to acceptor
 * @WIRE_DS_COMMITTED: Acceptor to donor
 * @WIRE_DS_ABORT: Acceptor to donor
 * @WIRE_DS_ABORTED: Donor to acceptor
 * @WIRE_DS_QUERY: Donor to acceptor
 * @WIRE_DS_REPOINT: Acceptor to contact node
 * @WIRE_DS_REPOINTED: Contact node, or its standby, to acceptor
 * @WIRE_DS_FINISH: Acceptor to donor
 * @WIRE_DS_FINISHED: Donor to acceptor
 * @WIRE_DS_TCP: A TCP connection that at least one end may still send on, as TCP_REPAIR
 *   takes it out of a kernel and puts it into another one
 * @WIRE_DS_COMMIT: Not sent - what the acceptor writes to its store before a connection
 *   thaws, so that it can complete the move after a crash
 * @WIRE_DS_DONATED: Not sent - what a donor writes to its store when it begins to divert
 *   a connection
 * @WIRE_DS_COPY: Owner of a connection to the member that keeps its copy (the keeper)
 * @WIRE_DS_COPIED: Keeper to owner
 * @WIRE_DS_UNCOPY: Owner to keeper
 * @WIRE_DS_CLAIM: Keeper to contact node
 * @WIRE_DS_CLAIMED: Contact node to keeper
 * @WIRE_DS_PROBE: Standby to member, when the contact node is silent; the member forwards
 *   it to the contact node
 * @WIRE_DS_ALIVE: Answer to ds-probe
 * @WIRE_DS_CONNS: Member to contact node, periodically
 * @WIRE_DS_ROLES: The contact node and standby that the grid has picked
 * @WIRE_SVC_LISTEN: Program to agent
 * @WIRE_SVC_WELCOME: Agent to program
 * @WIRE_SVC_RELEASE: Agent to program
 * @WIRE_SVC_RELEASED: Program to agent
 * @WIRE_SVC_PARK: Agent to program, with a descriptor
 * @WIRE_SVC_PARKED: Program to agent
 * @WIRE_SVC_GO: Agent to program
 * @WIRE_SVC_DROP: Agent to program
 * @WIRE_SVC_REOFFER: Program to agent, with the descriptor, after svc-listen on a new
 *   socket - a connection that was parked when the agent went away
 * @WIRE_SVC_COPY: Program to agent, with the descriptor
 * @WIRE_SVC_COPIED: Agent to program
 * @WIRE_SVC_UNCOPY: Program to agent
 * @WIRE_SVC_TLS: Not sent on this socket - a TLS 1.3 connection after its handshake, as
 *   part of a program's state
 * @WIRE_SVC_GUEST: Not sent on this socket - a TLS client of an agent
 * @WIRE_SVC_FRONT: Not sent on this socket - the state of a connection of frontd
 * @WIRE_SVC_DRAIN: Program to agent
 * @WIRE_SVC_DRAINING: Agent to program
 * @WIRE_SELECT_GOSSIP: Nodes that the sender knows
 * @WIRE_SELECT_QUERY: Cover a region
 * @WIRE_SELECT_ANSWER: What the region has
 * @WIRE_SELECT_CLAIM: Reserve this machine for a job, or end that
 * @WIRE_SELECT_CLAIM_ANSWER: Whether the machine is reserved now
 * @WIRE_SELECT_SPACE_ASK: Which space has the receiver joined? Answered by select-space
 * @WIRE_SELECT_SPACE: The space that the sender has joined, and through it others
 * @WIRE_SELECT_DEMAND_ASK: What do queries test that came by the receiver? Answered by
 *   select-demand
 * @WIRE_SELECT_DEMAND: What queries test that came by the sender lately
 * @WIRE_SELECT_CLAIM_FILE: Stored as the file "claims" of the data directory; never sent
 * @WIRE_TXN_ASK: Ask an owner for its share in the decision of a transaction
 * @WIRE_TXN_ANSWER: Answer to txn-ask; what it says is durable
 * @WIRE_TXN_PROBE: An owner asks the manager of an anchored transaction whether it is
 *   still working on it
 * @WIRE_TXN_PROBE_ANSWER: Answer to txn-probe
 * @WIRE_TXN_BULK: The same request for many keys, of one or several transactions
 * @WIRE_TXN_BULK_ANSWER: Answer to txn-bulk, except to final, forget and install; what it
 *   says is durable
 * @WIRE_ORDER_BEAT: Heartbeats of the leaders of several groups on one node
 * @WIRE_ORDER_BEAT_ANSWER: Answers to heartbeats
 * @WIRE_ORDER_VOTE: May the sender lead? Datagram
 * @WIRE_ORDER_VOTE_ANSWER: Answer to order-vote
 * @WIRE_ORDER_APPEND: Entries, from the leader
 * @WIRE_ORDER_APPEND_ANSWER: Answer to order-append
 * @WIRE_ORDER_INSTALL: A chunk of a snapshot, from the leader to a member whose next
 *   entry it does not have any more
 * @WIRE_ORDER_INSTALL_ANSWER: Answer to order-install
 * @WIRE_ORDER_READ: Which entries must a follower have applied to be read? To the leader
 * @WIRE_ORDER_READ_ANSWER: Answer to order-read, after a round of heartbeats
 * @WIRE_ORDER_LEAD: Stand for election at once; from a leader that hands over
 * @WIRE_ORDER_RECORD: Stored - a record of the append log
 * @WIRE_ORDER_CHUNK: Stored and sent - a chunk of a snapshot
 * @WIRE_ORDER_SNAPSHOT: Stored - what a complete snapshot is
 * @WIRE_ORDER_REBUILD: To the leader - the state of this replica is wrong, it needs a
 *   snapshot
 * @WIRE_ORDER_CHECK: Exchanges marks between any two replicas
 * @WIRE_VN_SPEC: Entry - what the virtual node is; the first one counts
 * @WIRE_VN_REQUEST: Entry - a request
 * @WIRE_VN_WAKE: Entry - the time of a waiting thread is up
 * @WIRE_VN_DECISIONS: Entry - who got which mutex (LSA) or which value (semi-active), in
 *   this order
 * @WIRE_VN_NOOP: Entry - empty requests (PDS)
 * @WIRE_VN_SKIP: Entry - a request crashed or hung; it counts up to here and no further
 * @WIRE_VN_SWITCH: Entry - another policy, scheduler or file of the service, when what
 *   was ordered before has ended
 * @WIRE_VN_DONE: Entry - what the leader's replica answered; a replica that answers
 *   otherwise is rebuilt
 * @WIRE_VN_UPDATE: Entry - a piece of what requests came to and changed (hot)
 * @WIRE_VN_PENDING: In a snapshot - a request behind which the snapshot is, and that has
 *   no outcome yet (hot)
 * @WIRE_VN_REPLY: What a session remembers of a request
 * @WIRE_VN_ASK: Whoever creates a virtual node asks a vnoded to take part
 * @WIRE_VN_OFFER: A vnoded will take part
 * @WIRE_VN_FOUND: Found the group
 * @WIRE_VN_FOUNDED: The replica is there
 * @WIRE_VN_CALL: A request of a client, sent on to the leader
 * @WIRE_VN_ANSWER: What became of a vn-call
 * @WIRE_VN_CHANGE: Content of a vn-call - change the replicas
 * @WIRE_VN_JOIN: The leader asks a vnoded to make an empty replica
 * @WIRE_VN_JOINED: The empty replica is there, also when it was before
 * @WIRE_VN_LEAVE: A replica is no member any more, which is committed; it can be deleted
 * @WIRE_VN_RETURN: Entry - what a nested call of a request came to
 * @WIRE_VN_CALLER: In a snapshot - a group whose requests call this virtual node
 * @WIRE_VN_CALLED: In a snapshot - a nested call that may be asked for again
 * @WIRE_VN_FIND: Who has a replica of this virtual node? Answered by vn-place by those
 *   that have one
 * @WIRE_VN_PLACE: Where a virtual node is
 * @WIRE_VN_HTTP: Not sent between vnodeds - what another one has to know of a client's
 *   HTTP connection to go on with it
 * @WIRE_VN_CHECK: Is a vn-call still being done? When it is not, and its answer got lost
 *   or it never came, the answer is a vn-answer with result unknown
 * @WIRE_VN_DELETE: A member has the virtual node deleted
 * @WIRE_VN_DELETED: There is no replica here any more
 * @WIRE_VN_SECRET: Entry - the secret of a group that was created without one; the first
 *   one counts
 * @WIRE_VN_PROBE: Asks a member for its revision and whether its service has started
 * @WIRE_VN_PROBED: The revision of a member
 * @WIRE_VN_PIECE: Entry - part of the arguments of a later vn-request
 * @WIRE_VN_AUDIT: Entry - replicas hash their state after the requests before this entry
 * @WIRE_VN_STATE: Entry - the leader's hash for a vn-audit
 * @WIRE_VN_FETCH: Requests more of the long arguments of a vn-call, or of the long reply
 *   to it
 * @WIRE_VN_PART: Part of long arguments or of a long reply
 * @WIRE_VN_RESUME: Entry - the administrator accepts that earlier requests replay with
 *   other results than the log records
 * @WIRE_VN_INSPECT: The leader asks the vnoded of a silent member whether it still has
 *   the replica
 * @WIRE_VN_LOST: To the leader - a replica is missing, damaged or rolled back
 * @WIRE_VN_REVISE: Entry - later requests follow this revision of the execution rules
 * @WIRE_VH_BEGIN: To the host, first - load the service
 * @WIRE_VH_CHUNK: A piece of a snapshot, in either direction
 * @WIRE_VH_READY: From the host - the service runs
 * @WIRE_VH_FAILED: From the host - the service does not run; the host ends
 * @WIRE_VH_REQUEST: To the host - a request of the log
 * @WIRE_VH_REPLY: From the host - a request ended
 * @WIRE_VH_WAIT: From the host - a thread waits for a time
 * @WIRE_VH_WAKE: To the host - the time of a thread is up
 * @WIRE_VH_DECISIONS: In either direction - who got which mutex (LSA) or which value
 *   (semi-active), in this order
 * @WIRE_VH_STABLE: To the host that decides - so many of its decisions are in the log;
 *   replies wait for them
 * @WIRE_VH_STARVED: From the host - a round of PDS lacks requests
 * @WIRE_VH_NOOP: To the host - empty requests of the log
 * @WIRE_VH_LEAD: To the host - decide, or follow, from now on
 * @WIRE_VH_SCHEDULE: To the host, which has no request - go on with another scheduler
 * @WIRE_VH_SNAPSHOT: To the host, which has no request - make a snapshot
 * @WIRE_VH_READ: To the host, which has no request - a read-only request outside of the
 *   log
 * @WIRE_VH_RESULT: From the host - a read-only request ended
 * @WIRE_VH_ENDED: From the host - a request ended; what it came to goes into the next
 *   update (hot)
 * @WIRE_VH_COLLECT: To the host, which has no request - the next piece of an update, of
 *   all that ended since the last one
 * @WIRE_VH_UPDATE: From the host - a piece of an update
 * @WIRE_VH_APPLY: To the host, which has no request - a piece of what the requests of
 *   another host changed
 * @WIRE_VH_CALL: From the host - a thread calls another virtual node
 * @WIRE_VH_RETURN: To the host - what a call of a thread came to
 * @WIRE_VH_SECRET: To the host, before vh-begin or before the first request that needs it
 *   - the secret of the group
 * @WIRE_VH_PIECE: In either direction - part of the data of the vh-request, vh-reply or
 *   vh-result that follows the last piece
 * @WIRE_VH_HTTP: Not sent by itself - the head of an HTTP request
 * @WIRE_VH_RESPONSE: Not sent by itself - the head of an HTTP response
 * @WIRE_VH_AUDIT: To the host, which has no request - hash the state
 * @WIRE_VH_STATE: From the host - the hash of the state
 * @WIRE_VH_REVISE: To the host, after vh-secret and before the first request that needs
 *   it - revision 3 of the execution rules applies
 * @WIRE_VCTL_SHOW: Ask for the virtual nodes that have a replica here
 * @WIRE_VCTL_ITEM: A virtual node, as its replica here sees it
 * @WIRE_VCTL_CREATE: Make a virtual node
 * @WIRE_VCTL_DELETE: Remove the replica here for good, or the virtual node
 * @WIRE_VCTL_SESSION: Begin a session
 * @WIRE_VCTL_CALL: Have a virtual node do something
 * @WIRE_VCTL_REPLY: What became of a call
 * @WIRE_VCTL_SWITCH: Change policy or scheduler, while it serves
 * @WIRE_VCTL_REPLICA: Change the replicas, while it serves
 * @WIRE_VCTL_BACKUP: Ask for a chunk of the newest snapshot
 * @WIRE_VCTL_CHUNK: A chunk of the newest snapshot
 * @WIRE_VCTL_RESTORE: Make a virtual node of one replica from a backup
 * @WIRE_VCTL_RESTORED: The empty replica is there
 * @WIRE_VCTL_RESTORE_CHUNK: The next chunk of the backup
 * @WIRE_VCTL_RESTORE_END: Ask whether the virtual node is there
 * @WIRE_VCTL_FILE: What a file with a backup begins with
 * @WIRE_VCTL_UPGRADE: Run another file of the service, while it serves
 * @WIRE_VCTL_TRIED: The other file did what was done since the last snapshot, with the
 *   same replies and the same state
 * @WIRE_VCTL_ADVISE: Which scheduler suits what the service does here
 * @WIRE_VCTL_ADVICE: What a scheduler would make of the requests that were recorded
 * @WIRE_VCTL_READ: As vctl-call, but only if the operation changes nothing
 * @WIRE_VCTL_SKIP: Allow the leader to skip a failing request whose reply may have been
 *   sent
 * @WIRE_VCTL_RESUME: Accept the results of a replay that differs from the log
 * @WIRE_VCTL_CREATED: The virtual node exists
 * @WIRE_VCTL_ENTROPY: Choose the random bytes that the service draws in start
 * @WIRE_MIP_TEST: Member to contact node
 * @WIRE_MIP_TOKEN: Contact node to member
 * @WIRE_MIP_BOUND: Member to contact node
 * @WIRE_MIP_LEAVE: Member to contact node
 * @WIRE_MIP_REFRESH: Contact node to member
 * @WIRE_PUBSUB_NEWS: Messages were published
 * @WIRE_PUBSUB_COUNT: To a node whose listed pattern stands for others
 * @WIRE_PUBSUB_COUNTED: The response
 * @WIRE_DIR_RECORD: A record, as it is stored and handed on
 * @WIRE_DIR_ASK: Who is nearest to a place, and what is there? Without a place, only
 *   whether the receiver is there
 * @WIRE_DIR_ANSWER: Answer to dir-ask and dir-store
 * @WIRE_DIR_STORE: Hold a record, in place of an older one
 * @WIRE_DIR_HEAD: State of a namespace with backend ring; an item of the key store
 * @WIRE_DIR_CHANGE: An entry in the change log of a namespace with backend ring
 * @WIRE_DIR_NOTIFY: The change log of a namespace has grown
 * @WIRE_DCTL_SPACES_SHOW: Ask for the namespaces
 * @WIRE_DCTL_SPACES: The namespaces
 * @WIRE_DCTL_SPACES_SET: Change the namespaces, when they are still what somebody saw
 * @WIRE_DCTL_PROVIDE: Provide a record, or give one of this node new attributes
 * @WIRE_DCTL_PROVIDED: Where a record is
 * @WIRE_DCTL_WITHDRAW: Take a record of this node back
 * @WIRE_DCTL_QUERY: Find records
 * @WIRE_DCTL_ITEM: A record
 * @WIRE_DCTL_SUMMARY: Last item of the answer to dctl-query
 * @WIRE_DCTL_SELECT: Find machines by what they say of themselves, then by what the
 *   directory knows of them
 * @WIRE_DCTL_UPDATE: Provide or withdraw a record, with the options that need backend
 *   ring
 * @WIRE_DCTL_WATCH: Report the records that match as dctl-item messages with the event
 *   exists, then a dctl-progress with synced, then every change
 * @WIRE_DCTL_UNWATCH: End a watch of this connection
 * @WIRE_DCTL_PROGRESS: A watch or a long query is still running
 * @WIRE_SCTL_CLAIM_RENEW: Extend the claims of a job without taking other machines
 * @WIRE_SCTL_CLAIM_RELEASE: End the claims of a job
 * @WIRE_SCTL_CLAIM_LIST: List claims
 * @WIRE_SCTL_CLAIM: A claim on one machine
 * @WIRE_SCTL_GROUP_FETCH: Take messages as a member of a consumer group, which is created
 *   if necessary
 * @WIRE_SCTL_GROUP_MESSAGE: A message that must be acknowledged
 * @WIRE_SCTL_GROUP_FETCHED: Last item of the response to sctl-group-fetch
 * @WIRE_SCTL_GROUP_ACK: Acknowledge messages, or set the time of their redelivery
 * @WIRE_SCTL_GROUP_LIST: List the groups of a topic
 * @WIRE_SCTL_GROUP: A consumer group
 * @WIRE_SCTL_GROUP_DELETE: Remove a consumer group
 * @WIRE_HOT_OPEN: Request a session
 * @WIRE_HOT_OPEN_ANSWER: Answer to hot-open
 * @WIRE_HOT_ADMIT: The sender reads a key often and has missed it in the kernel's table
 * @WIRE_GC_COLLECT: One phase of a round
 * @WIRE_GC_COLLECTED: Answer to gc-collect, sent when its effects are durable
 * @WIRE_GC_COUNT: Count the keys with a value in a range, as far as the arc of the
 *   receiver reaches
 * @WIRE_GC_COUNTED: Answer to gc-count
 * @WIRE_REDIS_CLIENTS: Select the clients that match all filters that are present, and
 *   apply an action
 * @WIRE_REDIS_CLIENTS_ANSWER: The result
 * @WIRE_REDIS_LOAD: A node with a Redis listener sends it to the members in turn
 * @WIRE_DESIRED_READ: Compare xosd's copy with the store
 * @WIRE_DESIRED_FOLLOW: An agent reports its status, and waits up to a second for a later
 *   version
 * @WIRE_DESIRED_HEAD: Describes xosd's copy
 * @WIRE_DESIRED_PART: The next bytes of the encoded state
 * @WIRE_DESIRED_UPDATE: Apply all changes or none; for administrators
 * @WIRE_DESIRED_SELECT: Find machines for a service
 * @WIRE_DESIRED_RANKED: Precedes the machines of a desired-select whose query orders them
 * @WIRE_SETTINGS_REPORT: A node sends its report to another one, which responds with its
 *   own
 * @WIRE_SETTINGS_SHOW: Collect the current reports of all machines
 * @WIRE_SETTINGS_MACHINE: The report of one machine
 * @WIRE_IDENTITY_UPDATE: Make the given changes, if any
 * @WIRE_IDENTITY_STATUS: The node's view
 * @WIRE_IDENTITY_SIGN: Request a client certificate
 * @WIRE_IDENTITY_SIGNED: A client certificate
 * @WIRE_DEPLOY_QUERY: Requests a deploy-status
 * @WIRE_DEPLOY_STATUS: The state of a vnoded and of one of its replicas
 * @WIRE_DEPLOY_FETCH: Requests a deploy-data
 * @WIRE_DEPLOY_ORPHAN: A replica without a leader asks whether it is still a member
 * @WIRE_DEPLOY_COMMAND: A control request that the sender has authorised, for a vnoded
 *   that has a replica
 * @WIRE_DEPLOY_RESPONSE: One message of the response to a deploy-command
 * @WIRE_DEPLOY_DATA: Part of a service file
 * @WIRE_DEPLOY_DOWNLOAD: Read a service file of a virtual node
 * @WIRE_DEPLOY_IMPORT: Make a file of the service directory available by its hash
 * @WIRE_DEPLOY_CREATE: Select machines and create a virtual node on them
 * @WIRE_DEPLOY_PLACE: Change the placement
 * @WIRE_DEPLOY_PLACED: The new placement is stored
 * @WIRE_DEPLOY_DESCRIBE: Requests a deploy-info from the leader, or from another replica
 *   if there is no leader
 * @WIRE_DEPLOY_INFO: The files and the placement of a virtual node; also a record of a
 *   backup
 * @WIRE_DEPLOY_LIST: Requests a deploy-name for each virtual node that is registered in
 *   the grid or has a replica here
 * @WIRE_DEPLOY_NAME: A virtual node
 * @WIRE_HEALTH_PADDING: Precedes a probe on the same stream, so that the probe succeeds
 *   only if the path carries full-size packets
 * @WIRE_HEALTH_SERVICE_DOWN: A leader repeats it to the other replicas while its virtual
 *   node cannot execute calls
 * @WIRE_VIP_SPEC: The entry "vip ADDRESS", which says what the administrator wants
 * @WIRE_VIP_PLACEMENT: The entry "vip-placement ADDRESS", which handoffd maintains
 * @WIRE_VOL_CHANGE: Log entry, or part of a batch or backup
 * @WIRE_VOL_CONFIG: Log entry, and the whole snapshot of the log
 * @WIRE_VOL_FETCH: Requests the extents that have changed
 * @WIRE_VOL_BATCH: Changed extents, or log entries
 * @WIRE_PROG_SPEC: How a program is run
 * @WIRE_PROG_REQUEST: Control request, answered by vctl-reply
 * @WIRE_PROG_QUERY: Answered by prog-status
 * @WIRE_PROG_STATUS: A program as one replica sees it
 * @WIRE_PROG_LOAD: First contents of a volume
 * @WIRE_PROG_LOGS: Requests the program's output, and is the reply
 * @WIRE_PROG_MOVE: Stop the program and transfer the leadership
 * @WIRE_PROG_SYNC: Commit what the program has written without syncing it
 * @WIRE_PROG_FILE: Start of a backup file
 * @WIRE_RUN_START: First message to xos-runner
 * @WIRE_RUN_DESCRIPTOR: Comes with a file descriptor
 * @WIRE_RUN_READY: The program accepts connections and has passed its check
 * @WIRE_RUN_USAGE: State of the file system
 * @WIRE_RUN_SYNC: Requests syncfs(2), and reports its success
 * @WIRE_RUN_STOP: Have the program exit, and unmount
 * @WIRE_RUN_FAILED: The program cannot start or has ended
 * @WIRE_GW_SEGMENT: Part of a client's connection, between its gateway and the primary's
 * @WIRE_GW_HTTP: State of an HTTP connection at a vip, for a copy or a move
 * @WIRE_KV_REQUESTS: Requests for any keys, of any reads and transactions
 * @WIRE_KV_RESULTS: Results of entries of one or several kv-requests, in any order
 * @WIRE_CACHE_POLL: Request a cache-usage
 * @WIRE_CACHE_USAGE: The data in the sender's arc
 * @WIRE_CACHE_USES: The keys that the sender's clients have used since its last report
 * @WIRE_CACHE_CHANGED: CONFIG SET has changed the grid's settings
 * @WIRE_CHANGES_REQUEST: Start or renew a stream of reports
 * @WIRE_CHANGES_REPORT: Versions that were committed at an owner since its previous
 *   report
 * @WIRE_CHANGES_INVALIDATE: For CLIENT TRACKING with REDIRECT to a client of another node
 * @WIRE_CHANGES_TARGET: The response to a heartbeat
 * @WIRE_CHANGES_FLUSH: FLUSHDB or FLUSHALL invalidates the caches of all clients
 * @WIRE_MEMBERS_PULL: Request the entries of the buckets that differ
 * @WIRE_MEMBERS_ENTRIES: The response to members-pull, or a change that the sender has
 *   made
 * @WIRE_PLACEMENT_MOVE: The coordinator requests that a node hand over its arc and join
 *   another class
 * @WIRE_PLACEMENT_MOVE_RESPONSE: The response to placement-move
 * @WIRE_PLACEMENT_LEAVING: A leaving node requests that the coordinator plan without it
 * @WIRE_RECONFIGURE_NOTICE: Carries the sender's grid record to a node of another
 *   generation
 * @WIRE_RECONFIGURE_REQUEST: From the change coordinator, repeated as a heartbeat
 * @WIRE_RECONFIGURE_REPORT: The response to reconfigure-request; also sent when a step is
 *   complete
 * @WIRE_RECONFIGURE_PULL: Request a page of items, or the items that have changed
 * @WIRE_RECONFIGURE_ITEMS: The response to reconfigure-pull
 * @WIRE_RECONFIGURE_BALLOT: Paxos for the outcome of a change; only a sealed node sends
 *   it
 * @WIRE_RECONFIGURE_VOTE: The durable state of an acceptor
 * @WIRE_RECONFIGURE_COMMAND: On the control socket of xosd
 * @WIRE_RECONFIGURE_STATE: The replica count, and the last change that this node has
 *   coordinated
 * @WIRE_SYSKEYS_GOSSIP: The versions of the sender's copies
 * @WIRE_SYSKEYS_PULL: Request a part of a copy
 * @WIRE_SYSKEYS_PART: The response to syskeys-pull
 * @WIRE_FORWARD_PROBE: Ask an owner of a key whether it would coordinate the writes
 * @WIRE_FORWARD_OFFER: The response to forward-probe
 * @WIRE_FORWARD_REQUEST: Execute operations on one key, and commit their results as a
 *   receipt in the same transaction
 * @WIRE_FORWARD_RESPONSE: The response to forward-request
 */
enum wire_type {
	WIRE_PEER_HELLO = 0x0101,
	WIRE_PEER_AUTHORITY = 0x0102,
	WIRE_PEER_REVOKED = 0x0103,
	WIRE_PEER_KEYS = 0x0104,
	WIRE_PEER_TOKEN = 0x0105,
	WIRE_PEER_JOIN = 0x0106,
	WIRE_PEER_RENEW = 0x0107,
	WIRE_PEER_ISSUED = 0x0108,
	WIRE_PEER_RECORDS = 0x0109,
	WIRE_PEER_ISSUER = 0x010a,
	WIRE_PEER_ISSUER_KEY = 0x010b,
	WIRE_PEER_USER_REQUEST = 0x010c,
	WIRE_PEER_USER_ISSUED = 0x010d,
	WIRE_SUSPECT_PING = 0x0201,
	WIRE_SUSPECT_PONG = 0x0202,
	WIRE_RING_FIND = 0x0301,
	WIRE_RING_FIND_ANSWER = 0x0302,
	WIRE_RING_STABILIZE = 0x0303,
	WIRE_RING_STABILIZE_ANSWER = 0x0304,
	WIRE_RING_FINGER = 0x0305,
	WIRE_RING_FINGER_ANSWER = 0x0306,
	WIRE_RING_DESCRIBE = 0x0307,
	WIRE_RING_DESCRIBE_ANSWER = 0x0308,
	WIRE_RING_JOIN = 0x0309,
	WIRE_RING_JOIN_ANSWER = 0x030a,
	WIRE_RING_PULL = 0x030b,
	WIRE_RING_CHUNK = 0x030c,
	WIRE_RING_COMMIT = 0x030d,
	WIRE_RING_GRANT = 0x030e,
	WIRE_RING_SETTLE = 0x030f,
	WIRE_RING_SETTLE_ANSWER = 0x0310,
	WIRE_RING_RENEW = 0x0311,
	WIRE_RING_RENEW_ANSWER = 0x0312,
	WIRE_RING_FETCH = 0x0313,
	WIRE_RING_FETCH_ANSWER = 0x0314,
	WIRE_RING_OFFER = 0x0315,
	WIRE_RING_OFFER_ANSWER = 0x0316,
	WIRE_RING_BATCH = 0x0317,
	WIRE_DHT_READ = 0x0401,
	WIRE_DHT_READ_ANSWER = 0x0402,
	WIRE_DHT_WRITE = 0x0403,
	WIRE_DHT_WRITE_ANSWER = 0x0404,
	WIRE_DHT_SCAN = 0x0405,
	WIRE_DHT_SCAN_ANSWER = 0x0406,
	WIRE_DHT_COMPARE = 0x0407,
	WIRE_DHT_COMPARE_ANSWER = 0x0408,
	WIRE_DHT_NEWER = 0x0409,
	WIRE_DHT_NEWER_ANSWER = 0x040a,
	WIRE_DHT_PIN = 0x040b,
	WIRE_DHT_WATCH = 0x040c,
	WIRE_DHT_CHANGED = 0x040d,
	WIRE_DHT_GUARD = 0x040e,
	WIRE_DHT_VERSIONS = 0x040f,
	WIRE_DHT_VERSIONS_ANSWER = 0x0410,
	WIRE_DHT_PIN_PREFIX = 0x0411,
	WIRE_LOOKUP_QUERY = 0x0701,
	WIRE_LOOKUP_ANSWER = 0x0702,
	WIRE_CTL_DONE = 0x0801,
	WIRE_CTL_STATUS = 0x0802,
	WIRE_CTL_STATUS_ITEM = 0x0803,
	WIRE_CTL_RING_SHOW = 0x0804,
	WIRE_CTL_RING_NODE = 0x0805,
	WIRE_CTL_RING_SUMMARY = 0x0806,
	WIRE_CTL_KEY_GET = 0x0807,
	WIRE_CTL_KEY_PUT = 0x0808,
	WIRE_CTL_KEY_DEL = 0x0809,
	WIRE_CTL_KEY_RANGE = 0x080a,
	WIRE_CTL_KEY_ITEM = 0x080b,
	WIRE_CTL_SELECT = 0x080c,
	WIRE_CTL_SELECT_ITEM = 0x080d,
	WIRE_CTL_SELECT_SUMMARY = 0x080e,
	WIRE_CTL_ATTR_SHOW = 0x080f,
	WIRE_CTL_ATTR_ITEM = 0x0810,
	WIRE_CTL_LOOKUP = 0x0811,
	WIRE_CTL_LOOKUP_OWNER = 0x0812,
	WIRE_CTL_LOG_SET = 0x0813,
	WIRE_CTL_LOG_SHOW = 0x0814,
	WIRE_CTL_LOG_ITEM = 0x0815,
	WIRE_CTL_COUNTERS = 0x0816,
	WIRE_CTL_COUNTER = 0x0817,
	WIRE_CTL_MONITOR = 0x0818,
	WIRE_CTL_EVENT = 0x0819,
	WIRE_CTL_TXN = 0x081a,
	WIRE_CTL_TXN_OUTCOME = 0x081b,
	WIRE_CTL_TXN_RESULT = 0x081c,
	WIRE_CTL_TXN_ITEM = 0x081d,
	WIRE_CTL_TXN_END = 0x081e,
	WIRE_CTL_ACL_SHOW = 0x081f,
	WIRE_CTL_ACL = 0x0820,
	WIRE_CTL_ACL_SET = 0x0821,
	WIRE_CTL_SELECT_CLAUSE = 0x0822,
	WIRE_CTL_TOPIC_LIST = 0x0823,
	WIRE_CTL_TOPIC_ITEM = 0x0824,
	WIRE_CTL_TOPIC_PUBLISH = 0x0825,
	WIRE_CTL_TOPIC_PUBLISHED = 0x0826,
	WIRE_CTL_TOPIC_READ = 0x0827,
	WIRE_CTL_TOPIC_MESSAGE = 0x0828,
	WIRE_CTL_TOPIC_NEXT = 0x0829,
	WIRE_CTL_TOPIC_DELETE = 0x082a,
	WIRE_CTL_ATTR_SET = 0x082b,
	WIRE_CTL_RING_LEAVE = 0x082c,
	WIRE_CTL_RING_LEAVING = 0x082d,
	WIRE_CTL_KEY_TRACE = 0x082e,
	WIRE_CTL_KEY_COPY = 0x082f,
	WIRE_CTL_MAY = 0x0830,
	WIRE_CTL_PACKS = 0x0831,
	WIRE_CTL_KEY_PIN = 0x0832,
	WIRE_CTL_KEY_PINNED = 0x0833,
	WIRE_CTL_PROBLEMS = 0x0834,
	WIRE_CTL_PROBLEM = 0x0835,
	WIRE_CTL_NODE_REMOVE = 0x0836,
	WIRE_CTL_FRAGMENT = 0x0837,
	WIRE_CTL_REQUEST_PIPE = 0x0838,
	WIRE_CTL_REPLY_PIPE = 0x0839,
	WIRE_HCTL_STATUS = 0x0901,
	WIRE_HCTL_STATUS_ITEM = 0x0902,
	WIRE_HCTL_VIP_SHOW = 0x0903,
	WIRE_HCTL_VIP = 0x0904,
	WIRE_HCTL_MEMBER_SHOW = 0x0905,
	WIRE_HCTL_MEMBER = 0x0906,
	WIRE_HCTL_MEMBER_SET = 0x0907,
	WIRE_HCTL_MEMBER_DEL = 0x0908,
	WIRE_HCTL_MOVE = 0x0909,
	WIRE_DS_JOIN = 0x0a01,
	WIRE_DS_GROUP = 0x0a02,
	WIRE_DS_HERE = 0x0a03,
	WIRE_DS_CLIENTS = 0x0a04,
	WIRE_DS_PREPARE = 0x0a05,
	WIRE_DS_READY = 0x0a06,
	WIRE_DS_STATE = 0x0a07,
	WIRE_DS_COMMITTED = 0x0a08,
	WIRE_DS_ABORT = 0x0a09,
	WIRE_DS_ABORTED = 0x0a0a,
	WIRE_DS_QUERY = 0x0a0b,
	WIRE_DS_REPOINT = 0x0a0c,
	WIRE_DS_REPOINTED = 0x0a0d,
	WIRE_DS_FINISH = 0x0a0e,
	WIRE_DS_FINISHED = 0x0a0f,
	WIRE_DS_TCP = 0x0a10,
	WIRE_DS_COMMIT = 0x0a11,
	WIRE_DS_DONATED = 0x0a12,
	WIRE_DS_COPY = 0x0a13,
	WIRE_DS_COPIED = 0x0a14,
	WIRE_DS_UNCOPY = 0x0a15,
	WIRE_DS_CLAIM = 0x0a16,
	WIRE_DS_CLAIMED = 0x0a17,
	WIRE_DS_PROBE = 0x0a18,
	WIRE_DS_ALIVE = 0x0a19,
	WIRE_DS_CONNS = 0x0a1a,
	WIRE_DS_ROLES = 0x0a1b,
	WIRE_SVC_LISTEN = 0x0b01,
	WIRE_SVC_WELCOME = 0x0b02,
	WIRE_SVC_RELEASE = 0x0b03,
	WIRE_SVC_RELEASED = 0x0b04,
	WIRE_SVC_PARK = 0x0b05,
	WIRE_SVC_PARKED = 0x0b06,
	WIRE_SVC_GO = 0x0b07,
	WIRE_SVC_DROP = 0x0b08,
	WIRE_SVC_REOFFER = 0x0b09,
	WIRE_SVC_COPY = 0x0b0a,
	WIRE_SVC_COPIED = 0x0b0b,
	WIRE_SVC_UNCOPY = 0x0b0c,
	WIRE_SVC_TLS = 0x0b0d,
	WIRE_SVC_GUEST = 0x0b0e,
	WIRE_SVC_FRONT = 0x0b0f,
	WIRE_SVC_DRAIN = 0x0b10,
	WIRE_SVC_DRAINING = 0x0b11,
	WIRE_SELECT_GOSSIP = 0x0c01,
	WIRE_SELECT_QUERY = 0x0c02,
	WIRE_SELECT_ANSWER = 0x0c03,
	WIRE_SELECT_CLAIM = 0x0c04,
	WIRE_SELECT_CLAIM_ANSWER = 0x0c05,
	WIRE_SELECT_SPACE_ASK = 0x0c06,
	WIRE_SELECT_SPACE = 0x0c07,
	WIRE_SELECT_DEMAND_ASK = 0x0c08,
	WIRE_SELECT_DEMAND = 0x0c09,
	WIRE_SELECT_CLAIM_FILE = 0x0c0a,
	WIRE_TXN_ASK = 0x0d01,
	WIRE_TXN_ANSWER = 0x0d02,
	WIRE_TXN_PROBE = 0x0d03,
	WIRE_TXN_PROBE_ANSWER = 0x0d04,
	WIRE_TXN_BULK = 0x0d05,
	WIRE_TXN_BULK_ANSWER = 0x0d06,
	WIRE_ORDER_BEAT = 0x0f01,
	WIRE_ORDER_BEAT_ANSWER = 0x0f02,
	WIRE_ORDER_VOTE = 0x0f03,
	WIRE_ORDER_VOTE_ANSWER = 0x0f04,
	WIRE_ORDER_APPEND = 0x0f05,
	WIRE_ORDER_APPEND_ANSWER = 0x0f06,
	WIRE_ORDER_INSTALL = 0x0f07,
	WIRE_ORDER_INSTALL_ANSWER = 0x0f08,
	WIRE_ORDER_READ = 0x0f09,
	WIRE_ORDER_READ_ANSWER = 0x0f0a,
	WIRE_ORDER_LEAD = 0x0f0b,
	WIRE_ORDER_RECORD = 0x0f0c,
	WIRE_ORDER_CHUNK = 0x0f0d,
	WIRE_ORDER_SNAPSHOT = 0x0f0e,
	WIRE_ORDER_REBUILD = 0x0f0f,
	WIRE_ORDER_CHECK = 0x0f10,
	WIRE_VN_SPEC = 0x1001,
	WIRE_VN_REQUEST = 0x1002,
	WIRE_VN_WAKE = 0x1003,
	WIRE_VN_DECISIONS = 0x1004,
	WIRE_VN_NOOP = 0x1005,
	WIRE_VN_SKIP = 0x1006,
	WIRE_VN_SWITCH = 0x1007,
	WIRE_VN_DONE = 0x1008,
	WIRE_VN_UPDATE = 0x1009,
	WIRE_VN_PENDING = 0x100a,
	WIRE_VN_REPLY = 0x100b,
	WIRE_VN_ASK = 0x100c,
	WIRE_VN_OFFER = 0x100d,
	WIRE_VN_FOUND = 0x100e,
	WIRE_VN_FOUNDED = 0x100f,
	WIRE_VN_CALL = 0x1010,
	WIRE_VN_ANSWER = 0x1011,
	WIRE_VN_CHANGE = 0x1012,
	WIRE_VN_JOIN = 0x1013,
	WIRE_VN_JOINED = 0x1014,
	WIRE_VN_LEAVE = 0x1015,
	WIRE_VN_RETURN = 0x1016,
	WIRE_VN_CALLER = 0x1017,
	WIRE_VN_CALLED = 0x1018,
	WIRE_VN_FIND = 0x1019,
	WIRE_VN_PLACE = 0x101a,
	WIRE_VN_HTTP = 0x101b,
	WIRE_VN_CHECK = 0x101c,
	WIRE_VN_DELETE = 0x101d,
	WIRE_VN_DELETED = 0x101e,
	WIRE_VN_SECRET = 0x101f,
	WIRE_VN_PROBE = 0x1020,
	WIRE_VN_PROBED = 0x1021,
	WIRE_VN_PIECE = 0x1022,
	WIRE_VN_AUDIT = 0x1023,
	WIRE_VN_STATE = 0x1024,
	WIRE_VN_FETCH = 0x1025,
	WIRE_VN_PART = 0x1026,
	WIRE_VN_RESUME = 0x1027,
	WIRE_VN_INSPECT = 0x1028,
	WIRE_VN_LOST = 0x1029,
	WIRE_VN_REVISE = 0x102a,
	WIRE_VH_BEGIN = 0x1101,
	WIRE_VH_CHUNK = 0x1102,
	WIRE_VH_READY = 0x1103,
	WIRE_VH_FAILED = 0x1104,
	WIRE_VH_REQUEST = 0x1105,
	WIRE_VH_REPLY = 0x1106,
	WIRE_VH_WAIT = 0x1107,
	WIRE_VH_WAKE = 0x1108,
	WIRE_VH_DECISIONS = 0x1109,
	WIRE_VH_STABLE = 0x110a,
	WIRE_VH_STARVED = 0x110b,
	WIRE_VH_NOOP = 0x110c,
	WIRE_VH_LEAD = 0x110d,
	WIRE_VH_SCHEDULE = 0x110e,
	WIRE_VH_SNAPSHOT = 0x110f,
	WIRE_VH_READ = 0x1110,
	WIRE_VH_RESULT = 0x1111,
	WIRE_VH_ENDED = 0x1112,
	WIRE_VH_COLLECT = 0x1113,
	WIRE_VH_UPDATE = 0x1114,
	WIRE_VH_APPLY = 0x1115,
	WIRE_VH_CALL = 0x1116,
	WIRE_VH_RETURN = 0x1117,
	WIRE_VH_SECRET = 0x1118,
	WIRE_VH_PIECE = 0x1119,
	WIRE_VH_HTTP = 0x111a,
	WIRE_VH_RESPONSE = 0x111b,
	WIRE_VH_AUDIT = 0x111c,
	WIRE_VH_STATE = 0x111d,
	WIRE_VH_REVISE = 0x111e,
	WIRE_VCTL_SHOW = 0x1201,
	WIRE_VCTL_ITEM = 0x1202,
	WIRE_VCTL_CREATE = 0x1203,
	WIRE_VCTL_DELETE = 0x1204,
	WIRE_VCTL_SESSION = 0x1205,
	WIRE_VCTL_CALL = 0x1206,
	WIRE_VCTL_REPLY = 0x1207,
	WIRE_VCTL_SWITCH = 0x1208,
	WIRE_VCTL_REPLICA = 0x1209,
	WIRE_VCTL_BACKUP = 0x120a,
	WIRE_VCTL_CHUNK = 0x120b,
	WIRE_VCTL_RESTORE = 0x120c,
	WIRE_VCTL_RESTORED = 0x120d,
	WIRE_VCTL_RESTORE_CHUNK = 0x120e,
	WIRE_VCTL_RESTORE_END = 0x120f,
	WIRE_VCTL_FILE = 0x1210,
	WIRE_VCTL_UPGRADE = 0x1211,
	WIRE_VCTL_TRIED = 0x1212,
	WIRE_VCTL_ADVISE = 0x1213,
	WIRE_VCTL_ADVICE = 0x1214,
	WIRE_VCTL_READ = 0x1215,
	WIRE_VCTL_SKIP = 0x1216,
	WIRE_VCTL_RESUME = 0x1217,
	WIRE_VCTL_CREATED = 0x1218,
	WIRE_VCTL_ENTROPY = 0x1219,
	WIRE_MIP_TEST = 0x1301,
	WIRE_MIP_TOKEN = 0x1302,
	WIRE_MIP_BOUND = 0x1303,
	WIRE_MIP_LEAVE = 0x1304,
	WIRE_MIP_REFRESH = 0x1305,
	WIRE_PUBSUB_NEWS = 0x1401,
	WIRE_PUBSUB_COUNT = 0x1402,
	WIRE_PUBSUB_COUNTED = 0x1403,
	WIRE_DIR_RECORD = 0x1601,
	WIRE_DIR_ASK = 0x1602,
	WIRE_DIR_ANSWER = 0x1603,
	WIRE_DIR_STORE = 0x1604,
	WIRE_DIR_HEAD = 0x1605,
	WIRE_DIR_CHANGE = 0x1606,
	WIRE_DIR_NOTIFY = 0x1607,
	WIRE_DCTL_SPACES_SHOW = 0x1701,
	WIRE_DCTL_SPACES = 0x1702,
	WIRE_DCTL_SPACES_SET = 0x1703,
	WIRE_DCTL_PROVIDE = 0x1704,
	WIRE_DCTL_PROVIDED = 0x1705,
	WIRE_DCTL_WITHDRAW = 0x1706,
	WIRE_DCTL_QUERY = 0x1707,
	WIRE_DCTL_ITEM = 0x1708,
	WIRE_DCTL_SUMMARY = 0x1709,
	WIRE_DCTL_SELECT = 0x170a,
	WIRE_DCTL_UPDATE = 0x170b,
	WIRE_DCTL_WATCH = 0x170c,
	WIRE_DCTL_UNWATCH = 0x170d,
	WIRE_DCTL_PROGRESS = 0x170e,
	WIRE_SCTL_CLAIM_RENEW = 0x1a01,
	WIRE_SCTL_CLAIM_RELEASE = 0x1a02,
	WIRE_SCTL_CLAIM_LIST = 0x1a03,
	WIRE_SCTL_CLAIM = 0x1a04,
	WIRE_SCTL_GROUP_FETCH = 0x1a05,
	WIRE_SCTL_GROUP_MESSAGE = 0x1a06,
	WIRE_SCTL_GROUP_FETCHED = 0x1a07,
	WIRE_SCTL_GROUP_ACK = 0x1a08,
	WIRE_SCTL_GROUP_LIST = 0x1a09,
	WIRE_SCTL_GROUP = 0x1a0a,
	WIRE_SCTL_GROUP_DELETE = 0x1a0b,
	WIRE_HOT_OPEN = 0x1b01,
	WIRE_HOT_OPEN_ANSWER = 0x1b02,
	WIRE_HOT_ADMIT = 0x1b03,
	WIRE_GC_COLLECT = 0x1d01,
	WIRE_GC_COLLECTED = 0x1d02,
	WIRE_GC_COUNT = 0x1d03,
	WIRE_GC_COUNTED = 0x1d04,
	WIRE_REDIS_CLIENTS = 0x1f01,
	WIRE_REDIS_CLIENTS_ANSWER = 0x1f02,
	WIRE_REDIS_LOAD = 0x1f03,
	WIRE_DESIRED_READ = 0x2001,
	WIRE_DESIRED_FOLLOW = 0x2002,
	WIRE_DESIRED_HEAD = 0x2003,
	WIRE_DESIRED_PART = 0x2004,
	WIRE_DESIRED_UPDATE = 0x2005,
	WIRE_DESIRED_SELECT = 0x2006,
	WIRE_DESIRED_RANKED = 0x2007,
	WIRE_SETTINGS_REPORT = 0x2101,
	WIRE_SETTINGS_SHOW = 0x2102,
	WIRE_SETTINGS_MACHINE = 0x2103,
	WIRE_IDENTITY_UPDATE = 0x2201,
	WIRE_IDENTITY_STATUS = 0x2202,
	WIRE_IDENTITY_SIGN = 0x2203,
	WIRE_IDENTITY_SIGNED = 0x2204,
	WIRE_DEPLOY_QUERY = 0x2301,
	WIRE_DEPLOY_STATUS = 0x2302,
	WIRE_DEPLOY_FETCH = 0x2303,
	WIRE_DEPLOY_ORPHAN = 0x2304,
	WIRE_DEPLOY_COMMAND = 0x2305,
	WIRE_DEPLOY_RESPONSE = 0x2306,
	WIRE_DEPLOY_DATA = 0x2307,
	WIRE_DEPLOY_DOWNLOAD = 0x2308,
	WIRE_DEPLOY_IMPORT = 0x2309,
	WIRE_DEPLOY_CREATE = 0x230a,
	WIRE_DEPLOY_PLACE = 0x230b,
	WIRE_DEPLOY_PLACED = 0x230c,
	WIRE_DEPLOY_DESCRIBE = 0x230d,
	WIRE_DEPLOY_INFO = 0x230e,
	WIRE_DEPLOY_LIST = 0x230f,
	WIRE_DEPLOY_NAME = 0x2310,
	WIRE_HEALTH_PADDING = 0x2401,
	WIRE_HEALTH_SERVICE_DOWN = 0x2402,
	WIRE_VIP_SPEC = 0x2501,
	WIRE_VIP_PLACEMENT = 0x2502,
	WIRE_VOL_CHANGE = 0x2601,
	WIRE_VOL_CONFIG = 0x2602,
	WIRE_VOL_FETCH = 0x2603,
	WIRE_VOL_BATCH = 0x2604,
	WIRE_PROG_SPEC = 0x2701,
	WIRE_PROG_REQUEST = 0x2702,
	WIRE_PROG_QUERY = 0x2703,
	WIRE_PROG_STATUS = 0x2704,
	WIRE_PROG_LOAD = 0x2705,
	WIRE_PROG_LOGS = 0x2706,
	WIRE_PROG_MOVE = 0x2707,
	WIRE_PROG_SYNC = 0x2708,
	WIRE_PROG_FILE = 0x2709,
	WIRE_RUN_START = 0x270a,
	WIRE_RUN_DESCRIPTOR = 0x270b,
	WIRE_RUN_READY = 0x270c,
	WIRE_RUN_USAGE = 0x270d,
	WIRE_RUN_SYNC = 0x270e,
	WIRE_RUN_STOP = 0x270f,
	WIRE_RUN_FAILED = 0x2710,
	WIRE_GW_SEGMENT = 0x2711,
	WIRE_GW_HTTP = 0x2712,
	WIRE_KV_REQUESTS = 0x2901,
	WIRE_KV_RESULTS = 0x2902,
	WIRE_CACHE_POLL = 0x2c01,
	WIRE_CACHE_USAGE = 0x2c02,
	WIRE_CACHE_USES = 0x2c03,
	WIRE_CACHE_CHANGED = 0x2c04,
	WIRE_CHANGES_REQUEST = 0x2d01,
	WIRE_CHANGES_REPORT = 0x2d02,
	WIRE_CHANGES_INVALIDATE = 0x2d03,
	WIRE_CHANGES_TARGET = 0x2d04,
	WIRE_CHANGES_FLUSH = 0x2d05,
	WIRE_MEMBERS_PULL = 0x3001,
	WIRE_MEMBERS_ENTRIES = 0x3002,
	WIRE_PLACEMENT_MOVE = 0x3101,
	WIRE_PLACEMENT_MOVE_RESPONSE = 0x3102,
	WIRE_PLACEMENT_LEAVING = 0x3103,
	WIRE_RECONFIGURE_NOTICE = 0x3201,
	WIRE_RECONFIGURE_REQUEST = 0x3202,
	WIRE_RECONFIGURE_REPORT = 0x3203,
	WIRE_RECONFIGURE_PULL = 0x3204,
	WIRE_RECONFIGURE_ITEMS = 0x3205,
	WIRE_RECONFIGURE_BALLOT = 0x3206,
	WIRE_RECONFIGURE_VOTE = 0x3207,
	WIRE_RECONFIGURE_COMMAND = 0x3208,
	WIRE_RECONFIGURE_STATE = 0x3209,
	WIRE_SYSKEYS_GOSSIP = 0x3401,
	WIRE_SYSKEYS_PULL = 0x3402,
	WIRE_SYSKEYS_PART = 0x3403,
	WIRE_FORWARD_PROBE = 0x3701,
	WIRE_FORWARD_OFFER = 0x3702,
	WIRE_FORWARD_REQUEST = 0x3703,
	WIRE_FORWARD_RESPONSE = 0x3704,
};

#endif
