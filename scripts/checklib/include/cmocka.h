/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * For clang-tidy only. A failed cmocka assertion does not return, but its
 * declaration does not say so, and the analyzer would follow impossible paths.
 */
#ifndef _XOS_LINT_CMOCKA_H
#define _XOS_LINT_CMOCKA_H

#include_next <cmocka.h>

#undef assert_true
#undef assert_false
#undef assert_null
#undef assert_non_null
#undef assert_int_equal
#undef assert_int_not_equal
#undef fail

#define assert_true(c)		   ((c) ? (void)0 : __builtin_trap())
#define assert_false(c)		   assert_true(!(c))
#define assert_null(p)		   assert_true(!(p))
#define assert_non_null(p)	   assert_true(p)
#define assert_int_equal(a, b)	   assert_true((uintmax_t)(a) == (uintmax_t)(b))
#define assert_int_not_equal(a, b) assert_true((uintmax_t)(a) != (uintmax_t)(b))
#define fail()			   __builtin_trap()

#endif
