// P3: what fencing tokens must bring at a resource that checks them. (a) accepted writes carry
// tokens that never decrease; (b) under fence-all accepted reads too; (c) what is stored in the end
// is what some serial order of the sections gives; (d) no live holder is fenced.
#include <fmt/format.h>

#include <algorithm>

#include "checker/properties/interleaved.hpp"
#include "checker/properties/verdicts.hpp"
#include "checker/property.hpp"

namespace lockstep {
namespace {

bool applies(const Case& judged) {
  if (judged.claims.permits > 1) return false;
  const ResourcePolicy policy = judged.scenario.resource;
  return policy == ResourcePolicy::fence_writes || policy == ResourcePolicy::fence_all;
}

/// The highest token accepted so far at each resource.
const ResourceEvent*& highest_at(std::vector<const ResourceEvent*>& all,
                                 const ResourceEvent& event) {
  const auto at = std::find_if(all.begin(), all.end(), [&](const ResourceEvent* other) {
    return other->access.resource == event.access.resource;
  });
  if (at != all.end()) return *at;
  all.push_back(&event);
  return all.back();
}

Verdict token_fell(const Case& judged, bool claimed, const ResourceEvent& high,
                   const ResourceEvent& low) {
  EvidenceList story(judged);
  story.accessed(high);
  story.accessed(low);
  std::string what = fmt::format(
      "old token accepted: {} accepted {}'s {} with token {} at {}, after {} with token {} at {}",
      low.access.resource, story.who(low.process), low.access.write ? "write" : "read",
      low.access.token, at_text(low.at), high.access.write ? "a write" : "a read",
      high.access.token, at_text(high.at));
  // Tokens of one lock say who came first; those of two say nothing.
  claimed = claimed && of_one_lock(judged.record, high, low);
  return violated(claimed, low.at, std::move(what), std::move(story));
}

Verdict holder_fenced(const Case& judged, bool claimed, const ResourceEvent& refused,
                      const Belief& belief, const Grant& grant) {
  EvidenceList story(judged);
  story.granted(grant);
  story.believed(belief);
  story.accessed(refused);
  for (const ResourceEvent& event : judged.record.resource) {
    if (&event == &refused) break;
    if (event.access.accepted && event.access.resource == refused.access.resource &&
        event.access.token > refused.access.token) {
      story.accessed(event);
      claimed = claimed && of_one_lock(judged.record, event, refused);
    }
  }
  std::string what = fmt::format(
      "current holder rejected: {} rejected {}'s {} at {}, although {} had held {} at the service "
      "since {}: {}",
      refused.access.resource, story.who(refused.process), refused.access.write ? "write" : "read",
      at_text(refused.at), story.who(refused.process), belief.lock, at_text(grant.from()),
      refused.access.refusal);
  return violated(claimed, refused.at, std::move(what), std::move(story));
}

Verdict judge(const Case& judged) {
  const Record& record = judged.record;
  const bool claimed = judged.claims.ordered_token;
  if (resource_log_missing(judged)) {
    return unknown(claimed, "accesses to the resource were not recorded");
  }
  const bool reads_too = judged.scenario.resource == ResourcePolicy::fence_all;
  const Ledger ledger(record);
  std::vector<const ResourceEvent*> highest;
  for (const ResourceEvent& event : record.resource) {
    if (event.access.accepted) {
      if (!event.access.write && !reads_too) continue;
      const ResourceEvent*& high = highest_at(highest, event);
      if (event.access.token < high->access.token) return token_fell(judged, claimed, *high, event);
      high = &event;
      continue;
    }
    const Belief* belief = belief_of(record, event.access.section);
    const Grant* grant = belief != nullptr ? ledger.of(*belief) : nullptr;
    if (grant != nullptr && grant->live_at(event.at)) {
      return holder_fenced(judged, claimed, event, *belief, *grant);
    }
  }
  if (const auto found = first_lost_update(record)) {
    EvidenceList story(judged);
    story.accessed(*found->replaced);
    story.accessed(*found->replacing);
    std::string what = fmt::format(
        "critical sections are not serializable: {}'s write at {} and {}'s at {} are both based on "
        "version {} of {}",
        story.who(found->replaced->process), at_text(found->replaced->at),
        story.who(found->replacing->process), at_text(found->replacing->at),
        found->replacing->access.based_on, found->replacing->access.resource);
    // Fencing writes alone does not promise this.
    return violated(claimed && reads_too, found->replacing->at, std::move(what), std::move(story));
  }
  if (!anything_written(record)) return not_tested(claimed, nothing_written);
  const auto has_token = [](const ResourceEvent& event) { return event.access.token != 0; };
  if (std::ranges::none_of(record.resource, has_token)) {
    return not_tested(claimed, "no access carried a fencing token");
  }
  if (service_log_missing(record)) {
    if (!claimed && !record.cluster.groups.empty()) {
      return not_tested(claimed, "the servers reported no grants");
    }
    return unknown(claimed, "cannot check whether the current holder was rejected: " +
                                std::string(no_service_log));
  }
  return holds(claimed,
               "accepted tokens never decreased, and the current holder was never rejected");
}

}  // namespace

Property properties::fenced_safety() {
  return {
      .name = "fenced-safety",
      .code = "P3",
      .summary = "the resource rejects old fencing tokens, and never rejects the current holder",
      .question = Question::effect,
      .needs = "an exclusive lock and a resource that checks tokens (fence-writes or fence-all)",
      .applies = applies,
      .judge = judge};
}

}  // namespace lockstep
