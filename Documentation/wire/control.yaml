# SPDX-License-Identifier: GPL-2.0-or-later
name: control
protocol: xos-wire
stored: [ctl-key-range, ctl-key-item, ctl-done, ctl-acl]
doc: >-
  What xosctl and libxos say to an agent over its control socket. A request
  carries a number; the answer is any count of item messages with that number,
  then ctl-done.
type-base: 0x0800

definitions:
  - name: ctl-key-max
    type: const
    value: 1024
    doc: Longest key, in bytes.
  - name: ctl-value-max
    type: const
    value: 65536
    doc: Longest value that is one item of the store, in bytes.
  - name: ctl-large-max
    type: const
    value: 16781312
    doc: Longest value, in bytes; 16 MiB and a header of a front end.
  - name: ctl-fragment-max
    type: const
    value: 98304
    doc: Bytes of a message in one ctl-fragment.
  - name: ctl-message-max
    type: const
    value: 58720256
    doc: Longest message that is sent in fragments, in bytes.
  - name: ctl-text-max
    type: const
    value: 512
    doc: Longest piece of text for people, in bytes.
  - name: ctl-name-max
    type: const
    value: 64
    doc: Longest name, in bytes.

  - name: ctl-shown-max
    type: const
    value: 8
    doc: Attributes that a query wants to see of a machine.
  - name: ctl-acl-max
    type: const
    value: 4194304
    doc: Longest text of all rules, in bytes.
  - name: ctl-txn-steps
    type: const
    value: 1024
    doc: Most steps of one transaction that every release takes.
  - name: ctl-large-steps
    type: const
    value: 200000
    doc: Most steps of one transaction.
  - name: ctl-txn-kind
    type: enum
    doc: What a step of a transaction does.
    entries:
      - { name: read, doc: Read a key. }
      - { name: write, doc: Set a key. }
      - { name: delete, doc: Remove a key. }
      - { name: test-set, doc: Set a key when it has the expected value. }
      - { name: add, doc: Add to the number in a key. }
      - { name: append, doc: Add an element at the end of a list. }
      - { name: remove, doc: Remove the first element of a list that equals the value. }
      - { name: range, doc: Read keys in order. }
      - { name: expect, doc: Let the commit fail when the key has another version. }
      - { name: publish, doc: Publish the value in the topic that the key names. }
      - { name: ack, doc: Acknowledge a message of the topic that the key names; the value is the consumer group. }

attribute-sets:
  - name: ctl-level-holder
    doc: A member that has not reported the feature level of the agent's release.
    attributes:
      - { name: machine, type: string, max-len: 63, required: true, doc: "Its machine; may be empty." }
      - { name: addr, type: addr, required: true, doc: Its address. }
      - { name: down, type: flag, doc: It does not respond. }
  - name: ctl-tolerance
    doc: How many failure domains of one kind can be lost, whichever they are, with every key keeping a majority.
    attributes:
      - { name: sites, type: u8, required: true, doc: Sites. }
      - { name: racks, type: u8, required: true, doc: Racks. }
      - { name: machines, type: u8, required: true, doc: Machines. }

  - name: ctl-txn-step
    doc: A step of a transaction.
    attributes:
      - { name: kind, type: u8, enum: ctl-txn-kind, required: true, doc: What it does. }
      - { name: key, type: binary, max-len: ctl-key-max, required: true, doc: "Key, or where a range begins." }
      - { name: value, type: binary, max-len: ctl-large-max, doc: Value or element. }
      - { name: expect, type: binary, max-len: ctl-large-max, doc: "Test-set: value that must be there; absent: the key must not exist." }
      - { name: number, type: u64, doc: "Add: what to add, in two's complement. Ack: the message." }
      - { name: to, type: binary, max-len: ctl-key-max, doc: "Range: key behind the last; absent for no end." }
      - { name: limit, type: u32, doc: "Range: items at most." }
      - { name: counter, type: u64, doc: "Expect: version, its first part." }
      - { name: writer, type: u64, doc: "Expect: version, its second part." }

  - name: ctl-shown
    doc: An attribute of a machine.
    attributes:
      - { name: name, type: string, max-len: ctl-name-max, required: true, doc: Name. }
      - { name: value, type: string, max-len: 4000, required: true, doc: "Value, empty when it has none." }

messages:
  - name: ctl-done
    doc: The end of an answer.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: error, type: u32, required: true, doc: "0, or a positive errno." }
      - { name: text, type: string, max-len: ctl-text-max, doc: Why it was refused. }

  - name: ctl-status
    doc: Ask an agent how it is. Answered by ctl-status-item.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }

  - name: ctl-status-item
    doc: How an agent is.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: program, type: string, max-len: ctl-name-max, required: true, doc: Name of the program. }
      - { name: version, type: string, max-len: ctl-name-max, required: true, doc: Its version. }
      - { name: grid, type: string, max-len: ctl-name-max, required: true, doc: Name of the grid. }
      - { name: id, type: id, required: true, doc: Identity of the node. }
      - { name: addr, type: addr, required: true, doc: Where it listens for peers. }
      - { name: machine, type: string, max-len: ctl-name-max, required: true, doc: Name of its machine. }
      - { name: state, type: string, max-len: ctl-name-max, required: true, doc: "joining, serving or stopped." }
      - { name: replicas, type: u8, required: true, doc: Replica classes of the grid. }
      - { name: class, type: u8, required: true, doc: "The node's replica class." }
      - { name: uptime-ms, type: u64, required: true, doc: Milliseconds since it started. }
      - { name: nodes-known, type: u32, required: true, doc: Nodes it has heard of. }
      - { name: nodes-up, type: u32, required: true, doc: "Those that are not suspected, itself included." }
      - { name: items, type: u64, required: true, doc: "Items it stores, tombstones included." }
      - { name: kernel-lookup, type: u8, required: true, doc: 1 when xos_lookup answers for it. }
      - { name: insecure, type: flag, doc: Peers show no certificates. }
      - { name: credentials-until, type: u64, doc: "When its certificate expires, seconds since 1970." }
      - { name: survives, type: nest, nested-attributes: ctl-tolerance, doc: With the arcs that are served now. }
      - { name: planned, type: nest, nested-attributes: ctl-tolerance, doc: With all members up and in their planned classes. }
      - { name: feature-level, type: u8, doc: "Feature level of the grid; absent: a new node does not know it yet." }
      - { name: feature-level-supported, type: u8, doc: "Feature level of the agent's release." }
      - { name: level-holders, type: u32, doc: Members that have not reported that level. }
      - { name: level-holder, type: nest, nested-attributes: ctl-level-holder, multi-attr: true, max-count: 8, doc: The first of them. }
      - { name: space-usable, type: u64, doc: "Bytes that the smallest replica class can store; absent: unknown." }
      - { name: space-used, type: u64, doc: Bytes that one replica of all keys takes. }
      - { name: space-class, type: u8, doc: That class. }
      - { name: space-machine, type: string, max-len: ctl-name-max, doc: Its machine with the smallest disk. }

  - name: ctl-ring-show
    doc: Ask for all nodes of the ring, in order. Answered by ctl-ring-node items.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: all, type: flag, doc: "Also list the members that are down or joining." }

  - name: ctl-ring-node
    doc: A node of the ring and the arc that it holds.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: id, type: id, required: true, doc: Identity. }
      - { name: addr, type: addr, required: true, doc: Where it listens for peers. }
      - { name: machine, type: string, max-len: ctl-name-max, required: true, doc: Name of its machine. }
      - { name: rack, type: string, max-len: ctl-name-max, required: true, doc: "Its rack, may be empty." }
      - { name: class, type: u8, required: true, doc: Replica class. }
      - { name: level, type: u8, required: true, doc: "0 up, 1 suspect, 2 failed, as the asked node sees it." }
      - { name: self, type: flag, doc: This is the node that answers. }
      - { name: start, type: binary, max-len: ctl-key-max, doc: First key of its arc; absent for the beginning. }
      - { name: end, type: binary, max-len: ctl-key-max, doc: Key behind its arc; absent for no end. }
      - { name: epoch, type: u64, required: true, doc: "Changes when the arc is taken over; a counter in the upper half." }
      - { name: items, type: u64, required: true, doc: "Items stored, tombstones included." }
      - { name: no-lease, type: flag, doc: "It holds no lease for all of its arc, and may serve nothing." }
      - { name: claiming, type: flag, doc: It is taking over keys whose owner has failed. }
      - { name: behind, type: flag, doc: "It may lack newer versions of its keys, and compares them with the other replicas." }
      - { name: requests, type: u64, doc: "Requests that its arc gets in a second." }
      - { name: missing, type: u64, doc: "When it stopped responding, in seconds since 1970." }
      - { name: joining, type: flag, doc: "It runs, but owns no arc." }
      - { name: detail, type: binary, max-len: 16384, doc: "With all - the roster-detail that it has sent." }
      - { name: size, type: u64, doc: "Size of the arc: each item counts 1, and 1 more for each KiB." }
      - { name: site, type: string, max-len: ctl-name-max, doc: "Its site, may be empty." }
      - { name: capacity, type: u64, doc: "Bytes that its store may use; absent: unknown." }
      - { name: used, type: u64, doc: Bytes of that which are in use. }
      - { name: current, type: u64, doc: "When it last held a lease and had caught up, in seconds since 1970." }

  - name: ctl-ring-summary
    doc: Last item of the answer to ctl-ring-show.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: nodes, type: u32, required: true, doc: Nodes that were walked. }
      - { name: replicas, type: u8, required: true, doc: Replica classes of the grid. }
      - { name: complete, type: u8, required: true, doc: "1 when the arcs of every class cover all keys and the ring closes." }

  - name: ctl-key-get
    doc: Read a key. Answered by one ctl-key-item.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: key, type: binary, min-len: 1, max-len: ctl-key-max, required: true, doc: Key. }
      - { name: stored, type: flag, doc: "Return the stored form, with its Redis header, also if it has expired." }

  - name: ctl-key-put
    doc: Write a key.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: key, type: binary, min-len: 1, max-len: ctl-key-max, required: true, doc: Key. }
      - { name: value, type: binary, max-len: ctl-large-max, required: true, doc: Value. }

  - name: ctl-key-del
    doc: Remove a key.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: key, type: binary, min-len: 1, max-len: ctl-key-max, required: true, doc: Key. }

  - name: ctl-key-range
    doc: Read keys in order. Answered by ctl-key-item messages.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: from, type: binary, max-len: ctl-key-max, required: true, doc: First key. }
      - { name: to, type: binary, max-len: ctl-key-max, required: true, doc: "Key behind the last; empty for no end." }
      - { name: limit, type: u64, required: true, doc: "At most so many items, 0 for all." }
      - { name: at, type: u64, doc: "Read this snapshot (ctl-key-pin); ESTALE when it was not kept." }
      - { name: system, type: flag, doc: "Include the reserved keys of permissions, namespaces and topics." }
      - { name: bytes, type: u32, doc: "End with the item that brings keys and values to this many bytes." }
      - { name: subkeys, type: flag, doc: "For backups: return the stored form. With system, the client accepts batches that are subkeys of their topics." }
      - { name: types, type: flag, doc: "Also return the keys that hold no string." }

  - name: ctl-key-item
    doc: An item.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: key, type: binary, max-len: ctl-key-max, required: true, doc: Key. }
      - { name: value, type: binary, max-len: ctl-large-max, required: true, doc: Value. }
      - { name: version, type: u64, required: true, doc: Version counter of the value. }
      - { name: counter, type: u64, doc: "The same, under its name in an expect step." }
      - { name: writer, type: u64, doc: "The second part of the version. Collections and the stored form lack these two." }
      - { name: type, type: string, max-len: 16, doc: "The key holds no string but this Redis type, and the value is empty." }

  - name: ctl-select
    doc: Find machines. Answered by ctl-select-item messages and a ctl-select-summary.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: query, type: string, max-len: 4096, required: true, doc: "Expression and clauses." }
      - { name: strict, type: flag, doc: "A partial result fails with EHOSTUNREACH." }
      - { name: partial, type: flag, doc: "With strict: a partial result succeeds." }

  - name: ctl-select-item
    doc: A machine that answered for itself.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: id, type: id, required: true, doc: Identity. }
      - { name: addr, type: addr, required: true, doc: Where it listens for peers. }
      - { name: machine, type: string, max-len: ctl-name-max, required: true, doc: Name of the machine. }
      - name: shown
        type: nest
        multi-attr: true
        max-count: ctl-shown-max
        nested-attributes: ctl-shown
        doc: What the query wants to see of it.

  - name: ctl-select-summary
    doc: Last item of the answer to ctl-select.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: outcome, type: string, max-len: ctl-name-max, required: true, doc: "complete, partial or limit-reached." }
      - { name: found, type: u32, required: true, doc: "Machines found; of count and explain, machines that match." }
      - { name: visited, type: u32, doc: Machines that looked at themselves. }
      - { name: depth, type: u32, doc: "Longest way that the query went, in questions." }
      - { name: missing, type: u32, doc: Regions of the space that nobody answered for. }
      - { name: matched, type: u32, doc: "With an order, spread or same: machines that match, those that are not given too." }
      - { name: cursor, type: string, max-len: ctl-text-max, doc: "With an order, when there are more: what after continues with." }
      - { name: refused, type: u32, doc: "Of explain: machines that match, and refuse the job." }
      - { name: warnings, type: binary, max-len: 2048, doc: "Likely mistakes in the query, one per line." }

  - name: ctl-attr-show
    doc: Ask for the attributes of the node. Answered by ctl-attr-item messages.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }

  - name: ctl-attr-item
    doc: An attribute of the node.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: name, type: string, max-len: ctl-name-max, required: true, doc: Name. }
      - { name: type, type: string, max-len: ctl-name-max, required: true, doc: "number, bytes, string, version or bool." }
      - { name: value, type: string, max-len: ctl-text-max, required: true, doc: "Value as the query language writes it." }
      - { name: axis-bits, type: u8, doc: "Queries are routed by it: of the first 16 bits of a machine's key so many are of this attribute." }
      - { name: long-value, type: string, max-len: 4000, doc: "The whole value, if it is too long for value." }

  - name: ctl-lookup
    doc: Find who owns a key. Answered by ctl-lookup-owner items.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: key, type: binary, min-len: 1, max-len: ctl-key-max, required: true, doc: Key. }
      - { name: via, type: addr, doc: "Node to ask over the network; the agent looks for itself when absent." }

  - name: ctl-lookup-owner
    doc: One owner of a key.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: class, type: u8, required: true, doc: Replica class. }
      - { name: id, type: id, required: true, doc: Identity of the owner. }
      - { name: addr, type: addr, required: true, doc: Where it listens for peers. }
      - { name: epoch, type: u64, required: true, doc: Epoch of its arc as the answerer knows it. }

  - name: ctl-log-set
    doc: Change how much a part of the agent logs.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: subsystem, type: string, max-len: ctl-name-max, required: true, doc: "Part, or all." }
      - { name: level, type: string, max-len: ctl-name-max, required: true, doc: "err, warn, info or debug." }

  - name: ctl-log-show
    doc: Ask for the log levels. Answered by ctl-log-item messages.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }

  - name: ctl-log-item
    doc: The log level of a part.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: subsystem, type: string, max-len: ctl-name-max, required: true, doc: Part. }
      - { name: level, type: string, max-len: ctl-name-max, required: true, doc: "err, warn, info or debug." }

  - name: ctl-counters
    doc: Ask for all counters. Answered by ctl-counter messages.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }

  - name: ctl-counter
    doc: A counter.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: name, type: string, max-len: ctl-name-max, required: true, doc: "Name, part first." }
      - { name: value, type: u64, required: true, doc: Value. }

  - name: ctl-monitor
    doc: Ask for events until the connection ends. Answered by ctl-event messages.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }

  - name: ctl-event
    doc: Something happened.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: time-ns, type: u64, required: true, doc: Wall-clock nanoseconds since 1970. }
      - { name: object, type: string, max-len: ctl-name-max, required: true, doc: "node, ring or vnode." }
      - { name: event, type: string, max-len: ctl-name-max, required: true, doc: "exists, create, change or destroy." }
      - { name: text, type: string, max-len: ctl-text-max, required: true, doc: What happened. }

  - name: ctl-txn
    doc: >-
      Run a transaction. Answered by a ctl-txn-result for each step, with
      ctl-txn-item messages behind that of a range, and a ctl-txn-end.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: id, type: binary, max-len: 64, doc: "Idempotency id: what was committed under it is not done again, and other steps get ENOTUNIQ." }
      - { name: timeout-ms, type: u32, doc: "Time allowed; the node's default when absent." }
      - { name: strict, type: flag, doc: A step that fails ends the whole; otherwise it is left out. }
      - { name: steps, type: nest, multi-attr: true, max-count: ctl-large-steps, nested-attributes: ctl-txn-step, required: true, doc: Steps. }
      - { name: system, type: flag, doc: "All keys are reserved keys of topics or outcomes. Only an administrator may write them." }
      - { name: restore, type: flag, doc: "The values have the stored form, as in a backup. Replaced collections keep their elements." }

  - name: ctl-txn-outcome
    doc: >-
      Ask what became of an idempotency id. ctl-done says 0 when it was
      committed. ENOENT says that it was not committed in the period that the
      text names, and aborts the id.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: id, type: binary, min-len: 1, max-len: 64, required: true, doc: Idempotency id. }

  - name: ctl-txn-result
    doc: What a step has found.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: step, type: u32, required: true, doc: "Number of the step, from 0." }
      - { name: kind, type: u8, enum: ctl-txn-kind, required: true, doc: What it does. }
      - { name: error, type: u32, required: true, doc: "0, or a positive errno." }
      - { name: key, type: binary, max-len: ctl-key-max, required: true, doc: Key. }
      - { name: value, type: binary, max-len: ctl-large-max, doc: "Value found, or the list as it is now." }
      - { name: number, type: u64, doc: "Add: the sum, in two's complement. Publish: number of the message." }
      - { name: counter, type: u64, required: true, doc: "Version found, its first part." }
      - { name: writer, type: u64, required: true, doc: "Version found, its second part." }
      - { name: count, type: u32, required: true, doc: Items of a range. }
      - { name: resume, type: binary, max-len: ctl-key-max, doc: "Range: there may be more from here on." }

  - name: ctl-txn-item
    doc: An item of a range in a transaction.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: step, type: u32, required: true, doc: Number of the step. }
      - { name: key, type: binary, max-len: ctl-key-max, required: true, doc: Key. }
      - { name: value, type: binary, max-len: ctl-large-max, required: true, doc: Value. }
      - { name: type, type: string, max-len: 16, doc: "The key holds no string but this Redis type, and the value is empty." }

  - name: ctl-txn-end
    doc: Last item of the answer to a transaction that was committed.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: counter, type: u64, required: true, doc: "Version of the written keys, its first part." }
      - { name: writer, type: u64, required: true, doc: "Version of the written keys, its second part." }
      - { name: repeated, type: flag, doc: The id was committed before; nothing was done now. }

  - name: ctl-acl-show
    doc: Ask what users may do. Answered by a ctl-acl, unless there are no rules.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }

  - name: ctl-acl
    doc: What users may do.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: text, type: binary, max-len: ctl-acl-max, required: true, doc: "Rules, one a line." }

  - { name: ctl-acl-set, unused-since: 0.4.0 }

  - name: ctl-select-clause
    doc: What a condition did, in the answer to a query with explain.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: text, type: string, max-len: ctl-text-max, required: true, doc: The condition. }
      - { name: removed, type: u32, required: true, doc: "Machines for which it, and none before it, was not true." }
      - { name: untrue, type: u32, required: true, doc: Machines for which it was not true. }
      - { name: unknown, type: u32, required: true, doc: "Of these, machines for which it was unknown." }

  - name: ctl-topic-list
    doc: Ask for topics. Answered by ctl-topic-item messages.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: topic, type: binary, max-len: 512, doc: "One topic; absent: all." }

  - name: ctl-topic-item
    doc: A topic.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: topic, type: binary, max-len: 512, required: true, doc: Topic. }
      - { name: first, type: u64, required: true, doc: Number of the oldest message that is kept. }
      - { name: next, type: u64, required: true, doc: Number of the next message. }
      - { name: bytes, type: u64, required: true, doc: Bytes of the messages that are kept. }
      - { name: time, type: u64, required: true, doc: "When the newest was published, microseconds since 1970." }

  - name: ctl-topic-publish
    doc: Publish a message. Answered by a ctl-topic-published.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: topic, type: binary, min-len: 1, max-len: 512, required: true, doc: Topic. }
      - { name: message, type: binary, max-len: 61440, required: true, doc: Message. }

  - name: ctl-topic-published
    doc: A message is durable.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: number, type: u64, required: true, doc: Its number in the topic. }
      - { name: receivers, type: u32, required: true, doc: Subscribers that the grid knows of. }

  - name: ctl-topic-read
    doc: >-
      Ask for the next messages of a subscriber. Answered by ctl-topic-message items
      and a ctl-topic-next.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: topic, type: binary, min-len: 1, max-len: 512, required: true, doc: Topic. }
      - { name: name, type: binary, max-len: 128, doc: "Its name: the grid knows how far it is. Absent: it says so itself." }
      - { name: confirm, type: u64, doc: Messages with smaller numbers are not wanted again. }
      - { name: oldest, type: flag, doc: "Who is new begins with the oldest message, not with the next one." }
      - { name: wait-ms, type: u32, required: true, doc: How long to wait when there is none. }

  - name: ctl-topic-message
    doc: A message.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: number, type: u64, required: true, doc: Its number in the topic. }
      - { name: time, type: u64, required: true, doc: "When it was published, microseconds since 1970." }
      - { name: message, type: binary, max-len: ctl-large-max, required: true, doc: Message. }

  - name: ctl-topic-next
    doc: Where a subscriber is; last item of the answer to ctl-topic-read.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: next, type: u64, required: true, doc: What to confirm when all of this was received. }
      - { name: lost, type: flag, doc: "There were messages that the topic does not keep any more." }
      - { name: lossy, type: flag, doc: "The topic keeps no messages for this reader, because its owner lacks the permission." }

  - name: ctl-topic-delete
    doc: Remove all messages of a topic, and the topic when it has no subscribers.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: topic, type: binary, min-len: 1, max-len: 512, required: true, doc: Topic. }

  - name: ctl-attr-set
    doc: Give the node an attribute, which it keeps over a restart, or take one back that was given to it.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: name, type: string, max-len: ctl-name-max, required: true, doc: Name. }
      - { name: value, type: string, max-len: 4000, doc: "Value as configuration writes it; absent: what was given is taken back." }

  - name: ctl-ring-leave
    doc: >-
      Let the agent's node hand over its arc and leave the ring. Answered by ctl-ring-leaving; to be asked
      again until that says left.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }

  - name: ctl-ring-leaving
    doc: How far a node is that leaves.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: items, type: u64, required: true, doc: Items that it still holds. }
      - { name: sent, type: u64, required: true, doc: "Items of these that the neighbour has been sent in this attempt, if there is one." }
      - { name: left, type: flag, doc: "A neighbour has all of it; the agent may be stopped, and its data removed." }

  - name: ctl-key-trace
    doc: What has each replica of a key? Answered by ctl-key-copy items.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: key, type: binary, min-len: 1, max-len: ctl-key-max, required: true, doc: Key. }

  - name: ctl-key-copy
    doc: What an owner has of a key.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: class, type: u8, required: true, doc: Replica class. }
      - { name: addr, type: addr, doc: Owner; absent when none is found. }
      - { name: epoch, type: u64, doc: Epoch of its arc. }
      - { name: state, type: string, max-len: ctl-name-max, required: true, doc: "value, deleted, nothing, refused or silent." }
      - { name: version, type: u64, doc: Version counter of the value. }
      - { name: bytes, type: u32, doc: Bytes of the value. }
      - { name: unsynced, type: flag, doc: This is not durable there yet. }
      - { name: in-doubt, type: flag, doc: A transaction is about to write the key. }

  - name: ctl-may
    doc: >-
      May an operator of this machine do something? Answered by ctl-done: EPERM when the rules of the
      grid do not allow it.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: user, type: u32, required: true, doc: Number of the user. }
      - { name: right, type: string, max-len: ctl-name-max, required: true, doc: "Right, as in a rule." }
      - { name: object, type: binary, max-len: 128, required: true, doc: With what. }

  - name: ctl-packs
    doc: >-
      From now on a packet to this client may hold several messages, one behind the other. There is no
      answer, but from agents that do not know it.
    attributes:
      - { name: seq, type: u32, required: true, doc: "Number of the request; 0." }

  - name: ctl-key-pin
    doc: Have a snapshot of all keys kept for the next 30 seconds. Answered by ctl-key-pinned.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: at, type: u64, required: true, doc: "Time of one that is kept already; 0 for a new one." }

  - name: ctl-key-pinned
    doc: A snapshot can be read.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: at, type: u64, required: true, doc: Its time. }

  - name: ctl-problems
    doc: Request the current problems of an agent. Every agent replies with ctl-problem items.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }

  - name: ctl-problem
    doc: A problem that an administrator must see.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: name, type: string, max-len: ctl-name-max, required: true, doc: "Stable name, such as disk_full." }
      - { name: text, type: string, max-len: 512, required: true, doc: What is wrong and what to do. }
      - { name: critical, type: flag, doc: The agent cannot do its job. }

  - name: ctl-node-remove
    doc: Retire a member that is down.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: node, type: string, max-len: ctl-name-max, required: true, doc: "Its machine, its address, or the start of its identity." }

  - name: ctl-fragment
    doc: >-
      A part of a message that is longer than a packet (128 KiB), in either direction. The fragments of a
      message follow each other in order.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: total, type: u32, required: true, doc: Length of the whole message. }
      - { name: offset, type: u32, required: true, doc: Where this part begins in it. }
      - { name: data, type: binary, min-len: 1, max-len: ctl-fragment-max, required: true, doc: The part. }

  - name: ctl-request-pipe
    doc: >-
      Comes with the read end of a pipe in packet mode. After a ctl-done without an error, the client may
      write requests of up to PIPE_BUF bytes to the pipe. The agent reads the pipe before the socket, so
      the client uses it only when the last request that it sent on the socket has had a response.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }

  - name: ctl-reply-pipe
    doc: >-
      Comes with the write end of a pipe. A ctl-done without an error is the agent's last message on the
      socket. All further ones go through the pipe, as a byte stream.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }

  - name: ctl-release
    doc: Request the release of any agent. The response is a ctl-release-item. Agents before 0.5.0 refuse it.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }

  - name: ctl-release-item
    doc: The release of an agent.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: version, type: string, max-len: ctl-name-max, required: true, doc: Its version. }
      - { name: level, type: u8, required: true, doc: Its feature level. }

  - name: ctl-key-resume
    doc: Ends a range of the HTTP API that has reached its limit.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: resume, type: binary, max-len: ctl-key-max, required: true, doc: There may be more keys from here on. }

  - name: ctl-ring-adopt
    doc: Send a ring-adopt. The response does not tell whether the node has complied.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: id, type: id, required: true, doc: The node. }
      - { name: addr, type: addr, required: true, doc: Its address. }
      - { name: class, type: u8, checks: {max: 6}, required: true, doc: Its replica class. }
      - { name: start, type: binary, max-len: ctl-key-max, required: true, doc: The first key. }
      - { name: end, type: binary, max-len: ctl-key-max, doc: "The key after the last; absent: no end." }
