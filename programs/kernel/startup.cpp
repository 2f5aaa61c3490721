#include "programs/kernel/startup.hpp"

#include "programs/arch/syscalls.hpp"
#include "programs/syscalls/table.hpp"

namespace lockstep::programs {

bool is_startup_syscall(int number) {
  switch (number) {
#define LOCKSTEP_CASE(name) case SYS_##name:
    LOCKSTEP_CALLS_THAT_INSPECT_FILES(LOCKSTEP_CASE)
#undef LOCKSTEP_CASE
    case SYS_execve:
    case SYS_open:
    case SYS_openat:
    case SYS_mmap:
    case SYS_read:
    case SYS_readv:
    case SYS_getrandom:
    case SYS_clock_gettime:
    case SYS_gettimeofday:
    case SYS_time:
    case SYS_times:
    case SYS_getrusage:
    case SYS_uname:
    case SYS_sysinfo:
    case SYS_getcpu:
    case SYS_sched_getaffinity:
    case SYS_gettid:
    case SYS_set_robust_list:
    case SYS_futex: return true;
    default: return false;
  }
}

}  // namespace lockstep::programs
