#pragma once
// Runs each experiment in a simulation of its own.

#include <functional>

#include "harness/directed/experiments.hpp"
#include "harness/worker_pool.hpp"

namespace lockstep::directed {

class FreshRuns final : public Experiments {
 public:
  using Simulate = std::function<Outcome(const Scenario&)>;

  /// A batch is divided among the pool's threads, so the pool must be idle. Without a pool, several
  /// threads may call `run` at once.
  explicit FreshRuns(Simulate simulate, WorkerPool* pool = nullptr)
      : simulate_(std::move(simulate)), pool_(pool) {}

  std::vector<Outcome> run(std::span<const Scenario> batch) override;
  std::size_t batch_size() const override;

 private:
  Simulate simulate_;
  WorkerPool* pool_;
};

}  // namespace lockstep::directed
