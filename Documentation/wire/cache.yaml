# SPDX-License-Identifier: GPL-2.0-or-later
name: cache
protocol: xos-wire
type-base: 0x2c00
doc: Between nodes, to measure the data of the grid and to keep it within the Redis setting maxmemory.

definitions:
  - { name: cache-uses-len, type: const, value: 16384, doc: Bytes of the keys in one report. }

messages:
  - name: cache-poll
    doc: Request a cache-usage.
    attributes:
      - { name: op, type: u64, required: true, doc: "Chosen by the sender, returned in the response." }
      - { name: seniority, type: u64, required: true, doc: "The node with the lowest value evicts; 0 if the sender cannot." }
      - { name: exhausted, type: flag, doc: The sender has found no key that the policy may evict. }

  - name: cache-usage
    doc: The data in the sender's arc.
    attributes:
      - { name: op, type: u64, required: true, doc: From the request. }
      - { name: seniority, type: u64, required: true, doc: As in cache-poll. }
      - { name: exhausted, type: flag, doc: As in cache-poll. }
      - { name: class, type: u8, checks: {max: 6}, required: true, doc: Replica class of the arc. }
      - { name: extent, type: u64, required: true, doc: "Hash of the arc's end minus that of its start; 0 without an arc. The sum over a whole class is 1." }
      - { name: bytes, type: u64, required: true, doc: Keys and values of clients. }

  - name: cache-uses
    doc: The keys that the sender's clients have used since its last report.
    attributes:
      - { name: keys, type: binary, max-len: cache-uses-len, required: true, doc: "For each key, 7 bytes of its hash and 1 byte that counts the uses." }
      - { name: wrote, type: flag, doc: The clients have also written. }
      - { name: copy, type: flag, doc: From the evictor to its successor; it is not passed on. }

  - name: cache-changed
    doc: CONFIG SET has changed the grid's settings. The receiver reads them without waiting for its next poll.
    attributes:
      - { name: version, type: u64, required: true, doc: Version of the desired state. }
