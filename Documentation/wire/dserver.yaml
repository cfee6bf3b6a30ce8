# SPDX-License-Identifier: GPL-2.0-or-later
name: dserver
protocol: xos-wire
stored: [ds-group, ds-commit, ds-donated]
type-base: 0x0a00
doc: >-
  What the agents of a distributed server say to each other - who is in the
  group, and how one connection moves from a member (the donor) to another one
  (the acceptor). All messages travel on streams.

definitions:
  - name: ds-name-max
    type: const
    value: 64
    doc: Longest name of a member or a vip, in bytes.
  - name: ds-listening-max
    type: const
    value: 128
    doc: Bytes of a member's list of listening ports.
  - name: ds-served-max
    type: const
    value: 32
    doc: Bytes of a member's list of served ports.
  - name: ds-member-max
    type: const
    value: 128
    doc: Largest number of members of a group, the contact node included.
  - name: ds-queue-max
    type: const
    value: 900000
    doc: Longest queue of a connection that moves, in bytes; each direction has one.
  - name: ds-record-max
    type: const
    value: 901000
    doc: Longest encoded ds-tcp, in bytes; both queues together and the rest.
  - name: ds-app-max
    type: const
    value: 65536
    doc: Longest state of the application for one connection, in bytes.
  - name: ds-text-max
    type: const
    value: 256
    doc: Longest reason, in bytes.
  - name: ds-copy-max
    type: const
    value: 114688
    doc: Longest encoded ds-tcp of a copy, in bytes.
  - name: ds-clients-max
    type: const
    value: 128
    doc: Largest number of entries in a ds-clients message.
  - name: ds-member-state
    type: enum
    doc: What a member is given.
    entries:
      - name: active
        doc: New connections, and those that it has.
      - name: draining
        doc: Only the connections that it has.
      - name: down
        doc: Nothing.
  - name: ds-member-life
    type: enum
    doc: What the contact node hears of a member.
    entries:
      - name: alive
        doc: Its agent answers.
      - name: suspected
        doc: Its agent is silent. The member gets no new clients and keeps those that it has.
      - name: failed
        doc: Its host is silent as well. The member is given nothing.
  - name: ds-fitness
    type: enum
    doc: Whether a node should be the contact node, best first.
    entries:
      - name: fit
        doc: It can be.
      - name: leaving
        doc: Its machine is drained, or its agent is stopping.
      - name: no-uplink
        doc: The clients' packets cannot reach it.

attribute-sets:
  - name: ds-member
    doc: A member of a group.
    attributes:
      - { name: number, type: u32, required: true, checks: {min: 1}, doc: "Number, never given to another member of the vip." }
      - { name: name, type: string, min-len: 1, max-len: ds-name-max, required: true, doc: Name of the node. }
      - { name: addr, type: addr, required: true, doc: "Its own (care-of) address and the port of its agent." }
      - { name: weight, type: u32, required: true, checks: {max: 1000}, doc: Share of new clients relative to others. }
      - { name: state, type: u32, enum: ds-member-state, required: true, doc: What it is given. }
      - { name: contact, type: flag, doc: It is the contact node. }
      - { name: life, type: u32, enum: ds-member-life, doc: "What the contact node hears of it; alive when absent." }
      - { name: epoch, type: u32, doc: "Rises when backups may take over its connections; it keeps a copied connection only after a ds-claim." }
      - { name: since, type: u64, doc: "Version of the group since which it can keep copies; it may have missed earlier ones." }
      - { name: boot, type: u64, doc: "As in ds-join." }
      - { name: unhealthy, type: flag, doc: "Its server is down; it gets no new clients while another member can take them." }
      - { name: self-drained, type: flag, doc: "It drains at its own request, and only while that lasts." }
      - { name: deadline-s, type: u32, doc: Time after which its drain closes the connections that cannot move. }
      - { name: closed, type: binary, max-len: ds-served-max, doc: "With unhealthy: only these ports are affected, two bytes each." }
      - { name: old-module, type: flag, doc: Ignored. Release 0.4.0 stored it. }

  - name: ds-client
    doc: An entry of the contact node's client table.
    attributes:
      - { name: client, type: addr, required: true, doc: "Address of the client, and port for one connection; 0 for all." }
      - { name: server, type: addr, required: true, doc: Address and port of the server end; the port counts for one connection. }
      - { name: member, type: u32, required: true, doc: Number of the member that serves. }
      - { name: doubt, type: flag, doc: "The member is giving it away and does not know the end; another one's word counts more." }

messages:
  - name: ds-join
    doc: >-
      A member asks the contact node for the group of a vip. Sent twice a second: it is
      also the member's sign of life.
    attributes:
      - { name: vip, type: addr, required: true, doc: Address and port of the vip. }
      - { name: name, type: string, min-len: 1, max-len: ds-name-max, required: true, doc: Name of the asking node. }
      - { name: version, type: u64, required: true, doc: Version of the group that it has; 0 for none. }
      - { name: left, type: u32, doc: Connections that it still has while it drains. }
      - { name: standby, type: flag, doc: Sent by the standby of the contact node; answered by ds-here when nothing is new. }
      - { name: sync, type: flag, doc: The standby wants the whole client table. }
      - { name: copies, type: u32, doc: Copies of connections that it keeps for others. }
      - { name: moved, type: u64, doc: Connections that it has moved away since it drains. }
      - { name: rate, type: u32, doc: "Of these in a second, until the last one." }
      - { name: boot, type: u64, doc: "Drawn at random when the agent started. Copies that were kept by one with another number are lost." }
      - { name: listening, type: binary, max-len: ds-listening-max, doc: "Ports of the vip that have a listener, two bytes each. Absent when not known." }
      - { name: served, type: binary, max-len: ds-served-max, doc: "Ports of the vip on which it has accepted connections, two bytes each." }
      - { name: failing, type: flag, doc: A configured health check fails. }
      - { name: abandoned, type: u32, doc: "A program of the member has died; the backups are to take over the connections of this epoch." }
      - { name: stored, type: flag, doc: "With standby: this version of the group is durable there." }
      - { name: drain, type: flag, doc: The member requests to be drained. }
      - { name: fitness, type: u32, enum: ds-fitness, doc: Whether it should be the contact node. }
      - { name: down, type: binary, max-len: ds-served-max, doc: "Ports whose server fails its check, two bytes each." }
      - { name: leaderless, type: flag, doc: "The vip belongs to a program, and the member cannot reach its leader." }
      - { name: old-module, unused-since: 0.4.0 }

  - name: ds-group
    doc: >-
      The contact node tells a member who is in the group. A version that is not
      above the one that the member has changes nothing.
    attributes:
      - { name: vip, type: addr, required: true, doc: Address and port of the vip. }
      - { name: version, type: u64, required: true, doc: Rises with each change. }
      - { name: next-number, type: u32, required: true, doc: Number that the next new member gets. }
      - name: members
        type: nest
        nested-attributes: ds-member
        multi-attr: true
        max-count: ds-member-max
        doc: Members, the contact node among them.
      - { name: generation, type: u64, doc: "As in ds-roles, of the pair that issued this version." }

  - name: ds-here
    doc: Contact node to standby. It lives.
    attributes:
      - { name: vip, type: addr, required: true, doc: Address and port of the vip. }
      - { name: version, type: u64, required: true, doc: Version of the group. }
      - { name: entries, type: u64, required: true, doc: Entries of the client table sent since the standby last got all. }
      - { name: fitness, type: u32, enum: ds-fitness, doc: A standby with a better one takes over. }

  - name: ds-clients
    doc: >-
      Contact node to standby - entries of the client table, new or all. Member to a new contact node - the
      connections that it has.
    attributes:
      - { name: vip, type: addr, required: true, doc: Address and port of the vip. }
      - { name: first, type: flag, doc: All entries follow from here on. }
      - name: clients
        type: nest
        nested-attributes: ds-client
        multi-attr: true
        max-count: ds-clients-max
        doc: Entries.

  - name: ds-prepare
    doc: >-
      Donor to acceptor. Get ready for a connection - hold its packets from now
      on. Answered by ds-ready or ds-abort.
    attributes:
      - { name: tx, type: id, required: true, doc: "The move, drawn at random by the donor." }
      - { name: vip, type: addr, required: true, doc: Vip that the connection belongs to. }
      - { name: server, type: addr, required: true, doc: Address and port of the server end. }
      - { name: client, type: addr, required: true, doc: Address and port of the client end. }
      - { name: term, type: u32, doc: Of the copies that the acceptor makes. }
      - { name: epoch, type: u32, doc: "Epoch of the donor. One that was given up, and does not know it yet, has nothing to give." }
      - { name: acceptor-epoch, type: u32, doc: "Epoch of the acceptor. One that was given up, and does not know it yet, would take what it gets now for lost." }

  - name: ds-ready
    doc: Acceptor to donor. Packets of the connection are held; send its state.
    attributes:
      - { name: tx, type: id, required: true, doc: The move. }

  - name: ds-state
    doc: >-
      Donor to acceptor. The frozen connection. From here on the acceptor alone
      decides - ds-committed or ds-abort.
    attributes:
      - { name: tx, type: id, required: true, doc: The move. }
      - { name: record, type: binary, max-len: ds-record-max, required: true, doc: An encoded ds-tcp. }
      - { name: app, type: binary, max-len: ds-app-max, doc: State of the application. }
      - { name: term, type: u32, doc: "As in ds-prepare. A donor whose agent has restarted may have learned of a higher one since." }

  - name: ds-committed
    doc: >-
      Acceptor to donor. The connection lives at the acceptor, durably decided.
      The donor closes its socket in silence and keeps diverting.
    attributes:
      - { name: tx, type: id, required: true, doc: The move. }

  - name: ds-abort
    doc: >-
      Acceptor to donor. The move does not happen, and never will. The donor stops
      diverting, goes on with the connection and says ds-aborted. Also the answer
      to ds-query about a move that the acceptor does not know.
    attributes:
      - { name: tx, type: id, required: true, doc: The move. }
      - { name: error, type: u32, doc: "Positive errno; ENOENT only when the acceptor does not know the move." }
      - { name: text, type: string, max-len: ds-text-max, doc: Why. }

  - name: ds-aborted
    doc: >-
      Donor to acceptor. The donor does not divert packets of the connection any
      more; the acceptor may forget it. Also sent by a donor that changes its mind
      before ds-state.
    attributes:
      - { name: tx, type: id, required: true, doc: The move. }

  - name: ds-query
    doc: Donor to acceptor. What became of it? Answered by ds-committed or ds-abort.
    attributes:
      - { name: tx, type: id, required: true, doc: The move. }

  - name: ds-repoint
    doc: Acceptor to contact node. Give the packets of the connection to this member.
    attributes:
      - { name: tx, type: id, required: true, doc: The move. }
      - { name: vip, type: addr, required: true, doc: Vip that the connection belongs to. }
      - { name: server, type: addr, required: true, doc: Address and port of the server end. }
      - { name: client, type: addr, required: true, doc: Address and port of the client end. }
      - { name: member, type: u32, required: true, doc: Number of the acceptor. }
      - { name: reply-to, type: addr, doc: "The acceptor's agent, when the contact node passes it on to its standby, which then answers." }
      - { name: old, type: flag, doc: "With reply-to: steered before, only to be answered." }

  - name: ds-repointed
    doc: Contact node, or its standby, to acceptor. Done.
    attributes:
      - { name: tx, type: id, required: true, doc: The move. }
      - { name: error, type: u32, doc: Positive errno when it was refused. }

  - name: ds-finish
    doc: >-
      Acceptor to donor. The contact node gives packets to the acceptor; the donor
      diverts stragglers for some seconds more, then forgets the connection.
    attributes:
      - { name: tx, type: id, required: true, doc: The move. }

  - name: ds-finished
    doc: Donor to acceptor. Heard ds-finish; the acceptor forgets the move.
    attributes:
      - { name: tx, type: id, required: true, doc: The move. }

  - name: ds-tcp
    doc: >-
      A TCP connection that at least one end may still send on, as TCP_REPAIR takes it out of a
      kernel and puts it into another one. Sequence numbers are those of the first
      byte of each queue.
    attributes:
      - { name: format, type: u32, required: true, checks: {min: 1}, doc: "Version of the record, 1." }
      - { name: server, type: addr, required: true, doc: Local address and port. }
      - { name: client, type: addr, required: true, doc: Remote address and port. }
      - { name: state, type: u8, required: true, doc: "TCP state as in tcp_info, 1 or 8." }
      - { name: snd-seq, type: u32, required: true, doc: Sequence number of the first byte of the send queue. }
      - { name: rcv-seq, type: u32, required: true, doc: Sequence number of the first byte of the receive queue. }
      - { name: snd-queue, type: binary, max-len: ds-queue-max, required: true, doc: Bytes that the client has not acknowledged. }
      - { name: unsent, type: u32, required: true, doc: Bytes at the end of snd-queue that were never sent. }
      - { name: rcv-queue, type: binary, max-len: ds-queue-max, required: true, doc: Bytes that the application has not read. }
      - { name: mss, type: u16, required: true, doc: "Clamp of the segment size, in bytes." }
      - { name: options, type: u8, required: true, doc: "TCPI_OPT_ bits of tcp_info - timestamps, SACK, window scale, ECN." }
      - { name: snd-wscale, type: u8, required: true, checks: {max: 14}, doc: Shift of the client's windows. }
      - { name: rcv-wscale, type: u8, required: true, checks: {max: 14}, doc: Shift of our windows. }
      - { name: timestamp, type: u32, required: true, doc: Timestamp clock of the connection (RFC 7323). }
      - { name: snd-wl1, type: u32, required: true, doc: Sequence number of the segment that last updated the send window. }
      - { name: snd-wnd, type: u32, required: true, doc: "Send window, in bytes." }
      - { name: max-window, type: u32, required: true, doc: "Largest send window seen, in bytes." }
      - { name: rcv-wnd, type: u32, required: true, doc: "Receive window, in bytes." }
      - { name: rcv-wup, type: u32, required: true, doc: Next byte expected when the receive window was last told. }
      - { name: cwnd, type: u32, required: true, doc: "Congestion window, in segments." }
      - { name: ssthresh, type: u32, required: true, doc: "Slow start threshold, in segments." }
      - { name: congestion, type: string, max-len: 16, doc: Name of the congestion control. }
      - { name: nodelay, type: flag, doc: TCP_NODELAY is set. }
      - { name: keepalive, type: flag, doc: SO_KEEPALIVE is set. }
      - { name: keepidle-s, type: u32, doc: "TCP_KEEPIDLE, seconds." }
      - { name: keepintvl-s, type: u32, doc: "TCP_KEEPINTVL, seconds." }
      - { name: keepcnt, type: u32, doc: TCP_KEEPCNT. }
      - { name: user-timeout-ms, type: u32, doc: "TCP_USER_TIMEOUT, milliseconds." }
      - { name: tclass, type: u32, doc: "IPV6_TCLASS, 0 to 255." }

  - name: ds-commit
    doc: >-
      Not sent - what the acceptor writes to its store before a connection thaws,
      so that it can complete the move after a crash. The record follows in items
      of its own.
    attributes:
      - { name: tx, type: id, required: true, doc: The move. }
      - { name: vip, type: addr, required: true, doc: Vip that the connection belongs to. }
      - { name: server, type: addr, required: true, doc: Address and port of the server end. }
      - { name: client, type: addr, required: true, doc: Address and port of the client end. }
      - { name: donor, type: addr, required: true, doc: Where the donor's agent listens. }
      - { name: committed, type: flag, doc: Decided; absent while the acceptor only holds packets. }
      - { name: live, type: flag, doc: The application has it. }
      - { name: record-len, type: u32, doc: Bytes of the record. }
      - { name: app, type: binary, max-len: ds-app-max, doc: State of the application. }
      - { name: term, type: u32, doc: Of the copies that the acceptor makes. }

  - name: ds-donated
    doc: >-
      Not sent - what a donor writes to its store when it begins to divert a
      connection.
    attributes:
      - { name: tx, type: id, required: true, doc: The move. }
      - { name: vip, type: addr, required: true, doc: Vip that the connection belongs to. }
      - { name: server, type: addr, required: true, doc: Address and port of the server end. }
      - { name: client, type: addr, required: true, doc: Address and port of the client end. }
      - { name: acceptor, type: addr, required: true, doc: Where the acceptor's agent listens. }
      - { name: committed, type: flag, doc: The acceptor said so. }

  - name: ds-copy
    doc: >-
      Owner of a connection to the member that keeps its copy (the keeper). With this it can go on when
      the owner dies. It takes the place of the copy before it. Answered by ds-copied.
    attributes:
      - { name: vip, type: addr, required: true, doc: Vip that the connection belongs to. }
      - { name: server, type: addr, required: true, doc: Address and port of the server end. }
      - { name: client, type: addr, required: true, doc: Address and port of the client end. }
      - { name: number, type: u64, required: true, doc: "Of this copy; rises." }
      - { name: epoch, type: u32, required: true, doc: Epoch of the owner. }
      - { name: version, type: u64, required: true, doc: Version of the group that the owner knows. }
      - { name: term, type: u32, required: true, doc: How often the connection has changed its machine. The owner of the highest is right. }
      - { name: record, type: binary, max-len: ds-copy-max, required: true, doc: An encoded ds-tcp. }
      - { name: app, type: binary, max-len: ds-app-max, doc: State of the application. }
      - { name: boot, type: u64, doc: "Of the owner, as in ds-join." }
      - { name: authority, type: u64, doc: "Of an exclusive connection: identifies the term and incarnation of the contact node when the backup was assigned." }
      - { name: sequence, type: u64, doc: "Of an exclusive connection: increases with each ds-copy and ds-uncopy of the owner's agent." }

  - name: ds-copied
    doc: Keeper to owner. It has the copy, or not.
    attributes:
      - { name: vip, type: addr, required: true, doc: Vip that the connection belongs to. }
      - { name: server, type: addr, required: true, doc: Address and port of the server end. }
      - { name: client, type: addr, required: true, doc: Address and port of the client end. }
      - { name: number, type: u64, required: true, doc: Of the copy. }
      - { name: error, type: u32, doc: "Positive errno; ESTALE when the connection is not the owner's any more." }
      - { name: term, type: u32, doc: "As in ds-copy, when it is more than that said: the owner's agent was restarted." }
      - { name: confirms, unused-since: 0.4.0 }
      - { name: voided, type: flag, doc: This is such an answer. }

  - name: ds-uncopy
    doc: Owner to keeper. The connection has ended, or moves; the copy is void.
    attributes:
      - { name: vip, type: addr, required: true, doc: Vip that the connection belongs to. }
      - { name: server, type: addr, required: true, doc: Address and port of the server end. }
      - { name: client, type: addr, required: true, doc: Address and port of the client end. }
      - { name: number, type: u64, doc: "Requests a ds-copied with this number, for which a move waits." }
      - { name: epoch, type: u32, doc: "With number: epoch of the owner. A keeper that knows another one does not answer." }
      - { name: authority, type: u64, doc: "With number: as in ds-copy." }
      - { name: boot, type: u64, doc: "With sequence: as in ds-copy." }
      - { name: sequence, type: u64, doc: As in ds-copy. }

  - name: ds-claim
    doc: >-
      Keeper to contact node. The owner was given up; may this member go on with the connection? Its packets
      come to the keeper from then on. Answered by ds-claimed.
    attributes:
      - { name: vip, type: addr, required: true, doc: Vip that the connection belongs to. }
      - { name: server, type: addr, required: true, doc: Address and port of the server end. }
      - { name: client, type: addr, required: true, doc: Address and port of the client end. }
      - { name: owner, type: u32, required: true, doc: Number of the member that was given up. }
      - { name: epoch, type: u32, required: true, doc: Epoch of the owner when the copy was made. }
      - { name: version, type: u64, required: true, doc: As in ds-copy. }
      - { name: retain, type: flag, doc: "The sender is the owner and wants to keep the connection. The version is 0." }
      - { name: authority, type: u64, doc: "As in ds-copy. Any other contact node refuses the claim." }

  - name: ds-claimed
    doc: Contact node to keeper. The connection is the keeper's, or not.
    attributes:
      - { name: vip, type: addr, required: true, doc: Vip that the connection belongs to. }
      - { name: server, type: addr, required: true, doc: Address and port of the server end. }
      - { name: client, type: addr, required: true, doc: Address and port of the client end. }
      - { name: error, type: u32, doc: Positive errno when it is refused. }
      - { name: retained, type: u32, doc: "In the answer to an owner: the epoch of its claim." }

  - name: ds-probe
    doc: >-
      Standby to member, when the contact node is silent; the member forwards it to the contact
      node. Each recipient answers with ds-alive.
    attributes:
      - { name: vip, type: addr, required: true, doc: Address and port of the vip. }

  - name: ds-alive
    doc: Answer to ds-probe. A member forwards the contact node's answer to the standby.
    attributes:
      - { name: vip, type: addr, required: true, doc: Address and port of the vip. }
      - { name: contact, type: flag, doc: The contact node has answered. }

  - name: ds-conns
    doc: >-
      Member to contact node, periodically. The member's connections, whose clients the contact node
      notifies if the member fails.
    attributes:
      - { name: vip, type: addr, required: true, doc: Address and port of the vip. }
      - { name: first, type: flag, doc: A new list begins and replaces the previous one. }
      - name: clients
        type: nest
        nested-attributes: ds-client
        multi-attr: true
        max-count: ds-clients-max
        doc: Connections.

  - name: ds-roles
    doc: >-
      The contact node and standby that the grid has picked. It precedes ds-group, and is the reply to
      a node that may be acting on an earlier choice.
    attributes:
      - { name: vip, type: addr, required: true, doc: Address and port of the vip. }
      - { name: generation, type: u64, required: true, doc: The highest one counts. }
      - { name: contact, type: addr, required: true, doc: The agent that takes the role if neither has it. }
      - { name: standby, type: addr, doc: The other one. }

  - name: ds-beacon
    doc: >-
      A contact node broadcasts this on the clients' network, in an Ethernet frame instead of a stream. Of two
      contact nodes the better one keeps the address; the attributes from serves on are compared in order.
    attributes:
      - { name: vip, type: addr, required: true, doc: Address and port of the vip. }
      - { name: holds, type: flag, doc: The sender announces the address. }
      - { name: serves, type: flag, doc: A member that it reaches can serve clients. }
      - { name: quorum, type: flag, doc: It reaches the grid's store. }
      - { name: reached, type: u32, required: true, doc: "Members that it reaches, including itself." }
      - { name: generation, type: u64, required: true, doc: As in ds-roles. }
      - { name: term, type: u32, required: true, doc: Takeovers that its group has had. }
      - { name: sender, type: addr, required: true, doc: Its agent. }

  - name: ds-address-probe
    doc: An hctl-address-probe that another agent has received.
    attributes:
      - { name: id, type: u64, required: true, doc: Identifies the request. }
      - { name: addr, type: addr, required: true, doc: The address. }
      - { name: dev, type: string, max-len: 15, required: true, doc: As in vip-spec. }

  - name: ds-address-probed
    doc: The response to ds-address-probe.
    attributes:
      - { name: id, type: u64, required: true, doc: Of the request. }
      - { name: error, type: u32, required: true, checks: {max: 4095}, doc: "As for hctl-address-probe, positive; 0 if the address is unused." }
      - { name: text, type: string, max-len: ds-text-max, required: true, doc: The other host or the reason. }
