#include "harness/campaign/rows.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <sstream>

namespace lockstep {
namespace {

/// The last line of `text` that `other` lacks. The last one, because the settings follow comments
/// that only list their names.
std::string last_own_line(const std::string& text, const std::string& other) {
  const std::string all_others = "\n" + other + "\n";
  std::istringstream lines(text);
  std::string own;
  for (std::string line; std::getline(lines, line);) {
    if (!line.empty() && all_others.find("\n" + line + "\n") == std::string::npos) own = line;
  }
  return own;
}

/// Empty for a comment.
std::string key_of_line(const std::string& line) {
  return line.starts_with('#') ? "" : line.substr(0, line.find('='));
}

/// A setting with its default value has no line, so a line may have no counterpart.
std::string difference_of_settings(const std::string& here, const std::string& there) {
  const std::string wanted = last_own_line(here, there);
  const std::string found = last_own_line(there, here);
  if (wanted.empty() && found.empty()) return "its settings differ";
  if (!wanted.empty() && !found.empty() && key_of_line(wanted) == key_of_line(found))
    return fmt::format("it has `{}`, not `{}`", found, wanted);
  return found.empty() || !key_of_line(wanted).empty() ? fmt::format("it lacks `{}`", wanted)
                                                       : fmt::format("it also has `{}`", found);
}

}  // namespace

std::string difference(const CampaignHead& here, const CampaignHead& there) {
  if (here.build != there.build) {
    return fmt::format("its build is {}, not {}", there.build, here.build);
  }
  if (here.settings != there.settings) return difference_of_settings(here.settings, there.settings);
  if (here.first_seed != there.first_seed) {
    return fmt::format("its first seed is {}, not {}", there.first_seed, here.first_seed);
  }
  return here.properties == there.properties ? "" : "it checks different properties";
}

}  // namespace lockstep
