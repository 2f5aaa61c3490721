#pragma once
// Injects the faults that a FaultDirector chooses, and adds them to the run's scenario.

#include <cstdint>
#include <map>
#include <string>

#include "harness/fault_director.hpp"
#include "nemesis/nemesis.hpp"
#include "sim/world.hpp"

namespace lockstep {

class DirectedFaults {
 public:
  DirectedFaults(FaultDirector& director, sim::World& world, Nemesis& nemesis, Scenario& scenario,
                 const Record& record)
      : director_(director),
        world_(world),
        nemesis_(nemesis),
        scenario_(scenario),
        record_(record) {}

  /// Returns whether a fault was injected.
  bool on_point(sim::Node& client, const std::string& point);
  /// Ends the newest fault if it only waited for a rival to get the lock.
  void on_grant(const Env& holder);
  /// Returns when the director is done, or when the programs have ended the run themselves.
  void run();

 private:
  FaultDirector& director_;
  sim::World& world_;
  Nemesis& nemesis_;
  Scenario& scenario_;
  const Record& record_;
  std::map<std::string, std::uint32_t> visits_;  // by point
};

}  // namespace lockstep
