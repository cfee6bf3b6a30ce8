# SPDX-License-Identifier: GPL-2.0-or-later
name: settings
protocol: xos-wire
type-base: 0x2100
doc: What the machines report about their settings, between nodes and on the control socket of xosd.

definitions:
  - { name: settings-report-len, type: const, value: 49152, doc: "Bytes of the reports of one machine's agents." }

messages:
  - name: settings-report
    doc: A node sends its report to another one, which responds with its own.
    attributes:
      - { name: machine, type: string, max-len: 63, required: true, doc: Name of the sender's machine. }
      - { name: text, type: binary, max-len: settings-report-len, required: true, doc: "Lines of a keyword, a setting and a value." }
      - { name: sent, type: u64, required: true, doc: "The requester's clock, returned in the response." }
      - { name: response, type: flag, doc: This is the response. }

  - name: settings-show
    doc: Collect the current reports of all machines. Answered by settings-machine messages.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }

  - name: settings-machine
    doc: The report of one machine.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: machine, type: string, max-len: 63, required: true, doc: Its name. }
      - { name: text, type: binary, max-len: settings-report-len, required: true, doc: "As in settings-report." }
      - { name: silent, type: flag, doc: "It has not responded, so the text is old or empty." }
