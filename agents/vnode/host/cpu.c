// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Instructions with which a service can bypass the host. RDRAND and RDSEED cannot be trapped, but
 * CPUID can on most CPUs, so libraries are told that they are missing. System call instructions
 * in the service's own file, and in libraries that wait with them, are trapped by a seccomp filter.
 */
#include "runtime.h"

#ifdef __x86_64__

#include <asm/prctl.h>
#include <cpuid.h>
#include <errno.h>
#include <link.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <ucontext.h>
#include <unistd.h>

#define INSTRUCTION_LEN 2
#define CPUID_BYTES	"\x0f\xa2"
#define SYSCALL_BYTES	"\x0f\x05"
/* "mov $SYS_futex, REGISTER": the opcode without the register, and the operand. */
#define MOV_OPCODE	0xb8
#define MOV_MASK	0xf8
#define FUTEX_OPERAND	"\xca\0\0\0"
#define OPERAND_LEN	4
/* Bytes between that and the system call. */
#define FUTEX_DISTANCE	48
/* Marks the traps of this filter in si_errno. */
#define TRAP_MARK	0x7678
#define IP_LOW		offsetof(struct seccomp_data, instruction_pointer)
#define IP_HIGH		(IP_LOW + 4)

#define LOAD(offset)		   BPF_STMT(BPF_LD | BPF_W | BPF_ABS, (offset))
#define JUMP(test, value, yes, no) BPF_JUMP(BPF_JMP | (test) | BPF_K, (value), (yes), (no))

void cpu_hide_random(bool hide)
{
	REAL(syscall, NULL)(SYS_arch_prctl, ARCH_SET_CPUID, !hide);
}

static void emulate_cpuid(greg_t *regs)
{
	uint32_t leaf = (uint32_t)regs[REG_RAX], subleaf = (uint32_t)regs[REG_RCX], a, b, c, d;

	cpu_hide_random(false);
	__cpuid_count(leaf, subleaf, a, b, c, d);
	cpu_hide_random(true);
	if (leaf == 1)
		c &= ~(uint32_t)bit_RDRND;
	if (leaf == 7 && !subleaf)
		b &= ~(uint32_t)bit_RDSEED;
	regs[REG_RAX] = a;
	regs[REG_RBX] = b;
	regs[REG_RCX] = c;
	regs[REG_RDX] = d;
	regs[REG_RIP] += INSTRUCTION_LEN;
}

bool cpu_trapped(int signo, const siginfo_t *info, void *context)
{
	greg_t *regs = ((ucontext_t *)context)->uc_mcontext.gregs;
	int before = errno;

	if (signo == SIGSEGV && info->si_code == SI_KERNEL &&
	    !REAL(syscall, NULL)(SYS_arch_prctl, ARCH_GET_CPUID, 0) &&
	    !memcmp((const void *)regs[REG_RIP], CPUID_BYTES, INSTRUCTION_LEN)) {
		emulate_cpuid(regs);
	} else if (signo == SIGSYS && info->si_errno == TRAP_MARK) {
		const long args[] = { regs[REG_RDI], regs[REG_RSI], regs[REG_RDX],
				      regs[REG_R10], regs[REG_R8],  regs[REG_R9] };

		regs[REG_RAX] = syscall_emulate(info->si_call_addr, info->si_syscall, args);
	} else {
		return false;
	}
	errno = before;
	return true;
}

/* Both addresses have the same upper half. The calls are those of syscall_emulate(). */
static void trap_range(uint64_t first, uint64_t last)
{
	struct sock_filter code[] = {
		LOAD(offsetof(struct seccomp_data, nr)),
		JUMP(BPF_JEQ, SYS_futex, 9, 0),
		JUMP(BPF_JEQ, SYS_getrandom, 8, 0),
		JUMP(BPF_JEQ, SYS_getpid, 7, 0),
		JUMP(BPF_JEQ, SYS_gettid, 6, 0),
		JUMP(BPF_JEQ, SYS_clock_gettime, 5, 0),
		JUMP(BPF_JEQ, SYS_gettimeofday, 4, 0),
		JUMP(BPF_JEQ, SYS_time, 3, 0),
		JUMP(BPF_JEQ, SYS_nanosleep, 2, 0),
		JUMP(BPF_JEQ, SYS_clock_nanosleep, 1, 0),
		JUMP(BPF_JEQ, SYS_sched_yield, 0, 6),
		LOAD(IP_HIGH),
		JUMP(BPF_JEQ, (uint32_t)(first >> 32), 0, 4),
		LOAD(IP_LOW),
		JUMP(BPF_JGE, (uint32_t)first, 0, 2),
		JUMP(BPF_JGT, (uint32_t)last, 1, 0),
		BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRAP | TRAP_MARK),
		BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
	};
	const struct sock_fprog program = { .len = sizeof(code) / sizeof(*code), .filter = code };

	if (!prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0))
		prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program);
}

static bool contains(const struct dl_phdr_info *file, uintptr_t address)
{
	for (int i = 0; i < file->dlpi_phnum; i++) {
		const Elf64_Phdr *segment = &file->dlpi_phdr[i];

		if (segment->p_type == PT_LOAD &&
		    address - (file->dlpi_addr + segment->p_vaddr) < segment->p_memsz)
			return true;
	}
	return false;
}

static bool calls_kernel(const uint8_t *code, size_t len)
{
	return memmem(code, len, SYSCALL_BYTES, INSTRUCTION_LEN) != NULL;
}

/* Most large libraries contain SYSCALL_BYTES by chance, and each filter slows the host down. */
static bool calls_futex(const uint8_t *code, size_t len)
{
	const uint8_t *end = code + len, *at = code;

	while (++at < end && (at = memmem(at, (size_t)(end - at), FUTEX_OPERAND, OPERAND_LEN))) {
		size_t left = (size_t)(end - at);

		if ((at[-1] & MOV_MASK) == MOV_OPCODE &&
		    calls_kernel(at, left < FUTEX_DISTANCE ? left : FUTEX_DISTANCE))
			return true;
	}
	return false;
}

static void trap_segments(const struct dl_phdr_info *file, bool (*wanted)(const uint8_t *, size_t))
{
	for (int i = 0; i < file->dlpi_phnum; i++) {
		const Elf64_Phdr *segment = &file->dlpi_phdr[i];
		uint64_t first = file->dlpi_addr + segment->p_vaddr,
			 last = first + segment->p_filesz;

		if (segment->p_type != PT_LOAD || !(segment->p_flags & PF_X) ||
		    !wanted((const uint8_t *)first, segment->p_filesz))
			continue;
		for (; first >> 32 != last >> 32; first = (first | UINT32_MAX) + 1)
			trap_range(first, first | UINT32_MAX);
		trap_range(first, last);
	}
}

static int trap_file(struct dl_phdr_info *file, size_t size, void *symbol)
{
	if (!contains(file, (uintptr_t)symbol))
		return 0;
	trap_segments(file, calls_kernel);
	return 1;
}

/* Files come in the order of loading. The symbol is cleared once its file has been passed. */
static int trap_library(struct dl_phdr_info *file, size_t size, void *arg)
{
	const void **symbol = arg;

	if (!*symbol)
		trap_segments(file, calls_futex);
	else if (contains(file, (uintptr_t)*symbol))
		*symbol = NULL;
	return 0;
}

void cpu_trap_libraries(const void *symbol)
{
	dl_iterate_phdr(trap_library, &symbol);
}

void cpu_trap_syscalls(const void *symbol)
{
	dl_iterate_phdr(trap_file, (void *)symbol);
}

#else

void cpu_trap_libraries(const void *symbol)
{
}

void cpu_hide_random(bool hide)
{
}

void cpu_trap_syscalls(const void *symbol)
{
}

bool cpu_trapped(int signo, const siginfo_t *info, void *context)
{
	return false;
}

#endif
