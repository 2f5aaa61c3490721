// A worker that uses the CPU in the way that its argument names, and prints what it saw.
#include <signal.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>
#include <x86intrin.h>
#include <mutex>

#include <atomic>
#include <chrono>
#include <cstdio>
#include <cstring>
#include <map>
#include <random>
#include <string>
#include <thread>

// A table among the code, with the bytes of `rdtsc; shl $32, %rdx` in its middle.
asm(R"(.pushsection .text
table_in_code: .fill 100, 1, 0; .quad 0x20e2c148310f; .fill 100, 1, 0
.popsection)");
extern "C" const char table_in_code[];

namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;
using Number = unsigned long long;

void count_to(Number limit) {
  for (volatile Number i = 0; i < limit;) i = i + 1;
}

Number spin_in_turns() {
  std::atomic<Number> turn = 0;
  const auto play = [&](Number first) {
    for (Number mine = first; mine < 10; mine += 2) {
      while (turn != mine) count_to(3);
      std::this_thread::sleep_for(100ms);
      ++turn;
    }
  };
  const std::jthread other(play, 1);
  play(0);
  return turn;
}

struct SpinLock {
  std::atomic<bool> is_taken = false;
  void lock() {
    while (is_taken.exchange(true)) _mm_pause();
  }
  void unlock() { is_taken = false; }
};

template <class Lock>
Number poll_under_lock() {
  Lock lock;
  Number done = 0;
  const std::jthread other([&] {
    for (int i = 0; i < 3; ++i) {
      std::this_thread::sleep_for(100us);
      const std::lock_guard guard(lock);
      ++done;
    }
  });
  for (;;) {
    const std::lock_guard guard(lock);
    if (done == 3) return done;
  }
}

/// The registers of this loop repeat, but its memory does not.
Number count_in_memory() {
  const std::jthread other([] { std::this_thread::sleep_for(1s); });
  static Number left = 100'000'000;  // NOLINT(misc-const-correctness): the assembly changes it
  const auto begin = Clock::now();
  asm volatile("1: decq %0; jnz 1b" : "+m"(left));
  return left + static_cast<Number>((Clock::now() - begin) / 1us);
}

Number spin_until_signal() {
  static std::atomic<Number> signals = 0;
  (void)signal(SIGUSR1, [](int) { ++signals; });
  const std::jthread other([target = pthread_self()] {
    std::this_thread::sleep_for(10ms);
    pthread_kill(target, SIGUSR1);
  });
  while (signals == 0) _mm_pause();
  return signals;
}

Number calibrate() {
  for (Number work = 1;; work *= 2) {
    const auto begin = Clock::now();
    count_to(work);
    if (Clock::now() - begin >= 1ms) return work;
  }
}

Number cycles_of_a_second() {
  sigset_t all;
  sigfillset(&all);
  pthread_sigmask(SIG_BLOCK, &all, nullptr);
  const Number begin = __rdtsc();
  std::this_thread::sleep_for(999ms);
  unsigned cpu = 0;
  for (const Number end = __rdtsc() + 2'000'000; __rdtscp(&cpu) < end;) _mm_pause();
  return __rdtsc() - begin;
}

[[gnu::target("rdrnd,rdseed")]] Number hardware_random() {
  Number wide = 0;
  unsigned short narrow = 0;
  while (_rdrand64_step(&wide) == 0 || _rdseed16_step(&narrow) == 0) _mm_pause();
  return wide + narrow + std::random_device()();
}

Number lookalikes() {
  Number stored = 0;
  std::memcpy(&stored, table_in_code + 100, sizeof stored);
  const volatile Number immediate = 0x20e2c148310f;
  return stored == immediate ? stored : 0;
}

Number generated_code() {
  void* const page =
      mmap(nullptr, 4096, PROT_WRITE | PROT_EXEC, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  std::memcpy(page, "\x0f\x31\xc3", 4);
  return reinterpret_cast<Number (*)()>(page)();
}

Number signals_right_after_kill() {
  static std::atomic<Number> ended = 0;
  (void)signal(SIGCHLD, [](int) { ended = 1; });
  Number seen = 0;
  for (int i = 0; i < 20; ++i) {
    const int child = fork();
    if (child == 0) pause();
    ended = 0;
    kill(child, SIGKILL);
    seen += ended;
    waitpid(child, nullptr, 0);
  }
  return seen;
}

}  // namespace

int main(int, char** arguments) {
  const std::map<std::string, Number (*)()> uses{{"spin", spin_in_turns},
                                                 {"mutex", poll_under_lock<std::mutex>},
                                                 {"spinlock", poll_under_lock<SpinLock>},
                                                 {"count", count_in_memory},
                                                 {"signal", spin_until_signal},
                                                 {"calibrate", calibrate},
                                                 {"cycles", cycles_of_a_second},
                                                 {"random", hardware_random},
                                                 {"lookalikes", lookalikes},
                                                 {"generated", generated_code},
                                                 {"kill", signals_right_after_kill}};
  const Number result = uses.at(arguments[1])();
  std::printf("{\"holds\": \"%llu\"}\n{\"releases\": \"%llu\"}\nresult=%llu\n", result, result,
              result);
  (void)std::fflush(stdout);
  pause();
}
