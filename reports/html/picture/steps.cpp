#include "reports/html/picture/steps.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <optional>
#include <span>
#include <utility>

#include "checker/violation.hpp"
#include "findings/diagnosis/late_release.hpp"
#include "findings/diagnosis/severity.hpp"
#include "findings/diagnosis/timeline_lanes.hpp"
#include "formats/wording/plain.hpp"
#include "reports/html/picture/causal_order.hpp"
#include "reports/html/picture/failover.hpp"
#include "reports/html/picture/participants.hpp"
#include "reports/html/picture/passing_run.hpp"
#include "reports/html/picture/sentence.hpp"
#include "reports/html/picture/waits.hpp"
#include "reports/text/violation_words.hpp"

namespace lockstep::reports {
namespace {

constexpr std::size_t most_separate_writes = 3;  // overwritten updates shown as separate steps

class StepSelector {
 public:
  explicit StepSelector(const Outcome& outcome)
      : outcome_(outcome), record_(outcome.record), client_of_(outcome.record) {}

  PictureSteps select(const std::vector<StoryStep>& messages) {
    const auto story = first_violation(outcome_);
    if (story) steps_ = story->steps;
    if (steps_.empty()) steps_ = passing_run_steps(record_);
    const Source decisive =
        story && story->decisive ? story->steps[*story->decisive].source : Source();
    if (steps_.empty()) return {};
    drop_duplicate_faults();
    find_sources();
    const std::string property = story ? outcome_.verdicts[story->verdict].property : std::string();
    blocks_progress(property) ? add_lost_update() : add_damage();
    add_overwritten_writes();
    add_other_waits();
    add_own_losses();
    add_holds();
    add_grants();
    add_missed_grant_changes();
    add_holds();  // for the grants that the previous call added
    for (const StoryStep& message : messages) {
      // At the same instant, an arrival is the cause of the other steps, and a sending their
      // effect.
      const bool arrives = outcome_.trace.entries[message.source.index].kind == TraceKind::receive;
      steps_.insert(arrives ? steps_.begin() : steps_.end(), message);
    }
    drop_old_grants();
    drop_timely_releases();
    add_failovers();
    drop_idle_renewals(decisive);
    if (property == "bounded-wait") add_overtaking(record_, steps_);
    if (story && blocks_progress(property)) add_deadlock(*story);
    drop_steps_after_damage();
    sort_causally(outcome_, steps_);
    return {std::move(steps_), decisive, story ? story->why : ""};
  }

 private:
  bool has_step(const Source& source) const {
    return std::ranges::find(steps_, source, &StoryStep::source) != steps_.end();
  }

  template <class Event>
  void add_once(const std::vector<Event>& all, const Event& event, WorldTime at, StepKind kind) {
    if (!has_step(source_of(all, event))) steps_.push_back(step_of(all, event, at, kind));
  }

  /// A verdict's witness may repeat a fault that already has a step.
  void drop_duplicate_faults() {
    const std::vector<StoryStep> all = steps_;
    std::erase_if(steps_, [&](const StoryStep& step) {
      return step.who == "nemesis" && step.source.of != Source::Of::fault &&
             std::ranges::any_of(all, [&](const StoryStep& other) {
               return other.at == step.at && other.source.of == Source::Of::fault;
             });
    });
  }

  /// Links witness steps to the record events that they describe, and removes duplicates.
  void find_sources() {
    std::erase_if(steps_, [&](StoryStep& step) {
      const Op* op = event_of(step, record_.history);
      if (op != nullptr && op->f == "release" && op->type != OpType::invoke) return true;
      const bool free_text = op != nullptr ? op->type != OpType::invoke : is_free_text(step);
      if (!free_text || step.kind != StepKind::witness) return false;
      for (const ResourceEvent& event : record_.resource) {
        if (event.at == step.at) step.source = source_of(record_.resource, event);
      }
      bool ends = false;
      for (const Belief& belief : record_.beliefs) {
        if (client_name(record_, belief.process) != step.who) continue;
        if (belief.from == step.at) step.source = source_of(record_.beliefs, belief);
        ends = ends || belief.to == step.at;
      }
      return ends && is_free_text(step);  // the lanes already show the end of a hold
    });
    for (std::size_t i = 0; i < steps_.size(); ++i) {
      const Source source = steps_[i].source;
      if (source.of == Source::Of::none) continue;
      for (std::size_t k = steps_.size(); k-- > i + 1;) {
        if (steps_[k].source == source)
          steps_.erase(steps_.begin() + static_cast<std::ptrdiff_t>(k));
      }
    }
  }

  /// Adds the first lost update of a run whose story is about a deadlock.
  void add_lost_update() {
    const auto write = std::ranges::find_if(record_.resource, loses_update);
    if (violation_of(outcome_, "no-lost-update") != nullptr && write != record_.resource.end()) {
      add_once(record_.resource, *write, write->at, StepKind::accepted);
    }
  }

  /// Adds the data damage, which may come after the end of the story, and ends the picture there.
  void add_damage() {
    if (severity_of(violated_by(outcome_)) != Severity::harm) return;
    const auto write = std::ranges::find_if(record_.resource, loses_update);
    WorldTime at = record_.ended_at;
    if (violation_of(outcome_, "no-lost-update") != nullptr && write != record_.resource.end()) {
      add_once(record_.resource, *write, write->at, StepKind::accepted);
      at = write->at;
    } else {
      for (const Verdict& verdict : outcome_.verdicts) {
        const bool harm = verdict.status == Status::violated && !verdict.witness.empty() &&
                          severity_of(std::vector{verdict.property}) == Severity::harm;
        if (harm) at = std::min(at, add_damage_step(verdict));
      }
    }
    damaged_at_ = at;
  }

  void drop_steps_after_damage() {
    const bool before =
        std::ranges::any_of(steps_, [&](const StoryStep& step) { return step.at < damaged_at_; });
    if (before) std::erase_if(steps_, [&](const StoryStep& step) { return step.at > damaged_at_; });
  }

  /// Adds a step for the last piece of evidence that is not just the end of a hold. Returns its
  /// time.
  WorldTime add_damage_step(const Verdict& verdict) {
    const auto ends_hold = [&](const Evidence& evidence) {
      return std::ranges::find(record_.beliefs, evidence.at, &Belief::to) != record_.beliefs.end();
    };
    const Evidence* last = &verdict.witness.back();
    while (last != verdict.witness.data() && ends_hold(*last)) --last;
    StoryStep step{.at = last->at,
                   .kind = StepKind::witness,
                   .who = last->who,
                   .text = last->text,
                   .flag = StepFlag::data_damage};
    const auto access = std::ranges::find(record_.resource, last->at, &ResourceEvent::at);
    if (access != record_.resource.end()) step.source = source_of(record_.resource, *access);
    for (const Belief& belief : record_.beliefs) {
      const bool begins =
          belief.from == last->at && client_name(record_, belief.process) == last->who;
      if (begins) step.source = source_of(record_.beliefs, belief);
    }
    std::erase_if(steps_, [&](const StoryStep& other) {
      const bool same_words = other.who == step.who && other.text == step.text;
      return other.at == step.at && (other.source == step.source || same_words);
    });
    steps_.push_back(std::move(step));
    return last->at;
  }

  /// Adds the updates that a stale write overwrote, because they are the damage.
  void add_overwritten_writes() {
    const std::vector<StoryStep> selected = steps_;
    for (const StoryStep& step : selected) {
      const ResourceEvent* late = event_of(step, record_.resource);
      if (late == nullptr || !loses_update(*late) || late->at > damaged_at_) continue;
      std::vector<const ResourceEvent*> overwritten;
      for (std::size_t i = step.source.index; i-- > 0;) {
        const ResourceEvent& event = record_.resource[i];
        const bool was_overwritten = event.access.write && event.access.accepted &&
                                     event.access.resource == late->access.resource &&
                                     event.access.version > late->access.based_on;
        if (was_overwritten && !has_step(source_of(record_.resource, event)))
          overwritten.push_back(&event);
      }
      const std::size_t separate = overwritten.size() <= most_separate_writes
                                       ? overwritten.size()
                                       : most_separate_writes - 1;
      for (std::size_t i = 0; i < separate; ++i) {
        add_once(record_.resource, *overwritten[i], overwritten[i]->at, StepKind::accepted);
      }
      if (separate == overwritten.size()) continue;
      overwritten.erase(overwritten.begin(),
                        overwritten.begin() + static_cast<std::ptrdiff_t>(separate));
      add_combined_writes(overwritten);
    }
  }

  /// Adds one step that summarizes `writes`, which are sorted from newest to oldest.
  void add_combined_writes(const std::vector<const ResourceEvent*>& writes) {
    std::vector<std::string> names;
    for (const ResourceEvent* write : writes) {
      const std::string name = client_name(record_, write->process);
      if (std::ranges::find(names, name) == names.end()) names.push_back(name);
    }
    std::ranges::sort(names);
    constexpr std::size_t most_names = 3;
    steps_.push_back(
        {.at = writes.front()->at,  // so that its row shows the value after all of them
         .kind = StepKind::witness,
         .who = {},
         .text = fmt::format(
             "{} {} {} within {}",
             names.size() > most_names ? counted(names.size(), "client") : listed(names),
             names.size() == 1 ? "makes" : "make", counted(writes.size(), "update"),
             format_rounded(writes.front()->at - writes.back()->at))});
  }

  /// Keeps a holder's own renewal only if it is decisive or if a later step is about the same
  /// grant. The last renewal shows when the lease that expires began.
  void drop_idle_renewals(const Source& decisive) {
    const std::vector<StoryStep> selected = steps_;
    std::erase_if(steps_, [&](const StoryStep& step) {
      const ServiceEvent* renewal = event_of(step, record_.service);
      const bool own = renewal != nullptr && renewal->change == GrantChange::renewed &&
                       renewal->by == renewal->holder && step.source != decisive;
      return own && std::ranges::none_of(selected, [&](const StoryStep& other) {
               const ServiceEvent* end = event_of(other, record_.service);
               return end != nullptr && end->at > renewal->at && end->owner == renewal->owner;
             });
    });
  }

  void add_other_waits() {
    const std::vector<const Op*> calls = waits_at_expiries(record_, steps_);
    for (const Op* call : calls) {
      add_once(record_.history, *call, call->time, StepKind::witness);
      const auto end = std::ranges::find_if(record_.service, [&](const ServiceEvent& event) {
        return event.holder == call->process && event.at > call->time && ends(event);
      });
      if (end != record_.service.end() && end->change == GrantChange::expired) {
        add_once(record_.service, *end, end->at, StepKind::grant_end);
      }
    }
  }

  /// A client that releases another client's lock has often just lost its own. Adds that expiry.
  void add_own_losses() {
    const std::vector<StoryStep> selected = steps_;
    for (const StoryStep& step : selected) {
      const ServiceEvent* end = event_of(step, record_.service);
      if (end == nullptr || end->change != GrantChange::released || end->by == end->holder)
        continue;
      const ServiceEvent* own = nullptr;
      for (const ServiceEvent& event : std::span(record_.service.data(), end)) {
        if (event.lock == end->lock && event.holder == end->by) own = &event;
      }
      if (own != nullptr && own->change == GrantChange::expired) {
        add_once(record_.service, *own, own->at, StepKind::grant_end);
      }
    }
  }

  /// If the delayed release is known, the other releases of the same client are irrelevant.
  void drop_timely_releases() {
    const Op* late = nullptr;
    for (const StoryStep& step : steps_) {
      const ServiceEvent* end = event_of(step, record_.service);
      if (late == nullptr && end != nullptr) late = late_release(outcome_, *end);
    }
    std::erase_if(steps_, [&](const StoryStep& step) {
      const Op* op = event_of(step, record_.history);
      return late != nullptr && op != nullptr && op != late && op->f == "release" &&
             op->process == late->process;
    });
  }

  void add_failovers() {
    const std::vector<StoryStep> selected = steps_;
    for (const StoryStep& step : selected) {
      const ServiceEvent* grant = event_of(step, record_.service);
      if (grant == nullptr) continue;
      if (auto failover = failover_before(outcome_, *grant)) steps_.push_back(std::move(*failover));
    }
  }

  /// Returns the hold that began when the client learned of `grant`. Returns null if it never did,
  /// or if it crashed immediately.
  const Belief* hold_from(const ServiceEvent& grant) const {
    constexpr Duration slowest = 5s;
    const Belief* next = nullptr;
    if (grant.change != GrantChange::granted) return next;
    for (const Belief& belief : record_.beliefs) {
      const bool may_be = belief.process == grant.holder && belief.lock == grant.lock &&
                          belief.owner == grant.owner && belief.from >= grant.at &&
                          belief.from - grant.at < slowest && belief.to > belief.from;
      if (may_be && (next == nullptr || belief.from < next->from)) next = &belief;
    }
    return next;
  }

  /// Adds the acquisition for each grant, and for each hold during which a step shows an access, a
  /// wait or a fault.
  void add_holds() {
    const std::vector<StoryStep> selected = steps_;
    for (const StoryStep& step : selected) {
      const ServiceEvent* grant = event_of(step, record_.service);
      const Belief* hold = grant != nullptr ? hold_from(*grant) : nullptr;
      if (hold != nullptr) add_once(record_.beliefs, *hold, hold->from, StepKind::acquired);
    }
    for (const Belief& belief : record_.beliefs) {
      const bool counts = std::ranges::any_of(
          selected, [&](const StoryStep& step) { return is_within(step, belief); });
      if (counts) add_once(record_.beliefs, belief, belief.from, StepKind::acquired);
    }
  }

  bool is_within(const StoryStep& step, const Belief& belief) const {
    const ResourceEvent* access = event_of(step, record_.resource);
    if (access != nullptr) return access->access.section == belief.section;
    if (step.at < belief.from || step.at >= belief.to) return false;
    const Op* op = event_of(step, record_.history);
    if (op != nullptr) return client_of_(op->process) == client_of_(belief.process);
    const FaultSpan* fault = event_of(step, record_.faults);
    return fault != nullptr && fault->targets.size() == 1 &&
           fault->targets[0] == client_name(record_, belief.process);
  }

  /// Adds the grant just before each acquisition, so that their common moment starts with the
  /// grant.
  void add_grants() {
    const std::vector<StoryStep> selected = steps_;
    for (const StoryStep& step : selected) {
      const Belief* belief = event_of(step, record_.beliefs);
      if (belief == nullptr) continue;
      const ServiceEvent* last = nullptr;
      for (const ServiceEvent& event : record_.service) {
        if (event.at > belief->from) break;
        const bool its_own = event.change == GrantChange::granted &&
                             event.holder == belief->process && event.lock == belief->lock;
        if (its_own && belief->from - event.at < moment_window) last = &event;
      }
      if (last != nullptr) add_once(record_.service, *last, last->at, StepKind::granted);
    }
  }

  static bool ends(const ServiceEvent& event) {
    return event.change != GrantChange::granted && event.change != GrantChange::renewed;
  }

  /// Returns the event that ended the hold's grant by `at`, or null if it is live or never existed.
  const ServiceEvent* end_by(const Belief& hold, WorldTime at) const {
    const ServiceEvent* last = nullptr;
    for (const ServiceEvent& event : record_.service) {
      if (event.at > at) break;
      if (event.lock == hold.lock && event.owner == hold.owner) last = &event;
    }
    return last != nullptr && ends(*last) ? last : nullptr;
  }

  /// If a hold begins during another one, adds the end of either grant. If a client learned of a
  /// grant only after its end, adds that grant.
  void add_missed_grant_changes() {
    constexpr std::ptrdiff_t most_holds = 4;  // with more holds, the picture is full already
    const std::vector<StoryStep> selected = steps_;
    const auto holds = std::ranges::count_if(selected, [&](const StoryStep& step) {
      return event_of(step, record_.beliefs) != nullptr;
    });
    if (holds > most_holds) return;
    for (const StoryStep& step : selected) {
      const Belief* hold = event_of(step, record_.beliefs);
      if (hold == nullptr || permits_of(outcome_) > 1) continue;
      for (const StoryStep& other : selected) {
        const Belief* before = event_of(other, record_.beliefs);
        const bool there = before != nullptr && before->lock == hold->lock &&
                           before->from <= hold->from && before->to > hold->from;
        const ServiceEvent* end = there ? end_by(*before, hold->from) : nullptr;
        if (end != nullptr) add_once(record_.service, *end, end->at, StepKind::grant_end);
      }
      const ServiceEvent* end = end_by(*hold, hold->from - 1ns);
      const ServiceEvent* grant = end != nullptr ? grant_before(*end) : nullptr;
      if (grant != nullptr) add_once(record_.service, *grant, grant->at, StepKind::granted);
    }
  }

  const ServiceEvent* grant_before(const ServiceEvent& end) const {
    const ServiceEvent* grant = nullptr;
    for (const ServiceEvent& event : record_.service) {
      if (&event == &end) break;
      const bool fits = event.change == GrantChange::granted && event.lock == end.lock &&
                        event.owner == end.owner;
      if (fits) grant = &event;
    }
    return grant;
  }

  /// Removes a grant that does not form one moment with its acquisition, because the picture would
  /// seem to show two acquisitions.
  void drop_old_grants() {
    sort_causally(outcome_, steps_);
    for (std::size_t i = 0; i < steps_.size();) {
      const ServiceEvent* grant = event_of(steps_[i], record_.service);
      const Belief* hold = grant != nullptr ? hold_from(*grant) : nullptr;
      const auto heard = std::ranges::find_if(steps_, [&](const StoryStep& step) {
        return hold != nullptr && event_of(step, record_.beliefs) == hold;
      });
      const auto next = steps_.begin() + static_cast<std::ptrdiff_t>(i) + 1;
      const bool already_ended = hold != nullptr && end_by(*hold, hold->from - 1ns) != nullptr;
      const bool duplicate = !already_ended && heard != steps_.end() &&
                             (heard != next || heard->at - grant->at >= moment_window);
      if (duplicate) {
        steps_.erase(next - 1);
      } else {
        ++i;
      }
    }
  }

  /// Returns the time from the last acquisition or release to the end of the run.
  Duration time_without_progress() const {
    WorldTime since{};
    for (const Belief& belief : record_.beliefs) {
      since = std::max(since, belief.to < record_.ended_at ? belief.to : belief.from);
    }
    return record_.ended_at - since;
  }

  void add_deadlock(const Story& story) {
    const Verdict& verdict = outcome_.verdicts[story.verdict];
    constexpr Duration before_the_end = 3ms;  // all beliefs end when the run ends
    for (const StoryStep& step : story.reason.steps) {
      if (step.kind == StepKind::sent || step.kind == StepKind::said) continue;  // not drawn
      if (is_free_text(step) || !has_step(step.source)) steps_.push_back(step);
    }
    std::string text = capitalised(describe_violation(verdict.property));
    const auto stuck_for =
        std::chrono::floor<std::chrono::seconds>(time_without_progress() - before_the_end);
    if (stuck_for > 10s) text += " for the last " + format_rounded(stuck_for) + " of the run";
    steps_.push_back({.at = record_.ended_at - before_the_end,
                      .kind = StepKind::witness,
                      .who = {},
                      .text = std::move(text),
                      .flag = StepFlag::no_progress});
  }

  const Outcome& outcome_;
  const Record& record_;
  FirstProcess client_of_;
  std::vector<StoryStep> steps_;
  WorldTime damaged_at_ = never;  // the time of the damage; later steps are dropped
};

}  // namespace

bool is_free_text(const StoryStep& step) {
  return step.source.of == Source::Of::none || step.source.of == Source::Of::evidence;
}

bool recreates_lock(const Record& record, const ServiceEvent& grant) {
  return grant.change == GrantChange::granted && grant.by == grant.holder &&
         std::ranges::any_of(record.beliefs, [&](const Belief& belief) {
           return belief.process == grant.holder && belief.owner == grant.owner &&
                  belief.lock == grant.lock && belief.from < grant.at && belief.to > grant.at;
         });
}

bool is_renewed(const Record& record, const Belief& hold) {
  return std::ranges::any_of(record.beliefs, [&](const Belief& before) {
    return before.process == hold.process && before.owner == hold.owner &&
           before.lock == hold.lock && before.end == BeliefEnd::deadline &&
           before.to <= hold.from && before.op == hold.op;
  });
}

PictureSteps picture_steps(const Outcome& outcome, const std::vector<StoryStep>& messages) {
  return StepSelector(outcome).select(messages);
}

}  // namespace lockstep::reports
