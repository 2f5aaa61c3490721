#pragma once
// A violation made small: found, shrunk, measured, and told.

#include <optional>
#include <string>
#include <vector>

#include "cli/output/folder.hpp"
#include "cli/output/run_files.hpp"
#include "cli/verbs.hpp"
#include "engine/shrunk_run.hpp"

namespace lockstep {

/// A saved scenario by its name, or a saved run.
Checked<Scenario> violating_scenario(const std::string& word);
/// The property that was asked for; else, of a saved scenario, the one that it is kept for. Empty:
/// the first that breaks.
std::string property_meant(const std::string& word, const std::string& asked);
/// Advice for who gave a run that violates nothing: the same under other seeds.
std::string how_to_find_one(const Scenario& scenario, const std::string& word,
                            const VerbContext& context);
/// Is there a property of that name? An empty one will do.
Checked<void> check_property(const std::string& name);

/// "4 clients, 5 faults and 60 s became 2 clients, 1 fault, 1 operation each and 13 s; ...".
std::string tell(const ShrunkRun& run);
std::string json_of(const ShrunkRun& run);

/// The smallest run with its reports, as any saved run; the one that was found as found.toml; and
/// shrink.json.
std::vector<OutputFile> files_of(const ShrunkRun& run, const ExplainedRun& smallest);

}  // namespace lockstep
