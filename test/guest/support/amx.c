// Preloaded into user-mode Linux on processors with AMX. Linux 6.1 restores the registers of a process from a buffer without
// room for AMX, and the host accepts only a complete one. The guest cannot use AMX, so zeros are right for the rest.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <elf.h>
#include <linux/ptrace.h>
#include <string.h>
#include <sys/uio.h>

// The host reads only as much as its processor has. The guest has one processor, so one buffer is enough.
static char registers[65536];

long ptrace(int request, int pid, void *address, void *data) {
  static long (*original)(int, ...);
  if (!original) original = dlsym(RTLD_NEXT, "ptrace");
  if (request != PTRACE_SETREGSET || (long)address != NT_X86_XSTATE) return original(request, pid, address, data);
  const struct iovec *given = data;
  memcpy(registers, given->iov_base, given->iov_len);
  return original(request, pid, address, &(struct iovec){registers, sizeof registers});
}
