#pragma once
// Which types of lock tolerate which effects of a fault.

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>

#include "core/fault_table.hpp"

namespace lockstep {

/// The worst that may happen to a correct lock of the tested type. Later values allow more.
enum class Allowance : std::uint8_t {
  nothing,
  lease_expires,  // a holder's lease may expire while it works
  grant_is_lost,  // the service may forget a grant, or end it early
  anything        // the lock may even stay taken
};

/// What ends a grant besides a release. `transaction` also stands for a program without locks.
enum class GrantLifetime : std::uint8_t { lease, session, connection, transaction };

struct Tolerance {
  Stress stress;
  std::string_view name;                 // finding.json stores it, so it never changes
  std::array<Allowance, 4> by_lifetime;  // lease, session, connection, transaction
};

inline constexpr auto tolerances = [] {
  constexpr Allowance safe = Allowance::nothing;
  constexpr Allowance expiry = Allowance::lease_expires;
  constexpr Allowance lost = Allowance::grant_is_lost;
  constexpr Allowance any = Allowance::anything;
  return std::to_array<Tolerance>({
      {Stress::none, "none", {safe, safe, safe, safe}},
      {Stress::clock, "clock", {safe, safe, safe, safe}},
      {Stress::delay, "delay", {expiry, expiry, expiry, expiry}},
      {Stress::failed_call, "failed-call", {expiry, expiry, expiry, expiry}},
      // TCP sends lost packets again, so they are no reason to give up a connection.
      {Stress::packet_loss, "packet-loss", {expiry, expiry, safe, safe}},
      // A lock is gone with its connection, and the holder finds out only at its next command.
      {Stress::reset, "reset", {expiry, expiry, lost, expiry}},
      {Stress::failover, "failover", {safe, safe, lost, safe}},
      // A session may expire while its client looks for a server that is up.
      {Stress::restart, "restart", {safe, expiry, lost, safe}},
      {Stress::state_loss, "state-loss", {safe, expiry, safe, safe}},
      // PostgreSQL and MySQL cancel a statement outside a transaction only if somebody asks for
      // that.
      {Stress::timeout, "timeout", {any, any, any, any}},
  });
}();

constexpr const Tolerance& tolerance_of(Stress stress) {
  return *std::ranges::find(tolerances, stress, &Tolerance::stress);
}

}  // namespace lockstep
