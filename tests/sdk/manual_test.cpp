// The manual and the completions know every verb, since they are made from the same table.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/sdk/command.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;

/// Loads the shell's completion script, and then runs `line`. $program is the path of lockstep.
Said with_completion(const std::string& name, const std::string& line) {
  const std::string load = name == "fish"
                               ? "$program completion fish | source; "
                               : "compdef() { :; }; source <($program completion " + name + "); ";
  return shell("program=" LOCKSTEP_PROGRAM " " + name + " -c '" + load + line + "'");
}

Said completed_by_bash(const std::string& words) {
  return with_completion("bash", "COMP_LINE=\"lockstep " + words +
                                     "\"; COMP_POINT=${#COMP_LINE}; _lockstep $program "
                                     "\"${COMP_LINE##* }\"; echo \"${COMPREPLY[@]}\"");
}

TEST(Manual, EveryFormKnowsEveryVerb) {
  for (const Said& said :
       {shell(LOCKSTEP_PROGRAM " man"), completed_by_bash(""),
        with_completion("zsh",
                        "_describe() { print $whole }; words=($program); CURRENT=2; _lockstep"),
        with_completion("fish", "complete -C \"$program \"")}) {
    EXPECT_EQ(said.code, 0) << said.text;
    for (const char* verb : {"run", "sweep", "replay", "new", "completion"}) {
      EXPECT_THAT(said.text, HasSubstr(verb));
    }
  }
}

TEST(Manual, BashCompletesAVerbAndItsFlags) {
  EXPECT_EQ(completed_by_bash("swe").text, "sweep\n");
  EXPECT_EQ(completed_by_bash("run --swa").text, "--swarm\n");
}

}  // namespace
}  // namespace lockstep
