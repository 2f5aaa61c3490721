#pragma once
// The interface through which the comparison, the shrinking and the search for a cause run their
// orders. They decide what to run, and an implementation decides how.

#include <cstddef>
#include <span>
#include <vector>

#include "core/outcome.hpp"

namespace lockstep::directed {

class Experiments {
 public:
  virtual ~Experiments() = default;

  /// Returns one outcome for each scenario, which does not depend on the rest of the batch. If the
  /// calling thread's CancellationScope ends the batch, the caller must discard all of them.
  virtual std::vector<Outcome> run(std::span<const Scenario> batch) = 0;
  /// The size of a batch that keeps it busy. A caller that may stop early sends no larger ones.
  virtual std::size_t batch_size() const { return 1; }

  Outcome run_one(const Scenario& scenario) { return std::move(run({&scenario, 1}).front()); }
};

}  // namespace lockstep::directed
