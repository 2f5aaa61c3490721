// The commands about Lockstep itself: doctor, completion, man, version and help.
#include "cli/grammar/shared_options.hpp"

namespace lockstep::grammar {
namespace {

template <class Plain>
OptionGroups bind_without_options(Request& request) {
  request.verb.emplace<Plain>();
  return {};
}

OptionGroups bind_completion(Request& request) {
  auto& manual = request.verb.emplace<ManualRequest>();
  return {{"Arguments",
           {Option{"", "SHELL", &manual.form, "Your shell"}.required().one_of(
               {"bash", "zsh", "fish"})}}};
}

OptionGroups bind_help(Request& request) {
  auto& help = request.verb.emplace<HelpRequest>();
  return {{"Arguments",
           {Option{"", "TOPIC", &help.topic,
                   "A command, a topic of `lockstep list`, exit-codes or environment"}
                .listed_in({"help"})}}};
}

}  // namespace

CommandGroup setup_commands() {
  return {
      "Setup",
      {
          {"doctor",
           "Check which features work on this machine",
           "Prints one line per feature.",
           {{"Check this machine", "lockstep doctor"},
            {"Print the result for a script", "lockstep doctor --json"}},
           bind_without_options<DoctorRequest>},
          {"completion",
           "Print a completion script for bash, zsh or fish",
           "The script completes commands, options, settings, and names such as those of locks and "
           "faults. To load it in every session, add the line for your shell to its startup file.",
           {{"In bash", "source <(lockstep completion bash)"},
            {"In zsh, after compinit", "source <(lockstep completion zsh)"},
            {"In fish", "lockstep completion fish | source"}},
           bind_completion},
          {"man",
           "Print the man page",
           "The output is in roff format.",
           {{"Read the page", "lockstep man | man -l -"}, {"Save it", "lockstep man > lockstep.1"}},
           bind_without_options<ManualRequest>},
          {"version",
           "Print the version",
           "The part after the plus sign identifies the simulator's source code. Builds with the "
           "same identifier give the same results.",
           {{"Print the version and the compiler", "lockstep version"},
            {"Print them for a script", "lockstep version --json"}},
           bind_without_options<VersionRequest>},
          {"help",
           "Show help for a command or topic",
           "Without a topic, lists the main commands. `all` lists the others too.",
           {{"Show a command's options", "lockstep help test"},
            {"Explain the exit codes", "lockstep help exit-codes"}},
           bind_help},
      },
      true};
}

}  // namespace lockstep::grammar
