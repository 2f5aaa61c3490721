// lockstep playground: opens or saves a self-contained HTML page that runs the simulator. The page
// is built and installed next to the executable.
#include <filesystem>

#include "cli/browse/browser.hpp"
#include "cli/browse/playground_location.hpp"
#include "cli/output/file.hpp"
#include "cli/verbs.hpp"
#include "formats/syntax/json_writer.hpp"
#include "formats/wording/plain.hpp"

namespace lockstep {

namespace fs = std::filesystem;

Checked<ExitCode> open_playground(const PlaygroundRequest& request, VerbContext context) {
  fs::path page = playground_page();
  if (page.empty()) {
    return complain({ExitCode::bad_file,
                     "this copy of Lockstep does not include the playground",
                     {},
                     {},
                     "run `./dev playground` in the source checkout, and install again"});
  }
  if (!request.file.empty()) {
    if (const auto written = write_whole_file(request.file, read_page(page)); !written) {
      return complain(written.error());
    }
    page = fs::absolute(request.file);
  }
  const std::string url = file_url(page);
  Terminal& terminal = context.terminal;
  if (context.json) {
    JsonWriter json{0};
    json.object().field("schema_version", 1).field("verb", "playground").field("url", url);
    json.field("status", "ok").end();
    terminal.out << json.text() << "\n";
  } else {
    terminal.out << (request.file.empty() ? url : printable(request.file)) << "\n";
  }
  const bool show = request.file.empty() && request.browser;
  if (show && !open_browser(url) && !terminal.quiet) {
    terminal.err << "note: no browser found (xdg-open or $BROWSER); open the URL manually\n";
  }
  return ExitCode::met;
}

}  // namespace lockstep
