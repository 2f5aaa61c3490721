#include "findings/diagnosis/story_of_holds.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "core/fault_kinds.hpp"
#include "core/sorting.hpp"
#include "findings/diagnosis/cause/datagram_cause.hpp"
#include "findings/diagnosis/incident_facts.hpp"
#include "findings/diagnosis/timeline_lanes.hpp"
#include "findings/diagnosis/traced.hpp"
#include "formats/wording/plain.hpp"
#include "formats/wording/sentences.hpp"

namespace lockstep {
namespace {

constexpr std::size_t most_accesses = 12;  // of a story; the timeline has them all
constexpr std::size_t most_faults = 8;
constexpr std::size_t most_elections = 4;
constexpr std::size_t most_lines = 3;  // of each program

/// Collects the steps of one incident.
class Teller {
 public:
  Teller(const Outcome& outcome, const Incident& incident, WorldTime violated_at,
         const Blame& blame)
      : outcome_(outcome),
        blame_(blame),
        record_(outcome.record),
        incident_(incident),
        facts_(outcome.record, incident),
        traced_(outcome),
        first_(*incident.first),
        second_(*incident.second),
        first_client_(client_name(record_, first_.process)),
        second_client_(client_name(record_, second_.process)),
        from_(first_.from),
        violated_at_(violated_at),
        to_(std::max(violated_at, second_.from)) {
    find_accesses();
  }

  std::vector<StoryStep> steps(const Source& decisive) {
    add_belief(first_);
    add_faults(decisive);
    add_elections();
    add_resumes();
    add_service();
    add_belief(second_);
    for (const ResourceEvent* event : accesses_) add_access(*event);
    add_lost_update();
    add_lines(first_client_);
    if (second_client_ != first_client_) add_lines(second_client_);
    add_decisive(decisive);
    sort_stably_by(steps_, &StoryStep::at);
    return std::move(steps_);
  }
  WorldTime to() const { return to_; }

 private:
  void add(WorldTime at, StepKind kind, std::string who, std::string text, Source source,
           Importance importance = Importance::context) {
    add({at, kind, std::move(who), std::move(text), {}, source}, importance);
  }
  void add(StoryStep step, Importance importance) {
    const auto known = std::ranges::find(steps_, step.source, &StoryStep::source);
    StoryStep& kept = known == steps_.end() ? steps_.emplace_back(std::move(step)) : *known;
    kept.importance = std::max(kept.importance, importance);
  }

  bool of_incident(const ResourceEvent& event) const {
    const std::uint64_t section = event.access.section;
    return section != 0 && (section == first_.section || section == second_.section ||
                            (victim_ != nullptr && section == victim_->section));
  }
  bool of_incident(const ServiceEvent& event) const {
    return event.owner == first_.owner || event.owner == second_.owner ||
           (victim_ != nullptr && event.owner == victim_->owner);
  }

  /// The accesses up to the last one of the first hold, which is the one that is late, and on to
  /// the write that overwrites it unseen.
  void find_accesses() {
    const ResourceEvent* late = nullptr;
    for (const ResourceEvent& event : record_.resource) {
      if (event.access.section != first_.section || event.at < from_) continue;
      to_ = std::max(to_, event.at);
      if (event.access.write && event.access.accepted && newer_holds(event)) late = &event;
    }
    if (late != nullptr) find_victim(*late);
    for (const ResourceEvent& event : record_.resource) {
      if (!of_incident(event) || event.at < from_ || event.at > to_) continue;
      if (accesses_.size() < most_accesses || event.at >= second_.from) accesses_.push_back(&event);
    }
  }

  /// Whose update and the late write did not see each other.
  void find_victim(const ResourceEvent& late) {
    for (const ResourceEvent& event : record_.resource) {
      const ResourceAccess& access = event.access;
      if (access.resource != late.access.resource || !access.write || !access.accepted) continue;
      const bool overwrites =
          access.based_on < late.access.version && late.access.version < access.version;
      const bool overwritten =
          late.access.based_on < access.version && access.version < late.access.version;
      if (!overwrites && !overwritten) continue;
      const auto hold = std::ranges::find(record_.beliefs, access.section, &Belief::section);
      if (access.section == 0 || hold == record_.beliefs.end()) continue;
      const bool third = hold->section != first_.section && hold->section != second_.section;
      if (third) victim_ = &*hold;
      to_ = std::max(to_, event.at);
      return;
    }
  }

  void add_belief(const Belief& belief) {
    StoryStep step = belief_step(record_, belief);
    if (&belief == &second_ && first_.to > second_.from) {
      step.mark = permits_of(outcome_) > 1 ? "too many holders" : "two holders";
    }
    add(std::move(step), Importance::essential);
  }

  /// Adds the write that lost an update, and the last write that it overwrote.
  void add_lost_update() {
    const auto& all = record_.resource;
    const auto write = std::ranges::find_if(all, loses_update);
    if (write == all.end() || (!of_incident(*write) && write->at != violated_at_)) return;
    if (write->at > to_) return;
    add(access_step(record_, *write), Importance::essential);
    const auto lost = std::find_if(std::make_reverse_iterator(write), all.rend(), [&](auto& event) {
      return event.access.write && event.access.accepted &&
             event.access.resource == write->access.resource;
    });
    if (lost != all.rend()) add(access_step(record_, *lost), Importance::important);
  }

  /// Whatever else is told: without the event that decided it all would be in vain.
  void add_decisive(const Source& decisive) {
    if (std::ranges::find(steps_, decisive, &StoryStep::source) != steps_.end()) return;
    if (decisive.of == Source::Of::fault) add_fault(record_.faults[decisive.index]);
    if (decisive.of == Source::Of::resource) add_access(record_.resource[decisive.index]);
    if (decisive.of != Source::Of::service) return;
    add_change(record_.service[decisive.index]);
  }

  void add_fault(const FaultSpan& fault) { add(fault_step(outcome_, fault), Importance::context); }

  /// Where servers renew without a word for the record, what they said to the holder.
  void add_promise() {
    if (incident_.ended == nullptr || incident_.ended->change != GrantChange::expired) return;
    const auto promise = traced_.last_promise(first_client_, from_, incident_.ended->at);
    if (!promise) return;
    add(promise->at, StepKind::granted, promise->server,
        fmt::format("renews {}'s lease for {}", first_client_, format_rounded(promise->lasts)),
        {Source::Of::trace, promise->entry}, Importance::useful);
  }

  /// A leader that is cut off hears of no election, and may lead on for long.
  std::string successor_of(const LeadSpan& before, WorldTime at) const {
    const std::string name = traced_.name_of(before);
    const bool both = std::ranges::any_of(outcome_.record.leaders, [&](const LedSpan& span) {
      return span.server == name && span.from <= at && span.to > to_;
    });
    return both ? "; " + name + " is also still leader" : ", replacing " + name;
  }

  /// Who came to lead the service since the first of what is told.
  void add_elections() {
    WorldTime since = from_;
    for (const StoryStep& step : steps_) since = std::min(since, step.at);
    std::size_t told = 0;
    const LeadSpan* before = nullptr;
    for (const LeadSpan& leader : traced_.leaders()) {
      const bool another = before != nullptr && before->node != leader.node;
      if (leader.from >= since && leader.from <= to_ && told++ < most_elections) {
        add(leader.from, StepKind::elected, traced_.name_of(leader),
            fmt::format("is elected in term {}{}", leader.term,
                        another ? successor_of(*before, leader.from) : ""),
            {Source::Of::trace, traced_.entry_of(leader)}, Importance::useful);
      }
      before = &leader;
    }
  }

  /// What the client's own program said of it, where it is a real one.
  void add_lines(const std::string& client) {
    for (const std::size_t entry : traced_.lines_of(client, from_, to_, most_lines)) {
      const TraceEntry& line = outcome_.trace.entries[entry];
      add(line.at, StepKind::said, client, fmt::format("prints \"{}\"", line.text),
          {Source::Of::trace, entry});
    }
  }

  /// Faults in force between the first's grant and the end, on those who took part.
  void add_faults(const Source& decisive) {
    const ServiceEvent* grant = facts_.grant_of(first_);
    WorldTime since = grant != nullptr ? std::min(grant->at, from_) : from_;
    // Who was never granted the lock may have lost its place while it waited.
    const FaultSpan* pause = grant == nullptr ? facts_.pause_before(first_) : nullptr;
    if (pause != nullptr) since = std::min(since, pause->to);
    std::size_t told = 0;
    for (const FaultSpan& fault : record_.faults) {
      if (fault.to < since || fault.from > to_ || told == most_faults) continue;
      if (!concerns(fault, decisive) || blame_.is_cleared(fault)) continue;
      add_fault(fault);
      ++told;
    }
  }

  bool concerns(const FaultSpan& fault, const Source& decisive) const {
    if (fault.targets.empty()) return true;
    const bool of_service = decisive.of == Source::Of::service;
    const std::int64_t by = of_service ? record_.service[decisive.index].by : -1;
    return std::ranges::any_of(fault.targets, [&](const std::string& target) {
      if (by >= 0 && target == client_name(record_, by)) return true;
      if (target == second_client_) return fault.to >= second_.from;
      return target == first_client_ ||
             std::ranges::find(record_.processes, target) == record_.processes.end();
    });
  }

  void add_resumes() {
    const NodeSpan* before = nullptr;
    for (const NodeSpan& span : record_.nodes) {
      if (span.node != first_client_) continue;
      const bool back = before != nullptr && before->state != "up" && span.state == "up";
      if (back && span.from >= from_ && span.from <= to_) {
        add(span.from, StepKind::resumed, span.node,
            before->state == "paused" ? "resumes" : "restarts", source_of(record_.nodes, span));
      }
      before = &span;
    }
  }

  void add_service() {
    const ServiceEvent* renewal = nullptr;
    std::vector<const ServiceEvent*> to_others;
    for (const ServiceEvent& event : record_.service) {
      if (event.lock != first_.lock || event.at < from_ || event.at > to_) continue;
      const bool renewed = event.change == GrantChange::renewed;
      if (renewed && event.owner == first_.owner) renewal = &event;
      if (renewed) continue;
      if (of_incident(event)) {
        add_change(event);
      } else if (event.change == GrantChange::granted) {
        to_others.push_back(&event);
      }
    }
    renewal != nullptr ? add_change(*renewal) : add_promise();
    const ServiceEvent* own = incident_.ended == nullptr ? facts_.grant_of(first_) : nullptr;
    if (own != nullptr && own->at < from_) add_change(*own);
    add_others(to_others);
  }

  /// Grants that have nothing to do with the conflict: one line for all of them.
  void add_others(const std::vector<const ServiceEvent*>& grants) {
    if (grants.empty()) return;
    const ServiceEvent& first = *grants.front();
    if (grants.size() == 1) return add_change(first);
    add(first.at, StepKind::granted, traced_.doer(first),
        fmt::format("grants {} {} more times, until {} s", first.lock, grants.size(),
                    to_text(grants.back()->at)),
        source_of(record_.service, first));
  }

  void add_change(const ServiceEvent& event) {
    const bool is_renewal = event.change == GrantChange::renewed && event.at <= second_.from;
    const Importance other = is_renewal ? Importance::useful : Importance::context;
    add(service_step(outcome_, event), &event == incident_.ended ? Importance::important : other);
  }

  bool newer_holds(const ResourceEvent& event) const {
    const WorldTime granted = incident_.granted != nullptr ? incident_.granted->at : second_.from;
    return event.access.section == first_.section && event.at >= granted;
  }

  /// A write that comes after the second's grant is in time all the same while the first's stands.
  bool is_stale(const ResourceEvent& event) const {
    const bool granted_still = incident_.ended != nullptr ? event.at < incident_.ended->at
                                                          : facts_.grant_of(first_) != nullptr;
    return newer_holds(event) && !granted_still;
  }

  void add_access(const ResourceEvent& event) {
    const ResourceAccess& access = event.access;
    if (access.write) add_sending(event);
    StoryStep step = access_step(record_, event);
    if (access.write && access.accepted && is_stale(event)) {
      if (step.mark.empty()) step.mark = "stale write";
      step.flag = StepFlag::stale_write;
    }
    const bool is_read_of_first = !access.write && access.section == first_.section;
    const Importance other = is_read_of_first ? Importance::useful : Importance::context;
    const bool matters = !step.mark.empty() || event.at == violated_at_;
    add(std::move(step), matters ? Importance::important : other);
  }

  /// A write that was on its way while the lock changed hands.
  void add_sending(const ResourceEvent& event) {
    const WorldTime granted = incident_.granted != nullptr ? incident_.granted->at : second_.from;
    if (!newer_holds(event)) return;
    const Op* sent = nullptr;
    for (const Op& op : record_.history) {
      const bool call = op.type == OpType::invoke && op.f == "write" && op.time <= event.at;
      if (call && op.process == event.process && op.time >= first_.from) sent = &op;
    }
    if (sent == nullptr || sent->time > granted) return;
    add(sent->time, StepKind::sent, client_name(record_, event.process),
        fmt::format("sends {} = {}, which takes {}", event.access.resource, event.access.value,
                    format_rounded(event.at - sent->time)),
        source_of(record_.history, *sent), Importance::important);
  }

  const Outcome& outcome_;
  const Blame& blame_;
  const Record& record_;
  const Incident& incident_;
  IncidentFacts facts_;
  Traced traced_;
  const Belief& first_;
  const Belief& second_;
  std::string first_client_;
  std::string second_client_;
  WorldTime from_;
  WorldTime violated_at_;
  WorldTime to_;
  const Belief* victim_ = nullptr;  // a third hold, whose update is lost
  std::vector<const ResourceEvent*> accesses_;
  std::vector<StoryStep> steps_;
};

std::string token_text(std::uint64_t token) {
  return token == 0 ? "" : fmt::format(" with token {}", token);
}

std::string change_text(const Outcome& outcome, const ServiceEvent& event) {
  const Record& record = outcome.record;
  const std::string holder = event.holder < 0 ? event.owner : client_name(record, event.holder);
  const bool is_foreign = event.by >= 0 && event.by != event.holder;
  const std::string by = is_foreign ? " for " + client_name(record, event.by) : "";
  switch (event.change) {
    case GrantChange::granted: return fmt::format("grants {} to {}", event.lock, holder);
    case GrantChange::renewed:
      return fmt::format("{} {}'s lease{}", is_foreign ? "changes" : "renews", holder, by);
    case GrantChange::released:
      if (!is_foreign) return fmt::format("releases {}'s lock", holder);
      if (event.by > event.holder && client_name(record, event.by) == holder)
        return fmt::format("lets {} release its lock from before its restart", holder);
      return fmt::format("lets {} release {}'s lock", client_name(record, event.by), holder);
    case GrantChange::evicted: return fmt::format("evicts {}'s lock", holder);
    case GrantChange::forgotten: return fmt::format("loses {}'s lock", holder);
    case GrantChange::revoked: return fmt::format("removes {}'s lock on request", holder);
    case GrantChange::expired: break;
  }
  if (is_foreign) return fmt::format("ends {}'s lease{}", holder, by);
  if (record.claims.held_by_connection) return fmt::format("closes {}'s connection", holder);
  return fmt::format("expires {}'s {}", holder,
                     record.claims.held_by_session ? "session" : "lease");
}

}  // namespace

StoryStep belief_step(const Record& record, const Belief& belief) {
  return {.at = belief.from,
          .kind = StepKind::acquired,
          .who = client_name(record, belief.process),
          .text = "acquires " + belief.lock + token_text(belief.token),
          .source = source_of(record.beliefs, belief)};
}

StoryStep service_step(const Outcome& outcome, const ServiceEvent& event) {
  const bool begins = event.change == GrantChange::granted || event.change == GrantChange::renewed;
  const bool by_non_owner =
      event.change == GrantChange::released && event.by >= 0 && event.by != event.holder;
  // The members of a replicated service act as one: "etcd".
  const bool is_member =
      std::ranges::count(outcome.record.leaders, event.server, &LedSpan::server) > 0;
  return {.at = event.at,
          .kind = begins ? StepKind::granted : StepKind::grant_end,
          .who = is_member ? event.server.substr(0, event.server.rfind('-')) : event.server,
          .text = change_text(outcome, event),
          .mark = by_non_owner ? "not the owner" : "",
          .source = source_of(outcome.record.service, event)};
}

StoryStep access_step(const Record& record, const ResourceEvent& event) {
  const ResourceAccess& access = event.access;
  StoryStep step{.at = event.at,
                 .kind = access.accepted ? StepKind::accepted : StepKind::refused,
                 .who = client_name(record, event.process),
                 .text = fmt::format("{} {} = {}", access.write ? "writes" : "reads",
                                     access.resource, access.value),
                 .source = source_of(record.resource, event)};
  if (loses_update(event)) step.mark = counted(updates_lost_by(event), "update") + " lost";
  if (access.accepted) return step;
  step.text = fmt::format("tries to {} {}{}", access.write ? "write" : "read", access.resource,
                          token_text(access.token));
  step.mark = "rejected";
  return step;
}

StoryStep fault_step(const Outcome& outcome, const FaultSpan& fault) {
  if (hits_one_message(fault.kind)) return step_of_message(outcome, fault);
  StoryStep step{.at = fault.from,
                 .kind = StepKind::fault,
                 .who = "nemesis",
                 .text = describe_fault(outcome, fault),
                 .source = source_of(outcome.record.faults, fault)};
  if (fault.targets.empty()) return step;
  const std::string clause = step.text;
  step.who = fault.targets.front();
  for (const auto& [past, present] : {std::pair(" was ", "is "),
                                      {" crashed", "crashes"},
                                      {" lost power", "loses power"},
                                      {" restarted after a crash", "crashes and restarts"},
                                      {" restarted", "restarts"},
                                      {" could not", "cannot"},
                                      {"'s clock jumped", "its clock jumps"},
                                      {"'s clock ran", "its clock runs"},
                                      {"'s ", "its "},
                                      {" ", ""}}) {
    const std::string start = step.who + past;
    if (!clause.starts_with(start) || clause.starts_with(step.who + " and ")) continue;
    step.text = present + clause.substr(start.size());
    break;
  }
  step.text += describe_prolonged_pause(outcome.record, fault);
  return step;
}

IncidentSteps steps_of(const Outcome& outcome, const Incident& incident, WorldTime violated_at,
                       const Source& decisive, const Blame& blame) {
  Teller teller(outcome, incident, violated_at, blame);
  IncidentSteps told;
  told.steps = teller.steps(decisive);
  told.to = teller.to();
  return told;
}

}  // namespace lockstep
