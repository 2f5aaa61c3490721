#include "tests/docs/page.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace lockstep::pages {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::SizeIs;

TEST(Page, EachIndentedLineIsACommand) {
  const auto steps = steps_of(blocks_of("Try\n\n    a -b \\\n        -c\n    d  # why\n\nand\n"));
  ASSERT_THAT(steps, SizeIs(2));
  EXPECT_EQ(steps[0].command, "a -b \\\n    -c");
  EXPECT_EQ(steps[0].line, 3u);
  EXPECT_EQ(steps[1].command, "d  # why");
}

TEST(Page, AConsoleBlockHasCommandsAndTheirOutput) {
  const auto steps = steps_of(blocks_of("```console\n$ a\nsaid\n\nmore\n$ b\n```\n    c\n"));
  ASSERT_THAT(steps, SizeIs(3));
  EXPECT_THAT(steps[0].lines, ElementsAre("said", "", "more"));
  EXPECT_THAT(steps[1].lines, SizeIs(0));
}

TEST(Page, AFileMarkerMakesABlockAFile) {
  const auto steps =
      steps_of(blocks_of("<!-- file a.csv -->\n```csv\nx,y\n```\n```cpp\nint\n```\n"));
  ASSERT_THAT(steps, SizeIs(1));
  EXPECT_EQ(steps[0].file, "a.csv");
  EXPECT_THAT(steps[0].lines, ElementsAre("x,y"));
}

TEST(Page, FindsCommandsInInlineCodeAndScripts) {
  EXPECT_THAT(mentions_in("Say `lockstep run LOCK`, as lockstep does.\n"
                          "```yaml\n      - run: ls\n        lockstep test -q\n```\n"),
              ElementsAre("lockstep run LOCK", "lockstep test -q"));
}

TEST(Page, TheOutputMustMatchEveryExpectedLine) {
  EXPECT_EQ(output_mismatch({"a", "b"}, "a\nb\n\n"), "");
  EXPECT_THAT(output_mismatch({"a", "c"}, "a\nb\n"), HasSubstr("shows\nc\n"));
  EXPECT_THAT(output_mismatch({"a"}, "a\nb\n"), HasSubstr("does not show the end"));
  EXPECT_NE(output_mismatch({"b"}, "a\nb\n"), "");
  EXPECT_NE(output_mismatch({"a", "b"}, ""), "");
}

TEST(Page, AnEllipsisMatchesAnyText) {
  EXPECT_EQ(output_mismatch({"...", "b", "..."}, "a\nb\nb\nc\n"), "");
  EXPECT_EQ(output_mismatch({"a ... in ... s"}, "a run in 3 s\n"), "");
  EXPECT_NE(output_mismatch({"a ... in ... s"}, "a run in 3 ms more\n"), "");
  EXPECT_NE(output_mismatch({"...", "a", "c", "..."}, "a\nb\nc\n"), "");
}

}  // namespace
}  // namespace lockstep::pages
