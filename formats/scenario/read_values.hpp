#pragma once
// Reads the values of a scenario file by their types, and notes the place of each.

#include <fmt/format.h>

#include <charconv>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "formats/scenario/fields.hpp"
#include "formats/scenario/value_kinds.hpp"
#include "formats/syntax/toml.hpp"
#include "formats/text/base64.hpp"
#include "formats/text/file_error.hpp"
#include "formats/text/suggest.hpp"

namespace lockstep::scenario_file {

inline Place place_at(const toml::source_region& region) {
  return Place{region.begin.line, region.begin.column, 0};
}

inline std::string suggestion(std::string_view typed, const std::vector<std::string>& known) {
  const std::string near = nearest_name(typed, known);
  return near.empty() ? std::string() : fmt::format("did you mean \"{}\"?", near);
}

/// Collects what is wrong and keeps what stands first in the file.
class Complaints {
 public:
  void add(Place at, std::string text, std::string advice = {}) {
    const bool earlier = !first_ || at.line < first_->at.line ||
                         (at.line == first_->at.line && at.column < first_->at.column);
    if (earlier) first_ = FileError{at, std::move(text), std::move(advice)};
  }
  const std::optional<FileError>& first() const { return first_; }

 private:
  std::optional<FileError> first_;
};

class ValueReader {
 public:
  ValueReader(std::map<std::string, Place>& places, Complaints& complaints)
      : places_(places), complaints_(complaints) {}

  /// `known` has further keys, which the caller reads.
  template <Table Owner>
  void read_keys(const toml::table& table, Owner& owner, const std::string& path,
                 std::vector<std::string> known = {}) {
    for_each_key<Owner>([&](const auto& key) {
      known.emplace_back(key.name);
      if (const toml::node* node = table.get(key.name))
        read({*node, key.name, path + (path.empty() ? "" : ".") + known.back(), key.range},
             owner.*key.member);
    });
    for (const auto& [name, node] : table) {
      if (std::ranges::count(known, name.str()) > 0) continue;
      complaints_.add(place_at(name.source()),
                      fmt::format("{} has no key \"{}\"", title_of(path), name.str()),
                      suggestion(name.str(), known));
    }
  }

 private:
  struct Source {
    const toml::node& node;
    std::string_view name;
    std::string path;
    Range range;
  };

  static std::string title_of(const std::string& path) {
    if (path.empty()) return "a scenario";
    if (path.starts_with("faults[") && path.ends_with(']')) return "a fault";
    return path.find_first_of(".[") == std::string::npos ? "[" + path + "]" : path;
  }

  void expect(const Source& source, std::string_view what) {
    complaints_.add(place_at(source.node.source()),
                    fmt::format("{} must be {}", source.name, what));
  }

  template <class Value>
  void read(const Source& source, Value& value) {
    places_[source.path] = place_at(source.node.source());
    if constexpr (Table<Value> || Map<Value>) {
      if (!source.node.is_table()) return expect(source, "a table");
    }
    if constexpr (Table<Value>) {
      read_keys(*source.node.as_table(), value, source.path);
    } else if constexpr (Map<Value>) {
      for (const auto& [name, node] : *source.node.as_table())
        read({node, name.str(), source.path, source.range}, value[std::string(name.str())]);
    } else if constexpr (Optional<Value>) {
      read(source, value.emplace());
    } else if constexpr (Pair<Value>) {
      std::vector<std::string> two;
      read(source, two);
      if (two.size() != 2) return expect(source, "a name and a value");
      value = {two[0], two[1]};
    } else if constexpr (std::ranges::range<Value> && !std::is_same_v<Value, std::string>) {
      read_list(source, value);
    } else {
      read_scalar(source, value);
    }
  }

  template <class List>
  void read_list(const Source& source, List& list) {
    if (!source.node.is_array()) return expect(source, "a list in square brackets");
    const std::string name = fmt::format("each item of {}", source.name);
    for (std::size_t i = 0; const toml::node& node : *source.node.as_array()) {
      typename List::value_type item{};
      read({node, name, fmt::format("{}[{}]", source.path, i++), source.range}, item);
      list.insert(list.end(), std::move(item));
    }
  }

  /// TOML has no bytes that are not UTF-8, so such a string is a table with the key `base64`.
  void read_scalar(const Source& source, std::string& text) {
    const toml::table* const table = source.node.as_table();
    const toml::node* const bytes = table && table->size() == 1 ? table->get("base64") : nullptr;
    const auto value = (bytes ? *bytes : source.node).value_exact<std::string>();
    if (!value) return expect(source, "a quoted string");
    text = bytes ? from_base64(*value) : *value;
  }

  void read_scalar(const Source& source, bool& flag) {
    if (!source.node.is_boolean()) return expect(source, "true or false, without quotes");
    flag = source.node.as_boolean()->get();
  }

  template <std::integral Number>
  void read_scalar(const Source& source, Number& number) {
    const auto value = source.node.value_exact<std::int64_t>();
    if (source.range.least == any_seed.least) {
      const std::string digits =
          value ? std::to_string(*value) : source.node.value_or(std::string());
      const char* const end = digits.data() + digits.size();
      const auto parsed = std::from_chars(digits.data(), end, number);
      if (parsed.ec != std::errc() || parsed.ptr != end) expect(source, "a non-negative integer");
      return;
    }
    if (!value) return expect(source, "an integer");
    if (*value < source.range.least) expect(source, fmt::format("at least {}", source.range.least));
    if (*value > source.range.most) expect(source, fmt::format("at most {}", source.range.most));
    number = static_cast<Number>(*value);
  }

  void read_scalar(const Source& source, Duration& length) {
    const auto text = source.node.value_exact<std::string>();
    if (!text || !parse_duration(*text, length))
      return expect(source, R"(a duration with a unit, such as "250ms" or "10s")");
    if (length < Duration::zero())
      return expect(source, fmt::format("a non-negative duration, not \"{}\"", *text));
    if (length.count() < source.range.least) expect(source, "longer than 0s");
    if (length.count() > source.range.most)
      expect(source, "at most " + to_text(Duration(source.range.most)));
  }

  void read_scalar(const Source& source, WorldTime& time) {
    Duration length{};
    read_scalar(source, length);
    time = WorldTime(length);
  }

  template <class Enum>
    requires std::is_enum_v<Enum>
  void read_scalar(const Source& source, Enum& value) {
    const auto& names = names_of<Enum>;
    const auto found = std::ranges::find(names, source.node.value_or(std::string()));
    if (found == names.end())
      return expect(source, fmt::format("one of: \"{}\"", fmt::join(names, "\", \"")));
    value = static_cast<Enum>(found - names.begin());
  }

  std::map<std::string, Place>& places_;
  Complaints& complaints_;
};

}  // namespace lockstep::scenario_file
