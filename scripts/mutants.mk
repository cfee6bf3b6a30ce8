# SPDX-License-Identifier: GPL-2.0-or-later
#
#: make mutants            the directed scenario of each mutant, as TAP   (MUTANT='txn_*'; SEED=s: first seed;
#:                         RATE=n: how many of n seeds detect the mutant)

MUTANT ?=
RATE   ?=

MUTANTS_RUN = tools/testing/mutants/run --build $(BUILD)/mutants $(foreach m,$(MUTANT),'$(m)')

.PHONY: mutants mutants-build
mutants-build:
	@programs=$$($(MUTANTS_RUN) --programs) && \
		$(MAKE) --no-print-directory -s VARIANT=mutants $$programs

mutants: mutants-build
	@$(MUTANTS_RUN) $(if $(SEED),--first $(SEED)) $(if $(RATE),--rate $(RATE))

# The mutants build compiles only the sources that contain a mutant, or whose directory has a header
# that does. For all others it links the objects of the release build.
ifeq ($(VARIANT),mutants)
CFLAGS_mutants = $(CFLAGS_release)
OTHER_OBJECTS := $(BUILD)/release

MUTANT_SRC := $(foreach d,$(LIB_DIRS),$(call lib_src,$(d))) $(SIM_SRC) $(TEST_SRC)
MUTANT_HDR := $(shell grep -lw MUTANT $(filter-out %/mutant.h,$(wildcard $(LIB_DIRS:%=agents/%/*.h))))
MUTATED    := $(sort $(shell grep -lw 'MUTANT\|XOS_MUTANTS' $(MUTANT_SRC)) \
		     $(wildcard $(addsuffix *.c,$(dir $(MUTANT_HDR)))))
CHOOSE     := $(O)/tools/testing/mutants/choose.o

$(call obj,$(MUTATED)) $(CHOOSE): CFLAGS_mutants += -DXOS_MUTANTS -O1 -g0
$(call obj,$(MUTATED)): $(MUTANT_HDR)

$(call obj,$(filter-out $(MUTATED),$(MUTANT_SRC))): $(O)/%.o: $(BUILD)/release/%.o
	@mkdir -p $(@D)
	@cp $< $@

$(BUILD)/release/%.o: %.c $(BUILD)/release/flags
	$(compile)

$(UNIT_TESTS): $(CHOOSE)
$(UNIT_TESTS): private LDFLAGS_mutants := $(CHOOSE)
endif
