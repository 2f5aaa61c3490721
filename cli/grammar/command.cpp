#include "cli/grammar/command.hpp"

#include <algorithm>

namespace lockstep::grammar {

Words Option::flags() const {
  Words all = split_at_commas(names);
  for (std::string& flag : all) std::erase(flag, '!');
  return all;
}

std::string Option::name() const {
  for (const std::string& flag : flags()) {
    if (flag.starts_with("--")) return flag;
  }
  return '<' + value + '>';
}

const std::vector<CommandGroup>& command_groups() {
  static const std::vector<CommandGroup> groups{
      start_commands(),   test_commands(),   debug_commands(), learn_commands(),
      compare_commands(), search_commands(), setup_commands()};
  return groups;
}

const std::vector<Command>& all_commands() {
  static const std::vector<Command> all = [] {
    std::vector<Command> commands;
    for (const CommandGroup& group : command_groups()) {
      commands.insert(commands.end(), group.commands.begin(), group.commands.end());
    }
    return commands;
  }();
  return all;
}

const Command* find_command(std::string_view name) {
  const auto found = std::ranges::find(all_commands(), name, &Command::name);
  return found == all_commands().end() ? nullptr : &*found;
}

OptionGroup global_options(Request& request) {
  const Setter set_color = [&request](const std::string& when) {
    if (when != "auto") request.colours = when == "always" ? Colours::on : Colours::off;
    return std::string();
  };
  return {"Global options",
          {
              Option{"-v,--verbose", "", &request.verbose,
                     "Show any details that the short output omits"},
              Option{"-q,--quiet", "", &request.quiet,
                     "Hide progress and hints. The commands test, run, sweep and demo print only "
                     "their first line"},
              Option{"--json", "", &request.json, "Print the result as JSON"},
              Option{"--color", "WHEN", set_color, "When to use color"}
                  .one_of({"auto", "always", "never"})
                  .by_default("auto"),
              Option{"--plugin", "FILE", &request.plugins,
                     "Load your own locks, workloads, faults or models from a shared library"}
                  .path(),
              Option{"-h,--help", "", Setter(), "Print help"},
          }};
}

std::vector<Option> bind_options(const Command* command, Request& request) {
  OptionGroups groups = command == nullptr ? OptionGroups() : command->bind(request);
  groups.push_back(global_options(request));
  std::vector<Option> options;
  for (const OptionGroup& group : groups) {
    options.insert(options.end(), group.options.begin(), group.options.end());
  }
  return options;
}

const Option* find_option(const std::vector<Option>& options, const std::string& flag) {
  for (const Option& option : options) {
    if (std::ranges::count(option.flags(), flag) > 0) return &option;
  }
  return nullptr;
}

std::size_t command_position(const Words& words) {
  Request unused;
  const std::vector<Option> globals = bind_options(nullptr, unused);
  for (std::size_t at = 0; at < words.size(); ++at) {
    if (!words[at].starts_with('-')) return at;
    const Option* option = find_option(globals, words[at]);
    if (option != nullptr && !option->value.empty()) ++at;
  }
  return words.size();
}

Words split_at_commas(std::string_view text) {
  Words parts;
  for (std::size_t from = 0; from < text.size();) {
    const std::size_t comma = std::min(text.find(',', from), text.size());
    if (comma > from) parts.emplace_back(text.substr(from, comma - from));
    from = comma + 1;
  }
  return parts;
}

}  // namespace lockstep::grammar
