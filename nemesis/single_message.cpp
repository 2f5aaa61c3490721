// One datagram is lost, late or doubled. A failure on a noisy network shrinks to a few of these.

#include <fmt/core.h>

#include "nemesis/link_trouble.hpp"

namespace lockstep {
namespace {

sim::NextDatagram& next_datagram(sim::World& world, const std::vector<sim::Node*>& targets) {
  return world.link(targets[0]->id(), targets[1]->id()).next;
}

Fault draw_message_fault(std::string_view kind, Random& random, const Cluster& cluster,
                         Duration within) {
  Fault fault = draw_link_fault(kind, random, cluster, within);
  fault.amount = fault.lasts.count();
  fault.lasts = {};
  fault.detail.clear();
  return fault;
}

std::string describe_message(const Fault& fault, const std::vector<sim::Node*>& targets) {
  const std::string kind = fault.detail.empty() ? "" : fmt::format(" \"{}\"", fault.detail);
  return fmt::format("{}'s message{} to {}", targets[0]->name(), kind, targets[1]->name());
}

/// The exact time serves only to repeat the run.
std::string rough_transit(const Fault& fault) {
  return to_text(Duration(std::chrono::ceil<std::chrono::milliseconds>(Duration(fault.amount))));
}

}  // namespace

FaultKind faults::lose_message() {
  return {.name = "lose-message",
          .summary = "one message from the first target to the second is lost; on TCP, in a reset",
          .amount = "",
          .at_once = true,
          .only_by_name = true,
          .targets_min = 2,
          .targets_max = 2,
          .draw =
              [](Random& random, const Cluster& cluster, Duration within) {
                Fault fault = draw_message_fault("lose-message", random, cluster, within);
                fault.amount = 0;
                return fault;
              },
          .strike =
              [](sim::World& world, const Fault&, const std::vector<sim::Node*>& targets) {
                next_datagram(world, targets).is_lost = true;
                return Undo();
              },
          .tell =
              [](const Fault& fault, const std::vector<sim::Node*>& targets) {
                return describe_message(fault, targets) + " was lost";
              }};
}

FaultKind faults::delay_message() {
  return {.name = "delay-message",
          .summary = "one message from the first target to the second is late",
          .amount = "the time until it arrives, in nanoseconds",
          .at_once = true,
          .only_by_name = true,
          .targets_min = 2,
          .targets_max = 2,
          .draw =
              [](Random& random, const Cluster& cluster, Duration within) {
                return draw_message_fault("delay-message", random, cluster, within);
              },
          .strike =
              [](sim::World& world, const Fault& fault, const std::vector<sim::Node*>& targets) {
                next_datagram(world, targets).transit = Duration(fault.amount);
                return Undo();
              },
          .tell =
              [](const Fault& fault, const std::vector<sim::Node*>& targets) {
                return describe_message(fault, targets) + " was delayed by " + rough_transit(fault);
              }};
}

FaultKind faults::duplicate_message() {
  return {
      .name = "duplicate-message",
      .summary = "one datagram from the first target to the second arrives twice",
      .amount = "the time until the copy arrives, in nanoseconds",
      .at_once = true,
      .only_by_name = true,
      .targets_min = 2,
      .targets_max = 2,
      .draw =
          [](Random& random, const Cluster& cluster, Duration within) {
            return draw_message_fault("duplicate-message", random, cluster, within);
          },
      .strike =
          [](sim::World& world, const Fault& fault, const std::vector<sim::Node*>& targets) {
            next_datagram(world, targets).transit_of_copy = Duration(fault.amount);
            return Undo();
          },
      .tell =
          [](const Fault& fault, const std::vector<sim::Node*>& targets) {
            const bool is_late = Duration(fault.amount) >= 10ms;
            return describe_message(fault, targets) +
                   (is_late ? " arrived again after " + rough_transit(fault) : " arrived twice");
          }};
}

}  // namespace lockstep
