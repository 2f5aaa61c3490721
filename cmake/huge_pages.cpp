// Preloaded into the compiler (LockstepHugePages.cmake): asks for huge pages for all its memory.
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
