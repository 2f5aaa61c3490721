#include "cli/output/envelope_files.hpp"
#include "tests/cli/driver.hpp"
#include "tests/cli/output_text.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;

TEST(Usage, AMistypedVerbGetsTheNearestOne) {
  const Ran ran = lockstep_with({"chekc", "file"});
  EXPECT_EQ(ran.code, ExitCode::usage);
  expect_cli_golden("usage/unknown_command", ran.err);
  EXPECT_EQ(ran.out, "");
}

TEST(Usage, AMistypedFlagGetsTheNearestOneEvenIfItWasRequired) {
  const Ran ran = lockstep_with({"check", "file", "--modle", "mutex"});
  EXPECT_EQ(ran.code, ExitCode::usage);
  expect_cli_golden("usage/unknown_flag", ran.err);
}

TEST(Usage, WhatIsLackingIsNamed) {
  const Ran ran = lockstep_with({"check"});
  EXPECT_EQ(ran.code, ExitCode::usage);
  expect_cli_golden("usage/missing_argument", ran.err);
}

TEST(Usage, NoArgumentsShowTheHelpAsAMessage) {
  const Ran ran = lockstep_with({});
  EXPECT_EQ(ran.code, ExitCode::usage);
  EXPECT_THAT(ran.err, HasSubstr("Usage: lockstep"));
  EXPECT_EQ(ran.out, "");
}

TEST(Usage, HelpIsAResultAndNamesTheExitCodes) {
  const Ran ran = lockstep_with({"check", "--help"});
  EXPECT_EQ(ran.code, ExitCode::met);
  EXPECT_THAT(ran.out, HasSubstr("Usage: lockstep check"));
  EXPECT_THAT(ran.out, HasSubstr("lockstep help exit-codes"));
  EXPECT_THAT(lockstep_with({"help", "exit-codes"}).out, testing::ContainsRegex("65 +A file"));
  EXPECT_EQ(ran.err, "");
}

TEST(Usage, TheHelpOfTheWholeNamesTheProgramOnce) {
  EXPECT_THAT(lockstep_with({"--help"}).out, HasSubstr("Usage: lockstep <COMMAND> [OPTIONS]"));
}

TEST(Usage, ACountOutOfItsRangeIsToldInWholeNumbers) {
  const Ran crowd = lockstep_with({"sweep", "redis-setpx", "--workers", "9999999"});
  EXPECT_EQ(crowd.code, ExitCode::usage);
  expect_cli_golden("usage/count_out_of_range",
                    lockstep_with({"sweep", "redis-setpx", "--runs", "0"}).err + crowd.err);
}

TEST(Usage, AnOutputFolderWithoutANameIsRefusedAsNothingWouldBeKept) {
  const Ran ran = lockstep_with({"run", "redis-setpx", "-o", ""});
  EXPECT_EQ(ran.code, ExitCode::usage);
  expect_cli_golden("usage/empty_directory_name", ran.err);
}

TEST(Usage, AFileWithoutANameIsRefusedAsNothingWouldBeWritten) {
  const std::vector<std::vector<std::string>> all = {
      {"sweep", "redis-setpx", "--junit", ""},
      {"sweep", "redis-setpx", "--campaign", ""},
      {"sweep", "redis-setpx", "--export", "junit=", "-o", "out/of-nobody"},
      {"test", "--junit", ""},
      {"merge", "", "a.sqlite"}};
  std::string errors;
  for (const std::vector<std::string>& words : all) {
    const Ran ran = lockstep_with(words);
    EXPECT_EQ(ran.code, ExitCode::usage) << words.front() << " " << words[2];
    errors += ran.err;
  }
  expect_cli_golden("usage/empty_file_names", errors);
}

TEST(Usage, AListByCommasIsOneWordAndNamesSomething) {
  const Ran none = lockstep_with({"sweep", "redis-setpx", "--faults", ",", "--runs", "2"});
  EXPECT_EQ(none.code, ExitCode::usage);
  expect_cli_golden("usage/empty_list", none.err);
  const Ran before =
      lockstep_with({"sweep", "--faults", "pause,client-crash", "--faults=server-clock-jump",
                     "redis-setpx", "--runs", "2", "--json", "-q"});
  EXPECT_THAT(before.out, HasSubstr("\"lock\": \"redis-setpx\""));
  EXPECT_THAT(before.out, HasSubstr("\"pause\""));
  EXPECT_THAT(before.out, HasSubstr("\"server-clock-jump\""));
}

TEST(Usage, GlobalOptionsWorkBeforeTheCommand) {
  const Ran ran = lockstep_with({"--color", "never", "--json", "list", "faults"});
  EXPECT_EQ(ran.code, ExitCode::met);
  EXPECT_EQ(ran.out, lockstep_with({"list", "faults", "--json"}).out);
}

TEST(Usage, EachMistakeIsNamedWithANextStep) {
  std::string errors;
  for (const char* line :
       {"--json", "--seed 1 run redlock", "run redlock --seed", "run redlock extra",
        "run redlock --expect maybe", "run redlock -o a -o b", "run redlock --faults client-cras",
        "run redlock --faults default,client-crash", "run redlock --set colour=red",
        "run zk-seq --set sesion=5s", "exhaust redlock --max-faults 9", "lesson --all the-herd",
        "envelope redlock --x pause=0..1s", "completion csh"}) {
    const Ran ran = lockstep_with(split_at(line, " "));
    EXPECT_EQ(ran.code, ExitCode::usage) << line;
    errors += std::string("$ lockstep ") + line + "\n" + ran.err;
  }
  expect_cli_golden("usage/mistakes", errors);
}

TEST(Usage, AProductOrLibraryInPlaceOfALockListsItsLocks) {
  EXPECT_THAT(lockstep_with({"run", "kubernetes"}).err, HasSubstr("  k8s-lease "));
  EXPECT_THAT(lockstep_with({"run", "postgres"}).err, HasSubstr("  pg-session "));
  const std::string redis = lockstep_with({"run", "redis"}).err;
  EXPECT_THAT(redis, HasSubstr("redis-py"));
  EXPECT_THAT(redis, HasSubstr("lockstep list locks redis\n"));
}

TEST(Usage, OneIsNotMany) {
  EXPECT_THAT(lockstep_with({"sweep", "redis-setpx", "-f", "none", "-c", "1", "-n", "1", "-v"}).out,
              testing::AllOf(HasSubstr(" in 1 run\n"), HasSubstr(", 1 client, ")));
}

TEST(Usage, ANumberIsToldAsItWasTyped) {
  expect_cli_golden("usage/huge_number",
                    lockstep_with({"run", "redis-setpx", "--clients", "99999999999999"}).err);
}

TEST(Usage, ASettingThatNoServerTakesIsRefusedBeforeAnythingRuns) {
  const Ran ran = lockstep_with({"run", "redis-setpx", "--set", "persistence=tape"});
  EXPECT_EQ(ran.code, ExitCode::usage);
  expect_cli_golden("usage/invalid_choice", ran.err);
}

TEST(Usage, ADeploymentThatNobodyHasIsRefused) {
  const std::pair<const char*, const char*> odd[] = {{"etcd-mutex", "servers=0"},
                                                     {"redis-failover", "replicas=100000"},
                                                     {"redis-failover", "sentinels=100000"},
                                                     {"sem-counter", "permits=0"}};
  std::string errors;
  for (const auto& [lock, setting] : odd) {
    const Ran ran = lockstep_with({"run", lock, "--set", setting});
    EXPECT_EQ(ran.code, ExitCode::usage) << setting;
    errors += ran.err;
  }
  expect_cli_golden("usage/settings_out_of_range", errors);
}

TEST(Usage, VersionSaysWhichProgramThisIs) {
  EXPECT_THAT(lockstep_with({"version"}).out, testing::StartsWith("lockstep "));
  EXPECT_THAT(lockstep_with({"--version"}).out, testing::StartsWith("lockstep "));
  EXPECT_THAT(lockstep_with({"version", "--json"}).out, HasSubstr("\"version\": "));
}

TEST(Usage, AnEnvelopeNeedsTwoDifferentNumbers) {
  const Ran ran =
      lockstep_with({"envelope", "redis-setpx", "--x", "pause=0..20s", "--y", "pause=1s..2s"});
  EXPECT_EQ(ran.code, ExitCode::usage);
  expect_cli_golden("usage/equal_axes", ran.err);
}

TEST(Usage, AnInterruptedEnvelopeIsDrawnWhereItWasMeasured) {
  const std::int64_t second = nanos(WorldTime(1s));
  EnvelopeOptions options;
  options.columns = 4;
  Envelope envelope;
  envelope.x = {.name = "pause", .fault = "pause", .length = true, .high = 3 * second};
  envelope.y = {.name = "lease", .length = true, .high = 3 * second};
  const std::vector<Stretch> safe{{PointState::safe, 0, 3 * second}};
  envelope.columns = {{0, safe}, {second, safe}};
  envelope.interrupted = true;
  const Scenario base;
  const EnvelopeReport report{base, options, envelope};
  EXPECT_THAT(tell(report), HasSubstr("pause from 0 s to 1 s\n"));
  std::string pages;
  for (const OutputFile& file : files_of(report)) pages += file.content;
  EXPECT_THAT(pages, HasSubstr("interrupted, so some points were not measured."));
  EXPECT_THAT(pages, HasSubstr("width=\"200.00\""));
}

TEST(Usage, ARunThatIsNotThereIsToldWithHowOneIsSaved) {
  for (const char* verb : {"shrink", "odds", "replay"}) {
    const Ran ran = lockstep_with({verb, "no/such/run"});
    EXPECT_EQ(ran.code, ExitCode::bad_file) << verb;
    EXPECT_THAT(ran.err, testing::HasSubstr("lockstep test -o DIR")) << verb;
  }
}

TEST(Usage, AWordInTheWrongPlaceLeadsToTheCommandThatTakesIt) {
  EXPECT_THAT(lockstep_with({"run", "redlock", "--runs", "9"}).err, HasSubstr("lockstep sweep"));
  EXPECT_THAT(lockstep_with({"matrix", "redlock"}).err, HasSubstr("--locks"));
  EXPECT_THAT(lockstep_with({"list", "redlock"}).err, HasSubstr("lockstep list locks redlock"));
}

TEST(ExitCodes, TheGraverOneWins) {
  EXPECT_EQ(worse(ExitCode::violation, ExitCode::undecided), ExitCode::violation);
  EXPECT_EQ(worse(ExitCode::violation, ExitCode::diverged), ExitCode::diverged);
  EXPECT_EQ(worse(ExitCode::internal, ExitCode::diverged), ExitCode::internal);
  EXPECT_EQ(worse(ExitCode::violation, ExitCode::bad_file), ExitCode::bad_file);
  EXPECT_EQ(worse(ExitCode::met, ExitCode::undecided), ExitCode::undecided);
  EXPECT_EQ(worse(ExitCode::met, ExitCode::met), ExitCode::met);
}

}  // namespace
}  // namespace lockstep
