#include "engine/fault_names.hpp"

#include <algorithm>
#include <boost/algorithm/string/split.hpp>

#include "harness/injection/named_faults.hpp"
#include "harness/matrix/columns.hpp"

namespace lockstep {
namespace {

std::vector<std::string> split_at_commas(std::string_view list) {
  std::vector<std::string> names;
  if (!list.empty()) boost::split(names, list, [](char letter) { return letter == ','; });
  return names;
}

bool is_in(std::string_view list, std::string_view name) {
  return std::ranges::count(split_at_commas(list), name) > 0;
}

template <class Predicate>
std::vector<const FaultType*> rows_where(Predicate matches) {
  std::vector<const FaultType*> rows;
  for (const FaultType& row : fault_table) {
    if (matches(row)) rows.push_back(&row);
  }
  return rows;
}

}  // namespace

std::vector<const FaultType*> faults_named(std::string_view name) {
  const auto column = std::ranges::find(matrix_columns(), name, &MatrixColumn::code);
  if (column != matrix_columns().end())
    name = column->former_name.empty() ? column->name : column->former_name;
  auto rows = rows_where(
      [&](const FaultType& row) { return row.name == name || is_in(row.aliases.others, name); });
  if (rows.empty())
    rows = rows_where([&](const FaultType& row) { return is_in(row.aliases.kinds, name); });
  if (!rows.empty()) return rows;
  return rows_where([&](const FaultType& row) {
    return is_in(row.aliases.matrix_columns, name) || is_in(row.aliases.library_column, name);
  });
}

std::vector<std::string> translate_fault(std::string_view name,
                                         std::string_view FaultAliases::* list) {
  std::vector<std::string> names;
  for (const FaultType* row : faults_named(name)) {
    for (std::string& one : split_at_commas(row->aliases.*list)) {
      if (std::ranges::count(names, one) == 0) names.push_back(std::move(one));
    }
  }
  return names;
}

std::vector<std::string> translate_faults(const std::vector<std::string>& names,
                                          std::string_view FaultAliases::* list,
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

std::vector<std::string> drawn_faults(const std::vector<std::string>& words) {
  std::vector<std::string> names;
  for (const std::string& word : words) {
    const std::vector<const FaultType*> rows = faults_named(word);
    if (find_fault_kind(word) != nullptr || rows.empty()) {
      names.push_back(word);
      continue;
    }
    for (const FaultType* row : rows) {
      // A late release is what a pause can lead to.
      const std::string_view own =
          row->id == FaultId::late_release ? name_of(FaultId::pause) : row->name;
      const std::string_view name = find_named_fault(own) != nullptr ? own : row->aliases.kinds;
      if (std::ranges::count(names, name) == 0) names.emplace_back(name);
    }
  }
  return names;
}

std::vector<std::string> all_fault_names() {
  std::vector<std::string> names;
  for (const FaultType& row : fault_table) {
    for (const std::string_view list : {row.name, row.aliases.kinds, row.aliases.matrix_columns}) {
      for (std::string& one : split_at_commas(list)) {
        if (std::ranges::count(names, one) == 0) names.push_back(std::move(one));
      }
    }
  }
  return names;
}

}  // namespace lockstep
