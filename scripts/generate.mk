# SPDX-License-Identifier: GPL-2.0-or-later
#
# The codecs, the netlink clients and the pages of Documentation/wire are generated from YAML.
# Their list is an included makefile, so make generates them before it looks for sources.

GENERATED_DIRS  := agents/common/wire/generated agents/common/nl/generated
GENERATED_PAGES := $(filter-out %/index.rst,$(wildcard Documentation/wire/*.rst))
GENERATED_LIST  := $(BUILD)/gen/sources.mk
GENERATOR_INPUT := scripts/gen $(sort $(wildcard scripts/genlib/*.py Documentation/wire/*.yaml \
		   Documentation/netlink/specs/*.yaml))

# These goals need no generated source, or must first install the generator's packages.
GOALS_WITHOUT_SOURCES := help clean modules modules-clean install-modules uninstall dist deb soak \
			 check check-% bench bench-% demo demo-% \
			 vm-% grid-% sites-chaos debug-kernel last-release model

NEEDS_SOURCES := $(filter-out $(GOALS_WITHOUT_SOURCES),$(or $(MAKECMDGOALS),all))
ifneq ($(NEEDS_SOURCES),)
include $(GENERATED_LIST)
endif

# Timestamps do not show that an input or an output was deleted.
ifneq ($(GENERATED_FROM) $(GENERATED),$(GENERATOR_INPUT) $(wildcard $(GENERATED)))
GENERATED_STALE := generated-stale
endif

.PHONY: generate generated generated-stale seeds
# After the restart the list is current, even if an input has a time in the future.
$(GENERATED_LIST): $(if $(MAKE_RESTARTS),,$(GENERATOR_INPUT) $(GENERATED_STALE))
	@mkdir -p $(@D)
	$(Q)files=$$(scripts/gen --build $(GEN_FLAGS)) && \
		{ echo GENERATED := $$files; echo GENERATED_FROM := $(GENERATOR_INPUT); } >$@.$$$$ && mv $@.$$$$ $@

# Everything that a compiler or a linter may include.
generated:
	@:

# Also the files that are in git; scripts/check-generated fails when they are out of date.
generate:
	scripts/gen

# First inputs of the fuzz targets.
seeds:
	scripts/gen --seeds
