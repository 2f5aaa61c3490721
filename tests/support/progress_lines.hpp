#pragma once
// What `lockstep test` prints to standard error while it runs depends on the machine's speed.

#include <regex>
#include <string>

namespace lockstep {

inline std::string without_progress(const std::string& printed) {
  static const std::regex line("^([0-9,]+ runs?, [0-9]+ bugs?, |BUG found: |BUG cause: ).*\n",
                               std::regex::ECMAScript | std::regex::multiline);
  return std::regex_replace(printed, line, "");
}

}  // namespace lockstep
