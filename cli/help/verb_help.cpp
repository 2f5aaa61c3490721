// lockstep help, and --help.
#include <fmt/format.h>

#include <algorithm>

#include "cli/catalog/catalog.hpp"
#include "cli/help/content.hpp"
#include "cli/verbs.hpp"
#include "formats/text/suggest.hpp"
#include "formats/wording/plain.hpp"

namespace lockstep {
namespace {

std::string help_header(const std::string& summary, const std::string& usage,
                        const Terminal& terminal) {
  return fmt::format("{}\n\n{} {}\n\n", wrapped(summary + '.', 0, terminal.width),
                     terminal.paint("Usage:", "1"), wrapped(usage, 7, terminal.width));
}

/// Continues long lines with a backslash, so that the command can still be pasted.
std::string example_lines(const std::string& command, std::size_t width) {
  if (command.size() + 2 <= width) return fmt::format("  {}\n", command);
  std::string out = "  ";
  for (const char c : wrapped(command, 4, width - 2)) {
    if (c == '\n') out += " \\";
    out += c;
  }
  return out + '\n';
}

/// What a new user needs, in the order of use.
constexpr std::string_view main_commands[] = {"demo",  "init",   "test", "replay", "open",
                                              "check", "lesson", "list", "new",    "doctor"};

std::string overview_help(const Terminal& terminal) {
  help::Section commands{"Commands"};
  for (const std::string_view name : main_commands)
    commands.terms.push_back({std::string(name), grammar::find_command(name)->summary});
  std::string out = help_header(help::tagline, help::general_usage, terminal);
  out += fmt::format("{}\n{}\n", help::format_sections({commands}, terminal),
                     terminal.paint("Examples:", "1"));
  for (const grammar::Example& example : help::first_examples())
    out += example_lines(example.command, terminal.width);
  const help::Section footer{
      "",
      "Run `lockstep help <COMMAND>` for options, `lockstep help all` for the other commands, "
      "or `lockstep help exit-codes`."};
  return out + '\n' + help::format_sections({footer}, terminal);
}

std::string all_commands_help(const Terminal& terminal) {
  constexpr std::size_t names_column = 17;
  std::vector<help::Section> sections;
  std::string brief_groups;
  for (const grammar::CommandGroup& group : grammar::command_groups()) {
    if (group.is_brief) {
      const std::string names = fmt::format("{}", fmt::join(names_in(group.commands), ", "));
      brief_groups += terminal.paint(padded(group.title + ':', names_column), "1");
      brief_groups += wrapped(names, names_column, terminal.width) + '\n';
      continue;
    }
    sections.push_back({group.title});
    for (const grammar::Command& command : group.commands)
      sections.back().terms.push_back({command.name, command.summary});
  }
  const std::string out = help_header(help::tagline, help::general_usage, terminal);
  return out + fmt::format("{}\n{}", format_sections(sections, terminal), brief_groups);
}

std::string command_help(const grammar::Command& command, const Terminal& terminal) {
  std::string out = help_header(command.summary, help::usage_of(command), terminal);
  out += help::format_sections({help::Section{"", command.description}, help::Section{"Examples"}},
                               terminal);
  for (const grammar::Example& example : command.examples) {
    out += "  # ";
    for (const char c : wrapped(example.purpose, 0, terminal.width - 4)) {
      out += c;
      if (c == '\n') out += "  # ";
    }
    out += '\n' + example_lines(example.command, terminal.width);
  }
  std::vector<help::Section> sections = help::option_sections(command);
  sections.push_back(help::global_option_section());
  for (help::Section& section : sections) {
    for (help::Term& term : section.terms) {
      if (term.name.starts_with("--")) term.name = fmt::format("    {}", term.name);
    }
  }
  sections.push_back({"", "For exit codes, run `lockstep help exit-codes`."});
  return out + '\n' + format_sections(sections, terminal);
}

}  // namespace

Checked<ExitCode> show_help(const HelpRequest& request, VerbContext context) {
  const Terminal& terminal = context.terminal;
  const auto* topic = std::ranges::find(help::help_topics, request.topic, &help::HelpTopic::name);
  if (request.topic.empty()) {
    terminal.out << overview_help(terminal);
  } else if (request.topic == "all") {
    terminal.out << all_commands_help(terminal);
  } else if (const grammar::Command* command = grammar::find_command(request.topic)) {
    terminal.out << command_help(*command, terminal);
  } else if (topic != std::end(help::help_topics)) {
    terminal.out << format_sections(topic->sections(), terminal);
  } else if (catalog::find_topic(request.topic) != nullptr) {
    const ListRequest listing{request.topic, context.verbose};
    return list(listing, std::move(context));
  } else {
    const std::string near = did_you_mean(request.topic, help::help_words());
    return wrong_usage(
        fmt::format("unknown command or topic \"{}\"", request.topic), {},
        near.empty() ? "run 'lockstep help all' for commands, or 'lockstep help help' for topics"
                     : near);
  }
  return ExitCode::met;
}

}  // namespace lockstep
