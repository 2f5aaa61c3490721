#pragma once
// Carries out a sweep: a shard of it, within a budget, into the file of a campaign.

#include <optional>
#include <string>
#include <vector>

#include "engine/job_observer.hpp"
#include "harness/campaign/error.hpp"
#include "harness/campaign/rows.hpp"
#include "harness/campaign/shard.hpp"
#include "harness/draw.hpp"
#include "harness/sweep.hpp"

namespace lockstep {

/// What to do, checked.
struct SweepJob {
  DrawOptions options;
  std::string strategy = "swarm";
  std::uint64_t runs = 1000;  // of all shards together
  unsigned workers = 0;
  bool stop_at_first = false;  // bug or risk, or violation of a required property
  std::optional<Duration> budget{};
  bool will_shrink = false;  // After a violation, the last quarter of the budget is left for that.
  Bounds bounds{};           // of each run
  Shard shard;
  std::string campaign{};  // its file; empty: none
  bool resume = false;
  std::vector<std::string> required{};  // the properties that decide the exit code
  bool announces_seeds = true;          // prints the range of seeds on stderr before the first run
};

/// Broken promises and bugs first, then what most runs showed.
void by_weight(std::vector<FailureRow>& failures);

struct FinishedSweep {
  DrawOptions options;
  std::string strategy;
  Shard shard;
  std::uint64_t planned = 1;  // runs of this shard; none where there are more shards than seeds
  SweepResult result;         // of a campaign: of all runs in its file
  Duration wall{};
  std::uint64_t earlier = 0;  // runs that the campaign's file held before
  std::uint64_t missing = 0;  // runs that the file of a whole campaign lacks
  Bounds bounds{};
  std::vector<FailureRow> failures{};   // distinct ones, in the order of by_weight
  std::vector<std::string> required{};  // as in SweepJob
};

/// Only a campaign's file can cause an error.
CampaignResult<FinishedSweep> carry_out(const SweepJob& job, JobObserver& observer);

/// The lowest seed whose run violated any property.
std::optional<std::uint64_t> first_violating_seed(const SweepResult& result);

}  // namespace lockstep
