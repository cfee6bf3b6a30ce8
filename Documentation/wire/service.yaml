# SPDX-License-Identifier: GPL-2.0-or-later
name: service
protocol: xos-wire
type-base: 0x0b00
imports: [dserver]
doc: >-
  What a server program (through libxos) and the agent handoffd of its machine
  say to each other over a UNIX socket of type SOCK_SEQPACKET. Descriptors travel
  beside the messages (SCM_RIGHTS). A connection that neither side may use at the
  moment is parked - both hold its descriptor, so that it survives the end of
  either.

definitions:
  - name: svc-bytes-max
    type: const
    value: 98304
    doc: Bytes of a connection that are copied, each way, and both together.
  - name: svc-state-max
    type: const
    value: 4096
    doc: Longest state of the application in a copy, in bytes.

messages:
  - name: svc-listen
    doc: >-
      Program to agent. It serves this address and port and can give up and take
      over connections. First message. Answered by svc-welcome.
    attributes:
      - { name: server, type: addr, required: true, doc: Address and port it listens on. }
      - { name: name, type: string, max-len: 64, doc: Name of the program. }
      - { name: rescues, type: flag, doc: It can go on with connections of a member that died. }
      - { name: exclusive, type: flag, doc: The state of a connection must never be continued twice. }

  - name: svc-welcome
    doc: Agent to program. Registered, or refused.
    attributes:
      - { name: error, type: u32, required: true, doc: "0, or a positive errno." }
      - { name: member, type: string, max-len: 64, doc: Name of the node in the group. }

  - name: svc-release
    doc: >-
      Agent to program. Stop using a connection and hand it over. Answered by
      svc-released, with the descriptor beside it when error is 0.
    attributes:
      - { name: tx, type: id, required: true, doc: The move. }
      - { name: client, type: addr, required: true, doc: Address and port of the client end. }
      - { name: peer, type: addr, required: true, doc: "Agent that the connection goes to; kept while the connection is parked." }

  - name: svc-released
    doc: Program to agent. The connection is parked, or it stays.
    attributes:
      - { name: tx, type: id, required: true, doc: The move. }
      - { name: error, type: u32, required: true, doc: "0, or a positive errno." }
      - { name: app, type: binary, max-len: ds-app-max, doc: State of the application. }
      - { name: term, type: u32, doc: As in svc-copy. }

  - name: svc-park
    doc: >-
      Agent to program, with a descriptor. A connection arrives; keep it untouched
      until svc-go or svc-drop. Answered by svc-parked.
    attributes:
      - { name: tx, type: id, required: true, doc: The move. }
      - { name: client, type: addr, required: true, doc: Address and port of the client end. }
      - { name: peer, type: addr, required: true, doc: Agent that the connection comes from. }
      - { name: app, type: binary, max-len: ds-app-max, doc: State of the application. }
      - { name: rescued, type: flag, doc: Its member died; this is what was copied. }
      - { name: missing, type: u32, doc: Bytes of the client that are lost; it will not send them again. }
      - { name: committed, type: flag, doc: "The move was decided before a restart, so the program cannot refuse it." }

  - name: svc-parked
    doc: Program to agent. It is parked, or cannot be.
    attributes:
      - { name: tx, type: id, required: true, doc: The move. }
      - { name: error, type: u32, required: true, doc: "0, or a positive errno." }

  - name: svc-go
    doc: >-
      Agent to program. A parked connection is the program's now, with the state
      it was parked with - one that arrived, or one that does not leave after all.
    attributes:
      - { name: tx, type: id, required: true, doc: The move. }
      - { name: term, type: u32, doc: "Of a connection that arrived, as in svc-copied." }

  - name: svc-drop
    doc: Agent to program. Close a parked connection; it lives elsewhere.
    attributes:
      - { name: tx, type: id, required: true, doc: The move. }

  - name: svc-reoffer
    doc: >-
      Program to agent, with the descriptor, after svc-listen on a new socket - a
      connection that was parked when the agent went away.
    attributes:
      - { name: tx, type: id, required: true, doc: The move. }
      - { name: client, type: addr, required: true, doc: Address and port of the client end. }
      - { name: peer, type: addr, required: true, doc: Agent that it goes to or comes from. }
      - { name: arriving, type: flag, doc: It was parked by svc-park. }
      - { name: app, type: binary, max-len: ds-app-max, doc: State of the application. }

  - name: svc-copy
    doc: >-
      Program to agent, with the descriptor. Were this machine to die now, another member should go on like
      this. Answered by svc-copied. An exclusive program omits the descriptor to revoke the previous copy.
    attributes:
      - { name: client, type: addr, required: true, doc: Address and port of the client end. }
      - { name: number, type: u64, required: true, doc: Of this copy. }
      - { name: in, type: binary, max-len: svc-bytes-max, doc: Bytes that were read and are to be read again there. }
      - { name: out, type: binary, max-len: svc-bytes-max, doc: Bytes that are written next. }
      - { name: app, type: binary, max-len: svc-state-max, doc: State of the application. }
      - { name: keeper, type: u32, doc: As svc-copied said last. The agent may have been restarted since. }
      - { name: term, type: u32, doc: As svc-copied said last. }
      - { name: next-epoch, type: u32, doc: As svc-copied said last. }
      - { name: version, type: u64, doc: From the last svc-copied. }
      - { name: authority, type: u64, doc: From the last svc-copied. }

  - name: svc-copied
    doc: >-
      Agent to program. Another member has the copy, or not. EAGAIN also without being asked - who had it is gone, copy
      again. ESTALE - the connection lives elsewhere, close it; nothing of that gets out.
    attributes:
      - { name: client, type: addr, required: true, doc: Address and port of the client end. }
      - { name: number, type: u64, required: true, doc: Of the copy. }
      - { name: error, type: u32, doc: Positive errno. }
      - { name: keeper, type: u32, doc: "Number of the member that has it. To an exclusive program, also with an error: the assigned backup, or 0." }
      - { name: term, type: u32, doc: As in ds-copy. }
      - { name: next-epoch, type: u32, doc: "One more than the epoch in which the copy was made." }
      - { name: version, type: u64, doc: "To an exclusive program: as in ds-copy." }
      - { name: authority, type: u64, doc: "To an exclusive program: as in ds-copy." }

  - name: svc-uncopy
    doc: Program to agent. The connection ends; its copy is void.
    attributes:
      - { name: client, type: addr, required: true, doc: Address and port of the client end. }

  - name: svc-tls
    doc: >-
      Not sent on this socket - a TLS 1.3 connection after its handshake, as part of a program's state.
      It contains the traffic secrets.
    attributes:
      - { name: cipher, type: u32, required: true, doc: "AEAD algorithm, as GnuTLS numbers it." }
      - { name: rx-secret, type: binary, max-len: 48, required: true, doc: "Traffic secret of the client; its length selects the hash." }
      - { name: rx-seq, type: u64, required: true, doc: Number of the client's next record. }
      - { name: tx-secret, type: binary, max-len: 48, required: true, doc: Traffic secret of the server. }
      - { name: tx-seq, type: u64, required: true, doc: Number of the server's next record. }
      - { name: send-max, type: u32, required: true, checks: {min: 1, max: 16384}, doc: Longest record that the client accepts. }
      - { name: update-due, type: flag, doc: The client has requested a KeyUpdate. }
      - { name: clear, type: u32, doc: The input begins with this many bytes that are already decrypted. }

  - name: svc-guest
    doc: Not sent on this socket - a TLS client of an agent.
    attributes:
      - { name: tls, type: binary, max-len: svc-state-max, required: true, doc: An encoded svc-tls. }
      - { name: certificate, type: binary, max-len: svc-state-max, doc: "The client's certificate, DER." }
      - { name: issuer, type: binary, max-len: svc-state-max, doc: "The certificate of its issuer, DER." }

  - name: svc-front
    doc: Not sent on this socket - the state of a connection of frontd.
    attributes:
      - { name: tls, type: binary, max-len: ds-app-max, doc: An encoded svc-guest. }
      - { name: in, type: binary, max-len: ds-app-max, required: true, doc: "Input that was read and decrypted, and not forwarded." }
      - { name: out, type: binary, max-len: ds-app-max, required: true, doc: "Output that was encrypted, and not sent." }
      - { name: request, type: binary, max-len: ds-app-max, doc: During a download - the head of its request. }
      - { name: etag, type: binary, max-len: 256, doc: Its strong validator. }
      - { name: offset, type: u64, doc: Position of its next byte in the resource. }
      - { name: left, type: u64, doc: Bytes that the client is still to get. }
      - { name: last, type: flag, doc: The connection closes after the download. }

  - name: svc-drain
    doc: >-
      Program to agent. The program is about to exit, so drain this member until it has.
      Answered by svc-draining; the program repeats it to learn of changes.
    attributes: []

  - name: svc-draining
    doc: Agent to program. The state of its drain.
    attributes:
      - { name: error, type: u32, required: true, doc: "0: new clients go elsewhere. EINPROGRESS: not yet. EHOSTDOWN: no other member can take them." }
