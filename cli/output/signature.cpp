#include "cli/output/signature.hpp"

#include <fnmatch.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <string_view>

#include "reports/report.hpp"

namespace lockstep {
namespace {

constexpr auto result_name_patterns = std::to_array<const char*>(
    {"scenario.toml", "history.jsonl",   "history.pb",     "sweep.json",    "matrix.json",
     "index.html",    "found.toml",      "shrink.json",    "envelope.json", "envelope.html",
     "safe.toml",     "unsafe.toml",     "broken.html",    "broken.toml",   "fixed.html",
     "fixed.toml",    "versus.html",     "versus.json",    "a.toml",        "b.toml",
     "odds.json",     "odds.html",       "base.toml",      "exhaust.json",  "scoreboard.json",
     "scoreboard.md", "playground.html", "libraries.json", "libraries.md",  "cell.*.html",
     "cell.*.toml",   "failure.*.html",  "failure.*.toml", "report.*.md",   "first.*.toml",
     "test.json",     "finding.*.html",  "finding.*.toml", "finding.*.log", "node.*.log",
     "findings.json"});

/// Patterns for fnmatch.
struct SignaturePattern {
  Signature signature;
  const char* start;
  const char* end;
};

// Files of earlier releases must stay recognizable, so add a row when a format changes.
constexpr auto signature_patterns = std::to_array<SignaturePattern>({
    {Signature::data, "{\n  \"schema_version\": 1,\n  \"verb\": *", "*\n}\n"},
    {Signature::data, R"({"format":"lockstep-history",*)", "*}\n"},
    {Signature::report, R"({"format":"lockstep-events",*)", "*}\n"},
    {Signature::data, "???lockstep-history*", "*"},
    {Signature::report, "{\n  \"schema_version\": 1,*\n  \"verdicts\": *", "*\n}\n"},
    {Signature::page, "<!doctype html>\n*base-uri 'none'; form-action 'none'\">\n*", "*</html>\n"},
    {Signature::scenario, "schema_version = 1\nlock = *\nstep_max = *", "*\n"},
    {Signature::report, "lock       *\n*", "*\n"},
    {Signature::report, "[A-Z][A-Z][A-Z][A-Z]*  *\n\n*", "*\n[A-Z]*: *[0-9] passed; seed *\n"},
    {Signature::report, "<?xml *<testsuite* name=\"lockstep*", "*</testsuite*>\n"},
    {Signature::report, R"({*sarif*"name": "lockstep"*)", "*}\n"},
    {Signature::report, R"({"displayTimeUnit":"ms","traceEvents":*)", "*]}\n"},
    {Signature::report, "(\\?<event>.\\*)*(\\?<clock>*", "*\n"},
    {Signature::report, "\\[{:index 0, :time *, :process *, :type *", "*}]\n"},
    {Signature::report, "\\[]\n", "*"},
    {Signature::report, "digraph lockstep {\n*", "*}\n"},
    {Signature::report, "### lockstep*", "*\n"},
    {Signature::report, "# Scoreboard\n\n*`lockstep scoreboard *", "*\n"},
    {Signature::report, "| library |*\n|---|*", "*\n"},
    {Signature::report, "# *: *\n\nIt happens when *", "*\n"},
});

std::string part_of_file(std::ifstream& file, std::streamoff offset, std::streamoff size) {
  std::string text(static_cast<std::size_t>(size), '\0');
  file.seekg(offset).read(text.data(), size);
  return text;
}

}  // namespace

bool is_result_name(const std::string& name) {
  const auto matches = [&](const char* pattern) {
    return ::fnmatch(pattern, name.c_str(), 0) == 0;
  };
  return std::ranges::any_of(result_name_patterns, matches) ||
         std::ranges::find(all_reports(), name, &Report::file_name) != all_reports().end();
}

Signature signature_of(const std::filesystem::path& file) {
  std::ifstream in(file, std::ios::binary | std::ios::ate);
  if (!in) return Signature::none;
  const std::streamoff size = in.tellg();
  const std::streamoff length = std::min<std::streamoff>(size, 4096);
  const std::string start = part_of_file(in, 0, length);
  const std::string end = part_of_file(in, size - length, length);
  for (const SignaturePattern& pattern : signature_patterns) {
    if (::fnmatch(pattern.start, start.c_str(), 0) != 0) continue;
    if (::fnmatch(pattern.end, end.c_str(), 0) != 0) continue;
    // Lockstep writes no comments into a scenario.
    const bool edited =
        pattern.signature == Signature::scenario && (start + end).find("\n#") != std::string::npos;
    return edited ? Signature::none : pattern.signature;
  }
  return Signature::none;
}

}  // namespace lockstep
