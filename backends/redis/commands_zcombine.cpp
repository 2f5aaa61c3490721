// Unions, intersections and differences of sorted sets.
#include <algorithm>
#include <cmath>

#include "backends/redis/commands.hpp"
#include "core/sorting.hpp"

namespace lockstep::redis {
namespace {

enum class ZsetOperation : std::uint8_t { intersect, unite, subtract };
enum class ZsetOutput : std::uint8_t { list, store, count };

struct WeightedInput {
  std::map<std::string, Score> scores;  // the members of a plain set have the score 1
  Score weight = 1;
};

struct Combination {
  ZsetOperation operation{};
  ZsetOutput output{};
  std::vector<WeightedInput> inputs{};
  std::string aggregate = "sum";
  bool with_scores = false;
  std::int64_t limit = 0;
};

/// False when the key holds neither kind of set.
bool read_input(Call& call, const std::string& key, WeightedInput& input) {
  const Entry* const entry = call.db.read(key);
  if (!entry) return true;
  if (const auto* set = std::get_if<Set>(&entry->value)) {
    for (const std::string& member : set->members()) input.scores[member] = 1;
    return true;
  }
  const auto* const sorted = std::get_if<SortedSet>(&entry->value);
  if (!sorted) return false;
  for (const auto& member : sorted->members()) input.scores[member.name] = member.score;
  return true;
}

std::optional<Reply> parse_combination(const Call& call, std::size_t at, Combination& how) {
  const bool weighs = how.operation != ZsetOperation::subtract && how.output != ZsetOutput::count;
  while (at < call.size()) {
    const std::string option = lowercase(call.word(at++));
    const std::size_t left = call.size() - at;
    if (weighs && option == "weights" && left >= how.inputs.size()) {
      for (WeightedInput& input : how.inputs) {
        const auto weight = parse_score(call.word(at++));
        if (!weight) return Reply::error("ERR weight value is not a float");
        input.weight = *weight;
      }
    } else if (weighs && option == "aggregate" && left >= 1) {
      how.aggregate = lowercase(call.word(at++));
      if (how.aggregate != "sum" && how.aggregate != "min" && how.aggregate != "max") {
        return syntax_error();
      }
    } else if (how.output == ZsetOutput::list && option == "withscores") {
      how.with_scores = true;
    } else if (how.output == ZsetOutput::count && option == "limit" && left >= 1) {
      how.limit = parse_integer(call.word(at++)).value_or(-1);
      if (how.limit < 0) return Reply::error("ERR LIMIT can't be negative");
    } else {
      return syntax_error();
    }
  }
  return std::nullopt;
}

Score zero_if_nan(Score score) {
  return std::isnan(score) ? 0 : score;
}

Score aggregated(const Combination& how, Score so_far, Score next) {
  if (how.aggregate == "sum") return zero_if_nan(so_far + next);
  return how.aggregate == "min" ? std::min(so_far, next) : std::max(so_far, next);
}

SortedSet combined(Combination& how) {
  // Redis starts with the smallest input, and the order of the additions shows in the last digit.
  if (how.operation != ZsetOperation::subtract) {
    sort_stably_by(how.inputs, [](const WeightedInput& input) { return input.scores.size(); });
  }
  std::map<std::string, Score> scores;
  for (const WeightedInput& input : how.inputs) {
    if (&input == &how.inputs.front() || how.operation == ZsetOperation::unite) {
      for (const auto& [name, score] : input.scores) {
        const Score weighted = zero_if_nan(score * input.weight);
        const auto [known, is_new] = scores.try_emplace(name, weighted);
        if (!is_new) known->second = aggregated(how, known->second, weighted);
      }
      continue;
    }
    const bool intersects = how.operation == ZsetOperation::intersect;
    std::erase_if(
        scores, [&](const auto& each) { return input.scores.contains(each.first) != intersects; });
    if (!intersects) continue;
    for (auto& [name, score] : scores) {
      score = aggregated(how, score, input.scores.at(name) * input.weight);
    }
  }
  SortedSet result;
  for (const auto& [name, score] : scores) result.set(name, score);
  return result;
}

Reply combine_sorted(Call& call, ZsetOperation operation, ZsetOutput output) {
  std::size_t at = output == ZsetOutput::store ? 2 : 1;
  const auto key_count = parse_integer(call.word(at++));
  if (!key_count) return not_an_integer();
  const std::string name = lowercase(call.word(0));
  if (*key_count < 1) {
    return Reply::error("ERR at least 1 input key is needed for '" + name + "' command");
  }
  if (*key_count > static_cast<std::int64_t>(call.size() - at)) return syntax_error();
  Combination how{operation, output};
  how.inputs.resize(static_cast<std::size_t>(*key_count));
  for (WeightedInput& input : how.inputs) {
    if (!read_input(call, call.word(at++), input)) return wrong_type();
  }
  if (auto refusal = parse_combination(call, at, how)) return *std::move(refusal);
  SortedSet result = combined(how);
  const std::size_t size = result.members().size();
  if (output == ZsetOutput::store) {
    return store_result(call, std::move(result), size, event_zset, name);
  }
  if (output == ZsetOutput::list) return scored_reply(call, result.members(), how.with_scores);
  const auto count = static_cast<std::int64_t>(size);
  return Reply::integer(how.limit > 0 ? std::min(count, how.limit) : count);
}

}  // namespace

Reply zinter_command(Call& call) {
  return combine_sorted(call, ZsetOperation::intersect, ZsetOutput::list);
}
Reply zunion_command(Call& call) {
  return combine_sorted(call, ZsetOperation::unite, ZsetOutput::list);
}
Reply zdiff_command(Call& call) {
  return combine_sorted(call, ZsetOperation::subtract, ZsetOutput::list);
}
Reply zinterstore_command(Call& call) {
  return combine_sorted(call, ZsetOperation::intersect, ZsetOutput::store);
}
Reply zunionstore_command(Call& call) {
  return combine_sorted(call, ZsetOperation::unite, ZsetOutput::store);
}
Reply zdiffstore_command(Call& call) {
  return combine_sorted(call, ZsetOperation::subtract, ZsetOutput::store);
}
Reply zintercard_command(Call& call) {
  return combine_sorted(call, ZsetOperation::intersect, ZsetOutput::count);
}

}  // namespace lockstep::redis
