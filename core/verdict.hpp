#pragma once
// What a checker says of a property, and why.

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/breach.hpp"
#include "core/source.hpp"
#include "core/time.hpp"

namespace lockstep {

enum class Status : std::uint8_t { holds, unknown, violated };
constexpr std::string_view name_of(Status status) {
  switch (status) {
    case Status::holds: return "holds";
    case Status::unknown: return "unknown";
    case Status::violated: return "violated";
  }
  return "?";
}
/// The worse of two: violated, then unknown, then holds.
constexpr Status worse(Status a, Status b) {
  return std::max(a, b);
}

/// One thing that happened and matters for a verdict; a witness is a list of them in time order.
struct Evidence {
  WorldTime at{};
  std::string who;       // a client, a server, the resource, "nemesis"
  std::string text;      // "believes it holds lock-1 (token 7)"
  std::int64_t op = -1;  // index into the history, where there is one
  Source source{};       // what of the record it tells; none: nothing that has a place there
  /// "grants", "ends-expired", "acquire-fail": what sort of thing that is. Kept in corpora and
  /// campaigns as a part of witness patterns, so these words stay as they are.
  std::string sort{};
};

/// What became of one property in one run.
struct Verdict {
  std::string property;  // "belief-exclusion", ...; `lockstep list properties`
  Status status = Status::unknown;
  bool claimed = true;            // does the lock promise this, under this scenario?
  std::string explanation;        // one sentence; for unknown, what ran out
  std::vector<Evidence> witness;  // empty unless violated
  std::optional<WorldTime> at{};  // when it was first violated
  /// The holds that were tried, as the run counts them: those begun up to the violation, all where
  /// the property holds, none where that is unknown.
  std::uint64_t tried = 0;
  Breach breach{};  // what the violation consists of; nothing where there is none
  /// False if the run did not observe what the property is about. The status is then `unknown`, so
  /// that code which only looks at the status never takes it for a pass.
  bool tested = true;
};

/// Whether the run exercised the property but could not decide it.
inline bool is_inconclusive(const Verdict& verdict) {
  return verdict.status == Status::unknown && verdict.tested;
}

}  // namespace lockstep
