#include "cli/grammar/command.hpp"
#include "tests/cli/output_text.hpp"
#include "tests/sdk/shell.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;
using testing::Not;

TEST(Help, TheOverviewGroupsTheCommands) {
  const Ran ran = lockstep_with({"help"});
  EXPECT_EQ(ran.code, ExitCode::met);
  expect_cli_golden("help/overview", ran.out);
  EXPECT_EQ(lockstep_with({"--help"}).out, ran.out);
}

TEST(Help, EveryCommandHasItsOwnExamplesAndNoParserInternals) {
  for (const grammar::Command& command : grammar::all_commands()) {
    const std::string page = lockstep_with({"help", command.name}).out;
    EXPECT_EQ(lockstep_with({command.name, "-h"}).out, page);
    EXPECT_THAT(command.examples.size(), testing::AnyOf(2u, 3u)) << command.name;
    for (const grammar::Example& example : command.examples) {
      EXPECT_THAT(example.command, HasSubstr("lockstep " + command.name));
      EXPECT_THAT(page, HasSubstr(example.command));
    }
    EXPECT_THAT(page, HasSubstr("-v, --verbose"));
    for (const char* internal : {"TEXT", "UINT", "{false}", "[default: 0]"})
      EXPECT_THAT(page, Not(HasSubstr(internal)));
  }
}

TEST(Help, EveryPageFitsTheTerminal) {
  std::vector<std::string> topics{"", "exit-codes", "environment"};
  for (const grammar::Command& command : grammar::all_commands()) topics.push_back(command.name);
  for (const std::size_t width : {60u, 80u}) {
    for (const std::string& topic : topics) {
      const Said page =
          shell("COLUMNS=" + std::to_string(width) + " '" LOCKSTEP_PROGRAM "' help " + topic);
      EXPECT_EQ(page.code, 0) << topic;
      for (const std::string& line : split_at(page.text, "\n"))
        EXPECT_LE(line.size(), width) << line;
    }
  }
}

TEST(Help, ShowsTheDefaultAndNotTheValueThatWasTyped) {
  EXPECT_THAT(lockstep_with({"odds", "--futures", "7", "--help"}).out, HasSubstr("[default: 60]"));
}

TEST(Help, RespectsTheColorOption) {
  EXPECT_THAT(lockstep_with({"run", "--color", "always", "-h"}).out, HasSubstr("\x1b[1mUsage:"));
}

TEST(Help, AMistypedTopicGetsTheNearestOne) {
  const Ran ran = lockstep_with({"help", "exit-code"});
  EXPECT_EQ(ran.code, ExitCode::usage);
  EXPECT_THAT(ran.err, HasSubstr("did you mean \"exit-codes\"?"));
}

TEST(ManPage, RendersWithoutWarningsAndHasTheUsualSections) {
  const std::string render = "'" LOCKSTEP_PROGRAM "' man | groff -man -Tascii -ww ";
  EXPECT_EQ(shell(render + "-z").text, "");
  const std::string page = shell(render + "-P-cbou").text;
  for (const std::string section :
       {"NAME", "SYNOPSIS", "DESCRIPTION", "OPTIONS", "COMMANDS", "EXIT STATUS", "EXAMPLES"}) {
    EXPECT_THAT(page, HasSubstr('\n' + section + '\n'));
  }
  EXPECT_EQ(count_occurrences(page, "--plugin <FILE>"), 1u);
  for (const grammar::Command& command : grammar::all_commands()) {
    EXPECT_THAT(page, HasSubstr("\n   lockstep " + command.name + " "));
    Request request;
    for (const grammar::Option& option : bind_options(&command, request)) {
      for (const std::string& flag : option.flags()) EXPECT_THAT(page, HasSubstr(flag));
    }
  }
}

TEST(Completion, OffersEveryCommand) {
  const std::string offers = lockstep_with({"__complete", ""}).out;
  for (const grammar::Command& command : grammar::all_commands()) {
    EXPECT_THAT(offers, HasSubstr('\n' + command.name + '\t'));
  }
}

TEST(Completion, EveryOptionThatTakesNamesOffersSome) {
  for (const grammar::Command& command : grammar::all_commands()) {
    Request request;
    for (const grammar::Option& option : bind_options(&command, request)) {
      if (option.topics.empty()) continue;
      const Ran ran = lockstep_with(
          {"__complete", command.name, option.is_argument() ? "-v" : option.name(), ""});
      EXPECT_GT(count_occurrences(ran.out, "\t"), option.suggestions.size())
          << command.name << " " << option.name();
    }
  }
}

}  // namespace
}  // namespace lockstep
