#include "harness/directed/races/race_cause.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/cut.hpp"
#include "core/sorting.hpp"
#include "core/without_ids.hpp"
#include "findings/diagnosis/cause/window.hpp"
#include "formats/protocols/secret_fields.hpp"
#include "formats/protocols/sql_lookup.hpp"
#include "formats/wording/plain.hpp"
#include "harness/directed/data_comparison.hpp"
#include "harness/directed/orders.hpp"

namespace lockstep::directed {
namespace {

/// Null if the window does not begin with a statement on some table or key.
const Event* deciding_statement_of(const Experiment& experiment) {
  const Event* const opening = control_event(experiment, opening_of(experiment));
  return opening != nullptr && !opening->accesses.empty() ? opening : nullptr;
}

Data changes_of_table(const Outcome& outcome, const std::string& table) {
  Data changes = DataFilter().changes_in(unit_log_of(outcome).data);
  std::erase_if(changes, [&](const DataItem& item) { return item.object != table; });
  return changes;
}

std::int64_t growth_of_table(const Outcome& outcome, const std::string& table) {
  std::int64_t rows = 0;
  for (const DataItem& item : changes_of_table(outcome, table)) rows += item.count;
  return rows;
}

/// " with (slug = foo)"; empty if the new rows agree in none of the columns.
std::string common_values_of(const Data& changes, const std::set<std::string>& columns) {
  std::optional<DataItem> common;
  for (const DataItem& row : changes) {
    if (row.count < 0) continue;
    if (!common) common = row;
    std::erase_if(common->fields, [&](const auto& field) {
      return !columns.contains(field.first) || std::ranges::count(row.fields, field) == 0;
    });
  }
  if (!common || common->fields.empty()) return "";
  return " with " + differences_between({}, {*common}).front().actual;
}

}  // namespace

void describe_by_lookup(Experiment& experiment, const Outcome& failed,
                        const std::vector<Outcome>& serial_runs) {
  const Event* const lookup = deciding_statement_of(experiment);
  if (lookup == nullptr || !is_sql(lookup->protocol)) return;
  const std::string& table = lookup->accesses.front().object;
  const std::int64_t rows = growth_of_table(failed, table);
  const std::int64_t usual = growth_of_table(serial_runs.front(), table);
  const auto own = std::ranges::find(experiment.differences, table, &DataDifference::object);
  if (own == experiment.differences.end() || usual < 1 || rows <= usual ||
      !std::ranges::all_of(
          serial_runs,
          [&](const Outcome& serial) { return growth_of_table(serial, table) == usual; }))
    return;
  own->expected = std::to_string(usual);
  own->actual =
      counted(static_cast<std::uint64_t>(rows), "new row") +
      common_values_of(changes_of_table(failed, table), protocols::columns_in_condition(*lookup));
  std::rotate(experiment.differences.begin(), own, std::next(own));
}

void add_cause(const Outcome& failed, RaceFacts& race) {
  constexpr std::size_t longest_lookup = 300;
  const Event* const lookup =
      failed.experiment ? deciding_statement_of(*failed.experiment) : nullptr;
  if (lookup == nullptr || failed.experiment->differences.empty()) return;
  const bool is_query = is_sql(lookup->protocol);
  race.cause = fmt::format(
      "{} after {} on {} ({})", fmt::join(failed.experiment->differences.front().names, ", "),
      lookup->name, without_ids(lookup->accesses.front().object),
      fmt::join(is_query ? protocols::columns_in_condition(*lookup) : std::set<std::string>(),
                ", "));
  if (is_query)
    race.lookup = cut(without_values(protocols::brief_query(*lookup), secret_fields_of(*lookup)),
                      longest_lookup);
}

}  // namespace lockstep::directed
