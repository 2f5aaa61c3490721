// Sorted sets by rank, by score and by name: reading ranges, counting them and removing them.
#include <algorithm>
#include <functional>

#include "backends/redis/commands.hpp"
#include "backends/redis/expiry.hpp"
#include "backends/redis/text.hpp"

namespace lockstep::redis {
namespace {

struct Bound {
  Score score = 0;
  bool open = false;  // "(5": 5 itself is outside
};

std::optional<Bound> parse_bound(std::string_view text) {
  const bool open = !text.empty() && text.front() == '(';
  if (open) text.remove_prefix(1);
  // Read by strtod, which takes nothing at all for zero and skips spaces in front of a number.
  if (text.empty()) return Bound{0, open};
  text.remove_prefix(std::min(text.find_first_not_of(" \t\n\v\f\r"), text.size()));
  const auto score = parse_score(text);
  if (!score) return std::nullopt;
  return Bound{*score, open};
}

/// Whether a member lies before a bound of a range.
using LiesBefore = std::function<bool(const SortedSet::Member&)>;

std::optional<LiesBefore> parse_score_limit(std::string_view text, bool is_low) {
  const auto bound = parse_bound(text);
  if (!bound) return std::nullopt;
  return [score = bound->score, or_equal = bound->open == is_low](const SortedSet::Member& member) {
    return member.score < score || (or_equal && member.score == score);
  };
}

/// "-", "+", "[name" or "(name".
std::optional<LiesBefore> parse_name_limit(std::string_view text, bool is_low) {
  if (text == "-" || text == "+") {
    return [all = text == "+"](const SortedSet::Member&) { return all; };
  }
  if (!text.starts_with('(') && !text.starts_with('[')) return std::nullopt;
  return [name = text.substr(1),
          or_equal = text.starts_with('(') == is_low](const SortedSet::Member& member) {
    return member.name < name || (or_equal && member.name == name);
  };
}

enum class RangeBy : std::uint8_t { rank, score, name };

/// A parsed range. It refers to the words of the command.
struct MemberRange {
  std::int64_t first = 0;
  std::int64_t last = 0;
  LiesBefore below{};  // empty: the range is by rank
  LiesBefore within{};

  /// The ranks in the range: they are neighbors.
  Span ranks_in(const SortedSet& set) const {
    const auto& members = set.members();
    if (!below) return clamp_range(first, last, members.size());
    const auto begin = std::find_if_not(members.begin(), members.end(), below);
    const auto end = std::find_if_not(begin, members.end(), within);
    return {static_cast<std::size_t>(begin - members.begin()),
            static_cast<std::size_t>(end - members.begin())};
  }
};

tl::expected<MemberRange, Reply> parse_range(RangeBy by, const std::string& low,
                                             const std::string& high) {
  if (by == RangeBy::rank) {
    const auto first = parse_integer(low);
    const auto last = parse_integer(high);
    if (!first || !last) return tl::unexpected(not_an_integer());
    return MemberRange{*first, *last};
  }
  const auto parse = by == RangeBy::score ? parse_score_limit : parse_name_limit;
  auto below = parse(low, true);
  auto within = parse(high, false);
  if (below && within) return MemberRange{0, 0, *std::move(below), *std::move(within)};
  return tl::unexpected(Reply::error(by == RangeBy::score
                                         ? "ERR min or max is not a float"
                                         : "ERR min or max not valid string range item"));
}

/// Redis leaves ranges of names undefined unless all scores are equal.
std::optional<Reply> refuse_mixed_scores(Call& call, RangeBy by, const SortedSet& set) {
  if (by != RangeBy::name || set.members().front().score == set.members().back().score) {
    return std::nullopt;
  }
  return call.db.unsupported(uppercase(call.word(0)) + " by name on members with different scores");
}

struct RangeOptions {
  RangeBy by = RangeBy::rank;
  bool reverse = false;
  bool general = false;  // ZRANGE and ZRANGESTORE take the two above as options
  bool stores = false;
  bool with_scores = false;
  std::int64_t offset = 0;
  std::int64_t count = -1;
};

std::optional<Reply> parse_options(const Call& call, RangeOptions& options) {
  for (std::size_t i = options.stores ? 5 : 4; i < call.size(); ++i) {
    const std::string option = lowercase(call.word(i));
    if (option == "withscores" && !options.stores) {
      options.with_scores = true;
    } else if (option == "limit" && i + 2 < call.size()) {
      const auto offset = parse_integer(call.word(i + 1));
      const auto count = parse_integer(call.word(i + 2));
      if (!offset || !count) return not_an_integer();
      options.offset = *offset;
      options.count = *count;
      i += 2;
    } else if (options.general && !options.reverse && option == "rev") {
      options.reverse = true;
    } else if (options.general && options.by == RangeBy::rank &&
               (option == "byscore" || option == "bylex")) {
      options.by = option == "byscore" ? RangeBy::score : RangeBy::name;
    } else {
      return syntax_error();
    }
  }
  if (options.count != -1 && options.by == RangeBy::rank) {
    return Reply::error(
        "ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX");
  }
  if (options.with_scores && options.by == RangeBy::name) {
    return Reply::error("ERR syntax error, WITHSCORES not supported in combination with BYLEX");
  }
  return std::nullopt;
}

/// The members of a span, lowest or highest first, after LIMIT.
std::vector<SortedSet::Member> members_in(const SortedSet& set, Span span, RangeOptions options) {
  if (options.by == RangeBy::rank) {
    const std::size_t all = set.members().size();
    if (options.reverse) span = {all - span.last, all - span.first};
    options.offset = 0;
  }
  std::vector<SortedSet::Member> out;
  const auto size = static_cast<std::int64_t>(span.last - span.first);
  if (options.offset < 0) return out;
  std::int64_t left = options.count < 0 ? size : options.count;
  for (std::int64_t i = options.offset; i < size && left > 0; ++i, --left) {
    const auto step = static_cast<std::size_t>(i);
    out.push_back(set.members()[options.reverse ? span.last - 1 - step : span.first + step]);
  }
  return out;
}

Reply range(Call& call, RangeOptions options) {
  if (auto refusal = parse_options(call, options)) return *std::move(refusal);
  const std::size_t key = options.stores ? 2 : 1;
  const bool high_first = options.reverse && options.by != RangeBy::rank;
  const auto wanted =
      parse_range(options.by, call.word(key + 1 + high_first), call.word(key + 2 - high_first));
  if (!wanted) return wanted.error();
  const auto set = as<SortedSet>(call.db.read(call.word(key)));
  if (set.wrong()) return wrong_type();
  std::vector<SortedSet::Member> members;
  if (set.value) {
    if (auto refusal = refuse_mixed_scores(call, options.by, *set.value))
      return *std::move(refusal);
    members = members_in(*set.value, wanted->ranks_in(*set.value), options);
  }
  if (!options.stores) return scored_reply(call, members, options.with_scores);
  SortedSet result;
  for (const SortedSet::Member& member : members) result.set(member.name, member.score);
  return store_result(call, std::move(result), members.size(), event_zset, "zrangestore");
}

Reply rank(Call& call, bool reverse) {
  const auto set = read_as<SortedSet>(call);
  if (set.wrong()) return wrong_type();
  if (set.absent()) return Reply::nil();
  const auto& members = set.value->members();
  for (std::size_t i = 0; i < members.size(); ++i) {
    if (members[i].name != call.word(2)) continue;
    return Reply::integer(static_cast<std::int64_t>(reverse ? members.size() - 1 - i : i));
  }
  return Reply::nil();
}

/// Counts the members of a range. With an `event` to announce, it also removes them.
Reply count_range(Call& call, RangeBy by, std::string_view event = {}) {
  const auto wanted = parse_range(by, call.word(2), call.word(3));
  if (!wanted) return wanted.error();
  auto set = event.empty() ? read_as<SortedSet>(call) : modify_as<SortedSet>(call);
  if (set.wrong()) return wrong_type();
  if (set.absent()) return Reply::integer(0);
  if (auto refusal = refuse_mixed_scores(call, by, *set.value)) return *std::move(refusal);
  const Span span = wanted->ranks_in(*set.value);
  if (!event.empty() && span.first != span.last) {
    set.value->erase_ranks(span.first, span.last);
    finish_change(call, set, event_zset, event);
  }
  return count_reply(span.last - span.first);
}

}  // namespace

Reply zrange_command(Call& call) {
  return range(call, {.general = true});
}
Reply zrangestore_command(Call& call) {
  return range(call, {.general = true, .stores = true});
}
Reply zrevrange_command(Call& call) {
  return range(call, {.reverse = true});
}
Reply zrangebyscore_command(Call& call) {
  return range(call, {.by = RangeBy::score});
}
Reply zrevrangebyscore_command(Call& call) {
  return range(call, {.by = RangeBy::score, .reverse = true});
}
Reply zrangebylex_command(Call& call) {
  return range(call, {.by = RangeBy::name});
}
Reply zrevrangebylex_command(Call& call) {
  return range(call, {.by = RangeBy::name, .reverse = true});
}

Reply zrank_command(Call& call) {
  return rank(call, false);
}
Reply zrevrank_command(Call& call) {
  return rank(call, true);
}

Reply zcount_command(Call& call) {
  return count_range(call, RangeBy::score);
}
Reply zlexcount_command(Call& call) {
  return count_range(call, RangeBy::name);
}
Reply zremrangebyscore_command(Call& call) {
  return count_range(call, RangeBy::score, "zremrangebyscore");
}
Reply zremrangebylex_command(Call& call) {
  return count_range(call, RangeBy::name, "zremrangebylex");
}
Reply zremrangebyrank_command(Call& call) {
  return count_range(call, RangeBy::rank, "zremrangebyrank");
}

}  // namespace lockstep::redis
