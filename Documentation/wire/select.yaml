# SPDX-License-Identifier: GPL-2.0-or-later
name: select
protocol: xos-wire
stored: [select-reservations, select-releases, select-claim-file]
doc: >-
  How machines find each other by their attributes: gossip that keeps the tables
  of the overlay, and queries that are handed on from machine to machine, each
  answering for itself from the attributes that it has at that moment.
type-base: 0x0c00

definitions:
  - name: select-text-max
    type: const
    value: 4096
    doc: Longest query, in bytes.
  - name: select-key-len
    type: const
    value: 16
    doc: Bytes of a key.
  - name: select-contacts-max
    type: const
    value: 4096
    doc: Bytes of the nodes in one message of the gossip.
  - name: select-found-max
    type: const
    value: 4096
    doc: Machines in one answer.
  - name: select-order-max
    type: const
    value: 48
    doc: Bytes of a sort key that release 0.4.0 accepts.
  - name: select-show-max
    type: const
    value: 96
    doc: Bytes of values to show that release 0.4.0 accepts.
  - name: select-long-order-max
    type: const
    value: 232
    doc: Bytes of a sort key.
  - name: select-long-show-max
    type: const
    value: 4096
    doc: Bytes of values to show.
  - name: select-tally-max
    type: const
    value: 32
    doc: Conditions whose effect is counted.
  - name: select-reserved-bytes
    type: const
    value: 512000
    doc: Bytes of the claims on one machine.
  - name: select-releases-bytes
    type: const
    value: 16384
    doc: Bytes of one bucket of the release log.
  - name: select-gossip-kind
    type: enum
    doc: What a message of the gossip says.
    entries:
      - name: swap
        doc: Part of the sender's random sample.
      - name: swap-answer
        doc: The same back.
      - name: tell
        doc: Nodes that are useful to the receiver.
      - name: tell-answer
        doc: The same back.
      - name: here
        doc: News of a node; not answered.
      - name: find
        doc: Who is nearest to a key?
      - name: find-answer
        doc: Nodes nearer to it, or its neighbourhood.
  - name: select-status
    type: enum
    doc: What an answer says.
    entries:
      - name: done
        doc: The region was covered, but for what is missing.
      - name: working
        doc: The answer follows.
      - name: elsewhere
        doc: The sender does not lie in the region, or cannot answer for one yet.

attribute-sets:
  - name: select-found
    doc: A machine that matches.
    attributes:
      - { name: id, type: id, required: true, doc: Identity of its node. }
      - { name: addr, type: addr, required: true, doc: Address and port of its peer socket. }
      - { name: machine, type: string, max-len: 63, doc: Its name. }
      - name: key
        type: binary
        max-len: select-order-max
        doc: "Its place in the order of the query, as bytes; the lowest come first."
      - { name: same, type: u64, doc: Hash of what has to be the same for all machines. }
      - { name: spread, type: u64, doc: Hash of what is spread. }
      - name: show
        type: binary
        max-len: select-show-max
        doc: "Values to show, each with a zero behind it."
      - name: long-key
        type: binary
        max-len: select-long-order-max
        doc: Replaces key if that is full. A key of the maximum length counts as truncated.
      - name: long-show
        type: binary
        max-len: select-long-show-max
        doc: Replaces show if that is full. Values of the maximum length count as truncated.
  - name: select-axis
    doc: An axis of the space that keys are of.
    attributes:
      - { name: name, type: string, max-len: 23, required: true, doc: Attribute. }
      - { name: kind, type: u8, required: true, doc: "How its values become codes: 0 by the logarithm, 1 by a hash, 2 as they are." }
      - name: borders
        type: binary
        max-len: 62
        doc: "Codes where its 32 pieces begin, but the first: 16 bits each, none below the one before."
      - { name: mixed, type: flag, doc: "Attributes of another type have the highest code, not 0." }
  - name: select-wanted
    doc: An attribute that queries test.
    attributes:
      - { name: name, type: string, max-len: 23, required: true, doc: Attribute. }
      - { name: kind, type: u8, required: true, doc: "How its values become codes, as of an axis." }
      - { name: code, type: u16, required: true, doc: "Where the sender would lie on such an axis." }
      - name: tests
        type: binary
        min-len: 16
        max-len: 16
        required: true
        doc: "Tests that leave 2 to the minus 1, 2, .. 8 of the machines over: 16 bits each."
      - { name: restless, type: flag, doc: "The sender's value has changed lately." }
  - name: select-condition
    doc: What a condition of the query did.
    attributes:
      - { name: removed, type: u32, required: true, doc: "Machines for which it, and none before it, was not true." }
      - { name: untrue, type: u32, required: true, doc: Machines for which it was not true. }
      - { name: unknown, type: u32, required: true, doc: "Of these, machines for which it was unknown." }
  - name: select-tally
    doc: What removed how many machines.
    attributes:
      - { name: machines, type: u32, required: true, doc: Machines that looked at themselves. }
      - name: conditions
        type: nest
        multi-attr: true
        max-count: select-tally-max
        nested-attributes: select-condition
        doc: "The conditions, in the order of the text; the last one stands for those behind it too."
      - { name: refused, type: u32, doc: "Of those that match, refuse the job." }
  - name: select-part
    doc: A reserved amount of a numeric attribute.
    attributes:
      - { name: name, type: binary, min-len: 1, max-len: 64, required: true, doc: Attribute. }
      - { name: amount, type: u64, required: true, doc: Amount. }
      - { name: unit, type: u8, required: true, doc: "0 count, 1 bytes, 2 ms, 3 Hz, 4 bit/s." }
  - name: select-reservation
    doc: The claim of a job on a machine.
    attributes:
      - { name: job, type: binary, min-len: 1, max-len: 63, required: true, doc: Job. }
      - { name: left-ms, type: u32, required: true, doc: Remaining lifetime. }
      - { name: parts, type: nest, multi-attr: true, max-count: 4, nested-attributes: select-part, doc: None for the whole machine. }
      - { name: owner, type: string, max-len: 63, doc: "The user; absent if a release before 0.3.0 made the claim." }
      - { name: stamp, type: u64, doc: Logged releases up to this number precede the claim. }
  - name: select-reservations
    doc: The claims on a machine.
    attributes:
      - { name: claims, type: nest, multi-attr: true, max-count: 832, nested-attributes: select-reservation, doc: "Claims, oldest first. A stored job has several while it is being resized." }
  - name: select-release
    doc: A release that may not have reached every machine.
    attributes:
      - { name: number, type: u64, required: true, doc: "Hybrid time in microseconds; increases within a bucket." }
      - { name: job, type: binary, min-len: 1, max-len: 63, required: true, doc: Job. }
      - { name: owner, type: string, max-len: 63, required: true, doc: Its user. }
      - { name: text, type: string, max-len: select-text-max, required: true, doc: The query. }
  - name: select-releases
    doc: Stored in the key store - a bucket of the release log.
    attributes:
      - { name: releases, type: nest, multi-attr: true, max-count: 512, nested-attributes: select-release, doc: Oldest first. }

messages:
  - name: select-gossip
    doc: Nodes that the sender knows.
    attributes:
      - { name: kind, type: u8, enum: select-gossip-kind, required: true, doc: What it says. }
      - { name: space, type: u32, required: true, doc: The space that keys are of. }
      - { name: find-id, type: u64, doc: "Of find: chosen by who asks, returned in the answer." }
      - name: target
        type: binary
        min-len: select-key-len
        max-len: select-key-len
        doc: "Of find: the key."
      - name: last
        type: flag
        doc: >-
          Of find-answer: the sender is in the neighbourhood of the key, and knows all of it.
          Of find: the sender has found its place before.
      - name: contacts
        type: binary
        max-len: select-contacts-max
        required: true
        doc: >-
          At most 64 nodes, one behind the other, the sender first. Of each: a byte, whose
          lower 6 bits are the cycles of gossip since the node itself said this (63 for more),
          and whose highest bit says that the address is an IPv4 one; identity (16 bytes);
          address (4 or 16); port (2); the upper 96 bits of its key; and a number that rises
          when the node starts or its key changes (6). The lower bits of the key follow from
          the identity. Of the sender, identity, address and port are left out.
      - name: depth
        type: u8
        checks: {max: 128}
        doc: >-
          Of the last find-answer: everybody is told whose key agrees with the one
          looked for in so many bits.
      - { name: news, type: u32, doc: A newer space that the sender has joined. }
      - name: unsure
        type: binary
        min-len: select-key-len
        max-len: select-key-len
        doc: >-
          Of the last find-answer: in bit b, the highest being 0, whether there may be nodes,
          though none is named, whose key differs from the one looked for in bit b first.
  - name: select-query
    doc: Cover a region.
    attributes:
      - { name: query-id, type: u64, required: true, doc: "The query, the same at all machines." }
      - { name: ask-id, type: u64, required: true, doc: "Chosen by who asks, returned in the answer." }
      - { name: space, type: u32, required: true, doc: The space that keys are of. }
      - name: region
        type: binary
        min-len: select-key-len
        max-len: select-key-len
        required: true
        doc: Key in the region.
      - { name: bits, type: u8, checks: {max: 128}, required: true, doc: Bits of the key that all keys in the region begin with. }
      - { name: hops, type: u8, required: true, doc: Questions since the start. }
      - { name: want, type: u32, required: true, doc: "Machines wanted, 0 for all." }
      - { name: budget-ms, type: u32, required: true, doc: "Milliseconds until the answer is of no use." }
      - { name: text, type: string, max-len: select-text-max, required: true, doc: "The query, with its clauses." }
      - { name: owner, type: string, max-len: 63, doc: The user whose claims the query changes. }
  - name: select-answer
    doc: What the region has.
    attributes:
      - { name: ask-id, type: u64, required: true, doc: From the question. }
      - { name: status, type: u8, enum: select-status, required: true, doc: What it says. }
      - { name: missing, type: u32, doc: Regions that nobody answered for. }
      - { name: visited, type: u32, doc: Machines that looked at themselves. }
      - { name: depth, type: u32, doc: "Longest way, in questions from the start." }
      - name: found
        type: nest
        multi-attr: true
        max-count: select-found-max
        nested-attributes: select-found
        doc: Machines that match.
      - { name: count, type: u32, doc: "Machines that match, when it is not the number of those in the list." }
      - { name: tally, type: nest, nested-attributes: select-tally, doc: "Of explain: what removed the others." }
      - name: notes
        type: binary
        max-len: 64
        doc: Flags for warnings, 16 bits for each test of the query.
  - name: select-claim
    doc: Reserve this machine for a job, or end that. Answered by select-claim-answer, unless it is the end.
    attributes:
      - { name: ask-id, type: u64, required: true, doc: "Chosen by who asks, returned in the answer." }
      - { name: text, type: string, max-len: select-text-max, required: true, doc: "The query, with its claim." }
      - { name: release, type: flag, doc: "The job does not want the machine any more, which it got by the question of this number." }
      - { name: attempt, type: u64, doc: The same in all rounds of one client query. }
      - { name: owner, type: string, max-len: 63, doc: The user of the job. }
      - { name: admin, type: flag, doc: "An administrator's renewal, which leaves a claim without an owner as it is." }
      - { name: token, type: u64, doc: From the machine's last response. }
      - { name: confirm, type: flag, doc: "The query has succeeded: the provisional grant of this number replaces what the job held." }
      - { name: stamp, type: u64, doc: Highest number in the job's bucket of the release log; absent if that was not read. }
      - { name: releases, type: binary, max-len: select-releases-bytes, doc: The job's entries in that bucket; a select-releases. }
  - name: select-claim-answer
    doc: Whether the machine is reserved now.
    attributes:
      - { name: ask-id, type: u64, required: true, doc: From the question. }
      - { name: given, type: flag, doc: "It is; else it does not match, or another job has it." }
      - { name: claims, type: binary, max-len: select-reserved-bytes, doc: "Of a listing: a select-reservations." }
      - { name: token, type: u64, doc: Nothing was done; repeat the request with this token. }
      - { name: provisional, type: flag, doc: The job also keeps what it held until the grant is confirmed. }
      - { name: confirmed, type: flag, doc: The response to a confirmation. }
  - name: select-space-ask
    doc: Which space has the receiver joined? Answered by select-space.
    attributes: []
  - name: select-space
    doc: The space that the sender has joined, and through it others.
    attributes:
      - { name: epoch, type: u16, required: true, doc: Rises when the borders change. }
      - { name: age-ms, type: u64, required: true, doc: Milliseconds since it was begun. }
      - name: axes
        type: nest
        multi-attr: true
        max-count: 16
        nested-attributes: select-axis
        doc: "Its axes."
      - name: turns
        type: binary
        max-len: 96
        doc: >-
          Of each bit of a key that is one of a place, the axis whose next bit it is. Without
          this the axes take turns, in the order of the list.
  - name: select-demand-ask
    doc: What do queries test that came by the receiver? Answered by select-demand.
    attributes: []
  - name: select-demand
    doc: What queries test that came by the sender lately.
    attributes:
      - name: wanted
        type: nest
        multi-attr: true
        max-count: 16
        nested-attributes: select-wanted
        doc: Attributes.
  - name: select-claim-file
    doc: Stored as the file "claims" of the data directory; never sent.
    attributes:
      - { name: boot, type: binary, min-len: 36, max-len: 36, required: true, doc: The kernel's boot id; zeros if unknown. }
      - { name: uptime-ns, type: u64, required: true, doc: CLOCK_BOOTTIME when it was written. }
      - { name: claims, type: binary, max-len: select-reserved-bytes, required: true, doc: A select-reservations. }
      - { name: checksum, type: u32, doc: CRC-32C of the three values above. Release 0.2.0 wrote none. }
