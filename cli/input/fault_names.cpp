#include "cli/input/fault_names.hpp"

#include <algorithm>

#include "cli/grammar/command.hpp"
#include "harness/matrix/columns.hpp"

namespace lockstep {
namespace {

using grammar::split_at_commas;

constexpr FaultNames fault_name_table[] = {
    {"contention", "none", "no-fault", "none"},
    {"pause", "gc-pause", "client-pause", "pause", "gc-pause"},
    {"long-work", "long-work", "long-work", "work"},
    {"partition", "partition", "client-partition,one-way-partition", "cut"},
    {"delayed-write", "delay", "delayed-write", ""},
    {"late-reply", "delay", "slow-acquire-reply", ""},
    {"late-release", "gc-pause", "client-pause", "pause"},
    {"connection-reset", "connection-reset", "", "reset"},
    {"packet-loss", "loss", "loss-with-retry", "network", "loss-and-delay"},
    {"message-delay", "delay", "slow-network", "network", "loss-and-delay"},
    {"redis-error", "redis-error", "", ""},
    {"sql-error", "sql-error", "", "errors", "failed-calls"},
    {"sql-timeout", "sql-error", "", "errors", "failed-calls"},
    {"http-error", "http-error", "", "errors", "failed-calls"},
    {"release-race", "release-race", "", "race"},
    {"failover", "crash,power-loss,partition", "failover", "failover"},
    {"server-restart", "crash,power-loss", "server-restart", "restart"},
    {"server-pause", "gc-pause", "", "", "process-pause"},
    {"server-partition", "partition", "", ""},
    {"slow-disk", "slow-disk", "", "commits"},
    {"disk-error", "disk-error", "", ""},
    {"membership", "membership", "", ""},
    {"state-loss", "state-loss", "server-state-loss", "disk"},
    {"server-clock-jump", "clock-jump", "server-clock-forward,server-clock-back", "clock"},
    {"client-clock-jump", "clock-jump", "client-clock-jump", "client-clock"},
    {"clock-drift", "clock-drift", "small-drift,large-drift", ""},
    {"client-crash", "crash", "client-crash", "crash"},
    {"sigterm", "sigterm", "", "sigterm"},
};

bool is_in(std::string_view list, std::string_view name) {
  return std::ranges::count(split_at_commas(list), name) > 0;
}

template <class Predicate>
std::vector<const FaultNames*> rows_where(Predicate matches) {
  std::vector<const FaultNames*> rows;
  for (const FaultNames& row : fault_name_table) {
    if (matches(row)) rows.push_back(&row);
  }
  return rows;
}

}  // namespace

std::vector<const FaultNames*> faults_named(std::string_view name) {
  const auto column = std::ranges::find(matrix_columns(), name, &MatrixColumn::code);
  if (column != matrix_columns().end()) name = column->name;
  auto rows = rows_where(
      [&](const FaultNames& row) { return row.risk == name || is_in(row.aliases, name); });
  if (rows.empty())
    rows = rows_where([&](const FaultNames& row) { return is_in(row.kinds, name); });
  if (!rows.empty()) return rows;
  return rows_where(
      [&](const FaultNames& row) { return is_in(row.columns, name) || is_in(row.trial, name); });
}

std::vector<std::string> translate_fault(std::string_view name,
                                         std::string_view FaultNames::* list) {
  std::vector<std::string> names;
  for (const FaultNames* row : faults_named(name)) {
    for (std::string& one : split_at_commas(row->*list)) {
      if (std::ranges::count(names, one) == 0) names.push_back(std::move(one));
    }
  }
  return names;
}

std::vector<std::string> translate_faults(const std::vector<std::string>& names,
                                          std::string_view FaultNames::* list,
                                          bool (*is_known)(const std::string& name)) {
  std::vector<std::string> all;
  for (const std::string& name : names) {
    std::vector<std::string> others = translate_fault(name, list);
    if (is_known(name) || others.empty()) {
      all.push_back(name);
      continue;
    }
    std::erase_if(others, [&](const std::string& one) { return std::ranges::count(all, one) > 0; });
    all.insert(all.end(), others.begin(), others.end());
  }
  return all;
}

std::vector<std::string> all_fault_names() {
  std::vector<std::string> names;
  for (const FaultNames& row : fault_name_table) {
    for (const std::string_view list : {row.risk, row.kinds, row.columns}) {
      for (std::string& one : split_at_commas(list)) {
        if (std::ranges::count(names, one) == 0) names.push_back(std::move(one));
      }
    }
  }
  return names;
}

}  // namespace lockstep
