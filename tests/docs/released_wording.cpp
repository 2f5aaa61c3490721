#include "tests/docs/released_wording.hpp"

#include <array>
#include <regex>
#include <sstream>
#include <utility>

namespace lockstep::pages {
namespace {

constexpr auto rewordings = std::to_array<std::pair<const char*, const char*>>({
    {"believed that it held (.*)", "thought it held $1 while"},
    {R"(a fault met a hold in (\d+))", "in $1, a fault occurred while the lock was held"},
    {R"( (\w+), RP0, (\d+ clients), drawn by (\w+); (faults: .*);)",
     ", $1 workload, $2, unfenced resource; $3 strategy; $4,"},
    {R"((FAIL.*) \(not promised by this lock\))", "$1"},
    {"(belief-exclusion: .*)\n(.*)the smallest(.*)",
     "two clients think they hold the lock\n$2smallest case$3\n    pattern: $1"},
    {"sqlite holds (.*)", "sqlite contains $1\nFAIL (exit 1)"},
    {"breaks as expected: (.*), at seed", "fails as expected: $1 at seed"},
    {"(PASS     gap: .*)", "$1\nPASS (exit 0): ..."},
});

}  // namespace

std::vector<std::string> in_current_wording(const std::vector<std::string>& lines) {
  std::string text;
  for (const std::string& line : lines) text += line + "\n";
  for (const auto& [earlier, current] : rewordings) {
    text = std::regex_replace(text, std::regex(earlier), current);
  }
  std::vector<std::string> translated;
  std::istringstream in(text);
  for (std::string line; std::getline(in, line);) translated.push_back(line);
  return translated;
}

std::string with_released_detail(const std::string& command) {
  return std::regex_replace(command, std::regex("^lockstep explain "), "lockstep explain -v ");
}

}  // namespace lockstep::pages
