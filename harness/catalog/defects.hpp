#pragma once
// The known defect of each buggy variant in the catalog, from data/defects.toml.

#include <map>
#include <string>
#include <string_view>

namespace lockstep {

struct Defect {
  std::string description{};  // full sentences
  std::string fix{};
  std::string corrected{};  // the lock that has the fix; empty if the catalog has none
  std::map<std::string, std::string> settings{};  // that it needs, as for --set
  std::string resource{};                         // as for --resource; empty if it needs none
};

const std::map<std::string, Defect, std::less<>>& known_defects();
/// Returns null for a lock without a known defect.
const Defect* defect_of(std::string_view lock);

}  // namespace lockstep
