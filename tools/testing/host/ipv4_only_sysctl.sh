#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: ci
# time-limit: 600
#
# ipv4_only.sh with net.ipv6.conf.all.disable_ipv6=1: there are IPv6 sockets, but no addresses.

exec "$(dirname "$0")/ipv4_only.sh" sysctl
