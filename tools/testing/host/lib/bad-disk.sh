# SPDX-License-Identifier: GPL-2.0-or-later
# Builds bad-disk.c as $bad_disk, for LD_PRELOAD. Its faults are files in $XOS_BAD_DISK.
# shellcheck shell=bash

# The sanitizers' interceptors would come before those of the preloaded library.
export XOS_BIN=$XOS_TOP/build/release/bin XOS_BAD_DISK=$XOS_TMP/faults
bad_disk=$XOS_TMP/bad-disk.so
mkdir "$XOS_BAD_DISK"
cc -D_GNU_SOURCE -shared -fPIC -o "$bad_disk" "$XOS_TOP/tools/testing/host/lib/bad-disk.c" ||
	bail "bad-disk.c does not compile"
