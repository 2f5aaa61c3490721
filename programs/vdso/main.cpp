// Replaces Linux's vDSO in real programs. It is a separate shared object without libc or data.
// cmake/LockstepVdso.cmake builds it, and programs/kernel/vdso_image.cpp lays it out in memory.
#include <sys/time.h>
#include <time.h>

#include "programs/arch/syscalls.hpp"
#include "programs/kernel/time_page.hpp"

namespace {

using lockstep::programs::TimePage;
using lockstep::programs::arch::raw_syscall;

constexpr long second = 1'000'000'000;

inline volatile TimePage* time_page() {
  // NOLINTNEXTLINE(performance-no-int-to-ptr): the page has this address in every program
  return reinterpret_cast<volatile TimePage*>(lockstep::programs::time_page_address);
}

/// Computing takes no simulated time, so a loop that doubles its work until it takes long enough
/// would never end. Some readings of a long streak therefore take 2 microseconds to 2 ms. Each
/// length occurs twice, because only every second interval may be measured. A node's budget keeps
/// ordinary loops from becoming slow.
inline void charge_calibration(volatile TimePage* page, clockid_t clock) {
  constexpr long first_slow_reading = 32;
  constexpr long slow_readings = 12;
  constexpr long shortest = 2'000;
  constexpr long budget = 20'000'000;
  const auto reader = reinterpret_cast<std::uint64_t>(__builtin_frame_address(0)) +
                      static_cast<std::uint64_t>(clock);
  page->streak.length = reader == page->streak.reader ? page->streak.length + 1 : 1;
  page->streak.reader = reader;
  const long step = page->streak.length - first_slow_reading;
  if (step < 0 || step >= slow_readings) return;
  const long time = page->calibration_time < budget ? shortest << (step / 2 * 2) : shortest;
  page->calibration_time = page->calibration_time + time;
  page->now = page->now + time;
  page->cpu_time = page->cpu_time + time;
}

/// Returns the clock's time in ns, or -1 if the caller must make a syscall instead.
inline long read_time_page(clockid_t clock) {
  volatile TimePage* const page = time_page();
  charge_calibration(page, clock);
  const long now = page->now + page->cost;
  if (now >= page->horizon) return -1;
  page->now = now;
  page->cpu_time = page->cpu_time + page->cost;
  if (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_TAI) {
    return now + page->wall_offset;
  }
  const bool is_cpu_clock =
      clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID;
  return is_cpu_clock ? page->cpu_time : now + page->steady_offset;
}

/// Each reading adds a few cycles. Once they add up to the cost of reading a clock, that is
/// charged, so a loop that waits for the counter ends.
inline std::uint64_t read_cycle_counter() {
  using lockstep::programs::cycles_per_nanosecond;
  constexpr long cycles_per_reading = 24;
  volatile TimePage* const page = time_page();
  const auto by_clock = [page] {
    return (page->now + page->steady_offset) * cycles_per_nanosecond;
  };
  const bool is_ahead = page->cycles >= by_clock() + page->cost * cycles_per_nanosecond;
  if (is_ahead && read_time_page(CLOCK_MONOTONIC) < 0) {
    timespec unused;
    raw_syscall(SYS_clock_gettime, CLOCK_MONOTONIC, reinterpret_cast<long>(&unused));
  }
  const long cycles = (page->cycles > by_clock() ? page->cycles : by_clock()) + cycles_per_reading;
  page->cycles = cycles;
  return static_cast<std::uint64_t>(cycles);
}

}  // namespace

/// The file's entry point, which patched code calls (kernel/hardware_emulation.hpp).
extern "C" std::uint64_t emulate_hardware(lockstep::programs::HardwareValue value) {
  if (value == lockstep::programs::HardwareValue::cycles) return read_cycle_counter();
  volatile TimePage* const page = time_page();
  page->random_reads = page->random_reads + 1;
  // This is SplitMix64. core/random.hpp has it too, but needs the C++ library.
  std::uint64_t bits = page->random_seed + page->random_reads * 0x9e3779b97f4a7c15u;
  bits = (bits ^ (bits >> 30)) * 0xbf58476d1ce4e5b9u;
  bits = (bits ^ (bits >> 27)) * 0x94d049bb133111ebu;
  return bits ^ (bits >> 31);
}

// vdso(7) prescribes these names.
// NOLINTBEGIN(bugprone-reserved-identifier,readability-identifier-naming)
extern "C" {

int __vdso_clock_gettime(clockid_t clock, timespec* time) {
  const long now = read_time_page(clock);
  if (now < 0) {
    return static_cast<int>(raw_syscall(SYS_clock_gettime, clock, reinterpret_cast<long>(time)));
  }
  time->tv_sec = now / second;
  time->tv_nsec = now % second;
  return 0;
}

int __vdso_gettimeofday(timeval* time, void*) {
  const long now = read_time_page(CLOCK_REALTIME);
  if (now < 0)
    return static_cast<int>(raw_syscall(SYS_gettimeofday, reinterpret_cast<long>(time), 0));
  if (time) {
    time->tv_sec = now / second;
    time->tv_usec = now % second / 1000;
  }
  return 0;
}

#ifdef __aarch64__
[[gnu::alias("__vdso_clock_gettime")]] int __kernel_clock_gettime(clockid_t, timespec*);
[[gnu::alias("__vdso_gettimeofday")]] int __kernel_gettimeofday(timeval*, void*);
#else
time_t __vdso_time(time_t* time) {
  const long now = read_time_page(CLOCK_REALTIME);
  if (now < 0) return raw_syscall(SYS_time, reinterpret_cast<long>(time), 0);
  if (time) *time = now / second;
  return now / second;
}
#endif

}  // extern "C"
// NOLINTEND(bugprone-reserved-identifier,readability-identifier-naming)
