#include "findings/test_merge.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <map>

namespace lockstep {
namespace {

template <class Item>
void add_new(std::vector<Item>& list, const std::vector<Item>& more) {
  for (const Item& item : more) {
    if (std::ranges::count(list, item) == 0) list.push_back(item);
  }
}

void add_shard(TestReport& whole, const TestReport& part) {
  add_new(whole.tested, part.tested);
  add_new(whole.gaps, part.gaps);
  add_new(whole.warnings, part.warnings);
  whole.ledger.add(part.ledger);
  whole.saved.insert(whole.saved.end(), part.saved.begin(), part.saved.end());
  whole.runs += part.runs;
  for (const auto& [name, status] : part.endpoints) add_endpoint(whole.endpoints, name, status);
  for (const auto& [key, count] : summed_counts) whole.*count += part.*count;
  whole.was_cut_short |= part.was_cut_short;
  whole.wall = std::max(whole.wall, part.wall);
  whole.faults.insert(part.faults.begin(), part.faults.end());
  for (const auto& [fault, result] : part.failures) {
    FaultResult& worst = whole.failures.try_emplace(fault, result).first->second;
    if (result.kind < worst.kind) worst = result;
  }
  for (const auto& [fault, result] : part.results) {
    std::optional<FaultResult>& worst = whole.results[fault];
    if (result && (!worst || result->kind < worst->kind)) worst = result;
  }
  whole.blocked_by_crash = std::max(whole.blocked_by_crash, part.blocked_by_crash);
  whole.blocked_by_sigterm = std::max(whole.blocked_by_sigterm, part.blocked_by_sigterm);
  for (const auto& [point, coverage] : part.points) {
    whole.points[point].planned += coverage.planned;
    whole.points[point].made += coverage.made;
  }
}

std::optional<Gap> missing_shard(const std::map<std::uint64_t, std::size_t>& by_shard,
                                 std::uint64_t shards) {
  if (by_shard.size() >= shards) return std::nullopt;
  std::uint64_t missing = 1;
  while (by_shard.contains(missing)) ++missing;
  return Gap{GapKind::missing_shard,
             fmt::format("only {} of {} shards were merged, and shard {} is missing",
                         by_shard.size(), shards, missing),
             "Run the missing shards, and merge all results again."};
}

}  // namespace

Result<MergedTest> merge_tests(const std::vector<TestReport>& results) {
  const TestReport& first = results.front();
  std::map<std::uint64_t, std::size_t> by_shard;
  for (std::size_t i = 0; i < results.size(); ++i) {
    const TestReport& one = results[i];
    if (one.command != first.command || one.shards != first.shards) {
      return fail(
          ErrorCode::invalid,
          fmt::format(
              "these are results of different tests: `{} --shard {}/{}` and `{} --shard {}/{}`",
              first.command, first.shard, first.shards, one.command, one.shard, one.shards));
    }
    if (!one.plan.empty() && !first.plan.empty() && one.plan != first.plan) {
      return fail(ErrorCode::invalid,
                  "the shards made different plans. They need the same version of Lockstep, the "
                  "same files and the same type of machine");
    }
    by_shard.emplace(one.shard, i);
  }
  MergedTest merged{{.subject = first.subject,
                     .lease = first.lease,
                     .seed = first.seed,
                     .inferred = first.inferred,
                     .command = first.command,
                     .plan = first.plan},
                    {}};
  const std::optional<Gap> missing = missing_shard(by_shard, first.shards);
  if (missing) merged.report.gaps.push_back(*missing);
  std::vector<Finding> findings;
  std::vector<std::size_t> sources;
  for (const auto& [shard, index] : by_shard) {
    add_shard(merged.report, results[index]);
    std::ranges::copy(results[index].findings, std::back_inserter(findings));
    sources.resize(findings.size(), index);
  }
  // A shard lists a fault as not tested if its trials belong to the others.
  std::erase_if(merged.report.gaps, [&](const Gap& gap) {
    return !gap.forbids_pass() && std::ranges::count(merged.report.tested, gap.text) > 0;
  });
  if (missing) {
    merged.report.warnings.push_back(
        "the coverage and the findings are those of a part of the plan: " + missing->text);
  }
  for (const std::size_t index : order_of(findings, false)) {
    std::optional<RaceFacts>& race = merged.report.findings.emplace_back(findings[index]).race;
    for (const Finding& other : findings) {
      if (race && other.race && is_same_race(*race, *other.race)) add_same_race(*race, *other.race);
    }
    merged.sources.push_back(sources[index]);
  }
  return merged;
}

}  // namespace lockstep
