#pragma once
// One table of the names of faults, so that every command accepts those of the others.

#include <string>
#include <string_view>
#include <vector>

namespace lockstep {

/// One thing that goes wrong. Lists are separated by commas.
struct FaultNames {
  std::string_view risk;     // for `test`, as in `lockstep list risks`
  std::string_view kinds;    // for `run` and `sweep`, as in `lockstep list faults`
  std::string_view columns;  // for `matrix`
  std::string_view trial;    // for `libraries`
  std::string_view aliases{};
};

/// The rows with this risk, column, trial or alias. Otherwise, those that inject this kind.
std::vector<const FaultNames*> faults_named(std::string_view name);

/// What `name` is called in another list of the table; empty if it has no name there.
std::vector<std::string> translate_fault(std::string_view name,
                                         std::string_view FaultNames::* list);

/// Translates each of `names` for which `is_known` is false, unless it has no translation.
std::vector<std::string> translate_faults(const std::vector<std::string>& names,
                                          std::string_view FaultNames::* list,
                                          bool (*is_known)(const std::string& name));

std::vector<std::string> all_fault_names();

}  // namespace lockstep
