// SPDX-License-Identifier: GPL-2.0-only
#include <crypto/chacha.h>

static void __maybe_unused probe(void *state, u8 *data)
{
#if PROBE_NEW
	chacha20_crypt((struct chacha_state *)state, data, data, 1);
#else
	chacha20_crypt((u32 *)state, data, data, 1);
#endif
}
