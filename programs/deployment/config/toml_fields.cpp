#include "programs/deployment/config/toml_fields.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "formats/syntax/toml_depth.hpp"
#include "formats/text/suggest.hpp"

namespace lockstep::deployment {

FileResult<toml::table> parse_table(std::string_view text) {
  constexpr std::size_t largest_file = 1 << 20;
  if (text.size() > largest_file) return misread(whole_file, "the file is larger than 1 MiB");
  if (const FileResult<void> depth = check_toml_key_depth(text); !depth) {
    return misread(depth.error());
  }
  toml::parse_result parsed = toml::parse(text);
  if (parsed) return std::move(parsed).table();
  const toml::parse_error& error = parsed.error();
  return misread({error.source().begin.line, error.source().begin.column},
                 "this is not valid TOML: " + std::string(error.description()));
}

Place place_in_file(const toml::node& node) {
  return {std::max<std::size_t>(node.source().begin.line, 1),
          std::max<std::size_t>(node.source().begin.column, 1)};
}

void refuse(const Place& place, std::string text, std::string advice) {
  throw BadValue{{place, std::move(text), std::move(advice)}};
}

std::string suggest(std::string_view typed, const std::vector<std::string>& known) {
  const std::string near = nearest_name(typed, known);
  if (!near.empty()) return fmt::format("did you mean \"{}\"?", near);
  return known.empty() ? "" : fmt::format("use one of: {}", fmt::join(known, ", "));
}

std::optional<std::string> scalar_text(const toml::node& node) {
  if (const auto* text = node.as_string()) return text->get();
  if (const auto* number = node.as_integer()) return std::to_string(number->get());
  if (const auto* number = node.as_floating_point()) return fmt::format("{}", number->get());
  if (const auto* flag = node.as_boolean()) return flag->get() ? "true" : "false";
  return std::nullopt;
}

Fields::Fields(const toml::node& node, std::string title, const std::vector<std::string>& keys)
    : table_(node.as_table()), title_(std::move(title)) {
  if (table_ == nullptr) {
    refuse(place_in_file(node), title_ + " must be a table",
           fmt::format("its keys are: {}", fmt::join(keys, ", ")));
  }
  for (const auto& [key, value] : *table_) {
    if (std::ranges::count(keys, key.str()) > 0) continue;
    refuse({key.source().begin.line, key.source().begin.column},
           fmt::format("{} has no key \"{}\"", title_, key.str()), suggest(key.str(), keys));
  }
}

Place Fields::place(std::string_view key) const {
  const toml::node* const value = find(key);
  return place_in_file(value != nullptr ? *value : *table_);
}

std::string Fields::text(std::string_view key, std::string fallback) const {
  const toml::node* const value = find(key);
  if (value == nullptr) return fallback;
  if (!value->is_string()) refuse(place(key), fmt::format("{} must be a quoted string", key));
  return value->as_string()->get();
}

std::vector<std::string> Fields::texts(std::string_view key) const {
  const toml::node* const value = find(key);
  if (value == nullptr) return {};
  if (!value->is_array()) return {text(key)};
  std::vector<std::string> all;
  for (const toml::node& item : *value->as_array()) {
    if (!item.is_string()) {
      refuse(place_in_file(item), fmt::format("each item of {} must be a quoted string", key));
    }
    all.push_back(item.as_string()->get());
  }
  return all;
}

std::int64_t Fields::number(std::string_view key, std::int64_t least, std::int64_t most,
                            std::int64_t fallback) const {
  const toml::node* const value = find(key);
  if (value == nullptr) return fallback;
  const auto* const number = value->as_integer();
  if (number == nullptr || number->get() < least || number->get() > most) {
    refuse(place(key),
           fmt::format("{} must be an integer from {} to {}, without quotes", key, least, most));
  }
  return number->get();
}

std::uint16_t Fields::port(std::string_view key) const {
  return static_cast<std::uint16_t>(number(key, 1, UINT16_MAX, 0));
}

bool Fields::flag(std::string_view key, bool fallback) const {
  const toml::node* const value = find(key);
  if (value == nullptr) return fallback;
  if (!value->is_boolean()) refuse(place(key), fmt::format("{} must be true or false", key));
  return value->as_boolean()->get();
}

std::optional<Duration> Fields::duration(std::string_view key, Duration least) const {
  const toml::node* const value = find(key);
  if (value == nullptr) return std::nullopt;
  Duration length{};
  const bool is_valid = value->is_string() && parse_duration(value->as_string()->get(), length);
  if (!is_valid || length < least || length > 24h) {
    refuse(place(key), fmt::format("{} must be a duration from {} to 24h", key, to_text(least)),
           R"(write it in quotes and with a unit, such as "250ms" or "10s")");
  }
  return length;
}

Variables Fields::variables(std::string_view key) const {
  const toml::node* const value = find(key);
  if (value == nullptr) return {};
  const std::string example = fmt::format("write it like this: {} = {{ NAME = \"value\" }}", key);
  if (!value->is_table()) refuse(place(key), fmt::format("{} must be a table", key), example);
  Variables all;
  for (const auto& [name, item] : *value->as_table()) {
    const std::optional<std::string> text = scalar_text(item);
    if (!text) refuse(place_in_file(item), fmt::format("{} must be a string", name.str()), example);
    all.emplace_back(name.str(), *text);
  }
  return all;
}

std::vector<const toml::node*> Fields::tables(std::string_view key) const {
  const toml::node* const value = find(key);
  if (value == nullptr) return {};
  if (!value->is_array()) return {value};
  std::vector<const toml::node*> all;
  for (const toml::node& item : *value->as_array()) all.push_back(&item);
  return all;
}

std::string Fields::one_of(const std::vector<std::string>& keys) const {
  std::string found;
  for (const std::string& key : keys) {
    if (!has(key)) continue;
    if (!found.empty()) {
      refuse(place(key), fmt::format("{} has both {} and {}", title_, found, key),
             "keep one of them");
    }
    found = key;
  }
  if (found.empty()) {
    refuse(place(), fmt::format("{} needs one of these keys: {}", title_, fmt::join(keys, ", ")));
  }
  return found;
}

}  // namespace lockstep::deployment
