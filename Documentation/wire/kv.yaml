# SPDX-License-Identifier: GPL-2.0-or-later
name: kv
protocol: xos-wire
type-base: 0x2900
unrolled: [kv-requests, kv-results]
doc: >-
  Batches between a coordinator and a replica of the key store. An entry has the
  meaning of one txn-ask, txn-answer, dht-read or dht-read-answer;
  agents/kv/rpc/entry.c defines its layout. Requests are sent only to a node
  whose messages have header flag 4.

definitions:
  - name: kv-entries-len
    type: const
    value: 98304
    doc: Greatest length of the entries of one message. Any single entry fits.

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
