// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Version 1 of an authority's file "issued", which releases up to 0.3.0 wrote. Its lines have five
 * fields, and lack the signer and the time at which an issuer's key was generated. The current
 * authority is the latest possible signer, and the time becomes 0.
 *
 * The lines are converted when they are read, and stored with the authority's next change. A
 * command that only reads holds no lock, and the directory may be read-only.
 */
#include <common/secure/migrate/issued1.h>

#include <inttypes.h>
#include <stdio.h>

const char *migrate_issued1(const char *line, uint32_t signer, char out[AUTHORITY_LINE_LEN])
{
	int end = 0;

	if (sscanf(line, "%*s %*s %*s %*s %*s %n", &end) || !end || line[end] ||
	    snprintf(out, AUTHORITY_LINE_LEN, "%s v2 %" PRIu32 " 0", line, signer) >=
		    AUTHORITY_LINE_LEN)
		return line;
	return out;
}
