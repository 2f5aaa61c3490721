#include "tools/reference/pages.hpp"

#include "cli/help/content.hpp"
#include "tools/reference/markdown.hpp"

namespace lockstep::reference {
namespace {

constexpr const char* index_text = R"(
These pages are generated from the program. In a terminal, use `lockstep help` and `lockstep list`.

| Page | Contents |
| --- | --- |
| [Commands](commands/README.md) | Options, examples and environment variables |
| [Locks](locks/README.md) | Built-in locks by product, with guarantees and settings |
| [Faults](faults.md) | Faults, matrix columns, risks and search strategies |
| [Workloads](workloads.md) | What clients do while they hold the lock |
| [Resource policies](resources.md) | What the protected resource checks |
| [Properties](properties.md) | What Lockstep checks, and the models for histories |
| [Scenarios](scenarios.md) | Known bugs and their fixes |
| [Exit codes and statuses](exit-codes.md) | What a result means |
| [File formats](file-formats.md) | Scenario files, lockstep.toml and JSON output |
)";

}  // namespace

std::vector<OutputFile> all_pages() {
  std::vector<OutputFile> pages = command_pages();
  for (OutputFile& page : catalog_pages()) pages.push_back(std::move(page));
  pages.push_back(file_formats_page());
  pages.push_back(
      {"exit-codes.md", page_title("Exit codes and statuses") +
                            section_blocks(help::exit_code_sections(), 2, {"Value", "Meaning"})});
  pages.push_back({"README.md", page_title("Reference") + index_text});
  return pages;
}

}  // namespace lockstep::reference
