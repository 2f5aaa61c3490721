#pragma once
// One run of `lockstep test`, together with what a correct lock may do in it.

#include <cstdint>
#include <string_view>
#include <vector>

#include "core/scenario.hpp"

namespace lockstep {
struct ClusterRecipe;
}

namespace lockstep::assess {

/// The worst that may happen to a correct lock of the tested type. Later values allow more.
enum class Allowance : std::uint8_t {
  nothing,
  lease_expires,  // a holder's lease may expire while it works
  grant_is_lost   // the service may forget a grant, or end it early
};

/// Distinguishes conditions that share an identifier and must be tested separately.
enum class Variation : std::uint8_t {
  none,
  simultaneous_starts,
  acquire_timeouts,
  between_commands,
  lost_replies,
  during_election,
  slow_leader
};

/// Something that happens in production: a fault, or a kind of load.
struct Condition {
  /// The identifier of the risk that it may cause. Users store these in their CI configuration, so
  /// they never change. Related conditions share one.
  std::string_view id;
  std::string_view summary;  // a noun phrase: "client crashes"
  Allowance allowance = Allowance::nothing;
  Variation variation = Variation::none;
  const ClusterRecipe* recipe = nullptr;  // set for a fault of a real cluster

  /// Whether a run under this condition also tests the other one.
  bool covers(const Condition& other) const {
    return id == other.id && variation == other.variation && recipe == other.recipe;
  }
};

struct Trial {
  Scenario scenario;
  std::vector<Condition> conditions{};  // the main one first
  /// False if the trial mixes several conditions or changes the user's resource. Damage that it
  /// allows is then no risk of the tested setup, or one that simpler trials describe better.
  bool reports_risks = true;
  bool is_probe = false;  // the plan learns from its record and trace
  /// A program that gives up waiting and dies is then not blamed, because the trial made it wait.
  bool prolongs_waits = false;
  /// A client is paused between reading a lock's key and changing it.
  bool splits_check_and_act = false;
  /// If the trial has one episode for each condition: the index of the last fault of each.
  std::vector<std::size_t> episode_faults{};
};

/// What has been learned about the lock, and decides what counts as a bug.
struct LockType {
  bool is_program = false;
  Duration lease{};
  bool lease_is_known = false;  // it was given or measured, and is not just the default
  bool has_deadline = false;    // a holder stops by its own clock before the lease can expire
  bool is_cluster = false;      // the service is a cluster of real servers
};

}  // namespace lockstep::assess
