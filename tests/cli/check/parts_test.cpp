// Checking a history in parts keeps its violations and its total counts.
#include "cli/check/in_parts.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "tests/cli/driver.hpp"

namespace lockstep {
namespace {

class CheckParts : public ScratchFolder {
 protected:
  /// Three processes take turns with the lock. With `two_at_once`, two more overlap at the end.
  std::string history(int rounds, bool two_at_once) const {
    std::string text = "time_ns,process,type,f,key\n";
    int time = 0;
    const auto add = [&](int process, const char* f) {
      text += fmt::format("{0},{2},invoke,{3},orders\n{1},{2},ok,{3},orders\n", time + 1, time + 2,
                          process, f);
      time += 2;
    };
    for (int i = 0; i < rounds; ++i) {
      add(i % 3, "acquire");
      add(i % 3, "release");
    }
    if (two_at_once) {
      for (const char* f : {"acquire", "release"}) {
        add(7, f);
        add(8, f);
      }
    }
    return file("history.csv", text);
  }

  static CheckRequest request_for(const std::string& path) {
    CheckRequest request;
    request.files = {path};
    return request;
  }
};

TEST_F(CheckParts, SLOW_CountsAndDiscardsPartsWithoutAViolation) {
  const CheckRequest request = request_for(history(150'000, false));
  const auto checked = check_in_parts(request, nullptr, {}, 0);
  if (!checked) FAIL() << "it was not checked in parts";
  EXPECT_GT(checked->discarded.events, 0u);
  EXPECT_EQ(checked->discarded.events + checked->file().history.size(), 600'000u);
  EXPECT_EQ(checked->discarded.locks, 0u);  // the remaining events contain the only lock
  EXPECT_TRUE(std::ranges::is_sorted(checked->file().history, {}, &Op::time));
}

TEST_F(CheckParts, SLOW_KeepsAPartWithAnOverlap) {
  const CheckRequest request = request_for(history(150'000, true));
  const auto checked = check_in_parts(request, nullptr, {}, 0);
  if (!checked) FAIL() << "it was not checked in parts";
  EXPECT_EQ(checked->discarded.events + checked->file().history.size(), 600'008u);
  EXPECT_EQ(checked->file().history.back().process, 8);
}

TEST_F(CheckParts, IsNotUsedIfAnOptionNeedsTheWholeHistory) {
  CheckRequest request = request_for(history(10, false));
  EXPECT_TRUE(check_in_parts(request, nullptr, {}, 0));
  request.clock_skew = "1ms";
  EXPECT_FALSE(check_in_parts(request, nullptr, {}, 0));
  EXPECT_FALSE(check_in_parts(request_for(history(10, false)), find_model("register"), {}, 0));
}

}  // namespace
}  // namespace lockstep
