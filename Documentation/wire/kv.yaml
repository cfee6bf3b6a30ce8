# SPDX-License-Identifier: GPL-2.0-or-later
name: kv
protocol: xos-wire
type-base: 0x2900
unrolled: [kv-requests, kv-results]
doc: >-
  Batches between a coordinator and a replica of the key store. An entry has the
  meaning of one txn-ask, txn-answer, dht-read, dht-read-answer, kv-check or kv-check-answer;
  agents/kv/rpc/entry.c defines its layout. Requests are sent only to a node
  whose messages have header flag 4.

definitions:
  - name: kv-entries-len
    type: const
    value: 98304
    doc: Greatest length of the entries of one message. Any single entry fits.
  - name: kv-check-len
    type: const
    value: 8192
    doc: Greatest length of the keys and versions of a kv-check.

messages:
  - name: kv-requests
    doc: Requests for any keys, of any reads and transactions. They are served in order.
    attributes:
      - { name: grid, type: u64, required: true, doc: Identity of the grid. }
      - { name: sent, type: u64, required: true, doc: "Time by the sender's monotonic clock, in nanoseconds." }
      - { name: entries, type: binary, max-len: kv-entries-len, required: true, doc: The requests. }
  - name: kv-results
    doc: Results of entries of one or several kv-requests, in any order.
    attributes:
      - { name: served, type: u64, required: true, doc: "The time in a request that was answered without waiting, or 0." }
      - { name: synced, type: u64, required: true, doc: "The time in a request that was answered after a sync that was not deferred, or 0." }
      - { name: entries, type: binary, max-len: kv-entries-len, required: true, doc: The results. }
  - name: kv-check
    doc: Asks which of up to 64 keys have the given versions. It is sent only as an entry, from feature level 4 on.
    attributes:
      - { name: op, type: u64, required: true, doc: Number of the check. }
      - { name: class, type: u8, required: true, doc: Replica class. }
      - { name: keys, type: binary, max-len: kv-check-len, required: true, doc: "For each key: its length (u16), the key, and the counter and writer of its version (u64)." }
  - name: kv-check-answer
    doc: Result of a kv-check. It is sent only as an entry.
    attributes:
      - { name: op, type: u64, required: true, doc: Number of the check. }
      - { name: class, type: u8, required: true, doc: Replica class. }
      - { name: holds, type: u64, required: true, doc: "Bit i is set if key i has that version durably, without doubt, and the node may serve all of the keys." }
      - { name: epochs, type: binary, max-len: 56, required: true, doc: "As in dht-read-answer, and the same for all of the keys." }
