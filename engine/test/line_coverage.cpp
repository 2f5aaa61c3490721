#include "engine/test/line_coverage.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <sstream>

#include "core/cancellation.hpp"
#include "coverage_hooks.hpp"
#include "formats/wording/plain.hpp"
#include "harness/run.hpp"
#include "programs/deployment/hooks/language_hooks.hpp"

namespace lockstep {
namespace {

/// It must not depend on the number of threads, because the result would.
constexpr std::size_t runs_at_once = 2;

/// "3-5, 9". Only lines with code can interrupt a range.
std::string ranges_of(const std::vector<int>& lines, const std::set<int>& code) {
  constexpr std::size_t most_ranges = 24;
  std::vector<std::string> ranges;
  for (std::size_t first = 0, last = 0; first < lines.size(); first = ++last) {
    while (last + 1 < lines.size() && *code.upper_bound(lines[last]) == lines[last + 1]) ++last;
    ranges.push_back(first == last ? std::to_string(lines[first])
                                   : fmt::format("{}-{}", lines[first], lines[last]));
  }
  if (ranges.size() > most_ranges) {
    ranges.resize(most_ranges);
    ranges.emplace_back("and more");
  }
  return fmt::to_string(fmt::join(ranges, ", "));
}

}  // namespace

std::vector<int> LineCoverage::FileLines::never_ran() const {
  std::vector<int> lines;
  std::ranges::set_difference(code, ran, std::back_inserter(lines));
  return lines;
}

void LineCoverage::add_log(std::string_view log) {
  std::istringstream lines{std::string(log)};
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line);
    std::string time;
    std::string kind;
    std::string numbers;
    std::string path;
    words >> time >> kind >> numbers >> std::ws;
    if ((kind != "lockstep-code" && kind != "lockstep-ran") || !std::getline(words, path)) continue;
    std::set<int>& set = kind == "lockstep-code" ? files_[path].code : files_[path].ran;
    std::istringstream list(numbers);
    for (int number = 0; list >> number; list.ignore()) set.insert(number);
  }
}

bool LineCoverage::is_open() const {
  return std::ranges::any_of(files_,
                             [](const auto& one) { return !one.second.never_ran().empty(); });
}

Fact LineCoverage::fact(std::size_t runs, const std::string& directory) const {
  std::vector<std::string> complete;
  std::vector<std::string> open;
  for (const auto& [path, file] : files_) {
    const std::string name =
        path.starts_with(directory + "/") ? path.substr(directory.size() + 1) : path;
    const std::vector<int> lines = file.never_ran();
    if (lines.empty()) {
      complete.push_back(name);
    } else {
      open.push_back(name + ":" + ranges_of(lines, file.code));
    }
  }
  if (open.empty())
    return {"Lines", complete.empty() ? "" : "every line of " + listed(complete) + " ran"};
  return {"Never ran",
          fmt::format("{} (measured in {})", fmt::join(open, "; "), counted(runs, "run"))};
}

Fact measure_line_coverage(const std::vector<Scenario>& runs, const Bounds& bounds,
                           WorkerPool& pool, const std::function<bool()>& should_stop) {
  if (runs.empty()) return {};
  const std::vector<std::string> variables =
      deployment::variables_of({"coverage", coverage_hooks::python_coverage_py,
                                coverage_hooks::node_coverage_mjs, "coverage.mjs"});
  LineCoverage coverage;
  std::size_t made = 0;
  while (made == 0 || (made < runs.size() && coverage.is_open())) {
    std::vector<std::vector<NodeLog>> logs(made == 0 ? 1
                                                     : std::min(runs_at_once, runs.size() - made));
    pool.for_each(logs.size(), [&](std::size_t i) {
      const CancellationScope scope(should_stop);
      Inspection inspection{.variables = variables};
      logs[i] = run(runs[made + i], {.trace = true,
                                     .judge = false,
                                     .event_limit = bounds.events,
                                     .check_cpu_time = false,
                                     .inspection = &inspection})
                    .logs;
    });
    if (should_stop()) return {"Lines", "their coverage was not measured, because the time ended"};
    for (const std::vector<NodeLog>& of_run : logs) {
      for (const NodeLog& log : of_run) coverage.add_log(log.text);
    }
    made += logs.size();
  }
  return coverage.fact(made, std::filesystem::current_path().string());
}

}  // namespace lockstep
