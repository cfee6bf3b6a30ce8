#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 300
#
# Revocations have reserved space, and succeed only if the machine's disk or the store has them.

if [ "$(id -u)" = 0 ] && [ -z "${XOS_OWN_MOUNTS:-}" ]; then
	XOS_OWN_MOUNTS=1 exec unshare --mount "$0"
fi

. "$(dirname "$0")/lib/machines.sh"

small=$XOS_TMP/small
credentials=$g/1/data/credentials
mkdir -p "$small"
mount -t tmpfs -o size=1m,mode=700 tmpfs "$small" 2>/dev/null || skip_all "mounting a tmpfs needs root"
# shellcheck disable=SC2016 # expanded at the end
at_exit 'umount -l "$credentials" "$small"'

reads() { # user
	redis-cli -h "$(address 1)" -p 6380 --tls --cacert "$1/authorities.pem" --cert "$1/certificate.pem" \
		--key "$1/key.pem" get k 2>&1 | grep -x 1
}
pings() { # user
	redis-cli -h "$(address 1)" -p 6380 --tls --cacert "$1/authorities.pem" --cert "$1/certificate.pem" \
		--key "$1/key.pem" ping 2>&1 | grep -x PONG
}
refused() { wait_until 60 pings kept && ! pings "$1"; }

machines_up 3
cd "$XOS_TMP" || bail "no directory"
wait_until 90 on 1 key put k 1
on 1 config set redis.tls-listen self redis.tls-port 6380 >out
for name in kept first second third; do
	on 1 user add $name read k >out 2>&1 || bail "cannot add $name: $(cat out)"
done
wait_until 60 reads second || bail "the user cannot read"
# The authority would keep revocations too.
mv "$g/1/.xos" authority
cp -a "$credentials/." "$small"
mount --bind "$small" "$credentials"
head -c 2m /dev/zero >"$small/filler" 2>/dev/null

run_ok "with a full disk, the store keeps a revocation" on 1 user del first
agent_stop 2
agent_stop 3
run_ok "without the store too, the reserved space keeps it" on 1 vo revoke second
run_fail_with 'are revoked, but its permissions remain' "'user del' is not complete without a majority" \
	on 1 user del third
agent_stop 1 xosd KILL
agent_start 1
run_ok "a restart on the full disk keeps them" refused second
truncate -s 0 "$small/revocation-reserve"
head -c 2m /dev/zero >>"$small/filler" 2>/dev/null
run_fail_with 'may not survive a restart.*No space left' "without any space, the command fails" \
	on 1 vo revoke 0123456789abcdef0123456789abcdef
rm "$small/filler"
run_ok "it succeeds when there is space" on 1 vo revoke 0123456789abcdef0123456789abcdef
agent_stop 1 xosd KILL
for machine in 1 2 3; do agent_start $machine; done
run_ok "after a restart, other users read" wait_until 120 reads kept
run_fail "the first user stays deleted" reads first
run_fail "and the second" reads second
done_testing
