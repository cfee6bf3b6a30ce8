#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 300
#
# Runs the commands of Documentation/tutorial.rst in one shell.

. "$(dirname "$0")/lib/grid.sh"
. "$(dirname "$0")/lib/page.sh"

grid_built

# A stand-in for the source tree, so that the grid gets a directory and address of its own.
tree=$XOS_TMP/tree
g=$tree/build/grid
mkdir -p "$tree/scripts" "$tree/build/release"
ln -s "$XOS_BIN" "$tree/build/release/bin"
printf '#!/bin/bash\nexec %q "$@" --dir %q\n' "$top/scripts/grid" "$g" >"$tree/scripts/grid"
chmod +x "$tree/scripts/grid"
cd "$tree" || bail "cannot enter $tree"

page=tutorial.rst
page_shell() {
	local address
	address=$(sed -n 's/^listen = //p;T;q' "$g/0/xosd.conf" 2>/dev/null)
	eval "${1//127.0.0.1/$address}"
}

retry='ring show| select |key get fruit/plum$|^curl' block_run ''
done_testing
