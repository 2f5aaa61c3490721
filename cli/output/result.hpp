#pragma once
// How a command prints and saves its report, and the exit code that follows from it.

#include <string>
#include <vector>

#include "cli/output/run_files.hpp"
#include "cli/verbs.hpp"
#include "reports/text/answer.hpp"

namespace lockstep {

/// That of the status, but an interrupt, an error in Lockstep and runs that differ have their own.
/// With --expect violation, any violation gives 0, or else a required one if the user named some.
ExitCode exit_code_of(const TestReport& report, bool expects_violation = false);

/// The color and the detail that the terminal, -q and -v select.
reports::TextOptions text_options(const VerbContext& context, bool verbose);

/// `page` is the path of the HTML report, and `evidence` has complete lines. Both may be empty.
std::string result_text(const TestReport& report, ExitCode code, const VerbContext& context,
                        const std::string& page = {}, const std::string& evidence = {});

/// Writes the directory of -o. With --json, it names the directory on stderr.
Checked<void> save_output(const std::string& directory, const std::vector<OutputFile>& files,
                          const VerbContext& context);

/// The path of `file` in the output directory.
std::string path_in(const std::string& directory, const std::string& file);
/// The same, but empty without a directory.
std::string page_in(const std::string& directory, const std::string& file);

}  // namespace lockstep
