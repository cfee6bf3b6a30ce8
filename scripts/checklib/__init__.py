# SPDX-License-Identifier: GPL-2.0-or-later
"""Code of scripts/check-schema and scripts/check-lint."""
