# SPDX-License-Identifier: GPL-2.0-or-later
name: vnhost
protocol: xos-wire
type-base: 0x1100
doc: >-
  What vnoded and the process that hosts a service say to each other on the
  socket between them. Events of the log go to the host in their order; what
  its threads did comes back. All messages travel on one stream in each
  direction.

definitions:
  - name: vh-op-max
    type: const
    value: 64
    doc: Longest name of an operation, in bytes.
  - name: vh-args-max
    type: const
    value: 65536
    doc: Longest arguments of a request, in bytes.
  - name: vh-reply-max
    type: const
    value: 61440
    doc: Longest reply of a request, in bytes.
  - name: vh-chunk-max
    type: const
    value: 65536
    doc: Longest piece of a snapshot, in bytes.
  - name: vh-path-max
    type: const
    value: 1024
    doc: Longest path of a service, in bytes.
  - name: vh-config-max
    type: const
    value: 4096
    doc: Longest configuration text of a service, in bytes.
  - name: vh-decisions-max
    type: const
    value: 1024
    doc: Most decisions in one message.
  - name: vh-operations-max
    type: const
    value: 64
    doc: Most operations that a service says something about.

  - name: vh-outcomes-max
    type: const
    value: 256
    doc: Most outcomes of requests in one message.
  - name: vh-update-max
    type: const
    value: 4194304
    doc: Most bytes that the requests of one update may change (hot).
  - name: vh-pending-max
    type: const
    value: 102400
    doc: Longest request with its header, in bytes.
  - name: vh-callers-max
    type: const
    value: 8
    doc: Most nested calls below each other.
  - name: vh-node-max
    type: const
    value: 63
    doc: Longest name of a virtual node that is called, in bytes.
  - name: vh-secret-len
    type: const
    value: 32
    doc: Length of the secret of a group, in bytes.
  - name: vh-cut-wait
    type: const
    value: 1073741824
    doc: Added to a cut whose last operation is a condition wait. The request unlocks the mutex instead of waiting, and ends.
  - name: vh-body-max
    type: const
    value: 16777216
    doc: Longest body of an HTTP request or response, in bytes.
  - name: vh-http-max
    type: const
    value: 33792
    doc: Longest encoded vh-http, in bytes.
  - name: vh-headers-max
    type: const
    value: 8192
    doc: Longest header lines of an HTTP response, in bytes.
  - name: vh-long-reply-max
    type: const
    value: 16793600
    doc: Longest reply to an HTTP request with its vh-response, in bytes.
  - name: vh-error-response
    type: const
    value: 1073741824
    doc: Added to the error of a reply whose data begins with a vh-response.

attribute-sets:
  - name: vh-outcome
    doc: What a request came to.
    attributes:
      - { name: index, type: u64, required: true, doc: Its place in the log. }
      - { name: error, type: u32, required: true, doc: 0 or an errno of the service. }
      - { name: data, type: binary, max-len: vh-reply-max, required: true, doc: Reply. }

  - name: vh-operation
    doc: What a service says about one of its operations.
    attributes:
      - { name: name, type: string, min-len: 1, max-len: vh-op-max, required: true, doc: Its name. }
      - { name: read-only, type: flag, doc: It changes nothing. }
      - { name: observes, type: flag, doc: "Its clocks and random numbers are what the leader's machine has, whatever the policy." }
      - { name: reads-on-get, type: flag, doc: It changes nothing if the HTTP method is GET or HEAD. }

  - name: vh-caller
    doc: A nested call of a request.
    attributes:
      - { name: group, type: u64, required: true, doc: Identity of the group whose request calls. }
      - { name: request, type: u64, required: true, doc: Place of that request in the log of its group. }
      - { name: thread, type: u64, required: true, doc: Name of the thread that calls. }
      - { name: wait, type: u32, required: true, doc: Number of its wait. }

messages:
  - name: vh-begin
    doc: To the host, first - load the service. Answered by vh-ready.
    attributes:
      - { name: path, type: string, min-len: 1, max-len: vh-path-max, required: true, doc: File of the service. }
      - { name: config, type: string, max-len: vh-config-max, required: true, doc: Text that the service is started with. }
      - { name: scheduler, type: u32, required: true, doc: enum vsched_kind. }
      - { name: leader, type: flag, doc: This replica decides. }
      - { name: memory-max, type: u64, required: true, doc: "Bytes that one request may allocate, 0 for any number." }
      - { name: restore, type: flag, doc: Pieces of a snapshot follow instead of a start from nothing. }
      - { name: observe, type: flag, doc: "Clocks and random numbers are what the leader's machine has, by decisions." }
      - { name: changes, type: flag, doc: "Requests end without a reply, by vh-ended; vh-collect asks for what they changed (hot)." }
      - { name: fresh-entropy, type: flag, doc: Random bytes come from the kernel. }
      - { name: other-machine, type: flag, doc: "Report other hardware and another kernel than the real ones, for xosctl vnode check." }

  - name: vh-chunk
    doc: A piece of a snapshot, in either direction.
    attributes:
      - { name: data, type: binary, max-len: vh-chunk-max, required: true, doc: Bytes. }
      - { name: last, type: flag, doc: It is the last piece. }

  - name: vh-ready
    doc: From the host - the service runs.
    attributes:
      - { name: name, type: string, max-len: vh-op-max, required: true, doc: What the service calls itself. }
      - { name: operations, type: nest, nested-attributes: vh-operation, multi-attr: true, max-count: vh-operations-max, doc: What it says about its operations. }
      - { name: http, type: flag, doc: An operation ends at the first slash of the path. }
      - { name: start-draws, type: flag, doc: "In start or restore the service drew random bytes that are the same at each start." }
      - { name: replies-vary, type: flag, doc: Equal states may give different replies. }
      - { name: applies, type: flag, doc: "The service applies an update of the policy hot itself, without being stopped and started." }

  - name: vh-failed
    doc: From the host - the service does not run; the host ends.
    attributes:
      - { name: text, type: string, max-len: 256, required: true, doc: Why. }

  - name: vh-request
    doc: To the host - a request of the log.
    attributes:
      - { name: index, type: u64, required: true, doc: Its place in the log. }
      - { name: time-ns, type: u64, required: true, doc: Time of the log when it was ordered. }
      - { name: operation, type: string, max-len: vh-op-max, required: true, doc: What to do. }
      - { name: args, type: binary, max-len: vh-args-max, required: true, doc: Arguments. }
      - { name: cut, type: u32, doc: The request ends after this many operations; it failed then. }
      - { name: back, type: flag, doc: "A call-back: a request before it waits until this one has ended." }
      - { name: final, type: flag, doc: "The request can no longer be skipped, so the memory limit does not apply." }
      - { name: http, type: binary, max-len: vh-http-max, doc: A vh-http if the request came over HTTP. }
      - { name: length, type: u32, doc: The arguments are the preceding vh-piece messages and have this length. }
      - { name: quiet, type: flag, doc: Discard the output of the request. Another execution has logged it. }
      - { name: now-ns, type: u64, doc: "Current time of the group, for a host that decides clock readings." }

  - name: vh-reply
    doc: From the host - a request ended.
    attributes:
      - { name: index, type: u64, required: true, doc: Its place in the log. }
      - { name: error, type: u32, required: true, doc: 0 or an errno of the service. }
      - { name: trace, type: u64, required: true, doc: Hash over the mutexes that it was granted. }
      - { name: data, type: binary, max-len: vh-reply-max, required: true, doc: Reply. }
      - { name: effect, type: u64, doc: "Hash over the order of its grants and the state that it showed, whatever snapshot the host began with." }

  - name: vh-wait
    doc: From the host - a thread waits for a time.
    attributes:
      - { name: index, type: u64, required: true, doc: Place of its request in the log. }
      - { name: thread, type: u64, required: true, doc: Name of the thread. }
      - { name: wait, type: u32, required: true, doc: Number of its wait. }
      - { name: delay-ns, type: u64, required: true, doc: How long. }

  - name: vh-wake
    doc: To the host - the time of a thread is up.
    attributes:
      - { name: index, type: u64, required: true, doc: Place of its request in the log. }
      - { name: thread, type: u64, required: true, doc: Name of the thread. }
      - { name: wait, type: u32, required: true, doc: Number of its wait. }

  - name: vh-decisions
    doc: In either direction - who got which mutex (LSA) or which value (semi-active), in this order.
    attributes:
      - { name: mutexes, type: u64, multi-attr: true, max-count: vh-decisions-max, doc: "Names of the mutexes, 0 for a value." }
      - { name: threads, type: u64, multi-attr: true, max-count: vh-decisions-max, doc: Names of the threads. }
      - { name: requests, type: u64, multi-attr: true, max-count: vh-decisions-max, doc: Places of their requests in the log. }
      - { name: values, type: u64, multi-attr: true, max-count: vh-decisions-max, doc: "The values, one for each mutex that is 0." }

  - name: vh-stable
    doc: To the host that decides - the number of its decisions that are in the log. Replies wait for them; requests wait if too many are missing.
    attributes:
      - { name: count, type: u64, required: true, doc: How many since it began to decide. }

  - name: vh-starved
    doc: From the host - a round of PDS lacks requests.
    attributes:
      - { name: missing, type: u32, required: true, doc: How many. }

  - name: vh-noop
    doc: To the host - empty requests of the log.
    attributes:
      - { name: count, type: u32, required: true, doc: How many. }

  - name: vh-lead
    doc: To the host - decide, or follow, from now on.
    attributes:
      - { name: leader, type: flag, doc: Decide. }
      - { name: now-ns, type: u64, doc: As in vh-request. }

  - name: vh-schedule
    doc: To the host, which has no request - go on with another scheduler.
    attributes:
      - { name: scheduler, type: u32, required: true, doc: enum vsched_kind. }
      - { name: observe, type: flag, doc: As of vh-begin. }
      - { name: changes, type: flag, doc: As of vh-begin. }

  - name: vh-snapshot
    doc: To the host, which has no request - make a snapshot. Answered by vh-chunk messages.
    attributes:
      - { name: index, type: u64, required: true, doc: Last entry that it has in it. }

  - name: vh-read
    doc: To the host, which has no request - a read-only request outside of the log. Answered by vh-result.
    attributes:
      - { name: number, type: u64, required: true, doc: "Its number; the uppermost bit is set, as of no place in the log." }
      - { name: time-ns, type: u64, required: true, doc: Time of the log. }
      - { name: operation, type: string, max-len: vh-op-max, required: true, doc: What to do. }
      - { name: args, type: binary, max-len: vh-args-max, required: true, doc: Arguments. }
      - { name: http, type: binary, max-len: vh-http-max, doc: A vh-http if the request came over HTTP. }

  - name: vh-result
    doc: From the host - a read-only request ended.
    attributes:
      - { name: number, type: u64, required: true, doc: Its number. }
      - { name: error, type: u32, required: true, doc: 0 or an errno of the service. }
      - { name: data, type: binary, max-len: vh-reply-max, required: true, doc: Reply. }

  - name: vh-ended
    doc: From the host - a request ended; what it came to goes into the next update (hot).
    attributes:
      - { name: index, type: u64, required: true, doc: Its place in the log. }
      - { name: len, type: u32, doc: Bytes of its reply. }

  - name: vh-collect
    doc: To the host, which has no request - the next piece of an update, of all that ended since the last one. Answered by vh-update.
    attributes: []

  - name: vh-update
    doc: From the host - a piece of an update.
    attributes:
      - { name: last, type: flag, doc: It is the last piece. }
      - { name: outcomes, type: nest, nested-attributes: vh-outcome, multi-attr: true, max-count: vh-outcomes-max, doc: What requests came to. }
      - { name: change, type: binary, max-len: vh-chunk-max, required: true, doc: Bytes of what they changed. }

  - name: vh-apply
    doc: To the host, which has no request - a piece of what the requests of another host changed.
    attributes:
      - { name: last, type: flag, doc: It is the last piece. }
      - { name: change, type: binary, max-len: vh-chunk-max, required: true, doc: Bytes. }

  - name: vh-call
    doc: From the host - a thread calls another virtual node. Said again to whoever leads anew.
    attributes:
      - { name: index, type: u64, required: true, doc: Place of its request in the log. }
      - { name: thread, type: u64, required: true, doc: Name of the thread. }
      - { name: wait, type: u32, required: true, doc: Number of its wait. }
      - { name: node, type: string, min-len: 1, max-len: vh-node-max, required: true, doc: Name of the virtual node that is called. }
      - { name: operation, type: string, min-len: 1, max-len: vh-op-max, required: true, doc: What to do. }
      - { name: args, type: binary, max-len: vh-args-max, required: true, doc: Arguments. }

  - name: vh-return
    doc: To the host - what a call of a thread came to.
    attributes:
      - { name: index, type: u64, required: true, doc: Place of its request in the log. }
      - { name: thread, type: u64, required: true, doc: Name of the thread. }
      - { name: wait, type: u32, required: true, doc: Number of its wait. }
      - { name: result, type: u32, required: true, doc: enum vn-result. }
      - { name: error, type: u32, required: true, doc: 0 or an errno of the service that was called. }
      - { name: data, type: binary, max-len: vh-reply-max, required: true, doc: Reply. }

  - name: vh-secret
    doc: To the host, before vh-begin or before the first request that needs it - the secret of the group.
    attributes:
      - { name: secret, type: binary, min-len: vh-secret-len, max-len: vh-secret-len, required: true, doc: Key of the random number generator. }
      - { name: since, type: u64, required: true, doc: "Log index after which it applies; 0: also to start, restore and snapshot." }

  - name: vh-piece
    doc: In either direction - part of the data of the vh-request, vh-reply or vh-result that follows the last piece.
    attributes:
      - { name: data, type: binary, max-len: vh-chunk-max, required: true, doc: Bytes. }

  - name: vh-http
    doc: Not sent by itself - the head of an HTTP request.
    attributes:
      - { name: method, type: binary, min-len: 1, max-len: 16, required: true, doc: Request method. }
      - { name: path, type: binary, max-len: 8192, required: true, doc: "Path after the name of the virtual node, not decoded." }
      - { name: query, type: binary, max-len: 8192, doc: "Query without the question mark, not decoded." }
      - { name: headers, type: binary, max-len: 24576, required: true, doc: "Names and values in turn, each ended by NUL." }
      - { name: user, type: binary, max-len: 256, doc: Name in the client's certificate. }
      - { name: long-path, type: flag, doc: The operation is only the first segment of the path because all of it is too long. }

  - name: vh-response
    doc: Not sent by itself - the head of an HTTP response. The body follows it in the data of the reply.
    attributes:
      - { name: status, type: u32, required: true, checks: {max: 599}, doc: "Status code; 0: derive it from the error." }
      - { name: headers, type: binary, max-len: vh-headers-max, required: true, doc: "Header lines, each ended by CRLF." }
      - { name: refused, type: flag, doc: The service was not invoked. The body is the reason. }

  - name: vh-audit
    doc: To the host, which has no request - hash the state. Answered by vh-state.
    attributes:
      - { name: index, type: u64, required: true, doc: Log index of the vn-audit. }

  - name: vh-state
    doc: From the host - the hash of the state.
    attributes:
      - { name: index, type: u64, required: true, doc: As in the vh-audit. }
      - { name: hash, type: u64, doc: Absent if the service cannot write its state. }
      - { name: cpu-ns, type: u64, required: true, doc: CPU time that hashing took. }
      - { name: canonical, type: flag, doc: The service's interface version requires equal states to have equal hashes. }

  - name: vh-revise
    doc: To the host, after vh-secret and before the first request that needs it - revision 3 of the execution rules applies.
    attributes:
      - { name: since, type: u64, required: true, doc: As in vh-secret. }
      - { name: revision4-since, type: u64, doc: As in vn-spec. The message is sent again when the group moves to revision 4. }
      - { name: revision5-since, type: u64, doc: The same for revision 5. }
