#include "cli/output/result_names.hpp"

#include <fnmatch.h>

#include <algorithm>
#include <array>

#include "reports/report.hpp"

namespace lockstep {
namespace {

constexpr auto result_name_patterns = std::to_array<const char*>(
    {"scenario.toml",   "history.jsonl",  "history.pb",    "sweep.json",    "matrix.json",
     "index.html",      "found.toml",     "shrink.json",   "envelope.json", "envelope.html",
     "safe.toml",       "unsafe.toml",    "broken.html",   "broken.toml",   "fixed.html",
     "fixed.toml",      "odds.json",      "odds.html",     "base.toml",     "exhaust.json",
     "playground.html", "libraries.json", "libraries.md",  "cell.*.html",   "cell.*.toml",
     "failure.*.html",  "failure.*.toml", "report.*.md",   "first.*.toml",  "test.json",
     "finding.*.html",  "finding.*.toml", "finding.*.log", "node.*.log",    "findings.json"});

}  // namespace

bool is_result_name(const std::string& name) {
  const auto matches = [&](const char* pattern) {
    return ::fnmatch(pattern, name.c_str(), 0) == 0;
  };
  return std::ranges::any_of(result_name_patterns, matches) ||
         std::ranges::find(all_reports(), name, &Report::file_name) != all_reports().end();
}

}  // namespace lockstep
