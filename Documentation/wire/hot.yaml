# SPDX-License-Identifier: GPL-2.0-or-later
name: hot
protocol: xos-wire
type-base: 0x1b00
imports: [overlay]
doc: >-
  From the coordinator of a read to a replica, on the stream: they prepare the
  reads that the replica's kernel answers.

definitions:
  - { name: hot-secret-len, type: const, value: 48, doc: "Longest secret of a session." }
  - { name: hot-id-key-len, type: const, value: 32, doc: Bytes of the two SipHash keys that make item ids. }

attribute-sets:
  - name: hot-session
    doc: A session with the kernel of a replica.
    attributes:
      - { name: number, type: u16, required: true, doc: Number that requests carry. }
      - { name: secret, type: binary, max-len: hot-secret-len, required: true, doc: Key material of the session's cipher. }
      - { name: id-key, type: binary, max-len: hot-id-key-len, required: true, doc: The id of an item is the SipHash of its key under each of these keys. }
      - { name: lifetime-ms, type: u32, required: true, doc: How long the session lasts. }

messages:
  - name: hot-open
    doc: Request a session.
    attributes:
      - { name: grid, type: u64, required: true, doc: Identity of the grid. }
      - { name: op, type: u64, required: true, doc: "Chosen by the coordinator, returned in the answer." }
      - { name: aead, type: flag, doc: The coordinator uses ChaCha20-Poly1305. }
  - name: hot-open-answer
    doc: Answer to hot-open.
    attributes:
      - { name: op, type: u64, required: true, doc: From the request. }
      - { name: session, type: nest, nested-attributes: hot-session, doc: "Sent only by release 0.2.0, for its own cipher. Ignored." }
      - { name: aead-session, type: nest, nested-attributes: hot-session, doc: Its secret is a ChaCha20-Poly1305 key. Absent if the kernel answers no reads or has no free session. }
  - name: hot-admit
    doc: The sender reads a key often and has missed it in the kernel's table. There is no answer.
    attributes:
      - { name: key, type: binary, max-len: key-len, required: true, doc: The key. }
