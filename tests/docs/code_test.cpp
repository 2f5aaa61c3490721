// Code that the guide shows is code that is compiled.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

#include "tests/docs/page.hpp"

namespace lockstep::pages {
namespace {

namespace fs = std::filesystem;

TEST(Guide, EveryBlockOfCodeStandsInAFileThatIsCompiled) {
  const fs::path root = LOCKSTEP_SOURCE_DIR;
  const std::set<std::string> code = {"cpp", "cmake", "json", "yaml"};
  std::size_t blocks = 0;
  for (const auto& entry : fs::directory_iterator(root / "docs" / "guide")) {
    for (const Block& block : blocks_of(content(entry.path()))) {
      if (!code.contains(block.language)) continue;
      ASSERT_TRUE(block.mark.starts_with("from ")) << entry.path() << ":" << block.line;
      const std::string file = block.mark.substr(5);
      std::string text;
      for (const std::string& line : block.lines) text += line + "\n";
      EXPECT_THAT(content(root / file), testing::HasSubstr(text)) << entry.path() << ": " << file;
      ++blocks;
    }
  }
  EXPECT_GE(blocks, 11u);
}

}  // namespace
}  // namespace lockstep::pages
