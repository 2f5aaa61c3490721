#pragma once
// The text that the help, the man page and the Markdown reference share.

#include "cli/grammar/command.hpp"
#include "cli/help/layout.hpp"

namespace lockstep::help {

inline constexpr const char* tagline =
    "Test distributed locks with deterministic simulation and fault injection";
inline constexpr const char* general_usage = "lockstep <COMMAND> [OPTIONS]";

/// "lockstep run <LOCK> [OPTIONS]".
std::string usage_of(const grammar::Command& command);
/// The command's arguments and options, without the global ones.
std::vector<Section> option_sections(const grammar::Command& command);
Section global_option_section();
std::vector<grammar::Example> first_examples();

std::vector<Section> exit_code_sections();
std::vector<Section> environment_sections();

struct HelpTopic {
  std::string_view name;
  std::vector<Section> (*sections)();
};
inline constexpr HelpTopic help_topics[] = {{"exit-codes", exit_code_sections},
                                            {"environment", environment_sections}};

/// Every word that `lockstep help` accepts.
grammar::Words help_words();

}  // namespace lockstep::help
