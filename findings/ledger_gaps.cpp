#include "findings/ledger_gaps.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "formats/wording/plain.hpp"

namespace lockstep {
namespace {

struct UntestedEntries {
  LedgerKey::Kind kind{};
  std::optional<Gap> obstacle{};
  std::vector<std::string> names{};
};

/// "the overlap A", or "7 overlaps (A, B, C and 4 more)".
std::string subject_of(const UntestedEntries& entries) {
  constexpr std::size_t most_names = 3;
  std::string noun(ledger_kind_names.at(static_cast<std::size_t>(entries.kind)));
  std::ranges::replace(noun, '-', ' ');
  std::vector<std::string> names = entries.names;
  if (names.size() == 1) return fmt::format("the {} {}", noun, names.front());
  if (names.size() > most_names + 1) {
    names.resize(most_names);
    names.push_back(grouped(entries.names.size() - most_names) + " more");
  }
  return fmt::format("{} ({})", counted(entries.names.size(), noun), listed(names));
}

Gap gap_of(const UntestedEntries& entries) {
  Gap gap = entries.obstacle.value_or(
      Gap{GapKind::open_entry, "", "Lockstep does not know why. Please report this as a bug."});
  gap.text = fmt::format("{} {} not tested{}{}", subject_of(entries),
                         entries.names.size() == 1 ? "was" : "were",
                         gap.text.empty() ? "" : ", because ", gap.text);
  gap.effect = std::max(gap.effect, GapEffect::forbids_pass);
  return gap;
}

}  // namespace

std::vector<Gap> gaps_of(const TestLedger& ledger) {
  std::vector<UntestedEntries> groups;
  for (const auto& [key, entry] : ledger.entries()) {
    if (entry.status() != LedgerStatus::not_tested) continue;
    const UntestedEntries alone{key.kind, entry.obstacle};
    auto group = std::ranges::find_if(groups, [&](const UntestedEntries& one) {
      return one.kind == alone.kind && one.obstacle == alone.obstacle;
    });
    if (group == groups.end()) group = groups.insert(group, alone);
    group->names.push_back(key.name);
  }
  std::vector<Gap> gaps;
  std::ranges::transform(groups, std::back_inserter(gaps), gap_of);
  return gaps;
}

}  // namespace lockstep
