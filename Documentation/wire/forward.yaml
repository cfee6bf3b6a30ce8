# SPDX-License-Identifier: GPL-2.0-or-later
name: forward
protocol: xos-wire
type-base: 0x3700
doc: Forwarding of the writes of a contended key to one coordinator. In a list, each element follows its length of 4 bytes.

definitions:
  - { name: forward-list-len, type: const, value: 65536, doc: Bytes of the operations of a request or of their results. }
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
      - { name: user, type: string, max-len: 63, doc: "The user of its client, unless that is an administrator." }
      - { name: share, type: u32, doc: The number of that user in queues and topics. }
      - { name: source, type: binary, max-len: forward-list-len, doc: "The script of an EVALSHA, if the delegate may not have it." }

  - name: forward-staged
    doc: A message that Redis commands have published, for the origin to announce. These follow the replies.
    attributes:
      - { name: stamp, type: u64, required: true, doc: Orders the notifications. }
      - { name: topic, type: binary, max-len: forward-key-len, required: true, doc: The topic. }
      - { name: data, type: binary, max-len: forward-list-len, required: true, doc: "The message, if the topic is an alias." }
      - { name: batch, type: binary, max-len: forward-list-len, required: true, doc: Its pubsub-batch. }
      - { name: head, type: binary, max-len: forward-list-len, required: true, doc: The pubsub-topic after it. }
      - { name: members, type: binary, max-len: forward-list-len, doc: "The subscribing nodes, unless they are those of the previous message." }
      - { name: patterns, type: binary, max-len: forward-list-len, doc: The same for patterns. }

  - name: forward-publication
    doc: An operation of kind 2. Its result is the pubsub-topic after these messages. The last result is the stamp for the notifications, of 8 bytes.
    attributes:
      - { name: topic, type: binary, max-len: 512, required: true, doc: The topic. }
      - { name: batch, type: binary, max-len: forward-list-len, required: true, doc: A pubsub-batch without a number or a time. }
      - { name: user, type: u32, required: true, doc: The number of the main publisher. }

  - name: forward-consume
    doc: An operation of kind 3, which is a fetch or an acknowledgement. The list starts with the topic and the name of the group.
    attributes:
      - { name: user, type: binary, max-len: 63, required: true, doc: The consumer. }
      - { name: count, type: u32, checks: {min: 1, max: 256}, required: true, doc: Messages to fetch or to acknowledge. }
      - { name: ack-ns, type: u64, required: true, doc: Time until the redelivery. }
      - { name: numbers, type: u64, multi-attr: true, max-count: 256, doc: The messages to acknowledge. }
      - { name: shares, type: flag, doc: The consumer may use the groups of other users. }
      - { name: retry, type: flag, doc: The messages stay pending. }
      - { name: latest, type: flag, doc: A new group starts with the next message. }
      - { name: deliveries, type: u32, multi-attr: true, max-count: 256, doc: With retry - the delivery of each message. }

  - name: forward-consumed
    doc: A message that a forward-consume has fetched or, without data, its outcome.
    attributes:
      - { name: position, type: u8, required: true, doc: "Of the operation, from 0." }
      - { name: error, type: u8, required: true, doc: A Linux error number or 0. }
      - { name: number, type: u64, required: true, doc: "Of the message, or of the one that is not pending." }
      - { name: time, type: u64, required: true, doc: When it was published. }
      - { name: deliveries, type: u32, required: true, doc: How often it has been delivered. }
      - { name: data, type: binary, max-len: forward-list-len, doc: The message. }
      - { name: lost, type: flag, doc: Retention has removed unacknowledged messages. }
      - { name: more, type: flag, doc: The topic may have further messages. }
      - { name: unheld, type: flag, doc: The owner of the group lacks the permission to hold messages. }

  - name: forward-space
    doc: The first element of kind 4, which is a namespace of the directory as the origin knows it.
    attributes:
      - { name: name, type: binary, max-len: 255, required: true, doc: Its name. }
      - { name: quota, type: u32, required: true, doc: "Its limit of records, or 0." }
      - { name: indexes, type: binary, multi-attr: true, max-count: 4, max-len: 255, doc: The indexed attributes. }

  - name: forward-change
    doc: An operation of kind 4, which changes a record. Its result is a forward-result with the record's version as the number.
    attributes:
      - { name: key, type: binary, max-len: 448, required: true, doc: Of the record in the store. }
      - { name: record, type: binary, max-len: forward-list-len, required: true, doc: "The new dir-record without its version, or empty." }
      - { name: user, type: binary, max-len: 63, required: true, doc: Empty for an administrator. }
      - { name: if-version, type: u64, doc: The version that the record must have. }
      - { name: due-ms, type: u64, doc: "Remove the record only if it has expired, and its entry for this time in the expiry index." }
      - { name: default-ttl, type: flag, doc: "The client chose no lifetime, so the change must not replace a permanent record." }

messages:
  - name: forward-probe
    doc: Ask an owner of a key whether it would coordinate the writes. If not, it sends no response.
    attributes:
      - { name: grid, type: u64, required: true, doc: Identity of the grid. }
      - { name: kind, type: u8, checks: {max: 4}, required: true, doc: Kind of the operations. }
      - { name: key, type: binary, max-len: forward-key-len, required: true, doc: The key. }

  - name: forward-offer
    doc: The response to forward-probe.
    attributes:
      - { name: kind, type: u8, checks: {max: 4}, required: true, doc: From the probe. }
      - { name: key, type: binary, max-len: forward-key-len, required: true, doc: From the probe. }
      - { name: class, type: u8, required: true, doc: Replica class of the sender. }
      - { name: distance-us, type: u32, required: true, doc: "Its round-trip time to a majority of the key's owners." }

  - name: forward-request
    doc: Execute operations that contend for a key, and commit their results as a receipt in the same transaction.
    attributes:
      - { name: grid, type: u64, required: true, doc: Identity of the grid. }
      - { name: kind, type: u8, checks: {max: 4}, required: true, doc: Kind of the operations. }
      - { name: key, type: binary, max-len: forward-key-len, required: true, doc: The key. }
      - { name: nonce, type: u64, required: true, doc: Random. }
      - { name: until, type: u64, required: true, doc: The counter of the transaction must be below this. }
      - { name: operations, type: binary, max-len: forward-list-len, required: true, doc: A list. }
      - { name: receipt, type: u64, doc: "With the key, it names the receipt. Release 0.3.0 omits it, and is refused." }
      - { name: counter, type: u64, doc: The version that the receipt must have. }
      - { name: writer, type: u64, doc: The rest of that version. }
      - { name: now, type: u64, doc: The hybrid time of the origin. }

  - name: forward-response
    doc: The response to forward-request.
    attributes:
      - { name: nonce, type: u64, required: true, doc: From the request. }
      - { name: results, type: binary, max-len: forward-list-len, required: true, doc: "A list. If it is empty, only the receipt shows the outcome." }
      - { name: counter, type: u64, required: true, doc: The version of the transaction. }
      - { name: writer, type: u64, required: true, doc: The rest of that version. }
      - { name: shared, type: flag, doc: Other nodes still write the key. }
