// Gives every statement of the application a unit, also if the run does not prove which.
#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "checker/work/assignment/assignment.hpp"
#include "core/sorting.hpp"
#include "core/unit_log.hpp"

namespace lockstep {
namespace {

/// Simulated programs react to their input within this time.
constexpr Duration reaction_time = 200us;
/// A client may poll without end. The limit keeps the grouping linear in the number of events.
constexpr std::size_t longest_unit = 500;

bool is_work(const EventLog& log, const Event& event) {
  return log.is_from_application(event) && event.protocol != Protocol::output &&
         event.action != Event::Action::received && !is_preamble(event);
}

bool finds_something(const Event& read) {
  return std::ranges::any_of(read.accesses, &DataAccess::has_effect);
}

/// Whether the event selects other rows of a table than the unit has selected.
bool changes_subject(const Unit& unit, const Event& event) {
  for (const DataAccess& access : event.accesses) {
    for (const Event* earlier : unit.events) {
      for (const DataAccess& other : earlier->accesses) {
        const bool differs = other.object == access.object && !other.where.empty() &&
                             !access.where.empty() && other.where[0].name == access.where[0].name &&
                             other.where[0].value.bytes != access.where[0].value.bytes;
        if (differs) return true;
      }
    }
  }
  return false;
}

/// How many of the event's values the HTTP request contains. Short ones would match by chance.
std::ptrdiff_t values_from(const Event* request, const Event& event) {
  if (request == nullptr) return 0;
  const auto is_in_request = [request](const Field& field) {
    const std::string& value = field.value.bytes;
    const auto has_value = [&](const Datum& body) {
      return body.bytes.find(value) != std::string::npos;
    };
    return value.size() >= 3 && (request->statement.find(value) != std::string::npos ||
                                 std::ranges::any_of(request->parameters, has_value));
  };
  std::ptrdiff_t count = 0;
  for (const DataAccess& access : event.accesses)
    count += std::ranges::count_if(access.where, is_in_request) +
             std::ranges::count_if(access.values, is_in_request);
  return count;
}

/// Event::unit is set only where the run proves it. Every other event continues the open unit of
/// its process that fits best: by transaction, values, usual order of statements, cause and thread.
class UnitBuilder {
 public:
  UnitBuilder(const Record& record, const std::set<std::string>& lock_keys)
      : record_(record), log_(*record.events), lock_keys_(lock_keys) {}

  std::vector<Unit> build() && {
    learn_from_attributed_events();
    const std::set<std::size_t> directed = add_directed_units();
    for (const Event& event : log_.events) {
      const Process server{event.server, event.reader.process};
      if (event.read != never && !has_thread_per_request_.contains(server)) {
        open_[server].push_back(unit_of_root(event));
      }
      if (!is_work(log_, event) || directed.contains(event.index)) continue;
      const std::size_t unit = event.unit ? unit_of_root(log_.events[*event.unit]) : infer(event);
      units_[unit].events.push_back(&event);
      if (!event.unit) join_with_read(unit, event);
    }
    std::erase_if(units_, [](const Unit& unit) { return unit.events.empty(); });
    return std::move(units_);
  }

 private:
  using Process = std::pair<std::string, int>;

  /// Returns their events. A job that had found no work yet shares its events with a later one.
  std::set<std::size_t> add_directed_units() {
    std::set<std::size_t> taken;
    for (std::size_t position = log_.units ? log_.units->units.size() : 0; position-- > 0;) {
      const UnitRun& run = log_.units->units[position];
      Unit& unit = units_.emplace_back(Unit{.node = run.node, .position = position});
      for (const std::size_t index : run.events) {
        const Event& event = log_.events[index];
        if (!is_work(log_, event) || !taken.insert(index).second) continue;
        if (unit.events.empty()) unit.node = event.client;
        unit.events.push_back(&event);
        if (event.unit && !log_.is_from_application(log_.events[*event.unit]))
          unit.request = &log_.events[*event.unit];
      }
    }
    return taken;
  }

  void learn_from_attributed_events() {
    std::map<std::size_t, const Event*> previous;  // by unit
    for (const Event& event : log_.events) {
      if (!event.unit || !is_work(log_, event)) continue;
      const Event& root = log_.events[*event.unit];
      const Event*& before = previous.try_emplace(root.index, &root).first->second;
      successions_.emplace(before->shape, event.shape);
      before = &event;
      if (event.attribution == Attribution::thread && root.protocol == Protocol::http) {
        has_thread_per_request_.emplace(event.client, event.sender.process);
      }
    }
  }

  std::size_t unit_of_root(const Event& root) {
    const auto [known, is_new] = roots_.try_emplace(root.index, units_.size());
    const bool is_request = root.protocol == Protocol::http;
    if (is_new)
      units_.push_back({is_request ? root.server : root.client, is_request ? &root : nullptr});
    return known->second;
  }

  /// When the unit could send its next event.
  WorldTime ready_at(const Unit& unit) const {
    if (unit.events.empty()) return unit.request->read;
    const Event& last = *unit.events.back();
    if (!last.connection) return last.sent;
    return std::min(last.answered, log_.connections[*last.connection].closed);
  }

  /// Higher is better. The first element is false if the event cannot belong to the unit.
  auto fit(const Unit& unit, const Event& event) const {
    const Event& last = unit.events.empty() ? *unit.request : *unit.events.back();
    const WorldTime ready = ready_at(unit);
    const bool same_connection = last.connection == event.connection;
    const bool is_linked = (event.transaction && event.transaction == last.transaction) ||
                           (same_connection && last.sent == event.sent);
    const bool is_woken = ready <= event.sent && event.sent - ready < reaction_time;
    const bool same_thread = last.sender == event.sender || unit.events.empty();
    const bool is_request = unit.request != nullptr;
    // Any bytes of an unknown protocol may be a message that needs no reply.
    const bool is_idle = ready <= event.sent || last.protocol == Protocol::unknown;
    return std::tuple(is_linked || (is_idle && (is_request || same_thread || is_woken)), is_linked,
                      values_from(unit.request, event),
                      is_request && successions_.contains({last.shape, event.shape}),
                      !is_request || !changes_subject(unit, event), is_woken && same_thread,
                      !is_request && same_thread && same_connection, is_woken,
                      is_request ? -ready.time_since_epoch() : Duration::min());
  }

  /// A loop begins its next turn by acquiring its lock again, or outside a hold with a request that
  /// it has sent before. A retry does not begin one.
  bool begins_turn(const Unit& unit, const Event& event) const {
    if (unit.request != nullptr) return false;
    const Event& last = *unit.events.back();
    if (event.transaction && event.transaction == last.transaction) return false;
    std::map<std::string_view, bool> is_held;  // by the locks that the unit has acquired
    for (const Event* earlier : unit.events) {
      for (const LockOperation& lock : earlier->locks) {
        if (lock.kind == LockOperation::Kind::acquire && lock.succeeded &&
            lock_keys_.contains(lock.lock)) {
          is_held[lock.lock] = true;
        } else if (lock.kind != LockOperation::Kind::check &&
                   lock.kind != LockOperation::Kind::renew && is_held.contains(lock.lock)) {
          is_held[lock.lock] = false;
        }
      }
    }
    for (const LockOperation& lock : event.locks) {
      if (lock.kind == LockOperation::Kind::acquire && is_held.contains(lock.lock)) return true;
    }
    if (std::ranges::any_of(is_held, [](const auto& lock) { return lock.second; })) return false;
    const bool only_waits = last.shape == event.shape &&
                            std::ranges::none_of(last.accesses, [](const DataAccess& access) {
                              return access.writes() && access.has_effect;
                            });
    return !only_waits && std::ranges::any_of(unit.events, [&](const Event* earlier) {
      // A read that now finds something may fetch what the unit has just claimed.
      const bool fetches = event.action == Event::Action::read && finds_something(event) &&
                           !finds_something(*earlier);
      return earlier->shape == event.shape && !fetches;
    });
  }

  /// Such a read belongs to the next turn if that begins right after it.
  static void move_repeated_read(Unit& from, Unit& to) {
    const Event* const last = from.events.back();
    const bool is_repeated = std::ranges::count(from.events, last->shape, &Event::shape) > 1;
    if (last->action != Event::Action::read || !is_repeated || !finds_something(*last)) return;
    to.events.push_back(last);
    from.events.pop_back();
  }

  /// A write belongs to the turn in which its loop has read the object, so the turns since then are
  /// only an inner loop.
  void join_with_read(std::size_t current, const Event& write) {
    if (write.accesses.size() != 1 || !write.accesses[0].writes() ||
        lock_keys_.contains(write.accesses[0].object))
      return;
    std::vector<const Event*> joined;  // backwards
    std::vector<std::size_t> turns;
    for (std::size_t turn = current; joined.size() < longest_unit;) {
      const std::vector<const Event*>& events = units_[turn].events;
      turns.push_back(turn);
      joined.insert(joined.end(), events.rbegin(), events.rend());
      const auto last_use = std::ranges::find_if(joined.begin() + 1, joined.end(), [&](auto* one) {
        return std::ranges::count(one->accesses, write.accesses[0].object, &DataAccess::object) > 0;
      });
      const auto previous = previous_turn_.find(turn);
      if (last_use == joined.end() && previous != previous_turn_.end()) {
        turn = previous->second;
        continue;
      }
      if (last_use == joined.end() || turn == current) return;
      if ((*last_use)->action != Event::Action::read || !finds_something(**last_use)) return;
      for (const std::size_t each : turns) units_[each].events.clear();
      units_[current].events.assign(joined.rbegin(), joined.rend());
      previous_turn_.erase(current);
      return;
    }
  }

  std::size_t infer(const Event& event) {
    std::vector<std::size_t>& open = open_[{event.client, event.sender.process}];
    std::erase_if(open, [&](std::size_t index) {
      const Unit& unit = units_[index];
      const Event& first = unit.request != nullptr ? *unit.request : *unit.events.back();
      return (unit.request != nullptr && first.replied < event.sent) ||
             death_between(record_, unit.node, first.sent, event.sent) != never;
    });
    std::size_t* best = nullptr;
    int rivals = 0;
    for (std::size_t& index : open) {
      const auto score = fit(units_[index], event);
      if (!std::get<0>(score)) continue;
      ++rivals;
      if (best == nullptr || score > fit(units_[*best], event)) best = &index;
    }
    const bool is_too_long = best != nullptr && units_[*best].events.size() == longest_unit;
    if (best != nullptr && !is_too_long && !begins_turn(units_[*best], event)) {
      Unit& unit = units_[*best];
      if (rivals > 1 && !std::get<1>(fit(unit, event))) unit.is_certain = false;
      return *best;
    }
    units_.push_back({event.client});
    if (best != nullptr && units_[*best].request == nullptr)
      previous_turn_[units_.size() - 1] = *best;
    if (best != nullptr && event.action != Event::Action::read)
      move_repeated_read(units_[*best], units_.back());
    (best != nullptr ? *best : open.emplace_back()) = units_.size() - 1;
    return units_.size() - 1;
  }

  const Record& record_;
  const EventLog& log_;
  const std::set<std::string>& lock_keys_;
  std::vector<Unit> units_;
  std::map<std::size_t, std::size_t> roots_;  // the units, by Event::unit
  std::map<Process, std::vector<std::size_t>> open_;
  std::map<std::size_t, std::size_t> previous_turn_;
  std::set<std::pair<std::string_view, std::string_view>> successions_;  // of shapes
  std::set<Process> has_thread_per_request_;
};

/// A single request gives a worker one job, so what its other threads do meanwhile is a part of it.
void merge_nested_units(std::vector<Unit>& units) {
  std::map<std::string, Unit*> latest;  // by node
  sort_stably_by(units, [](const Unit& unit) { return unit.events.front()->index; });
  for (Unit& unit : units) {
    if (unit.position || unit.request != nullptr) continue;
    Unit*& outer = latest[unit.node];
    if (outer == nullptr || outer->events.back()->index < unit.events.back()->index) {
      outer = &unit;
      continue;
    }
    std::ranges::copy(std::exchange(unit.events, {}), std::back_inserter(outer->events));
    sort_stably_by(outer->events, &Event::index);
  }
  std::erase_if(units, [](const Unit& unit) { return unit.events.empty(); });
}

}  // namespace

std::vector<Unit> group_into_units(const Record& record, const std::set<std::string>& lock_keys) {
  std::vector<Unit> units = UnitBuilder(record, lock_keys).build();
  const std::shared_ptr<UnitLog>& ordered = record.events->units;
  if (ordered && ordered->units.size() == 1) merge_nested_units(units);
  return units;
}

}  // namespace lockstep
