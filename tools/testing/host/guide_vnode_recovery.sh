#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 900

. "$(dirname "$0")/lib/guide.sh"

grid_of m1
# The results of this service depend on a file, as if on a library.
version=/usr/lib/xos/version
cp "$lib/vn-drift.c" .
given "echo a >$version && cc -shared -fPIC -o sum.so vn-drift.c"
given "xosctl vnode deploy sum sum.so config $version"
page_step "$(block_text 'vnode skip' | sed 's/^# //; s/N$/999/')" 'Error: ...no open request 999...'

given 'xosctl -j vnode show | jq ".[0].committed"'
# The request, its hashes, an audit and the hash of the state.
audited=$((got + 4))
given 'xosctl vnode call sum state'
eventually "xosctl -j vnode show | jq -e '.[0].committed >= $audited'"
given "systemctl kill vnoded && echo b >$version && systemctl start vnoded"
numbers=any block_shows 'diverged:' 'xosctl vnode show'
given 'xosctl vnode backup sum sum.backup'
block_run '# xosctl vnode resume'
retry=. page_step 'xosctl vnode call sum get' b
given 'xosctl vnode delete sum'
block_run 'vnode undelete'
retry=. page_step 'xosctl vnode call sum get' b
done_testing
