#pragma once
// Experiments share many control runs, which real programs should make only once.

#include <cstdint>
#include <limits>
#include <list>
#include <mutex>
#include <optional>

#include "harness/directed/experiments.hpp"

namespace lockstep::directed {

/// Several threads may use it at once, if they may use its source.
class RememberedRuns final : public Experiments {
 public:
  /// Beyond `capacity` outcomes, it forgets the one that was used least recently.
  explicit RememberedRuns(Experiments& source,
                          std::size_t capacity = std::numeric_limits<std::size_t>::max())
      : source_(source), capacity_(capacity) {}

  std::vector<Outcome> run(std::span<const Scenario> batch) override;
  std::size_t batch_size() const override { return source_.batch_size(); }

  /// Runs a batch that the caller will probably ask for next, and drops the rest of the one before.
  void prefetch(std::span<const Scenario> batch);
  /// Remembers a run that was made elsewhere.
  void add(Outcome outcome);
  /// The runs that it has made and returned. A prefetched one counts only if it is used, so this
  /// does not depend on the size of the batches.
  std::uint64_t used_runs() const;

 private:
  std::optional<Outcome> recall(const Scenario& scenario);
  void remember(Outcome outcome);

  Experiments& source_;
  const std::size_t capacity_;
  mutable std::mutex mutex_;
  std::list<Outcome> known_;  // The one that was used last comes last.
  std::vector<Outcome> prefetched_;
  std::uint64_t used_runs_ = 0;
};

}  // namespace lockstep::directed
