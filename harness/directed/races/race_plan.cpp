#include "harness/directed/races/race_plan.hpp"

#include <algorithm>
#include <map>
#include <span>

#include "core/sorting.hpp"
#include "harness/directed/races/branches.hpp"
#include "harness/directed/races/minor_data.hpp"
#include "harness/directed/races/rivals.hpp"
#include "harness/directed/races/shared_rows.hpp"

namespace lockstep::directed {
namespace {

constexpr std::size_t most_triples_of_unit = 2;

/// The races of two different units, from the most to the least likely to do damage.
enum class PairRank : std::uint8_t { two_writers, with_reader, rare_branch, only_bookkeeping };

class RacePlanner {
 public:
  RacePlanner(const Flows& flows, const Recording& recording, bool compares_data)
      : flows_(flows), compares_data_(compares_data), branches_(flows, recording), list_(flows) {}

  RacePlan plan(const std::vector<Scenario>& saved) && {
    for (std::size_t i = 0; i < saved.size(); ++i) list_.add_saved(saved[i], i);
    const std::size_t first_unsaved = list_.groups().size();
    for (const Variants& branch : branches_.all()) add_races_with_itself(branch);
    for (const Variants& branch : branches_.all()) {
      for (const Example* example : branch) add_race_with_cause(*example);
    }
    const std::size_t first_pair = list_.groups().size();
    std::vector<const Variants*> paired = branches_.main();
    paired.insert(paired.end(), branches_.rare().begin(), branches_.rare().end());
    for (std::size_t a = 0; a < branches_.main().size(); ++a) {
      for (std::size_t b = a + 1; b < branches_.main().size(); ++b)
        add_pair(*branches_.main()[a], *branches_.main()[b], false);
    }
    for (std::size_t b = branches_.main().size(); b < paired.size(); ++b) {
      for (std::size_t a = 0; a < b; ++a) add_pair(*paired[a], *paired[b], true);
    }
    list_.sort_from(first_pair, [this](const RaceGroup& group) { return ranks_.at(group.name); });
    put_likely_recorded_races_first(first_unsaved, first_pair);
    add_pairs_on_shared_rows();
    for (const Variants* branch : branches_.main()) add_race_after_other_loads(*branch->front());
    for (const Variants* branch : branches_.main()) add_races_of_series(*branch->front());
    for (const Variants* branch : branches_.main()) add_race_on_memory(*branch);
    for (const Variants* branch : paired) add_races_with_jobs(*branch->front());
    for (const Variants* branch : branches_.main()) add_triples(*branch->front());
    return {list_.take_batches(), lone_writers()};
  }

 private:
  OrderedUnit unit_of(const Example& example) const { return directed::unit_of(flows_, example); }

  std::set<std::string> lone_writers() const {
    std::set<std::string> names;
    for (const Variants& branch : branches_.all()) {
      const OrderedUnit unit = unit_of(*branch.front());
      if (!unit.is_job() && !branch.front()->summary.changes.empty() &&
          !list_.has_load(unit.load) && !flows_.is_recorded(unit))
        names.insert(flows_.name_of(unit));
    }
    return names;
  }

  /// A recording has many variants of a request, and a thousand pairs. Two writes to the same path
  /// race as often as a request and its repeat do, so those come first, with the cheapest ahead.
  void put_likely_recorded_races_first(std::size_t first, std::size_t first_pair) {
    if (on_one_path_.empty()) return;
    std::map<std::string, std::uint64_t> costs;
    for (std::size_t i = first; i < list_.groups().size(); ++i) {
      const RaceGroup& group = list_.groups()[i];
      if (i < first_pair || on_one_path_.contains(group.name))
        costs[group.name] = expected_experiments({group});
    }
    list_.sort_from(first, [&](const RaceGroup& group) {
      return costs.contains(group.name) ? costs.at(group.name) : UINT64_MAX;
    });
  }

  /// The same bytes twice, or two workers with one job.
  void add_repeat(const Example& example) {
    const LoadEvidence& load = flows_.load_of(example.request);
    const bool is_job = unit_of(example).is_job();
    if (!is_job && (!compares_data_ || !load.differs_by_request || load.senders < 2)) return;
    std::optional<Order> order = order_for(flows_, {example});
    order->units.emplace_back(OrderedUnit(order->units.back())).is_repeat = !is_job;
    list_.add(order, stops_between(example, example) / 2, true, true);
  }

  void add_races_with_itself(const Variants& branch) {
    const Example& first = *branch.front();
    const bool is_recorded = flows_.is_recorded(first.request);
    if (!first.summary.footprint.writes() &&
        (is_recorded || std::ranges::count(branches_.main(), &branch) == 0))
      return;
    Race* const race =
        list_.add(order_for(flows_, {first, first}), stops_between(first, first) / 2, true, true);
    note_shape_of_own_race(first);
    if (race != nullptr) race->must_succeed = first.summary.has_succeeded && first.position == 0;
    if (stops_between(first, first) == 0 && !is_recorded) return;
    add_repeat(first);
    for (const Example* other : std::span(branch).subspan(is_recorded ? 1 : branch.size())) {
      list_.add(order_for(flows_, {*other, *other}), stops_between(*other, *other) / 2, true, true);
      list_.add(order_for(flows_, {first, *other}),
                stops_between(first, *other, RowMatch::any_rows), false);
    }
    // An ID may be an argument, such as an amount, and then any two may be the wrong ones.
    for (std::size_t b = 1; b < branch.size(); ++b) {
      for (const Example* earlier : std::span(branch).first(b)) {
        const std::size_t stops = stops_between(*earlier, *branch[b]);
        if (earlier->request.id == branch[b]->request.id || stops == 0) continue;
        shapes_.insert(shape_of(*earlier, *branch[b]));
        list_.add(order_for(flows_, {*earlier, *branch[b]}), stops, false);
      }
    }
    if (!is_recorded && std::ranges::count(branches_.main(), &branch) > 0)
      add_race_with_other_id(branch);
  }

  /// One ID may have used up what all compete for, so that no other has taken this branch.
  void add_race_with_other_id(const Variants& branch) {
    const Example& first = *branch.front();
    const std::size_t ids = flows_.load_of(first.request).ids.size();
    const auto has_first_id = [&](const Example* one) {
      return one->request.id == first.request.id;
    };
    if (ids < 2 || !std::ranges::all_of(branch, has_first_id)) return;
    Example other = first;
    other.request.id = first.request.id % ids + 1;
    list_.add(order_for(flows_, {first, other}), stops_between(first, first), false);
  }

  /// Both run in the state before the cause, such as that with one free place.
  void add_race_with_cause(Example example) {
    const std::shared_ptr<const Example> cause = example.cause;
    if (!cause) return;
    example.state = cause->state;
    const bool is_alike = flows_.name_of(unit_of(*cause)) == flows_.name_of(unit_of(example));
    const std::size_t stops =
        is_alike ? stops_between(*cause, *cause) : stops_between(*cause, example);
    if (stops == 0 && !(is_alike && stops_between(*cause, example) > 0)) return;
    const bool is_symmetric = is_alike && cause->request.id == example.request.id;
    list_.add(order_for(flows_, {*cause, example}), stops, is_symmetric, is_alike);
    if (is_alike) add_repeat(*cause);
  }

  static PairRank rank_of(const std::vector<Example>& pair, bool is_rare) {
    const Footprint& first = main_footprint_of(pair[0]);
    const Footprint& second = main_footprint_of(pair[1]);
    if (conflicts_of(first, {second}, RowMatch::any_rows).empty())
      return PairRank::only_bookkeeping;
    if (is_rare || stops_between(pair[0], pair[1], RowMatch::any_rows) == 0)
      return PairRank::rare_branch;
    return first.writes() && second.writes() ? PairRank::two_writers : PairRank::with_reader;
  }

  /// Generated IDs may differ between two examples on one object, and be equal on two objects. So
  /// recorded requests meet both in their smallest state and where their rows are the same.
  void add_pair(const Variants& one, const Variants& other, bool is_rare) {
    if (weight_of_pair(*one.front(), *other.front(), RowMatch::any_rows) == 0) return;
    if (!flows_.is_recorded(one.front()->request) && !flows_.is_recorded(other.front()->request)) {
      // Each ID has its own data, in which a race may do no harm, as with a free order.
      for (const Example* unit : one)
        add_pair(pair_with_id_of(flows_, *unit, other), false, is_rare);
      if (!aimed_at(flows_, *other.front(), *one.front()))
        add_pair(closest_pair_of(one, other), false, is_rare);
      return;
    }
    for (const RowMatch rows : {RowMatch::any_rows, RowMatch::same_rows})
      add_pair(recorded_pair_of(flows_, one, other, rows), true, is_rare);
  }

  /// Two units that only write back what they have read leave nothing for each other to notice.
  void add_pair(const std::vector<Example>& pair, bool is_recorded, bool is_rare) {
    if (pair.empty()) return;
    if (!is_recorded) shapes_.insert(shape_of(pair[0], pair[1]));
    const PairRank rank = rank_of(pair, is_rare);
    if (rank == PairRank::only_bookkeeping && only_refresh_alike(pair[0], pair[1])) return;
    const std::optional<Order> order = order_for(flows_, pair);
    if (list_.add(order, stops_between(pair[0], pair[1], RowMatch::any_rows), false) == nullptr)
      return;
    const std::string group = list_.name_of_group(*order);
    PairRank& known = ranks_.try_emplace(group, rank).first->second;
    known = std::min(known, rank);
    const auto path_of = [this](const Example& example) {
      const std::string name = flows_.name_of(example.request);
      return name.substr(name.find(' ') + 1);
    };
    if (is_recorded && rank == PairRank::two_writers && path_of(pair[0]) == path_of(pair[1]))
      on_one_path_.insert(group);
  }

  UnitOfBranch with_branch(const Example& example) const {
    return {&example.summary.footprint, branches_.number_of(example)};
  }

  ConflictShape shape_of(const Example& one, const Example& other) const {
    return conflict_shape_of(with_branch(one), with_branch(other));
  }

  /// Its rival is the next request of its load with the same ID.
  void note_shape_of_own_race(const Example& first) {
    const auto next = std::ranges::find_if(branches_.further_units(), [&](const Example& one) {
      return branches_.number_of(one) == branches_.number_of(first) &&
             one.request.id == first.request.id && one.request.request > first.request.request;
    });
    if (!flows_.load_of(first.request).differs_by_request) {
      shapes_.insert(shape_of(first, first));
    } else if (next != branches_.further_units().end()) {
      shapes_.insert(shape_of(first, *next));
    }
  }

  /// One race for each further way in which two written requests conflict.
  void add_pairs_on_shared_rows() {
    Variants all;
    for (const Variants& branch : branches_.all()) {
      std::ranges::copy_if(branch, std::back_inserter(all), [this](const Example* one) {
        return !flows_.is_recorded(one->request) && !unit_of(*one).is_job();
      });
    }
    for (const Example& unit : branches_.further_units()) all.push_back(&unit);
    std::vector<UnitOfBranch> units;
    for (const Example* one : all) units.push_back(with_branch(*one));
    for (const auto& [a, b] : pairs_on_shared_rows(units)) {
      const std::size_t stops = stops_between(*all[a], *all[b]);
      if (stops > 0 && !is_same_flow(all[a]->request, all[b]->request) &&
          shapes_.insert(conflict_shape_of(units[a], units[b])).second)
        list_.add(order_for(flows_, {*all[a], *all[b]}), stops, false);
    }
  }

  /// In its smallest state, a request may have nothing to do, as a payout before any sale has.
  void add_race_after_other_loads(Example unit) {
    if (unit.summary.changes.empty()) return;
    const bool is_recorded = flows_.is_recorded(unit.request);
    const std::size_t known = unit.state.size();
    for (const Variants* branch : branches_.main()) {
      const Example other = aimed_at(flows_, *branch->front(), unit).value_or(*branch->front());
      const bool comes_before = is_recorded ? other.request.load < unit.request.load
                                            : other.request.load != unit.request.load;
      if (!comes_before || flows_.is_recorded(other.request) != is_recorded ||
          other.summary.changes.empty() || other.state.size() > most_flows_of_shared_state ||
          std::ranges::count(unit.state, other.request.load, &OrderedUnit::load) > 0 ||
          conflicts_of(main_footprint_of(unit), {main_footprint_of(other)}, RowMatch::any_rows)
              .empty())
        continue;
      unit.state.insert(unit.state.end(), other.state.begin(), other.state.end());
      unit.state.push_back(other.request);
    }
    if (is_recorded) {
      sort_stably_by(unit.state, &OrderedUnit::load);
      unit.state.erase(std::ranges::unique(unit.state, {}, &OrderedUnit::load).begin(),
                       unit.state.end());
    }
    const std::size_t stops = stops_between(unit, unit) / 2;
    if (unit.state.size() > known && stops > 0)
      list_.add(order_for(flows_, {unit, unit}), stops, true, true);
  }

  /// A step may send back what an earlier one has read, as the form of an editor does.
  void add_races_of_series(const Example& step) {
    if (!compares_data_ || unit_of(step).step < 2 || step.summary.changes.empty()) return;
    for (const Variants* branch : branches_.main()) {
      const Example rival = aimed_at(flows_, *branch->front(), step).value_or(*branch->front());
      if (unit_of(rival).is_job() || rival.summary.changes.empty() || !meets_series_of(step, rival))
        continue;
      std::vector<Example> pair{step, rival};
      for (Example& one : pair) one.position = 0;
      std::optional<Order> order = order_for(flows_, pair);
      if (!order) continue;
      for (OrderedUnit& unit : std::span(order->units).subspan(order->compared_from)) unit.step = 0;
      list_.add(order, 1, true);
    }
  }

  /// Whether the rival writes what a step before this one may use.
  bool meets_series_of(const Example& step, const Example& rival) const {
    return std::ranges::any_of(branches_.all(), [&](const Variants& branch) {
      const Example& earlier = *branch.front();
      return earlier.request.load == step.request.load && earlier.position < step.position &&
             weight_of_pair(earlier, rival, RowMatch::any_rows) > 0;
    });
  }

  /// Two threads may mix up their requests in memory, even if they use different data or only read.
  /// That shows only if the requests differ, so the rival is a variant that does something else.
  void add_race_on_memory(const Variants& branch) {
    const Example& first = *branch.front();
    const auto differs = [&](const Example* other) {
      const bool is_other_request =
          other->request.load != first.request.load || other->request.id != first.request.id;
      return is_other_request && other->summary.results() != first.summary.results();
    };
    const auto other = std::ranges::find_if(branch, differs);
    const std::size_t statements = first.summary.footprint.statements.size();
    if (other == branch.end() || unit_of(first).is_job()) return;
    const std::optional<Order> order = order_for(flows_, {first, **other});
    if (!order) return;
    list_.add(order, statements, true);
    list_.race_of(*order).stops_everywhere = true;
  }

  /// A job can begin while its own request is still open, or follow a rival at once.
  void add_races_with_jobs(const Example& unit) {
    for (const Variants* branch : branches_.main()) {
      const Example& job = *branch->front();
      if (!unit_of(job).is_job() || flows_.load_of(job.request).steps.size() > 1) continue;
      const auto request = std::ranges::find_if(branches_.all(), [&](const Variants& one) {
        return one.front()->request == job.request && one.front()->position == 0;
      });
      if (request == branches_.all().end()) continue;
      const std::size_t stops =
          stops_of(unit.summary.footprint,
                   {request->front()->summary.footprint, job.summary.footprint})
              .size();
      if (stops == 0) continue;
      std::optional<Order> order = order_for(flows_, {unit});
      order->units.push_back(unit_of(job));
      if (request->front() == &unit) list_.add(order, stops, true);
      order = order_for(flows_, {unit, *request->front()});
      if (order) order->units.push_back(unit_of(job));
      list_.add(order, stops + serial_experiments, true);
    }
  }

  /// Three requests show more than their pairs if each meets the next one in a single statement.
  void add_triples(const Example& unit) {
    if (flows_.is_recorded(unit.request) && !main_footprint_of(unit).writes()) return;
    std::vector<std::pair<const Example*, std::size_t>> rivals;
    for (const Variants* branch : branches_.main()) {
      const Example& rival = *branch->front();
      const std::vector<std::size_t> places =
          conflicts_of(main_footprint_of(unit), {main_footprint_of(rival)});
      if (places.size() == 1 && rival.request.load != unit.request.load && !unit_of(rival).is_job())
        rivals.emplace_back(&rival, places.front());
    }
    std::size_t count = 0;
    for (const auto& [early, early_place] : rivals) {
      for (const auto& [late, late_place] : rivals) {
        if (early_place >= late_place ||
            conflicts_of(main_footprint_of(*early), {main_footprint_of(*late)}).empty())
          continue;
        if (++count <= most_triples_of_unit)
          list_.add(order_for(flows_, {unit, *early, *late}), 1 + serial_experiments, true);
      }
    }
  }

  const Flows& flows_;
  const bool compares_data_;
  const Branches branches_;
  RaceList list_;
  std::set<ConflictShape> shapes_;         // of the planned races of written loads
  std::map<std::string, PairRank> ranks_;  // of the groups with two different units
  std::set<std::string> on_one_path_;
};

}  // namespace

RacePlan plan_races(const Flows& flows, const Recording& recording,
                    const std::vector<Scenario>& saved, bool compares_data) {
  return RacePlanner(flows, recording, compares_data).plan(saved);
}

}  // namespace lockstep::directed
