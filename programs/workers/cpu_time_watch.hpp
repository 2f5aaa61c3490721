#pragma once
// Finds the critical sections that would take noticeably longer on a real machine, because
// computing takes no simulated time.

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/record.hpp"
#include "core/scenario.hpp"

namespace lockstep::workers {

class CpuTimeWatch {
 public:
  /// Call this before each protocol message of a client takes effect. `cpu_time` is what its
  /// program has used so far, and `hold` its newest open hold, or 0.
  void sample(std::int64_t process, Duration cpu_time, std::uint64_t hold);

  /// For each such section, a pause that begins with it and lasts as long as it computed.
  std::vector<Fault> equivalent_pauses(const Record& record, Duration lease) const;

 private:
  std::map<std::int64_t, Duration> last_samples_;  // by process
  std::map<std::uint64_t, Duration> cpu_times_;    // by hold
};

}  // namespace lockstep::workers
