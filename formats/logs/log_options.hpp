#pragma once
// What the user says about logs.

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "formats/logs/known_programs.hpp"
#include "formats/logs/records/user_fields.hpp"
#include "formats/time/time_format.hpp"
#include "formats/time/time_zone.hpp"

namespace lockstep {

struct LogOptions {
  std::vector<LinePattern> lines{};      // if there are any, nothing else is matched or guessed
  std::vector<KnownProgram> programs{};  // tried before the built-in ones
  std::map<std::string, std::string> words{};
  std::vector<UserField> fields{};
  // These two are by the path of a file. The empty path stands for all others.
  std::map<std::string, TimeFormat> time_formats{};
  std::map<std::string, TimeZone> time_zones{};
  std::optional<bool> day_first{};
  bool reentrant = false;      // an owner may acquire a lock that it already holds
  bool keep_all_holds = true;  // otherwise holds that cannot affect the result are only counted
};

template <class Value>
std::optional<Value> option_for_file(const std::map<std::string, Value>& values,
                                     const std::string& path) {
  auto found = values.find(path);
  if (found == values.end()) found = values.find("");
  return found == values.end() ? std::nullopt : std::optional(found->second);
}

}  // namespace lockstep
