# SPDX-License-Identifier: GPL-2.0-or-later
name: acme
protocol: xos-wire
stored: [acme-record, acme-job]
type-base: 0x3900
doc: Orders of certificates by ACME. They are stored, not sent. Times are seconds since 1970.

messages:
  - name: acme-record
    doc: The entry "acme HOSTNAME" of the desired state.
    attributes:
      - { name: obtained, type: u64, required: true, doc: When the current certificate was obtained. }
      - { name: expires, type: u64, required: true, doc: Its expiry; 0 if there is none. }
      - { name: directory, type: u32, required: true, doc: Checksum of the setting acme.directory for it. }
      - { name: attempts, type: u32, required: true, doc: Orders that have begun since then. }
      - { name: attempted, type: u64, required: true, doc: "Start of the last order, or the last renewal of its lease." }
      - { name: settings, type: u32, required: true, doc: Checksum of acme.directory and acme.email for that order. }
      - { name: machine, type: string, max-len: 255, required: true, doc: The machine that ran it. }
      - { name: running, type: flag, doc: It has no result yet. }
      - { name: error, type: string, max-len: 240, required: true, doc: Why the last completed order failed; empty if it did not. }
      - { name: requested, type: flag, doc: "An administrator has requested an order, or one was stopped." }
      - { name: switching, type: flag, doc: All attempts were made at other directories than that of the certificate. }
      - { name: advised, type: u64, doc: "A time in the renewal window that the authority suggests for the certificate (RFC 9773)." }

  - name: acme-job
    doc: An order that is due on this machine. Release 0.4.0 writes it to the file acme-job in the run directory.
    attributes:
      - { name: name, type: string, min-len: 1, max-len: 255, required: true, doc: The host name. }
      - { name: version, type: u64, required: true, doc: Of its record; 0 if it has none. }
      - { name: settings, type: u32, required: true, doc: As in the record. }
      - { name: directory, type: string, min-len: 1, max-len: 255, required: true, doc: URL of the ACME directory. }
      - { name: email, type: string, max-len: 255, required: true, doc: "The account's contact, or empty." }
      - { name: survey, type: flag, doc: "No order is due. Query the renewal windows of all sites for which this machine is responsible." }
