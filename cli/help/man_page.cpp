#include "cli/help/man_page.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "cli/help/content.hpp"

namespace lockstep::help {
namespace {

/// Escapes one line so that options can be searched for and pasted. Code becomes bold.
std::string roff(std::string_view text) {
  std::string out = text.starts_with('.') ? "\\&" : "";
  bool in_code = false;
  for (const char c : text) {
    switch (c) {
      case '\\': out += "\\e"; break;
      case '-': out += "\\-"; break;
      case '\'': out += "\\(aq"; break;
      case '~': out += "\\(ti"; break;
      case '`':
        in_code = !in_code;
        out += in_code ? "\\fB" : "\\fR";
        break;
      default: out += c;
    }
  }
  return out;
}

std::string roff_term(const Term& term) {
  return fmt::format(".TP\n\\fB{}\\fR\n{}\n", roff(term.name), roff(term.text));
}

/// The first section goes directly under the heading, and the others become subsections.
std::string roff_chapter(std::string_view heading, const std::vector<Section>& sections) {
  std::string out = fmt::format(".SH {}\n", heading);
  for (const Section& section : sections) {
    if (&section != &sections.front())
      out += section.title.empty() ? ".PP\n" : fmt::format(".SS {}\n", roff(section.title));
    if (!section.text.empty()) out += roff(section.text) + '\n';
    for (const Term& term : section.terms) out += roff_term(term);
  }
  return out;
}

std::string roff_examples(const std::vector<grammar::Example>& examples) {
  std::string out;
  for (const grammar::Example& example : examples) {
    out += fmt::format(".TP 4\n{}:\n\\fB{}\\fR\n", roff(example.purpose), roff(example.command));
  }
  return out;
}

bool same_term(const Term& a, const Term& b) {
  return a.name == b.name && a.text == b.text;
}

std::vector<Term> option_terms(const grammar::Command& command) {
  std::vector<Term> terms;
  for (const Section& section : option_sections(command))
    terms.insert(terms.end(), section.terms.begin(), section.terms.end());
  return terms;
}

/// The options that three or more commands define in the same way.
std::vector<Term> common_options() {
  std::vector<Term> seen;
  std::vector<Term> common;
  for (const grammar::Command& command : grammar::all_commands()) {
    for (const Term& term : option_terms(command)) {
      seen.push_back(term);
      const auto uses =
          std::ranges::count_if(seen, [&](const Term& other) { return same_term(term, other); });
      if (uses == 3 && term.name.starts_with('-')) common.push_back(term);
    }
  }
  return common;
}

std::string roff_command(const grammar::Command& command, const std::vector<Term>& common) {
  std::string out = fmt::format(".SS {}\n{}.\n{}\n", roff(usage_of(command)), roff(command.summary),
                                roff(command.description));
  std::vector<std::string> shared;
  for (const Term& term : option_terms(command)) {
    if (std::ranges::any_of(common, [&](const Term& other) { return same_term(term, other); })) {
      const std::string flag = term.name.substr(term.name.find("--"));
      shared.push_back(flag.substr(0, flag.find(' ')));
    } else {
      out += roff_term(term);
    }
  }
  if (!shared.empty())
    out += fmt::format(".PP\n{}\n",
                       roff(fmt::format("Common options: `{}`.", fmt::join(shared, "`, `"))));
  return out;
}

}  // namespace

std::string man_page(const std::string& version) {
  std::string out =
      fmt::format(".TH LOCKSTEP 1 \"\" \"lockstep {}\" \"User Commands\"\n.nh\n.ad l\n", version);
  out += fmt::format(".SH NAME\nlockstep \\- {}\n.SH SYNOPSIS\n.B {}\n", tagline, general_usage);
  out += roff_chapter(
      "DESCRIPTION",
      {{"",
        "Lockstep runs a distributed lock in a deterministic simulation and injects faults: "
        "process pauses, network partitions, clock jumps and crashes. If two clients get the lock "
        "or an update is lost, it shows the cause and a fix. A seed reproduces each failure."},
       {"",
        "The lock can be a built-in model, a C++ plugin, or your own unmodified program. Lockstep "
        "can also check existing logs and histories. A pass is not a proof: it covers only the "
        "runs and faults that were tested."},
       {"", "Start with `lockstep demo`. A duration needs a unit: ns, us, ms, s, m or h."}});
  const std::vector<Term> common = common_options();
  out += roff_chapter(
      "OPTIONS",
      {{"", "Every command accepts these options, before or after its name.",
        global_option_section().terms},
       {"Common options", "Each command below lists the ones that it accepts.", common}});
  out += ".SH COMMANDS\n";
  for (const grammar::Command& command : grammar::all_commands())
    out += roff_command(command, common);
  out += roff_chapter("EXIT STATUS", exit_code_sections());
  out += roff_chapter("ENVIRONMENT", environment_sections());
  out += roff_chapter(
      "FILES",
      {{"",
        "",
        {{"lockstep.toml", "Describes your application for `lockstep test`."},
         {"lockstep-findings/", "The findings that `lockstep test` has saved, and tries first."},
         {"scenario.toml", "Holds all inputs of a saved run, in its output directory."}}}});
  out += ".SH EXAMPLES\n" + roff_examples(first_examples());
  for (const char* name : {"test", "replay", "lesson"})
    out += roff_examples(grammar::find_command(name)->examples);
  return out +
         roff_chapter("SEE ALSO",
                      {Section{"",
                               "`lockstep help COMMAND` has examples for each command. `lockstep "
                               "list` shows the built-in locks, faults and properties."}});
}

}  // namespace lockstep::help
