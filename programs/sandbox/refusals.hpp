#pragma once
// The syscalls that always fail in the simulation. The seccomp filter reports them, so that a
// program's failure can name one (kernel/refusal_log.hpp). They take no simulated time.

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

namespace lockstep::programs {

/// The last syscall of Linux 6.1. Later ones, and those of the x32 ABI, fail with ENOSYS.
constexpr std::uint32_t last_known_call = 450;

struct Refusal {
  int number = 0;
  std::string_view name;  // empty after `last_known_call`
  int error = 0;
};

std::span<const Refusal> all_refusals();
std::optional<Refusal> find_refusal(int number);

}  // namespace lockstep::programs
