// One page per command, and their index.
#include <fmt/core.h>

#include "cli/help/content.hpp"
#include "tools/reference/markdown.hpp"
#include "tools/reference/pages.hpp"

namespace lockstep::reference {
namespace {

std::string command_page(const grammar::Command& command) {
  std::string out = page_title("lockstep " + command.name) + paragraph(command.summary + '.');
  out += fmt::format("\n```text\n{}\n```\n", help::usage_of(command));
  out += paragraph(command.description) + heading(2, "Examples");
  for (const grammar::Example& example : command.examples) {
    out += paragraph(example.purpose + ':') + fmt::format("\n```sh\n{}\n```\n", example.command);
  }
  out += section_blocks(help::option_sections(command), 2, {"Name", "Description"});
  return out +
         "\nSee also the [global options](README.md#global-options) and the [exit "
         "codes](../exit-codes.md).\n";
}

std::string link_to(const grammar::Command& command) {
  return fmt::format("[{0}]({0}.md)", command.name);
}

}  // namespace

std::vector<OutputFile> command_pages() {
  std::vector<OutputFile> pages;
  std::string index =
      page_title("Commands") + fmt::format("\n```text\n{}\n```\n", help::general_usage);
  for (const grammar::CommandGroup& group : grammar::command_groups()) {
    std::vector<Cells> rows;
    for (const grammar::Command& command : group.commands)
      rows.push_back({link_to(command), prose(command.summary)});
    index += heading(2, group.title) + table({"Command", "Purpose"}, rows);
  }
  for (const grammar::Command& command : grammar::all_commands())
    pages.push_back({fmt::format("commands/{}.md", command.name), command_page(command)});
  index += section_blocks({help::global_option_section()}, 2, {"Option", "Description"});
  index += section_blocks(help::environment_sections(), 2, {"Variable", "Description"});
  pages.push_back({"commands/README.md", index});
  return pages;
}

}  // namespace lockstep::reference
