// lockstep open: an output folder in a browser.
#include <filesystem>

#include "cli/browse/browser.hpp"
#include "cli/browse/folder_server.hpp"
#include "cli/verbs.hpp"
#include "engine/saved/finding_files.hpp"
#include "formats/syntax/json_writer.hpp"

namespace lockstep {
namespace {

/// The page to begin with: the folder itself when it has an index, else its timeline.
std::string first_page(const std::filesystem::path& folder) {
  std::error_code absent;
  if (std::filesystem::exists(folder / "index.html", absent)) return "";
  for (const char* name : {"odds.html", "timeline.html", "envelope.html"}) {
    if (std::filesystem::exists(folder / name, absent)) return name;
  }
  return "";
}

}  // namespace

Checked<ExitCode> open_folder(const OpenRequest& request, VerbContext context) {
  std::error_code absent;
  if (!std::filesystem::is_directory(request.folder, absent)) {
    return complain({ExitCode::bad_file,
                     "directory not found",
                     request.folder,
                     {},
                     "save results with -o first, for example 'lockstep test redlock -o out'"});
  }
  if (is_finding(request.folder) && !context.terminal.quiet) {
    context.terminal.err << "note: a saved finding has no page. To make one, run: "
                         << context.command("test", request.folder) << " -o out\n";
  }
  Checked<FolderServer> server =
      FolderServer::listen(request.folder, static_cast<std::uint16_t>(request.port));
  if (!server) return complain(server.error());
  const std::string url = server->url() + first_page(request.folder);
  Terminal& terminal = context.terminal;
  if (context.json) {
    JsonWriter json{0};
    json.object().field("schema_version", 1).field("verb", "open").field("url", url);
    json.field("status", "ok").end();
    terminal.out << json.text() << std::endl;
  } else {
    terminal.out << url << std::endl;
  }
  if (request.browser && !open_browser(url) && !terminal.quiet) {
    terminal.err << "warning: cannot start a browser with $BROWSER or xdg-open\n"
                    "help: open the URL above in your browser\n";
  }
  if (!terminal.quiet) terminal.err << "Press Ctrl-C to stop the server." << std::endl;
  server->run();
  return ExitCode::met;
}

}  // namespace lockstep
