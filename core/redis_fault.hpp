#pragma once
// How the fault redis-error reaches a simulated Redis server: as a datagram that bypasses the
// network, because a server sees nothing of the simulator but its Env.

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "core/digest.hpp"

namespace lockstep {

enum class RedisError : std::uint8_t { no_script, read_only, out_of_memory, loading };
/// The first word of each error reply, in the order of RedisError.
inline constexpr std::array<std::string_view, 4> redis_error_names = {"NOSCRIPT", "READONLY", "OOM",
                                                                      "LOADING"};

struct RedisFault {
  RedisError error{};
  bool begins = true;  // false: the fault ends

  void fold(Digest& digest) const {
    digest.fold(static_cast<std::uint64_t>(error) << 1 | static_cast<std::uint64_t>(begins));
  }
  std::string describe() const {
    const std::string name(redis_error_names.at(static_cast<std::size_t>(error)));
    return name + (begins ? " begins" : " ends");
  }
};

}  // namespace lockstep
