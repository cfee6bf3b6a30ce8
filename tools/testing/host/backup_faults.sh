#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
#
# Backups on a small disk that also has the store, and with a virtual node that cannot be saved.
# shellcheck disable=SC2016 # the upload command expands $1

if [ "$(id -u)" = 0 ] && [ -z "${XOS_OWN_MOUNTS:-}" ]; then
	XOS_OWN_MOUNTS=1 exec unshare --mount "$0"
fi

. "$(dirname "$0")/lib/machines.sh"

x() { on 1 "$@"; }
reports() { x -j status | jq -r '.problems[]? | select(.name == "backup") | .text' | grep -E "$1"; }
free_mib() { df -BM --output=avail "$disk" | tr -dc 0-9; }
leave_free() { rm -f "$disk/other" && fallocate -l "$(($(free_mib) - $1))M" "$disk/other"; } # MiB
put_mib() { for i in $(seq "$1" "$2"); do head -c 1M /dev/urandom | redis-cli -h "$(address 1)" -x set "k$i" | grep -qx OK || return; done; }
sets() { find "$disk/sets/m1" -mindepth 1 -maxdepth 1 -name "${1:-*Z}" | sort; }
# A set is named after its second.
back_up() { sleep 1 && x backup run now; }

grid_built
cd "$XOS_TMP" || bail "no directory"
age-keygen -o key 2>out || bail "age is not installed"
disk=$g/1
mkdir -p "$disk" remote
mount -t tmpfs -o size=128m,mode=755 tmpfs "$disk" 2>/dev/null || skip_all "mounting a tmpfs needs root"
at_exit 'umount -l "$disk"'
machine_init 1 replicas 1
wait_until 90 x config set redis.port 6379 || bail "no grid"
x acl add default write >out
wait_until 60 put_mib 1 4 || bail "cannot write"
matches "$(x doctor)" 'warning +backups +no backups are scheduled' "doctor misses the schedule"
x backup schedule every 300d keep 20 dir "$disk/sets" >out 2>&1
run_ok "until there is one" doctor_omits 1 'no backups are scheduled'

# --- space; backups leave half of this disk free ---------------------------------------------
leave_free 82
for _ in 1 2 3 4 5 6; do back_up >out 2>&1 || break; done
matches "$(<out)" 'deleted .*for lack of disk space.*written and verified' "a backup replaces older ones that leave no space"
run_ok "so the store keeps its space" test "$(free_mib)" -ge 64
run_ok "which is reported" wait_until 60 reports 'm1 has deleted scheduled backups for lack of disk space'

put_mib 5 10
leave_free 69
# It deletes older ones, unless the store has trimmed its log meanwhile.
matches "$(back_up 2>&1)" 'written and verified' "a backup that is larger than expected gets more space"

last=$(sets | tail -n 1)
rm "$disk/other"
cp -r "$last" "$disk/sets/m1/20200101T000000Z"
# So little that the reserve is not reached before all older sets are gone.
leave_free 36
x backup run due 2>out
is "$(sets)" "$last" "when the disk fills, the timer deletes all but the last backup"
run_fail_with 'No space left on device .backups leave 64 MiB' "a backup that does not fit fails" back_up
is "$(sets '*')" "$last" "and neither deletes the last one nor leaves files"
run_ok "clients still write" put_mib 11 11

leave_free 66
run_fail_with 'backups leave 64 MiB' "a single backup stops at the reserve too" x backup "$disk/all"
run_fail_with 'backups leave 64 MiB' "also when it is encrypted" x backup "$disk/all" encrypt "$(age-keygen -y key)"
matches "$(x backup - 2>&1 >"$disk/all")" 'backups leave 64 MiB' "or redirected"
run_ok "another file system takes it" x backup all encrypt "$(age-keygen -y key)"
run_ok "and it is whole" x backup verify all identity key
rm "$disk/other"

# --- a virtual node that cannot be saved -----------------------------------------------------
agent_start 1 vnoded
wait_until 90 x vnode deploy db vn-sqlite.so || bail "no virtual node"
agent_stop 1 vnoded
x backup schedule upload 'cp -r "$1" '"$PWD/remote" >out 2>&1
run_fail_with 'incomplete: vnode-db' "the backup is incomplete" x backup run due
run_ok "but its keys are uploaded" test -s remote/*.incomplete/keys
run_ok "the last complete backup stays" test -s "$last/keys"
is "$(x -j backup list | jq -c '.results[0] | [.state, .uploaded > .time]')" '["failing",true]' "the status has both"
agent_start 1 vnoded
run_ok "a later backup is complete" wait_until 90 back_up
prints_nothing "and replaces the incomplete one" sets '*.incomplete'

# --- an upload that is given up --------------------------------------------------------------
upload_problems() { x -j backup list | jq -c '.results[0] | [has("upload-error"), has("uploads-due"), has("error")]'; }
x backup schedule upload 'false "$1"' >out 2>&1
back_up >out 2>&1
is "$(upload_problems)" '[true,true,true]' "a failed upload is listed"
x backup schedule upload off >out 2>&1
is "$(upload_problems)" '[false,false,false]' "until the upload is turned off"

done_testing
