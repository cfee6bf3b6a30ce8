#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# The tour of "make demo" passes and its closing commands work. It also ends cleanly when it is
# repeated, interrupted or wrong, when a port is taken, and for a user other than root.

. "$(dirname "$0")/lib/grid.sh"

grid_built
unset SUDO_UID SHELL_AT_END DEMO_STEPS DEMO_SECURE DEMO_COLOR
export DEMO_TMP=$XOS_TMP
chmod 1777 "$XOS_TMP"
state=$DEMO_TMP/xos-demo-$EUID
out=$XOS_TMP/output

# A checkout whose path is too long for a socket, and closed to other users.
home=$XOS_TMP/home
tree=$home/$(printf 'long%.0s' {1..30})
mkdir -p "$tree"/build/release/{bin,lib}
(cd "$top" && cp -r --parents tools/demo scripts/grid "$tree") || bail "cannot copy the scripts"
cp "$XOS_BIN"/{xosd,xos-worker,vnoded,xosctl,xos-runner,xos-uplink,xos-vnhost} "$tree/build/release/bin"
cp "$XOS_BIN/../lib/vn-sqlite.so" "$tree/build/release/lib"
chmod -R a+rX "$tree"
chmod 700 "$home"
XOS_BIN=$tree/build/release/bin
cd "$tree" || bail "cannot enter $tree"
demo=tools/demo/run
at_exit "$demo stop >/dev/null"

# Through a pipe, which stays open if an agent inherits it.
tour() { # command to run it with
	"$@" $demo native 2>&1 | timeout 1200 cat >"$out"
	[ "${PIPESTATUS[*]}" = "0 0" ] || { cat "$out" && return 1; }
}
no_agents() { ! pgrep -af "$1/"; } # directory
nothing_left() { wait_until 60 no_agents "$1" && [ ! -e "$1" ]; }
console() { grep -oP 'console is at \K\S+' "$out"; }
get() { curl -sSf --noproxy '*' -m 120 "$1"; }

run_fail_with "no step 'vip'" "a step of the other tour is refused" env DEMO_STEPS=vip $demo native
ln -s "$home" "$state"
run_fail_with 'not a directory of yours' "a link in place of its directory is refused" $demo native
rm "$state"

run_ok "the tour passes, and closes its output" tour
url=$(console) || bail "no grid"
if [ "$EUID" = 0 ] && [ -w /dev/fuse ] && [ -w /dev/loop-control ] && unshare --mount --pid --fork true; then
	run_ok "it includes the program" grep 'ok: Apache now runs on' "$out"
else
	skip "it includes the program" "programs need root, FUSE and loop devices"
fi
matches "$(get "$url")" '<title>' "the console is at the printed address"
mapfile -t commands < <(sed -n '/^Commands to go on with/,$s/^    //p' "$out")
run_ok "it suggests commands" test ${#commands[@]} -ge 7
for command in "${commands[@]}"; do
	run_ok "${command//$state/}" wait_until 60 sh -c "$command"
done
scan_logs "$state"

if [ "$EUID" = 0 ]; then
	chmod 755 "$home"
	nobody=(setpriv --reuid 65534 --regid 65534 --clear-groups)
	run_fail_with 'sudo make demo-stop' "another user learns how to stop root's grid" "${nobody[@]}" $demo stop
	DEMO_SECURE=1 DEMO_STEPS="vnode web" SHELL_AT_END=1 run_ok "that user's tour passes beside it, with certificates" \
		tour "${nobody[@]}" <<<'xosctl -w 120000 key put from shell && xosctl -w 120000 key get from'
	run_fail "and no group key" grep INSECURE "$out"
	run_ok "it names the step that it left out" grep '^Left out: .*needs root' "$out"
	run_ok "its shell reaches the grid" grep -x shell "$out"
	run_ok "leaving the shell removes that grid" nothing_left "$DEMO_TMP/xos-demo-65534"
	run_ok "but not root's" get "$url"
else
	skip "a tour as another user" "needs root"
fi

DEMO_STEPS=grid run_ok "a second tour passes" tour
is "$(pgrep -cf "xosd --config $state/")" 5 "and replaces the first grid"
url=$(console)
run_ok "the grid is stopped" $demo stop
run_ok "no process or file remains" nothing_left "$state"
run_ok "stopping it again is no error" $demo stop

IFS=:/ read -r _ _ _ address port <<<"$url"
spawn python3 -m http.server --bind "$address" "$port" >/dev/null 2>&1
wait_until 60 get "$url" || bail "cannot occupy the console's port"

# This xosctl discards batches of writes. While the FIFO exists, it blocks first.
mv "$XOS_BIN"/xosctl{,.real}
mkfifo "$XOS_TMP/gate"
cat >"$XOS_BIN/xosctl" <<-SCRIPT
	#!/bin/bash
	[[ \$* = *' -b '* ]] || exec "\$0.real" "\$@"
	[ ! -p $XOS_TMP/gate ] || { touch $XOS_TMP/blocked && read -rt 600; } <>$XOS_TMP/gate
SCRIPT
chmod +x "$XOS_BIN/xosctl"
export DEMO_STEPS=store
spawn setsid env --default-signal=INT $demo native >"$out" 2>&1
pid=$!
run_ok "the grid starts although a port is taken" wait_until 300 test -e "$XOS_TMP/blocked"
run_fail_with 'another demo is running' "a concurrent tour is refused" $demo native
kill -INT -- -$pid
wait $pid
is "$? $(tail -n 1 "$out")" "130 demo: the grid is stopped" "an interrupt ends the tour"
run_ok "and leaves nothing" nothing_left "$state"

rm "$XOS_TMP/gate"
run_fail_with 'FAILED in step 2: m4 reads them all' "lost writes fail the tour" $demo native
run_ok "which stops its grid" wait_until 60 no_agents "$state"
run_ok "and keeps the logs" grep -F "$state/grid/4/log" "$state/failure.log"
done_testing
