#pragma once
// How a batch of experiments asks its live run whether the stores hold what it expects.

#include <string_view>

namespace lockstep {

/// With this flag, an experiment runs no unit, and compares the whole content of the stores with
/// the changes that were noted and undone. UnitLog::unwatched then names each table or key that
/// differs. No user can set it.
constexpr std::string_view audit_setting = "audit-stores";

}  // namespace lockstep
