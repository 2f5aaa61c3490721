#include "harness/directed/races/request_history.hpp"

namespace lockstep::directed {

void RequestHistory::add(std::size_t load, std::size_t previous) {
  for (; !live_.empty() && live_.back() > previous; live_.pop_back())
    undone_before_[live_.back()] = load;
  live_.push_back(load);
}

bool RequestHistory::precedes(std::size_t earlier, std::size_t later) const {
  const auto undone = undone_before_.find(earlier);
  return earlier < later && (undone == undone_before_.end() || later < undone->second);
}

std::vector<HistoryPath> RequestHistory::paths_of(const LoadNumbers& loads) const {
  std::vector<HistoryPath> paths(1);
  for (const std::size_t load : loads) {
    if (!paths.back().loads.empty() && !precedes(paths.back().loads.back(), load)) {
      LoadNumbers shared = paths.back().loads;
      std::erase_if(shared, [&](std::size_t earlier) { return !precedes(earlier, load); });
      paths.push_back({shared, shared.size()});
    }
    paths.back().loads.push_back(load);
  }
  return paths;
}

}  // namespace lockstep::directed
