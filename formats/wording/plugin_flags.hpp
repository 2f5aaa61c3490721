#pragma once
// A command in a report must load the plugins that the report was made with.

#include <algorithm>
#include <string>
#include <string_view>

namespace lockstep {

/// Such as " --plugin /app/libmine.so". The paths are absolute, because these commands run in the
/// report's directory. It is set once, before any report is written.
inline std::string& plugin_flags() {
  static std::string flags;
  return flags;
}

/// The same, with the paths as the user typed them, for commands on the terminal.
inline std::string& typed_plugin_flags() {
  static std::string flags;
  return flags;
}

/// Adds those plugins to a command such as "lockstep test mine", unless it has some already.
inline std::string with_plug_ins(std::string command) {
  constexpr std::string_view program = "lockstep ";
  if (command.starts_with(program) && command.find(" --plugin ") == std::string::npos) {
    const std::size_t after_verb = std::min(command.find(' ', program.size()), command.size());
    command.insert(after_verb, typed_plugin_flags());
  }
  return command;
}

}  // namespace lockstep
