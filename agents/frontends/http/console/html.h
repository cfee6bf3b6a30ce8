/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The elements of the console. All that is formatted from @fmt is escaped; other strings are literals. */
#ifndef _XOS_CONSOLE_HTML_H
#define _XOS_CONSOLE_HTML_H

#include <stdio.h>

#include <common/base/bytes.h>

#define LINK_TO_MACHINE "/machine/"
#define LINK_TO_VNODE	"/vnode/"
#define LINK_TO_LOGS	"/logs/"
#define LINK_TO_VIP	"/vip/"

/* The arguments of "%.*s". */
#define BYTES_ARG(b) (int)(b).len, (b).len ? (const char *)(b).data : ""

struct html_word {
	char text[32];
};

/* Quantities as text, valid until the end of the expression. */
struct html_word html_size(uint64_t bytes);
struct html_word html_duration(uint64_t seconds);
struct html_word html_time(uint64_t since_1970_s);

/* Text from the grid, escaped. */
void console_text(FILE *f, struct bytes text);

/* The output of a program, without the control sequences that are meant for a terminal. */
void html_output(FILE *f, struct bytes text);

/* A link to the page of @name. @label is NULL to show the name. */
void html_link(FILE *f, const char *kind, struct bytes name, const char *class, const char *label);
void html_link_cell(FILE *f, const char *kind, struct bytes name);

__attribute__((format(printf, 4, 5))) void html_element(FILE *f, const char *tag, const char *class,
							const char *fmt, ...);
#define html_cell(f, class, ...) html_element(f, "td", class, __VA_ARGS__)

/* @heads ends with NULL. @note may be NULL. */
void html_table_begin(FILE *f, const char *id, const char *title, const char *const *heads);
void html_table_end(FILE *f, const char *note);

/* A section of labelled values. An empty value is left out. */
void html_facts_begin(FILE *f, const char *id, const char *title);
__attribute__((format(printf, 4, 5))) void html_fact(FILE *f, const char *label, const char *class,
						     const char *fmt, ...);
void html_link_fact(FILE *f, const char *label, const char *kind, struct bytes name);
void html_facts_end(FILE *f);

#endif
