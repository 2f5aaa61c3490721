// Golden files test wording, so that other tests can assert codes and fields.
// `./dev test --update-golden` rewrites the files. Review the result with `git diff`.
#pragma once

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>
#include <string_view>

namespace lockstep {

// Compares the text with tests/data/golden/<name>.txt. The name may contain directories.
inline void expect_golden(std::string_view name, std::string_view text) {
  const std::filesystem::path path =
      std::string(LOCKSTEP_SOURCE_DIR "/tests/data/golden/").append(name).append(".txt");
  if (std::getenv("LOCKSTEP_UPDATE") != nullptr) {
    std::filesystem::create_directories(path.parent_path());
    std::ofstream(path, std::ios::binary) << text;
  }
  std::ifstream file(path, std::ios::binary);
  ASSERT_TRUE(file) << path << " does not exist. Create it with ./dev test --update-golden.";
  const std::string expected(std::istreambuf_iterator<char>(file), {});
  EXPECT_EQ(std::string(text), expected)
      << "The text differs from " << path
      << ". If that is intended, run ./dev test --update-golden.";
}

}  // namespace lockstep
