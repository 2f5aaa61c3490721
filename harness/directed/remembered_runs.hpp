#pragma once
// Experiments share many control runs, which real programs should make only once.

#include <cstdint>
#include <list>
#include <mutex>

#include "harness/directed/experiments.hpp"

namespace lockstep::directed {

/// Several threads may use it at once, if they may use its source. If the outcomes need more than
/// about `most_bytes`, it forgets those that were unused for longest. A comparison alternates
/// between a few runs, so it keeps `fewest_known` of any size.
class RememberedRuns final : public Experiments {
 public:
  explicit RememberedRuns(Experiments& source, std::size_t most_bytes = std::size_t{64} << 20U,
                          std::size_t fewest_known = 4)
      : source_(source), most_bytes_(most_bytes), fewest_known_(fewest_known) {}

  Outcome run_one(const Scenario& scenario) override;
  std::unique_ptr<Experiments> start_batch() override { return source_.start_batch(); }
  bool is_unaffected_by_memory() override { return source_.is_unaffected_by_memory(); }

  /// Remembers a run that was made elsewhere.
  void add(Outcome outcome);
  std::uint64_t made_runs() const;

 private:
  struct Known {
    Outcome outcome;
    std::size_t bytes = 0;
  };

  Experiments& source_;
  const std::size_t most_bytes_;
  const std::size_t fewest_known_;
  mutable std::mutex mutex_;
  std::list<Known> known_;  // in the order of their last use
  std::size_t bytes_ = 0;
  std::uint64_t made_runs_ = 0;
};

/// Lets `search` run in a batch. If the programs' memory has affected that, or `is_confirmed`
/// rejects its result, it searches again with fresh runs.
template <class Search, class Confirm>
auto search_in_batch(Experiments& fresh, const Search& search, const Confirm& is_confirmed) {
  if (const std::unique_ptr<Experiments> batch = fresh.start_batch()) {
    RememberedRuns runs(*batch);
    auto result = search(runs);
    if (batch->is_unaffected_by_memory() && is_confirmed(result)) return result;
  }
  return search(fresh);
}

}  // namespace lockstep::directed
