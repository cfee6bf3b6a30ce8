# SPDX-License-Identifier: GPL-2.0-only
#
# Builds the modules for an older kernel than the one that they are written for. The makefile of a
# parent directory sets "compat" to the relative path of this one, and includes this file last.
#
# Each file probes/NAME.c uses one interface: in its new form with PROBE_NEW=1, and in its old form
# with PROBE_NEW=0. Each form must fail to compile on a kernel that has the other. If the new form
# compiles, compat.h sees HAVE_NAME. If neither does, the build stops.

compat-src := $(patsubst %/,%,$(dir $(lastword $(MAKEFILE_LIST))))
compat-results := $(patsubst $(compat-src)/%.c,$(compat)/%.result, \
			     $(sort $(wildcard $(compat-src)/probes/*.c)))
targets += $(compat-results) $(compat)/have.inc

# The headers in include/ are found only if the kernel has none of the same name.
subdir-ccflags-y += -I$(obj)/$(compat) -idirafter $(compat-src)/include \
		    -include $(compat-src)/compat.h

probe-errors := implicit-function-declaration incompatible-pointer-types int-conversion
probe-cc = $(CC) $(c_flags) $(addprefix -Werror=,$(probe-errors)) -g0 -DPROBE_NEW=$(1) \
	   -c -o $(dot-target).o $<

quiet_cmd_probe = PROBE   $<
      cmd_probe = \
	if log=$$($(call probe-cc,1) 2>&1); then \
		echo "$(pound)define HAVE_$$(echo $* | tr a-z A-Z) 1"; \
	elif ! $(call probe-cc,0); then \
		printf '%s\n' "$$log" \
			"$<: error: neither form of this interface compiles with this kernel" >&2; \
		exit 1; \
	fi >$@; \
	rm -f $(dot-target).o

$(obj)/$(compat)/probes/%.result: $(compat-src)/probes/%.c FORCE
	$(call if_changed_dep,probe)

quiet_cmd_have = GEN     $@
      cmd_have = cat $(real-prereqs) >$@

$(obj)/$(compat)/have.inc: $(addprefix $(obj)/,$(compat-results)) FORCE
	$(call if_changed,have)

# "make clean" visits the same subdirectories, but without the configuration.
ifdef CONFIG_NET
$(addprefix $(obj)/,$(patsubst %/,%,$(filter %/,$(obj-y) $(obj-m)))): $(obj)/$(compat)/have.inc
endif
