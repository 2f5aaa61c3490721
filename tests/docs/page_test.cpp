#include "tests/docs/page.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace lockstep::pages {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::SizeIs;

TEST(Page, IndentedLinesAreCommandsOneALine) {
  const auto steps = steps_of(blocks_of("Try\n\n    a -b \\\n        -c\n    d  # why\n\nand\n"));
  ASSERT_THAT(steps, SizeIs(2));
  EXPECT_EQ(steps[0].command, "a -b \\\n    -c");
  EXPECT_EQ(steps[0].line, 3u);
  EXPECT_EQ(steps[1].command, "d  # why");
}

TEST(Page, ASessionHasCommandsAndWhatTheySay) {
  const auto steps = steps_of(blocks_of("```console\n$ a\nsaid\n\nmore\n$ b\n```\n    c\n"));
  ASSERT_THAT(steps, SizeIs(3));
  EXPECT_THAT(steps[0].lines, ElementsAre("said", "", "more"));
  EXPECT_THAT(steps[1].lines, SizeIs(0));
}

TEST(Page, AFileOfItsReaderIsMarked) {
  const auto steps =
      steps_of(blocks_of("<!-- file a.csv -->\n```csv\nx,y\n```\n```cpp\nint\n```\n"));
  ASSERT_THAT(steps, SizeIs(1));
  EXPECT_EQ(steps[0].file, "a.csv");
  EXPECT_THAT(steps[0].lines, ElementsAre("x,y"));
}

TEST(Page, OtherMentionsStandInSentencesAndScripts) {
  EXPECT_THAT(mentions_in("Say `lockstep run LOCK`, as lockstep does.\n"
                          "```yaml\n      - run: ls\n        lockstep ci -q\n```\n"),
              ElementsAre("lockstep run LOCK", "lockstep ci -q"));
}

TEST(Page, WhatIsShownIsThere) {
  EXPECT_EQ(difference({"a", "b"}, "a\nb\n\n"), "");
  EXPECT_THAT(difference({"a", "c"}, "a\nb\n"), HasSubstr("shows\nc\n"));
  EXPECT_THAT(difference({"a"}, "a\nb\n"), HasSubstr("does not show the end"));
  EXPECT_NE(difference({"b"}, "a\nb\n"), "");
  EXPECT_NE(difference({"a", "b"}, ""), "");
}

TEST(Page, ThreeDotsStandForWhatIsLeftOut) {
  EXPECT_EQ(difference({"...", "b", "..."}, "a\nb\nb\nc\n"), "");
  EXPECT_EQ(difference({"a ... in ... s"}, "a run in 3 s\n"), "");
  EXPECT_NE(difference({"a ... in ... s"}, "a run in 3 ms more\n"), "");
  EXPECT_NE(difference({"...", "a", "c", "..."}, "a\nb\nc\n"), "");
}

}  // namespace
}  // namespace lockstep::pages
