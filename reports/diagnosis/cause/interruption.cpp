// Compares a unit of work that a fault hit with one that ran to its end, and finds work that was
// done twice.
#include <algorithm>
#include <tuple>

#include "core/sorting.hpp"
#include "core/without_ids.hpp"
#include "formats/protocols/values.hpp"
#include "reports/diagnosis/cause/lock_gap.hpp"
#include "reports/wording/plain.hpp"

namespace lockstep::reports {
namespace {

using Effects = std::vector<const Touch*>;

/// What the unit has changed for others, with one entry for each event. A key that nobody reads,
/// such as a statistic, cannot matter.
Effects effects_of(const Investigation& run, const Unit& unit) {
  Effects effects;
  for (const Touch& write : unit.writes) {
    const DataAccess::Kind kind = write.access->kind;
    const bool is_unread = write.event->protocol == Protocol::redis &&
                           kind != DataAccess::Kind::take && kind != DataAccess::Kind::create &&
                           !run.is_checked(write) && !run.read_objects.contains(write.object());
    const bool is_new = effects.empty() || effects.back()->event != write.event;
    if (is_new && !write.is_locking && !is_unread) effects.push_back(&write);
  }
  for (const Touch& expiry : unit.expiries) {
    const bool is_own_call = std::ranges::count(effects, expiry.event, &Touch::event) == 0;
    if (is_own_call && !expiry.is_locking && run.is_checked(expiry)) effects.push_back(&expiry);
  }
  sort_stably_by(effects, [](const Touch* effect) { return effect->event->index; });
  return effects;
}

/// "INSERT on orders", or "POST /charges". The IDs in another unit's keys would mislead.
std::string effect_names(const Effects& effects, bool are_of_other_unit = false) {
  std::vector<std::string> names;
  for (const Touch* effect : effects) {
    const Event& event = *effect->event;
    const bool hides_ids = are_of_other_unit && !is_sql(event.protocol);
    std::string name = event.name + (event.protocol == Protocol::http ? " " : " on ") +
                       (hides_ids ? without_ids(effect->object()) : effect->object());
    if (std::ranges::count(names, name) == 0) names.push_back(std::move(name));
  }
  return listed(names);
}

/// Whether doing it again adds something.
bool accumulates(const Touch& effect) {
  const DataAccess::Kind kind = effect.access->kind;
  if (effect.event->protocol == Protocol::http) return effect.event->name == "POST";
  if (kind == DataAccess::Kind::adjust) return true;
  return kind == DataAccess::Kind::create && is_sql(effect.event->protocol);
}

/// A status of 400 to 499 is an answer, and not a failure.
bool has_failed(const Event* event) {
  const bool is_refusal = event->protocol == Protocol::http && event->result.code.starts_with('4');
  return event->answered == never || (event->result.is_error() && !is_refusal);
}

bool has_same_request(const Event& one, const Event& other) {
  return std::tie(one.shape, one.statement, one.parameters, one.server) ==
         std::tie(other.shape, other.statement, other.parameters, other.server);
}

/// The first effect of the unit that has this shape; null if there is none.
const Touch* effect_like(const Unit& unit, const Touch& effect) {
  const auto found = std::ranges::find_if(unit.writes, [&](const Touch& one) {
    return one.event != effect.event && one.event->shape == effect.event->shape;
  });
  return found == unit.writes.end() ? nullptr : &*found;
}

/// Whether two units worked on the same job: they share a request and its result, which nearly all
/// other units with this effect lack. That request must have delivered the job, or be its effect.
bool have_same_job(const std::vector<Unit>& units, const Unit& one, const Unit& other,
                   const Touch& effect) {
  const auto delivers_job = [&](const Event* event) {
    return event->index < effect.event->index &&
           (event->protocol == Protocol::http || !event->result.rows.empty());
  };
  // Two clients may well ask for the same change, so equal increments prove nothing for them.
  if (one.request != nullptr && other.request != nullptr &&
      effect.access->kind == DataAccess::Kind::adjust &&
      !has_same_request(*one.request, *other.request)) {
    return false;
  }
  std::vector<const Event*> signs{effect.event};
  if (one.request != nullptr) signs.push_back(one.request);
  std::ranges::copy_if(one.events, std::back_inserter(signs), delivers_job);
  return std::ranges::any_of(signs, [&](const Event* sign) {
    const auto matches = [&](const Event* event) {
      return event != nullptr && has_same_request(*event, *sign) &&
             (sign->protocol == Protocol::http || sign == effect.event ||
              event->result.rows == sign->result.rows);
    };
    const auto has_sign = [&](const Unit& unit) {
      return matches(unit.request) || std::ranges::any_of(unit.events, matches);
    };
    if (!has_sign(other)) return false;
    constexpr std::ptrdiff_t most_attempts = 4;
    std::ptrdiff_t with_sign = 0;
    std::ptrdiff_t without = 0;
    for (const Unit& unit : units) {
      if (effect_like(unit, effect) != nullptr) ++(has_sign(unit) ? with_sign : without);
    }
    const bool is_only_repeat = with_sign == 1 && sign == effect.event;
    return is_only_repeat || (with_sign < most_attempts && without > with_sign);
  });
}

/// The first repetition of one of the unit's effects that comes within [from, to].
Cause repetition_of(const Investigation& run, const Unit& unit, WorldTime from, WorldTime to) {
  // Doing something twice does not explain why an item is missing.
  const std::vector<InvariantResult>& invariants = run.record().application.invariants;
  const auto broken = std::ranges::find(invariants, Status::violated, &InvariantResult::status);
  if (broken != invariants.end() && broken->lacks_items) return {};

  for (const Touch* effect : effects_of(run, unit)) {
    const bool is_call = effect->event->protocol == Protocol::http;
    if (!accumulates(*effect)) continue;
    if (!is_call && !run.is_checked(*effect)) continue;
    for (const Unit& other : run.units) {
      const Touch* const again = other.to < from ? nullptr : effect_like(other, *effect);
      if (again == nullptr || again->at <= effect->at || again->at < from || again->at > to)
        continue;
      // The retry of a call may have another body, for example with a timestamp.
      const bool is_retry = is_call && has_failed(effect->event) &&
                            again->event->statement == effect->event->statement;
      const bool is_repeat = &other == &unit
                                 ? is_retry || has_same_request(*again->event, *effect->event)
                                 : have_same_job(run.units, unit, other, *effect);
      if (!is_repeat) continue;
      Cause cause{.anomaly = Anomaly::repeated_side_effect,
                  .stores = is_call                           ? Stores::http
                            : is_sql(effect->event->protocol) ? Stores::sql
                                                              : Stores::redis,
                  .units = {&unit},
                  .holder = &unit,
                  .facts = {{"effect", effect_names({effect})}},
                  .marks = {{effect->event, ""}, {again->event, "again"}}};
      if (&other != &unit) cause.units.push_back(&other);
      return cause;
    }
  }
  return {};
}

/// Whether the unit was open when its node died, or had a call fail during the fault.
bool is_hit(const Investigation& run, const Unit& unit, const FaultSpan& fault) {
  constexpr Duration longest_aftermath = 1s;
  const WorldTime end = fault.to == never ? never : fault.to + longest_aftermath;
  const auto targets = [&](const std::string& node) {
    return std::ranges::count(fault.targets, node) > 0;
  };
  const WorldTime death =
      targets(unit.node) ? death_between(run.record(), unit.node, fault.from, end) : never;
  if (death != never && unit.from <= death) {
    if (unit.request != nullptr)
      return unit.request->replied >= death && unit.request->read <= death;
    return std::ranges::none_of(run.units, [&](const Unit& next) {
      return next.node == unit.node && next.from > unit.from && next.from <= death &&
             next.events.front()->sender == unit.events.back()->sender;
    });
  }
  return std::ranges::any_of(unit.events, [&](const Event* event) {
    return has_failed(event) && event->sent <= end &&
           event->sent >= fault.from - longest_aftermath &&
           (targets(event->client) || targets(event->server));
  });
}

/// The effects that the closest complete unit has beyond those that were `done`. It is empty if
/// some complete unit has stopped where this one did.
Effects omitted_effects(const Investigation& run, const Unit& unit, const Effects& done) {
  const auto shape = [](const Touch* effect) -> const std::string& { return effect->event->shape; };
  const auto shape_of_event = [](const Event* event) -> const std::string& { return event->shape; };
  Effects best;
  bool best_has_same_replies = false;
  for (const Unit& other : run.units) {
    const bool is_complete = &other != &unit && std::ranges::none_of(other.events, has_failed) &&
                             std::ranges::none_of(run.record().faults, [&](const FaultSpan& fault) {
                               return is_hit(run, other, fault);
                             });
    const bool is_alike = unit.request == nullptr ||
                          (other.request != nullptr && other.request->shape == unit.request->shape);
    if (!is_complete || !is_alike) continue;
    if (std::ranges::equal(other.events, unit.events, {}, shape_of_event, shape_of_event) &&
        std::ranges::none_of(unit.events, has_failed) &&
        effects_of(run, other).size() == done.size()) {
      return {};
    }
    Effects rest = effects_of(run, other);
    const bool has_all = std::ranges::all_of(done, [&](const Touch* effect) {
      const auto same = std::ranges::find(rest, shape(effect), shape);
      if (same == rest.end()) return false;
      rest.erase(same);
      return true;
    });
    // A unit that got the same replies has taken the same branches.
    const auto has_same_reply = [](const Event* one, const Event* like) {
      return one->shape == like->shape && one->result.rows == like->result.rows;
    };
    const bool has_same_replies =
        std::ranges::mismatch(unit.events, other.events, has_same_reply).in1 == unit.events.end();
    const bool is_closer =
        has_same_replies != best_has_same_replies ? has_same_replies : other.from < unit.from;
    if (!has_all || rest.empty() || (!best.empty() && !is_closer)) continue;
    best = std::move(rest);
    best_has_same_replies = has_same_replies;
  }
  return best;
}

Stores stores_of(const Effects& done, const Effects& omitted) {
  const Touch& first = *done.front();
  const auto is_local = [&](const Touch* effect) { return effect->store == first.store; };
  const auto is_in_sql = [](const Touch* effect) { return is_sql(effect->event->protocol); };
  const auto is_message = [&](const Touch* effect) {
    return !is_local(effect) && !is_in_sql(effect) && accumulates(*effect);
  };
  const DataAccess::Kind kind = first.access->kind;
  if (kind == DataAccess::Kind::take) {
    const bool keeps_copy = first.event->accesses.size() > 1 || first.event->name.starts_with('X');
    return keeps_copy ? Stores::other : Stores::queue;
  }
  if (!std::ranges::all_of(done, is_local)) return Stores::other;
  if (std::ranges::all_of(omitted, is_local)) {
    return is_in_sql(&first)                          ? Stores::sql
           : first.event->protocol == Protocol::redis ? Stores::redis
                                                      : Stores::other;
  }
  if (is_in_sql(&first) && std::ranges::all_of(omitted, is_message))
    return Stores::sql_then_message;
  const bool is_marker = done.size() == 1 && kind == DataAccess::Kind::create && !is_in_sql(&first);
  return is_marker && std::ranges::all_of(omitted, is_in_sql) ? Stores::marker_then_sql
                                                              : Stores::other;
}

/// A write that was never committed, after which the unit wrote on another connection.
const Event* lost_transaction_of(const Unit& unit, const Effects& done) {
  const auto lost = std::ranges::find_if(unit.events, [&](const Event* event) {
    const bool is_undone = is_sql(event->protocol) && event->action == Event::Action::write &&
                           !event->committed_by && event->transaction != event->index;
    return is_undone && std::ranges::any_of(done, [&](const Touch* later) {
             return later->event->index > event->index && later->event->server == event->server &&
                    later->event->connection != event->connection;
           });
  });
  return lost == unit.events.end() ? nullptr : *lost;
}

/// What a unit that a fault hit did wrong, if nobody repeated its work.
Cause unfinished_work(const Investigation& run, const Unit& unit, const Effects& done,
                      const Effects& omitted) {
  Cause cause{.anomaly = Anomaly::interrupted_job, .units = {&unit}};
  for (const Touch* effect : done) cause.marks[effect->event];
  const auto unconfirmed = std::ranges::find_if(done, has_failed, &Touch::event);
  const auto is_checked = [&](const Touch* effect) {
    return effect->event->protocol == Protocol::http || run.is_checked(*effect);
  };
  if (unconfirmed != done.end() && unconfirmed + 1 != done.end()) {
    cause.anomaly = Anomaly::unknown_outcome;
    cause.facts = {{"effect", effect_names({*unconfirmed})},
                   {"next", effect_names({unconfirmed + 1, done.end()})}};
    return cause;
  }
  if (omitted.empty() ||
      (std::ranges::none_of(done, is_checked) && std::ranges::none_of(omitted, is_checked)))
    return {};
  const bool was_confirmed = unit.request != nullptr && unit.request->result.code.starts_with('2');
  if (const Event* const lost = lost_transaction_of(unit, done)) {
    const WorldTime closed = run.log().connections[lost->connection.value_or(0)].closed;
    const bool has_reconnected =
        std::ranges::any_of(done, [&](const Touch* one) { return one->event->sent >= closed; });
    cause.mechanism = has_reconnected ? Mechanism::reconnected : Mechanism::outside_transaction;
    cause.marks[lost] = "rolled back";
  } else if (!done.empty()) {
    cause.stores = stores_of(done, omitted);
  } else if (was_confirmed) {
    cause.anomaly = Anomaly::false_success;
    cause.facts["reply"] = unit.request->result.text;
  } else {
    return {};
  }
  return cause;
}

}  // namespace

Cause interruption_by(const Investigation& run, const FaultSpan& fault) {
  for (const Unit& unit : run.units) {
    if (!is_hit(run, unit, fault)) continue;
    const Effects done = effects_of(run, unit);
    const Effects omitted = omitted_effects(run, unit, done);
    Cause cause = repetition_of(run, unit, fault.from, never);
    if (cause.anomaly == Anomaly::unknown) {
      cause = unfinished_work(run, unit, done, omitted);
      if (cause.anomaly == Anomaly::unknown) continue;
    } else {
      const bool call_failed = std::ranges::any_of(cause.marks, [](const auto& mark) {
        return mark.second.empty() && has_failed(mark.first);
      });
      cause.mechanism = call_failed       ? Mechanism::failed_call
                        : omitted.empty() ? Mechanism::none
                                          : Mechanism::unrecorded;
    }
    cause.facts["done"] = effect_names(done);
    cause.facts["omitted"] = effect_names(omitted, true);
    for (const Touch* effect : omitted) cause.omitted.push_back(effect->event);
    const auto failed = std::ranges::find_if(unit.events, has_failed);
    if (failed != unit.events.end()) {
      cause.marks[*failed] = (*failed)->answered == never ? "no reply" : "fails";
    }
    return cause;
  }
  return {};
}

Cause repetition_in(const Investigation& run, WorldTime from, WorldTime to) {
  for (const Unit& unit : run.units) {
    if (unit.from > to) break;
    Cause cause = repetition_of(run, unit, from, to);
    if (cause.anomaly == Anomaly::unknown) continue;
    for (const Event* event : unit.events) {
      const LockOperation* const lock = operation_of(*event, LockOperation::Kind::acquire);
      const Event* const release = lock != nullptr ? release_in(unit, *event, lock->lock) : nullptr;
      if (release == nullptr || cause.units.size() < 2) continue;
      for (const Event* next : cause.units[1]->events) {
        if (next->answered < release->sent ||
            operation_of(*next, LockOperation::Kind::acquire, lock->lock) == nullptr) {
          continue;
        }
        cause.mechanism = Mechanism::lock_does_not_remember;
        cause.facts["lock"] = lock->lock;
        cause.marks.insert({{release, ""}, {next, ""}});
      }
    }
    return cause;
  }
  return {};
}

}  // namespace lockstep::reports
