// Runs the examples in each command's help, in a directory that has the files that they name.
#include "cli/browse/playground_location.hpp"
#include "cli/grammar/command.hpp"
#include "formats/text/shell_word.hpp"
#include "formats/text/suggest.hpp"
#include "tests/cli/driver.hpp"
#include "tests/programs/host_support.hpp"
#include "tests/sdk/shell.hpp"

namespace lockstep {
namespace {

/// If an example has the first text, the second creates its input.
constexpr std::pair<const char*, const char*> example_inputs[] = {
    {" out", "lockstep run write-after-pause --expect violation -o out"},
    {"worker.py", "cp \"$sources\"/examples/workers/worker.py ."},
    {"app-1.log", "cp \"$sources\"/tests/released/8b5370c/app-?.log ."},
    {"history.edn", "printf '{:process 0 :type %s :f :acquire}\\n' :invoke :ok >history.edn"},
    {"night.sqlite",
     "rm -f night.*; lockstep sweep redis-setpx -f pause -n 3 --no-shrink --expect violation "
     "--campaign night.sqlite"},
    {"shard-1",
     "for i in 1 2; do lockstep sweep redis-setpx -f none -n 6 --shard $i/2 --campaign "
     "shard-$i.sqlite; done; lockstep sweep redis-setpx -f none -n 8 --campaign shard-3.sqlite"},
};

class HelpExamples : public ScratchFolder, public testing::WithParamInterface<std::string> {
 protected:
  Said run_in(const std::string& interpreter, const std::string& line) const {
    const std::string bin = std::filesystem::path(LOCKSTEP_PROGRAM).parent_path();
    return shell(
        "cd " + shell_word(path("")) +
        " && sources='" LOCKSTEP_SOURCE_DIR "' BROWSER=true HOME=$PWD PATH=" + shell_word(bin) +
        ":/usr/bin:$PATH " + interpreter + " " + shell_word(file("example.sh", line)));
  }

  Said run_example(const grammar::Example& example) const {
    std::string line = example.command;
    if (example.purpose.starts_with("In fish")) return run_in("fish", line);
    if (example.purpose.starts_with("In zsh"))
      return run_in("zsh", "autoload compinit; compinit -u -D; " + line);
    if (GetParam() == "open") {
      // The server runs until it is stopped.
      line = "coproc { exec " + line +
             "; }; read -r url <&${COPROC[0]}; kill $!; [[ $url == http://127.0.0.1:* ]]";
    }
    for (const char* slow : {"test", "sweep", "envelope", "matrix"}) {
      if (GetParam() == slow && line.find("--runs") == std::string::npos) line += " --runs 10";
    }
    if (GetParam() == "test" && line.find("--faults") == std::string::npos)
      line += " --faults client-crash";
    return run_in("bash -o pipefail", line);
  }
};

TEST_P(HelpExamples, RunAsPrinted) {
  if (GetParam() == "test" || GetParam() == "libraries") {
    LOCKSTEP_NEEDS_PROGRAMS();
  }
  if (GetParam() == "playground" && playground_page(LOCKSTEP_PROGRAM).empty()) {
    GTEST_SKIP() << "the playground is not built: ./dev playground builds it";
  }
  // Many examples show a lock that fails.
  const bool may_fail =
      testing::Value(GetParam(), testing::AnyOf("test", "sweep", "run", "check", "replay", "shrink",
                                                "exhaust", "campaign", "libraries"));
  for (const grammar::Example& example : grammar::find_command(GetParam())->examples) {
    for (const auto& [name, create] : example_inputs) {
      if (example.command.find(name) == std::string::npos) continue;
      const Said created = run_in("bash -e", create);
      ASSERT_EQ(created.code, 0) << create << "\n" << created.text;
    }
    const Said result = run_example(example);
    EXPECT_LE(result.code, may_fail ? 1 : 0) << example.command << "\n" << result.text;
  }
}

std::vector<std::string> commands_with_examples(bool are_slow) {
  std::vector<std::string> names = names_in(grammar::all_commands());
  std::erase_if(names, [&](const std::string& name) {
    return (name == "test" || name == "libraries" || name == "envelope") != are_slow;
  });
  return names;
}

INSTANTIATE_TEST_SUITE_P(Commands, HelpExamples, testing::ValuesIn(commands_with_examples(false)),
                         [](const auto& command) { return command.param; });
INSTANTIATE_TEST_SUITE_P(SLOW_Commands, HelpExamples,
                         testing::ValuesIn(commands_with_examples(true)),
                         [](const auto& command) { return command.param; });

}  // namespace
}  // namespace lockstep
