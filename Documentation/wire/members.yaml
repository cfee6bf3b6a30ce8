# SPDX-License-Identifier: GPL-2.0-or-later
name: members
protocol: xos-wire
type-base: 0x3000
imports: [overlay]
doc: Anti-entropy of the member table. Its digest travels in ring-describe and ring-describe-answer.

definitions:
  - { name: members-summary-len, type: const, value: 4096, doc: "Bytes of a member's summary." }

attribute-sets:
  - name: members-entry
    doc: One member.
    attributes:
      - { name: member, type: nest, nested-attributes: ring-member, required: true, doc: Its last description as an owner. }
      - { name: version, type: u64, required: true, doc: The higher one replaces the lower. }
      - { name: state, type: u8, checks: {max: 3}, required: true, doc: "0: owner; 1: without an arc; 2: down; 3: retired." }
      - { name: expires, type: u64, required: true, doc: "When the entry is deleted, in seconds since 1970; 0: never." }
      - { name: summary, type: binary, max-len: members-summary-len, required: true, doc: "A short roster-detail, or empty." }

messages:
  - name: members-pull
    doc: Request the entries of the buckets that differ.
    attributes:
      - { name: grid, type: u64, required: true, doc: Identity of the grid. }
      - { name: query-id, type: u64, required: true, doc: Returned in the response. }
      - { name: buckets, type: binary, max-len: 4096, required: true, doc: "A hash of 4 bytes for each; their number is a power of two." }
      - { name: from, type: u64, required: true, doc: Lowest rank to send. }
      - { name: recent, type: flag, doc: Send only entries that changed in the last 16 rounds. }

  - name: members-entries
    doc: The response to members-pull, or a change that the sender has made.
    attributes:
      - { name: grid, type: u64, required: true, doc: Identity of the grid. }
      - { name: query-id, type: u64, doc: From the request. }
      - { name: entries, type: nest, nested-attributes: members-entry, multi-attr: true, max-count: 256, doc: In the order of their ranks. }
      - { name: next, type: u64, doc: Rank of the first entry that did not fit. }
      - { name: ready, type: flag, doc: "The sender's table has been filled since its start." }
