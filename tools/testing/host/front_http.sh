#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 300
#
# HTTP/1, HTTP/2 and TLS of one frontd, in front of a server that does unusual things.

. "$(dirname "$0")/../selftests/xos/lib.sh"

script=$(dirname "$0")/lib/front_http.py
mapfile -t cases < <(sed -n 's/^def test_\(.*\)():/\1/p' "$script")
plan ${#cases[@]}
python3 "$script" "${XOS_FRONTD:-$XOS_BIN/frontd}" "$XOS_TMP" "${cases[@]}" 2>&1 | diag
for name in "${cases[@]}"; do
	run_ok "${name//_/ }" test -e "$XOS_TMP/passed.$name"
done
