# SPDX-License-Identifier: GPL-2.0-or-later
name: pubsub
protocol: xos-wire
stored: [pubsub-topic, pubsub-members, pubsub-batch, pubsub-cursor, pubsub-overdrawn]
type-base: 0x1400
doc: >-
  Topics: what of them lies on the grid, and how nodes with subscribers hear of
  what was published.

definitions:
  - name: pubsub-topic-len
    type: const
    value: 512
    doc: Greatest length of a topic or a pattern, in bytes.
  - name: pubsub-message-len
    type: const
    value: 16777216
    doc: Greatest length of a message, in bytes.
  - name: pubsub-batch
    type: const
    value: 256
    doc: Greatest number of messages that lie together.
  - name: pubsub-nodes
    type: const
    value: 512
    doc: Greatest number of nodes in a list, and of children of a listed node.
  - { name: pubsub-label-len, type: const, value: 8192, doc: "Greatest length of a stored name of an alias, in bytes." }
  - { name: pubsub-users, type: const, value: 256, doc: Greatest number of overdrawn users. }

attribute-sets:
  - name: pubsub-member
    doc: A node with subscribers.
    attributes:
      - name: id
        type: id
        required: true
        doc: Identity of the node.
      - name: addr
        type: addr
        required: true
        doc: Where it listens for peers.
      - name: until
        type: u64
        required: true
        doc: Hybrid time, in microseconds, up to which this holds.
      - name: count
        type: u32
        required: true
        doc: Subscribers there.
      - name: pattern
        type: binary
        max-len: pubsub-topic-len
        doc: Of the list of patterns - topics that they want.
      - name: session
        type: u64
        doc: >-
          Incarnation of the node. The entry of a topic that has it is valid only while the list of
          patterns has an entry of the node with this number and without a pattern.
      - name: covers
        type: u32
        doc: The pattern stands for this many patterns, which the node matches itself.
  - name: pubsub-topic
    doc: >-
      Stored - a topic. Messages are numbered without gaps; a topic that is made
      anew goes on above all numbers that it ever had.
    attributes:
      - name: first
        type: u64
        required: true
        doc: Number of the oldest message that is kept.
      - name: next
        type: u64
        required: true
        doc: Number of the next message.
      - name: bytes
        type: u64
        required: true
        doc: Bytes of the messages that are kept.
      - name: time
        type: u64
        required: true
        doc: Hybrid time of the newest message, in microseconds.
      - name: changes
        type: u64
        required: true
        doc: Changes whenever a node is added to, or leaves, the list of nodes.
      - name: since
        type: u64
        required: true
        doc: No message that is kept is older than this hybrid time, in microseconds. An empty topic is kept until then.
      - { name: previous, type: u64, doc: "Time of the message before the newest batch, or 0. Releases before 0.4.0 stored neither this attribute nor the following." }
      - { name: dropped, type: u64, doc: Time of the newest message that was removed. }
      - { name: user, type: u32, doc: Hash of the name of the user to whom the topic is charged. }
      - name: hold
        type: u8
        doc: >-
          What awaited the oldest message when the topic was last trimmed - 2, a holding reader; 3, the same,
          and the topic refuses messages because of the limit of the grid or the user. Any other value means none.
      - { name: lead, type: u32, doc: Bytes that other users must publish before the topic is charged to one of them. }
      - { name: deleted, type: u64, doc: "While the topic is being deleted - the messages before this number are still to be removed." }
      - { name: readers, type: u32, doc: Changes whenever a group or a named subscriber is created or configured. }
      - { name: pinned, type: u64, doc: "Size of the batches before first that stay because a holding group has a pending message in them. From feature level 4 on." }
  - name: pubsub-members
    doc: Stored - the nodes with subscribers of a topic, or of patterns.
    attributes:
      - name: members
        type: nest
        multi-attr: true
        max-count: pubsub-nodes
        nested-attributes: pubsub-member
        doc: The nodes.
      - { name: label, type: binary, max-len: pubsub-label-len, doc: "If the topic is an alias, the name that it stands for." }
  - name: pubsub-batch
    doc: >-
      Stored - messages that were published together, under the number of the
      last one.
    attributes:
      - name: first
        type: u64
        required: true
        doc: Number of the first message.
      - name: time
        type: u64
        required: true
        doc: Hybrid time at which they were published, in microseconds.
      - name: messages
        type: binary
        multi-attr: true
        max-count: pubsub-batch
        max-len: pubsub-message-len
        doc: The messages.
      - { name: origin, type: u32, doc: "Identifies the node of all their publishers, if that is known." }
      - { name: restored, type: flag, doc: "They come from a backup, so live subscribers do not get them." }
  - name: pubsub-pending
    doc: A message that a consumer group has been given and has not acknowledged.
    attributes:
      - { name: back, type: u64, required: true, doc: "The group's next number minus the number of the message." }
      - { name: until, type: u64, required: true, doc: "Hybrid time of its redelivery, in microseconds." }
      - { name: deliveries, type: u32, required: true, doc: How often it was delivered. }
      - { name: failures, type: u8, doc: "Earlier deliveries that have failed, plus 128 if the last one has been postponed." }
  - name: pubsub-cursor
    doc: Stored - how far a subscriber with a name has come in a topic.
    attributes:
      - name: next
        type: u64
        required: true
        doc: Number of the first message that it has not confirmed; of a group, that was never delivered.
      - name: pending
        type: nest
        multi-attr: true
        max-count: 1024
        nested-attributes: pubsub-pending
        doc: Of a consumer group - its unacknowledged messages, oldest first.
      - name: losses
        type: u64
        doc: Of a consumer group - how often retention removed unacknowledged messages.
      - name: owner
        type: string
        max-len: 63
        doc: The user who created it. Releases before 0.3.0 omit it.
      - name: packed
        type: binary
        max-len: 409600
        doc: >-
          Of a consumer group with more than 1024 unacknowledged messages - three LEB128 numbers for
          each, newest first. They are the distance from the previous message, the zigzag-encoded change
          of the redelivery time in milliseconds, and the deliveries. The attribute pending then has
          one entry with back 0.
      - name: packed-count
        type: u32
        doc: The number of messages in packed.
      - name: new-first
        type: flag
        doc: Of a consumer group - the next fetch prefers new messages to overdue ones.
      - { name: blocks, type: flag, doc: Its owner has had the permission to hold messages. }
      - { name: format, type: u8, doc: "2. Releases before 0.5.0 stored format 1, which has neither this attribute nor the following." }
      - { name: lossy, type: flag, doc: It has chosen not to hold messages. }
      - { name: attempts, type: u8, doc: "Of a consumer group - a message goes to the dead-letter topic after this many failed deliveries; 0 for never." }
      - { name: dead-letters, type: flag, doc: Of a consumer group - it holds the messages of a dead-letter topic. }
      - { name: packed-failures, type: binary, max-len: 16384, doc: "The attribute failures of each message in packed, newest first." }
  - name: pubsub-overdrawn
    doc: Stored - the users who may not publish, because their backlogs are far above a limit.
    attributes:
      - { name: users, type: u32, multi-attr: true, max-count: pubsub-users, doc: Hashes of their names. }
      - { name: barred, type: u32, doc: The first this many may not even publish together with an acknowledgement. }

messages:
  - name: pubsub-news
    doc: >-
      Messages were published. Not answered: who misses it finds them on the grid.
    attributes:
      - name: grid
        type: u64
        required: true
        doc: Identity of the grid.
      - name: topic
        type: binary
        min-len: 1
        max-len: pubsub-topic-len
        required: true
        doc: Topic.
      - name: batch
        type: nest
        nested-attributes: pubsub-batch
        required: true
        doc: The messages. If there are none, the first one is too large and must be read from the store.
      - name: pass
        type: nest
        multi-attr: true
        max-count: pubsub-nodes
        nested-attributes: node
        doc: Nodes that the receiver is to tell.
      - { name: stamp, type: u64, doc: Commit time. }
      - { name: previous, type: u64, doc: "Time of the preceding message, or 0." }
      - { name: relayed, type: flag, doc: It comes from a parent and is not relayed to further children. }
      - { name: origin, type: u32, doc: Identifies the node of the publishers. }
      - { name: serial, type: u64, doc: Rises with each notification of that node. }
  - name: pubsub-count
    doc: To a node whose listed pattern stands for others. Requests the number of those subscriptions that match.
    attributes:
      - { name: grid, type: u64, required: true, doc: Identity of the grid. }
      - { name: op, type: u64, required: true, doc: Returned in the response. }
      - { name: topic, type: binary, max-len: pubsub-topic-len, required: true, doc: Topic. }
  - name: pubsub-counted
    doc: The response.
    attributes:
      - { name: op, type: u64, required: true, doc: From the request. }
      - { name: count, type: u32, required: true, doc: Subscriptions. }
  - name: pubsub-attach
    doc: From a node that is not in the list of a topic to one that is, every 2 seconds.
    attributes:
      - { name: grid, type: u64, required: true, doc: Identity of the grid. }
      - { name: topic, type: binary, min-len: 1, max-len: pubsub-topic-len, required: true, doc: Topic. }
      - { name: count, type: u32, required: true, doc: "Subscribers at the sender; 0 detaches it." }
  - name: pubsub-attached
    doc: The response, unless the parent has been unable to poll the topic.
    attributes:
      - { name: topic, type: binary, min-len: 1, max-len: pubsub-topic-len, required: true, doc: Topic. }
      - { name: next, type: u64, required: true, doc: The topic has the messages before this number. }
      - { name: stamp, type: u64, required: true, doc: Their commit time. }
