#include "reports/html/picture/steps.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <optional>
#include <span>
#include <utility>

#include "core/sorting.hpp"
#include "core/violation.hpp"
#include "reports/diagnosis/severity.hpp"
#include "reports/diagnosis/timeline_lanes.hpp"
#include "reports/html/picture/blockade.hpp"
#include "reports/html/picture/late_release.hpp"
#include "reports/html/picture/quiet.hpp"
#include "reports/html/picture/sentence.hpp"
#include "reports/html/picture/takeover.hpp"
#include "reports/html/picture/waits.hpp"
#include "reports/html/picture/witnesses.hpp"
#include "reports/text/violation_words.hpp"
#include "reports/wording/plain.hpp"

namespace lockstep::reports {
namespace {

constexpr std::size_t most_unseen = 3;  // updates that one write overwrote; more are one step

class Steps {
 public:
  explicit Steps(const Outcome& outcome)
      : outcome_(outcome), record_(outcome.record), client_of_(outcome.record) {}

  ToldSteps tell() {
    const auto story = first_violation(outcome_);
    if (story) steps_ = story->steps;
    if (steps_.empty()) steps_ = quiet_steps(record_);
    const Source decisive =
        story && story->decisive ? story->steps[*story->decisive].source : Source();
    if (steps_.empty()) return {};
    drop_doubled_faults();
    find_sources();
    const std::string of = story ? outcome_.verdicts[story->verdict].property : std::string();
    is_standstill(of) ? add_lost_update() : add_harm();
    add_unseen_writes();
    add_other_waits();
    add_own_losses();
    add_holds();
    add_grants();
    add_what_was_missed();
    add_holds();  // of the grants that were missed
    drop_old_grants();
    drop_timely_releases();
    add_takeovers();
    drop_idle_renewals(decisive);
    if (of == "bounded-wait") add_overtaking(record_, steps_);
    if (story && is_standstill(of)) add_standstill(outcome_.verdicts[story->verdict]);
    drop_what_comes_after();
    sort_stably_by(steps_, &StoryStep::at);
    return {std::move(steps_), decisive};
  }

 private:
  bool is_told(const Source& source) const {
    return std::ranges::find(steps_, source, &StoryStep::source) != steps_.end();
  }

  template <class Event>
  void tell_once(const std::vector<Event>& all, const Event& event, WorldTime at, StepKind kind) {
    if (!is_told(source_of(all, event))) steps_.push_back(step_of(all, event, at, kind));
  }

  /// A verdict's witness may name a fault that is told by itself.
  void drop_doubled_faults() {
    const std::vector<StoryStep> all = steps_;
    std::erase_if(steps_, [&](const StoryStep& step) {
      return step.who == "nemesis" && step.source.of != Source::Of::fault &&
             std::ranges::any_of(all, [&](const StoryStep& other) {
               return other.at == step.at && other.source.of == Source::Of::fault;
             });
    });
  }

  /// A verdict's witness has words of its own; what it tells of the record is told as that.
  void find_sources() {
    std::erase_if(steps_, [&](StoryStep& step) {
      const Op* op = told_by(step, record_.history);
      if (op != nullptr && op->f == "release" && op->type != OpType::invoke) return true;
      const bool own_words = op != nullptr ? op->type != OpType::invoke : has_own_words(step);
      if (!own_words || step.kind != StepKind::witness) return false;
      for (const ResourceEvent& event : record_.resource) {
        if (event.at == step.at) step.source = source_of(record_.resource, event);
      }
      bool ends = false;
      for (const Belief& belief : record_.beliefs) {
        if (client_name(record_, belief.process) != step.who) continue;
        if (belief.from == step.at) step.source = source_of(record_.beliefs, belief);
        ends = ends || belief.to == step.at;
      }
      return ends && has_own_words(step);  // the lanes show it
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

  /// What was lost before nobody got on.
  void add_lost_update() {
    const auto write = std::ranges::find_if(record_.resource, loses_update);
    if (violation_of(outcome_, "no-lost-update") != nullptr && write != record_.resource.end()) {
      tell_once(record_.resource, *write, write->at, StepKind::accepted);
    }
  }

  /// The story may end before the worst of it; and nothing that comes after that matters.
  void add_harm() {
    if (severity_of(violated_by(outcome_)) != Severity::harm) return;
    const auto write = std::ranges::find_if(record_.resource, loses_update);
    WorldTime at = record_.ended_at;
    if (violation_of(outcome_, "no-lost-update") != nullptr && write != record_.resource.end()) {
      tell_once(record_.resource, *write, write->at, StepKind::accepted);
      at = write->at;
    } else {
      for (const Verdict& verdict : outcome_.verdicts) {
        const bool harm = verdict.status == Status::violated && !verdict.witness.empty() &&
                          severity_of(std::vector{verdict.property}) == Severity::harm;
        if (harm) at = std::min(at, tell_harm(verdict));
      }
    }
    over_ = at;
  }

  void drop_what_comes_after() {
    const bool before =
        std::ranges::any_of(steps_, [&](const StoryStep& step) { return step.at < over_; });
    if (before) std::erase_if(steps_, [&](const StoryStep& step) { return step.at > over_; });
  }

  /// By the last piece of its witness but those that only end a hold.
  WorldTime tell_harm(const Verdict& verdict) {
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

  /// The updates that a late write wiped out are the point of the story.
  void add_unseen_writes() {
    const std::vector<StoryStep> told = steps_;
    for (const StoryStep& step : told) {
      const ResourceEvent* late = told_by(step, record_.resource);
      if (late == nullptr || !loses_update(*late) || late->at > over_) continue;
      std::vector<const ResourceEvent*> unseen;
      for (std::size_t i = step.source.index; i-- > 0;) {
        const ResourceEvent& event = record_.resource[i];
        const bool wiped = event.access.write && event.access.accepted &&
                           event.access.resource == late->access.resource &&
                           event.access.version > late->access.based_on;
        if (wiped && !is_told(source_of(record_.resource, event))) unseen.push_back(&event);
      }
      const std::size_t apart = unseen.size() <= most_unseen ? unseen.size() : most_unseen - 1;
      for (std::size_t i = 0; i < apart; ++i) {
        tell_once(record_.resource, *unseen[i], unseen[i]->at, StepKind::accepted);
      }
      if (apart == unseen.size()) continue;
      unseen.erase(unseen.begin(), unseen.begin() + static_cast<std::ptrdiff_t>(apart));
      tell_together(unseen);
    }
  }

  /// Of many updates, those before the last few; the latest comes first.
  void tell_together(const std::vector<const ResourceEvent*>& writes) {
    std::vector<std::string> names;
    for (const ResourceEvent* write : writes) {
      const std::string name = client_name(record_, write->process);
      if (std::ranges::find(names, name) == names.end()) names.push_back(name);
    }
    std::ranges::sort(names);
    constexpr std::size_t most_names = 3;
    steps_.push_back(
        {.at = writes.back()->at,
         .kind = StepKind::witness,
         .who = {},
         .text = fmt::format(
             "{} {} {} within {}",
             names.size() > most_names ? counted(names.size(), "client") : listed(names),
             names.size() == 1 ? "makes" : "make", counted(writes.size(), "update"),
             spoken(writes.front()->at - writes.back()->at))});
  }

  /// A holder's last renewal counts as the beginning of the time after which its lease ends.
  void drop_idle_renewals(const Source& decisive) {
    const std::vector<StoryStep> told = steps_;
    std::erase_if(steps_, [&](const StoryStep& step) {
      const ServiceEvent* renewal = told_by(step, record_.service);
      const bool own = renewal != nullptr && renewal->change == GrantChange::renewed &&
                       renewal->by == renewal->holder && step.source != decisive;
      return own && std::ranges::none_of(told, [&](const StoryStep& other) {
               const ServiceEvent* end = told_by(other, record_.service);
               return end != nullptr && end->at > renewal->at && end->owner == renewal->owner;
             });
    });
  }

  void add_other_waits() {
    const std::vector<const Op*> calls = waits_at_expiries(record_, steps_);
    for (const Op* call : calls) {
      tell_once(record_.history, *call, call->time, StepKind::witness);
      const auto end = std::ranges::find_if(record_.service, [&](const ServiceEvent& event) {
        return event.holder == call->process && event.at > call->time && ends(event);
      });
      if (end != record_.service.end() && end->change == GrantChange::expired) {
        tell_once(record_.service, *end, end->at, StepKind::grant_end);
      }
    }
  }

  /// Who releases another's lock has often lost its own just before.
  void add_own_losses() {
    const std::vector<StoryStep> told = steps_;
    for (const StoryStep& step : told) {
      const ServiceEvent* end = told_by(step, record_.service);
      if (end == nullptr || end->change != GrantChange::released || end->by == end->holder)
        continue;
      const ServiceEvent* own = nullptr;
      for (const ServiceEvent& event : std::span(record_.service.data(), end)) {
        if (event.lock == end->lock && event.holder == end->by) own = &event;
      }
      if (own != nullptr && own->change == GrantChange::expired) {
        tell_once(record_.service, *own, own->at, StepKind::grant_end);
      }
    }
  }

  /// Where it is known which release came late, the others of its sender say nothing.
  void drop_timely_releases() {
    const Op* late = nullptr;
    for (const StoryStep& step : steps_) {
      const ServiceEvent* end = told_by(step, record_.service);
      if (late == nullptr && end != nullptr) late = late_release(outcome_, *end);
    }
    std::erase_if(steps_, [&](const StoryStep& step) {
      const Op* op = told_by(step, record_.history);
      return late != nullptr && op != nullptr && op != late && op->f == "release" &&
             op->process == late->process;
    });
  }

  void add_takeovers() {
    const std::vector<StoryStep> told = steps_;
    for (const StoryStep& step : told) {
      const ServiceEvent* grant = told_by(step, record_.service);
      if (grant == nullptr) continue;
      if (auto takeover = takeover_before(outcome_, *grant)) steps_.push_back(std::move(*takeover));
    }
  }

  /// The hold that a client began when it heard of that grant; null: it never did, or died at once.
  const Belief* heard_of(const ServiceEvent& grant) const {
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

  /// Whoever is told to have been granted a lock, or writes, waits or is struck while it holds,
  /// once got it.
  void add_holds() {
    const std::vector<StoryStep> told = steps_;
    for (const StoryStep& step : told) {
      const ServiceEvent* grant = told_by(step, record_.service);
      const Belief* hold = grant != nullptr ? heard_of(*grant) : nullptr;
      if (hold != nullptr) tell_once(record_.beliefs, *hold, hold->from, StepKind::acquired);
    }
    for (const Belief& belief : record_.beliefs) {
      const bool counts =
          std::ranges::any_of(told, [&](const StoryStep& step) { return is_within(step, belief); });
      if (counts) tell_once(record_.beliefs, belief, belief.from, StepKind::acquired);
    }
  }

  bool is_within(const StoryStep& step, const Belief& belief) const {
    const ResourceEvent* access = told_by(step, record_.resource);
    if (access != nullptr) return access->access.section == belief.section;
    if (step.at < belief.from || step.at >= belief.to) return false;
    const Op* op = told_by(step, record_.history);
    if (op != nullptr) return client_of_(op->process) == client_of_(belief.process);
    const FaultSpan* fault = told_by(step, record_.faults);
    return fault != nullptr && fault->targets.size() == 1 &&
           fault->targets[0] == client_name(record_, belief.process);
  }

  /// Who begins to believe was granted the lock just before: that is one moment, and begins there.
  void add_grants() {
    const std::vector<StoryStep> told = steps_;
    for (const StoryStep& step : told) {
      const Belief* belief = told_by(step, record_.beliefs);
      if (belief == nullptr) continue;
      const ServiceEvent* last = nullptr;
      for (const ServiceEvent& event : record_.service) {
        if (event.at > belief->from) break;
        const bool its_own = event.change == GrantChange::granted &&
                             event.holder == belief->process && event.lock == belief->lock;
        if (its_own && belief->from - event.at < blink) last = &event;
      }
      if (last != nullptr) tell_once(record_.service, *last, last->at, StepKind::granted);
    }
  }

  static bool ends(const ServiceEvent& event) {
    return event.change != GrantChange::granted && event.change != GrantChange::renewed;
  }

  /// The end of a hold's grant by that time; null: it lives, or was never made.
  const ServiceEvent* end_by(const Belief& hold, WorldTime at) const {
    const ServiceEvent* last = nullptr;
    for (const ServiceEvent& event : record_.service) {
      if (event.at > at) break;
      if (event.lock == hold.lock && event.owner == hold.owner) last = &event;
    }
    return last != nullptr && ends(*last) ? last : nullptr;
  }

  /// Where one begins to believe while another does, how the grant of either had ended; and of who
  /// is late to hear of a grant, when that was made.
  void add_what_was_missed() {
    constexpr std::ptrdiff_t crowd = 4;  // holds, of which a few are enough
    const std::vector<StoryStep> told = steps_;
    const auto holds = std::ranges::count_if(
        told, [&](const StoryStep& step) { return told_by(step, record_.beliefs) != nullptr; });
    if (holds > crowd) return;
    for (const StoryStep& step : told) {
      const Belief* hold = told_by(step, record_.beliefs);
      if (hold == nullptr || permits_of(outcome_.scenario) > 1) continue;
      for (const StoryStep& other : told) {
        const Belief* before = told_by(other, record_.beliefs);
        const bool there = before != nullptr && before->lock == hold->lock &&
                           before->from <= hold->from && before->to > hold->from;
        const ServiceEvent* end = there ? end_by(*before, hold->from) : nullptr;
        if (end != nullptr) tell_once(record_.service, *end, end->at, StepKind::grant_end);
      }
      const ServiceEvent* end = end_by(*hold, hold->from - 1ns);
      const ServiceEvent* grant = end != nullptr ? grant_before(*end) : nullptr;
      if (grant != nullptr) tell_once(record_.service, *grant, grant->at, StepKind::granted);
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

  /// A client that is granted a lock, and hears of it after something else has happened, has got it
  /// once, not twice.
  void drop_old_grants() {
    sort_stably_by(steps_, &StoryStep::at);
    for (std::size_t i = 0; i < steps_.size();) {
      const ServiceEvent* grant = told_by(steps_[i], record_.service);
      const Belief* hold = grant != nullptr ? heard_of(*grant) : nullptr;
      const auto heard = std::ranges::find_if(steps_, [&](const StoryStep& step) {
        return hold != nullptr && told_by(step, record_.beliefs) == hold;
      });
      const auto next = steps_.begin() + static_cast<std::ptrdiff_t>(i) + 1;
      const bool in_vain = hold != nullptr && end_by(*hold, hold->from - 1ns) != nullptr;
      const bool doubled =
          !in_vain && heard != steps_.end() && (heard != next || heard->at - grant->at >= blink);
      if (doubled) {
        steps_.erase(next - 1);
      } else {
        ++i;
      }
    }
  }

  void add_standstill(const Verdict& verdict) {
    constexpr Duration before_the_end = 3ms;  // when all beliefs end
    for (StoryStep& step : blockade_of(outcome_, verdict).steps) {
      if (has_own_words(step) || !is_told(step.source)) steps_.push_back(std::move(step));
    }
    std::string text = capitalised(violation_in_words(verdict.property));
    const auto still =
        std::chrono::floor<std::chrono::seconds>(stood_still_for(record_) - before_the_end);
    if (still > 10s) text += ". It has been so for " + spoken(still) + " when the run ends";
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
  WorldTime over_ = never;  // when the worst has happened
};

}  // namespace

bool has_own_words(const StoryStep& step) {
  return step.source.of == Source::Of::none || step.source.of == Source::Of::evidence;
}

bool makes_anew(const Record& record, const ServiceEvent& grant) {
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

ToldSteps told_steps(const Outcome& outcome) {
  return Steps(outcome).tell();
}

}  // namespace lockstep::reports
