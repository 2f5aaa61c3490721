// matrix, exhaust and envelope accept the names of `lockstep list faults`, and their older names.
#include <regex>

#include "tests/cli/driver.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;

using NamePairs = std::vector<std::pair<std::string, std::string>>;

/// Runs the command with each pair's two values for its last flag.
void expect_same_json(const std::vector<std::string>& command, const NamePairs& pairs) {
  const auto result_with = [&](const std::string& value) {
    std::vector<std::string> words = command;
    words.insert(words.end(), {value, "--json"});
    const Ran ran = lockstep_with(words);
    EXPECT_THAT(ran.out, HasSubstr("\"verb\"")) << ran.err;
    return std::pair(ran.code, std::regex_replace(ran.out, std::regex(R"("wall_ms": \d+)"), ""));
  };
  for (const auto& [name, old_name] : pairs) {
    EXPECT_EQ(result_with(name), result_with(old_name)) << name;
  }
}

TEST(FaultNames, AMatrixColumnGivesTheSameJsonByNameAndByCode) {
  expect_same_json({"matrix", "--locks", "redis-setpx", "--runs", "1", "--faults"},
                   {{"no-fault", "0"},           {"long-work", "W"},
                    {"client-pause", "G"},       {"client-crash", "C"},
                    {"server-restart", "Rf"},    {"server-state-loss", "Rn"},
                    {"failover", "Fo"},          {"server-clock-forward", "J+"},
                    {"server-clock-back", "J-"}, {"client-clock-jump", "Jc"},
                    {"small-drift", "d"},        {"large-drift", "D"},
                    {"client-partition", "Ps"},  {"one-way-partition", "Pa"},
                    {"slow-network", "S"},       {"loss-with-retry", "X"},
                    {"slow-acquire-reply", "T"}, {"delayed-write", "E"},
                    {"fence-writes", "RP1"},     {"fence-all", "RP2"},
                    {"fairness", "FIFO"}});
}

TEST(FaultNames, AMatrixColumnHasTheNameThatTestsUse) {
  expect_same_json({"matrix", "--locks", "redis-setpx", "--runs", "1", "--faults"},
                   {{"pause", "G"},
                    {"state-loss", "Rn"},
                    {"message-delay", "S"},
                    {"packet-loss", "X"},
                    {"late-reply", "T"}});
}

TEST(FaultNames, AFaultSelectsEachMatrixColumnThatTestsItOnce) {
  expect_same_json({"matrix", "--locks", "redis-setpx", "--runs", "1", "--faults"},
                   {{"gc-pause", "G"},
                    {"pause,client-pause", "G"},
                    {"clock-jump", "J+,J-,Jc"},
                    {"delay", "S,T,E"}});
}

TEST(FaultNames, TheMatrixSuggestsATestForAFaultWithoutAColumn) {
  const Ran ran = lockstep_with({"matrix", "--locks", "redlock", "--faults", "sigterm"});
  EXPECT_EQ(ran.code, ExitCode::usage);
  EXPECT_THAT(ran.err, HasSubstr("lockstep test redlock --faults sigterm"));
}

TEST(FaultNames, ExhaustGivesTheSameJsonForOldAndNewNames) {
  expect_same_json({"exhaust", "redis-setpx", "--max-faults", "1", "--faults"},
                   {{"pause", "client-pause"},
                    {"delay", "late"},
                    {"loss", "lost"},
                    {"partition", "lost"},
                    {"clock-jump", "clock"}});
}

TEST(FaultNames, EnvelopeGivesTheSameJsonForOldAndNewNames) {
  expect_same_json({"envelope", "redis-setpx", "-d", "2s", "--runs", "1", "--columns", "2", "--y",
                    "delay=0..1s", "--x"},
                   {{"gc-pause=0..1s", "pause=0..1s"},
                    {"clock-jump=0..1s", "jump=0..1s"},
                    {"clock-drift=0..5%", "drift=0..5%"},
                    {"ttl=1s..2s", "lease=1s..2s"}});
}

TEST(FaultNames, TextShowsTheNewNameAndJsonKeepsTheOldOne) {
  const auto expect = [](std::vector<std::string> words, const char* text, const char* json) {
    EXPECT_THAT(lockstep_with(words).out, HasSubstr(text));
    words.emplace_back("--json");
    EXPECT_THAT(lockstep_with(words).out, HasSubstr(json));
  };
  expect({"matrix", "--locks", "redis-setpx", "--faults", "G"}, "\npause ", R"("fault": "G")");
  expect({"envelope", "redis-setpx", "-d", "2s", "--runs", "1", "--columns", "2", "--x",
          "jump=0..1s", "--y", "lease=1s..2s"},
         "clock-jump from", R"("name": "jump")");
  expect({"exhaust", "redis-setpx", "--faults", "late"}, "\n  delay ", R"("resource": "RP0")");
}

}  // namespace
}  // namespace lockstep
