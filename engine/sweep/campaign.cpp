#include "engine/sweep/campaign.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "engine/resolved_scenario.hpp"
#include "engine/sweep/campaign_rows.hpp"
#include "engine/sweep/sweep_findings.hpp"
#include "formats/wording/plain.hpp"

namespace lockstep {
namespace {

ShrunkRow row_of(const FailureRow& failure, const Shrunk& small) {
  ShrunkRow row;
  row.pattern = failure.pattern;
  row.index = failure.index;
  row.clients = small.scenario.clients;
  row.faults = static_cast<std::int64_t>(small.scenario.faults.size());
  row.duration = small.scenario.duration;
  row.minimal = small.minimal;
  row.scenario = write_scenario(small.scenario);
  return row;
}

}  // namespace

const ShrunkRow* Campaign::shrunk_of(const FailureRow& failure) const {
  const auto row = std::ranges::find_if(shrunk, [&](const ShrunkRow& one) {
    return one.pattern == failure.pattern && one.index == failure.index;
  });
  return row == shrunk.end() ? nullptr : &*row;
}

CampaignResult<Campaign> read_campaign(const std::string& path) {
  const auto file = CampaignFile::look_into(path);
  if (!file) return tl::unexpected(file.error());
  auto result = result_of(*file);
  if (!result) return tl::unexpected(result.error());
  auto failures = file->failures();
  if (!failures) return tl::unexpected(failures.error());
  auto shrunk = file->shrunk();
  if (!shrunk) return tl::unexpected(shrunk.error());
  by_weight(*failures);
  return Campaign{file->head(), std::move(*result), std::move(*failures), std::move(*shrunk)};
}

FinishedSweep sweep_of(const Campaign& campaign) {
  const CampaignHead& head = campaign.head;
  FinishedSweep sweep;
  if (const auto file = read_scenario(head.settings))
    sweep.options.base = resolved_scenario(*file).value_or(file->scenario);
  sweep.options.base.seed = head.first_seed;
  const DrawSettings draw = read_draw_settings(head).value_or(DrawSettings{"unknown", {"unknown"}});
  sweep.strategy = draw.strategy;
  sweep.options.faults = draw.faults;
  sweep.result = campaign.result;
  sweep.earlier = campaign.result.runs;
  if (head.planned < without_end)
    sweep.missing = head.planned - std::min(head.planned, sweep.earlier);
  sweep.failures = campaign.failures;
  for (FailureRow& failure : sweep.failures) {
    if (const ShrunkRow* const shrunk = campaign.shrunk_of(failure))
      failure.scenario = shrunk->scenario;
  }
  return sweep;
}

CampaignResult<void> shrink_failures(const std::string& path, const Campaign& campaign,
                                     JobObserver& observer) {
  auto file = CampaignFile::look_into(path);
  if (!file) return tl::unexpected(file.error());
  for (const FailureRow& failure : campaign.failures) {
    // An error in the code violates no property.
    if (failure.property.empty() || campaign.shrunk_of(failure) != nullptr) continue;
    const std::optional<Scenario> found = scenario_of(failure);
    if (!found) {
      observer.announce(fmt::format("note: seed {} cannot be run here", failure.seed));
      continue;
    }
    ShrinkOptions options;
    options.property = failure.property;
    options.interrupted = &observer.interrupted();
    const auto small = shrink(*found, options);
    if (observer.interrupted()) break;
    if (!small) continue;
    const ShrunkRow row = row_of(failure, *small);
    if (auto added = file->add(row); !added) return added;
    if (auto saved = file->commit(); !saved) return saved;
    observer.announce(fmt::format("shrunk to {}, {}, {}: {}",
                                  counted(static_cast<std::uint64_t>(row.clients), "client"),
                                  counted(static_cast<std::uint64_t>(row.faults), "fault"),
                                  brief(row.duration), row.pattern));
  }
  return {};
}

}  // namespace lockstep
