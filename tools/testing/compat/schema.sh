#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# scripts/check-schema on edited copies of the specifications: it accepts what is
# compatible and names each kind of break.

. "$(dirname "$0")/../selftests/xos/lib.sh"

# Read edits from standard input, apply them to a fresh copy, run the check on it.
check_edited() {
	rm -rf "$XOS_TMP/tree"
	mkdir "$XOS_TMP/tree"
	(cd "$XOS_TOP" && cp -r --parents Documentation/{wire,netlink} scripts/genlib "$XOS_TMP/tree")
	"$XOS_TOP/tools/testing/compat/lib/edit-spec" "$XOS_TMP/tree/Documentation" ||
		bail "cannot edit the specifications"
	"$XOS_TOP/scripts/check-schema" --last --root "$XOS_TMP/tree" >"$XOS_TMP/report" 2>&1
}

reports() { # description, pattern
	run_ok "$1" grep -E -- "$2" "$XOS_TMP/report"
}

check_edited <<'EOF'
dht append attribute-sets/dht-vote/attributes {name: extra, type: u8, doc: x}
dht append attribute-sets {name: extra, doc: x, attributes: [{name: a, type: u8, required: true, doc: x}]}
dht append definitions/dht-status/entries {name: extra, doc: x}
dht update definitions/dht-votes {value: 200, doc: Other words.}
suspect append messages {name: suspect-extra, doc: x, attributes: [{name: a, type: u8, required: true, doc: x}]}
xos_lookup append attribute-sets/key/attributes {name: extra, type: u32}
xos_lookup append operations/list/key-set/do/request/attributes extra
xos_lookup update attribute-sets/table/attributes/lease-ms/checks {max: 9000000}
EOF
is "$? $(cat "$XOS_TMP/report")" "0 " "appended entries, larger limits and new text are compatible"

check_edited <<'EOF'
dht prepend attribute-sets/dht-record/attributes {name: extra, type: u8, doc: x}
dht update attribute-sets/dht-vote/attributes/voters {type: u16}
dht update attribute-sets/dht-vote/attributes/copy {required: true}
dht update attribute-sets/dht-vote/attributes/age {required: false}
dht update attribute-sets/dht-vote/attributes/accepted-round {multi-attr: true, max-count: 2}
dht update attribute-sets/dht-vote/attributes/end {max-len: 10, min-len: 2}
dht update attribute-sets/dht-vote/attributes/state {enum: dht-status}
dht remove attribute-sets/dht-vote/attributes unsure
dht append attribute-sets/dht-vote/attributes {name: needed, type: u8, required: true, doc: x}
dht prepend definitions/dht-vote-state/entries {name: extra, doc: x}
dht remove definitions/dht-status/entries recovering
dht update definitions/dht-votes {value: 8}
lookup update definitions/dgram-mac-len {value: 32}
suspect prepend messages {name: suspect-extra, doc: x, attributes: []}
mip6 update . {type-base: 0x7f00}
suspect remove messages suspect-pong
xos_lookup prepend attribute-sets/key/attributes {name: extra, type: u32}
xos_lookup update attribute-sets/responder/attributes/arcs {type: u64}
xos_lookup update attribute-sets/responder/attributes/stats {nested-attributes: key}
xos_lookup update attribute-sets/responder/attributes/classes {checks: {max: 3}}
xos_lookup update attribute-sets/arc/attributes/port {byte-order: big-endian}
xos_lookup prepend operations/list {name: extra, doc: x, attribute-set: key, do: {}}
xos_lookup update operations/list/detach {flags: [admin-perm]}
xos_lookup remove operations/list/key-set/do/request/attributes remove
EOF
is $? 1 "breaking changes fail the check"
reports "an inserted stored attribute" 'dht-record.counter: number changed from 1 to 2'
reports "a type" 'dht-vote.voters: type changed from u8 to u16'
reports "optional made required" 'dht-vote.copy: required changed'
reports "required made optional" 'dht-vote.age: required changed'
reports "a value made a list" 'dht-vote.accepted-round: multi-attr changed'
reports "a smaller maximum" 'dht-vote.end: maximum changed from 1024 to 10'
reports "a larger minimum" 'dht-vote.end: minimum changed from 0 to 2'
reports "another enum" 'dht-vote.state: enum changed'
reports "a removed attribute" 'dht-vote.unsure: removed'
reports "a new required attribute" 'dht-vote.needed: new attribute .* required'
reports "an enum value" 'dht-vote-state.prepared: value changed from 1 to 2'
reports "a removed enum value" 'dht-status.recovering: removed'
reports "a shorter list" 'max-count changed from 32 to 8'
reports "a constant that is not a limit" 'dgram-mac-len: value changed'
reports "an inserted message" 'message suspect-ping: number changed'
reports "a family's first message number" 'message mip.*: number changed'
reports "a removed message" 'message suspect-pong: removed'
reports "a netlink attribute number" 'xos_lookup attribute key.secret: number changed'
reports "a netlink type" 'responder.arcs: type changed'
reports "another nested set" 'responder.stats: nested-attributes changed'
reports "a new netlink limit" 'responder.classes: maximum changed from inf to 3'
reports "a byte order" 'arc.port: big-endian changed'
reports "a netlink command number" 'operation attach: number changed'
reports "a netlink permission" 'operation detach: flags changed'
reports "an attribute that a request no longer takes" 'key-set do remove: removed'

check_edited <<'EOF'
suspect replace messages/suspect-ping {name: suspect-ping, unused-since: 0.4.0}
dht replace messages/dht-watch/attributes/absent {name: absent, unused-since: 0.4.0}
dht replace definitions/dht-status/entries/recovering {name: recovering, unused-since: 0.4.0}
dht replace definitions/dht-votes {name: dht-votes, unused-since: 0.4.0}
dht update attribute-sets/dht-stored/attributes/votes {max-count: 32}
forward replace attribute-sets/forward-staged {name: forward-staged, unused-since: 0.4.0}
EOF
is "$? $(cat "$XOS_TMP/report")" "0 " "entries that are only sent can be marked as unused"

check_edited <<'EOF'
suspect replace messages/suspect-ping {name: suspect-ping, unused-since: 0.4.0}
suspect append messages {name: suspect-extra, value: 1, doc: x, attributes: []}
suspect replace messages/suspect-pong/attributes/seq {name: seq, unused-since: 0.4.0}
dht replace messages/dht-watch/attributes/absent {name: absent, value: 60, unused-since: 9.0.0}
dht append messages/dht-watch/attributes {name: extra, value: 60, type: u8, doc: x}
dht replace attribute-sets/dht-vote/attributes/unsure {name: unsure, unused-since: 0.4.0}
dht replace definitions/dht-vote-state/entries/prepared {name: prepared, unused-since: 0.4.0}
EOF
is $? 1 "other deletions fail the check"
reports "a reused message number" 'suspect-ping: its number is reused by .* suspect-extra'
reports "a reused attribute number" 'dht-watch.absent: its number is reused by .*extra'
reports "a marker with another number" 'dht-watch.absent: number changed'
reports "an entry that the last release still uses" 'absent: unused-since 9.0.0 is not a release'
reports "a required attribute" 'suspect-pong.seq: deleted, but it is required'
reports "an attribute nested in a stored record" 'dht-vote.unsure: deleted, but it is stored'
reports "a stored enum value" 'dht-vote-state.prepared: deleted, but it is stored'

check_edited <<'EOF'
select replace messages/select-claim-file {name: select-claim-file, unused-since: 0.4.0}
EOF
reports "a stored message" "'stored' names 'select-claim-file'"
done_testing
