# SPDX-License-Identifier: GPL-2.0-or-later
name: overlay
protocol: xos-wire
stored: [ring-record, ring-progress-record, ring-known, ring-witness-record, roster-record]
type-base: 0x0300
doc: >-
  The ordered ring: finding the owner of a position, keeping neighbours,
  joining, moving an arc from its owner to a joiner, leases, and taking over.

definitions:
  - name: ring-record-max
    type: const
    value: 180224
    doc: >-
      Greatest length of a stored record, a value of 64 KiB, another one that a
      transaction will write, and votes.
  - name: ring-step
    type: enum
    doc: What a takeover requests from a grantor.
    entries:
      - { name: final, doc: Record the epoch and confirm it. }
      - { name: prepare, doc: "With probe - would a takeover be possible once the sender has a basis?" }
      - { name: record, doc: "Record the epoch. The owner can still resume." }
      - { name: confirm, doc: "The sender has copied all keys. The owner can no longer resume." }
      - { name: withdraw, doc: The sender will never own the keys with this epoch. }
      - { name: resume, doc: "The sender is the owner, and continues with this epoch unless a successor was confirmed." }
  - name: ring-status
    type: enum
    doc: How a node of the ring answers a request to join or to go on with a transfer.
    entries:
      - name: ok
        doc: It is done, or goes on.
      - name: busy
        doc: The node moves another part of its arc; ask again later.
      - name: not-joined
        doc: The node has no arc itself.
      - name: wrong-grid
        doc: The node belongs to another grid.
      - name: no-class
        doc: The node owns nothing, or nothing that can be split, in the class asked for.
      - name: unknown
        doc: The node knows no such transfer and will never carry it out.
      - name: member
        doc: The joiner is a member already.
      - name: passed
        doc: The arc, or a part of it, has a greater epoch.
      - name: leased
        doc: Somebody else holds, or may hold, a lease for a part of the arc.
      - name: no-lease
        doc: The node has no lease for its own arc, or is not a full replica yet.
      - name: lost
        doc: The node has lost its records of these keys.
  - name: ring-verdict
    type: enum
    doc: A witness's verdict on the data directory of the node that reported to it.
    entries:
      - name: unknown
        doc: The witness has no record of this data directory and no objection.
      - name: current
        doc: The data directory is as recent as the witness's record of it.
      - name: pending
        doc: The witness is checking whether the node still runs at its previous address.
      - name: stale
        doc: The witness has seen a later generation of this data directory.
      - name: duplicate
        doc: A node with the same identity runs at another address.

attribute-sets:
  - name: ring-peer
    doc: A node and its position.
    attributes:
      - name: id
        type: id
        required: true
        doc: Identity of the node.
      - name: addr
        type: addr
        required: true
        doc: Address and port of its peer socket.
      - name: class
        type: u8
        checks: {max: 6}
        required: true
        doc: Replica class of its position.
      - name: key
        type: binary
        max-len: key-len
        required: true
        doc: Key of its position, the start of its arc.
  - name: ring-arc
    doc: Part of the key space of one replica class.
    attributes:
      - name: class
        type: u8
        checks: {max: 6}
        required: true
        doc: Replica class.
      - name: epoch
        type: u64
        required: true
        doc: Changes when the arc is taken over without the word of its owner.
      - name: start
        type: binary
        max-len: key-len
        required: true
        doc: First key inside.
      - name: end
        type: binary
        max-len: key-len
        doc: First key behind; absent when the arc reaches the end of the class.
  - name: ring-member
    doc: What a node says of itself.
    attributes:
      - name: peer
        type: nest
        nested-attributes: ring-peer
        required: true
        doc: The node and its position.
      - name: arc
        type: nest
        nested-attributes: ring-arc
        required: true
        doc: What it owns.
      - name: items
        type: u64
        required: true
        doc: Items stored in the arc, tombstones included.
      - name: machine
        type: string
        max-len: 63
        doc: Machine that it runs on.
      - name: rack
        type: string
        max-len: 63
        doc: Rack of that machine.
      - name: custody
        type: u8
        required: true
        doc: Bit of each class that it holds until somebody joins it.
      - name: moving
        type: flag
        doc: Part of the arc is being handed to a joiner.
      - name: leased
        type: flag
        doc: The node holds a lease for all of its arc.
      - name: claiming
        type: flag
        doc: The node is taking over keys whose owner has failed.
      - name: behind
        type: flag
        doc: It may lack newer versions of its keys, and compares them with the other classes.
      - { name: clock, type: u64, doc: "Its wall clock, in microseconds." }
      - { name: requests, type: u64, doc: "Requests that the arc gets in a second." }
      - { name: level, type: u8, doc: "Lowest feature level of the agents on its machine; absent: 0." }
      - { name: size, type: u64, doc: "Size of the arc: each item counts 1, and 1 more for each KiB." }
      - { name: site, type: string, max-len: 63, doc: "Site of its machine." }
      - { name: capacity, type: u64, doc: "Bytes that its store may use; absent: unknown." }
      - { name: used, type: u64, doc: "Bytes of that which are in use." }
      - { name: full, type: flag, doc: "Its disk refuses new data." }
      - { name: stalled, type: flag, doc: "Its disk does not complete writes." }
      - { name: current, type: u64, doc: "When it last held a lease and had caught up, in seconds since 1970." }
  - name: ring-epoch
    doc: >-
      Epoch of a replica class from a key on, up to the next such entry of the
      class.
    attributes:
      - name: class
        type: u8
        checks: {max: 6}
        required: true
        doc: Replica class.
      - name: start
        type: binary
        max-len: key-len
        required: true
        doc: First key.
      - name: epoch
        type: u64
        required: true
        doc: Epoch of the arcs there.
  - name: ring-item
    doc: One stored item, as its owner stored it.
    attributes:
      - name: key
        type: binary
        max-len: key-len
        required: true
        doc: Key.
      - name: record
        type: binary
        max-len: ring-record-max
        required: true
        doc: Stored record, see the dht family.
  - name: ring-granted
    doc: Stored - an arc that was given away and whose new owner has not confirmed it.
    attributes:
      - name: transfer
        type: u64
        required: true
        doc: Number of the transfer, drawn by the giver.
      - name: joiner
        type: id
        required: true
        doc: New owner.
      - name: arc
        type: nest
        nested-attributes: ring-arc
        required: true
        doc: What was given.
  - name: ring-taken
    doc: Stored - an arc that this node takes over.
    attributes:
      - name: transfer
        type: u64
        required: true
        doc: Number of the transfer, drawn by the giver.
      - name: giver
        type: id
        required: true
        doc: Former owner.
      - name: addr
        type: addr
        required: true
        doc: Where the former owner listens.
      - name: arc
        type: nest
        nested-attributes: ring-arc
        required: true
        doc: What is taken.
  - name: ring-record
    doc: Stored - the hard state of a ring node.
    attributes:
      - name: id
        type: id
        required: true
        doc: Identity of the node.
      - name: grid
        type: u64
        required: true
        doc: Identity of the grid, 0 when not known.
      - name: grid-name
        type: string
        max-len: 63
        doc: Name of the grid.
      - name: replicas
        type: u8
        checks: {max: 7}
        required: true
        doc: Replica classes, 0 when not known.
      - name: complete
        type: flag
        doc: All replica classes have been given out.
      - name: custody
        type: u8
        required: true
        doc: Bit of each class in custody.
      - name: arc
        type: nest
        nested-attributes: ring-arc
        doc: What the node owns; absent before it has joined.
      - name: taken
        type: nest
        nested-attributes: ring-taken
        doc: Transfer to this node that its giver has to decide or hear the end of.
      - name: granted
        type: nest
        multi-attr: true
        max-count: 16
        nested-attributes: ring-granted
        doc: Transfers from this node that their joiners have not confirmed.
      - name: map
        type: nest
        multi-attr: true
        max-count: 256
        nested-attributes: ring-epoch
        doc: Epochs of the other classes, as far as the arc reaches.
      - name: was
        type: nest
        nested-attributes: ring-arc
        doc: >-
          A part of the arc that had a lower epoch before its neighbour handed over the rest, until its
          owner holds a lease with the new one.
      - { name: lost, type: nest, multi-attr: true, max-count: 64, nested-attributes: ring-arc, doc: Key ranges whose records the node has lost. }
      - { name: rolled-back, type: flag, doc: This record is older than one that the node has acted on. }
      - { name: basis, type: nest, nested-attributes: ring-arc, doc: A range whose items the node keeps even outside of its arc. }
      - { name: reconfiguration, type: binary, max-len: 1024, doc: "An encoded reconfigure-stored, once the replica count changes." }
      - { name: confirmed, type: nest, multi-attr: true, max-count: 256, nested-attributes: ring-epoch, doc: "Highest epochs of takeovers that may have completed; absent: those of map." }
      - { name: sealed, type: nest, multi-attr: true, max-count: 256, nested-attributes: ring-epoch, doc: "Highest fences up to which this replica has all that a quorum has stored." }
      - { name: lost-epoch, type: u64, doc: "The node has served no lost key with a higher epoch; absent: unknown." }
  - name: ring-progress-record
    doc: Stored - the history of the node's store, and the latest known states of other nodes' stores.
    attributes:
      - { name: runs, type: binary, max-len: 512, required: true, doc: "For each start of the node, its run and first position, 8 bytes each." }
      - { name: peers, type: binary, max-len: 8192, required: true, doc: "For each other node, its identity, run and position." }
  - name: ring-known
    doc: Stored - members of the grid that the node has heard of.
    attributes:
      - name: nodes
        type: nest
        multi-attr: true
        max-count: 1024
        nested-attributes: node
        doc: The members.
  - name: ring-place
    doc: Where a node runs.
    attributes:
      - { name: addr, type: addr, required: true, doc: "Address and port of its peer socket." }
      - { name: machine, type: string, max-len: 63, required: true, doc: "Machine name; may be empty." }
  - name: ring-incarnation
    doc: One run of a node on one data directory.
    attributes:
      - { name: disk, type: u64, required: true, doc: "Drawn when the data directory is first used." }
      - { name: nonce, type: u64, required: true, doc: "Drawn at each start." }
      - name: generation
        type: u64
        required: true
        doc: Durable counter that rises after each start and after writes.
      - { name: place, type: nest, nested-attributes: ring-place, required: true, doc: "Where it runs." }
  - name: ring-report
    doc: What a node and its witnesses tell each other about themselves.
    attributes:
      - { name: grid, type: u64, required: true, doc: "Identity of the sender's grid; 0 if it has none." }
      - { name: self, type: nest, nested-attributes: ring-incarnation, required: true, doc: "The sender." }
      - { name: base, type: u64, required: true, doc: "Generation that the sender found at its start." }
      - { name: wall, type: u64, required: true, doc: "Its wall clock, in microseconds since 1970." }
      - { name: time, type: u64, required: true, doc: "The time that it uses, in the same unit." }
      - name: rank
        type: u8
        required: true
        doc: >-
          Credibility of its clock without a majority - 2 a majority has confirmed it, 0 it was set
          back, 1 otherwise.
      - { name: client, type: flag, doc: "The sender holds no keys, and its clock has no vote." }
      - { name: serving, type: flag, doc: "The sender holds a lease for an arc of a complete grid." }
      - { name: was, type: addr, doc: "Its address before this start, if that was another one." }
      - name: superseded
        type: nest
        nested-attributes: ring-place
        doc: The sender's grid has stopped because this member of an earlier grid contacted its founder.
  - name: ring-witnessed
    doc: Stored - the latest incarnation of another node that has reported to this one.
    attributes:
      - { name: id, type: id, required: true, doc: "Identity of the node." }
      - { name: last, type: nest, nested-attributes: ring-incarnation, required: true, doc: "The incarnation." }
  - name: ring-witness-record
    doc: Stored - this node's incarnation, its witnesses, and the nodes that it is a witness of.
    attributes:
      - { name: self, type: nest, nested-attributes: ring-incarnation, required: true, doc: "This node." }
      - { name: time, type: u64, required: true, doc: "Last checked time, in microseconds; 0 for none." }
      - { name: founded, type: u64, required: true, doc: "The grid that this node founded; 0 for none." }
      - name: witnesses
        type: nest
        multi-attr: true
        max-count: 16
        nested-attributes: node
        doc: The nodes that it reports to.
      - name: witnessed
        type: nest
        multi-attr: true
        max-count: 64
        nested-attributes: ring-witnessed
        doc: The nodes that report to it.
      - { name: current, type: u64, doc: "As in ring-member." }

  - name: roster-entry
    doc: A present or former member of the grid.
    attributes:
      - { name: id, type: id, required: true, doc: "Identity." }
      - { name: addr, type: addr, required: true, doc: "Address of its peer socket." }
      - { name: machine, type: string, max-len: 63, required: true, doc: "Its machine; may be empty." }
      - { name: rack, type: string, max-len: 63, required: true, doc: "Its rack; may be empty." }
      - { name: class, type: u8, checks: {max: 6}, required: true, doc: "Its last replica class." }
      - { name: missing, type: u64, doc: "When it stopped responding, in seconds since 1970." }
      - { name: retired, type: flag, doc: "It has left the grid or was removed." }
  - name: roster-record
    doc: The stored list of members.
    attributes:
      - { name: entries, type: nest, nested-attributes: roster-entry, multi-attr: true, max-count: 1024, doc: "Members." }
  - name: roster-query
    doc: The detail of a ring-describe.
    attributes:
      - { name: sender, type: nest, nested-attributes: roster-entry, doc: "The sender, if it has left or is joining." }
      - { name: owner, unused-since: 0.4.0 }
      - { name: absent, type: nest, nested-attributes: roster-entry, multi-attr: true, max-count: 4, doc: "Members that are down, or were just retired." }
      - { name: services, type: flag, doc: "Asks for the services of the machine's other agents." }
      - { name: desired, type: u64, doc: "The sender's version of the desired state." }
  - name: roster-problem
    doc: A problem that a node reports about itself.
    attributes:
      - { name: name, type: string, max-len: 63, required: true, doc: "Stable name." }
      - { name: text, type: string, max-len: 512, required: true, doc: "What is wrong and what to do." }
      - { name: critical, type: flag, doc: "The node cannot do its job." }
      - { name: agent, type: string, max-len: 15, doc: "The agent that reports it; absent for xosd." }
  - name: roster-service
    doc: A virtual node or a distributed server on a node's machine.
    attributes:
      - { name: name, type: string, max-len: 127, required: true, doc: "Its name or address." }
      - { name: state, type: string, max-len: 127, required: true, doc: "Its state there, as text." }
      - { name: vnode, type: flag, doc: "It is a virtual node." }
      - { name: good, type: flag, doc: "It needs no attention." }
  - name: roster-agent
    doc: How far an agent has followed the desired state.
    attributes:
      - { name: name, type: string, max-len: 15, required: true, doc: "Name of the agent." }
      - { name: saved, type: u64, required: true, doc: "Version that it has applied and saved." }
      - { name: busy, type: string, max-len: 199, required: true, doc: "On a drained machine, why it cannot stop yet." }
      - { name: silent, type: flag, doc: "It has stopped reporting." }
  - name: roster-load
    doc: How busy a machine is.
    attributes:
      - { name: load1, type: u32, required: true, doc: "Load average of the last minute, times 1000." }
      - { name: cores, type: u32, required: true, doc: "CPU cores." }
      - { name: memory, type: u64, required: true, doc: "Bytes of memory." }
      - { name: memory-free, type: u64, required: true, doc: "Bytes of it that are available." }
  - name: roster-detail
    doc: The detail of a ring-describe-answer.
    attributes:
      - { name: version, type: string, max-len: 63, required: true, doc: "Version of xosd." }
      - { name: uptime-ms, type: u64, required: true, doc: "Time since its start." }
      - { name: disk-free, type: u64, required: true, doc: "Bytes available in the data directory." }
      - { name: disk-size, type: u64, required: true, doc: "Size of that file system; 0 if unknown." }
      - { name: expires, type: u64, doc: "Earliest expiry in its certificate chain, in seconds since 1970." }
      - { name: reads, type: binary, max-len: 256, doc: "Latency of reads, as the low 32 bits of each bucket's count." }
      - { name: commits, type: binary, max-len: 256, doc: "Latency of commits, likewise." }
      - { name: problems, type: nest, nested-attributes: roster-problem, multi-attr: true, max-count: 4, doc: "Its own problems." }
      - { name: absent, type: nest, nested-attributes: roster-entry, multi-attr: true, max-count: 8, doc: "Members that are down, and those of the query that are retired." }
      - { name: services, type: nest, nested-attributes: roster-service, multi-attr: true, max-count: 32, doc: "If the query asks for them." }
      - { name: omitted, type: u32, doc: "Services that did not fit." }
      - { name: agents, type: nest, nested-attributes: roster-agent, multi-attr: true, max-count: 4, doc: "The machine's agents, if the query asks for services." }
      - { name: drained, type: flag, doc: "The machine is drained." }
      - { name: more-problems, type: nest, nested-attributes: roster-problem, multi-attr: true, max-count: 14, doc: "Continues problems, whose limit release 0.2.0 enforces." }
      - { name: vnodes, type: binary, max-len: 512, doc: "For each virtual node with a replica there, the low 16 bits of the CRC-32C of its name." }
      - { name: load, type: nest, nested-attributes: roster-load, doc: "If the query asks for services." }
      - { name: settings, type: binary, max-len: 2048, doc: "Only in the member table: the text of its settings-report, if it fits." }
      - name: replica-states
        type: binary
        max-len: 2560
        doc: >-
          With services, which names only 16 virtual nodes. Each replica has 10 bytes: the CRC-32C of its name (4), the starts
          of its process (2), its role (0 leader, 1 follower, 2 no leader, 3 down), an index into process-states,
          the replicas that vote and respond, and all replicas.
      - { name: process-states, type: binary, max-len: 256, doc: "Words such as running, each padded to 16 bytes with zeros." }
messages:
  - name: ring-find
    doc: Who owns a position, or who is the last before it?
    attributes:
      - name: grid
        type: u64
        required: true
        doc: Identity of the grid, drawn by its founder; 0 when the sender does not know it yet.
      - name: query-id
        type: u64
        required: true
        doc: Chosen by who asks, returned in the answer.
      - name: class
        type: u8
        checks: {max: 6}
        required: true
        doc: Replica class of the position.
      - name: key
        type: binary
        max-len: key-len
        required: true
        doc: Key of the position.
      - name: before
        type: flag
        doc: Look for the last node before the position, not for its owner.
      - { name: client, type: flag, doc: "The sender is no member, and will be none." }
  - name: ring-find-answer
    doc: Answer to ring-find.
    attributes:
      - name: grid
        type: u64
        required: true
        doc: Identity of the grid, drawn by its founder; 0 when the sender does not know it yet.
      - name: query-id
        type: u64
        required: true
        doc: Chosen by who asks, returned in the answer.
      - name: replicas
        type: u8
        checks: {min: 1, max: 7}
        required: true
        doc: Replica classes of the grid.
      - name: complete
        type: flag
        doc: All replica classes have been given out.
      - name: arc
        type: nest
        nested-attributes: ring-arc
        doc: The arc of the sender, when it contains the position.
      - name: self
        type: nest
        nested-attributes: ring-peer
        doc: The sender; absent when it has not joined.
      - name: nearer
        type: nest
        multi-attr: true
        max-count: 4
        nested-attributes: ring-peer
        doc: Nodes nearer to the position, nearest first.
      - name: last
        type: flag
        doc: The sender knows nobody between itself and the position.
      - name: succ
        type: nest
        multi-attr: true
        max-count: 8
        nested-attributes: ring-peer
        doc: Successors of the sender, nearest first.
      - name: other
        type: nest
        nested-attributes: node
        doc: Of a sender that has not joined - a member that it has heard of, another one each time.
  - name: ring-stabilize
    doc: The sender takes the receiver for its successor.
    attributes:
      - name: grid
        type: u64
        required: true
        doc: Identity of the grid, drawn by its founder; 0 when the sender does not know it yet.
      - name: query-id
        type: u64
        required: true
        doc: Chosen by who asks, returned in the answer.
      - name: self
        type: nest
        nested-attributes: ring-peer
        required: true
        doc: The sender.
      - name: complete
        type: flag
        doc: All replica classes have been given out.
      - name: items
        type: u64
        doc: Items in the sender's arc, tombstones included.
      - { name: requests, type: u64, doc: "Requests that the arc gets in a second." }
      - { name: size, type: u64, doc: "Size of the arc: each item counts 1, and 1 more for each KiB." }
      - { name: capacity, type: u64, doc: "Bytes that its store may use; absent: unknown." }
      - { name: used, type: u64, doc: "Bytes of that which are in use." }
  - name: ring-stabilize-answer
    doc: Neighbours of the sender.
    attributes:
      - name: grid
        type: u64
        required: true
        doc: Identity of the grid, drawn by its founder; 0 when the sender does not know it yet.
      - name: query-id
        type: u64
        required: true
        doc: Chosen by who asks, returned in the answer.
      - name: self
        type: nest
        nested-attributes: ring-peer
        required: true
        doc: The sender.
      - name: complete
        type: flag
        doc: All replica classes have been given out.
      - name: pred
        type: nest
        nested-attributes: ring-peer
        doc: Predecessor of the sender.
      - name: succ
        type: nest
        multi-attr: true
        max-count: 8
        nested-attributes: ring-peer
        doc: Successors of the sender, nearest first.
      - name: items
        type: u64
        doc: Items in the sender's arc, tombstones included.
      - { name: requests, type: u64, doc: "Requests that the arc gets in a second." }
      - { name: size, type: u64, doc: "Size of the arc: each item counts 1, and 1 more for each KiB." }
      - { name: capacity, type: u64, doc: "Bytes that its store may use; absent: unknown." }
      - { name: used, type: u64, doc: "Bytes of that which are in use." }
  - name: ring-finger
    doc: Ask for one finger.
    attributes:
      - name: grid
        type: u64
        required: true
        doc: Identity of the grid, drawn by its founder; 0 when the sender does not know it yet.
      - name: query-id
        type: u64
        required: true
        doc: Chosen by who asks, returned in the answer.
      - name: index
        type: u8
        checks: {max: 31}
        required: true
        doc: Which finger; finger i is about 2^i nodes ahead.
  - name: ring-finger-answer
    doc: Answer to ring-finger.
    attributes:
      - name: grid
        type: u64
        required: true
        doc: Identity of the grid, drawn by its founder; 0 when the sender does not know it yet.
      - name: query-id
        type: u64
        required: true
        doc: Chosen by who asks, returned in the answer.
      - name: finger
        type: nest
        nested-attributes: ring-peer
        doc: The finger; absent when the sender has none there.
  - name: ring-describe
    doc: Ask a node for itself and its neighbours.
    attributes:
      - name: grid
        type: u64
        required: true
        doc: Identity of the grid, drawn by its founder; 0 when the sender does not know it yet.
      - name: query-id
        type: u64
        required: true
        doc: Chosen by who asks, returned in the answer.
      - { name: client, type: flag, doc: "The sender is no member, and will be none." }
      - name: report
        type: nest
        nested-attributes: ring-report
        doc: Asks for a report and a verdict instead of the neighbours. Valid on streams only.
      - name: copy
        type: nest
        nested-attributes: ring-place
        doc: With report - a node with the receiver's identity is starting there.
      - { name: detail, type: binary, max-len: 6144, doc: "A roster-query; asks for a detail in the answer." }
      - { name: notice, type: flag, doc: "A record that owners cache is about to change." }
      - { name: members, type: u64, doc: "Digest of the sender's member table." }
  - name: ring-describe-answer
    doc: Answer to ring-describe.
    attributes:
      - name: grid
        type: u64
        required: true
        doc: Identity of the grid, drawn by its founder; 0 when the sender does not know it yet.
      - name: query-id
        type: u64
        required: true
        doc: Chosen by who asks, returned in the answer.
      - name: replicas
        type: u8
        checks: {min: 1, max: 7}
        required: true
        doc: Replica classes of the grid.
      - name: complete
        type: flag
        doc: All replica classes have been given out.
      - name: member
        type: nest
        nested-attributes: ring-member
        doc: The sender; absent when it has not joined.
      - name: succ
        type: nest
        multi-attr: true
        max-count: 8
        nested-attributes: ring-peer
        doc: Successors of the sender, nearest first.
      - { name: report, type: nest, nested-attributes: ring-report, doc: "Response to a report." }
      - { name: verdict, type: u8, enum: ring-verdict, doc: "With report - verdict on the requester." }
      - name: original
        type: nest
        nested-attributes: ring-place
        doc: With the verdicts stale and duplicate - where the original runs or ran.
      - name: remembered
        type: flag
        doc: With report - the sender's grid has had a member at the requester's address.
      - { name: detail, type: binary, max-len: 16384, doc: "A roster-detail." }
      - { name: members, type: u64, doc: "Digest of the sender's member table, if the request had one." }
      - { name: level, type: u8, doc: "Feature level of the grid, as some member has stored it; absent: the sender does not know it yet." }
  - name: ring-join
    doc: Ask the owner of an arc for a part of it.
    attributes:
      - name: query-id
        type: u64
        required: true
        doc: Chosen by who asks, returned in the answer.
      - name: grid-name
        type: string
        max-len: 63
        required: true
        doc: Name of the grid that the joiner is configured for.
      - name: class
        type: u8
        checks: {max: 6}
        required: true
        doc: Replica class that the joiner wants to join.
      - { name: basis, type: nest, nested-attributes: ring-arc, doc: "The sender has outdated items of this range, and would like to get it." }
      - { name: level, type: u8, doc: "Feature level of the sender's release." }
      - { name: capacity, type: u64, doc: "Bytes that its store may use; absent: unknown." }
  - name: ring-join-answer
    doc: Answer to ring-join.
    attributes:
      - name: grid
        type: u64
        required: true
        doc: Identity of the grid, drawn by its founder; 0 when the sender does not know it yet.
      - name: query-id
        type: u64
        required: true
        doc: Chosen by who asks, returned in the answer.
      - name: status
        type: u8
        enum: ring-status
        required: true
        doc: How it was decided.
      - name: transfer
        type: u64
        doc: Number of the transfer, drawn by the giver.
      - name: replicas
        type: u8
        checks: {max: 7}
        doc: Replica classes of the grid.
      - name: arc
        type: nest
        nested-attributes: ring-arc
        doc: What the joiner will own when the transfer is through.
  - name: ring-pull
    doc: Ask for the next items of an arc that is being transferred.
    attributes:
      - name: query-id
        type: u64
        required: true
        doc: Chosen by who asks, returned in the answer.
      - name: transfer
        type: u64
        required: true
        doc: Number of the transfer, drawn by the giver.
      - name: from
        type: binary
        max-len: key-len
        required: true
        doc: First key wanted.
      - { name: changes, type: u64, doc: "The sender can apply changes, so the range need not be frozen yet. The value is that of the last chunk that it has stored, at first 0." }
      - { name: stream, type: binary, max-len: 16640, doc: "A copy-request." }
  - name: ring-chunk
    doc: Items of an arc that is being transferred.
    attributes:
      - name: query-id
        type: u64
        required: true
        doc: Chosen by who asks, returned in the answer.
      - name: transfer
        type: u64
        required: true
        doc: Number of the transfer, drawn by the giver.
      - name: status
        type: u8
        enum: ring-status
        required: true
        doc: Whether the transfer goes on.
      - name: items
        type: nest
        multi-attr: true
        max-count: 1024
        nested-attributes: ring-item
        doc: Items in the order of their keys.
      - name: next
        type: binary
        max-len: key-len
        doc: First key that is not here; absent when all are.
      - { name: horizon, type: binary, max-len: 256, doc: "The sender's collection horizon." }
      - { name: changes, type: u64, doc: "Position in the sender's log of changed keys after this chunk. If it has advanced, the items are changes, in any order, and an empty record removes its key." }
      - { name: busy, type: flag, doc: "Clients are using the sender; pause before the next request." }
      - { name: stream, type: binary, max-len: 207104, doc: "A copy-page, in place of the items, if the request had a copy-request." }
  - name: ring-commit
    doc: The joiner has all items durable and asks for the arc.
    attributes:
      - name: query-id
        type: u64
        required: true
        doc: Chosen by who asks, returned in the answer.
      - name: transfer
        type: u64
        required: true
        doc: Number of the transfer, drawn by the giver.
  - name: ring-grant
    doc: >-
      The source's reply to a commit. A source whose grant is not acknowledged also sends it
      unrequested, with query-id 0; the target then replies with ring-settle.
    attributes:
      - name: query-id
        type: u64
        required: true
        doc: Chosen by who asks, returned in the answer.
      - name: transfer
        type: u64
        required: true
        doc: Number of the transfer, drawn by the giver.
      - name: status
        type: u8
        enum: ring-status
        required: true
        doc: ok - the arc belongs to the joiner; unknown - it does not, and will not.
      - name: complete
        type: flag
        doc: All replica classes have been given out.
      - name: self
        type: nest
        nested-attributes: ring-peer
        doc: The giver.
      - name: succ
        type: nest
        multi-attr: true
        max-count: 8
        nested-attributes: ring-peer
        doc: Successors of the sender, nearest first.
      - name: map
        type: nest
        multi-attr: true
        max-count: 256
        nested-attributes: ring-epoch
        doc: Epochs of the other classes, as the giver knew them when it gave.
      - { name: progress, type: binary, max-len: 8192, doc: "What the sender knows of other nodes' stores, as peers in ring-progress-record." }
      - { name: confirmed, type: nest, multi-attr: true, max-count: 256, nested-attributes: ring-epoch, doc: "Highest epochs of takeovers that may have completed; absent: those of map." }
      - { name: sealed, type: nest, multi-attr: true, max-count: 256, nested-attributes: ring-epoch, doc: "Highest fences up to which this replica has all that a quorum has stored." }
  - name: ring-settle
    doc: The joiner owns the arc durably; the giver may forget the transfer.
    attributes:
      - name: query-id
        type: u64
        required: true
        doc: Chosen by who asks, returned in the answer.
      - name: transfer
        type: u64
        required: true
        doc: Number of the transfer, drawn by the giver.
  - name: ring-settle-answer
    doc: The giver has forgotten the transfer.
    attributes:
      - name: query-id
        type: u64
        required: true
        doc: Chosen by who asks, returned in the answer.
      - name: transfer
        type: u64
        required: true
        doc: Number of the transfer, drawn by the giver.
  - name: ring-renew
    doc: >-
      Ask the owner of the same keys in another class for a lease of an arc; or,
      with claim, for a new epoch of keys whose owner has failed.
    attributes:
      - name: grid
        type: u64
        required: true
        doc: Identity of the grid, drawn by its founder; 0 when the sender does not know it yet.
      - name: query-id
        type: u64
        required: true
        doc: Chosen by who asks, returned in the answer.
      - name: arc
        type: nest
        nested-attributes: ring-arc
        required: true
        doc: Keys and epoch.
      - name: at
        type: binary
        max-len: key-len
        required: true
        doc: Key inside of the arc that the answer should begin with.
      - name: claim
        type: flag
        doc: The sender takes over the arc, and is no full replica of it yet.
      - name: probe
        type: flag
        doc: Only say what the answer would be, and keep to it for a moment.
      - name: was
        type: nest
        nested-attributes: ring-arc
        doc: >-
          A part of the arc that had this lower epoch until its owner got the rest from a neighbour; where
          another one is known, somebody has taken that part over.
      - { name: level, type: u8, doc: "Feature level of the sender's release." }
      - { name: step, type: u8, enum: ring-step, doc: "With claim - the step of the takeover; absent: final." }
      - { name: base, type: u64, doc: "With resume, the present epoch of the sender; with withdraw, the epoch that stays confirmed." }
      - { name: stalled, type: flag, doc: "The disk of the sender hangs, so its lease yields to a prepared successor." }
  - name: ring-renew-answer
    doc: Answer to ring-renew.
    attributes:
      - name: grid
        type: u64
        required: true
        doc: Identity of the grid, drawn by its founder; 0 when the sender does not know it yet.
      - name: query-id
        type: u64
        required: true
        doc: Chosen by who asks, returned in the answer.
      - name: status
        type: u8
        enum: ring-status
        required: true
        doc: ok - granted, for the keys that are also in the arc of the sender.
      - name: owned
        type: flag
        doc: >-
          With passed - a full replica holds a lease with the greater epoch; what
          was asked for is lost.
      - name: left
        type: u32
        doc: With leased - milliseconds until it is not, when nobody renews it.
      - name: arc
        type: nest
        nested-attributes: ring-arc
        doc: The arc of the sender.
      - name: map
        type: nest
        multi-attr: true
        max-count: 256
        nested-attributes: ring-epoch
        doc: Epochs of all classes in the keys that both arcs have.
      - name: clock
        type: u64
        doc: What the clock shows that the sender's promises go by, in nanoseconds.
      - name: life
        type: u64
        doc: With clock - not 0, and another number after each start of the sender.
      - name: granted
        type: nest
        nested-attributes: ring-arc
        doc: With passed - the lease is granted for these keys, which no takeover concerns.
      - name: was
        type: nest
        nested-attributes: ring-arc
        doc: As in ring-renew, for the arc of the sender.
      - { name: confirmed, type: u64, doc: "With a step - the highest confirmed epoch of the class in these keys." }
      - { name: sealed, type: nest, multi-attr: true, max-count: 256, nested-attributes: ring-epoch, doc: "With resume - as in ring-record." }
      - { name: successors, type: nest, multi-attr: true, max-count: 256, nested-attributes: ring-epoch, doc: "With resume - confirmed, as in ring-record." }
  - name: ring-fetch
    doc: Ask for items, to copy them into an arc that is taken over.
    attributes:
      - name: grid
        type: u64
        required: true
        doc: Identity of the grid, drawn by its founder; 0 when the sender does not know it yet.
      - name: query-id
        type: u64
        required: true
        doc: Chosen by who asks, returned in the answer.
      - name: arc
        type: nest
        nested-attributes: ring-arc
        required: true
        doc: What is taken over, with its new epoch.
      - name: from
        type: binary
        max-len: key-len
        required: true
        doc: First key wanted.
      - { name: takes-horizon, type: flag, doc: "The sender understands the collection horizon." }
      - { name: repair, type: flag, doc: "The sender owns these keys and has lost their records." }
      - { name: survey, type: flag, doc: "With repair - send no items, only the status and how far it holds." }
      - { name: stream, type: binary, max-len: 16640, doc: "A copy-request." }
      - { name: basis, type: flag, doc: "The sender prepares a takeover, and has no epoch yet." }
      - { name: lost-epoch, type: u64, doc: "With repair - as in ring-record." }
      - { name: bytes, type: u64, doc: "With basis and survey - cover only keys that take this much disk space." }
  - name: ring-fetch-answer
    doc: Answer to ring-fetch.
    attributes:
      - name: grid
        type: u64
        required: true
        doc: Identity of the grid, drawn by its founder; 0 when the sender does not know it yet.
      - name: query-id
        type: u64
        required: true
        doc: Chosen by who asks, returned in the answer.
      - name: status
        type: u8
        enum: ring-status
        required: true
        doc: ok - the items are complete as far as next.
      - name: epochs
        type: binary
        max-len: 56
        doc: Epochs of all classes, 8 bytes each, as the sender knows them for these keys.
      - name: items
        type: nest
        multi-attr: true
        max-count: 1024
        nested-attributes: ring-item
        doc: Items in the order of their keys.
      - name: next
        type: binary
        max-len: key-len
        doc: First key that is not covered; absent when all are, to the end of the class.
      - { name: horizon, type: binary, max-len: 256, doc: "The sender's collection horizon." }
      - { name: busy, type: flag, doc: "Clients are using the sender; pause before the next request." }
      - { name: progress, type: binary, max-len: 8192, doc: "What the sender knows of other nodes' stores, as peers in ring-progress-record." }
      - { name: stream, type: binary, max-len: 207104, doc: "A copy-page, in place of the items, if the request had a copy-request." }
      - { name: sealed, type: flag, doc: "The sender has sealed these keys with a fence above lost-epoch." }
      - { name: bytes, type: u64, doc: "For such a survey - the disk space of the keys up to next." }
  - name: ring-offer
    doc: >-
      To a neighbour in the same class - take this part of the sender's arc. It is
      then pulled and committed like that of a joiner.
    attributes:
      - name: grid
        type: u64
        required: true
        doc: Identity of the grid.
      - name: query-id
        type: u64
        required: true
        doc: Chosen by who asks, returned in the answer.
      - name: transfer
        type: u64
        required: true
        doc: Number of the transfer.
      - name: arc
        type: nest
        nested-attributes: ring-arc
        required: true
        doc: What is offered.
      - { name: bytes, type: u64, doc: "Disk space that the offered keys take." }
  - name: ring-offer-answer
    doc: Answer to ring-offer.
    attributes:
      - name: grid
        type: u64
        required: true
        doc: Identity of the grid.
      - name: query-id
        type: u64
        required: true
        doc: Chosen by who asks, returned in the answer.
      - name: status
        type: u8
        enum: ring-status
        required: true
        doc: ok - the sender pulls it.
  - name: ring-batch
    doc: >-
      Several stream messages to one node, which handles them in order. It is sent only to a node
      whose messages of the last second had the header flag 1.
    attributes:
      - { name: messages, type: binary, max-len: 32768, required: true, doc: "For each message an attribute whose number is its type and whose value is its attributes." }
  - name: ring-adopt
    doc: >-
      An administrator has accepted the loss of the majority of these keys. The receiver, whose arc adjoins
      them, becomes their owner and copies what is left. There is no response.
    attributes:
      - { name: grid, type: u64, required: true, doc: "Identity of the grid." }
      - { name: arc, type: nest, nested-attributes: ring-arc, required: true, doc: "The keys; the epoch is unused." }
