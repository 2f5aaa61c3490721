#pragma once
// Implements `lockstep check -o`: shows a recorded history on the same page as a simulated run.

#include <string>
#include <vector>

#include "checker/model.hpp"
#include "cli/check/incident.hpp"
#include "cli/output/folder.hpp"

namespace lockstep {

/// Returns timeline.html and history.jsonl. That history is normalized, so `lockstep check` needs
/// no options for the directory. `summary` is the text output, and `command` is what the user
/// typed.
std::vector<OutputFile> check_page_files(const LoggedIncident& incident, const Judgement& judgement,
                                         const std::string& summary, const std::string& command);

}  // namespace lockstep
