#pragma once
// The names under which the accesses of Consul and Kubernetes show their built-in locks.

namespace lockstep::protocols {

/// A session is an object of its own, whose name ends with its ID.
constexpr const char* consul_session_prefix = "session ";
/// The value that `acquire` sets, and `release` clears.
constexpr const char* consul_session_field = "Session";

constexpr const char* lease_object_prefix = "leases/";
constexpr const char* lease_holder_field = "holderIdentity";
constexpr const char* lease_seconds_field = "leaseDurationSeconds";
constexpr const char* lease_renewal_field = "renewTime";

}  // namespace lockstep::protocols
