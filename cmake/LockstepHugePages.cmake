# gcc follows pointers through a gigabyte, and in a virtual machine each miss of the TLB is dear: with
# huge pages a group takes 5 to 9 % less time. Where the kernel gives them only to who asks
# (https://docs.kernel.org/admin-guide/mm/transhuge.html), a preloaded mmap asks in gcc's name.
# Precompiled headers are read into such pages, and mimalloc stands in for malloc: 2 and 3 % less
# again. What gcc makes is the same.
option(LOCKSTEP_HUGE_PAGES "Let the compiler ask for huge pages" ${PROJECT_IS_TOP_LEVEL})

set(huge_pages_source [[
#include <linux/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

extern "C" long mmap(void* wish, size_t size, int rights, int flags, int file, off_t offset) {
  // A file comes in small pages, and each that is written to is copied.
  const bool own_copy = flags == MAP_PRIVATE && (rights & PROT_WRITE) != 0 && size > (16 << 20);
  if (own_copy) {
    const long at = mmap(wish, size, rights, flags | MAP_ANONYMOUS, -1, 0);
    if (at == -1 || ::pread(file, reinterpret_cast<void*>(at), size, offset) == long(size)) return at;
    ::syscall(SYS_munmap, at, size);
  }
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
    file(CONFIGURE OUTPUT ${asker}.cpp CONTENT "${huge_pages_source}" @ONLY)
    if(${asker}.cpp IS_NEWER_THAN ${asker})
      execute_process(COMMAND ${CMAKE_CXX_COMPILER} -shared -fPIC ${asker}.cpp -o ${asker} ERROR_QUIET)
    endif()
    if(EXISTS ${asker})  # the tunable does the same for what comes from glibc's malloc
      find_library(mimalloc libmimalloc.so NO_CACHE)
      if(mimalloc MATCHES "^/[-A-Za-z0-9_./]+$")
        string(APPEND asker :${mimalloc})
      endif()
      set_property(DIRECTORY PROPERTY RULE_LAUNCH_COMPILE
        "env LD_PRELOAD=${asker} GLIBC_TUNABLES=glibc.malloc.hugetlb=1")
    endif()
  endif()
endblock()
