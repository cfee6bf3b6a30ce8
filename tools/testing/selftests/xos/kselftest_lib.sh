# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash
#
# Adapts lib.sh to kselftest: the modules are those of the running kernel, and a test that cannot
# run ends with status 4.

_skip_status=4

mod_path() {
	modinfo -n "$1" 2>/dev/null
}

# Run the test again for each pair of address families that it lists, as nested results.
_run_families() { # pair...
	local pair

	for pair in "$@"; do
		XOS_FAMILIES=$pair "$0" 2>&1 | sed -u 's/^/  /'
		case ${PIPESTATUS[0]} in
		0) ok "address families $pair" ;;
		"$_skip_status") skip_all "see above" ;;
		*) not_ok "address families $pair" ;;
		esac
	done
	done_testing
	exit
}

_kselftest_begin() {
	local name pairs blacklist=/run/modprobe.d/xos-selftest-$$.conf

	[ "$EUID" -eq 0 ] || skip_all "needs root"
	for name in xos_handoff xos_lookup; do
		! mod_builtin $name || continue
		mod_path $name >/dev/null || skip_all "this kernel has no $name"
		! mod_loaded $name || skip_all "$name may be in use: unload it first"
	done
	read -ra pairs < <(sed -n '1,20s/^# families: //p' "$0")
	[ -n "${XOS_FAMILIES:-}" ] || [ ${#pairs[@]} -eq 0 ] || _run_families "${pairs[@]}"

	# Otherwise a netlink request would load a module that the test has just removed.
	mkdir -p "${blacklist%/*}"
	printf 'blacklist %s\n' xos_handoff xos_lookup >"$blacklist"
	at_exit "rm -f $blacklist"
	_modules=(xos_handoff xos_lookup)
	# Like the VM, a machine that runs kselftest is there to be tested.
	export XOS_VM=1
}

_kselftest_begin
