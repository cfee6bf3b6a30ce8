# SPDX-License-Identifier: GPL-2.0-or-later
name: reconfigure
protocol: xos-wire
stored: [reconfigure-stored]
type-base: 0x3200
imports: [overlay]
doc: Changing the replica count of a running grid.

definitions:
  - name: reconfigure-step
    type: enum
    doc: The steps of a change, in order. Each begins when all nodes have completed the previous one.
    entries:
      - { name: none, doc: "Take no part, or no longer; the change is cancelled." }
      - { name: check, doc: Report a ticket. }
      - { name: prepare, doc: "Finish transfers; a node that changes its class hands over its arc." }
      - { name: freeze, doc: "Allow no transfer, takeover or collection." }
      - { name: copy, doc: Merge the items of a majority of the old classes. }
      - { name: pause, doc: Begin no commit. }
      - { name: fence, doc: "Cast no vote, and wait until the open votes are decided." }
      - { name: seal, doc: "Durably stop serving, and merge the last changes." }
      - { name: resume, doc: Serve under the new count. }
  - name: reconfigure-role
    type: enum
    doc: What a node does during a change.
    entries:
      - { name: owner, doc: It keeps its arc until the commit. }
      - { name: learner, doc: It hands over its arc and copies a new class. }
      - { name: spare, doc: "It hands over its arc, because a learner runs on its machine." }

attribute-sets:
  - name: reconfigure-plan
    doc: One attempt to change the count.
    attributes:
      - { name: change, type: u64, checks: {min: 1}, required: true, doc: Its random identifier. }
      - { name: replicas, type: u8, checks: {min: 1, max: 7}, required: true, doc: The new count. }
      - { name: epoch, type: u64, required: true, doc: Epoch of all arcs after the commit. }
      - { name: recovered, type: u64, required: true, doc: For the grid record. }
      - { name: rtt-ms, type: u16, required: true, doc: Longest round trip from the change coordinator. }
      - { name: heads, type: nest, nested-attributes: node, multi-attr: true, max-count: 7, doc: The first node of each old and new class. }
      - { name: vacant, type: u8, checks: {max: 127}, doc: A bit for each old class that has no node. }
  - name: reconfigure-stored
    doc: Stored - the part of ring-record that concerns the replica count.
    attributes:
      - { name: record, type: binary, max-len: 30, required: true, doc: The grid record. }
      - { name: plan, type: nest, nested-attributes: reconfigure-plan, doc: The change for which the node is sealed. }
      - { name: role, type: u8, enum: reconfigure-role, required: true, doc: Its role in that change. }
      - { name: class, type: u8, checks: {max: 6}, required: true, doc: The class of a learner. }
      - { name: promised, type: u64, required: true, doc: Highest ballot promised. }
      - { name: accepted, type: u64, required: true, doc: "Highest ballot accepted, or 0." }
      - { name: commit, type: flag, doc: That ballot commits the change. }
      - { name: damaged, type: flag, doc: The node substitutes for a vacant class and has lost records since its seal. }

messages:
  - name: reconfigure-notice
    doc: Carries the sender's grid record to a node of another generation.
    attributes:
      - { name: grid, type: u64, required: true, doc: Identity of the grid. }

  - name: reconfigure-request
    doc: From the change coordinator, repeated as a heartbeat.
    attributes:
      - { name: grid, type: u64, required: true, doc: Identity of the grid. }
      - { name: plan, type: nest, nested-attributes: reconfigure-plan, required: true, doc: As far as it is known. }
      - { name: step, type: u8, enum: reconfigure-step, required: true, doc: The current step. }
      - { name: ticket, type: u64, required: true, doc: From the receiver's first report. }
      - { name: role, type: u8, enum: reconfigure-role, required: true, doc: The receiver's role. }
      - { name: class, type: u8, checks: {max: 6}, required: true, doc: The class of a learner. }
      - { name: streamed, type: flag, doc: "Always set, because a node of release 0.4.0 takes no part without it." }

  - name: reconfigure-report
    doc: The response to reconfigure-request; also sent when a step is complete.
    attributes:
      - { name: change, type: u64, required: true, doc: From the plan. }
      - { name: completed, type: u8, enum: reconfigure-step, required: true, doc: "The last step completed; none if the node takes no part." }
      - { name: ticket, type: u64, required: true, doc: Changes when the node restarts or withdraws. }
      - { name: epoch, type: u64, required: true, doc: Highest epoch of its arc and its horizon. }
      - { name: recovered, type: u64, required: true, doc: Highest counter among its votes that recovery has committed. }
      - { name: copied, type: u64, required: true, doc: Items that it has received. }
      - { name: moved, type: u64, doc: "Items that it has sent, compared or purged since its start." }

  - { name: reconfigure-pull, unused-since: 0.4.0 }

  - { name: reconfigure-items, unused-since: 0.4.0 }

  - name: reconfigure-ballot
    doc: Paxos for the outcome of a change; only a sealed node sends it.
    attributes:
      - { name: grid, type: u64, required: true, doc: Identity of the grid. }
      - { name: change, type: u64, required: true, doc: From the plan. }
      - { name: ballot, type: u64, required: true, doc: Ballot 1 belongs to the change coordinator. }
      - { name: accept, type: flag, doc: The second phase. }
      - { name: commit, type: flag, doc: Its value. }

  - name: reconfigure-vote
    doc: The durable state of an acceptor.
    attributes:
      - { name: change, type: u64, required: true, doc: From the request. }
      - { name: promised, type: u64, required: true, doc: Highest ballot promised. }
      - { name: accepted, type: u64, required: true, doc: "Highest ballot accepted, or 0." }
      - { name: commit, type: flag, doc: That ballot commits the change. }
      - { name: cancelled, type: flag, doc: The sender knows that the change cannot commit. }

  - name: reconfigure-command
    doc: On the control socket of xosd. The response is reconfigure-state, then ctl-done.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: replicas, type: u8, checks: {min: 1, max: 7}, doc: The count to change to; absent to query. }

  - name: reconfigure-state
    doc: The replica count, and the last change that this node has coordinated.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: replicas, type: u8, required: true, doc: "The current count; 0 if it is not known." }
      - { name: generation, type: u32, required: true, doc: Changes since the grid was founded. }
      - { name: target, type: u8, required: true, doc: "The count that is being changed to, or 0." }
      - { name: text, type: string, max-len: 511, required: true, doc: "The progress, or why the change has failed." }

  - name: reconfigure-query
    doc: Like reconfigure-command without a count, but permitted to every user.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }

  - name: reconfigure-progress
    doc: From the change coordinator to all members, and from them to client agents.
    attributes:
      - { name: grid, type: u64, required: true, doc: Identity of the grid. }
      - { name: command, type: u64, required: true, doc: Identifies all attempts of one command. }
      - { name: running, type: flag, doc: The change has not ended. }
      - { name: replicas, type: u8, checks: {min: 1, max: 7}, required: true, doc: The new count. }
      - { name: step, type: u8, enum: reconfigure-step, required: true, doc: The current step. }
      - { name: obstacle, type: u8, required: true, doc: "What delays or has ended it; see reconfigure.h." }
      - { name: addr, type: addr, doc: The node that the obstacle concerns. }
      - { name: machine, type: string, max-len: 63, required: true, doc: Its machine. }
      - { name: machines, type: u32, required: true, doc: Machines that store keys. }
      - { name: copied, type: u64, required: true, doc: Items that all nodes have received. }

  - name: reconfigure-cancel
    doc: To the sender of reconfigure-progress, repeated until the change ends.
    attributes:
      - { name: command, type: u64, required: true, doc: From that message. }

  - name: reconfigure-fetch
    doc: A request of a streamed copy, to a frozen owner.
    attributes:
      - { name: change, type: u64, required: true, doc: From the plan. }
      - { name: query-id, type: u64, required: true, doc: Identifies the stream. }
      - { name: range, type: nest, nested-attributes: ring-arc, required: true, doc: All keys that the sender copies from the receiver. }
      - { name: from, type: binary, max-len: key-len, required: true, doc: First key wanted. }
      - { name: changes, type: u64, required: true, doc: Position in the change log up to which the sender has stored the records. }
      - { name: tail, type: flag, doc: "The sender has the range, and wants only changes." }
      - { name: stream, type: binary, max-len: 16640, required: true, doc: A copy-request. }

  - name: reconfigure-page
    doc: The response to reconfigure-fetch.
    attributes:
      - { name: query-id, type: u64, required: true, doc: From the request. }
      - { name: horizon, type: binary, max-len: 256, required: true, doc: The sender's collection horizon. }
      - { name: stream, type: binary, max-len: 207104, doc: A copy-page. }
