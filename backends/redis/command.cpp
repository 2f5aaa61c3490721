// Replies and steps that several families of commands share.
#include "backends/redis/command.hpp"

#include <cmath>
#include <limits>

namespace lockstep::redis {

Reply strings_reply(const std::vector<std::string>& strings) {
  std::vector<Reply> elements;
  elements.reserve(strings.size());
  for (const std::string& text : strings) elements.push_back(Reply::bulk(text));
  return Reply::array(std::move(elements));
}

Reply pairs_reply(std::vector<Reply> flat, bool nested) {
  if (!nested) return Reply::array(std::move(flat));
  std::vector<Reply> pairs;
  for (std::size_t i = 0; i < flat.size(); i += 2) {
    pairs.push_back(Reply::array({std::move(flat[i]), std::move(flat[i + 1])}));
  }
  return Reply::array(std::move(pairs));
}

Reply scored_reply(const Call& call, const std::vector<SortedSet::Member>& members,
                   bool with_scores) {
  std::vector<Reply> flat;
  for (const SortedSet::Member& member : members) {
    flat.push_back(Reply::bulk(member.name));
    if (with_scores) flat.push_back(score_reply(member.score));
  }
  return pairs_reply(std::move(flat), with_scores && call.session.resp3);
}

Reply store_result(Call& call, Value result, std::size_t size, Event kind, std::string_view event) {
  const std::string& key = call.key();
  Entry* entry = call.db.modify(key);
  if (size == 0) {
    if (entry) {
      call.db.remove(key);
      call.db.announce(event_generic, "del", key);
    }
    return Reply::integer(0);
  }
  if (entry) {
    entry->value = std::move(result);
    call.db.mark_ready(key);
  } else {
    entry = &call.db.create(key, std::move(result));
  }
  call.db.set_deadline(*entry, forever);
  call.db.changed(key, *entry);
  call.db.announce(kind, event, key);
  return count_reply(size);
}

tl::expected<int, Reply> parse_database_index(const std::string& text) {
  const auto index = parse_integer(text);
  if (!index) return tl::unexpected(not_an_integer());
  if (*index != static_cast<std::int32_t>(*index)) {
    return tl::unexpected(
        Reply::error("ERR value is out of range, value must between -2147483648 and 2147483647"));
  }
  if (*index < 0 || *index >= database_count) {
    return tl::unexpected(Reply::error("ERR DB index is out of range"));
  }
  return static_cast<int>(*index);
}

tl::expected<std::int64_t, Reply> parse_timeout(const std::string& seconds) {
  const auto parsed = parse_score(seconds);
  if (!parsed) return tl::unexpected(Reply::error("ERR timeout is not a float or out of range"));
  // In Redis, what overflows whole milliseconds is negative.
  const Score ms = *parsed * 1000;
  if (ms <= -1 || ms >= static_cast<Score>(std::numeric_limits<std::int64_t>::max())) {
    return tl::unexpected(Reply::error("ERR timeout is negative"));
  }
  // A timeout below one millisecond must not become 0, which means none.
  return ms > 0 && ms < 1 ? 1 : static_cast<std::int64_t>(ms);
}

tl::expected<std::string, Reply> add_floats(WideFloat value, WideFloat increment) {
  const WideFloat sum = value + increment;
  if (std::isfinite(sum)) return format_wide_float(sum);
  return tl::unexpected(Reply::error("ERR increment would produce NaN or Infinity"));
}

void block(Call& call, std::string_view type, std::vector<Session::Wait> waits, std::int64_t ms) {
  Session& session = call.session;
  if (call.db.in_exec() || call.db.in_script()) return;
  if (session.blocked) return;  // this was a retry, and the client keeps waiting as before
  session.blocked = true;
  session.awaited_type = type;
  session.waits = std::move(waits);
  session.hold_ms = ms;
}

bool is_flush_mode(const Call& call, std::size_t at) {
  if (call.size() != at + 1) return call.size() == at;
  return equal_ignoring_case(call.word(at), "sync") || equal_ignoring_case(call.word(at), "async");
}

}  // namespace lockstep::redis
