#include "programs/deployment/directed/stores/redis_keys.hpp"

#include <algorithm>
#include <array>
#include <set>

#include "core/digest.hpp"
#include "core/without_ids.hpp"
#include "programs/deployment/directed/data_fields.hpp"
#include "programs/deployment/directed/stores/list_changes.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

/// The commands that read a whole key and create it again. Plain commands keep the recorder's copy
/// of the data right, which RESTORE does not.
struct KeyType {
  std::string_view name;
  std::string_view read;
  std::string_view write;
};
constexpr auto key_types = std::to_array<KeyType>({{"string", "GET key", "SET"},
                                                   {"list", "LRANGE key 0 -1", "RPUSH"},
                                                   {"set", "SMEMBERS key", "SADD"},
                                                   {"hash", "HGETALL key", "HSET"},
                                                   {"zset", "ZRANGE key 0 -1 WITHSCORES", "ZADD"},
                                                   {"stream", "XRANGE key - +", ""}});

const KeyType* type_of(const KeyState& state) {
  const auto* const type = std::ranges::find(key_types, state.type, &KeyType::name);
  return type == key_types.end() ? nullptr : type;
}

bool needs_dump(const KeyState& state) {
  return state.type != "none" && (type_of(state) == nullptr || type_of(state)->write.empty());
}

bool has_order(const KeyState& state) {
  return state.type == "list" || state.type == "stream";
}

Words elements_in(const Datum& reply) {
  if (reply.type != Datum::Type::list) return {reply.bytes};
  Words elements;
  for (const Datum& item : reply.items) {
    std::string& element = elements.emplace_back(item.items.empty() ? item.bytes : "");
    if (item.items.empty()) continue;
    for (const Datum& word : item.items.back().items) element += word.bytes + " ";
  }
  return elements;
}

std::pair<std::uint64_t, std::uint64_t> stream_id_in(const std::string& id) {
  const auto [time, number] = split_once(id, '-');
  return {number_in<std::uint64_t>(time).value_or(0), number_in<std::uint64_t>(number).value_or(0)};
}

/// https://redis.io/docs/latest/commands/xinfo-groups/
ConsumerGroup group_in(const Datum& reply, const Words& ids) {
  ConsumerGroup group;
  for (std::size_t i = 0; i + 1 < reply.items.size(); i += 2) {
    const std::string& value = reply.items[i + 1].bytes;
    if (reply.items[i].bytes == "name") group.name = value;
    if (reply.items[i].bytes != "last-delivered-id") continue;
    group.undelivered = static_cast<std::size_t>(
        ids.end() - std::ranges::upper_bound(ids, stream_id_in(value), {}, stream_id_in));
  }
  return group;
}

/// The fields and values of a key without an order. A set's or a string's field is empty.
Variables members_of(const KeyState& state) {
  Variables members;
  if (has_order(state)) return members;
  const bool has_fields = state.type == "hash" || state.type == "zset";
  for (std::size_t i = 0; i < state.elements.size(); ++i) {
    std::string field = has_fields ? state.elements[i++] : "";
    members.emplace_back(std::move(field), state.elements.at(i));
  }
  return members;
}

DataItem& add_key_item(const KeyName& key, std::int64_t count, DataItems& items) {
  items.push_back({without_ids(key.name), {{key_field, key.name}}, count, true});
  if (key.database != "0") items.back().fields["(database)"] = key.database;
  return items.back();
}

/// Leaves out the members that `other` has too, because a key may be large.
void add_member_items(const KeyName& key, const KeyState& state, const KeyState& other, int count,
                      DataItems& items) {
  const Variables others = state.type == other.type ? members_of(other) : Variables();
  const std::set<Variables::value_type> common(others.begin(), others.end());
  for (const auto& member : members_of(state)) {
    if (common.contains(member)) continue;
    const auto& [field, value] = member;
    DataItem& item = add_key_item(key, count, items);
    const bool is_name = state.type == "hash" && without_ids(field) == field && field != key_field;
    if (!is_name) add_data_field(item, "field", field);
    add_data_field(item, is_name ? field : "value", value);
  }
  if (state.type != "none" && type_of(state) == nullptr) {
    Digest digest;
    digest.fold(std::string_view(state.dump));
    add_key_item(key, count, items).fields["digest"] = std::to_string(digest.value());
  }
}

void add_group_items(const KeyName& key, const KeyState& state, int count, DataItems& items) {
  for (const ConsumerGroup& group : state.groups) {
    add_key_item(key, count, items)
        .fields.insert({{"group", group.name}, {"undelivered", std::to_string(group.undelivered)}});
    for (const auto& [entry, consumer] : group.pending) {
      add_key_item(key, count, items)
          .fields.insert({{"group", group.name}, {"pending", entry}, {consumer_field, consumer}});
    }
  }
}

}  // namespace

/// A set or a hash may list its members in another order after an undo.
bool KeyState::has_content_of(const KeyState& other) const {
  if (type != other.type || groups != other.groups) return false;
  if (type_of(*this) == nullptr) return dump == other.dump;
  if (elements == other.elements) return true;
  if (has_order(*this) || elements.size() != other.elements.size()) return false;
  const Variables own = members_of(*this);
  const Variables others = members_of(other);
  return std::set(own.begin(), own.end()) == std::set(others.begin(), others.end());
}

/// Redis 6 has no PEXPIRETIME, so an expiry is the sum of two replies, each in whole milliseconds.
bool KeyState::has_expiry_of(const KeyState& other) const {
  constexpr std::int64_t precision_ms = 3;
  return std::abs(expiry_ms - other.expiry_ms) <= precision_ms;
}

bool KeyState::expires_soon() const {
  constexpr std::int64_t longest_followed_ttl_ms = 3'600'000;
  return ttl_ms >= 0 && ttl_ms < longest_followed_ttl_ms;
}

std::vector<Words> reading_commands(const KeyName& key, const KeyState& state) {
  if (state.type == "none") return {};
  std::vector<Words> commands{{"SELECT", key.database}};
  if (type_of(state) != nullptr)
    commands.emplace_back(split_at(type_of(state)->read, ' '))[1] = key.name;
  if (needs_dump(state)) commands.push_back({"DUMP", key.name});
  if (state.type == "stream") commands.push_back({"XINFO", "GROUPS", key.name});
  if (state.ttl_ms >= 0)
    commands.insert(commands.end(), {{"PTTL", key.name}, {"TIME"}, {"PTTL", key.name}, {"TIME"}});
  return commands;
}

Words take_replies(std::span<const Datum> replies, KeyState& state) {
  if (state.type == "none") return {};
  auto reply = replies.begin();
  Words ids;
  if (type_of(state) != nullptr) state.elements = elements_in(*++reply);
  if (state.type == "stream") {
    for (const Datum& entry : reply->items) ids.push_back(entry.items.at(0).bytes);
  }
  if (needs_dump(state)) state.dump = (++reply)->bytes;
  bool has_expired = reply->is_null() || (state.elements.empty() && state.dump.empty());
  if (state.type == "stream") {
    for (const Datum& group : (++reply)->items) state.groups.push_back(group_in(group, ids));
  }
  if (state.ttl_ms >= 0) {
    // A sum is too high if a millisecond ends between its two commands, which cannot happen twice.
    const std::int64_t first_ttl = number_in<std::int64_t>(reply[1].bytes).value_or(-1);
    state.ttl_ms = number_in<std::int64_t>(reply[3].bytes).value_or(-1);
    has_expired |= state.ttl_ms == -2;
    if (state.ttl_ms >= 0) {
      state.expiry_ms =
          std::min(milliseconds_in(reply[2]) + first_ttl, milliseconds_in(reply[4]) + state.ttl_ms);
    }
  }
  if (has_expired) state = {};  // since its type was read
  return ids;
}

/// https://redis.io/docs/latest/commands/xpending/
Variables pending_entries(const Datum& reply, const Words& ids, const KeyState& stream) {
  Variables entries;
  for (const Datum& pending : reply.items) {
    const std::string& id = pending.items.at(0).bytes;
    const auto entry = std::ranges::lower_bound(ids, stream_id_in(id), {}, stream_id_in);
    const bool exists = entry != ids.end() && *entry == id;
    entries.emplace_back(
        exists ? stream.elements.at(static_cast<std::size_t>(entry - ids.begin())) : "(deleted)",
        pending.items.at(1).bytes);
  }
  return entries;
}

std::int64_t milliseconds_in(const Datum& reply) {
  return number_in<std::int64_t>(reply.items.at(0).bytes).value_or(0) * 1000 +
         number_in<std::int64_t>(reply.items.at(1).bytes).value_or(0) / 1000;
}

std::vector<Words> restoring_commands(const KeyName& key, const KeyState& state) {
  std::vector<Words> commands{{"SELECT", key.database}, {"DEL", key.name}};
  if (state.type == "none") return commands;
  Words& write = commands.emplace_back(Words{"RESTORE", key.name, "0", state.dump});
  if (!needs_dump(state)) {
    write = {std::string(type_of(state)->write), key.name};
    write.insert(write.end(), state.elements.begin(), state.elements.end());
    if (state.type == "zset") std::reverse(write.begin() + 2, write.end());  // The score is first.
  }
  if (state.expires_soon()) {
    commands.push_back({"PEXPIRE", key.name, std::to_string(state.ttl_ms + 1)});
    commands.push_back({"TIME"});
  } else if (state.ttl_ms >= 0) {
    commands.push_back({"PEXPIREAT", key.name, std::to_string(state.expiry_ms)});
  }
  return commands;
}

void add_content_items(const KeyName& key, const KeyState& before, const KeyState& after,
                       DataItems& items) {
  if (before.has_content_of(after)) return;
  add_member_items(key, before, after, -1, items);
  add_member_items(key, after, before, 1, items);
  const Words none;
  for (const ListChange& change : list_changes(has_order(before) ? before.elements : none,
                                               has_order(after) ? after.elements : none)) {
    DataItem& item = add_key_item(key, change.count, items);
    add_data_field(item, "value", std::string(change.element));
    item.fields[position_field] = std::to_string(change.position);
  }
  add_group_items(key, before, -1, items);
  add_group_items(key, after, 1, items);
}

void add_expiry_items(const KeyName& key, const KeyState& before, const KeyState& after,
                      DataItems& items) {
  for (const auto& [state, count] : {std::pair(&before, -1), std::pair(&after, 1)}) {
    if (state->expiry_ms >= 0)
      add_key_item(key, count, items).fields[expiry_field] = std::to_string(state->expiry_ms);
  }
}

}  // namespace lockstep::deployment
