# SPDX-License-Identifier: GPL-2.0-or-later
name: vctl
protocol: xos-wire
stored: [vctl-file, vctl-chunk]
type-base: 0x1200
doc: >-
  What xosctl and libxos say to vnoded over its control socket, besides ctl-log-set and
  ctl-log-show. Each request is answered by items with its number, then ctl-done.
imports: [vnhost, vnode]

definitions:
  - name: vctl-chunk-max
    type: const
    value: 106496
    doc: Longest chunk of a backup, in bytes.

attribute-sets:
  - name: vctl-backed
    doc: A backup; its chunks are those of a snapshot of the log.
    attributes:
      - { name: snapshot, type: u64, required: true, doc: "Identity of the snapshot, 0 for none." }
      - { name: index, type: u64, required: true, doc: Last entry that it covers. }
      - { name: term, type: u64, required: true, doc: Its term. }
      - { name: time-ns, type: u64, required: true, doc: Its time. }
      - { name: chunks, type: u32, required: true, doc: How many chunks it has. }
      - { name: crc, type: u32, required: true, doc: CRC-32C of all of them. }
      - { name: entries, type: u32, doc: "Log entries after the snapshot. Each is a further chunk, an order-record." }

messages:
  - name: vctl-show
    doc: Ask for the virtual nodes that have a replica here. Answered by vctl-item items.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }

  - name: vctl-item
    doc: A virtual node, as its replica here sees it.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: group, type: u64, required: true, doc: Identity of the group. }
      - { name: name, type: string, max-len: vn-name-max, required: true, doc: "Its name; empty while it is not known." }
      - { name: service, type: string, max-len: vh-path-max, required: true, doc: File of the service. }
      - { name: policy, type: u32, enum: vn-policy, required: true, doc: Which replicas do the work. }
      - { name: scheduler, type: string, max-len: 16, required: true, doc: Name of the scheduler. }
      - { name: leader, type: flag, doc: The replica here leads. }
      - { name: leader-addr, type: addr, doc: Where the leader's vnoded listens. }
      - { name: term, type: u64, required: true, doc: Term of the log. }
      - { name: replicas, type: u32, required: true, doc: Replicas of the group. }
      - { name: voters, type: u32, required: true, doc: Of these the ones that count; the others are being filled. }
      - { name: host, type: string, max-len: 16, required: true, doc: "How the process of the service is." }
      - { name: running, type: u32, required: true, doc: Requests that it works on. }
      - { name: committed, type: u64, required: true, doc: Last entry known to be committed. }
      - { name: applied, type: u64, required: true, doc: Last entry applied. }
      - { name: snapshot, type: u64, required: true, doc: "Last entry of the newest snapshot, 0 without." }
      - { name: requests, type: u64, required: true, doc: Requests applied since the start. }
      - { name: answered, type: u64, required: true, doc: Of these answered here. }
      - { name: reads, type: u64, required: true, doc: Read-only requests answered here without the log. }
      - { name: skipped, type: u64, required: true, doc: Requests that crashed or hung. }
      - { name: restarts, type: u64, required: true, doc: Processes of the service begun. }
      - { name: diverged, type: u64, required: true, doc: Replies that differed between replicas. }
      - { name: failure, type: string, max-len: 256, required: true, doc: What crashed last or why it does not run. }
      - { name: members, type: addr, multi-attr: true, max-count: 16, doc: Where the vnoded of its replicas listen. }
      - { name: keyed, type: flag, doc: The group has a secret for its random numbers. }
      - { name: revision, type: u32, doc: The revision of the execution rules that applies to new requests. }
      - { name: fresh-entropy, type: flag, doc: As in vn-about. }
      - { name: start-draws, type: flag, doc: "As in vh-ready, and no entropy has been chosen." }
      - { name: responding, type: u32, doc: "Voters that respond to probes, this one included." }
      - { name: outage, type: string, max-len: 255, doc: "Why calls fail; absent while they succeed." }
      - { name: keys, type: u32, doc: Idempotency keys of clients. }
      - { name: key-bytes, type: u64, doc: "Their memory, with that of the stored replies." }

  - name: vctl-create
    doc: Make a virtual node. Answered when each replica is there.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: about, type: nest, nested-attributes: vn-about, required: true, doc: What it is. }
      - { name: members, type: addr, multi-attr: true, max-count: vn-members-max, doc: Where the vnoded of its replicas listen. }
      - { name: wait-ms, type: u32, doc: "Wait this long for the service to start, and delete the virtual node if it fails to. Answered with EINPROGRESS if it is still starting then, or if a majority has started and the others do not respond. With ETIMEDOUT, the virtual node may exist but no majority responds." }
      - { name: report, type: flag, doc: Send a vctl-created if the virtual node was created. }

  - name: vctl-delete
    doc: Remove the replica here for good, or the virtual node.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: name, type: string, min-len: 1, max-len: vn-name-max, required: true, doc: "Name of the virtual node, or the identity of its group in 16 digits." }
      - { name: everywhere, type: flag, doc: All its replicas. }
      - { name: group, type: u64, doc: Fail with EIDRM if another group has the name. }
      - { name: force, type: flag, doc: Delete it although no majority of its voters responds. }
      - { name: purge, type: flag, doc: Erase the replicas at once. }
      - { name: version, type: u64, doc: Fail with EBUSY if it is a program whose definition has a later version. }

  - name: vctl-session
    doc: Begin a session. Answered by vctl-reply, whose index is the session.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: name, type: string, min-len: 1, max-len: vn-name-max, required: true, doc: Name of the virtual node. }

  - name: vctl-call
    doc: Have a virtual node do something. Answered by vctl-reply.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: name, type: string, min-len: 1, max-len: vn-name-max, required: true, doc: Name of the virtual node. }
      - { name: operation, type: string, min-len: 1, max-len: vh-op-max, required: true, doc: What to do. }
      - { name: args, type: binary, max-len: vh-args-max, required: true, doc: Arguments. }
      - { name: session, type: u64, doc: "Session, or a key of the log (bit 63 is set); without one the request is done at most once." }
      - { name: number, type: u64, doc: "Number of the request in its session: 1, 2, 3 and so on; with a key a print of the request." }
      - { name: key, type: binary, max-len: 256, doc: "The idempotency key that session was derived from, if HTTP could carry it." }

  - name: vctl-reply
    doc: What became of a call.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: index, type: u64, required: true, doc: "Place in the log, or the session; 0 without." }
      - { name: result, type: u32, enum: vn-result, required: true, doc: What became of it. }
      - { name: error, type: u32, required: true, doc: 0 or an errno of the service. }
      - { name: data, type: binary, max-len: vh-reply-max, required: true, doc: Reply. }
      - { name: reply-dropped, type: flag, doc: As in vn-answer. }

  - name: vctl-switch
    doc: Change policy or scheduler, while it serves. Answered when it is ordered.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: name, type: string, min-len: 1, max-len: vn-name-max, required: true, doc: Name of the virtual node. }
      - { name: policy, type: u32, enum: vn-policy, doc: Which replicas do the work. }
      - { name: scheduler, type: u32, doc: enum vsched_kind. }

  - name: vctl-replica
    doc: Change the replicas, while it serves. Answered by vctl-reply when the members are as asked for.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: name, type: string, min-len: 1, max-len: vn-name-max, required: true, doc: Name of the virtual node. }
      - { name: add, type: addr, doc: Where the vnoded of a new replica listens. }
      - { name: remove, type: addr, doc: Where the vnoded of a replica listens that goes. }

  - name: vctl-backup
    doc: Ask for a chunk of the newest snapshot. Answered by vctl-chunk.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: name, type: string, min-len: 1, max-len: vn-name-max, required: true, doc: Name of the virtual node. }
      - { name: number, type: u32, required: true, doc: "Which chunk, from 0." }
      - { name: fresh, type: flag, doc: Have a new snapshot made meanwhile. }
      - { name: here, type: flag, doc: "Of this replica, also when another one leads." }
      - { name: log, type: flag, doc: Include the committed entries after the snapshot. }
      - { name: at, type: addr, doc: Of the replica at this vnoded; see deploy-info. }

  - name: vctl-chunk
    doc: A chunk of the newest snapshot.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: backed, type: nest, nested-attributes: vctl-backed, required: true, doc: The snapshot. }
      - { name: applied, type: u64, required: true, doc: Last entry that the replica has applied. }
      - { name: alone, type: flag, doc: No replica leads. }
      - { name: chunk, type: binary, max-len: vctl-chunk-max, required: true, doc: The chunk; empty when there is none of that number. }
      - { name: making, type: flag, doc: A newer snapshot is being made. }
      - { name: stopped, type: flag, doc: "The service does not run here, so it cannot take a snapshot." }
      - { name: replaying, type: flag, doc: "The service here lags behind the log. Only in response to fresh." }

  - name: vctl-restore
    doc: Make a virtual node of one replica from a backup. Answered by vctl-restored. It is discarded if the connection closes before the last chunk.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: name, type: string, min-len: 1, max-len: vn-name-max, required: true, doc: "Its name, the same as before." }
      - { name: backed, type: nest, nested-attributes: vctl-backed, required: true, doc: The backup. }
      - { name: service, type: string, max-len: vh-path-max, doc: A service file that has to be present. }
      - { name: replicas, type: u32, checks: {max: 7}, doc: As in deploy-entry. }
      - { name: where, type: string, max-len: 2048, doc: As in deploy-entry. }

  - name: vctl-restored
    doc: The empty replica is there.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: group, type: u64, required: true, doc: Identity of its group. }

  - name: vctl-restore-chunk
    doc: The next chunk of the backup. Refused with EAGAIN when it has to be sent again, and with EPERM unless this connection is restoring the group.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: group, type: u64, required: true, doc: Identity of the group. }
      - { name: number, type: u32, required: true, doc: Which chunk. }
      - { name: chunk, type: binary, max-len: vctl-chunk-max, required: true, doc: The chunk. }

  - name: vctl-restore-end
    doc: Ask whether the virtual node is there. Refused with EAGAIN when it has to be asked again.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: group, type: u64, required: true, doc: Identity of the group. }

  - name: vctl-file
    doc: What a file with a backup begins with. The chunks follow, then the CRC-32C of all of this, 4 bytes, the greatest first.
    attributes:
      - { name: version, type: u32, required: true, doc: Of the file. }
      - { name: name, type: string, min-len: 1, max-len: vn-name-max, required: true, doc: Name of the virtual node. }
      - { name: backed, type: nest, nested-attributes: vctl-backed, required: true, doc: The backup. }
      - { name: prologue, type: u32, doc: "Number of records before the chunks: a deploy-info, then the deploy-data of its distributed files." }
      - { name: alone, type: flag, doc: "No replica led, so the latest acknowledged requests may be missing." }

  - name: vctl-upgrade
    doc: Run another file of the service, while it serves. Answered by vctl-tried, if it was tried here, and vctl-reply when the replicas run it.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: name, type: string, min-len: 1, max-len: vn-name-max, required: true, doc: Name of the virtual node. }
      - { name: path, type: string, min-len: 1, max-len: vh-path-max, required: true, doc: "File of the service, without its folder." }
      - { name: untried, type: flag, doc: Without a trial. }

  - name: vctl-tried
    doc: The other file did what was done since the last snapshot, with the same replies and the same state.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: requests, type: u64, required: true, doc: Requests that it did again. }
      - { name: bytes, type: u64, required: true, doc: Bytes of the state. }

  - name: vctl-advise
    doc: Which scheduler suits what the service does here. Answered by a vctl-advice for each.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: name, type: string, min-len: 1, max-len: vn-name-max, required: true, doc: Name of the virtual node. }

  - name: vctl-advice
    doc: What a scheduler would make of the requests that were recorded.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: scheduler, type: string, max-len: 16, required: true, doc: Its name. }
      - { name: current, type: flag, doc: It is the one there is. }
      - { name: best, type: flag, doc: It is the one to take. }
      - { name: rate, type: u64, required: true, doc: "Requests a second, while there are always some to do." }
      - { name: obstacle, type: string, max-len: 64, required: true, doc: "What it cannot order, empty when it can all." }

  - name: vctl-read
    doc: As vctl-call, but only if the operation changes nothing. Answered by vctl-reply.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: name, type: string, min-len: 1, max-len: vn-name-max, required: true, doc: Name of the virtual node. }
      - { name: operation, type: string, min-len: 1, max-len: vh-op-max, required: true, doc: What to do. }
      - { name: args, type: binary, max-len: vh-args-max, required: true, doc: Arguments. }

  - name: vctl-skip
    doc: Allow the leader to skip a failing request whose reply may have been sent. Answered by vctl-reply.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: name, type: string, min-len: 1, max-len: vn-name-max, required: true, doc: Name of the virtual node. }
      - { name: index, type: u64, required: true, doc: Log index of the failing request. }

  - name: vctl-resume
    doc: Accept the results of a replay that differs from the log. Answered by vctl-reply, with EALREADY if none differs.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: name, type: string, min-len: 1, max-len: vn-name-max, required: true, doc: Name of the virtual node. }

  - name: vctl-created
    doc: The virtual node exists.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: start-draws, unused-since: 0.4.0 }
      - { name: group, type: u64, doc: Identity of its group. }

  - name: vctl-entropy
    doc: Choose the random bytes that the service draws in start. Answered by vctl-reply when it is ordered.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: name, type: string, min-len: 1, max-len: vn-name-max, required: true, doc: Name of the virtual node. }
      - { name: fresh, type: flag, doc: New bytes at each start. }
