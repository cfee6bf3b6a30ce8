# SPDX-License-Identifier: GPL-2.0-only
# The out-of-tree build. "make modules CONFIG_XOS_LOOKUP=n" leaves a module out.
CONFIG_XOS_HANDOFF ?= m
CONFIG_XOS_LOOKUP ?= m
export CONFIG_XOS_HANDOFF CONFIG_XOS_LOOKUP

subdir-ccflags-y := -I$(src)/include/uapi -DXOS_VERSION=\"$(shell cat $(src)/VERSION)\"

obj-m += kernel/

compat := kernel/compat
include $(src)/$(compat)/Makefile
