// The example workers behave alike in every language. They provide mutual exclusion without faults,
// and lose it when a pause outlasts the lease.
#include <gmock/gmock.h>

#include <cstdlib>

#include "harness/shrink.hpp"
#include "tests/programs/workers/workers.hpp"
#include "tests/support/sample.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;

#define EXAMPLES LOCKSTEP_SOURCE_DIR "/examples/workers/"

struct Example {
  const char* language;
  const char* needs;    // the requirements, for the skip message
  const char* prepare;  // Runs in the test's directory, and fails if a requirement is missing.
  const char* command;  // relative to the test's directory
};

// NOLINTNEXTLINE(readability-identifier-naming): GoogleTest looks for this name
void PrintTo(const Example& example, std::ostream* out) {
  *out << example.language;
}

constexpr Example python{"Python", "Debian's python3-redis", "/usr/bin/python3 -c 'import redis'",
                         "/usr/bin/python3 " EXAMPLES "worker.py"};

constexpr Example examples[] = {
    python,
    {"JavaScript", "Debian's nodejs, and redlock of npm, which ./dev libraries installs",
     "command -v node && cp " EXAMPLES "worker.mjs . && test -d " LOCKSTEP_SOURCE_DIR
     "/build/libraries/node_modules/redlock && ln -sfn " LOCKSTEP_SOURCE_DIR
     "/build/libraries/node_modules node_modules",
     "node ./worker.mjs"},
    {"Go", "Debian's golang-go and golang-github-gomodule-redigo-dev",
     "CGO_ENABLED=0 GO111MODULE=off GOPATH=/usr/share/gocode go build " EXAMPLES "worker.go",
     "./worker"},
    {"Java", "Debian's default-jdk-headless",
     "command -v javac && javac -d . " EXAMPLES "Worker.java", "java -cp . Worker"},
};

class Examples : public Workers, public testing::WithParamInterface<Example> {
 protected:
  void SetUp() override {
    Workers::SetUp();
    if (IsSkipped()) return;
    folder_ = own_file();
    const std::string make = "mkdir -p " + folder_ + " && cd " + folder_ + " && ";
    if (std::system((make + "{ " + GetParam().prepare + "; } >prepare.log 2>&1").c_str()) != 0) {
      GTEST_SKIP() << "needs " << GetParam().needs;
    }
    scenario.clients = 3;
    scenario.programs.services = {"redis"};
    scenario.duration = 20s;
  }
  Outcome run_it() {
    const std::string command = "sh -c 'cd " + folder_ + " && exec " + GetParam().command + "'";
    return run_program(command);
  }
  static Fault pause(Duration lasts, std::uint32_t occurrence) {
    Fault fault;
    fault.kind = "pause";
    fault.targets = {"self"};
    fault.when.step = "read";
    fault.when.occurrence = occurrence;
    fault.lasts = lasts;
    return fault;
  }

 private:
  std::string folder_;
};

TEST_P(Examples, PassWithoutFaults) {
  const Outcome outcome = run_it();
  EXPECT_EQ(outcome.gave_up, "");
  EXPECT_GE(outcome.record.beliefs.size(), 10u);
  for (const Verdict& each : outcome.verdicts) {
    if (!each.tested) continue;
    EXPECT_EQ(each.status, Status::holds) << each.property << ": " << each.explanation;
  }
  for (const char* property : {"belief-exclusion", "release-rights", "no-lost-update"}) {
    EXPECT_EQ(verdict(outcome, property).status, Status::holds) << property;
  }
}

TEST_P(Examples, LoseAnUpdateWhenPausedBeyondTheLease) {
  scenario.faults = {pause(15s, 1)};
  const Outcome outcome = run_it();
  EXPECT_EQ(outcome.gave_up, "");
  const Verdict two_holders = verdict(outcome, "belief-exclusion");
  EXPECT_EQ(two_holders.status, Status::violated);
  EXPECT_EQ(two_holders.breach.kind, BreachKind::two_holds);
  for (const char* sort : {"ends-expired", "grants"}) {
    EXPECT_THAT(two_holders.witness, testing::Contains(testing::Field(&Evidence::sort, sort)));
  }
  EXPECT_THAT(two_holders.explanation, testing::HasSubstr("expired"));
  EXPECT_EQ(verdict(outcome, "no-lost-update").status, Status::violated);
}

TEST_P(Examples, AreDeterministic) {
  scenario.faults = {pause(15s, 1)};
  EXPECT_EQ(run_it().digest, run_it().digest);
}

INSTANTIATE_TEST_SUITE_P(In, Examples,
                         testing::ValuesIn(tests::first_of<Example>(1, {std::begin(examples),
                                                                        std::end(examples)})),
                         [](const auto& each) { return std::string(each.param.language); });

/// Go's runtime seeds the order of maps, `select` and math/rand in ways that change between
/// releases.
TEST_F(Workers, SLOW_AGoProgramReplaysWithTheToolchainInPath) {
  const std::string program = own_file();
  std::ofstream(program + ".go") << R"(package main
import ("crypto/rand"; "fmt"; "io"; mrand "math/rand"; "net/http"; "runtime"; "strings"; "time")
func main() {
  done := make(chan bool)
  for name := range map[string]int{"a": 0, "b": 0, "c": 0, "d": 0} {
    go func(name string) {
      token := make([]byte, 8)
      rand.Read(token)
      time.Sleep(time.Duration(mrand.Intn(1000)) * time.Millisecond)
      url := fmt.Sprintf("http://resource/%s%x", name, token)
      fmt.Printf("{\"holds\": \"%s%x\"}\n", name, token)
      request, _ := http.NewRequest("PUT", url, strings.NewReader(fmt.Sprint(mrand.Int31())))
      if reply, err := http.DefaultClient.Do(request); err == nil { io.ReadAll(reply.Body) }
      runtime.GC()
      fmt.Printf("{\"releases\": \"%s%x\"}\n", name, token)
      done <- true
    }(name)
  }
  for i := 0; i < 4; i++ { <-done }
})";
  const std::string build = "CGO_ENABLED=0 go build -o " + program + " " + program + ".go";
  if (std::system("command -v go >/dev/null") != 0) GTEST_SKIP() << "needs Debian's golang-go";
  ASSERT_EQ(std::system(build.c_str()), 0);
  const Outcome first = run_program(program);
  EXPECT_EQ(first.gave_up, "");
  EXPECT_EQ(first.record.beliefs.size(), 8u);
  for (int i = 0; i < 3; ++i) EXPECT_EQ(run_program(program).digest, first.digest);
}

/// Shrinking takes many runs, so it is tested in one language only.
class ShrunkExample : public Examples {};

TEST_P(ShrunkExample, SLOW_KeepsOnlyTheFaultThatMatters) {
  scenario.faults = {pause(1s, 2), pause(15s, 3), pause(2s, 5)};
  (void)run_it();
  const auto small =
      shrink(scenario, {.property = "no-lost-update", .other_seeds = 0, .events_afresh = 0});
  if (!small) FAIL() << "nothing is violated";
  EXPECT_EQ(small->scenario.faults.size(), 1u) << small->runs << " runs";
}

INSTANTIATE_TEST_SUITE_P(In, ShrunkExample, testing::Values(python));

}  // namespace
}  // namespace lockstep
