/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Container images at xos-runner. */
#ifndef _XOS_RUNNER_OCI_H
#define _XOS_RUNNER_OCI_H

#include "runner.h"

/* This machine's, as the OCI image specification names it. */
#if defined(__x86_64__)
#define OCI_ARCHITECTURE "amd64"
#elif defined(__aarch64__)
#define OCI_ARCHITECTURE "arm64"
#elif defined(__arm__)
#define OCI_ARCHITECTURE "arm"
#elif defined(__powerpc64__)
#define OCI_ARCHITECTURE "ppc64le"
#elif defined(__s390x__)
#define OCI_ARCHITECTURE "s390x"
#elif defined(__riscv)
#define OCI_ARCHITECTURE "riscv64"
#else
#define OCI_ARCHITECTURE "unknown"
#endif

/* Complete @j from the configuration of its image, if it has one. */
void oci_defaults(struct job *j);
/* Mount the image, read-only. */
void oci_mount(const struct job *j, const char *dir);

#endif
