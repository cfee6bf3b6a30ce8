# SPDX-License-Identifier: GPL-2.0-or-later
name: redis
protocol: xos-wire
type-base: 0x1f00
doc: Between nodes, so that the Redis command CLIENT covers the whole grid, and expiry keeps up with the writers of all nodes.

definitions:
  - { name: redis-ids-len, type: const, value: 65536, doc: "Bytes of the client IDs in one request." }
  - { name: redis-text-len, type: const, value: 65536, doc: "Bytes of the lines in one response." }
  - name: redis-action
    type: enum
    doc: What is done with the selected clients.
    entries:
      - { name: list, doc: Describe them. }
      - { name: kill, doc: Close their connections. }
      - { name: unblock, doc: End their blocking command as by a timeout. }
      - { name: unblock-error, doc: End their blocking command with an error. }

messages:
  - name: redis-clients
    doc: Select the clients that match all filters that are present, and apply an action.
    attributes:
      - { name: op, type: u64, required: true, doc: "Chosen by the sender, returned in the response." }
      - { name: action, type: u8, enum: redis-action, required: true, doc: What to do. }
      - { name: caller, type: binary, max-len: 64, required: true, doc: "The user who sent the command. It may select only its own clients." }
      - { name: admin, type: flag, doc: That user may select all clients. }
      - { name: after, type: u64, required: true, doc: "Filter: the ID is above this." }
      - { name: ids, type: binary, max-len: redis-ids-len, doc: "Filter: one of these IDs, 8 bytes each." }
      - { name: addr, type: binary, max-len: 64, doc: "Filter: the client's address." }
      - { name: local, type: binary, max-len: 64, doc: "Filter: the address that it connected to." }
      - { name: user, type: binary, max-len: 64, doc: "Filter: its user." }
      - { name: kind, type: binary, max-len: 16, doc: "Filter: its type, such as normal or pubsub." }

  - name: redis-clients-answer
    doc: The result. A node without a Redis listener responds too.
    attributes:
      - { name: op, type: u64, required: true, doc: From the request. }
      - { name: count, type: u32, required: true, doc: Clients that the action was applied to. }
      - { name: text, type: binary, max-len: redis-text-len, required: true, doc: Lines of CLIENT LIST. }
      - { name: after, type: u64, required: true, doc: "If not 0, there are more lines: repeat the request with this value." }

  - name: redis-load
    doc: >-
      A node with a Redis listener sends it to the members in turn. From the first one on, a member without a
      listener deletes expired keys too.
    attributes:
      - { name: writing, type: flag, doc: "The sender's clients add data. The receiver responds if it is lagging." }
      - { name: lagging, type: flag, doc: "The response: data is added faster than the sender deletes it." }
