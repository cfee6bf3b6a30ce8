# SPDX-License-Identifier: GPL-2.0-or-later
name: forward
protocol: xos-wire
type-base: 0x3700
doc: Forwarding of the writes of a contended key to one coordinator. In a list, each element follows its length of 4 bytes.

definitions:
  - { name: forward-list-len, type: const, value: 16384, doc: Bytes of the operations of a request or of their results. }
  - { name: forward-key-len, type: const, value: 1024, doc: Bytes of a key. }

attribute-sets:
  - name: forward-step
    doc: An operation of kind 0, which is a step of a transaction.
    attributes:
      - { name: kind, type: u8, checks: {min: 1, max: 6}, required: true, doc: "From 1: write, delete, test-and-set, add, append, remove." }
      - { name: value, type: binary, max-len: forward-list-len, required: true, doc: The new value or the element. }
      - { name: expect, type: binary, max-len: forward-list-len, required: true, doc: The value that test-and-set requires. }
      - { name: number, type: u64, required: true, doc: "What to add, in two's complement." }
      - { name: absent, type: flag, doc: Test-and-set requires that the key does not exist. }
      - { name: decode, type: flag, doc: The stored value may have a Redis header. }

  - name: forward-result
    doc: The result of a forward-step.
    attributes:
      - { name: error, type: u8, required: true, doc: A Linux error number or 0. }
      - { name: number, type: u64, required: true, doc: The sum. }
      - { name: counter, type: u64, required: true, doc: The version that the step has read. }
      - { name: writer, type: u64, required: true, doc: The rest of that version. }
      - { name: superseded, type: u32, required: true, doc: "Its position in the transaction, or 0 if its write is the stored one." }
      - { name: value, type: binary, max-len: forward-list-len, doc: The value found or the new list. }

  - name: forward-command
    doc: An operation of kind 1, which is a Redis command. Its result is the reply.
    attributes:
      - { name: db, type: u8, required: true, doc: The selected database. }
      - { name: proto, type: u8, checks: {min: 2, max: 3}, required: true, doc: RESP version of the reply. }
      - { name: argc, type: u32, required: true, doc: Number of arguments. They are the next elements of the list. }
      - { name: queued, type: flag, doc: It belongs to the preceding EXEC. }

messages:
  - name: forward-probe
    doc: Ask an owner of a key whether it would coordinate the writes. If not, it sends no response.
    attributes:
      - { name: grid, type: u64, required: true, doc: Identity of the grid. }
      - { name: kind, type: u8, checks: {max: 1}, required: true, doc: Kind of the operations. }
      - { name: key, type: binary, max-len: forward-key-len, required: true, doc: The key. }

  - name: forward-offer
    doc: The response to forward-probe.
    attributes:
      - { name: kind, type: u8, checks: {max: 1}, required: true, doc: From the probe. }
      - { name: key, type: binary, max-len: forward-key-len, required: true, doc: From the probe. }
      - { name: class, type: u8, required: true, doc: Replica class of the sender. }
      - { name: distance-us, type: u32, required: true, doc: "Its round-trip time to a majority of the key's owners." }

  - name: forward-request
    doc: Execute operations on one key, and commit their results as a receipt in the same transaction.
    attributes:
      - { name: grid, type: u64, required: true, doc: Identity of the grid. }
      - { name: kind, type: u8, checks: {max: 1}, required: true, doc: Kind of the operations. }
      - { name: key, type: binary, max-len: forward-key-len, required: true, doc: The key. }
      - { name: nonce, type: u64, required: true, doc: "Random. With until, it names the receipt." }
      - { name: until, type: u64, required: true, doc: The counter of the transaction must be below this. }
      - { name: operations, type: binary, max-len: forward-list-len, required: true, doc: A list. }

  - name: forward-response
    doc: The response to forward-request.
    attributes:
      - { name: nonce, type: u64, required: true, doc: From the request. }
      - { name: results, type: binary, max-len: forward-list-len, required: true, doc: "A list. If it is empty, only the receipt shows the outcome." }
      - { name: counter, type: u64, required: true, doc: "For kind 0, the version of the transaction." }
      - { name: writer, type: u64, required: true, doc: The rest of that version. }
      - { name: shared, type: flag, doc: Other nodes still write the key. }
