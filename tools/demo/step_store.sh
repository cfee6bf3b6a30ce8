# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash disable=SC2154

records=1000

same_records() { ctl "$1" key range prefix square/ | diff - "$run/records"; } # machine

has_data() { ctl "$1" -j status | json_is '.items > 0'; } # machine

publish() { seq -f 'topic publish news message-%g' "$2" "$3" | ctl "$1" -b -; } # machine, first, last

receives() { # machine, first, last
	prints "$(seq -f message-%g "$2" "$3")" on "$1" timeout --foreground "$patience" "$bin/xosctl" -r "$(run_dir "$1")" \
		-w $((patience * 1000)) topic subscribe news as reader oldest count $(($3 - $2 + 1))
}

# Sets victim.
find_replica() { # key
	local addr
	addr=$(ctl m0 -j lookup get "$1" | jq -ern 'input | map(.addr) | max') && victim=$(machine_at "$addr")
}

# Sets t0.
write_batch() { t0=$(now_ms) && ctl m0 -b "$run/batch"; }

step_store() {
	local t0 victim
	step "keys and topics survive the loss of a machine"
	seq $records | awk '{ printf "square/%04d\t%d\n", $1, $1 * $1 }' >"$run/records"
	sed 's/^/key put /' "$run/records" >"$run/batch"
	# On a busy host, an emulated machine can pause for longer than a commit waits.
	held "$records keys are stored through m0" eventually write_batch
	measured "$records durable writes of one client" "$(($(now_ms) - t0)) ms"
	held "m4 reads them all, in order" same_records m4
	show m3 key range prefix square/001 limit 3
	must "a key has replicas" eventually find_replica square/0012
	held "10 messages are published through $victim" publish "$victim" 1 10
	held "a subscriber on $victim receives the first 5" receives "$victim" 1 5

	crash "$victim" "which has a replica of the keys"
	t0=$(now_ms)
	held "m1 still reads every key" same_records m1
	measured "scan of $records keys right after the kill" "$(($(now_ms) - t0)) ms"
	show m1 key put written-meanwhile yes
	held "10 more messages are published through m0" publish m0 11 20
	held "the subscriber resumes on m1, and receives 6 to 20 in order" receives m1 6 20

	revive "$victim"
	held "it has its data" eventually has_data "$victim"
	held "it reads every key" same_records "$victim"
	held "and the one that was written meanwhile" prints yes ctl "$victim" key get written-meanwhile
	suggest xosctl key get square/0012
	suggest xosctl topic subscribe news oldest count 3
}
