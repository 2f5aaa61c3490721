// One small sample of each supported format, checked without options. Two clients hold a lock at
// once in tests/data/recordings/two_held, and never in one_held.
#include <algorithm>

#include "tests/cli/driver.hpp"
#include "tests/cli/output_text.hpp"

namespace lockstep {
namespace {

std::vector<std::string> recordings() {
  const std::filesystem::path folder =
      std::filesystem::path(LOCKSTEP_SOURCE_DIR) / "tests/data/recordings";
  std::vector<std::string> files;
  for (const char* kind : {"two_held", "one_held"}) {
    for (const auto& entry : std::filesystem::directory_iterator(folder / kind)) {
      files.push_back(entry.path().string());
    }
  }
  std::sort(files.begin(), files.end());
  return files;
}

class Recordings : public testing::TestWithParam<std::string> {};

TEST_P(Recordings, GetTheExpectedResultWithoutOptions) {
  const bool two = GetParam().find("two_held") != std::string::npos;
  const Ran ran = lockstep_with({"check", GetParam()});
  EXPECT_EQ(ran.code, two ? ExitCode::violation : ExitCode::met) << ran.out << ran.err;
  const nlohmann::json result = run_json({"check", GetParam()});
  EXPECT_EQ(result.at("overlaps").empty(), !two);
  EXPECT_GT(result.at("operations"), 0);
}

std::string test_name(const testing::TestParamInfo<std::string>& file) {
  std::string name = std::filesystem::path(file.param).filename().string();
  std::replace(name.begin(), name.end(), '.', '_');
  return name;
}

INSTANTIATE_TEST_SUITE_P(Of, Recordings, testing::ValuesIn(recordings()), test_name);

using JepsensConsole = ScratchFolder;

TEST_F(JepsensConsole, IsReadLikeItsLogFile) {
  const std::string head = "INFO [2026-12-04 10:15:02,118] jepsen worker 1 - jepsen.util ";
  std::string text;
  for (const char* event : {"1\t:invoke", "1\t:ok", "2\t:invoke", "2\t:ok"}) {
    text += head + event + "\t:acquire\tnil\n";
  }
  EXPECT_EQ(lockstep_with({"check", file("console.log", text)}).code, ExitCode::violation);
}

}  // namespace
}  // namespace lockstep
