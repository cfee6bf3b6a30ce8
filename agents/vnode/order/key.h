/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Keys: what stands where a session would, for a single request that shall take effect once
 * (see struct order_request). Clients have words for their requests, and all make the same
 * numbers of them.
 */
#ifndef _XOS_ORDER_KEY_H
#define _XOS_ORDER_KEY_H

#include <stdint.h>

#include <common/base/bytes.h>

/* A session with this bit is a key. */
#define ORDER_KEY (1ULL << 63)

/**
 * order_key() - key of a request
 * @who: whose it is; empty for clients without a name
 * @word: what the client calls the request
 *
 * Return: the key, with ORDER_KEY.
 */
uint64_t order_key(struct bytes who, struct bytes word);

/**
 * order_print() - print of what a request with a key asks for
 * @operation: what to do
 * @args: arguments
 *
 * Return: the print, not 0.
 */
uint64_t order_print(struct bytes operation, struct bytes args);

/* Whose share of the keys a user's requests take. Two names have the same with a chance of 2^-16. */
uint16_t order_caller(struct bytes user);

/* The owner of the sessions that a user opens; not 0. */
uint64_t order_owner(struct bytes user);

#endif
