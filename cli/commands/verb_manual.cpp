// lockstep man and completion: print the man page or a completion script.
#include "cli/help/man_page.hpp"
#include "cli/verbs.hpp"
#include "completion_files.hpp"
#include "engine/build.hpp"

namespace lockstep {

Checked<ExitCode> write_manual(const ManualRequest& request, VerbContext context) {
  if (request.form == "man") context.terminal.out << help::man_page(build_version());
  for (const auto& script : completion_files::files) {
    if (script.name == "completion." + request.form) context.terminal.out << script.text;
  }
  return ExitCode::met;
}

}  // namespace lockstep
