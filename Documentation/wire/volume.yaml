# SPDX-License-Identifier: GPL-2.0-or-later
name: volume
protocol: xos-wire
stored: [vol-change, vol-config, vol-lease, vol-packed]
type-base: 0x2600
doc: Replicated block volumes of programs. Log entries, and the messages with which a replica copies an image.

definitions:
  - { name: vol-extent, type: const, value: 32768, doc: "Bytes of an extent, the unit of copying." }
  - { name: vol-meta-max, type: const, value: 32768, doc: "Longest description of what uses a volume, in bytes." }
  - { name: vol-label-max, type: const, value: 8192, doc: "Longest label, in bytes." }
  - { name: vol-batch-max, type: const, value: 524288, doc: Most bytes of changes in one vol-batch. }

messages:
  - name: vol-change
    doc: Log entry, or part of a batch or backup. New contents of whole blocks.
    attributes:
      - { name: offset, type: u64, required: true, doc: First byte. }
      - { name: length, type: u32, required: true, doc: Number of bytes. }
      - { name: data, type: binary, max-len: vol-extent, required: true, doc: "Contents within one extent, or empty for zeros." }
      - { name: record, type: binary, min-len: 40, max-len: 40, doc: In a copy - the extent's log index and checksums. }

  - name: vol-config
    doc: Log entry, and the whole snapshot of the log.
    attributes:
      - { name: version, type: u64, required: true, doc: An entry takes effect only if this is the previous version plus 1. }
      - { name: size, type: u64, required: true, doc: Bytes of the volume. }
      - { name: meta, type: binary, max-len: vol-meta-max, required: true, doc: A prog-spec. }
      - { name: label, type: binary, max-len: vol-label-max, doc: In a snapshot - the vn-spec. }
      - { name: lease-ms, type: u32, doc: In a snapshot - from the latest vol-lease. }

  - name: vol-fetch
    doc: Requests the extents that have changed. Answered by vol-batch.
    attributes:
      - { name: group, type: u64, required: true, doc: Identity of the group. }
      - { name: since, type: u64, required: true, doc: The requester has all changes up to this log index. }
      - { name: position, type: u64, required: true, doc: First extent to consider. }
      - { name: pass, type: u32, required: true, doc: Passes that the requester has completed. }
      - { name: until, type: u64, doc: "For a backup - send log entries instead, from since + 1 to this index." }
      - { name: extra, type: u8, doc: The source may send this many further batches without a request. }
      - { name: salvage, type: flag, doc: Send blocks that cannot be repaired instead of failing. }
      - { name: committed, type: flag, doc: For a backup from a follower - send only committed changes. }

  - name: vol-batch
    doc: Changed extents, or log entries.
    attributes:
      - { name: group, type: u64, required: true, doc: Identity of the group. }
      - { name: since, type: u64, required: true, doc: As in the request. }
      - { name: position, type: u64, required: true, doc: As in the request. }
      - { name: next, type: u64, required: true, doc: "Position of the next request, or 0 at the end." }
      - { name: index, type: u64, required: true, doc: The batch has all changes up to this log index. }
      - { name: newest, type: u64, required: true, doc: It has no change after this log index. }
      - { name: changes, type: binary, max-len: vol-batch-max, required: true, doc: A sequence of vol-change messages. }
      - { name: more, type: flag, doc: The next batch follows without a request. }
      - { name: damaged, type: u64, doc: Offset of its first block that fails the checksum. }
      - { name: committed, type: flag, doc: As in the request. }

  - name: vol-lease
    doc: Log entry. The primary's program may run this long after a round of heartbeats.
    attributes:
      - { name: ms, type: u32, required: true, doc: "Length of the lease, or 0 if the program has ended." }

  - name: vol-block
    doc: Requests a block to replace a bad one, and is the reply.
    attributes:
      - { name: group, type: u64, required: true, doc: Identity of the group. }
      - { name: offset, type: u64, required: true, doc: First byte. }
      - { name: since, type: u64, required: true, doc: Log index of the requester's image. }
      - { name: index, type: u64, required: true, doc: "In the reply - log index of the responder's image, in which the block has no change after since." }
      - { name: data, type: binary, min-len: 4096, max-len: 4096, doc: In the reply - the contents. }

  - name: vol-packed
    doc: Part of a backup of format 2 or 3, in place of vol-change messages.
    attributes:
      - { name: frame, type: binary, max-len: 532480, required: true, doc: A Zstandard frame with up to vol-batch-max bytes of whole vol-change messages. }
