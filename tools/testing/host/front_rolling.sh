#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
#
# Chromium, curl and h2load use a site while each member's frontd is restarted in turn, with and
# without a drain before. No request fails. nft stands in for the kernel module.

. "$(dirname "$0")/../selftests/xos/lib.sh"
. "$(dirname "$0")/../selftests/xos/handoff_lib.sh"
. "$(dirname "$0")/../selftests/xos/front_lib.sh"
. "$(dirname "$0")/../selftests/xos/front_load_lib.sh"

[ "$(id -u)" = 0 ] || skip_all "needs root"
unshare -n nft add table ip6 probe 2>/dev/null || skip_all "no nf_tables, or no network namespaces"
[ -x "$nginx" ] || skip_all "no nginx"
command -v chromium >/dev/null || skip_all "no chromium"
plan 8

export XOS_NFT_PORT=443
handoffd=$XOS_HELPERS/handoffd_nft
grid_make s1 s2
ns n ip -6 route del local $vip dev lo
ns n sysctl -qw net.ipv6.conf.all.forwarding=1
grid_start || bail "the agents form no group"
front_start 100000 || bail "the site does not start"

cat >"$www/index.html" <<'HTML'
<script type="module">
const seen = new Set();
async function ask(path, options) {
    const response = await fetch(path, { cache: "no-store", ...options });
    if (!response.ok)
        throw response.status;
    return response;
}
for (;;) {
    try {
        const [who, file] = await Promise.all([ask("/who", { method: "POST", body: "x" }), ask("/file")]);
        seen.add(await who.text()).add((await file.arrayBuffer()).byteLength);
        seen.add(performance.getEntriesByType("navigation")[0].nextHopProtocol);
        await ask("/up/browser", { method: "PUT", body: [...seen].sort().join(" ") });
    } catch (error) {
        seen.add(`failed: ${error}`);
    }
    await new Promise(resolve => setTimeout(resolve, 250));
}
</script>
HTML
# The test runs as root, where Chromium has no sandbox.
HOME=$XOS_TMP spawn ip netns exec "$(ns_name cl)" chromium --headless --no-sandbox --disable-gpu --disable-quic \
	--no-first-run --disable-background-networking --disable-component-update --disable-sync \
	--disable-dev-shm-usage --no-proxy-server --host-resolver-rules="MAP site.test [$vip], MAP * ~NOTFOUND" \
	--ignore-certificate-errors --user-data-dir="$XOS_TMP/profile" https://site.test/ >"$XOS_TMP/browser" 2>&1
browser=$!
browser_reports() { rm -f "$www/up/browser" && wait_until 120 test -e "$www/up/browser"; }
browser_reports || bail "the browser does not load the page"
load_begin "https://[$vip]"

# The stand-in sends new clients to s1 if it can, so s2 has the connections that s1 gave up.
port=443
holds "frontd restarts on s1" front_restart s1
holds "and on s2" front_restart s2
maintain() { drain "$1" && browser_reports && browser_reports && front_stop "$1" && undrain "$1" && front_return "$1"; }
holds "s1 is drained and restarted" maintain s1
holds "so is s2" maintain s2

browser_reports
stop $browser
is "$(cat "$www/up/browser")" "100000 h2 s1 s2" "Chromium used both members without an error"
load_end
[ "$_failed" -eq 0 ] || tail -n 20 "$XOS_TMP"/*.log | diag
grid_stop
