#pragma once
// The shared page from which real programs read the time without a syscall. It is mapped at the
// same address in every process of a node, and it is all the state that the vDSO (vdso/) has.

#include <cstddef>
#include <cstdint>

namespace lockstep::programs {

/// Consecutive readings of one clock from one function, without a syscall between them.
struct ReadingStreak {
  std::uint64_t reader;  // a stack address, combined with the clock
  std::int64_t length;
};

struct TimePage {
  std::int64_t now;      // the node's monotonic clock in ns; each reading adds `cost`
  std::int64_t horizon;  // From this time on, a reading is a syscall, so that other events can run.
  std::int64_t wall_offset;    // CLOCK_REALTIME minus `now`
  std::int64_t steady_offset;  // CLOCK_MONOTONIC minus `now`
  std::int64_t cpu_time;       // the sum of the costs of clock readings and syscalls
  std::int64_t cost;
  ReadingStreak streak;           // of the running thread
  std::int64_t calibration_time;  // what such streaks have been charged
  std::int64_t cycles;            // the last reading of the cycle counter
  std::uint64_t random_seed;
  std::uint64_t random_reads;  // of the CPU's generator
};

enum class HardwareValue : std::uint8_t { cycles, random };
constexpr int cycles_per_nanosecond = 2;

#ifdef __aarch64__
// An arm64 kernel may have pages of up to 64 KiB, and addresses of only 39 bits.
constexpr std::uint64_t time_page_address = 0xf00000000;
constexpr std::uint64_t time_page_size = 65536;
#else
constexpr std::uint64_t time_page_address = 0x500000000000;
constexpr std::uint64_t time_page_size = 4096;
#endif
constexpr std::uint64_t vdso_address = time_page_address + time_page_size;

/// The next call of a stand-in (copies/stand_ins.hpp). It is in the time page too.
struct Mailbox {
  std::int64_t number;
  std::uint64_t arguments[6];
  std::uint64_t structure[4];  // for an argument to point to
};
constexpr std::uint64_t mailbox_address = time_page_address + 1024;
constexpr std::uint64_t mailbox_structure_address = mailbox_address + offsetof(Mailbox, structure);

}  // namespace lockstep::programs
