// Compares the unit that a fault hit with the same unit in the control run, which has no fault.
#include <algorithm>
#include <tuple>

#include "core/order.hpp"
#include "core/point.hpp"
#include "core/row_stores.hpp"
#include "core/sorting.hpp"
#include "core/sqlite_event.hpp"
#include "findings/diagnosis/cause/window.hpp"
#include "formats/wording/plain.hpp"

namespace lockstep {
namespace {

using Effects = std::vector<const Touch*>;

/// What the unit has changed for others, with one entry for each event. What another program did
/// on its behalf is the effect of the call to that program.
Effects effects_of(const Unit& unit, const std::string& group) {
  Effects effects;
  for (const std::vector<Touch>* touches : {&unit.writes, &unit.expiries}) {
    for (const Touch& touch : *touches) {
      if (!touch.is_locking && group_of_node(touch.event->client) == group &&
          std::ranges::count(effects, touch.event, &Touch::event) == 0)
        effects.push_back(&touch);
    }
  }
  sort_stably_by(effects, [](const Touch* effect) { return effect->event->index; });
  return effects;
}

/// "INSERT on orders", or "POST /charges".
std::string effect_names(const Effects& effects) {
  std::vector<std::string> names;
  for (const Touch* effect : effects) {
    const Event& event = *effect->event;
    std::string name =
        event.name + (event.protocol == Protocol::http ? " " : " on ") + effect->object();
    if (std::ranges::count(names, name) == 0) names.push_back(std::move(name));
  }
  return listed(names);
}

/// Whether doing it again adds something.
bool accumulates(const Touch& effect) {
  const DataAccess::Kind kind = effect.access->kind;
  if (effect.event->protocol == Protocol::http) return effect.event->name == "POST";
  if (kind == DataAccess::Kind::adjust) return true;
  return kind == DataAccess::Kind::create && has_rows(effect.event->protocol);
}

/// A status of 400 to 499 is an answer, and not a failure.
bool has_failed(const Event* event) {
  const bool is_refusal = event->protocol == Protocol::http && event->result.code.starts_with('4');
  return event->answered == never || (event->result.is_error() && !is_refusal);
}

Stores store_of(const Touch& effect, Stores otherwise) {
  const Protocol protocol = effect.event->protocol;
  if (protocol == Protocol::mongodb) return Stores::mongodb;
  if (protocol == Protocol::redis) return Stores::redis;
  return is_sql(protocol) || is_sqlite(*effect.event) ? Stores::sql : otherwise;
}

Stores stores_of(const Effects& done, const Effects& omitted) {
  const Touch& first = *done.front();
  const auto is_local = [&](const Touch* effect) { return effect->store == first.store; };
  const auto is_in_sql = [](const Touch* effect) {
    return is_sql(effect->event->protocol) || is_sqlite(*effect->event);
  };
  const auto is_message = [&](const Touch* effect) {
    return !is_local(effect) && !is_in_sql(effect) && accumulates(*effect);
  };
  const DataAccess::Kind kind = first.access->kind;
  if (kind == DataAccess::Kind::take) {
    const bool keeps_copy = first.event->accesses.size() > 1 || !first.event->script.empty() ||
                            first.event->name.starts_with('X');
    return keeps_copy ? Stores::other : Stores::queue;
  }
  if (!std::ranges::all_of(done, is_local)) return Stores::other;
  if (std::ranges::all_of(omitted, is_local)) return store_of(first, Stores::other);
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
                    later->event->client == event->client &&
                    later->event->connection != event->connection;
           });
  });
  return lost == unit.events.end() ? nullptr : *lost;
}

/// The unit that was about to make this visit. Both runs are equal until then.
const Unit* unit_before(const std::vector<Unit>& units, const EventLog& log,
                        const Experiment& experiment) {
  for (std::size_t i = 0; i <= experiment.shown; ++i) {
    const std::optional<std::size_t> event = log.visits.at(experiment.visits[i]).event;
    if (const Unit* const unit = event ? unit_with(units, log.events[*event]) : nullptr)
      return unit;
  }
  return nullptr;
}

class InterruptionAnalysis {
 public:
  InterruptionAnalysis(const FailedRun& run, const Unit& unit, const Effects& elsewhere,
                       const std::vector<Unit>& controls, const Unit& control)
      : run_(run),
        experiment_(*run.outcome.experiment),
        unit_(unit),
        controls_(controls),
        done_(effects_of(unit, group_)),
        omitted_(effects_of(control, group_)) {
    done_.insert(done_.end(), elsewhere.begin(), elsewhere.end());
    for (const Touch* effect : done_) {
      const auto same = std::ranges::find_if(
          omitted_, [&](const Touch* one) { return one->event->shape == effect->event->shape; });
      same == omitted_.end() ? extra_.push_back(effect) : void(omitted_.erase(same));
    }
  }

  Cause cause() && {
    if (!explain_repetition() && !explain_unknown_outcome()) explain_omission();
    keep_effects_in_window();
    cause_.facts["omitted"] = effect_names(omitted_);
    for (const Touch* effect : omitted_) cause_.omitted.push_back(effect->event);
    const auto failed = std::ranges::find_if(unit_.events, [&](const Event* one) {
      return has_failed(one) && one->sent >= run_.record().faults.front().from;
    });
    if (failed != unit_.events.end())
      cause_.marks[*failed] = (*failed)->answered == never ? "no reply" : "fails";
    return std::move(cause_);
  }

 private:
  /// A directed run has the same work as its control. Programs without a load may get further.
  std::vector<std::pair<const Unit*, const Touch*>> occurrences(const std::vector<Unit>& units,
                                                                const Touch& effect) const {
    const bool has_same_work = is_directed(run_.outcome.scenario);
    std::vector<std::pair<const Unit*, const Touch*>> found;
    for (const Unit& unit : units) {
      for (const Touch* other : effects_of(unit, group_)) {
        if (other->event->shape == effect.event->shape &&
            (has_same_work || other->event->text == effect.event->text))
          found.emplace_back(&unit, other);
      }
    }
    return found;
  }

  bool explain_repetition() {
    const std::vector<InvariantResult>& results = run_.record().application.invariants;
    const auto broken = std::ranges::find(results, Status::violated, &InvariantResult::status);
    if (broken != results.end() && broken->lacks_items) return false;
    const Event* const opening = same_event_in(unit_, experiment_, opening_of(experiment_));
    for (const Touch* effect : done_) {
      const bool is_call = effect->event->protocol == Protocol::http;
      const bool matters = run_.checked.contains(data_name_of(*effect)) ||
                           (effect->event == opening && (is_call || run_.checked.empty()));
      const auto all = occurrences(run_.units, *effect);
      const std::size_t usual = occurrences(controls_, *effect).size();
      if (!accumulates(*effect) || !matters || usual == 0 || all.size() <= usual) continue;
      auto again = std::ranges::find_if(all, [&](const auto& one) {
        return one.second->at > effect->at && (one.first == &unit_ || usual == 1 ||
                                               one.second->event->text == effect->event->text);
      });
      if (again == all.end()) continue;
      cause_.anomaly = Anomaly::repeated_side_effect;
      cause_.mechanism = has_failed(effect->event) ? Mechanism::failed_call
                         : omitted_.empty()        ? Mechanism::none
                                                   : Mechanism::unrecorded;
      cause_.stores = is_call ? Stores::http : store_of(*effect, Stores::redis);
      // The work was repeated because it was incomplete, so skipping it would not help.
      if (cause_.mechanism == Mechanism::none && !is_call &&
          std::ranges::any_of(unit_.events,
                              [](const Event* one) { return one->result.is_error(); }))
        cause_.stores = Stores::other;
      cause_.facts["effect"] = effect_names({effect});
      cause_.marks = {{effect->event, ""}, {again->second->event, "again"}};
      if (again->first != &unit_) cause_.units.push_back(again->first);
      return true;
    }
    return false;
  }

  bool explain_unknown_outcome() {
    const auto unconfirmed = std::ranges::find_if(done_, has_failed, &Touch::event);
    if (unconfirmed == done_.end() || unconfirmed + 1 == done_.end()) return false;
    const Effects next = extra_.empty() ? Effects(unconfirmed + 1, done_.end()) : extra_;
    cause_.anomaly = Anomaly::unknown_outcome;
    cause_.facts = {{"effect", effect_names({*unconfirmed})}, {"next", effect_names(next)}};
    for (const Touch* effect : next) cause_.marks[effect->event];
    return true;
  }

  /// What took effect before the window opened, or was due after it closed, does no harm alone.
  void keep_effects_in_window() {
    const Event* const opening = control_event(experiment_, opening_of(experiment_));
    const Event* const closing = control_event(experiment_, experiment_.last);
    const auto is_early = [&](const Touch* effect) {
      return opening != nullptr && effect->at < opening->sent;
    };
    const auto is_late = [&](const Touch* effect) {
      return closing != nullptr && effect->event->sent > closing->sent;
    };
    const auto is_unchecked = [&](const Touch* effect) { return !run_.is_checked(*effect); };
    const auto is_incidental = [&](const Touch* effect) {
      return opening != nullptr && effect->event->sent > opening->sent && is_unchecked(effect);
    };
    const auto drop = [](Effects& effects, const auto& is_needless) {
      if (!std::ranges::all_of(effects, is_needless)) std::erase_if(effects, is_needless);
    };
    // What follows the crash belongs to a retry of the request.
    const WorldTime death = death_between(run_.record(), unit_.node, unit_.from);
    drop(done_, [death](const Touch* effect) { return effect->event->sent > death; });
    drop(done_, is_early);
    drop(done_, is_incidental);
    drop(omitted_, is_late);
    drop(omitted_, [&](const Touch* effect) {
      return closing != nullptr && effect->at < closing->sent && is_unchecked(effect);
    });
    drop(omitted_,
         [&](const Touch* effect) { return effect->event != closing && is_unchecked(effect); });
  }

  void explain_omission() {
    const bool was_made_up =
        is_directed(run_.outcome.scenario) &&
        std::ranges::all_of(omitted_, [&](const Touch* effect) {
          return occurrences(run_.units, *effect).size() >= occurrences(controls_, *effect).size();
        });
    keep_effects_in_window();
    for (const Touch* effect : done_) cause_.marks[effect->event];
    if (omitted_.empty() || was_made_up) return;
    cause_.facts["done"] = effect_names(done_);
    if (is_sqlite(*omitted_.front()->event) && effect_names(done_) == effect_names(omitted_))
      cause_.facts["done"].insert(0, "earlier ");
    if (const Event* const lost = lost_transaction_of(unit_, done_)) {
      const WorldTime closed = run_.log().connections[lost->connection.value_or(0)].closed;
      const bool has_reconnected =
          std::ranges::any_of(done_, [&](const Touch* one) { return one->event->sent >= closed; });
      cause_.anomaly = Anomaly::interrupted_job;
      cause_.mechanism = has_reconnected ? Mechanism::reconnected : Mechanism::outside_transaction;
      cause_.marks[lost] = "rolled back";
    } else if (!done_.empty()) {
      cause_.anomaly = Anomaly::interrupted_job;
      // A program that commits after the fault has a transaction already, or would commit it too.
      if (done_.back()->at <= run_.record().faults.front().from)
        cause_.stores = stores_of(done_, omitted_);
    } else if (unit_.request != nullptr && unit_.request->result.code.starts_with('2')) {
      cause_.anomaly = Anomaly::false_success;
      cause_.facts["reply"] = unit_.request->result.text;
    }
  }

  const FailedRun& run_;
  const Experiment& experiment_;
  const Unit& unit_;
  const std::vector<Unit>& controls_;
  const std::string group_ =
      group_of_node(run_.log().visits[experiment_.visits[experiment_.shown]].client);
  Effects done_;
  Effects omitted_;  // in the control
  Effects extra_;
  Cause cause_{.units = {&unit_}, .holder = &unit_};
};

/// A server that restarts without a key's value has lost the write, whatever the unit did.
bool explain_lost_write(const FailedRun& run, Cause& cause) {
  const Experiment& experiment = *run.outcome.experiment;
  for (const FaultSpan& fault : run.record().faults) {
    const std::string& server = fault.targets.front();
    const WorldTime death = death_between(run.record(), server, fault.from, fault.to);
    for (const Touch& write : cause.units.front()->writes) {
      const bool is_gone =
          std::ranges::any_of(experiment.differences, [&](const DataDifference& one) {
            return one.object == data_name_of(write) && one.actual.empty();
          });
      if (death == never || write.event->server != server || write.event->answered > death ||
          !is_gone || !run.is_checked(write) || is_sql(write.event->protocol))
        continue;
      cause.anomaly = Anomaly::lost_write;
      cause.facts = {{"server", server}, {"object", write.object()}};
      cause.marks[write.event] = "gone";
      return true;
    }
  }
  return false;
}

}  // namespace

Cause cause_of_interruption(const FailedRun& run) {
  const Experiment& experiment = *run.outcome.experiment;
  const std::vector<Unit> controls = units_of(experiment.control.record);
  const Unit* const unit = unit_before(run.units, run.log(), experiment);
  const Unit* const control = unit_before(controls, *experiment.control.record.events, experiment);
  if (unit == nullptr || control == nullptr) return {};
  if (Cause cause{.units = {unit}}; explain_lost_write(run, cause)) return cause;
  // Until the fault, the unit has all that it has in the control, also the calls of its other
  // threads.
  Effects elsewhere;
  for (const Unit& other : run.units) {
    for (const Touch& write : other.writes) {
      const auto is_same = [&](const Event* one) {
        return one->sent == write.event->sent && one->shape == write.event->shape;
      };
      if (&other != unit && write.event->sent <= run.record().faults.front().from + 1ms &&
          write.event->client == unit->node && std::ranges::any_of(control->events, is_same))
        elsewhere.push_back(&write);
    }
  }
  return InterruptionAnalysis(run, *unit, elsewhere, controls, *control).cause();
}

}  // namespace lockstep
