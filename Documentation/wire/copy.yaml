# SPDX-License-Identifier: GPL-2.0-or-later
name: copy
protocol: xos-wire
type-base: 0x3300
doc: >-
  Streamed copies. These sets travel in the attribute "stream" of ring-pull, ring-fetch,
  reconfigure-fetch and their responses, whose query-id identifies the stream.

definitions:
  - { name: copy-items-len, type: const, value: 204800, doc: "Bytes of the packed items of a page." }
  - { name: copy-ranges-len, type: const, value: 16384, doc: "Bytes of the packed ranges of a request." }
  - name: copy-kind
    type: enum
    doc: What is requested, or what a page contains. Requests use the first four.
    entries:
      - { name: records, doc: The next records. }
      - { name: digests, doc: "The next runs of records, each as its first key, digest (8 bytes), size (4) and count (2)." }
      - { name: ranges, doc: The records of ranges whose digests differed. }
      - { name: probe, doc: "Nothing; all responses with a lower sequence number were sent before." }
      - { name: changes, doc: "Records that have changed since they were sent, in any order. An empty one removes its key." }
      - { name: empty, doc: The source has nothing to send now. }
      - { name: held, doc: "Only the last page is left, and the request had the flag hold." }
      - { name: broken, doc: "The source does not know the stream, or has missed a request." }

attribute-sets:
  - name: copy-request
    doc: Requests one page.
    attributes:
      - { name: sequence, type: u32, required: true, doc: "0 starts at the position in the enclosing message; others continue." }
      - { name: kind, type: u8, enum: copy-kind, required: true, doc: What is requested. }
      - { name: size, type: u32, required: true, doc: Bytes that the page should have. }
      - { name: credit, type: u64, required: true, doc: Send an empty page if the stream has already had this many bytes. }
      - { name: patience, type: u32, required: true, doc: Milliseconds that the source should add to its timeout. }
      - { name: run, type: u32, doc: With digests - bytes of records for each digest. }
      - { name: salt, type: u64, doc: With digests - their key. }
      - { name: ranges, type: binary, max-len: copy-ranges-len, doc: "With ranges - packed pairs of start and end; an empty end is no bound." }
      - { name: hold, type: flag, doc: Do not freeze the range yet. }
  - name: copy-page
    doc: The response to one copy-request.
    attributes:
      - { name: sequence, type: u32, required: true, doc: From the request. }
      - { name: kind, type: u8, enum: copy-kind, required: true, doc: What it contains. }
      - { name: from, type: binary, max-len: key-len, required: true, doc: First key covered. }
      - { name: next, type: binary, max-len: key-len, required: true, doc: "First key not covered; empty at the end of the range." }
      - { name: changes-from, type: u64, required: true, doc: "Position in the source's log of changed keys before this page." }
      - { name: changes, type: u64, required: true, doc: The position after it. }
      - { name: service, type: u32, required: true, doc: Microseconds that the source has spent on it. }
      - { name: items, type: binary, max-len: copy-items-len, required: true, doc: "Packed items; see agents/overlay/ring/stream/pack.h." }
      - { name: last, type: flag, doc: "The source has no later keys. With ranges - it has sent all of them. With changes - no more will follow." }
      - { name: busy, type: flag, doc: Clients are using the source. }
      - { name: full, type: flag, doc: "The size of the page has ended it, not the range." }

messages: []
