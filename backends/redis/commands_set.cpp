// Sets: queues keep their bindings, workers and running jobs in them.
#include <algorithm>
#include <span>

#include "backends/redis/commands.hpp"

namespace lockstep::redis {
namespace {

enum class SetOperation : std::uint8_t { intersect, unite, subtract };

Reply members_reply(const Set& set) {
  return strings_reply(set.members()).in_form(Reply::Form::set);
}

/// Returns nothing when a key holds another type. A missing key is an empty set.
std::optional<Set> combine_sets(Call& call, std::span<const std::string> keys,
                                SetOperation operation) {
  Set result;
  const Set none;
  for (std::size_t i = 0; i < keys.size(); ++i) {
    const auto found = as<Set>(call.db.read(keys[i]));
    if (found.wrong()) return std::nullopt;
    const Set& other = found.value ? *found.value : none;
    if (i == 0 || operation == SetOperation::unite) {
      for (const std::string& member : other.members()) result.add(member);
      continue;
    }
    Set kept;
    for (const std::string& member : result.members()) {
      if (other.contains(member) == (operation == SetOperation::intersect)) kept.add(member);
    }
    result = std::move(kept);
  }
  return result;
}

Reply list_combined(Call& call, SetOperation operation) {
  const auto result = combine_sets(call, std::span(call.words).subspan(1), operation);
  return result ? members_reply(*result) : wrong_type();
}

Reply store_combined(Call& call, SetOperation operation) {
  auto result = combine_sets(call, std::span(call.words).subspan(2), operation);
  if (!result) return wrong_type();
  const std::size_t size = result->members().size();
  return store_result(call, *std::move(result), size, event_set, lowercase(call.word(0)));
}

}  // namespace

Reply sadd_command(Call& call) {
  auto set = modify_or_create<Set>(call);
  if (set.wrong()) return wrong_type();
  std::int64_t added = 0;
  for (std::size_t i = 2; i < call.size(); ++i) added += set.value->add(call.word(i));
  if (added > 0) finish_change(call, set, event_set, "sadd");
  return Reply::integer(added);
}

Reply srem_command(Call& call) {
  auto set = modify_as<Set>(call);
  if (set.wrong()) return wrong_type();
  if (set.absent()) return Reply::integer(0);
  std::int64_t removed = 0;
  for (std::size_t i = 2; i < call.size(); ++i) removed += set.value->erase(call.word(i));
  if (removed > 0) finish_change(call, set, event_set, "srem");
  return Reply::integer(removed);
}

Reply smove_command(Call& call) {
  const std::string& target_key = call.word(2);
  const std::string& member = call.word(3);
  const bool wrong_target = as<Set>(call.db.modify(target_key)).wrong();
  auto source = modify_as<Set>(call);
  if (source.absent()) return Reply::integer(0);
  if (source.wrong() || wrong_target) return wrong_type();
  if (call.key() == target_key) return Reply::integer(source.value->contains(member));
  if (!source.value->erase(member)) return Reply::integer(0);
  finish_change(call, source, event_set, "srem");
  auto target = modify_or_create<Set>(call, target_key);
  if (target.value->add(member)) finish_change(call, target_key, target, event_set, "sadd");
  return Reply::integer(1);
}

Reply spop_command(Call& call) {
  if (call.size() > 3) return syntax_error();
  const bool counted = call.size() == 3;
  std::int64_t count = counted ? parse_integer(call.word(2)).value_or(-1) : 1;
  if (count < 0) return not_positive();
  auto set = modify_as<Set>(call);
  if (set.wrong()) return wrong_type();
  Set popped;
  for (; set.value && count > 0 && !set.value->empty(); --count) {
    const std::string member = call.db.random().pick(set.value->members());
    set.value->erase(member);
    popped.add(member);
  }
  if (popped.empty()) return counted ? members_reply(popped) : Reply::nil();
  finish_change(call, set, event_set, "spop");
  // A replica must remove the same members.
  Words effect = words("SREM", call.key());
  effect.insert(effect.end(), popped.members().begin(), popped.members().end());
  call.db.log_words_as(std::move(effect));
  return counted ? members_reply(popped) : Reply::bulk(popped.members().front());
}

Reply scard_command(Call& call) {
  const auto set = read_as<Set>(call);
  if (set.wrong()) return wrong_type();
  return count_reply(set.value ? set.value->members().size() : 0);
}

Reply sismember_command(Call& call) {
  const auto set = read_as<Set>(call);
  if (set.wrong()) return wrong_type();
  return Reply::integer(set.value && set.value->contains(call.word(2)));
}

Reply smismember_command(Call& call) {
  const auto set = read_as<Set>(call);
  if (set.wrong()) return wrong_type();
  std::vector<Reply> answers;
  for (std::size_t i = 2; i < call.size(); ++i) {
    answers.push_back(Reply::integer(set.value && set.value->contains(call.word(i))));
  }
  return Reply::array(std::move(answers));
}

Reply sinter_command(Call& call) {
  return list_combined(call, SetOperation::intersect);
}
Reply sunion_command(Call& call) {
  return list_combined(call, SetOperation::unite);
}
Reply sdiff_command(Call& call) {
  return list_combined(call, SetOperation::subtract);
}
Reply sinterstore_command(Call& call) {
  return store_combined(call, SetOperation::intersect);
}
Reply sunionstore_command(Call& call) {
  return store_combined(call, SetOperation::unite);
}
Reply sdiffstore_command(Call& call) {
  return store_combined(call, SetOperation::subtract);
}

Reply sintercard_command(Call& call) {
  const std::int64_t key_count = parse_integer(call.word(1)).value_or(0);
  if (key_count < 1) return Reply::error("ERR numkeys should be greater than 0");
  if (key_count > static_cast<std::int64_t>(call.size()) - 2) {
    return Reply::error("ERR Number of keys can't be greater than number of args");
  }
  const auto keys = std::span(call.words).subspan(2, static_cast<std::size_t>(key_count));
  std::int64_t limit = 0;
  for (std::size_t i = 2 + keys.size(); i < call.size(); i += 2) {
    if (i + 1 == call.size() || !equal_ignoring_case(call.word(i), "limit")) return syntax_error();
    limit = parse_integer(call.word(i + 1)).value_or(-1);
    if (limit < 0) return Reply::error("ERR LIMIT can't be negative");
  }
  const auto result = combine_sets(call, keys, SetOperation::intersect);
  if (!result) return wrong_type();
  const auto size = static_cast<std::int64_t>(result->members().size());
  return Reply::integer(limit > 0 ? std::min(size, limit) : size);
}

}  // namespace lockstep::redis
