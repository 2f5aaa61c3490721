// Logs of real programs, each with its right exit codes in a cases.tsv, and the samples in the
// files of known programs.
#include "formats/logs/known_programs.hpp"
#include "tests/cli/output_text.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;

void expect_listed_exit_codes(const fs::path& folder) {
  std::ifstream table(folder / "cases.tsv");
  std::string row;
  std::getline(table, row);
  std::size_t cases = 0;
  for (; std::getline(table, row); ++cases) {
    const std::vector<std::string> cells = split_at(row, "\t");
    std::vector<std::string> words = {"check"};
    for (const std::string& word : split_at(cells.at(1), " ")) {
      const fs::path file = folder / cells[0] / word;
      words.push_back(fs::exists(file) ? file.string() : word);
    }
    const Ran ran = lockstep_with(words);
    EXPECT_THAT(split_at(cells.at(2), ","),
                testing::Contains(std::to_string(static_cast<int>(ran.code))))
        << cells[0] << "\n"
        << ran.out << ran.err;
    EXPECT_THAT(ran.out, testing::Not(testing::HasSubstr("--message")))
        << "no case lacks a pattern";
  }
  EXPECT_GT(cases, 0u);
}

TEST(LogCases, OfTheProjectGetTheirExitCodes) {
  expect_listed_exit_codes(fs::path(LOCKSTEP_SOURCE_DIR) / "tests/data/incidents");
}

TEST(LogCases, OfTheSharedSetGetTheirExitCodes) {
  const fs::path folder = fs::path(LOCKSTEP_SHARED_DIR) / "cases/logs";
  if (!fs::exists(folder)) GTEST_SKIP() << "absent: " << folder;
  expect_listed_exit_codes(folder);
}

using KnownPrograms = ScratchFolder;

TEST_F(KnownPrograms, EachMessageMatchesALineOfItsSample) {
  for (const KnownProgram& program : known_programs()) {
    EXPECT_FALSE(program.source.empty() || program.versions.empty()) << program.name;
    const std::vector<std::string> lines = split_at(program.sample, "\n");
    for (const LinePattern& message : program.messages) {
      const auto matches = [&](const std::string& line) {
        return message.read({line, {}}, true).has_value();
      };
      EXPECT_TRUE(message.act() == LockAct::ignored || std::ranges::any_of(lines, matches))
          << program.name << ": " << message.text();
    }
  }
}

TEST_F(KnownPrograms, ASampleHasNoOverlapAloneAndOneBesideItsCopyFromAnotherHost) {
  for (const KnownProgram& program : known_programs()) {
    for (const std::string& log : split_at(program.sample, "\n\n")) {
      const Ran alone = lockstep_with({"check", file("alone.log", log)});
      EXPECT_EQ(alone.code, ExitCode::met) << program.name << "\n" << alone.out << alone.err;
      EXPECT_THAT(alone.out, testing::HasSubstr("the messages of " + program.name));
      EXPECT_THAT(alone.out, testing::Not(testing::HasSubstr("guessed")));
      std::string both;
      for (const std::string host : {"one  | ", "two  | "}) {
        both.append(host).append(joined_by(split_at(log, "\n"), "\n" + host)).append("\n");
      }
      const Ran twice = lockstep_with({"check", file("both.log", both)});
      EXPECT_EQ(twice.code, ExitCode::violation) << program.name << "\n" << twice.out << twice.err;
    }
  }
}

TEST_F(KnownPrograms, AUsersFileAddsAProgram) {
  const std::string log = file("all.log",
                               "a  | 10:00:01 now running mail\nb  | 10:00:02 now running mail\n"
                               "a  | 10:00:03 done with mail\nb  | 10:00:04 done with mail\n");
  const std::string format = file("billing.toml", R"(name = "Billing"
messages = ["take: now running {key}", "release: done with {key}"])");
  EXPECT_THAT(overlaps_in({log, "--log-format", format}), testing::ElementsAre("a|b|mail"));
  const Ran wrong = lockstep_with(
      {"check", log, "--log-format", file("wrong.toml", "name = 'x'\nmesages = []\n")});
  EXPECT_EQ(wrong.code, ExitCode::bad_file);
  EXPECT_THAT(wrong.err, testing::HasSubstr("wrong.toml:2"));
}

}  // namespace
}  // namespace lockstep
