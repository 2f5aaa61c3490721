#pragma once
// Chooses the faults of a run of real programs while it runs, so that one start of the programs
// serves many faults. Outcome::scenario then has those faults and the duration, and repeats the
// run.

#include <cstdint>
#include <string>
#include <vector>

#include "core/record.hpp"
#include "core/scenario.hpp"

namespace lockstep {

class FaultDirector {
 public:
  virtual ~FaultDirector() = default;

  /// A client is at a point, which clients have now reached `occurrence` times.
  virtual std::vector<Fault> faults_at(const std::string& point, const std::string& client,
                                       std::uint32_t occurrence, const Record& record,
                                       WorldTime now) = 0;
  /// Until this time no node runs, so is_done need not be asked.
  virtual WorldTime idle_until() const = 0;
  /// Whether the newest fault should end as soon as a client other than its target gets a lock.
  virtual bool ends_at_grant() const = 0;
  /// Whether the faults should end. This replaces Scenario::duration.
  virtual bool is_done(const Record& record, WorldTime now) = 0;
  /// The run begins again (core/run_attempt.hpp), so the director must forget what it has seen.
  virtual void start_over() = 0;
};

}  // namespace lockstep
