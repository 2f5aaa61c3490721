// Replays one_file.txt, the transcript of adding a library, in a directory without that library.
// Each command must print what the transcript shows. LOCKSTEP_UPDATE=1 rewrites the transcript.
#include <cstdio>
#include <cstdlib>
#include <regex>

#include "tests/cli/driver.hpp"
#include "tests/programs/host_support.hpp"
#include "tests/support/progress_lines.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;

struct Step {
  std::string command;
  std::string printed;
};

/// A command begins with "$ ", and may continue with a here-document up to the line END.
std::vector<Step> steps_of(const std::string& transcript) {
  std::vector<Step> steps;
  std::istringstream in(transcript);
  bool in_text = false;
  for (std::string line; std::getline(in, line);) {
    if (line.starts_with("$ ")) {
      in_text = line.ends_with("<<'END'");
      steps.push_back({line.substr(2) + "\n", ""});
    } else {
      (in_text ? steps.back().command : steps.back().printed) += line + "\n";
      in_text = in_text && line != "END";
    }
  }
  return steps;
}

/// Times, counts and addresses differ between versions of Python and its libraries.
std::string without_numbers(const std::string& printed) {
  static const std::regex run("\nRun  [\\s\\S]*?\n\n|(\n +[0-9.]+ s  [^\n]*)+");
  static const std::regex number(
      R"((once|[0-9]+ times)\s+by\s+(a\s+)?later\s+calls?|-[0-9a-f]{8}|[0-9][0-9.,]*)");
  return std::regex_replace(std::regex_replace(printed, run, "run\n\n"), number, "#");
}

class OneFile : public ScratchFolder {
 protected:
  std::string shell(const std::string& command) const {
    const std::string script = file("command", "cd '" + path("") + "'\n" + command);
    FILE* const out = ::popen(("sh '" + script + "' 2>&1").c_str(), "r");
    std::string printed;
    for (int letter = 0; (letter = std::fgetc(out)) != EOF;) printed += static_cast<char>(letter);
    ::pclose(out);
    return without_progress(printed);
  }
};

TEST_F(OneFile, SLOW_AddsALibraryAsTheTranscriptShows) {
  LOCKSTEP_NEEDS_PROGRAMS();
  LOCKSTEP_NEEDS_A_DISK();
  if (!fs::exists("/usr/lib/python3/dist-packages/lockfile")) {
    GTEST_SKIP() << "./dev libraries installs python3-lockfile";
  }
  const std::string source = LOCKSTEP_SOURCE_DIR;
  fs::create_directories(path("build/release"));
  fs::create_directories(path("data/libraries"));
  fs::create_symlink(LOCKSTEP_PROGRAM, path("build/release/lockstep"));
  fs::copy(source + "/data/libraries/worker.py", path("data/libraries/worker.py"));

  const std::string transcript = source + "/tests/cli/libraries/one_file.txt";
  std::string updated;
  for (const Step& step : steps_of(content(transcript))) {
    const bool installs = step.command == "./dev libraries\n";  // already installed
    const std::string printed = installs ? step.printed : shell(step.command);
    EXPECT_EQ(without_numbers(printed), without_numbers(step.printed)) << step.command;
    updated += "$ " + step.command + printed;
  }
  EXPECT_THAT(updated, testing::HasSubstr("behind without an expiry"));
  if (std::getenv("LOCKSTEP_UPDATE") != nullptr) std::ofstream(transcript) << updated;
  EXPECT_EQ(content(path("data/libraries/lockfile-py.py")),
            content(source + "/data/libraries/lockfile-py.py"));
}

}  // namespace
}  // namespace lockstep
