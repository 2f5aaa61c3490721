#pragma once
// -o of `lockstep check`: the recording on the page that runs have.

#include <string>
#include <vector>

#include "checker/model.hpp"
#include "cli/check/incident.hpp"
#include "cli/output/folder.hpp"

namespace lockstep {

/// timeline.html, and the recording itself as history.jsonl, settled: `lockstep check` of the
/// folder needs no options. `words` is what was said of it, `command` what was typed.
std::vector<OutputFile> check_files(const Incident& incident, const Judgement& judgement,
                                    const std::string& words, const std::string& command);

}  // namespace lockstep
