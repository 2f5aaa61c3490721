#include "cli/help/content.hpp"

#include <fmt/format.h>

#include "cli/catalog/catalog.hpp"
#include "cli/grammar/values.hpp"
#include "cli/support/exit_code.hpp"
#include "formats/text/suggest.hpp"

namespace lockstep::help {
namespace {

std::string synopsis_of(const grammar::Option& option) {
  if (option.is_argument()) {
    const std::string name = option.is_required ? option.name() : fmt::format("[{}]", option.value);
    return option.is_variadic ? name + "..." : name;
  }
  const std::string flags = fmt::format("{}", fmt::join(option.flags(), ", "));
  return option.value.empty() ? flags : fmt::format("{} <{}>", flags, option.value);
}

Section section_of(const grammar::OptionGroup& group) {
  Section section{group.title};
  for (const grammar::Option& option : group.options) {
    std::string text = option.help;
    if (!option.choices.empty())
      text += fmt::format(" [values: {}]", fmt::join(option.choices, ", "));
    if (option.is_repeatable() && !option.is_argument())
      text += option.is_comma_separated ? " [comma-separated]" : " [repeatable]";
    if (const std::string value = default_of(option); !value.empty())
      text += fmt::format(" [default: {}]", value);
    section.terms.push_back({synopsis_of(option), text});
  }
  return section;
}

Term exit_term(ExitCode code, std::string meaning) {
  return {std::to_string(static_cast<int>(code)), std::move(meaning)};
}

}  // namespace

std::string usage_of(const grammar::Command& command) {
  Request defaults;
  std::string usage = "lockstep " + command.name;
  for (const grammar::Option& option : bind_options(&command, defaults)) {
    if (option.is_argument() || option.is_required) usage += ' ' + synopsis_of(option);
  }
  return usage + " [OPTIONS]";
}

std::vector<Section> option_sections(const grammar::Command& command) {
  Request defaults;
  std::vector<Section> sections;
  for (const grammar::OptionGroup& group : command.bind(defaults))
    sections.push_back(section_of(group));
  return sections;
}

Section global_option_section() {
  Request defaults;
  return section_of(grammar::global_options(defaults));
}

std::vector<grammar::Example> first_examples() {
  return {
      {"Test a built-in lock", "lockstep test redlock"},
      {"Test your own program", "lockstep test ./worker.py"},
      {"Test the application that lockstep.toml describes", "lockstep test"},
      {"Find out from logs whether two hosts held a lock", "lockstep check app-1.log app-2.log"}};
}

std::vector<Section> exit_code_sections() {
  return {
      {"Exit codes",
       "",
       {
           exit_term(ExitCode::met, "Every check had the expected result."),
           exit_term(ExitCode::violation, "A bug, a risk or another violation was found."),
           exit_term(
               ExitCode::undecided,
               "No violation was found, but the result is inconclusive or nothing was tested."),
           exit_term(ExitCode::diverged, "Two runs of the same scenario differed."),
           exit_term(ExitCode::usage, "The command line is invalid."),
           exit_term(ExitCode::bad_file,
                     "A file is invalid or cannot be read or written, or memory ran out."),
           exit_term(ExitCode::internal,
                     "Lockstep crashed, or a lock's code did in a command that has no status."),
           exit_term(ExitCode::interrupted,
                     "The command was interrupted. Partial results are kept."),
       }},
      {"Statuses",
       "`test`, `sweep`, `campaign`, `merge`, `run`, `replay` and `check` end with one of these. "
       "In a test, damaged data fails, and protected data passes.",
       {
           {"BUG",
            "A correct lock of this type would not fail in this way: it fails without a fault or "
            "under one that it should tolerate, stays broken afterward, or crashes. Exit code 1."},
           {"RISK",
            "No bug was found, but the data is unsafe under a fault that this design cannot "
            "tolerate, or requests race and no invariant says whether that matters. Exit code 1, "
            "unless you accept the risk."},
           {"PASS",
            "The whole plan found no bug and no risk that you have not accepted. This is not a "
            "proof. Exit code 0."},
           {"UNKNOWN", "Too little was observed. The output says what is missing. Exit code 2."},
       }},
      {"Results of single properties",
       "With `-v`, `run` and `sweep` report each property. If a run damages data or violates one "
       "of the lock's guarantees, it is at least a RISK. `--require` chooses other properties. "
       "With `--expect violation`, a violation exits with 0 and a pass with 1.",
       {
           {"PASS", "The property was tested, and no violation was found."},
           {"FAIL", "The property was violated. The text says if that does not count."},
           {"UNKNOWN", "The check is inconclusive. This does not count as a pass."},
           {"-", "The run did not test the property. This does not count as a pass."},
           {"INFO", "A metric, which cannot pass or fail."},
       }},
      {"",
       "With `--json`, `verb` is the command, and `status` is its status in lowercase. A command "
       "that has no status has `ok`, `fail`, `unknown`, `diverged`, `interrupted` or `error`, "
       "according to its exit code."},
  };
}

std::vector<Section> environment_sections() {
  return {
      {"Environment",
       "",
       {
           {"LOCKSTEP_PLUGIN", "Plugins to load, separated by colons."},
           {"LOCKSTEP_CACHE",
            "Cache directory. The default is `$XDG_CACHE_HOME/lockstep` or `~/.cache/lockstep`."},
           {"LOCKSTEP_MAX_CACHE_MB", "Size limit of the cache in MiB. The default is 10240."},
           {"LOCKSTEP_MAX_COPIES_MB",
            "Memory for copies of started programs in MiB. 0 disables them."},
           {"LOCKSTEP_FRESH_RUNS",
            "If it is set, each experiment starts the programs afresh instead of undoing the "
            "data."},
           {"LOCKSTEP_SYSCALL_LOG", "Directory in which to log the system calls of real programs."},
           {"BROWSER", "The command that opens a browser."},
           {"COLUMNS",
            "The width of help and lists. The default is the terminal's width, or 80 in a pipe."},
           {"NO_COLOR", "Turns off color, unless you pass `--color always`."},
       }}};
}

grammar::Words help_words() {
  grammar::Words words = names_in(grammar::all_commands());
  words.emplace_back("all");
  for (const HelpTopic& topic : help_topics) words.emplace_back(topic.name);
  for (const catalog::Topic& topic : catalog::all_topics()) words.emplace_back(topic.name);
  return words;
}

}  // namespace lockstep::help
