#include "formats/logs/heuristics/name_boundaries.hpp"

#include <algorithm>

#include "formats/logs/heuristics/vocabulary.hpp"
#include "formats/text/unicode.hpp"

namespace lockstep {
namespace {

/// ZooKeeper appends ten digits. Curator puts "lock-" or "latch-" before them, and kazoo
/// "__lock__".
bool is_contender_node(std::string_view name) {
  constexpr std::size_t digits = 10;
  const std::size_t number = name.find_last_not_of("0123456789") + 1;
  if (name.size() - number != digits || name[number] != '0') return false;
  const std::string_view before = name.substr(0, number);
  return name.starts_with('/') && name.rfind('/') > 0 &&
         (before.ends_with("lock-") || before.ends_with("latch-") || before.ends_with("__lock__"));
}

/// Returns how much of `rest` is needed to close a bracket that the name opens.
std::size_t length_to_closing_bracket(std::string_view name, std::string_view rest) {
  for (const std::string_view pair : {"()", "{}", "[]"}) {
    if (std::ranges::count(name, pair[0]) <= std::ranges::count(name, pair[1])) continue;
    const std::size_t close = rest.find(pair[1]);
    if (close == std::string_view::npos) return 0;
    // A printed lock object also has fields of the hold: Lock(name=a, owner=b, expires=...).
    const std::string_view inside = rest.substr(0, close);
    for (std::size_t at = 0; at < inside.size();) {
      const std::size_t begin = std::min(inside.find_first_not_of(", ", at), inside.size());
      const std::size_t end = std::min(inside.find(',', begin), inside.size());
      const std::string_view field = inside.substr(begin, end - begin);
      const std::string_view field_name = field.substr(0, field.find('='));
      const bool identifies_lock =
          field_name == field || field_name == "id" || is_entity_name(field_name);
      if (!identifies_lock) return at;
      at = end;
    }
    return close + 1;
  }
  return 0;
}

/// Returns the length of a leading ", shard 7", or 0.
std::size_t shard_suffix_length(std::string_view rest) {
  if (!rest.starts_with(", ")) return 0;
  const std::size_t gap = rest.find_first_of(" =", 2);
  if (gap == std::string_view::npos) return 0;
  const std::string_view entity = rest.substr(2, gap - 2);
  const bool part = entity == "shard" || entity == "partition" || entity == "bucket";
  return part ? std::min(rest.find_first_of(" ,;.", gap + 1), rest.size()) : 0;
}

}  // namespace

std::string full_lock_name(std::string_view name, std::string_view message) {
  if (is_contender_node(name)) return std::string(name.substr(0, name.rfind('/')));
  const std::size_t at = message.find(name);
  if (name.empty() || at == std::string_view::npos) return std::string(name);
  const std::string_view rest = message.substr(at + name.size());
  const std::size_t more =
      std::max(length_to_closing_bracket(name, rest), shard_suffix_length(rest));
  return std::string(message.substr(at, name.size() + more));
}

bool is_unrelated_field(std::string_view before, std::string_view word) {
  const std::size_t separator = word.find('=');
  if (separator == std::string_view::npos) return false;
  const std::string field_name = fold_word(word.substr(0, separator));
  return field_name != "id" && field_name != fold_word(before) + "id" &&
         !is_entity_name(field_name);
}

bool may_end_in_a_lease(std::string_view name) {
  const std::size_t slash = name.find_last_not_of("0123456789abcdef");
  if (slash == 0 || slash == std::string_view::npos || name[slash] != '/') return false;
  const std::string_view id = name.substr(slash + 1);
  return id.size() >= 14 && id.size() <= 16 && id.find_first_of("abcdef") < id.size();
}

}  // namespace lockstep
