#pragma once
// A storm is a long run under a random subset of hostile conditions, which needs no knowledge of
// the lock. Leaving conditions out matters, because one often hides what another would show ("Swarm
// Testing", Groce et al., ISSTA 2012).

#include <cstdint>
#include <string>
#include <vector>

#include "core/random.hpp"
#include "harness/assess/plan/fault_selection.hpp"
#include "harness/assess/trial.hpp"

namespace lockstep::assess {

/// The nodes that take part in a lock's protocol, and its pace.
struct StormTarget {
  /// A point, or a step of a model's protocol.
  struct Step {
    std::string name;
    Duration period{};  // between two visits
  };

  /// A link whose connections have messages that a fault can wait for.
  struct Stream {
    std::string from;
    std::string to;
    Duration period{};  // between two messages
  };

  std::string lock{};  // Scenario::lock
  std::vector<std::string> clients{};
  std::vector<std::string> servers{};  // A node that is both is only here.
  /// Only their links are disturbed, because their restart would excuse any failure.
  std::vector<std::string> steady_servers{};
  /// If there are any, half of the faults of single clients wait for one.
  std::vector<Step> steps{};
  std::vector<Stream> streams{};
  Duration lease{};                // Without one, this is the time of a few holds.
  Duration episode{};              // long enough for a dozen holds, and for a few leases
  bool waits_for_cluster = false;  // Times count from when it is ready.
  bool has_datagrams = false;
  bool has_connections = false;

  std::vector<std::string> nodes() const;
  Trigger trigger_at(Duration offset) const;
};

enum class Hazard : std::uint8_t {
  loss,
  duplicates,
  reordering,
  late_messages,  // on connections
  slow_links,
  resets,
  partitions,
  pauses,
  crashes,
  power_losses
};

class Storm {
 public:
  /// Draws the hazards and their intensity. It has none if `selection` allows none.
  Storm(const StormTarget& target, const FaultSelection& selection, Random random);
  /// A storm with only this hazard, if `selection` allows it.
  Storm(const StormTarget& target, const FaultSelection& selection, Random random, Hazard only);

  bool is_empty() const { return hazards_.empty(); }
  /// Appends the faults of that period to the trial, with their conditions.
  void add_to(Trial& trial, Duration from, Duration to, Random random) const;

 private:
  struct Intensity {
    Hazard hazard{};
    std::int64_t share = 0;  // of the messages, in millionths
  };

  bool is_possible(Hazard hazard) const;
  std::vector<std::string> allowed(std::vector<std::string> nodes, const Condition& one) const;
  void add_hazard(Hazard hazard, Random& random);
  void add_late_messages(Trial& trial, std::int64_t share, Duration from, Duration to,
                         Random& random) const;
  void add_event(Trial& trial, Hazard hazard, Duration at, Random& random) const;
  void add_at_step(Trial& trial, Hazard hazard, Fault fault, Duration at, Random& random) const;
  void add_outage(Trial& trial, Hazard hazard, Fault fault, Random& random) const;

  const StormTarget& target_;
  const FaultSelection& selection_;
  std::vector<Intensity> hazards_;
  std::vector<std::string> linked_;  // the nodes whose links it disturbs
  bool is_mild_ = false;             // No event outlasts a lease, which would excuse what follows.
  Duration reorder_by_{};
  Duration longest_gap_ = 4 * target_.lease;  // between two events
};

/// All nodes lose power at that time. Adds nothing unless `selection` has the faults of all.
void add_blackout(Trial& trial, const StormTarget& target, const FaultSelection& selection,
                  const Trigger& when, Duration lasts);

}  // namespace lockstep::assess
