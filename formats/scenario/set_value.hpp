#pragma once
// Sets one value of a scenario by its key, from the text of a command line or of a form.

#include <fmt/format.h>

#include <charconv>
#include <optional>
#include <string>
#include <string_view>

#include "core/result.hpp"
#include "core/settings.hpp"
#include "formats/scenario/fields.hpp"
#include "formats/scenario/value_kinds.hpp"
#include "formats/text/split_command.hpp"

namespace lockstep::scenario_file {

/// Commas separate the items of a list. A map is written as "A=1 B='2 3'".
template <class Value>
Result<void> parse_value(std::string_view name, const std::string& text, Value& value) {
  const auto refusal = [&](std::string_view what) {
    return fail(ErrorCode::invalid, fmt::format("{} must be {}, not \"{}\"", name, what, text));
  };
  const auto parse_as = [&]<class Setting>(Setting setting) {
    return parse_setting({name, setting, ""}, text).map([&](const SettingValue& parsed) {
      value = Value(std::get<Setting>(parsed));
    });
  };
  if constexpr (std::is_same_v<Value, std::string>) {
    value = text;
  } else if constexpr (std::is_same_v<Value, bool>) {
    return parse_as(false);
  } else if constexpr (std::is_same_v<Value, Duration> || std::is_same_v<Value, WorldTime>) {
    return parse_as(Duration());
  } else if constexpr (std::is_integral_v<Value>) {
    const auto parsed = std::from_chars(text.data(), text.data() + text.size(), value);
    if (parsed.ec != std::errc() || parsed.ptr != text.data() + text.size())
      return refusal("an integer");
  } else if constexpr (std::is_enum_v<Value>) {
    const auto found = std::ranges::find(names_of<Value>, text);
    if (found == names_of<Value>.end())
      return refusal(fmt::format("one of {}", fmt::join(names_of<Value>, ", ")));
    value = static_cast<Value>(found - names_of<Value>.begin());
  } else if constexpr (std::is_same_v<Value, std::map<std::string, std::string>>) {
    value.clear();
    for (const std::string& word : split_command(text)) {
      const std::size_t equals = word.find('=');
      if (equals == 0 || equals == std::string::npos) return refusal("words such as NAME=value");
      value[word.substr(0, equals)] = word.substr(equals + 1);
    }
  } else if constexpr (Map<Value>) {
    return refusal("given in a scenario file");
  } else {
    value.clear();
    for (std::size_t from = 0; !text.empty() && from <= text.size();) {
      const std::size_t comma = std::min(text.find(',', from), text.size());
      const auto item = parse_value(name, text.substr(from, comma - from), value.emplace_back());
      if (!item) return item;
      from = comma + 1;
    }
  }
  return {};
}

/// Returns nothing if `Owner` has no such key.
template <Table Owner>
std::optional<Result<void>> set_value(Owner& owner, std::string_view name,
                                      const std::string& text) {
  std::optional<Result<void>> result;
  for_each_key<Owner>([&](const auto& key) {
    if (key.name == name) result = parse_value(name, text, owner.*key.member);
  });
  return result;
}

}  // namespace lockstep::scenario_file
