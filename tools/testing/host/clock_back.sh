#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# A grid has followed a clock that was a day ahead, and the clock is corrected.

. "$(dirname "$0")/lib/grid.sh"
. "$(dirname "$0")/lib/clock.sh"

redis() { redis-cli -h "$addr" -p 8400 "$@"; }
is_ahead() { [ $((($(redis time | head -n 1) - $(date +%s) + 3600) / 86400)) = "$1" ]; } # days
arrives() { redis publish "$1" "on $1" >/dev/null && grep -q "on $1" "$XOS_TMP/messages"; }

grid up 1 --replicas 1 >/dev/null || bail "no grid"
addr=$(sed -n 's/^listen = //p' "$g/0/xosd.conf" | head -n 1)
day 1
await "the grid follows the clock" is_ahead 1
spawn redis-cli -h "$addr" -p 8400 psubscribe 'news.*' >"$XOS_TMP/messages" 2>&1
await "a pattern is subscribed meanwhile" arrives news.first
day 0
await "the grid follows the correction" is_ahead 0
await "the pattern gets the messages of a new channel" arrives news.second
done_testing
