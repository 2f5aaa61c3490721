#pragma once
// The page of memory through which real programs read the time without asking us. It lies at one
// address in each process of a node; the vDSO behind it (vdso/) knows nothing else.

#include <cstdint>

namespace lockstep::programs {

struct TimePage {
  std::int64_t now;      // the node's monotonic clock; each reading moves it on by `cost`
  std::int64_t horizon;  // from here on something else may be due: the reading becomes a syscall
  std::int64_t wall;     // what CLOCK_REALTIME shows more than `now`
  std::int64_t steady;   // what CLOCK_MONOTONIC does
  std::int64_t busy;     // processor time, of which only readings and syscalls take any
  std::int64_t cost;
};

constexpr std::uint64_t time_page_at = 0x500000000000;
constexpr std::uint64_t time_page_size = 4096;
constexpr std::uint64_t vdso_at = time_page_at + time_page_size;

}  // namespace lockstep::programs
