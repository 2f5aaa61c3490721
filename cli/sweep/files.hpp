#pragma once
// What `sweep` and `campaign` both write.

#include <string>
#include <vector>

#include "cli/output/folder.hpp"
#include "engine/sweep/sweep_findings.hpp"
#include "formats/syntax/json_writer.hpp"

namespace lockstep {

/// The JSON fields about runs in which a real program failed and was restarted.
void add_program_errors(JsonWriter& json, const SweepResult& result);

/// index.html, the files of each finding, and failure.N.toml for each distinct failure.
std::vector<OutputFile> sweep_files(const FinishedSweep& sweep, const TestReport& report,
                                    const std::string& directory);

}  // namespace lockstep
