// Commands that return random keys or members. The run's seed decides which.
#include <limits>

#include "backends/redis/commands.hpp"

namespace lockstep::redis {
namespace {

constexpr std::int64_t most_repeated_picks = 1'000'000;

/// A name, and the value or score that belongs to it.
using Candidates = std::vector<std::pair<std::string, Reply>>;

Candidates candidates_of(const Set& set) {
  Candidates all;
  for (const std::string& member : set.members()) all.emplace_back(member, Reply());
  return all;
}
Candidates candidates_of(const Hash& hash) {
  Candidates all;
  for (const auto& [name, value] : hash.fields()) all.emplace_back(name, Reply::bulk(value));
  return all;
}
Candidates candidates_of(const SortedSet& set) {
  Candidates all;
  for (const auto& member : set.members()) all.emplace_back(member.name, score_reply(member.score));
  return all;
}

/// A negative count allows repetitions.
Candidates pick_some(Random& random, Candidates all, std::int64_t count) {
  if (count < 0) {
    Candidates picked;
    for (; count < 0; ++count) picked.push_back(random.pick(all));
    return picked;
  }
  if (count >= static_cast<std::int64_t>(all.size())) return all;
  random.shuffle(all);
  all.resize(static_cast<std::size_t>(count));
  return all;
}

/// key [count [option]], where the option asks for values too. Sets have no such option.
template <class T>
Reply random_members(Call& call, std::string_view option) {
  const bool with_values = call.size() > 3;
  if (with_values && option.empty()) return syntax_error();
  const auto count = call.size() > 2 ? parse_integer(call.word(2)) : std::optional<std::int64_t>(1);
  if (!count) return not_an_integer();
  if (call.size() > 4 || (with_values && !equal_ignoring_case(call.word(3), option))) {
    return syntax_error();
  }
  if (with_values && *count > std::numeric_limits<std::int64_t>::max() / 2) {
    return Reply::error("ERR value is out of range");
  }
  if (*count < -most_repeated_picks) {
    return call.db.unsupported(uppercase(call.word(0)) + " of more than a million members");
  }
  const auto found = read_as<T>(call);
  if (found.wrong()) return wrong_type();
  if (found.absent()) return call.size() > 2 ? Reply::array({}) : Reply::nil();
  std::vector<Reply> flat;
  for (auto& [name, value] : pick_some(call.db.random(), candidates_of(*found.value), *count)) {
    flat.push_back(Reply::bulk(std::move(name)));
    if (with_values) flat.push_back(std::move(value));
  }
  if (call.size() == 2) return std::move(flat.front());
  return pairs_reply(std::move(flat), with_values && call.session.resp3);
}

}  // namespace

Reply srandmember_command(Call& call) {
  return random_members<Set>(call, "");
}
Reply hrandfield_command(Call& call) {
  return random_members<Hash>(call, "withvalues");
}
Reply zrandmember_command(Call& call) {
  return random_members<SortedSet>(call, "withscores");
}

Reply randomkey_command(Call& call) {
  std::vector<std::string> live;
  for (const auto& [key, entry] : call.db.keys()) {
    if (!call.db.dead(entry)) live.push_back(key);
  }
  return live.empty() ? Reply::nil() : Reply::bulk(call.db.random().pick(live));
}

}  // namespace lockstep::redis
