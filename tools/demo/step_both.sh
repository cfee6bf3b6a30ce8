# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash disable=SC2154

jobs_vip=2001:db8:5::101
gateway_port=8080

jobs_waiting() { ctl m1 -j vnode show jobs | json_is '.[0].running == 1'; }
client_moved() { server_with $gateway_port | grep -qvx "$1"; }

# With a key, so that it may be repeated while the replicas elect a leader.
job_put() { # machine, job
	fetch "$1" -H "Idempotency-Key: $2" -d "$2" "$(gateway "$1")/jobs/put"
}

step_both() {
	local url="http://[$jobs_vip]:$gateway_port/jobs" client victim job s t0
	step "a replicated service behind one address, and a machine killed during a request"
	need_vnodeds
	need_handoffds
	show m1 vnode deploy jobs vn-queue.so replicas 3 time-max 300000
	show m1 vip add $jobs_vip port $gateway_port machines "${hosts// /,}" nowait
	for s in $hosts; do
		must "handoffd adds the address to $s" eventually has_address "$s" $jobs_vip
	done
	[ -z "${DEMO_SECURE:-}" ] || show m1 acl add @client call jobs
	show m1 config set vnoded.http.vip $jobs_vip
	held "three members serve the address" eventually vip_serves $jobs_vip 3
	fetch cl -m 300 -w ' %{http_code} %{num_connects}' -d 280000 "$url/take" >"$run/job" 2>>"$run/client.log" &
	client=$!
	held "curl requests $url/take, and waits because the queue is empty" eventually jobs_waiting
	victim=$(server_with $gateway_port)

	t0=$(now_ms)
	crash "$victim" "which has the connection"
	held "the connection continues on another machine" eventually client_moved "$victim"
	measured "connection resumed after its machine died, as polled" "$(($(now_ms) - t0)) ms"
	for job in first second; do
		held "the $job job is queued" eventually job_put "$(other_than "$victim" "$hosts")" $job
	done
	wait $client
	held "curl gets the first one, without reconnecting" test "$(tr -d '\n' <"$run/job")" = "first 200 1"
	held "and the request ran once: one job is left" prints 1 fetch cl -d '' "$url/size"
	revive "$victim"
	suggest xosctl vip show
}
