#pragma once
// Reads the values of a TOML table, with errors that name the line and suggest a correction.

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/time.hpp"
#include "formats/syntax/toml.hpp"
#include "programs/deployment/config/deployment.hpp"

namespace lockstep::deployment {

/// Thrown inside the readers of this directory, and caught before they return.
struct BadValue {
  FileError error;
};

/// Refuses a text that is too large or too deeply nested.
FileResult<toml::table> parse_table(std::string_view text);

Place place_in_file(const toml::node& node);
[[noreturn]] void refuse(const Place& place, std::string text, std::string advice = {});
/// `did you mean "x"?` if one of `known` is near, and otherwise the list of them.
std::string suggest(std::string_view typed, const std::vector<std::string>& known);

class Fields {
 public:
  /// Refuses a node that is no table or has other keys. `title` names it in messages: "[app]".
  Fields(const toml::node& node, std::string title, const std::vector<std::string>& keys);

  const toml::node* find(std::string_view key) const { return table_->get(key); }
  bool has(std::string_view key) const { return find(key) != nullptr; }
  /// The place of the value, or of the table if there is none.
  Place place(std::string_view key = {}) const;

  std::string text(std::string_view key, std::string fallback = {}) const;
  /// Accepts one text as well as a list.
  std::vector<std::string> texts(std::string_view key) const;
  std::int64_t number(std::string_view key, std::int64_t least, std::int64_t most,
                      std::int64_t fallback) const;
  std::uint16_t port(std::string_view key) const;
  bool flag(std::string_view key, bool fallback) const;
  std::optional<Duration> duration(std::string_view key, Duration least = 1ms) const;
  /// A table of texts, numbers and booleans.
  Variables variables(std::string_view key) const;
  /// The tables of `[[key]]`. A single `[key]` counts as one.
  std::vector<const toml::node*> tables(std::string_view key) const;
  /// Returns the one of `keys` that the table has. Refuses none and several.
  std::string one_of(const std::vector<std::string>& keys) const;

 private:
  const toml::table* table_;
  std::string title_;
};

/// The text of a string, number or boolean; nothing for other values.
std::optional<std::string> scalar_text(const toml::node& node);

}  // namespace lockstep::deployment
