#pragma once
// The mappings of a process, from /proc/PID/maps.

#include <cstdint>
#include <string>
#include <vector>

namespace lockstep::programs {

struct Mapping {
  std::uint64_t begin = 0;
  std::uint64_t end = 0;
  std::string permissions;  // such as "rw-p"
  std::uint64_t offset = 0;
  std::string path;  // empty for anonymous memory; "[stack]" and the like for special areas

  bool is_file() const { return path.starts_with('/'); }
};

std::vector<Mapping> memory_map(int pid);

}  // namespace lockstep::programs
