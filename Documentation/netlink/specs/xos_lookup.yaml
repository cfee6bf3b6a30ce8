# SPDX-License-Identifier: (GPL-2.0 WITH Linux-syscall-note) OR BSD-3-Clause
---
name: xos_lookup
protocol: genetlink
uapi-header: linux/xos_lookup.h

doc: |
  Control of the lookup module: an agent lends it the UDP socket of a ring node
  and the table that says which nodes own which keys; the module answers
  lookup queries on that socket in softirq. What it cannot answer goes up to the
  socket as if the module were not there. With an item table and sessions it also
  answers reads.

  Attaching needs CAP_NET_ADMIN, or the group that the settings of the network
  namespace allow. The netlink socket that attached is from then on the only one
  that may change the table, and when it closes the module
  lets go of the UDP socket and forgets table and keys: a table never outlives
  the agent that vouches for it. Every refusal carries an extended
  acknowledgment that names the attribute.

definitions:
  -
    name: id-len
    type: const
    value: 16
    doc: Bytes of a node's identity.
  -
    name: addr-len
    type: const
    value: 16
    doc: Bytes of an IPv6 address.
  -
    name: key-len
    type: const
    value: 32
    doc: Bytes of a key that authenticates datagrams.
  -
    name: keys-max
    type: const
    value: 4
    doc: Largest number of keys of a responder.
  -
    name: start-max
    type: const
    value: 1024
    doc: Longest start of an arc, in bytes.
  -
    name: classes-max
    type: const
    value: 7
    doc: Largest number of replica classes.
  -
    name: arcs-max
    type: const
    value: 4096
    doc: Largest number of arcs of a table.
  -
    name: responders-max
    type: const
    value: 64
    doc: Largest number of responders in a network namespace.
  -
    name: items-max
    type: const
    value: 262144
    doc: Largest capacity of all item tables of a network namespace together.
  -
    name: sessions-max
    type: const
    value: 1024
    doc: Sessions of a responder.
  -
    name: secret-len
    type: const
    value: 48
    doc: Unused.
  -
    name: aead-key-len
    type: const
    value: 32
    doc: Bytes of a session's key.
  -
    name: group-none
    type: const
    value: 0xffffffff
    doc: Value of the setting group that allows no group.

attribute-sets:
  -
    name: responder
    attributes:
      -
        name: pad
        type: pad
      -
        name: socket-fd
        type: u32
        doc: Bound UDP socket, a descriptor of the process that asks.
      -
        name: node-id
        type: binary
        checks:
          exact-len: id-len
        doc: Identity of the ring node; the sender of the answers.
      -
        name: port-id
        type: u32
        doc: Netlink port of the socket that attached.
      -
        name: port
        type: u16
        doc: UDP port of the socket.
      -
        name: arcs
        type: u32
        doc: Arcs in the table.
      -
        name: classes
        type: u32
        doc: Replica classes of the grid.
      -
        name: epoch
        type: u64
        doc: Version of the table.
      -
        name: lease-ms
        type: u32
        doc: Milliseconds until the table must have been renewed; 0 when it has run out.
      -
        name: stats
        type: nest
        nested-attributes: stats
        doc: Counters of the responder.
      -
        name: capacity
        type: u32
        doc: Items that the item table can hold; absent without a table.
      -
        name: items
        type: u32
        doc: Valid items, as the agent counts them.
      -
        name: items-lease-ms
        type: u32
        doc: Milliseconds until the lease of the item table expires.
      -
        name: sessions
        type: u32
        doc: Sessions that have not expired.
  -
    name: stats
    attributes:
      -
        name: pad
        type: pad
      -
        name: answered
        type: u64
        doc: Queries that were answered here.
      -
        name: passed
        type: u64
        doc: Datagrams that are no queries and went up to the socket.
      -
        name: miss-table
        type: u64
        doc: Queries that went up because there is no table, or it is not complete.
      -
        name: miss-lease
        type: u64
        doc: Queries that went up because the lease of the table had run out.
      -
        name: miss-pad
        type: u64
        doc: Queries that went up because they were too short to hold the answer.
      -
        name: miss-packet
        type: u64
        doc: Queries that went up because of their packet (extension headers, IP options, multicast).
      -
        name: drop-mac
        type: u64
        doc: Queries dropped because they were not authentic.
      -
        name: drop-malformed
        type: u64
        doc: Authentic queries dropped because they could not be parsed.
      -
        name: drop-route
        type: u64
        doc: Answers lost because there was no route or no memory.
      -
        name: read-hits
        type: u64
        doc: Reads answered with an item.
      -
        name: read-misses
        type: u64
        doc: Reads for which there was no valid item.
      -
        name: read-miss-lease
        type: u64
        doc: Reads that missed because the item table's lease had expired.
      -
        name: read-miss-pad
        type: u64
        doc: Requests that missed because the reply would have been longer.
      -
        name: owner-hits
        type: u64
        doc: Encrypted owner lookups answered with an arc.
      -
        name: owner-misses
        type: u64
        doc: Encrypted owner lookups for which no owner was known.
      -
        name: read-drop-auth
        type: u64
        doc: Requests dropped because they belonged to no valid session.
      -
        name: read-drop-replay
        type: u64
        doc: Requests dropped because they were replays.
  -
    name: key
    attributes:
      -
        name: key-id
        type: u16
        doc: Number of the key, as datagrams carry it.
      -
        name: secret
        type: binary
        checks:
          exact-len: key-len
        doc: The key; never given back.
      -
        name: remove
        type: flag
        doc: Forget the key instead.
  -
    name: table
    attributes:
      -
        name: epoch
        type: u64
        doc: Version of the table; a renewal of the lease names it.
      -
        name: classes
        type: u32
        checks:
          min: 1
          max: classes-max
        doc: Replica classes of the grid.
      -
        name: lease-ms
        type: u32
        checks:
          min: 1
          max: 60000
        doc: Milliseconds for which the table may be used unless it is renewed.
      -
        name: more
        type: flag
        doc: More arcs follow in the next message; the table takes effect without it.
      -
        name: arc
        type: nest
        nested-attributes: arc
        multi-attr: true
        doc: Arcs, in ascending order of class and start over all messages.
  -
    name: arc
    attributes:
      -
        name: class
        type: u32
        checks:
          max: 6
        doc: Replica class.
      -
        name: start
        type: binary
        checks:
          max-len: start-max
        doc: First key of the arc; it ends where the next one of its class starts.
      -
        name: vacant
        type: flag
        doc: Nobody serves the arc; queries for its keys go up to the socket.
      -
        name: id
        type: binary
        checks:
          exact-len: id-len
        doc: Identity of the owner.
      -
        name: addr
        type: binary
        display-hint: ipv6
        checks:
          exact-len: addr-len
        doc: Address of the owner.
      -
        name: port
        type: u16
        checks:
          min: 1
        doc: UDP port of the owner.
      -
        name: epoch
        type: u64
        doc: Epoch of the arc. An answer carries the greatest of its arcs.
  -
    name: share
    attributes:
      -
        name: address
        type: u64
        doc: Page-aligned address of a struct xos_lookup_items in the calling process.
      -
        name: capacity
        type: u32
        checks:
          min: 4
        doc: Items of the table, a power of two.
  -
    name: session
    attributes:
      -
        name: number
        type: u32
        checks:
          max: 1023
        doc: Number of the session, as requests carry it.
      -
        name: secret
        type: unused
      -
        name: lifetime-ms
        type: u32
        checks:
          min: 1
          max: 60000
        doc: Milliseconds until the session expires.
      -
        name: aead-key
        type: binary
        checks:
          exact-len: aead-key-len
        doc: ChaCha20-Poly1305 key. Must not have been used before.
  -
    name: settings
    attributes:
      -
        name: group
        type: u32
        doc: |
          Processes with this effective group ID may attach without
          CAP_NET_ADMIN. The default is group-none.

operations:
  enum-model: unified
  list:
    -
      name: attach
      doc: |
        Answer queries on a UDP socket. The netlink socket that asks owns the
        responder until it closes; it may own one.
      attribute-set: responder
      do:
        request:
          attributes: [socket-fd, node-id]
    -
      name: detach
      doc: Let go of the UDP socket of the responder that this netlink socket owns.
      attribute-set: responder
      do:
        request: {}
    -
      name: key-set
      doc: Set or forget a key of the responder that this netlink socket owns.
      attribute-set: key
      do:
        request:
          attributes: [key-id, secret, remove]
    -
      name: table-set
      doc: |
        Replace the table of the responder that this netlink socket owns. A table
        that needs several messages has the flag more in all but the last; a
        message without arcs and without more empties it.
      attribute-set: table
      do:
        request:
          attributes: [epoch, classes, lease-ms, more, arc]
    -
      name: lease-renew
      doc: |
        Renew the lease of the present table. Refused when the table's epoch is
        another one.
      attribute-set: table
      do:
        request:
          attributes: [epoch, lease-ms]
    -
      name: responder-get
      doc: Show the responders of the network namespace with their counters.
      attribute-set: responder
      dump:
        reply:
          attributes: [port-id, port, node-id, arcs, classes, epoch, lease-ms, stats,
                       capacity, items, items-lease-ms, sessions]
    -
      name: items-set
      doc: |
        Answer reads from an item table (linux/xos_lookup_read.h) in the memory of
        the caller. The memory stays pinned until the responder is detached.
        Without CAP_IPC_LOCK it counts against RLIMIT_MEMLOCK, together with the
        other pinned memory of the user; above that the request fails with ENOMEM.
      attribute-set: share
      do:
        request:
          attributes: [address, capacity]
    -
      name: session-set
      doc: Start a session in which a requester may read the item table.
      attribute-set: session
      do:
        request:
          attributes: [number, lifetime-ms, aead-key]
    -
      name: settings-get
      doc: Show the settings of the network namespace.
      attribute-set: settings
      do:
        request: {}
        reply:
          attributes: [group]
    -
      name: settings-set
      doc: |
        Change the given settings of the network namespace. Responders that are
        already attached stay attached.
      attribute-set: settings
      flags: [admin-perm]
      do:
        request:
          attributes: [group]
