// lockstep manual, man and completion: print or write the generated documentation.
#include <fmt/core.h>

#include <filesystem>

#include "cli/help/man_page.hpp"
#include "cli/output/file.hpp"
#include "cli/reference/markdown.hpp"
#include "cli/reference/pages.hpp"
#include "cli/verbs.hpp"
#include "completion_files.hpp"
#include "engine/build.hpp"
#include "formats/history/detect.hpp"
#include "formats/wording/plain.hpp"

namespace lockstep {
namespace {

/// The directory may hold handwritten pages too, so it has no manifest.
Checked<ExitCode> write_reference(const std::filesystem::path& directory,
                                  const Terminal& terminal) {
  const std::vector<OutputFile> pages = reference::all_pages();
  std::error_code ignored;  // Writing a page reports it.
  for (const OutputFile& page : pages) {
    const std::filesystem::path path = directory / page.name;
    if (std::filesystem::exists(path, ignored) &&
        !reference::is_generated(read_file(path).value_or(""))) {
      return wrong_usage("the reference would replace a file that Lockstep did not generate", path,
                         "move that file, or choose another directory with -o");
    }
  }
  for (const OutputFile& page : pages) {
    const std::filesystem::path path = directory / page.name;
    std::filesystem::create_directories(path.parent_path(), ignored);
    const Checked<void> written = write_whole_file(path, page.content);
    if (!written) return complain(written.error());
  }
  if (!terminal.quiet)
    terminal.err << fmt::format("saved {} pages to {}\n", pages.size(),
                                printable(directory.string()));
  return ExitCode::met;
}

}  // namespace

Checked<ExitCode> write_manual(const ManualRequest& request, VerbContext context) {
  if (request.form == "markdown") {
    if (!request.output.empty()) return write_reference(request.output, context.terminal);
    return wrong_usage("the Markdown reference needs an output directory", {},
                       "run 'lockstep manual markdown -o reference'");
  }
  if (!request.output.empty())
    return wrong_usage("-o works only with the format markdown", {},
                       "redirect the output to a file");
  if (request.form == "man") context.terminal.out << help::man_page(build_version());
  for (const auto& script : completion_files::files) {
    if (script.name == "completion." + request.form) context.terminal.out << script.text;
  }
  return ExitCode::met;
}

}  // namespace lockstep
