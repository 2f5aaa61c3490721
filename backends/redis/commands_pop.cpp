// Pops from the first of several lists or sorted sets that has an element, and waits if none has.
#include <algorithm>
#include <span>

#include "backends/redis/commands.hpp"

namespace lockstep::redis {
namespace {

/// One end of a list or a sorted set, and the plain command that pops from it.
struct PopEnd {
  std::string_view type;
  std::string_view option;  // as LMPOP and ZMPOP name it
  std::string_view command;
  Reply (*run)(Call&);
};

constexpr PopEnd list_head{"list", "left", "LPOP", lpop_command};
constexpr PopEnd list_tail{"list", "right", "RPOP", rpop_command};
constexpr PopEnd lowest_score{"zset", "min", "ZPOPMIN", zpopmin_command};
constexpr PopEnd highest_score{"zset", "max", "ZPOPMAX", zpopmax_command};

/// The key and what was popped from it, an error, or nil when all keys are missing.
Reply pop_from_first(Call& call, std::span<const std::string> keys, const PopEnd& end,
                     std::optional<std::int64_t> count) {
  for (const std::string& key : keys) {
    Words plain = words(end.command, key);
    if (count) plain.push_back(std::to_string(*count));
    Call one{call.db, call.session, plain};
    Reply popped = end.run(one);
    if (popped.is_error()) return popped;
    const bool is_array = popped.kind == Reply::Kind::array;
    if (popped.is_nil() || (is_array && popped.elements.empty())) continue;
    call.db.log_words_as(std::move(plain));
    if (end.type == "zset" && !count) {
      popped.elements.insert(popped.elements.begin(), Reply::bulk(key));
      return popped;
    }
    // ZMPOP nests members and scores in both protocols, and ZPOPMIN only in RESP3.
    if (end.type == "zset" && !call.session.resp3) {
      popped = pairs_reply(std::move(popped.elements), true);
    }
    return Reply::array({Reply::bulk(key), std::move(popped)});
  }
  return Reply::nil_array();
}

Reply pop_one_or_block(Call& call, const PopEnd& end) {
  const auto ms = parse_timeout(call.words.back());
  if (!ms) return ms.error();
  const auto keys = std::span(call.words).subspan(1, call.size() - 2);
  Reply reply = pop_from_first(call, keys, end, std::nullopt);
  if (!reply.is_nil()) return reply;
  std::vector<Session::Wait> waits;
  for (const std::string& key : keys) waits.push_back({key, words(call.word(0), key, 0)});
  block(call, end.type, std::move(waits), *ms);
  return reply;
}

/// [timeout] numkeys key... LEFT|RIGHT|MIN|MAX [COUNT count]
Reply pop_many(Call& call, const PopEnd& low, const PopEnd& high, bool blocking) {
  const std::size_t first_key = blocking ? 3 : 2;
  const auto key_count = parse_integer(call.word(first_key - 1));
  if (!key_count || *key_count < 1) return Reply::error("ERR numkeys should be greater than 0");
  if (*key_count >= static_cast<std::int64_t>(call.size() - first_key)) return syntax_error();
  const auto keys = std::span(call.words).subspan(first_key, static_cast<std::size_t>(*key_count));
  const auto options = std::span(call.words).subspan(first_key + keys.size());
  const PopEnd& end = equal_ignoring_case(options[0], low.option) ? low : high;
  if (!equal_ignoring_case(options[0], end.option)) return syntax_error();
  std::int64_t count = 1;
  if (options.size() > 1) {
    if (options.size() < 3 || !equal_ignoring_case(options[1], "count")) return syntax_error();
    count = parse_integer(options[2]).value_or(0);
    if (count < 1) return Reply::error("ERR count should be greater than 0");
    if (options.size() > 3) return syntax_error();
  }
  const auto ms = parse_timeout(blocking ? call.word(1) : "0");
  if (!ms) return ms.error();
  Reply reply = pop_from_first(call, keys, end, count);
  if (!blocking || !reply.is_nil()) return reply;
  std::vector<Session::Wait> waits;
  for (const std::string& key : keys) {
    waits.push_back({key, words(call.word(0), 0, 1, key, end.option, "COUNT", count)});
  }
  block(call, end.type, std::move(waits), *ms);
  return reply;
}

}  // namespace

Reply blpop_command(Call& call) {
  return pop_one_or_block(call, list_head);
}
Reply brpop_command(Call& call) {
  return pop_one_or_block(call, list_tail);
}
Reply bzpopmin_command(Call& call) {
  return pop_one_or_block(call, lowest_score);
}
Reply bzpopmax_command(Call& call) {
  return pop_one_or_block(call, highest_score);
}
Reply lmpop_command(Call& call) {
  return pop_many(call, list_head, list_tail, false);
}
Reply blmpop_command(Call& call) {
  return pop_many(call, list_head, list_tail, true);
}
Reply zmpop_command(Call& call) {
  return pop_many(call, lowest_score, highest_score, false);
}
Reply bzmpop_command(Call& call) {
  return pop_many(call, lowest_score, highest_score, true);
}

}  // namespace lockstep::redis
