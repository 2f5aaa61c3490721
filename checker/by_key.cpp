#include "checker/by_key.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "checker/linearizable.hpp"

namespace lockstep {
namespace {

struct OfKey {
  std::string key;
  std::vector<std::size_t> indices;  // of the operations
  std::unique_ptr<detail::Reading> reading;
  SearchResult found{};
};

/// Judges key by key. Where that takes long, each has a little first and then ever more, until
/// one is violated or the budget is spent: the others need not be judged then.
void judge_keys(std::vector<OfKey>& keys, const Terms& terms) {
  std::uint64_t steps = keys.size() == 1 ? terms.budget.steps : 10'000;
  for (bool open = true; open; steps *= 8) {
    Terms some = terms;
    some.budget.steps = std::min(steps, terms.budget.steps);
    const auto judge_one = [&](std::size_t i) {
      OfKey& of_key = keys[i];
      if (of_key.found.status != Status::unknown) return;
      of_key.found = of_key.reading->judged(some);
    };
    if (terms.spread && keys.size() > 1) {
      terms.spread(keys.size(), judge_one);
    } else {
      for (std::size_t i = 0; i < keys.size(); ++i) judge_one(i);
    }
    const auto any = [&](Status status) {
      return std::any_of(keys.begin(), keys.end(),
                         [&](const auto& of_key) { return of_key.found.status == status; });
    };
    open = any(Status::unknown) && !any(Status::violated) && steps < terms.budget.steps;
  }
}

Finding finding_of(OfKey& of_key, const Operations& operations, const Terms& terms,
                   const detail::ReadableKind& kind) {
  const SearchResult& found = of_key.found;
  const std::vector<std::size_t>& indices = of_key.indices;
  Finding finding{.key = of_key.key, .status = found.status, .steps = found.steps};
  finding.order.reserve(found.order.size());
  for (const auto i : found.order) finding.order.push_back(indices[i]);
  if (found.stuck != SearchResult::nothing) finding.stuck = indices[found.stuck];
  if (found.status == Status::unknown && found.stuck == SearchResult::nothing) {
    finding.explanation = "the monitor of this model cannot tell";
  } else if (found.status == Status::unknown) {
    finding.explanation = fmt::format(
        "the budget ran out after {} steps; {} of {} operations were in order, all that had "
        "returned before {}",
        found.steps, found.order.size(), indices.size(),
        describe(operations[indices[found.stuck]]));
  } else if (found.status == Status::violated) {
    for (const auto i : found.conflict) finding.conflict.push_back(indices[i]);
    const bool held = kind.owned && explain_holds(finding, operations, indices);
    if (kind.owned) {
      finding.cycle = order_cycle(operations, indices, finding.conflict, kind.has_tokens);
    }
    if (!held) {
      finding.conflict.clear();  // explain_stuck finds it anew
      explain_stuck(finding, operations, of_key.reading->state(found));
      explain_cycle(finding, operations);
    }
    if (!terms.core) return finding;
    for (const auto i : of_key.reading->core(found)) {
      finding.core.push_back(indices[i]);
    }
  }
  return finding;
}

}  // namespace

Judged detail::judged_by_key(const Operations& operations, const Terms& terms,
                             const ReadableKind& kind) {
  std::vector<OfKey> keys;
  for (auto& [key, indices] : partitions_of(operations)) {
    std::unique_ptr<Reading> reading = kind.begun(terms, indices.size());
    for (const auto i : indices) {
      std::optional<std::string> expected = reading->read(operations[i]);
      if (expected) return tl::unexpected(unreadable(operations[i], std::move(*expected)));
    }
    keys.push_back({std::move(key), std::move(indices), std::move(reading)});
  }
  judge_keys(keys, terms);
  Judgement judgement;
  for (OfKey& of_key : keys) {
    judgement.findings.push_back(finding_of(of_key, operations, terms, kind));
    judgement.status = worse(judgement.status, of_key.found.status);
  }
  return judgement;
}

}  // namespace lockstep
