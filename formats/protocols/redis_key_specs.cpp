// https://redis.io/docs/latest/commands/command/
// https://redis.io/docs/latest/develop/reference/key-specs/
#include "formats/protocols/redis_key_specs.hpp"

#include "formats/protocols/redis_commands.hpp"
#include "formats/protocols/values.hpp"

namespace lockstep::protocols {
namespace {

/// Positions among a command's words, with both ends included.
struct KeyRange {
  std::int64_t first = 0;
  std::int64_t last = -1;
  std::int64_t step = 1;
};

const Datum& item_at(const Datum& list, std::size_t position) {
  static const Datum missing;
  return position < list.items.size() ? list.items[position] : missing;
}

/// RESP2 sends a map as a list of names and values.
const Datum& spec_entry(const Datum& map, std::string_view name) {
  std::size_t at = 0;
  while (at < map.items.size() && map.items[at].bytes != name) at += 2;
  return item_at(map, at + 1);
}

std::int64_t small_number(const std::string& digits) {
  return parse_number<std::int32_t>(digits).value_or(0);
}

std::int64_t spec_number(const Datum& step, std::string_view name) {
  return small_number(spec_entry(spec_entry(step, "spec"), name).bytes);
}

bool lists_flag(const Datum& flags, std::string_view flag) {
  return std::ranges::count(flags.items, flag, &Datum::bytes) > 0;
}

const Datum* description_of(const Datum& commands, const std::string& name) {
  const auto found = std::ranges::find(commands.items, to_lower(name), [](const Datum& one) {
    return to_lower(item_at(one, 0).bytes);
  });
  return found == commands.items.end() ? nullptr : &*found;
}

/// The number of words, if the keyword is absent.
std::int64_t start_of_keys(const Datum& search, const RedisWords& words) {
  if (spec_entry(search, "type").bytes == "index") return spec_number(search, "index");
  const std::string keyword = to_lower(spec_entry(spec_entry(search, "spec"), "keyword").bytes);
  const std::int64_t from = spec_number(search, "startfrom");
  const std::int64_t size = std::ssize(words);
  for (std::int64_t at = from < 0 ? size + from : from; at > 0 && at < size;
       at += from < 0 ? -1 : 1) {
    if (to_lower(words.begin()[at]) == keyword) return at + 1;
  }
  return size;
}

std::optional<KeyRange> range_of_spec(const Datum& spec, const RedisWords& words) {
  const Datum& search = spec_entry(spec, "begin_search");
  const Datum& keys = spec_entry(spec, "find_keys");
  const std::string& method = spec_entry(keys, "type").bytes;
  if (!is_one_of(spec_entry(search, "type").bytes, {"index", "keyword"}) ||
      !is_one_of(method, {"range", "keynum"}) ||
      lists_flag(spec_entry(spec, "flags"), "incomplete"))
    return std::nullopt;
  const std::int64_t size = std::ssize(words);
  const std::int64_t start = start_of_keys(search, words);
  const std::int64_t step = spec_number(keys, "keystep");
  if (method == "range") {
    const std::int64_t last = spec_number(keys, "lastkey");
    const std::int64_t share = std::max<std::int64_t>(spec_number(keys, "limit"), 1);
    return KeyRange{start, start + last + (last < 0 ? (size - start) / share : 0), step};
  }
  const std::int64_t count_at = start + spec_number(keys, "keynumidx");
  if (count_at < 0 || count_at >= size) return KeyRange();
  const std::int64_t first = start + spec_number(keys, "firstkey");
  return KeyRange{first, first + (small_number(words.begin()[count_at]) - 1) * step, step};
}

DataAccess::Kind kind_of_flags(const Datum& flags) {
  using Kind = DataAccess::Kind;
  if (lists_flag(flags, "RO")) return Kind::read;
  if (lists_flag(flags, "RM")) return Kind::remove;
  const bool is_blind = lists_flag(flags, "update") && !lists_flag(flags, "access");
  return is_blind || lists_flag(flags, "OW") ? Kind::overwrite : Kind::adjust;
}

std::optional<std::vector<DataAccess>> described_accesses(const Datum& command,
                                                          const RedisWords& words) {
  std::vector<DataAccess> accesses;
  const auto add = [&](const KeyRange& range, DataAccess::Kind kind) {
    for (std::int64_t at = range.first; at > 0 && at <= range.last && at < std::ssize(words);
         at += std::max<std::int64_t>(range.step, 1))
      accesses.push_back({.kind = kind, .object = words.begin()[at], .is_conditional = true});
  };
  const Datum& flags = item_at(command, 2);
  const bool writes = lists_flag(flags, "write");
  const std::vector<Datum>& specs = item_at(command, 8).items;
  for (const Datum& spec : specs) {
    if (lists_flag(spec_entry(spec, "flags"), "not_key")) continue;
    const std::optional<KeyRange> range = range_of_spec(spec, words);
    if (!range) return std::nullopt;
    // The keys of a module's command have all flags, unless the module describes them.
    add(*range, lists_flag(flags, "readonly") ? DataAccess::Kind::read
                                              : kind_of_flags(spec_entry(spec, "flags")));
  }
  // Before Redis 7, no command has key specifications.
  const bool has_other_keys = lists_flag(flags, "movablekeys") || item_at(command, 3).bytes != "0";
  if (accesses.empty() && (writes || has_other_keys)) return std::nullopt;
  return accesses;
}

}  // namespace

void apply_key_specs(const Datum& commands, Event& event) {
  const RedisWords words = redis_words(event);
  const Datum* command = description_of(commands, event.name);
  if (command != nullptr && !item_at(*command, 9).items.empty() && words.size() > 1)
    command = description_of(item_at(*command, 9), event.name + "|" + words[1]);
  if (command == nullptr) return;
  std::optional<std::vector<DataAccess>> accesses = described_accesses(*command, words);
  if (!accesses) return;
  event.accesses = std::move(*accesses);
  event.is_understood = true;
  event.is_observed = std::ranges::none_of(event.accesses, &DataAccess::writes);
  if (!event.accesses.empty() || lists_flag(item_at(*command, 2), "readonly"))
    event.action = event.is_observed ? Event::Action::read : Event::Action::write;
}

}  // namespace lockstep::protocols
