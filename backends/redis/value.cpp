// Sets, and values in words.
#include "backends/redis/value.hpp"

#include "backends/redis/text.hpp"

namespace lockstep::redis {
namespace {

bool listed_before(std::string_view left, std::string_view right) {
  const auto left_number = parse_integer(left);
  const auto right_number = parse_integer(right);
  if (left_number && right_number) return *left_number < *right_number;
  if (left_number || right_number) return left_number.has_value();
  return left < right;
}

}  // namespace

bool Set::contains(std::string_view member) const {
  return std::binary_search(members_.begin(), members_.end(), member, listed_before);
}

bool Set::add(std::string_view member) {
  const auto place = std::lower_bound(members_.begin(), members_.end(), member, listed_before);
  if (place != members_.end() && *place == member) return false;
  members_.emplace(place, member);
  return true;
}

bool Set::erase(std::string_view member) {
  return std::erase(members_, member) > 0;
}

std::string_view type_name(const Value& value) {
  static constexpr std::string_view names[] = {"string", "hash", "list", "zset", "set", "stream"};
  return names[value.index()];
}

std::string describe(const Value& value) {
  if (const auto* text = std::get_if<std::string>(&value)) return *text;
  std::string out;
  const auto add = [&out](std::string_view left, std::string_view join, std::string_view right) {
    if (!out.empty()) out += ", ";
    out.append(left).append(join).append(right);
  };
  if (const auto* hash = std::get_if<Hash>(&value)) {
    for (const auto& [name, content] : hash->fields()) add(name, ": ", content);
    return "{" + out + "}";
  }
  if (const auto* list = std::get_if<List>(&value)) {
    for (const std::string& element : *list) add(element, "", "");
    return "[" + out + "]";
  }
  if (const auto* set = std::get_if<Set>(&value)) {
    for (const std::string& member : set->members()) add(member, "", "");
    return "{" + out + "}";
  }
  if (const auto* stream = std::get_if<Stream>(&value)) {
    return "stream of " + std::to_string(stream->entries.size()) + " up to " +
           stream->last_id.text();
  }
  for (const auto& member : std::get<SortedSet>(value).members()) {
    add(member.name, " ", format_score(member.score));
  }
  return "(" + out + ")";
}

}  // namespace lockstep::redis
