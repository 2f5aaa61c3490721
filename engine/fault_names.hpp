#pragma once
// Translates the names of faults, so that every command accepts those of the others.

#include <string>
#include <string_view>
#include <vector>

#include "findings/fault_table.hpp"

namespace lockstep {

/// The rows with this name, column or other alias. Otherwise, those that inject this kind.
std::vector<const FaultType*> faults_named(std::string_view name);

/// What `name` is called in another list of the table; empty if it has no name there.
std::vector<std::string> translate_fault(std::string_view name,
                                         std::string_view FaultAliases::* list);

/// Translates each of `names` for which `is_known` is false, unless it has no translation.
std::vector<std::string> translate_faults(const std::vector<std::string>& names,
                                          std::string_view FaultAliases::* list,
                                          bool (*is_known)(const std::string& name));

/// The words of `--faults` as DrawOptions::faults has them: kinds, and names that are narrower than
/// their kinds. An unknown word stays as it is.
std::vector<std::string> drawn_faults(const std::vector<std::string>& words);

std::vector<std::string> all_fault_names();

}  // namespace lockstep
