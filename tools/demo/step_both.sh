# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash disable=SC2154

gateway_port=8080
# A new client: those of step 5 stay with their members, whatever the weights.
job_client=2001:db8:c::7

gateways_ready() {
	local s
	ctl n -j member show | jq -e 'all(.life == "alive" and .healthy)' >/dev/null || return
	for s in $replicas; do
		ctl "$s" -j member show | jq -e 'all(.life == "alive" and .healthy) and
			(map(select(.weight > 0 and .state == "active")) | length == 3)' >/dev/null || return
	done
}

jobs_waiting() { ctl "$1" -j vnode show | jq -e '.[] | select(.name == "jobs") | .running == 1' >/dev/null; }
client_moved() { server_with $gateway_port | grep -qvx "$1"; }

# With a key, so that it may be repeated while the replicas elect a leader.
job_put() { # namespace, job
	in_ns "$1" curl -sf -H "Idempotency-Key: $2" -d "$2" "http://[::1]:7480/jobs/put" >/dev/null
}

# Only the machines with a vnoded get clients; one of them lost its other agents in the previous step.
prepare_both() {
	local s
	for s in $servers; do
		kill "$(cat "$run/$s/echo.pid")" "$(cat "$run/$s/files.pid")" 2>/dev/null
		ctl "$s" vip agent >/dev/null 2>&1 || start_handoffd "$s"
		[ ! -e "$run/$s/xosd.pid" ] || kill -0 "$(pid_of "$s" xosd)" 2>/dev/null || start_xosd "$s"
		ctl n member undrain "$s" vip "$vip"
		ctl n member set "$s" vip "$vip" weight "$([[ $replicas == *$s* ]] && echo 1 || echo 0)"
	done
	ip -n cl addr add $job_client/64 dev eth0 nodad
	# The store registers the name of a new virtual node.
	[ ! -e "$run/s2/xosd.pid" ] || wait_for 120 ctl s2 key put demo/ready yes || return
	wait_for 120 gateways_ready
}

step_both() {
	local client victim survivor t0 s
	step 7 "a virtual node behind the address, and a machine killed during a request"
	if [ ! -e "$run/s2/handoffd.conf" ] || [ ! -e "$run/s2/vnoded.conf" ]; then
		say "  this step needs the steps vip and vnode"
		return
	fi
	held "three members serve the address" prepare_both || return
	held "one command puts a job queue behind it" show ctl s2 -w 60000 vnode create jobs service vn-queue.so \
		time-max 300000 vip "$vip" || return
	say "  curl asks [$vip]:$gateway_port for a job, and waits because there is none"
	in_ns cl curl -sg --interface $job_client -m 300 -w ' %{http_code} %{num_connects}' -d 280000 \
		"http://[$vip]:$gateway_port/jobs/take" >"$run/job" 2>>"$run/client.log" &
	client=$!
	for s in $replicas; do wait_for 60 jobs_waiting "$s" && break; done
	victim=$(server_with $gateway_port)
	survivor=$(tr ' ' '\n' <<<"$replicas" | grep -vx "$victim" | head -n 1)
	say "  machine $victim, which has the connection, is killed"
	t0=$(now_ms)
	kill_machine "$victim"
	held "the connection continues on another machine" wait_for 60 client_moved "$victim"
	measured "connection resumed after its machine died, as polled" "$(($(now_ms) - t0)) ms"
	held "two jobs are queued" eval "wait_for 60 job_put $survivor first && wait_for 60 job_put $survivor second"
	wait $client
	held "curl gets the first one, without reconnecting: $(tr -d '\n' <"$run/job")" \
		test "$(tr -d '\n' <"$run/job")" = "first 200 1"
	held "and the request ran once: one job is left" \
		test "$(in_ns cl curl -sg --interface $job_client -m 60 -d '' "http://[$vip]:$gateway_port/jobs/size")" = 1
}
