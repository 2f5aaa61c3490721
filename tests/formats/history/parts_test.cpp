// The parts of a history contain all its events, and every lock is free at the end of a part.
#include "formats/history/parts.hpp"

#include <fmt/core.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <map>

namespace lockstep {
namespace {

class HistoryPartsTest : public ::testing::TestWithParam<const char*> {
 protected:
  void TearDown() override { std::filesystem::remove(path_); }

  /// Writes a history with two locks that are never free at the same time before its end.
  std::string write_history(int rounds, const std::string& last = {}) const {
    const std::string format = GetParam();
    std::string text = format == "csv"    ? "time_ns,process,type,f,key\n"
                       : format == "json" ? "[\n"
                                          : "";
    int time = 0;
    const auto add = [&](int process, const char* f, const char* key) {
      for (const char* type : {"invoke", "ok"}) {
        ++time;
        if (format == "csv") {
          text += fmt::format("{},{},{},{},{}\n", time, process, type, f, key);
        } else {
          text += fmt::format(R"({{"time_ns":{},"process":{},"type":"{}","f":"{}","key":"{}"}}{})",
                              time, process, type, f, key, format == "json" ? ",\n" : "\n");
        }
      }
    };
    add(1, "acquire", "a");
    for (int i = 0; i < rounds; ++i) {
      add(2, "acquire", "b");
      add(1, "release", "a");
      add(1, "acquire", "a");
      add(2, "release", "b");
    }
    add(1, "release", "a");
    if (format == "json") text.replace(text.size() - 2, 2, "\n]\n");
    std::ofstream(path_) << text << last;
    return path_;
  }

  std::string path_ = std::filesystem::temp_directory_path() /
                      fmt::format("lockstep-parts-{}-{}", ::getpid(), GetParam());
};

TEST_P(HistoryPartsTest, SLOW_EveryLockIsFreeAtTheEndOfAPart) {
  HistoryParts parts(write_history(60'000), 1000);
  std::size_t events = 0;
  std::size_t count = 0;
  while (true) {
    FileResult<std::optional<HistoryFile>> read = parts.next();
    ASSERT_TRUE(read) << read.error().text;
    const std::optional<HistoryFile> part = std::move(*read);
    if (!part) break;
    ++count;
    events += part->history.size();
    std::map<std::string, int> held;
    for (std::size_t i = 0; i < part->history.size(); ++i) {
      const Op& op = part->history[i];
      if (op.type == OpType::ok) held[op.key] += op.f == "acquire" ? 1 : -1;
      EXPECT_LE(held[op.key], 1);
    }
    for (const auto& [key, holds] : held) EXPECT_EQ(holds, 0) << key;
  }
  EXPECT_EQ(events, 60'000u * 8 + 4);
  EXPECT_GT(count, 1u);
}

TEST_P(HistoryPartsTest, FailsIfTheHistoryCannotBeSplit) {
  HistoryParts parts(
      write_history(1, std::string(GetParam()) == "csv" ? "1,7,ok,release,a\n" : "x\n"));
  EXPECT_FALSE(parts.next());
}

INSTANTIATE_TEST_SUITE_P(Form, HistoryPartsTest, ::testing::Values("jsonl", "csv", "json"),
                         [](const auto& tested) { return std::string(tested.param); });

}  // namespace
}  // namespace lockstep
