# SPDX-License-Identifier: GPL-2.0-or-later
name: changes
protocol: xos-wire
type-base: 0x2d00
imports: [overlay]
doc: Reports of changed keys, from their owners to a node, and from there to the node of a Redis client that caches them.

definitions:
  - { name: changes-bound-len, type: const, value: 32, doc: "Bytes of a bound of the range." }
  - { name: changes-keys-len, type: const, value: 8192, doc: "Bytes of the keys in one report." }
  - { name: changes-names-len, type: const, value: 131072, doc: "Bytes of the names in one invalidation." }

messages:
  - name: changes-request
    doc: Start or renew a stream of reports. The owner responds with a report.
    attributes:
      - { name: grid, type: u64, required: true, doc: Identity of the grid. }
      - { name: stream, type: u64, required: true, doc: Random number of the sender. }
      - { name: from, type: binary, max-len: changes-bound-len, required: true, doc: First key of the range. }
      - { name: to, type: binary, max-len: changes-bound-len, required: true, doc: First key after it. }

  - name: changes-report
    doc: Versions that were committed at an owner since its previous report.
    attributes:
      - { name: stream, type: u64, required: true, doc: From the request. }
      - { name: sequence, type: u64, required: true, doc: "Starts at random, and rises by one." }
      - { name: keys, type: binary, max-len: changes-keys-len, required: true, doc: "For each: counter and writer (8 bytes each), length (2 bytes), key." }
      - { name: response, type: flag, doc: It responds to a request. }
      - { name: arc, type: nest, nested-attributes: ring-arc, doc: "In a response: the sender's arc, if it holds the lease." }

  - name: changes-invalidate
    doc: For CLIENT TRACKING with REDIRECT to a client of another node.
    attributes:
      - { name: source, type: u64, required: true, doc: Random number of the redirection. }
      - { name: target, type: u64, required: true, doc: ID of the client that receives the invalidations. }
      - { name: caller, type: binary, max-len: 64, required: true, doc: User of the tracked client. }
      - { name: admin, type: flag, doc: That user may redirect to any client. }
      - { name: sequence, type: u64, required: true, doc: "Starts at 0, and rises by one." }
      - { name: names, type: binary, max-len: changes-names-len, required: true, doc: "For each: 1 if it continues a push message, length (4 bytes), name." }
      - { name: all, type: flag, doc: All keys are invalid. }
      - { name: heartbeat, type: flag, doc: The receiver responds with changes-target. }
      - { name: last, type: flag, doc: The redirection ends. }

  - name: changes-target
    doc: The response to a heartbeat.
    attributes:
      - { name: source, type: u64, required: true, doc: From the heartbeat. }
      - { name: found, type: flag, doc: The sender has that client. }

  - name: changes-flush
    doc: FLUSHDB or FLUSHALL invalidates the caches of all clients.
    attributes:
      - { name: ended, type: flag, doc: "The command has ended. Otherwise it is starting." }
