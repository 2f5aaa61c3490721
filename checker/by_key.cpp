#include "checker/by_key.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "checker/linearizable.hpp"

namespace lockstep {
namespace {

struct KeyCheck {
  std::string key;
  std::vector<std::size_t> indices;  // into the list of all operations
  std::unique_ptr<detail::Reading> reading;
  SearchResult found{};
};

/// Checks the keys in rounds with a growing step budget, so that one expensive key does not hide a
/// violation in another. Stops when a key is violated or the full budget is spent.
void check_keys(std::vector<KeyCheck>& keys, const Terms& terms) {
  std::uint64_t steps = keys.size() == 1 ? terms.budget.steps : 10'000;
  for (bool open = true; open; steps *= 8) {
    Terms limited = terms;
    limited.budget.steps = std::min(steps, terms.budget.steps);
    const auto check_one = [&](std::size_t i) {
      KeyCheck& check = keys[i];
      if (check.found.status != Status::unknown) return;
      check.found = check.reading->judged(limited);
    };
    if (terms.spread && keys.size() > 1) {
      terms.spread(keys.size(), check_one);
    } else {
      for (std::size_t i = 0; i < keys.size(); ++i) check_one(i);
    }
    const auto any = [&](Status status) {
      return std::any_of(keys.begin(), keys.end(),
                         [&](const auto& check) { return check.found.status == status; });
    };
    open = any(Status::unknown) && !any(Status::violated) && steps < terms.budget.steps;
  }
}

KeyResult finding_of(KeyCheck& check, const Operations& operations, const Terms& terms,
                     const detail::ReadableKind& kind) {
  const SearchResult& found = check.found;
  const std::vector<std::size_t>& indices = check.indices;
  KeyResult finding{.key = check.key, .status = found.status, .steps = found.steps};
  finding.order.reserve(found.order.size());
  for (const auto i : found.order) finding.order.push_back(indices[i]);
  if (found.stuck != SearchResult::nothing) finding.stuck = indices[found.stuck];
  if (found.status == Status::unknown && found.stuck == SearchResult::nothing) {
    finding.explanation = "this model's monitor cannot decide this history";
  } else if (found.status == Status::unknown) {
    finding.explanation = fmt::format(
        "the search reached its limit after {} steps. It ordered {} of {} operations, including "
        "all that returned before {}",
        found.steps, found.order.size(), indices.size(),
        describe(operations[indices[found.stuck]]));
  } else if (found.status == Status::violated) {
    for (const auto i : found.conflict) finding.conflict.push_back(indices[i]);
    const bool held = kind.owned && explain_holds(finding, operations, indices);
    if (kind.owned) {
      finding.cycle = order_cycle(operations, indices, finding.conflict, kind.has_tokens);
    }
    if (!held) {
      finding.conflict.clear();  // explain_stuck computes its own
      explain_stuck(finding, operations, check.reading->state(found));
      explain_cycle(finding, operations);
    }
    if (!terms.core) return finding;
    for (const auto i : check.reading->core(found)) {
      finding.core.push_back(indices[i]);
    }
  }
  return finding;
}

}  // namespace

Judged detail::judged_by_key(const Operations& operations, const Terms& terms,
                             const ReadableKind& kind) {
  std::vector<KeyCheck> keys;
  for (auto& [key, indices] : partitions_of(operations)) {
    std::unique_ptr<Reading> reading = kind.begun(terms, indices.size());
    for (const auto i : indices) {
      std::optional<std::string> expected = reading->read(operations[i]);
      if (expected) return tl::unexpected(unreadable(operations[i], std::move(*expected)));
    }
    keys.push_back({std::move(key), std::move(indices), std::move(reading)});
  }
  check_keys(keys, terms);
  Judgement judgement;
  for (KeyCheck& check : keys) {
    judgement.findings.push_back(finding_of(check, operations, terms, kind));
    judgement.status = worse(judgement.status, check.found.status);
  }
  return judgement;
}

}  // namespace lockstep
