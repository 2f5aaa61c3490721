#include "harness/directed/suspected_races.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <span>
#include <tuple>

#include "checker/work/footprint.hpp"
#include "checker/work/units.hpp"
#include "core/lower_case.hpp"
#include "core/sorting.hpp"
#include "core/without_ids.hpp"
#include "harness/directed/races/shared_rows.hpp"
#include "harness/directed/races/unit_summary.hpp"
#include "harness/run.hpp"

namespace lockstep::directed {
namespace {

using Promise = SuspectedRace::Promise;
using Positions = std::vector<std::size_t>;  // in the serial order; the unit that stops comes first
using DataNames = std::set<std::string>;

std::string data_name_of(const std::string& object) {
  return in_lower_case(without_ids(object));
}

class SuspectFinder {
 public:
  SuspectFinder(const Outcome& serial, const DataNames& damaged)
      : log_(*serial.record.events),
        order_(order_in(serial.scenario)),
        nodes_(node_names(serial.scenario).clients) {
    for (const std::string& object : damaged) damaged_.insert(data_name_of(object));
    const std::set<std::string> locks = lock_keys_in(log_);
    const auto is_of_lock = [&](const DataUse& use) {
      return use.event == nullptr && locks.contains(use.object);
    };
    std::map<DataNames, std::size_t> numbers;
    for (UnitSummary& summary : summaries_of(serial, written_objects(serial, {}), {})) {
      const DataNames kind = kind_of(order_.units[units_.size()], summary);
      kinds_.push_back(numbers.try_emplace(kind, numbers.size()).first->second);
      // The damage is in data, so a stop at a lock alone is not promising.
      units_.push_back(without_uses(std::move(summary.footprint), is_of_lock));
    }
  }

  std::vector<SuspectedRace> find() && {
    for (std::size_t distance = 1; distance < order_.units.size(); ++distance) {
      for (std::size_t a = 0, b = distance; b < order_.units.size(); ++a, ++b) {
        add_pair(a, b);
        if (!order_.units[a].is_job() && are_branches_of_one_load(a, b)) add_pair(b, a);
      }
    }
    sort_stably_by(found_,
                   [](const SuspectedRace& one) { return std::pair(one.promise, one.rank); });
    return std::move(found_);
  }

 private:
  /// Whether a read finds something makes no other kind, because few orders can be tried.
  static DataNames kind_of(const OrderedUnit& unit, const UnitSummary& summary) {
    DataNames kind = summary.writes;
    for (const auto& [object, statement] : summary.statements) kind.insert(object);
    kind.insert(unit.is_job() ? unit.node : std::to_string(unit.load));
    return kind;
  }

  bool are_branches_of_one_load(std::size_t a, std::size_t b) const {
    return order_.units[a].load == order_.units[b].load && kinds_[a] != kinds_[b];
  }

  bool meet(std::size_t a, std::size_t b, RowMatch rows) const {
    return !conflicts_of(units_[a], {units_[b]}, rows).empty();
  }

  /// The load never lets the requests of one sender overlap.
  bool can_overlap(std::size_t a, std::size_t b) const {
    const OrderedUnit& one = order_.units[a];
    const OrderedUnit& other = order_.units[b];
    if (one.is_job()) return one != other || replicas_for(one, nodes_).size() > 1;
    return one.load != other.load || one.sender != other.sender;
  }

  void add_pair(std::size_t a, std::size_t b) {
    // A long load has very many pairs that are all alike.
    constexpr int most_alike_pairs = 8;
    const std::size_t own_id = order_.units[a].id;
    const std::size_t rival_id = order_.units[b].id;
    if (!can_overlap(a, b) ||
        ++examined_[{kinds_[a], kinds_[b], own_id, rival_id, a < b ? 1U : 0U}] > most_alike_pairs)
      return;
    const ConflictShape shape = conflict_shape_of({&units_[a], kinds_[a]}, {&units_[b], kinds_[b]});
    if (!seen_.emplace(kinds_[a], shape, a < b, own_id == rival_id).second) return;
    add({a, b});
    if (order_.units[b].is_job()) return;
    std::set<std::size_t> thirds{kinds_[b]};
    for (std::size_t c = b + 1; c < order_.units.size(); ++c) {
      const OrderedUnit& third = order_.units[c];
      const bool is_new = third.is_job() || (third.load != order_.units[a].load &&
                                             third.load != order_.units[b].load);
      // A third unit may decide which rows the others use.
      if (c != a && is_new && !thirds.contains(kinds_[c]) && can_overlap(a, c) &&
          meet(a, c, RowMatch::any_rows) &&
          (log_.units->units[b].events.empty() || meet(b, c, RowMatch::any_rows)) &&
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
      const std::vector<std::string> replicas = replicas_for(unit, nodes_);
      if (!unit.is_job())
        unit.node =
            position == chosen.front() || on_one_replica ? replicas.front() : replicas.back();
    }
    return order;
  }

  void add(const Positions& chosen) {
    const std::size_t first = chosen.front();
    // An uncommitted write only blocks one rival, but a third unit may notice the ID that it drew.
    const Footprint unit = without_uses(
        units_[first], [&](const DataUse& use) { return !use.is_visible && chosen.size() == 2; });
    const RowMatch rows = chosen.size() > 2 ? RowMatch::any_rows : RowMatch::same_rows;
    std::vector<Footprint> rivals;
    for (const std::size_t rival : std::span(chosen).subspan(1)) {
      rivals.push_back(units_[rival]);
      // A rival that was refused here may do what this unit did if it comes earlier.
      if (are_branches_of_one_load(first, rival) && meet(first, rival, rows))
        rivals.push_back(unit);
    }
    const Footprint on_damaged = without_uses(
        unit, [this](const DataUse& use) { return !damaged_.contains(data_name_of(use.object)); });
    const std::vector<std::size_t> conflicts = conflicts_of(unit, rivals, rows);
    const std::set<std::size_t> best = stops_around(conflicts_of(on_damaged, rivals, rows));
    std::set<std::size_t> good = stops_around(conflicts);
    for (const UnitStatement& stop : stops_of(unit, rivals, rows)) {
      const auto found = std::ranges::find(unit.statements, stop, &FootprintStatement::place);
      good.insert(static_cast<std::size_t>(found - unit.statements.begin()));
    }
    std::map<Promise, std::size_t> ranks;
    const auto propose = [&](std::size_t stop, Promise promise) {
      found_.push_back(
          {order_for(chosen, promise == Promise::one_replica), promise, ranks[promise]++});
      found_.back().order.stop = unit.statements[stop].place;
    };
    const bool has_choice =
        order_for(chosen, true) != order_for(chosen, false) && !order_.units[first].is_job();
    const std::vector<std::size_t>& visits = log_.units->units[first].visits;
    // Most windows end with a write or its commit, so the later stops come first.
    for (std::size_t stop = visits.size(); stop-- > 1;) {
      const bool splits = best.contains(stop) || good.contains(stop);
      if (chosen.size() > 2) {
        if (splits) propose(stop, Promise::three_units);
      } else if (splits) {
        propose(stop, on_damaged.writes() && best.contains(stop) ? Promise::splits_damaged_data
                                                                 : Promise::splits_shared_data);
        if (has_choice) propose(stop, Promise::one_replica);
      } else if (stop + 1 < visits.size() || stop == 1 || log_.visits[visits[stop]].event) {
        propose(stop, conflicts.empty() ? Promise::unrelated_units : Promise::other_stop);
      }
    }
  }

  const EventLog& log_;
  const Order order_;
  const std::vector<std::string> nodes_;
  DataNames damaged_;
  std::vector<Footprint> units_;
  std::vector<std::size_t> kinds_;
  std::map<std::array<std::size_t, 5>, int> examined_;
  std::set<std::tuple<std::size_t, ConflictShape, bool, bool>> seen_;
  std::vector<SuspectedRace> found_;
};

}  // namespace

std::vector<SuspectedRace> suspected_races_in(const Outcome& serial, const DataNames& damaged) {
  if (unit_log_of(serial).units.empty()) return {};
  return SuspectFinder(serial, damaged).find();
}

}  // namespace lockstep::directed
