# SPDX-License-Identifier: GPL-2.0-or-later
name: gc
protocol: xos-wire
type-base: 0x1d00
imports: [overlay, dht]
doc: >-
  Between the owners of keys, to remove deleted records; and from any node to
  the owners of a range, to count its keys.

definitions:
  - { name: gc-batch, type: const, value: 512, doc: Greatest number of records in one round. }
  - name: gc-phase
    type: enum
    doc: The phases of a round, in order. Probe and exclude come first if a class must be fenced.
    entries:
      - { name: fence, doc: Raise the horizon durably. }
      - { name: check, doc: "Confirm the records that are durable in this version and have no votes." }
      - { name: remove, doc: "All owners have confirmed these records; remove them." }
      - { name: probe, doc: "Would the receiver fence the absent classes in the range?" }
      - { name: exclude, doc: "All other classes would; record the fence." }
      - { name: inspect, doc: "For a seal: report the highest counter of a transaction in the records of the range." }
      - { name: drain, doc: "For a seal: refuse while the range has a vote with a counter up to the horizon." }

messages:
  - name: gc-collect
    doc: One phase of a round.
    attributes:
      - { name: grid, type: u64, required: true, doc: Identity of the grid. }
      - { name: op, type: u64, required: true, doc: "Chosen by the collector, returned in the answer." }
      - { name: class, type: u8, checks: {max: 6}, required: true, doc: Replica class of the receiver. }
      - { name: phase, type: u8, enum: gc-phase, required: true, doc: What to do. }
      - { name: horizon, type: u64, required: true, doc: Highest counter in the records of the round. }
      - { name: from, type: binary, max-len: key-len, required: true, doc: First key of the round. }
      - name: records
        type: nest
        multi-attr: true
        max-count: gc-batch
        nested-attributes: dht-seen
        doc: Keys and tombstone versions, in key order. Version 0 is a record without an item.
      - { name: progress, type: binary, max-len: 8192, doc: "What the sender knows of other nodes' stores, as peers in ring-progress-record." }
      - { name: absent, type: u8, doc: "A bit for each class that takes no part in the round." }
      - { name: range, type: nest, nested-attributes: ring-arc, doc: "From probe on, the keys to fence or to seal; class and epoch are ignored." }
  - name: gc-collected
    doc: Answer to gc-collect, sent when its effects are durable.
    attributes:
      - { name: op, type: u64, required: true, doc: From the request. }
      - { name: status, type: u8, enum: dht-status, required: true, doc: Result. }
      - { name: epochs, type: binary, max-len: 56, doc: "Epochs of the first key in all classes, 8 bytes each." }
      - { name: end, type: binary, max-len: key-len, doc: "Where the arc or these epochs end; absent at the end of the class." }
      - { name: confirmed, type: binary, max-len: 64, doc: "A bit for each record, starting with the low bit of the first byte." }
      - { name: absent, type: u8, doc: "From the request. Releases before 0.3.0 check no fences, and omit it." }
      - { name: highest, type: u64, doc: "The result of inspect, for the keys up to end." }
  - name: gc-count
    doc: Count the keys with a value in a range, as far as the arc of the receiver reaches.
    attributes:
      - { name: grid, type: u64, required: true, doc: Identity of the grid. }
      - { name: op, type: u64, required: true, doc: "Chosen by the sender, returned in the answer." }
      - { name: class, type: u8, checks: {max: 6}, required: true, doc: Replica class of the receiver. }
      - { name: from, type: binary, max-len: key-len, required: true, doc: First key. }
      - { name: to, type: binary, max-len: key-len, required: true, doc: First key after the range. }
  - name: gc-counted
    doc: Answer to gc-count.
    attributes:
      - { name: op, type: u64, required: true, doc: From the request. }
      - { name: status, type: u8, enum: dht-status, required: true, doc: Result. }
      - { name: keys, type: u64, required: true, doc: "Keys with a value, without the internal keys of the grid." }
      - { name: doubts, type: u64, required: true, doc: Keys that an undecided transaction creates or deletes. }
      - { name: next, type: binary, max-len: key-len, doc: "First key that was not counted; absent at the end of the range." }
      - { name: expiring, type: u64, doc: "Those of the keys that have an expiry time and no votes." }
