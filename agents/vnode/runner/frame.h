/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What xos-uplink does with an Ethernet frame that a program sends. */
#ifndef _XOS_RUNNER_FRAME_H
#define _XOS_RUNNER_FRAME_H

#include <stddef.h>
#include <stdint.h>

/* The option "local-ports". */
struct local_ports {
	bool all;
	bool listed[UINT16_MAX + 1];
};

/**
 * enum frame_kind - the result of frame_classify()
 * @FRAME_CONTROL: it tells the peer nothing about the program's work, such as ARP or a bare ACK
 * @FRAME_OUTPUT: it must pass the output barrier
 * @FRAME_DROPPED: it is malformed, or for the machine's loopback and not allowed
 * @FRAME_REFUSED: likewise, and it opens a TCP connection
 */
enum frame_kind : uint8_t { FRAME_CONTROL, FRAME_OUTPUT, FRAME_DROPPED, FRAME_REFUSED };

/* @text is as in prog-spec. Return: false if it names no port. */
bool local_ports_parse(const char *text, struct local_ports *out);

enum frame_kind frame_classify(const uint8_t *frame, size_t len, const struct local_ports *ports);
/* Turn a FRAME_REFUSED into the reset that refuses its connection. Return: the refused port. */
uint16_t frame_refuse(uint8_t *frame, size_t len);

#endif
