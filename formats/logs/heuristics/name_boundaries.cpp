#include "formats/logs/heuristics/name_boundaries.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <set>

#include "formats/logs/event_names.hpp"
#include "formats/logs/heuristics/vocabulary.hpp"
#include "formats/text/shell_word.hpp"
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

std::string parent_of_key(std::string_view name) {
  return std::string(name.substr(0, name.rfind('/')));
}

}  // namespace

std::string full_lock_name(std::string_view name, std::string_view message) {
  if (is_contender_node(name)) return parent_of_key(name);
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

void merge_lease_keys(LockLog& log) {
  std::map<std::string, std::string> owners;  // by key
  std::set<std::string> not_leases;           // parents whose children are locks
  for (const LockEvent& event : log.events) {
    if (event.act != LockAct::acquired || !may_end_in_a_lease(event.key)) continue;
    const std::string owner = owner_of(event);
    if (owners.try_emplace(event.key, owner).first->second != owner)
      not_leases.insert(parent_of_key(event.key));
  }
  if (owners.empty()) return;
  std::set<std::string> reported;
  for (LockEvent& event : log.events) {
    if (!may_end_in_a_lease(event.key)) continue;
    const std::string parent = parent_of_key(event.key);
    if (not_leases.contains(parent)) continue;
    if (reported.insert(parent).second) {
      log.unsettled.push_back(
          {.key = parent,
           .why = fmt::format("{0} may be a lock of its own, or end in the lease of who asks for "
                              "{1}, as etcd's keys do: if all are one lock, add --word "
                              "{2}, else say where the name stands with --line",
                              event.key, parent, shell_quoted(fmt::format("{0}/*={0}", parent)))});
    }
    event.key = parent;
  }
}

}  // namespace lockstep
