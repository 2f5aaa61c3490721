#include "reports/assess/endpoint_coverage.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace lockstep::reports {

void add_endpoint(Endpoints& endpoints, const std::string& name, EndpointStatus status) {
  EndpointStatus& known = endpoints.try_emplace(name, status).first->second;
  known = std::min(known, status);
}

std::vector<std::string> endpoint_lines(const Endpoints& endpoints, bool is_full) {
  constexpr std::array<std::string_view, endpoint_status_names.size()> texts{
      "raced",
      "not raced in this test",
      "not raced, as they only read",
      "not raced, as they reset the data",
      "skipped",
      "with another result than in the recording",
      "without a request that succeeded",
      "in the OpenAPI file, but never reached"};
  constexpr std::size_t most_names = 6;
  std::map<EndpointStatus, std::vector<std::string>> by_status;
  for (const auto& [name, status] : endpoints) by_status[status].push_back(name);
  std::vector<std::string> lines;
  for (auto& [status, names] : by_status) {
    const std::size_t count = names.size();
    std::ranges::stable_partition(
        names, [](const std::string& name) { return !name.starts_with("GET "); });
    if (!is_full && count > most_names + 1) {
      names.resize(most_names);
      names.push_back(fmt::format("and {} more, which -v shows", count - most_names));
    }
    lines.push_back(fmt::format("{} {}: {}", count, texts.at(static_cast<std::size_t>(status)),
                                fmt::join(names, ", ")));
  }
  return lines;
}

}  // namespace lockstep::reports
