#pragma once
// Keeps the wording of errors and notes out of the tests, which assert only positions and data.

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/support/golden.hpp"

namespace lockstep {

/// Collects the messages of a test. At the end of the test, compares them with the golden file
/// formats/<suite>.<test>.txt.
class GoldenMessages {
 public:
  GoldenMessages() = default;
  GoldenMessages(const GoldenMessages&) = delete;
  GoldenMessages& operator=(const GoldenMessages&) = delete;
  ~GoldenMessages() {
    const testing::TestInfo& test = *testing::UnitTest::GetInstance()->current_test_info();
    expect_golden(std::string("formats/") + test.test_suite_name() + "." + test.name(), text_);
  }

  void add(const std::string& message) { text_ += message + "\n"; }

  /// Expects that `error` has the form "<position> <message>", and adds it.
  void expect_error_at(const std::string& position, const std::string& error) {
    EXPECT_EQ(error.substr(0, position.size() + 1), position + " ") << error;
    add(error);
  }

  /// Expects exactly one note, and adds it.
  void expect_one_note(const std::vector<std::string>& notes) {
    ASSERT_EQ(notes.size(), 1u);
    add(notes.front());
  }

 private:
  std::string text_;
};

}  // namespace lockstep
