// One small recording of each kind that people bring: in tests/data/recordings/two_held two hold a
// lock at once, in one_held they never do. No option is needed for any of them.
#include <algorithm>

#include "tests/cli/driver.hpp"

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

TEST_P(Recordings, TellWhetherTwoHeldAtOnce) {
  const bool two = GetParam().find("two_held") != std::string::npos;
  const Ran ran = lockstep_with({"check", GetParam()});
  EXPECT_EQ(ran.code, two ? ExitCode::violation : ExitCode::met) << ran.out << ran.err;
  EXPECT_THAT(ran.out, testing::HasSubstr(two ? " both held " : "no two held a lock at once"));
}

std::string test_name(const testing::TestParamInfo<std::string>& file) {
  std::string name = std::filesystem::path(file.param).filename().string();
  std::replace(name.begin(), name.end(), '.', '_');
  return name;
}

INSTANTIATE_TEST_SUITE_P(Of, Recordings, testing::ValuesIn(recordings()), test_name);

using JepsensConsole = ScratchFolder;

TEST_F(JepsensConsole, IsReadAsItsLogIs) {
  const std::string head = "INFO [2026-12-04 10:15:02,118] jepsen worker 1 - jepsen.util ";
  std::string text;
  for (const char* told : {"1\t:invoke", "1\t:ok", "2\t:invoke", "2\t:ok"}) {
    text += head + told + "\t:acquire\tnil\n";
  }
  EXPECT_EQ(lockstep_with({"check", file("console.log", text)}).code, ExitCode::violation);
}

}  // namespace
}  // namespace lockstep
