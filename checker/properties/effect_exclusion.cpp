// P2: the spans of critical sections at the resource, from the first event to the last, do not
// interleave; no more of them do than the lock has permits. Judged on what the resource accepted,
// whatever clients believed.
#include "checker/properties/effects.hpp"
#include "checker/properties/interleaved.hpp"
#include "checker/properties/verdicts.hpp"
#include "checker/property.hpp"

namespace lockstep {
namespace {

Verdict no_interleaving(const Record& record, bool claimed) {
  if (!anything_written(record)) return not_tested(claimed, nothing_written);
  if (!any_section_has_two_accesses(record)) {
    return not_tested(claimed, "no critical section accessed the resource more than once");
  }
  return holds(claimed, "no two critical sections interleaved at the resource");
}

Verdict judge(const Case& judged) {
  const bool guarded = effects_guarded(judged) && judged.claims.exclusion;
  const bool claimed = guarded || undisturbed(judged);
  if (resource_log_missing(judged)) {
    return unknown(claimed, "accesses to the resource were not recorded");
  }
  const auto found = first_interleaving(judged.record, judged.claims.permits);
  if (!found) return no_interleaving(judged.record, claimed);
  EvidenceList story(judged);
  std::string what = tell(judged, story, *found);
  const bool kept_out = claimed || within_lock_delay(judged, *found->inside) ||
                        within_lock_delay(judged, *found->after);
  const bool promised = kept_out && of_one_lock(judged.record, *found->before, *found->inside);
  const Belief* first = belief_of(judged.record, found->before->access.section);
  const Belief* second = belief_of(judged.record, found->inside->access.section);
  const bool known = first != nullptr && second != nullptr;
  return violated(promised, found->after->at, std::move(what), std::move(story),
                  known ? two_holds(judged.record, *first, *second) : Breach());
}

}  // namespace

Property properties::effect_exclusion() {
  return {.name = "effect-exclusion",
          .code = "P2",
          .summary = "critical sections do not interleave at the resource",
          .question = Question::effect,
          .applies = always,
          .judge = judge};
}

}  // namespace lockstep
