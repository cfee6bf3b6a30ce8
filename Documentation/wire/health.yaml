# SPDX-License-Identifier: GPL-2.0-or-later
name: health
protocol: xos-wire
type-base: 0x2400
doc: Health probes between agents. Releases before 0.3.0 ignore these messages.

definitions:
  - { name: health-padding-max, type: const, value: 9216, doc: "Bytes that fill a jumbo frame." }
  - { name: health-reason-max, type: const, value: 255, doc: "Bytes of the reason for an outage." }

messages:
  - name: health-padding
    doc: >-
      Precedes a probe on the same stream, so that the probe succeeds only if the path carries full-size packets.
    attributes:
      - { name: data, type: binary, max-len: health-padding-max, required: true, doc: Ignored. }
      - { name: echo, type: flag, doc: "Send padding back, before the response to the probe." }

  - name: health-service-down
    doc: A leader repeats it to the other replicas while its virtual node cannot execute calls.
    attributes:
      - { name: group, type: u64, required: true, doc: Identity of the group. }
      - { name: reason, type: string, max-len: health-reason-max, required: true, doc: "Why, for the administrator." }
