// Chooses the incident that broke an invariant, among the races, interruptions and repetitions.
#include <algorithm>
#include <set>
#include <tuple>

#include "core/sorting.hpp"
#include "reports/diagnosis/cause/conflicts.hpp"
#include "reports/diagnosis/cause/lock_gap.hpp"

namespace lockstep::reports {
namespace {

constexpr std::size_t most_shown_units = 2;

class DamageSearch {
 public:
  DamageSearch(const Investigation& run, Onset onset) : run_(run), onset_(onset) {
    for (const FaultSpan& fault : run.record().faults) {
      if (!run.blame.is_cleared(fault)) faults_.push_back(&fault);
    }
    find_duplicate_writers();
  }

  Cause find() const {
    Cause race = best_race();
    if (race.mechanism >= Mechanism::expired) return race;
    for (const FaultSpan* fault : faults_) {
      Cause cause = lost_write(*fault);
      if (cause.anomaly == Anomaly::unknown) cause = interruption_by(run_, *fault);
      if (cause.anomaly != Anomaly::unknown) return cause;
    }
    if (race.anomaly != Anomaly::unknown) return race;
    const Cause repetition = repetition_in(run_, onset_.after, onset_.by);
    return repetition.anomaly != Anomaly::unknown ? repetition : evidence_without_cause();
  }

 private:
  bool is_checked(const Touch& touch) const { return run_.is_checked(touch); }

  /// If an invariant has found a value twice, only the units that wrote it can be to blame.
  void find_duplicate_writers() {
    const std::vector<InvariantResult>& results = run_.record().application.invariants;
    const auto broken = std::ranges::find(results, Status::violated, &InvariantResult::status);
    if (broken == results.end() || broken->duplicate.empty()) return;
    const auto has_duplicate = [&](const Touch& write) {
      return is_checked(write) &&
             std::ranges::any_of(write.access->values, [&](const Field& field) {
               return field.value.bytes == broken->duplicate;
             });
    };
    for (const Unit& unit : run_.units) {
      if (std::ranges::any_of(unit.writes, has_duplicate)) writers_.insert(&unit);
    }
    if (writers_.size() < 2) writers_.clear();
  }

  bool may_be_to_blame(const Unit* unit) const {
    return writers_.empty() || writers_.contains(unit);
  }

  bool has_checked_write(const Unit& unit, WorldTime since) const {
    return std::ranges::any_of(
        unit.writes, [&](const Touch& write) { return write.at >= since && is_checked(write); });
  }

  bool needs_fault() const { return !faults_.empty() && !run_.outcome.counterfactuals.empty(); }

  /// Whether a fault held up one of the two units, or its store, while the race was open.
  bool is_hit(const Conflict& conflict) const {
    return std::ranges::any_of(faults_, [&](const FaultSpan* fault) {
      const auto targets = [&](const std::string& node) {
        const bool dies = death_between(run_.record(), node, fault->from, fault->to) != never;
        return std::ranges::count(fault->targets, node) > 0 &&
               (!dies || node == conflict.a_first->event->server);
      };
      const WorldTime from = std::min(conflict.a->from, conflict.b->from);
      return fault->from <= conflict.end() && fault->to >= from &&
             (targets(conflict.a->node) || targets(conflict.b->node) ||
              targets(conflict.a_first->event->server));
    });
  }

  static auto kind_of(const Conflict& one) {
    return std::tie(one.a_first->event->shape, one.b_write->event->shape, one.a_last->event->shape);
  }

  /// A race on other data counts only if it can have led to the damage, and was not seen before
  /// without doing any.
  bool is_relevant(const Conflict& conflict, const std::vector<Conflict>& all) const {
    if (!may_be_to_blame(conflict.a) && !may_be_to_blame(conflict.b)) return false;
    const bool both_insert = conflict.a_last->access->kind == DataAccess::Kind::create &&
                             conflict.b_write->access->kind == DataAccess::Kind::create;
    if (both_insert && (!may_be_to_blame(conflict.a) || !may_be_to_blame(conflict.b))) return false;
    const WorldTime begin = std::max(conflict.a->from, conflict.b->from);
    if (conflict.end() <= onset_.after || begin > onset_.by) return false;
    if (needs_fault() && !run_.outcome.onset && conflict.end() < faults_.front()->from)
      return false;
    if (conflict.anomaly == Anomaly::read_skew && !run_.outcome.onset && !is_hit(conflict))
      return false;
    if (is_checked(*conflict.a_last) || is_checked(*conflict.b_write)) return true;
    // A job that finds no row for its message usually ends without doing its work.
    if (conflict.a_last->access->kind == DataAccess::Kind::take &&
        !has_checked_write(*conflict.a, {}))
      return true;
    const WorldTime safe = needs_fault() ? faults_.front()->from : onset_.after;
    const bool was_harmless = std::ranges::any_of(all, [&](const Conflict& other) {
      return other.end() <= safe && kind_of(other) == kind_of(conflict);
    });
    return !was_harmless &&
           (is_hit(conflict) || has_checked_write(*conflict.a, conflict.a_first->at));
  }

  Cause explain(const Conflict& race) const {
    Cause cause = cause_of(race);
    if (race.anomaly == Anomaly::read_skew) return cause;
    const Touch* b_first = race.b_write;
    for (const Touch& read : race.b->reads) {
      if (read.event->index <= race.b_write->event->index && may_meet(read, *race.b_write))
        b_first = &read;
    }
    find_lock_gap(
        run_, {race.a, race.a_first->at, race.a_last->at, race.a_first->event, race.a_last->event},
        {race.b, b_first->at, race.b_write->at, b_first->event, race.b_write->event}, cause);
    return cause;
  }

  /// If the failure needs a fault, so must the race: the fault held it open, or ended a grant.
  Cause best_race() const {
    constexpr std::size_t most_candidates = 200;
    std::vector<Conflict> all = conflicts_among(run_.units, false);
    sort_stably_by(all, [&](const Conflict& one) {
      return std::tuple(!is_hit(one), !is_checked(*one.a_last) && !is_checked(*one.b_write),
                        std::max(one.a->from, one.b->from) <= onset_.after,
                        one.a_first->object() != one.a_last->object(), one.anomaly,
                        !is_checked(*one.a_last), one.b_write->event->result.changed_rows == 0,
                        one.a_last->at < one.b_write->at, one.end(), one.end() - one.a_first->at);
    });
    std::size_t candidates = 0;
    for (const Conflict& race : all) {
      if (!is_relevant(race, all)) continue;
      Cause cause = explain(race);
      if (!needs_fault() || is_hit(race) || cause.mechanism >= Mechanism::expired) return cause;
      if (++candidates == most_candidates) break;
    }
    return {};
  }

  /// A key that had a value before its server died has none afterwards.
  Cause lost_write(const FaultSpan& fault) const {
    std::map<std::string, const Event*> written;  // by key
    const std::string& server = fault.targets.front();
    const WorldTime death = death_between(run_.record(), server, fault.from, fault.to);
    for (const Event& event : run_.log().events) {
      if (death == never) break;
      if (event.server != server || event.protocol != Protocol::redis) continue;
      for (const DataAccess& access : event.accesses) {
        const bool fills = access.kind == DataAccess::Kind::overwrite && access.ttl == 0s;
        const auto before = written.find(access.object);
        if (event.sent < death && fills && event.result.is_ok()) {
          written[access.object] = &event;
        } else if (before != written.end() && access.writes()) {
          written.erase(before);
        } else if (before != written.end() && event.sent > death && event.result.is_ok() &&
                   !access.has_effect && access.where.empty()) {
          const Event& write = *before->second;
          Cause cause{.anomaly = Anomaly::lost_write,
                      .facts = {{"server", server}, {"object", access.object}},
                      .marks = {{&write, ""}, {&event, "gone"}}};
          for (const Event* one : {&write, &event}) {
            if (const Unit* unit = unit_with(run_.units, *one)) cause.units.push_back(unit);
          }
          return cause;
        }
      }
    }
    return {};
  }

  /// The units that a needed fault hit, or else those that ran when the invariant first broke.
  Cause evidence_without_cause() const {
    const WorldTime at =
        !run_.outcome.onset && !faults_.empty() ? faults_.front()->from : onset_.after;
    std::vector<const Unit*> units;
    for (const Unit& unit : run_.units) units.push_back(&unit);
    const auto rank = [&](const Unit* unit) {
      const bool is_target = !faults_.empty() && faults_.front()->targets.front() == unit->node;
      const Duration distance = std::max({unit->from - at, at - unit->to, 0ns});
      return std::tuple(!is_target, !may_be_to_blame(unit), unit->to < at && !is_target,
                        !is_target && !has_checked_write(*unit, {}), distance);
    };
    Cause cause;
    while (cause.units.size() < most_shown_units && !units.empty()) {
      const auto next = std::ranges::min_element(units, {}, rank);
      cause.units.push_back(*next);
      for (const Touch& write : (*next)->writes) cause.marks[write.event];
      units.erase(next);
    }
    mark_contrast(cause);
    return cause;
  }

  /// Marks the first request and result that the passing run never has.
  void mark_contrast(Cause& cause) const {
    const auto kind = [](const Event& one) { return std::pair(one.shape, one.result.code); };
    for (const Counterfactual& other : run_.outcome.counterfactuals) {
      if (!other.calm || !other.events || other.prevented.empty()) continue;
      std::set<std::pair<std::string, std::string>> usual;
      for (const Event& event : other.events->events) usual.insert(kind(event));
      for (const Unit& unit : run_.units) {
        const auto novel = std::ranges::find_if(unit.events, [&](const Event* event) {
          return event->protocol != Protocol::unknown && !usual.contains(kind(*event));
        });
        if (novel == unit.events.end()) continue;
        if (std::ranges::count(cause.units, &unit) == 0) cause.units.back() = &unit;
        cause.marks[*novel] = "not in a passing run";
        return;
      }
    }
  }

  const Investigation& run_;
  Onset onset_;
  std::vector<const FaultSpan*> faults_;  // that may be needed
  std::set<const Unit*> writers_;         // of the duplicate; empty if they are not known
};

}  // namespace

Cause cause_of_damage(const Investigation& run) {
  const Onset whole_run{{}, never};
  const Onset onset = run.outcome.onset.value_or(whole_run);
  Cause cause = DamageSearch(run, onset).find();
  if (cause.anomaly != Anomaly::unknown || onset.after != WorldTime{}) return cause;
  // If no shorter run has passed, those runs may have failed only because the work was not done.
  Cause later = DamageSearch(run, whole_run).find();
  if (later.anomaly != Anomaly::unknown) return later;
  return cause;
}

}  // namespace lockstep::reports
