#pragma once
// What the commands that print an explained run have in common.

#include <string>

#include "cli/output/run_files.hpp"
#include "cli/verbs.hpp"
#include "reports/text/answer.hpp"

namespace lockstep {

/// The color and the detail that the terminal, -q and -v select.
reports::TextOptions text_options(const VerbContext& context, bool verbose);

/// The path of `file` in the output directory.
std::string path_in(const std::string& directory, const std::string& file);

}  // namespace lockstep
