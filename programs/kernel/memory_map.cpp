#include "programs/kernel/memory_map.hpp"

#include <fstream>
#include <sstream>

namespace lockstep::programs {

std::vector<Mapping> memory_map(int pid) {
  std::vector<Mapping> all;
  std::ifstream maps("/proc/" + std::to_string(pid) + "/maps");
  for (std::string line; std::getline(maps, line);) {
    std::istringstream fields(line);
    Mapping& mapping = all.emplace_back();
    char dash = 0;
    std::string device;
    std::string inode;
    fields >> std::hex >> mapping.begin >> dash >> mapping.end >> mapping.permissions >>
        mapping.offset >> device >> inode >> std::ws;
    std::getline(fields, mapping.path);
  }
  return all;
}

}  // namespace lockstep::programs
