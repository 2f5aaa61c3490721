#include "formats/syntax/placed_json.hpp"

#include <fmt/core.h>
#include <simdjson.h>

#include <algorithm>
#include <charconv>
#include <cmath>

#include "formats/syntax/json_writer.hpp"

namespace lockstep {
namespace {

/// Reads a number, a flag or null. simdjson's own functions refuse integers beyond 64 bits, such as
/// trace IDs.
bool read_json_word(std::string_view word, PlacedJson& into) {
  const auto is_read_into = [&](auto& number) {
    const auto [end, error] = std::from_chars(word.begin(), word.end(), number);
    return error == std::errc() && end == word.end();
  };
  if (word == "null") return true;
  if (word == "true" || word == "false") {
    into.kind = PlacedJson::Kind::flag;
  } else if (is_read_into(into.whole)) {
    into.kind = PlacedJson::Kind::whole;
    into.number = static_cast<double>(into.whole);
  } else if (!is_read_into(into.number)) {
    return false;
  } else if (!std::isfinite(into.number)) {
    return true;
  } else {
    into.kind = PlacedJson::Kind::fraction;
  }
  if (into.kind != PlacedJson::Kind::fraction || word.find_first_of(".eE") == word.npos) {
    into.text = word;
    return true;
  }
  into.text = fmt::format("{}", into.number);  // 1.50 and 15e-1 are the same value
  if (into.text.find_first_of(".e") == std::string::npos) into.text += ".0";
  return true;
}

/// Copies what simdjson reads from `text` into a tree. Each function returns false after an error.
class JsonTreeBuilder {
 public:
  JsonTreeBuilder(std::string_view text, Place begin)
      : text_(text), place_(begin), next_break_(text.find('\n')) {}

  /// `at` must not be before the previous call's.
  Place place_of(const char* at) {
    const auto offset = static_cast<std::size_t>(at - text_.data());
    place_.byte += offset - offset_;
    place_.column += offset - offset_;
    for (; next_break_ < offset; next_break_ = text_.find('\n', next_break_ + 1)) {
      ++place_.line;
      place_.column = offset - next_break_;
    }
    offset_ = offset;
    return place_;
  }

  bool read(simdjson::ondemand::value value, PlacedJson& into, int depth) {
    constexpr int deepest = 256;
    const std::string_view token = value.raw_json_token();
    if (token.empty() || token.data() >= text_.end()) return false;
    into.at = place_of(&token.front());
    if (depth > deepest) return true;
    if (token.front() == '{') return read_table(value, into, depth + 1);
    if (token.front() == '[') return read_list(value, into, depth + 1);
    if (token.front() != '"')
      return read_json_word(token.substr(0, token.find_last_not_of(" \t\r\n") + 1), into);
    std::string_view text;
    if (value.get(text) != simdjson::SUCCESS) return false;
    into.kind = PlacedJson::Kind::text;
    into.text = text;
    return true;
  }

 private:
  bool read_table(simdjson::ondemand::value value, PlacedJson& into, int depth) {
    constexpr std::size_t usual_fields = 6;
    into.kind = PlacedJson::Kind::table;
    if (depth == 1) into.fields.reserve(usual_fields);
    for (auto field : value.get_object()) {
      std::string_view name;
      simdjson::ondemand::value inner;
      if (field.unescaped_key().get(name) != simdjson::SUCCESS ||
          field.value().get(inner) != simdjson::SUCCESS)
        return false;
      if (!read(inner, into.fields.emplace_back(name, PlacedJson()).second, depth)) return false;
    }
    return true;
  }

  bool read_list(simdjson::ondemand::value value, PlacedJson& into, int depth) {
    into.kind = PlacedJson::Kind::list;
    for (auto item : value.get_array()) {
      simdjson::ondemand::value inner;
      if (item.get(inner) != simdjson::SUCCESS || !read(inner, into.items.emplace_back(), depth))
        return false;
    }
    return true;
  }

  std::string_view text_;
  std::size_t offset_ = 0;
  Place place_;  // of `offset_`
  std::size_t next_break_;
};

}  // namespace

const PlacedJson* PlacedJson::find(std::string_view name) const {
  const auto last = std::find_if(fields.rbegin(), fields.rend(),
                                 [&](const auto& field) { return field.first == name; });
  return last == fields.rend() ? nullptr : &last->second;
}

const PlacedJson& PlacedJson::operator[](std::string_view name) const {
  static const PlacedJson missing;
  const PlacedJson* const found = find(name);
  return found == nullptr ? missing : *found;
}

std::map<std::string_view, const PlacedJson*> PlacedJson::members() const {
  std::map<std::string_view, const PlacedJson*> sorted;
  for (const auto& [name, value] : fields) sorted[name] = &value;
  return sorted;
}

std::string PlacedJson::canonical() const {
  if (kind == Kind::null) return "null";
  if (kind == Kind::text) return json_quoted(text);
  if (kind != Kind::list && kind != Kind::table) return text;
  std::string parts;
  for (const PlacedJson& item : items) parts += item.canonical() + ",";
  for (const auto& [name, value] : members())
    parts += fmt::format("{}:{},", json_quoted(name), value->canonical());
  if (!parts.empty()) parts.pop_back();
  return kind == Kind::list ? "[" + parts + "]" : "{" + parts + "}";
}

FileResult<PlacedJson> read_placed_json(std::string_view text, Place begin) {
  thread_local simdjson::ondemand::parser parser;
  thread_local std::string padded;
  padded.assign(text).append(simdjson::SIMDJSON_PADDING, ' ');
  JsonTreeBuilder builder({padded.data(), text.size()}, begin);
  const char* const last = padded.data() + std::max<std::size_t>(text.size(), 1) - 1;
  const char* stop = last;
  simdjson::ondemand::document document;
  simdjson::ondemand::value value;
  if (parser.iterate(padded.data(), text.size(), padded.size()).get(document) ==
          simdjson::SUCCESS &&
      document.get_value().get(value) == simdjson::SUCCESS) {
    PlacedJson root;
    const bool is_read = builder.read(value, root, 0);
    const bool has_rest = document.current_location().get(stop) == simdjson::SUCCESS;
    if (is_read && !has_rest) return root;
  }
  return misread(builder.place_of(std::min(stop, last)), "this is not valid JSON");
}

}  // namespace lockstep
