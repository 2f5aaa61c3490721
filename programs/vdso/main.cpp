// Takes the place of the kernel's vDSO in real programs: an image of its own, without libc and
// without data (cmake/LockstepVdso.cmake builds it, programs/kernel/vdso_image.cpp carries it).
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>

#include "programs/kernel/time_page.hpp"

namespace {

using lockstep::programs::TimePage;

constexpr long second = 1'000'000'000;

/// What the clock shows, or -1 when the simulator has to be asked.
inline long reading(clockid_t clock) {
  // NOLINTNEXTLINE(performance-no-int-to-ptr): it is mapped there, whatever the program
  auto* const page = reinterpret_cast<volatile TimePage*>(lockstep::programs::time_page_at);
  const long now = page->now + page->cost;
  if (now >= page->horizon) return -1;
  page->now = now;
  page->busy = page->busy + page->cost;
  if (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_TAI) {
    return now + page->wall;
  }
  const bool of_processor =
      clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID;
  return of_processor ? page->busy : now + page->steady;
}

inline long ask(long number, long first, long second_one) {
  long result = number;  // NOLINT(misc-const-correctness): the kernel writes it
  asm volatile("syscall" : "+a"(result) : "D"(first), "S"(second_one) : "rcx", "r11", "memory");
  return result;
}

}  // namespace

// The names are the kernel's: man 7 vdso.
// NOLINTBEGIN(bugprone-reserved-identifier,readability-identifier-naming)
extern "C" {

int __vdso_clock_gettime(clockid_t clock, timespec* time) {
  const long now = reading(clock);
  if (now < 0) {
    return static_cast<int>(ask(SYS_clock_gettime, clock, reinterpret_cast<long>(time)));
  }
  time->tv_sec = now / second;
  time->tv_nsec = now % second;
  return 0;
}

int __vdso_gettimeofday(timeval* time, void*) {
  const long now = reading(CLOCK_REALTIME);
  if (now < 0) return static_cast<int>(ask(SYS_gettimeofday, reinterpret_cast<long>(time), 0));
  if (time) {
    time->tv_sec = now / second;
    time->tv_usec = now % second / 1000;
  }
  return 0;
}

time_t __vdso_time(time_t* time) {
  const long now = reading(CLOCK_REALTIME);
  if (now < 0) return ask(SYS_time, reinterpret_cast<long>(time), 0);
  if (time) *time = now / second;
  return now / second;
}

}  // extern "C"
// NOLINTEND(bugprone-reserved-identifier,readability-identifier-naming)
