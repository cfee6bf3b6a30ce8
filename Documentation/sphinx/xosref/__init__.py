# SPDX-License-Identifier: GPL-2.0-or-later
"""Sphinx extension that generates the reference pages from the source tree.

A page includes generated text with the directive ``.. xos-generate:: KIND [ARGUMENT]``, and
the value of a C macro with the role ``:limit:`NAME```. Nothing has to be compiled first.
"""
