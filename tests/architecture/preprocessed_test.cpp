// The check of co_await in a plugin's build, which reads the preprocessor's output.
#include <gtest/gtest.h>

#include "formats/text/cpp_source.hpp"

namespace lockstep::cpp_source {
namespace {

TEST(PreprocessedAwaits, AFindingHasTheFileAndLineOfItsSource) {
  const auto found = miscompiled_awaits_in_unit(
      "# 0 \"lock.cpp\"\n"
      "# 1 \"my lock.hpp\" 1\n"
      "# 40 \"my lock.hpp\"\n"
      "Task<void> f() {\n"
      "  co_await g({1});\n"
      "}\n"
      "# 2 \"lock.cpp\" 2\n"
      "Task<void> h() { co_await f(); }\n");
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found[0].file, "my lock.hpp");
  EXPECT_EQ(found[0].line, 41);
}

TEST(PreprocessedAwaits, AStatementContinuesAcrossAMacroOfASystemHeader) {
  const auto found = miscompiled_awaits_in_unit(
      "# 7 \"lock.cpp\"\n"
      "Task<void> f() { co_await g(\n"
      "# 7 \"lock.cpp\" 3 4\n"
      "  (a ? b : c)\n"
      "# 7 \"lock.cpp\"\n"
      "  ); }\n");
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found[0].line, 7);
}

TEST(PreprocessedAwaits, ASwitchIsFoundAfterAnotherKeyword) {
  EXPECT_EQ(miscompiled_awaits("void f() { if (a) {} else switch (co_await x) {} }").size(), 1U);
  EXPECT_TRUE(miscompiled_awaits("void f() { co_awaited({1}); co_await switch_on(); }").empty());
}

}  // namespace
}  // namespace lockstep::cpp_source
