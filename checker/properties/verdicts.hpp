#pragma once
// The answers that a property can give, each in one line.

#include <string>
#include <utility>

#include "checker/late_copy.hpp"
#include "checker/properties/story.hpp"
#include "core/source_of.hpp"
#include "core/verdict.hpp"

namespace lockstep {

inline Verdict holds(bool claimed, std::string explanation) {
  return {{}, Status::holds, claimed, std::move(explanation), {}, {}};
}
inline Verdict unknown(bool claimed, std::string reason) {
  return {{}, Status::unknown, claimed, std::move(reason), {}, {}};
}
/// The run did not observe what the property is about. `reason` says what was missing.
inline Verdict not_tested(bool claimed, std::string_view reason) {
  Verdict verdict = unknown(claimed, std::string("not tested: ").append(reason));
  verdict.tested = false;
  return verdict;
}
inline Verdict violated(bool claimed, WorldTime at, std::string explanation, EvidenceList&& story,
                        const Breach& breach = {}) {
  Verdict verdict{{}, Status::violated, claimed, std::move(explanation), std::move(story).tell(),
                  at};
  verdict.breach = breach;
  return verdict;
}

/// Two holds that met.
inline Breach two_holds(const Record& record, const Belief& first, const Belief& second) {
  return {BreachKind::two_holds, source_of(record.beliefs, first).index,
          source_of(record.beliefs, second).index};
}

/// "how: what", or "what" alone when the record does not show how.
inline std::string explained(std::string what, const std::string& how) {
  return how.empty() ? what : what + ": " + how;
}

/// Effects are guarded, whatever clients believe: the resource checks rising tokens on reads and
/// writes (fence-all), or it shares a transaction with the lock (same-store). That one is asked
/// whether the lock is held, and answers for no more (late_copy.hpp). A transaction that checks its
/// effects there promises them even where nobody is kept out.
inline bool effects_guarded(const Case& judged) {
  const ResourcePolicy policy = judged.scenario.resource;
  return (policy == ResourcePolicy::fence_all && judged.claims.ordered_token) ||
         (policy == ResourcePolicy::same_store && judged.claims.guarded_store &&
          !first_late_copy(judged.scenario, judged.record));
}

/// Nothing was done to this run, so an exclusive lock owes exclusion of effects by itself.
inline bool undisturbed(const Case& judged) {
  return judged.claims.exclusion && judged.record.faults.empty();
}

constexpr std::string_view no_service_log = "the lock service's grants were not recorded";
constexpr std::string_view nobody_held = "no client held a lock";
constexpr std::string_view nothing_written = "nothing was written to Lockstep's resource";

/// For a property that needs the service's log when the record has none. That is only inconclusive
/// if the lock claims the property or promises a log.
inline Verdict without_service_log(const Case& judged, bool claimed) {
  if (claimed || judged.claims.service_told) return unknown(claimed, std::string(no_service_log));
  return not_tested(claimed, "it needs the grants of a simulated service");
}

}  // namespace lockstep
