#pragma once
// The keys of [programs] that a user can change with --set.

#include <string>
#include <string_view>
#include <vector>

#include "core/result.hpp"
#include "core/scenario.hpp"

namespace lockstep {

/// Those that have an effect on this scenario. It has none unless it runs real programs.
std::vector<std::string> program_options_of(const Scenario& scenario);

/// `name` must be a key of [programs].
Result<void> set_program_option(ProgramRun& programs, std::string_view name,
                                const std::string& text);
/// Does nothing unless `name` is a key of [programs].
void copy_program_option(std::string_view name, const ProgramRun& from, ProgramRun& to);

}  // namespace lockstep
