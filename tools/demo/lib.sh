# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash disable=SC2154,SC2034
#
# Output and checks for the steps. native.sh and kernel.sh each provide the machines:
#
#   $steps, $run, $hosts               the tour, a scratch directory, the machines with a vnoded
#   prepare, conclude                  called before and after the steps
#   start_grid, start_vnodeds          start the agents
#   kill_machine M, start_machine M    crash machine M, and restart it with its data
#   exec_on M COMMAND...               replace the shell by a command on M, or on the client "cl"
#   run_dir M, gateway M               its agents' sockets, and the URL of its virtual nodes
#   machine_at ADDRESS                 the machine of an agent
#   logs                               the names of all log files

servers="m0 m1 m2 m3 m4"
# In seconds. It ends a tour that hangs, and must suffice on a slow and busy machine.
patience=180
poll_s=0.2
current=0
checks=0
declare -a table=()
declare -a left_out=()
declare -a suggestions=()

if [ -n "${DEMO_COLOR:-}" ] || [[ -t 1 && -z ${NO_COLOR:-} ]]; then
	bold=$'\033[1m' dim=$'\033[2m' red=$'\033[31m' off=$'\033[0m'
else
	bold='' dim='' red='' off=''
fi

say() { printf '%s\n' "$*"; }

die() {
	say "demo: $*" >&2
	exit 1
}

step() { # title
	printf '\n%s== Step %d: %s%s\n' "$bold" $((++current)) "$1" "$off"
}

open_shell() {
	PATH=$bin:$PATH XOS_RUN_DIR=$(run_dir m0) PS1='m0\$ ' bash --norc 8>&- 9>&- || true
}

# The grid would hide an agent that crashes by itself.
no_crashes() { ! logs | xargs -rd '\n' grep -aH -B 3 -A 30 ']: fatal signal SIG' | grep .; }

fail() { # what failed, details
	{
		logs | xargs -rd '\n' tail -vn 5
		no_crashes
		printf '\n%sFAILED in step %d: %s%s\n' "$red" "$current" "$1" "$off"
		printf '    %s\n' "${2//$'\n'/$'\n'    }"
	} >&2
	[ -z "${SHELL_AT_END:-}" ] || open_shell
	exit 1
}

quoted() { # words
	local word words=()
	for word; do
		[[ $word =~ ^[[:alnum:]_./:,=+-]+$ ]] || word=${word@Q}
		words+=("$word")
	done
	say "${words[*]}"
}

# Run xosctl, and show the command and its output as a user would see them.
show() { # machine, arguments
	say "$dim$1\$ $(quoted xosctl "${@:2}")$off"
	ctl "$@" >"$run/shown" 2>&1 || fail "xosctl ${*:2}" "$(<"$run/shown")"
	sed 's/^/  /' "$run/shown"
}

# One line of the closing table.
measured() { # what, value
	table+=("$current" "$1" "$2")
	say "  -> $1: $2"
}

must() { # what must be true, command...
	"${@:2}" >"$run/held" 2>&1 || fail "$1" "$(quoted "${@:2}" && tail -n 20 "$run/held")"
}

held() { # what must be true, command...
	must "$@"
	checks=$((checks + 1))
	say "  ok: $1"
}

prints() { # expected output, command...
	local got
	got=$("${@:2}") && [ "$got" = "$1" ] && return
	say "got: $got"
	return 1
}

# Unlike "jq -e", this also fails on empty input.
json_is() { jq -en "input | $1"; } # condition

eventually() { # command...
	local end=$((SECONDS + patience))
	until "$@" >"$run/waited" 2>&1; do
		[ $SECONDS -lt $end ] || { cat "$run/waited" >&2 && return 1; }
		sleep $poll_s
	done
}

now_ms() { echo $((${EPOCHREALTIME/[.,]/} / 1000)); }

on() { (exec_on "$@"); } # machine, command...

ctl() { # machine, arguments of xosctl
	on "$1" "$bin/xosctl" -r "$(run_dir "$1")" -w $((patience * 1000)) "${@:2}"
}

curl=(curl -q -sSg --noproxy '*' -m "$patience")
fetch() { on "$1" "${curl[@]}" --fail-with-body "${@:2}"; } # machine, arguments of curl

other_than() { tr ' ' '\n' <<<"$2" | grep -vxm 1 "$1"; } # machine, machines

crash() { # machine, its role
	must "$1 is killed" kill_machine "$1"
	say "  ${bold}$1, $2, is killed with SIGKILL$off"
	must "$1 does not respond" unreachable "$1"
}

unreachable() { # machine
	ctl "$1" status
	[ $? -eq 3 ]
}

ring_complete() { # machine to ask
	ctl "$1" -j ring show | json_is '.complete and .count == 5 and all(.nodes[]; .level == "up" and .leased)'
}

revive() { # machine
	must "$1 starts" start_machine "$1"
	held "$1 is restarted, and the ring is complete" eventually ring_complete "$1"
}

selected() { ctl "$1" select as hosts "$2" | sort | xargs; } # machine to ask, query

need_vnodeds() {
	must "vnoded starts" start_vnodeds
	must "the grid finds every vnoded" eventually prints "$hosts" selected m1 'has agent.vnoded'
}

# Add a command to those that are printed at the end.
suggest() { suggestions+=("$(quoted "$@")"); }

summary() {
	printf '\n%s%-5s %-60s %s%s\n' "$bold" step measured value "$off"
	printf '%-5s %-60s %s\n' "${table[@]}"
	printf '\n%sAll %d checks passed in %d s.%s\n' "$bold" "$checks" "$SECONDS" "$off"
	[ ${#left_out[@]} -eq 0 ] || printf 'Left out: %s\n' "${left_out[@]}"
}
