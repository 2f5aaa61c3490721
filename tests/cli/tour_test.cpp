// The verbs that show what there is.
#include "tests/cli/driver.hpp"
#include "tests/cli/output_text.hpp"

namespace lockstep {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

TEST(List, ShowsEveryTable) {
  const Ran ran = lockstep_with({"list"});
  EXPECT_EQ(ran.code, ExitCode::met);
  for (const char* name : {"redis-setpx", "counter", "pause", "fence-all", "belief-exclusion",
                           "owner-mutex", "outcome_json"}) {
    EXPECT_THAT(ran.out, HasSubstr(name));
  }
}

TEST(List, AVerboseTableShowsClaimsAndParameters) {
  const Ran ran = lockstep_with({"list", "locks", "--verbose"});
  EXPECT_THAT(ran.out, HasSubstr("--set lease="));
  EXPECT_THAT(ran.out, HasSubstr("Guarantees  mutual exclusion"));
  const nlohmann::json listed = run_json({"list", "locks"});
  std::vector<std::string> tables;
  for (const auto& item : listed.items()) {
    if (item.value().is_array()) tables.push_back(item.key());
  }
  EXPECT_THAT(tables, ElementsAre("locks"));
  EXPECT_LE(ran.out.size() + lockstep_with({"list", "faults", "-v"}).out.size(),
            lockstep_with({"list", "-v"}).out.size());
  EXPECT_EQ(lockstep_with({"list", "lock", "-v"}).out, ran.out);
}

TEST(List, AMistypedTableGetsTheNearestOne) {
  const Ran ran = lockstep_with({"list", "fualts"});
  EXPECT_EQ(ran.code, ExitCode::usage);
  expect_cli_golden("list/unknown_table", ran.err);
}

TEST(List, ANameShowsOneEntryWithItsSettings) {
  const std::string text = lockstep_with({"list", "locks", "redlock"}).out;
  EXPECT_EQ(first_line(text), "redlock");
  EXPECT_EQ(count_occurrences(text, "--set lease="), 1u);
  for (const char* name : {"fence-all", "fence-all"}) {
    EXPECT_THAT(field_of_each(run_json({"list", "resources", name}).at("resources"), "name"),
                ElementsAre("fence-all"));
  }
}

TEST(List, AnotherWordIsSearchedFor) {
  const auto found = field_of_each(run_json({"list", "locks", "REDIS"}).at("locks"), "name");
  EXPECT_THAT(found, testing::IsSupersetOf({"redis-setpx", "redlock", "sem-counter"}));
  EXPECT_THAT(found, testing::Not(testing::Contains("zk-seq")));
  const Ran mistyped = lockstep_with({"list", "locks", "redlokc"});
  EXPECT_EQ(mistyped.code, ExitCode::usage);
  EXPECT_THAT(mistyped.err, HasSubstr("did you mean \"redlock\"?"));
}

TEST(List, APipeGetsOneLinePerLockWithTheNameFirst) {
  std::istringstream lines(lockstep_with({"list", "locks"}).out);
  std::vector<std::string> first_words;
  for (std::string word, rest; lines >> word && std::getline(lines, rest);)
    first_words.push_back(word);
  EXPECT_EQ(first_words, field_of_each(run_json({"list", "locks"}).at("locks"), "name"));
}

TEST(List, ATerminalGetsWrappedLinesGroupedByProduct) {
  std::ostringstream out;
  run_cli({"list", "locks", "--color", "never"}, Terminal{out, out, true});
  EXPECT_THAT(out.str(), HasSubstr("\nKubernetes:\n  k8s-lease "));
  for (const std::string& line : split_at(out.str(), "\n")) EXPECT_LE(line.size(), 80u) << line;
}

TEST(List, JsonNamesDefaults) {
  EXPECT_THAT(lockstep_with({"list", "locks", "--json"}).out, HasSubstr("\"default\": "));
}

TEST(Doctor, SLOW_RunsEveryLockTwiceAndSaysSo) {
  const Ran ran = lockstep_with({"doctor"});
  EXPECT_EQ(ran.code, ExitCode::met) << ran.out;
  EXPECT_THAT(ran.out, HasSubstr("yes  deterministic runs"));
  EXPECT_THAT(lockstep_with({"doctor", "--json"}).out, HasSubstr("\"capabilities\": ["));
}

class Demo : public ScratchFolder {};

TEST_F(Demo, TheUnfencedLockLosesAnUpdateAndTheFencedOneDoesNot) {
  const Ran ran = lockstep_with({"demo", "-o", path("demo")});
  EXPECT_EQ(ran.code, ExitCode::met) << ran.out;
  EXPECT_THAT(names("demo"), ElementsAre("fenced", "unfenced"));
  EXPECT_THAT(ran.out, HasSubstr(path("demo/unfenced/timeline.html")));
  EXPECT_THAT(ran.out, HasSubstr(path("demo/fenced/timeline.html")));
}

TEST_F(Demo, JsonNamesWhatWasViolated) {
  const Ran ran = lockstep_with({"demo", "--json", "-o", path("demo")});
  EXPECT_THAT(ran.out, HasSubstr("\"harmed\": true"));
  EXPECT_THAT(ran.out, HasSubstr("\"harmed\": false"));
}

}  // namespace
}  // namespace lockstep
