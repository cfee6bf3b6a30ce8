# SPDX-License-Identifier: GPL-2.0-or-later
name: placement
protocol: xos-wire
type-base: 0x3100
doc: Changes of replica class. Each request is repeated while it applies, and expires otherwise.

messages:
  - name: placement-move
    doc: The coordinator requests that a node hand over its arc and join another class.
    attributes:
      - { name: grid, type: u64, required: true, doc: Identity of the grid. }
      - { name: class, type: u8, checks: {max: 6}, required: true, doc: The new class. }

  - name: placement-move-response
    doc: The response to placement-move.
    attributes:
      - { name: grid, type: u64, required: true, doc: Identity of the grid. }
      - { name: class, type: u8, checks: {max: 6}, required: true, doc: From the request. }
      - { name: accepted, type: flag, doc: The node is moving. }

  - name: placement-leaving
    doc: A leaving node requests that the coordinator plan without it.
    attributes:
      - { name: grid, type: u64, required: true, doc: Identity of the grid. }
