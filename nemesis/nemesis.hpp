#pragma once
// Brings a Scenario's faults upon a world: at their times, or when a client reaches a named step.

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <tuple>
#include <vector>

#include "core/record.hpp"
#include "nemesis/fault_kind.hpp"

namespace lockstep {

/// One run's nemesis. Its faults end by themselves after their length, and all at once in heal().
class Nemesis {
 public:
  /// `spans` gets an entry for each fault that strikes, and its end.
  Nemesis(sim::World& world, const std::vector<Fault>& faults, std::vector<FaultSpan>& spans);

  /// A client reached a step: faults aimed at it are scheduled. Returns whether there was one.
  bool on_step(sim::Node& node, std::string_view step);
  /// A datagram is about to be sent. The faults that aim at it are injected at once.
  void on_message(const std::string& from, const std::string& to, const std::string& kind,
                  std::uint32_t occurrence);
  /// Schedules the fault that was just appended to the list, as if `self` had reached its step.
  void inject_newest(sim::Node& self) { schedule(faults_.size() - 1, world_.now(), &self); }
  /// Ends the newest fault that is in force after its new, shorter length.
  void shorten_newest();
  bool is_resting() const { return resting_; }
  /// Says who has led when, for targets such as "etcd:leader". `leaders` must outlive this object.
  void set_leaders(const std::vector<LedSpan>& leaders) { leaders_ = &leaders; }
  /// Lets no new fault strike; those that are in force last as long as they were to.
  void rest() { resting_ = true; }
  /// Ends all faults that are in force and lets no new one strike.
  void heal();

 private:
  struct Aimed {
    std::size_t fault;
    std::uint32_t seen = 0;
    bool struck = false;
  };
  void schedule(std::size_t fault, WorldTime at, sim::Node* self);
  void strike(std::size_t fault, sim::Node* self);
  /// Returns none if a role has no node at this time.
  std::vector<sim::Node*> resolve_targets(const Fault& fault, sim::Node* self) const;
  void end(std::size_t span);
  /// A fault that the heal ends is told with the length that it had.
  void tell_as_cut_short(FaultSpan& span) const;

  sim::World& world_;
  const std::vector<Fault>& faults_;
  std::vector<FaultSpan>& spans_;
  std::vector<Aimed> aimed_;
  /// By sender, receiver, kind and occurrence.
  std::multimap<std::tuple<std::string, std::string, std::string, std::uint32_t>, std::size_t>
      at_messages_;
  std::map<std::size_t, Undo> in_force_;  // by span
  bool resting_ = false;
  const std::vector<LedSpan>* leaders_ = nullptr;
};

}  // namespace lockstep
