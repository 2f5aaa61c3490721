#include "formats/text/shell_word.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdio>
#include <filesystem>
#include <fstream>

#include "formats/text/utf8.hpp"

namespace lockstep {
namespace {

/// The arguments that `shell` reads from `words`, each followed by a bar.
std::string arguments_seen_by(const std::string& shell, const std::string& words) {
  const std::string script = testing::TempDir() + "lockstep-shell-word-" + shell;
  std::ofstream(script) << "printf '%s|' " << words << "\n";
  std::FILE* output = ::popen((shell + " " + shell_word(script)).c_str(), "r");
  std::string text;
  for (int c = std::fgetc(output); c != EOF; c = std::fgetc(output)) text += static_cast<char>(c);
  ::pclose(output);
  std::filesystem::remove(script);
  return text;
}

TEST(ShellWord, EveryByteReachesTheCommandUnchanged) {
  std::string words;
  std::string expected;
  for (int byte = 1; byte < 256; ++byte) {
    const std::string alone(1, static_cast<char>(byte));
    for (const std::string& word : {alone, alone + "7'$(echo x)'\\", std::string()}) {
      words += shell_word(word) + " ";
      expected += word + "|";
    }
  }
  EXPECT_EQ(arguments_seen_by("bash", words), expected);
  EXPECT_EQ(valid_utf8(words), words);
  EXPECT_THAT(words, testing::Each(testing::Ge(' ')));
}

TEST(ShellWord, AShellWithoutDollarQuotesStillExecutesNothing) {
  EXPECT_THAT(arguments_seen_by("sh", shell_word("a\n'$(echo x)'")),
              testing::HasSubstr("$(echo x)"));
}

TEST(ShellWord, OrdinaryTextStaysReadable) {
  EXPECT_EQ(shell_word("lease=10s"), "lease=10s");
  EXPECT_EQ(shell_word("Löwe 1"), "'Löwe 1'");
  EXPECT_EQ(shell_path("-out"), "./-out");
}

}  // namespace
}  // namespace lockstep
