#include "harness/directed/interleavings.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <span>
#include <tuple>

#include "checker/work/footprint.hpp"
#include "checker/work/rows.hpp"
#include "core/point.hpp"
#include "core/sorting.hpp"
#include "core/without_ids.hpp"
#include "harness/run.hpp"

namespace lockstep::directed {
namespace {

using Promise = Interleaving::Promise;
using Positions = std::vector<std::size_t>;  // in the serial order; the unit that stops comes first
using DataNames = std::set<std::string>;

class InterleavingFinder {
 public:
  InterleavingFinder(const Outcome& serial, const DataNames& damaged)
      : log_(*serial.record.events),
        order_(order_in(serial.scenario)),
        units_(units_of(serial.record)),
        nodes_(node_names(serial.scenario).clients),
        damaged_(damaged) {
    DataNames written;
    for (const Unit& unit : units_) {
      for (const Touch& write : unit.writes) written.insert(data_name_of(write));
    }
    by_position_.resize(log_.units->units.size());
    for (const Unit& unit : units_) {
      if (unit.position) by_position_[*unit.position] = &unit;
    }
    std::map<DataNames, std::size_t> numbers;
    for (std::size_t i = 0; i < order_.units.size(); ++i)
      kinds_.push_back(numbers.try_emplace(kind_of(i, written), numbers.size()).first->second);
  }

  std::vector<Interleaving> find() && {
    for (std::size_t distance = 1; distance < order_.units.size(); ++distance) {
      for (std::size_t a = 0, b = distance; b < order_.units.size(); ++a, ++b) {
        add_pair(a, b);
        if (!order_.units[a].is_job() && order_.units[a].load == order_.units[b].load &&
            kinds_[a] != kinds_[b])
          add_pair(b, a);
      }
    }
    sort_stably_by(found_,
                   [](const Interleaving& one) { return std::pair(one.promise, one.rank); });
    return std::move(found_);
  }

 private:
  /// Statements on data that nobody changes, such as a driver's first queries, make no other kind.
  DataNames kind_of(std::size_t position, const DataNames& written) const {
    const OrderedUnit& ordered = order_.units[position];
    DataNames kind{ordered.is_job() ? ordered.node : std::to_string(ordered.load)};
    const Unit* const unit = by_position_[position];
    if (unit == nullptr) return kind;
    for (const auto* touches : {&unit->reads, &unit->writes}) {
      for (const Touch& touch : *touches) {
        if (!touch.is_locking && written.contains(data_name_of(touch)))
          kind.insert(without_ids(touch.event->shape));
      }
    }
    return kind;
  }

  /// The accesses of the first unit to data that the second one uses too. A third unit may decide
  /// which rows those are.
  std::set<const Touch*> shared_touches(std::size_t a, std::size_t b,
                                        bool in_any_row = false) const {
    const Unit* const first = by_position_[a];
    const Unit* const second = by_position_[b];
    std::set<const Touch*> touches;
    if (first == nullptr || second == nullptr) return touches;
    const auto add = [&](const std::vector<Touch>& own, const std::vector<Touch>& others) {
      for (const Touch& touch : own) {
        const auto meets = [&](const Touch& other) {
          return in_any_row ? touch.object() == other.object() : may_meet(touch, other);
        };
        if (!touch.is_locking && std::ranges::any_of(others, meets)) touches.insert(&touch);
      }
    };
    // A rival of the same kind that was refused here may write if it comes earlier.
    const bool is_alike = order_.units[a].load == order_.units[b].load && kinds_[a] != kinds_[b];
    for (const auto* own : {&first->reads, &first->writes, &first->misses}) {
      add(*own, second->writes);
      add(*own, second->misses);
      if (own != &first->reads) add(*own, second->reads);
    }
    if (is_alike && !touches.empty()) add(first->reads, first->writes);
    return touches;
  }

  std::vector<std::string> replicas_for(const OrderedUnit& unit) const {
    const std::string group = unit.is_job() ? unit.node : group_of_node(unit.node);
    std::vector<std::string> replicas = nodes_;
    std::erase_if(replicas, [&](const std::string& node) { return group_of_node(node) != group; });
    return replicas;
  }

  /// The load never lets the requests of one sender overlap.
  bool can_overlap(std::size_t a, std::size_t b) const {
    const OrderedUnit& one = order_.units[a];
    const OrderedUnit& other = order_.units[b];
    if (one.is_job()) return one != other || replicas_for(one).size() > 1;
    return one.load != other.load || one.sender != other.sender;
  }

  void add_pair(std::size_t a, std::size_t b) {
    // A long load has very many pairs that are all alike.
    constexpr int most_alike_pairs = 8;
    if (!can_overlap(a, b) || ++examined_[{kinds_[a], kinds_[b], order_.units[a].id,
                                           order_.units[b].id, a < b ? 1U : 0U}] > most_alike_pairs)
      return;
    DataNames shared;
    for (const Touch* touch : shared_touches(a, b))
      shared.insert(touch->event->name + data_name_of(*touch));
    const bool has_same_id = order_.units[a].id == order_.units[b].id;
    if (!seen_.emplace(kinds_[a], kinds_[b], shared, a < b, has_same_id).second) return;
    add({a, b});
    if (order_.units[b].is_job()) return;
    std::set<std::size_t> thirds{kinds_[b]};
    for (std::size_t c = b + 1; c < order_.units.size(); ++c) {
      const OrderedUnit& third = order_.units[c];
      const bool is_new = third.is_job() || (third.load != order_.units[a].load &&
                                             third.load != order_.units[b].load);
      if (c != a && is_new && !thirds.contains(kinds_[c]) && can_overlap(a, c) &&
          !shared_touches(a, c, true).empty() &&
          (by_position_[b] == nullptr || !shared_touches(b, c, true).empty()) &&
          thirds.insert(kinds_[c]).second)
        add({a, b, c});
    }
  }

  Order order_for(const Positions& chosen, bool on_one_replica) const {
    Order order = order_;
    order.stopped = std::ranges::min(chosen);
    order.rivals = chosen.size() - 1;
    order.units.resize(order.stopped);
    for (const std::size_t position : chosen) {
      OrderedUnit& unit = order.units.emplace_back(order_.units[position]);
      const std::vector<std::string> replicas = replicas_for(unit);
      if (!unit.is_job())
        unit.node =
            position == chosen.front() || on_one_replica ? replicas.front() : replicas.back();
    }
    return order;
  }

  /// The stops right after and right before an access, which differ in the locks that are held.
  std::set<std::size_t> stops_between(const std::set<WorldTime>& accesses,
                                      const std::vector<std::size_t>& visits) const {
    std::set<std::size_t> stops;
    const auto next_access = [&](std::size_t stop) {
      return accesses.upper_bound(log_.visits[visits[stop]].at);
    };
    for (std::size_t stop = 1; stop < visits.size(); ++stop) {
      const auto next = next_access(stop);
      if (next == accesses.begin() || next == accesses.end()) continue;
      if (next != next_access(stop - 1) || stop + 1 == visits.size() ||
          next != next_access(stop + 1))
        stops.insert(stop);
    }
    return stops;
  }

  void add(const Positions& chosen) {
    std::set<WorldTime> shared;
    std::set<WorldTime> damaged;
    for (const std::size_t rival : std::span(chosen).subspan(1)) {
      for (const Touch* touch : shared_touches(chosen.front(), rival, chosen.size() > 2)) {
        // A write takes its ID and its locks before its commit.
        const auto times = {touch->at, chosen.size() > 2 ? time_of(*touch->event) : touch->at};
        shared.insert(times);
        if (damaged_.contains(data_name_of(*touch))) damaged.insert(times);
      }
    }
    const std::vector<std::size_t>& visits = log_.units->units[chosen.front()].visits;
    const std::vector<UnitStatement> statements = statements_of(log_, visits);
    const std::set<std::size_t> best = stops_between(damaged, visits);
    const std::set<std::size_t> good = stops_between(shared, visits);
    const auto changes_damaged = [&](std::size_t position) {
      const Unit* const unit = by_position_[position];
      return unit != nullptr && std::ranges::any_of(unit->writes, [&](const Touch& one) {
               return damaged_.contains(data_name_of(one));
             });
    };
    const bool is_suspect = changes_damaged(chosen.front());
    std::map<Promise, std::size_t> ranks;
    const auto propose = [&](std::size_t stop, Promise promise) {
      found_.push_back(
          {order_for(chosen, promise == Promise::one_replica), promise, ranks[promise]++});
      found_.back().order.stop = statements[stop];
    };
    const bool has_choice = order_for(chosen, true) != order_for(chosen, false) &&
                            !order_.units[chosen.front()].is_job();
    // Most windows end with a write or its commit, so the later stops come first.
    for (std::size_t stop = visits.size(); stop-- > 1;) {
      const bool splits = best.contains(stop) || good.contains(stop);
      if (chosen.size() > 2) {
        if (splits) propose(stop, Promise::three_units);
      } else if (splits) {
        propose(stop, is_suspect && best.contains(stop) ? Promise::splits_damaged_data
                                                        : Promise::splits_shared_data);
        if (has_choice) propose(stop, Promise::one_replica);
      } else if (stop + 1 < visits.size() || stop == 1 || log_.visits[visits[stop]].event) {
        propose(stop, shared.empty() ? Promise::unrelated_units : Promise::other_stop);
      }
    }
  }

  const EventLog& log_;
  const Order order_;
  const std::vector<Unit> units_;
  const std::vector<std::string> nodes_;
  const DataNames& damaged_;
  std::vector<const Unit*> by_position_;  // null for a unit that sent nothing
  std::vector<std::size_t> kinds_;
  std::map<std::array<std::size_t, 5>, int> examined_;
  std::set<std::tuple<std::size_t, std::size_t, DataNames, bool, bool>> seen_;
  std::vector<Interleaving> found_;
};

}  // namespace

std::vector<Interleaving> interleavings_of(const Outcome& serial, const DataNames& damaged) {
  if (unit_log_of(serial).units.empty()) return {};
  return InterleavingFinder(serial, damaged).find();
}

}  // namespace lockstep::directed
