# SPDX-License-Identifier: GPL-2.0-or-later
#: make docs               the manual, in build/docs/html; warnings are errors

SPHINXBUILD ?= sphinx-build

# -E: an incremental build would not repeat the warnings of unchanged pages, and would not
# notice changes in the sources that the reference pages are generated from.
.PHONY: docs
docs:
	$(Q)$(SPHINXBUILD) -q -E -W --keep-going -b html -D version=$(VERSION) -D release=$(VERSION) \
		-d $(BUILD)/docs/doctrees Documentation $(BUILD)/docs/html
	@echo "The manual is in $(BUILD)/docs/html/index.html"
