# gcc follows pointers through a gigabyte, and in a virtual machine each miss of the TLB is dear: with
# huge pages a group takes 5 to 9 % less time. Where the kernel gives them only to who asks
# (https://docs.kernel.org/admin-guide/mm/transhuge.html), a preloaded mmap asks in gcc's name.
# What gcc makes is the same.
option(LOCKSTEP_HUGE_PAGES "Let the compiler ask for huge pages" ${PROJECT_IS_TOP_LEVEL})

set(huge_pages_source [[
#include <linux/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

extern "C" long mmap(void* wish, size_t size, int rights, int flags, int file, off_t offset) {
  const long at = ::syscall(SYS_mmap, wish, size, rights, flags, file, offset);
  if (at != -1 && (flags & MAP_ANONYMOUS) != 0) ::syscall(SYS_madvise, at, size, MADV_HUGEPAGE);
  return at;
}

extern "C" long mmap64(void* wish, size_t size, int rights, int flags, int file, off_t offset) {
  return mmap(wish, size, rights, flags, file, offset);
}
]])

block()
  set(policy "")
  if(EXISTS /sys/kernel/mm/transparent_hugepage/enabled)
    file(READ /sys/kernel/mm/transparent_hugepage/enabled policy)
  endif()
  set(asker ${PROJECT_BINARY_DIR}/huge_pages.so)
  # LD_PRELOAD has no way to quote a path.
  if(LOCKSTEP_HUGE_PAGES AND policy MATCHES "\\[madvise\\]" AND asker MATCHES "^[-A-Za-z0-9_./]+$"
      AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND NOT CMAKE_CROSSCOMPILING)
    if(NOT EXISTS ${asker})
      file(WRITE ${asker}.cpp "${huge_pages_source}")
      execute_process(COMMAND ${CMAKE_CXX_COMPILER} -shared -fPIC ${asker}.cpp -o ${asker} ERROR_QUIET)
    endif()
    if(EXISTS ${asker})  # the tunable does the same for what comes from malloc
      set_property(DIRECTORY PROPERTY RULE_LAUNCH_COMPILE
        "env LD_PRELOAD=${asker} GLIBC_TUNABLES=glibc.malloc.hugetlb=1")
    endif()
  endif()
endblock()
