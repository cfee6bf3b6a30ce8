#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: 0.1.0
#
# In a grid of both versions, a query that the release understands is complete,
# and one that it would misread is partial.

. "$(dirname "$0")/lib/grid.sh"

selects() { # outcome, query
	ctl new 0 -j select "$2" | jq -en "input | .outcome == \"$1\""
}
finds() { # version, node, line, query
	[ "$(ctl "$1" "$2" dir query soft "$4" | tail -n 1)" = "$3" ]
}

must "a grid of the release starts" grid_up old group-key
must "a node stops" grid_stop TERM 0
must "and starts as the new version" grid_start new 0
must "it finds every machine" eventually all_machines new 0
must "a query of the release is complete" eventually selects complete 'memory >= 1MiB and kernel >= 2.6'
must "a new unit is partial" selects partial 'memory >= 1mb'
must "a decimal bound is partial" selects partial 'cuda >= 11.0'

must "a namespace is made" ctl new 0 dir namespace add soft ttl 1h
must "the new version provides a record" eventually ctl new 0 dir provide soft a price=0.50 size=1gb
must "the release finds it" eventually finds old 1 "complete, 1 found" 'price < 1 and size > 1MB'
must "the new version finds it" eventually finds new 0 "complete, 1 found" 'price < 0.6'
must "with a new unit the result is partial" finds new 0 "partial, 1 found" 'size > 1mb'

must "a namespace with a new option is made" ctl new 0 dir namespace add strict backend ring quota 5
must "and then one without" ctl new 0 dir namespace add jobs backend ring index n
must "the release writes to that one" eventually ctl old 1 dir provide jobs old n=1 ttl 1h
must "the new version adds a permanent record" eventually ctl new 0 dir provide jobs new n=2 owned permanent
both() { [ "$(ctl "$1" "$2" dir query jobs 'n in (1, 2)' | tail -n 1)" = "complete, 2 found" ]; }
must "the release finds both" eventually both old 2
must "so does the new version" eventually both new 0
is_hidden() { ctl old 1 dir provide strict a n=1 2>&1 | grep -q 'no such namespace'; }
must "the release cannot bypass the quota" eventually is_hidden
must "the release provides a record with backend kad" eventually ctl old 1 dir provide soft b price=7
must "the new version finds it" eventually finds new 0 "complete, 1 found" 'price > 5'
done_testing
