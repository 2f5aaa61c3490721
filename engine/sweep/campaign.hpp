#pragma once
// Reads the file of a campaign as a finished sweep, and shrinks its failures.

#include <string>
#include <vector>

#include "engine/sweep/sweep_job.hpp"

namespace lockstep {

struct Campaign {
  CampaignHead head;
  SweepResult result;
  std::vector<FailureRow> failures;  // in the order of by_weight
  std::vector<ShrunkRow> shrunk;

  /// Null if the failure has not been shrunk.
  const ShrunkRow* shrunk_of(const FailureRow& failure) const;
};

CampaignResult<Campaign> read_campaign(const std::string& path);

/// Its failures have their shrunk scenarios. If this build rejects the settings, it has no lock.
FinishedSweep sweep_of(const Campaign& campaign);

/// Shrinks the failures that are not shrunk yet. Each result is saved at once, so an interrupted
/// call loses little.
CampaignResult<void> shrink_failures(const std::string& path, const Campaign& campaign,
                                     JobObserver& observer);

}  // namespace lockstep
