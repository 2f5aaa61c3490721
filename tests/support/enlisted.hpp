#pragma once
// TEST and TEST_F as GoogleTest means them, for a twelfth less of the compiler's time. Its own
// macros make seven functions and two classes of each test; these go by its RegisterTest ("Advanced
// GoogleTest Topics", "Registering tests programmatically"). No test includes this: it is among
// their precompiled headers, so the preset clang, which has none, builds them with the originals.

#include <gtest/gtest.h>

namespace lockstep::tests {

/// Registers a test without a fixture.
testing::TestInfo* enlist(const char* suite, const char* name, const char* file, int line,
                          void (*body)());

}  // namespace lockstep::tests

// The class is never made. It lets the body call HasFailure() and its like.
#undef TEST
#define TEST(suite, name)                                                       \
  struct suite##_##name##_Test : ::testing::Test {                              \
    static void gtest_body();                                                   \
    static ::testing::TestInfo* const gtest_info;                               \
  };                                                                            \
  ::testing::TestInfo* const suite##_##name##_Test::gtest_info =                \
      ::lockstep::tests::enlist(#suite, #name, __FILE__, __LINE__, gtest_body); \
  void suite##_##name##_Test::gtest_body()

// NOLINTBEGIN(bugprone-macro-parentheses): the fixture is a type
#undef TEST_F
#define TEST_F(fixture, name)                                                                     \
  struct fixture##_##name##_Test : fixture {                                                      \
    void TestBody() override;                                                                     \
    static fixture* gtest_make() {                                                                \
      return new fixture##_##name##_Test;                                                         \
    }                                                                                             \
    static ::testing::TestInfo* const gtest_info;                                                 \
  };                                                                                              \
  ::testing::TestInfo* const fixture##_##name##_Test::gtest_info =                                \
      ::testing::RegisterTest(#fixture, #name, nullptr, nullptr, __FILE__, __LINE__, gtest_make); \
  void fixture##_##name##_Test::TestBody()
// NOLINTEND(bugprone-macro-parentheses)
