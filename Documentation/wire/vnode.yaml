# SPDX-License-Identifier: GPL-2.0-or-later
name: vnode
protocol: xos-wire
stored: [vn-spec, vn-request, vn-wake, vn-decisions, vn-noop, vn-skip, vn-switch, vn-done,
         vn-update, vn-pending, vn-reply, vn-return, vn-caller, vn-called, vn-http, vn-secret,
         vn-piece, vn-audit, vn-state, vn-resume, vn-revise]
type-base: 0x1000
doc: >-
  Virtual nodes. Entries of their logs (vn-spec to vn-done), which are also what
  a snapshot begins with, and what the vnoded of different machines say to each
  other (vn-ask and what follows), on streams.
imports: [vnhost]

definitions:
  - name: vn-name-max
    type: const
    value: 63
    doc: Longest name of a virtual node, in bytes.
  - name: vn-done-max
    type: const
    value: 512
    doc: Most requests in one vn-done.
  - name: vn-members-max
    type: const
    value: 7
    doc: Most replicas of a virtual node.
  - name: vn-revision
    type: const
    value: 2
    doc: >-
      First revision of the execution rules that agents announce.
      Revision 2 applies to the requests of a group that are ordered after its secret.
  - name: vn-revision-max
    type: const
    value: 5
    doc: Latest revision that this version implements. Revisions from 3 on apply to the requests after a vn-revise.
  - name: vn-policy
    type: enum
    doc: Which replicas do the work.
    entries:
      - name: active
        doc: All of them, each request.
      - name: warm
        doc: The leader; the others have a process with an older state and go on from it.
      - name: cold
        doc: The leader; the others have a snapshot and the log, no process.
      - name: semi-active
        doc: All of them; what a request sees of clocks and chance the leader decides.
      - name: hot
        doc: The leader; the others take over what its requests changed.
      - name: program
        doc: The leader runs an unmodified program; the others store its volume.
  - name: vn-result
    type: enum
    doc: What became of a call.
    entries:
      - name: ok
        doc: The service did it; its error stands beside.
      - name: failed
        doc: The service crashed or hung; the request was skipped at every replica.
      - name: not-leader
        doc: Nothing was done; another replica leads, or none.
      - name: unknown
        doc: It may have been done, or may still be; ask again with the same session and number.
      - name: busy
        doc: Nothing was done; over a limit. With the error EDQUOT, that is the caller's share of the idempotency keys.
      - name: no-session
        doc: There is no such session any more.
      - name: bad
        doc: Nothing was done; the number does not follow, or the arguments are too long. With the error EEXIST, another request of the session had that number. With EACCES, another user opened the session.
      - name: no-group
        doc: There is no such virtual node.
      - name: changes
        doc: Nothing was done; the service does not say that the operation changes nothing.

attribute-sets:
  - name: vn-member
    doc: A replica.
    attributes:
      - { name: id, type: id, required: true, doc: Identity of its vnoded. }
      - { name: addr, type: addr, required: true, doc: Where it listens. }
      - { name: tag, type: u64, required: true, doc: Identity of the replica. }

  - name: vn-about
    doc: What a virtual node is.
    attributes:
      - { name: name, type: string, min-len: 1, max-len: vn-name-max, required: true, doc: Its name. }
      - { name: path, type: string, min-len: 1, max-len: vh-path-max, required: true, doc: File of the service. }
      - { name: config, type: string, max-len: vh-config-max, required: true, doc: Text that the service is started with. }
      - { name: policy, type: u32, enum: vn-policy, required: true, doc: Which replicas do the work. }
      - { name: scheduler, type: u32, required: true, doc: enum vsched_kind. }
      - { name: time-max-ms, type: u64, required: true, doc: "Milliseconds that a request may take, 0 for any number." }
      - { name: memory-max, type: u64, required: true, doc: "Bytes that a request may allocate, 0 for any number." }
      - { name: fresh-entropy, type: flag, doc: "Each start of the service draws new random bytes. Needs the policy hot and revision 3." }
      - { name: entropy-undecided, type: flag, doc: "Neither fixed nor fresh entropy has been chosen, so a new file must draw no random bytes in start." }

messages:
  - name: vn-spec
    doc: Entry - what the virtual node is; the first one counts.
    attributes:
      - { name: about, type: nest, nested-attributes: vn-about, required: true, doc: All of it. }
      - { name: secret, type: binary, min-len: vh-secret-len, max-len: vh-secret-len, doc: Key of the random number generator of the group. }
      - { name: secret-since, type: u64, doc: "Log index after which the secret applies; 0 or absent: from the start." }
      - { name: revision3-since, type: u64, doc: "Log index after which revision 3 applies; 0: from the start; absent: not yet." }
      - { name: revision4-since, type: u64, doc: The same for revision 4. }
      - { name: revision5-since, type: u64, doc: The same for revision 5. }

  - name: vn-request
    doc: Entry - a request.
    attributes:
      - { name: ticket, type: u64, required: true, doc: Known to the vnoded that ordered it. }
      - { name: operation, type: string, min-len: 1, max-len: vh-op-max, required: true, doc: What to do. }
      - { name: args, type: binary, max-len: vh-args-max, required: true, doc: Arguments. }
      - { name: callers, type: nest, nested-attributes: vh-caller, multi-attr: true, max-count: vh-callers-max, doc: "Nested calls that it is made below, the outermost first; the last one is its identity." }
      - { name: ended-before, type: u64, doc: Requests of its caller's log before this one call no more. }
      - { name: http, type: binary, max-len: vh-http-max, doc: A vh-http if the request came over HTTP. }
      - { name: upload, type: u64, doc: The arguments are the vn-piece entries with this identifier. }
      - { name: length, type: u32, doc: Total length of these pieces. }

  - name: vn-wake
    doc: Entry - the time of a waiting thread is up.
    attributes:
      - { name: index, type: u64, required: true, doc: Place of its request in the log. }
      - { name: thread, type: u64, required: true, doc: Name of the thread. }
      - { name: wait, type: u32, required: true, doc: Number of its wait. }

  - name: vn-decisions
    doc: Entry - who got which mutex (LSA) or which value (semi-active), in this order.
    attributes:
      - { name: since, type: u64, required: true, doc: "Index of the last vn-switch before them, 0 for none." }
      - { name: mutexes, type: u64, multi-attr: true, max-count: vh-decisions-max, doc: "Names of the mutexes, 0 for a value." }
      - { name: threads, type: u64, multi-attr: true, max-count: vh-decisions-max, doc: Names of the threads. }
      - { name: requests, type: u64, multi-attr: true, max-count: vh-decisions-max, doc: Places of their requests in the log. }
      - { name: values, type: u64, multi-attr: true, max-count: vh-decisions-max, doc: "The values, one for each mutex that is 0." }

  - name: vn-noop
    doc: Entry - empty requests (PDS).
    attributes:
      - { name: since, type: u64, required: true, doc: "Index of the last vn-switch before them, 0 for none." }
      - { name: count, type: u32, required: true, checks: {max: 64}, doc: How many. }

  - name: vn-skip
    doc: Entry - a request crashed or hung; it counts up to here and no further.
    attributes:
      - { name: index, type: u64, required: true, doc: Its place in the log. }
      - { name: cut, type: u32, required: true, doc: "Operations that it still does, 0 for none of it." }
      - { name: checked, type: flag, doc: "The leader knows that no reply was sent, and skips the request only once. A replica whose snapshot contains the request must be rebuilt." }

  - name: vn-switch
    doc: Entry - another policy, scheduler or file of the service, when what was ordered before has ended.
    attributes:
      - { name: policy, type: u32, enum: vn-policy, required: true, doc: Which replicas do the work. }
      - { name: scheduler, type: u32, required: true, doc: enum vsched_kind. }
      - { name: path, type: string, min-len: 1, max-len: vh-path-max, doc: "File of the service from here on; without it the same as before." }
      - { name: fresh-entropy, type: u8, checks: {max: 1}, doc: "As in vn-about, 0 or 1; absent: unchanged. Hosts are restarted with their state." }
      - { name: keeps-policy, type: flag, doc: "The policy stays as it is when this entry is applied. From feature level 4." }
      - { name: keeps-scheduler, type: flag, doc: The same for the scheduler. }

  - name: vn-done
    doc: Entry - what the leader's replica answered; a replica that answers otherwise is rebuilt.
    attributes:
      - { name: indexes, type: u64, multi-attr: true, max-count: vn-done-max, doc: Places in the log. }
      - { name: hashes, type: u64, multi-attr: true, max-count: vn-done-max, doc: Hashes of the replies. }
      - { name: effects, type: u64, multi-attr: true, max-count: vn-done-max, doc: "Hashes of grants and state, as in vh-reply." }
      - { name: withheld, type: u64, multi-attr: true, max-count: vn-done-max, doc: "Requests whose reply has not been sent, and will be only after a vn-done makes them final. Any leader may skip them until then." }
      - { name: final-below, type: u64, doc: "All requests below this index are final, as are those in indexes: they are never skipped." }

  - name: vn-update
    doc: Entry - a piece of what requests came to and changed (hot).
    attributes:
      - { name: maker, type: u64, required: true, doc: Identity of the host that did them. }
      - { name: piece, type: u32, required: true, doc: Number of the piece in the update. }
      - { name: last, type: flag, doc: It is the last piece; the update counts if none of its requests has an outcome yet. }
      - { name: outcomes, type: nest, nested-attributes: vh-outcome, multi-attr: true, max-count: vh-outcomes-max, doc: What requests came to. }
      - { name: change, type: binary, max-len: vh-chunk-max, required: true, doc: Bytes of what they changed. }

  - name: vn-pending
    doc: In a snapshot - a request behind which the snapshot is, and that has no outcome yet (hot).
    attributes:
      - { name: index, type: u64, required: true, doc: Its place in the log. }
      - { name: time-ns, type: u64, required: true, doc: Time of the log when it was ordered. }
      - { name: session, type: u64, required: true, doc: "Session of the client, 0 for none." }
      - { name: number, type: u64, required: true, doc: Number of the request in its session. }
      - { name: entry, type: binary, max-len: vh-pending-max, required: true, doc: The vn-request. }

  - name: vn-reply
    doc: What a session remembers of a request.
    attributes:
      - { name: result, type: u32, enum: vn-result, required: true, doc: What became of it. }
      - { name: error, type: u32, required: true, doc: 0 or an errno of the service. }
      - { name: data, type: binary, max-len: vh-reply-max, required: true, doc: "Reply. Empty if it is longer: it then follows the message, and is not remembered." }

  - name: vn-ask
    doc: Whoever creates a virtual node asks a vnoded to take part. Answered by vn-offer.
    attributes:
      - { name: group, type: u64, required: true, doc: Identity of the group. }
      - { name: name, type: string, min-len: 1, max-len: vn-name-max, required: true, doc: Name of the virtual node. }

  - name: vn-offer
    doc: A vnoded will take part.
    attributes:
      - { name: group, type: u64, required: true, doc: Identity of the group. }
      - { name: tag, type: u64, required: true, doc: "Identity of its replica; 0: it will not." }
      - { name: revision, type: u32, doc: The vn-revision-max of the sender. }

  - name: vn-found
    doc: Found the group. Answered by vn-founded.
    attributes:
      - { name: group, type: u64, required: true, doc: Identity of the group. }
      - { name: about, type: nest, nested-attributes: vn-about, required: true, doc: What it is. }
      - { name: members, type: nest, nested-attributes: vn-member, multi-attr: true, max-count: vn-members-max, doc: Its replicas. }
      - { name: revision, type: u32, doc: The revision that the group begins with. }

  - name: vn-founded
    doc: The replica is there.
    attributes:
      - { name: group, type: u64, required: true, doc: Identity of the group. }
      - { name: error, type: u32, required: true, doc: 0 or an errno. }

  - name: vn-call
    doc: A request of a client, sent on to the leader. Answered by vn-answer.
    attributes:
      - { name: ticket, type: u64, required: true, doc: Number of the call at its sender. }
      - { name: group, type: u64, required: true, doc: Identity of the group. }
      - { name: kind, type: u32, required: true, doc: "0 a request, 1 a new session, 2 an entry of the container, 3 a vn-change, 4 a request if its operation changes nothing, 5 a request that only revision 2 can execute, 6 the body of a prog-request." }
      - { name: session, type: u64, required: true, doc: "Session, 0 for none." }
      - { name: number, type: u64, required: true, doc: Number of the request in its session. }
      - { name: operation, type: string, max-len: vh-op-max, required: true, doc: What to do. }
      - { name: args, type: binary, max-len: vh-args-max, required: true, doc: "Arguments, or the entry." }
      - { name: callers, type: nest, nested-attributes: vh-caller, multi-attr: true, max-count: vh-callers-max, doc: As of vn-request. }
      - { name: ended-before, type: u64, doc: As of vn-request. }
      - { name: http, type: binary, max-len: vh-http-max, doc: As of vn-request. }
      - { name: length, type: u32, doc: Length of the arguments if args is only their start. The receiver gets the rest with vn-fetch. }
      - { name: relay, type: u64, doc: "The sender has no replica, so the receiver forwards the call to the leader. The value is a log index from before the first attempt." }
      - { name: repeated, type: flag, doc: An earlier attempt to relay the call may have been executed. }
      - { name: first, type: u64, doc: "From a relay to the leader: the value of relay. The leader refuses the call if its key may have been evicted since." }
      - { name: caller, type: u16, doc: "With a client's key: as in order-keep." }
      - { name: own-key, type: flag, doc: "The gateway made the key, so it needs no lifetime." }
      - { name: owner, type: u64, doc: "With a session, or for a new one: as in order-entry." }

  - name: vn-answer
    doc: What became of a vn-call.
    attributes:
      - { name: ticket, type: u64, required: true, doc: Number of the call at its sender. }
      - { name: index, type: u64, required: true, doc: "Place in the log, or the session; 0 without." }
      - { name: result, type: u32, enum: vn-result, required: true, doc: What became of it. }
      - { name: error, type: u32, required: true, doc: 0 or an errno of the service. }
      - { name: data, type: binary, max-len: vh-reply-max, required: true, doc: Reply. }
      - { name: length, type: u32, doc: Length of the reply if data is only its start. The receiver gets the rest with vn-fetch. }
      - { name: reply-dropped, type: flag, doc: "The request was executed earlier, and its reply is no longer stored. The error is EMSGSIZE." }

  - name: vn-change
    doc: Content of a vn-call - change the replicas.
    attributes:
      - { name: add, type: addr, doc: Where the vnoded of a new replica listens. }
      - { name: remove, type: addr, doc: Where the vnoded of a replica listens that goes. }

  - name: vn-join
    doc: The leader asks a vnoded to make an empty replica. Answered by vn-joined.
    attributes:
      - { name: group, type: u64, required: true, doc: Identity of the group. }
      - { name: name, type: string, min-len: 1, max-len: vn-name-max, required: true, doc: Name of the virtual node. }

  - name: vn-joined
    doc: The empty replica is there, also when it was before.
    attributes:
      - { name: group, type: u64, required: true, doc: Identity of the group. }
      - { name: tag, type: u64, required: true, doc: Identity of the replica. }
      - { name: error, type: u32, required: true, doc: 0 or an errno. }
      - { name: revision, type: u32, doc: The vn-revision-max of the sender. }

  - name: vn-leave
    doc: A replica is no member any more, which is committed; it can be deleted.
    attributes:
      - { name: group, type: u64, required: true, doc: Identity of the group. }
      - { name: tag, type: u64, required: true, doc: Identity of the replica. }

  - name: vn-return
    doc: Entry - what a nested call of a request came to.
    attributes:
      - { name: index, type: u64, required: true, doc: Place of its request in the log. }
      - { name: thread, type: u64, required: true, doc: Name of the thread. }
      - { name: wait, type: u32, required: true, doc: Number of its wait. }
      - { name: result, type: u32, enum: vn-result, required: true, doc: What became of it. }
      - { name: error, type: u32, required: true, doc: 0 or an errno of the service that was called. }
      - { name: data, type: binary, max-len: vh-reply-max, required: true, doc: Reply. }

  - name: vn-caller
    doc: In a snapshot - a group whose requests call this virtual node.
    attributes:
      - { name: group, type: u64, required: true, doc: Its identity. }
      - { name: used, type: u64, required: true, doc: Place in the log of the last call. }
      - { name: ended-before, type: u64, required: true, doc: Its requests before this one call no more. }

  - name: vn-called
    doc: In a snapshot - a nested call that may be asked for again.
    attributes:
      - { name: caller, type: nest, nested-attributes: vh-caller, required: true, doc: Whose. }
      - { name: index, type: u64, required: true, doc: Its place in the log. }
      - { name: ended, type: flag, doc: It has an outcome. }
      - { name: result, type: u32, enum: vn-result, required: true, doc: What became of it. }
      - { name: error, type: u32, required: true, doc: 0 or an errno of the service. }
      - { name: data, type: binary, max-len: vh-reply-max, required: true, doc: Reply. }

  - name: vn-find
    doc: Who has a replica of this virtual node? Answered by vn-place by those that have one.
    attributes:
      - { name: name, type: string, min-len: 1, max-len: vn-name-max, required: true, doc: Its name. }
      - { name: ticket, type: u64, doc: "If not 0, a receiver that is sure to have no replica sends a vn-answer with this ticket and the result no-group." }

  - name: vn-place
    doc: Where a virtual node is.
    attributes:
      - { name: name, type: string, min-len: 1, max-len: vn-name-max, required: true, doc: Its name. }
      - { name: group, type: u64, required: true, doc: Identity of the group. }
      - { name: members, type: nest, nested-attributes: vn-member, multi-attr: true, max-count: vn-members-max, doc: Its replicas. }
      - { name: applied, type: u64, doc: Last entry that the sender has applied. }

  - name: vn-http
    doc: >-
      Not sent between vnodeds - what another one has to know of a client's HTTP connection to go on with it. Travels
      as the state of svc-copy.
    attributes:
      - { name: id, type: id, required: true, doc: "The connection, drawn at random when it began." }
      - { name: number, type: u64, required: true, doc: Number of its next request. }
      - { name: index, type: u64, doc: "Last entry of the log that was applied when that request was copied; absent between requests." }
      - { name: form, type: u32, doc: "Of the client's last body, in which an error is told." }
      - { name: tls, type: binary, max-len: 3968, doc: With TLS - an encoded svc-guest. }

  - name: vn-check
    doc: Is a vn-call still being done? When it is not, and its answer got lost or it never came, the answer is a vn-answer with result unknown.
    attributes:
      - { name: ticket, type: u64, required: true, doc: Number of the call at its sender. }

  - name: vn-delete
    doc: A member has the virtual node deleted. Who gets this deletes its replica. Answered by vn-deleted.
    attributes:
      - { name: group, type: u64, required: true, doc: Identity of the group. }
      - { name: tag, type: u64, required: true, doc: "Identity of the replica of who asks. With 0, only a closed replica is deleted." }
      - { name: keep, type: string, min-len: 1, max-len: vn-name-max, doc: "Close the replica and keep it under this name, instead of erasing it." }

  - name: vn-deleted
    doc: There is no open replica here any more.
    attributes:
      - { name: group, type: u64, required: true, doc: Identity of the group. }
      - { name: error, type: u32, required: true, doc: "0, or an errno: EPERM when who asks is no member any more." }

  - name: vn-secret
    doc: Entry - the secret of a group that was created without one; the first one counts.
    attributes:
      - { name: secret, type: binary, min-len: vh-secret-len, max-len: vh-secret-len, required: true, doc: Key of the random number generator of the group. }

  - name: vn-probe
    doc: Asks a member whether its service has started. Answered by vn-probed.
    attributes:
      - { name: group, type: u64, required: true, doc: Identity of the group. }

  - name: vn-probed
    doc: The state of the service at a member.
    attributes:
      - { name: group, type: u64, required: true, doc: Identity of the group. }
      - { name: revision, type: u32, required: true, doc: The vn-revision-max of the sender. }
      - { name: started, type: flag, doc: "The service has started here, or the policy runs none here." }
      - { name: failure, type: string, max-len: 256, doc: Why the service does not start. }
      - { name: start-draws, unused-since: 0.4.0 }

  - name: vn-piece
    doc: Entry - part of the arguments of a later vn-request. Offset 0 abandons any unfinished upload.
    attributes:
      - { name: upload, type: u64, required: true, doc: Identifier of the upload. }
      - { name: offset, type: u32, required: true, doc: Position in the arguments. }
      - { name: data, type: binary, max-len: vh-chunk-max, required: true, doc: Bytes. }

  - name: vn-audit
    doc: Entry - replicas hash their state after the requests before this entry.
    attributes: []

  - name: vn-state
    doc: Entry - the leader's hash for a vn-audit.
    attributes:
      - { name: index, type: u64, required: true, doc: Log index of the vn-audit. }
      - { name: hash, type: u64, doc: Absent if the leader has none. }

  - name: vn-fetch
    doc: Requests more of the long arguments of a vn-call, or of the long reply to it. Answered by vn-part.
    attributes:
      - { name: ticket, type: u64, required: true, doc: Number of the call at the sender of the vn-call. }
      - { name: offset, type: u32, required: true, doc: First byte that is missing. }
      - { name: reply, type: flag, doc: Of the reply. }

  - name: vn-part
    doc: Part of long arguments or of a long reply.
    attributes:
      - { name: ticket, type: u64, required: true, doc: As in the vn-fetch. }
      - { name: offset, type: u32, required: true, doc: As in the vn-fetch. }
      - { name: reply, type: flag, doc: As in the vn-fetch. }
      - { name: data, type: binary, max-len: 262144, required: true, doc: Bytes. }

  - name: vn-resume
    doc: Entry - the administrator accepts that earlier requests replay with other results than the log records.
    attributes: []

  - name: vn-inspect
    doc: The leader asks the vnoded of a silent member whether it still has the replica. Answered by vn-lost if it does not.
    attributes:
      - { name: group, type: u64, required: true, doc: Identity of the group. }
      - { name: tag, type: u64, required: true, doc: Identity of the replica. }
      - { name: name, type: string, min-len: 1, max-len: vn-name-max, required: true, doc: Name of the virtual node. }
      - { name: demoted, type: u64, doc: A committed index at which the replica is no voter. The receiver may replace it by an empty one. }

  - name: vn-lost
    doc: To the leader - a replica is missing, damaged or rolled back.
    attributes:
      - { name: group, type: u64, required: true, doc: Identity of the group. }
      - { name: tag, type: u64, required: true, doc: Identity of the replica. }
      - { name: successor, type: u64, doc: Identity of the empty replica that replaces it. }

  - name: vn-revise
    doc: Entry - later requests follow this revision of the execution rules. The group must have a secret.
    attributes:
      - { name: revision, type: u32, required: true, doc: A revision of the execution rules that all members implement. }
