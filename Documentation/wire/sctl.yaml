# SPDX-License-Identifier: GPL-2.0-or-later
name: sctl
protocol: xos-wire
imports: [control]
doc: >-
  Requests of schedulers to xosd: claims and consumer groups. A request carries a
  number; the response is any count of item messages with that number, then
  ctl-done.
type-base: 0x1a00

definitions:
  - name: sctl-job-max
    type: const
    value: 63
    doc: Longest name of a job, in bytes.
  - name: sctl-group-max
    type: const
    value: 126
    doc: Longest name of a consumer group, in bytes.
  - name: sctl-fetch-max
    type: const
    value: 256
    doc: Most messages of one fetch or acknowledgement.

messages:
  - name: sctl-claim-renew
    doc: Extend the claims of a job without taking other machines. The response is that of ctl-select.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: job, type: string, max-len: sctl-job-max, required: true, doc: Job. }
      - { name: ttl-ms, type: u32, required: true, doc: "New lifetime, from now." }
      - { name: min, type: u32, doc: "Fail with ENOENT if fewer machines are renewed; default 1." }
      - { name: owner, type: string, max-len: 63, doc: "For administrators: the user of the job." }

  - name: sctl-claim-release
    doc: End the claims of a job. The response is that of ctl-select.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: job, type: string, max-len: sctl-job-max, required: true, doc: Job. }
      - { name: machine, type: string, max-len: ctl-name-max, doc: Only on this machine. }
      - { name: owner, type: string, max-len: 63, doc: "For administrators: the user of the job." }

  - name: sctl-claim-list
    doc: List claims. The response is sctl-claim items and a ctl-select-summary.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: job, type: string, max-len: sctl-job-max, doc: Only those of this job. }
      - { name: strict, type: flag, doc: "A partial result fails with EHOSTUNREACH." }
      - { name: partial, type: flag, doc: "With strict: a partial result succeeds." }

  - name: sctl-claim
    doc: A claim on one machine.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: job, type: binary, max-len: sctl-job-max, required: true, doc: Job. }
      - { name: machine, type: string, max-len: ctl-name-max, required: true, doc: Machine. }
      - { name: left-ms, type: u32, required: true, doc: Remaining lifetime. }
      - name: parts
        type: nest
        multi-attr: true
        max-count: 4
        nested-attributes: ctl-shown
        doc: The reserved amounts; none for the whole machine.
      - { name: owner, type: string, max-len: 63, doc: The user of the job; absent if a release before 0.3.0 made the claim. }

  - name: sctl-group-fetch
    doc: >-
      Take messages as a member of a consumer group, which is created if necessary. The
      response is sctl-group-message items and an sctl-group-fetched.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: topic, type: binary, min-len: 1, max-len: 512, required: true, doc: Topic. }
      - { name: group, type: binary, min-len: 1, max-len: sctl-group-max, required: true, doc: Group. }
      - { name: count, type: u32, doc: "Most messages to take; default 1." }
      - { name: wait-ms, type: u32, doc: "How long to wait if there is none; at most 30 s." }
      - { name: ack-ms, type: u32, doc: "Time until an unacknowledged message is redelivered; default 30 s." }
      - { name: latest, type: flag, doc: "A new group starts with the next message, not the oldest." }

  - name: sctl-group-message
    doc: A message that must be acknowledged.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: number, type: u64, required: true, doc: Its number in the topic. }
      - { name: time, type: u64, required: true, doc: "When it was published, microseconds since 1970." }
      - { name: deliveries, type: u32, required: true, doc: "1 for the first delivery." }
      - { name: message, type: binary, max-len: ctl-large-max, required: true, doc: Message. }

  - name: sctl-group-fetched
    doc: Last item of the response to sctl-group-fetch.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: lost, type: flag, doc: Retention removed messages that the group had not acknowledged. }
      - { name: lossy, type: flag, doc: "The topic keeps no messages for this reader, because its owner lacks the permission." }

  - name: sctl-group-ack
    doc: >-
      Acknowledge messages, or set the time of their redelivery. Fails with EALREADY, and changes
      nothing, if one of them is not pending.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: topic, type: binary, min-len: 1, max-len: 512, required: true, doc: Topic. }
      - { name: group, type: binary, min-len: 1, max-len: sctl-group-max, required: true, doc: Group. }
      - { name: numbers, type: u64, multi-attr: true, max-count: sctl-fetch-max, required: true, doc: Messages. }
      - { name: retry-ms, type: u32, doc: "Do not acknowledge: redeliver after this time." }
      - { name: deliveries, type: u32, multi-attr: true, max-count: sctl-fetch-max, doc: "With retry-ms, the delivery of each message; default 1. It must be the latest." }

  - name: sctl-group-list
    doc: List the groups of a topic. The response is sctl-group items.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: topic, type: binary, min-len: 1, max-len: 512, required: true, doc: Topic. }

  - name: sctl-group
    doc: A consumer group.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: group, type: binary, max-len: sctl-group-max, required: true, doc: Name. }
      - { name: waiting, type: u64, required: true, doc: Messages that were never delivered. }
      - { name: pending, type: u32, required: true, doc: Messages delivered and not acknowledged. }
      - { name: losses, type: u64, required: true, doc: How often retention removed unacknowledged messages. }
      - { name: abandoned, type: flag, doc: It has left messages waiting for topics.abandon-seconds. }
      - { name: lossy, type: flag, doc: It does not hold messages. }
      - { name: attempts, type: u32, doc: "Failed deliveries after which a message goes to the dead-letter topic; 0 for never." }

  - name: sctl-group-delete
    doc: Remove a consumer group.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: topic, type: binary, min-len: 1, max-len: 512, required: true, doc: Topic. }
      - { name: group, type: binary, min-len: 1, max-len: sctl-group-max, required: true, doc: Group. }

  - name: sctl-group-create
    doc: Create a consumer group, or set the options of an existing one. The response is an sctl-group-fetched.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: topic, type: binary, min-len: 1, max-len: 512, required: true, doc: Topic. }
      - { name: group, type: binary, min-len: 1, max-len: sctl-group-max, required: true, doc: Group. }
      - { name: latest, type: flag, doc: "A new group starts with the next message, not the oldest." }
      - { name: lossy, type: flag, doc: It does not hold messages. }
      - { name: attempts, type: u32, doc: "Failed deliveries after which a message goes to the dead-letter topic; 0 for never, default 16." }

  - name: sctl-subscriber-create
    doc: Create a named subscriber, or set the options of an existing one.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: topic, type: binary, min-len: 1, max-len: 512, required: true, doc: Topic. }
      - { name: name, type: binary, min-len: 1, max-len: 128, required: true, doc: Name of the subscriber. }
      - { name: oldest, type: flag, doc: "A new subscriber starts with the oldest message, not the next." }
      - { name: lossy, type: flag, doc: It does not hold messages. }

  - name: sctl-subscriber-list
    doc: List the named subscribers of a topic. The response is sctl-subscriber items.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: topic, type: binary, min-len: 1, max-len: 512, required: true, doc: Topic. }

  - name: sctl-subscriber
    doc: A named subscriber.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: name, type: binary, min-len: 1, max-len: 128, required: true, doc: Name of the subscriber. }
      - { name: waiting, type: u64, required: true, doc: Retained messages that it has not confirmed. }
      - { name: abandoned, type: flag, doc: It has left messages waiting for topics.abandon-seconds. }
      - { name: lossy, type: flag, doc: It does not hold messages. }

  - name: sctl-subscriber-delete
    doc: Remove a named subscriber.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: topic, type: binary, min-len: 1, max-len: 512, required: true, doc: Topic. }
      - { name: name, type: binary, min-len: 1, max-len: 128, required: true, doc: Name of the subscriber. }
