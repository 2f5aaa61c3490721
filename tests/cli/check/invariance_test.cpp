// Changes that keep the meaning of logs keep the status. Each seed makes one incident, whose status
// is known from how it was made.
#include <fmt/core.h>

#include <array>

#include "core/random.hpp"
#include "formats/time/timestamp.hpp"
#include "tests/cli/output_text.hpp"
#include "tests/support/sample.hpp"

namespace lockstep {
namespace {

constexpr std::size_t hosts = 3;

struct Line {
  std::int64_t ms;
  std::size_t host;
  std::string message;
};

/// How an incident is written down.
struct Notation {
  std::array<std::string, hosts> names{"web-1", "web-2", "web-3"};
  std::array<std::pair<std::string, int>, hosts> zones{{{"Z", 0}, {"Z", 0}, {"Z", 0}}};
  std::string suffix{};
  std::size_t neutral_lines = 0;  // after each line
  std::size_t files = 1;
  bool file_per_host = false;
};

class CheckInvariance : public ScratchFolder, public testing::WithParamInterface<int> {
 protected:
  CheckInvariance() {
    const auto wordings = std::to_array<std::pair<std::string, std::string>>(
        {{"acquired lock orders", "released lock orders"},
         {"Lock 'orders' obtained", "Lock 'orders' freed"},
         {"successfully acquired lease shop/orders",
          "failed to renew lease shop/orders: timed out"},
         {"core: acquired lock, enabling active operation",
          "core: leadership lost, stopping active operation"}});
    const auto& [take, release] = pick(wordings);
    const std::uint64_t odd_hold = 1 + random_.below(8);
    std::int64_t now =
        1'796'385'000'000 + static_cast<std::int64_t>(random_.below(1'200'000));  // around noon
    for (std::size_t hold = 0, host = 0; hold < 10;
         ++hold, host = (host + 1 + random_.below(2)) % hosts) {
      const bool overlaps = hold == odd_hold && expected_ == ExitCode::violation;
      const bool is_cut_off = hold == 8 && expected_ == ExitCode::undecided;
      lines_.push_back({now - (overlaps ? 1500 : 0), host, take});
      now += 2001 + static_cast<std::int64_t>(random_.below(60'000));
      lines_.push_back({now, host, is_cut_off ? take : release});
      now += 1000;
    }
    std::ranges::sort(lines_, {}, &Line::ms);
  }

  template <class Items>
  const typename Items::value_type& pick(const Items& items) {
    return items.at(random_.below(items.size()));
  }

  void expect_same_status(const Notation& notation, std::vector<std::string> words = {}) {
    const auto neutral = std::to_array<std::string>(
        {"user bob opened account 7", "the clock is blocked", "GET /releases 200", "started import",
         "read 17 rows at 03:00 pm", "acquired connection 7 from the pool", "deadline exceeded"});
    std::map<std::string, std::string> files;
    for (std::size_t i = 0; i < lines_.size(); ++i) {
      const Line& line = lines_[i];
      const auto& [zone, minutes] = notation.zones.at(line.host);
      const std::string& host = notation.names.at(line.host);
      const std::size_t part = i * notation.files / lines_.size();
      std::string& text = files[notation.file_per_host ? fmt::format("{}.log.{}", host, 9 - part)
                                                       : fmt::format("part{}.log", part)];
      const std::string head =
          fmt::format("{}{} {} INFO ", format_timestamp(line.ms * 1'000'000, minutes), zone,
                      notation.file_per_host ? "" : host);
      text += head + line.message + notation.suffix + "\n";
      for (std::size_t n = 0; n < notation.neutral_lines; ++n) text += head + pick(neutral) + "\n";
    }
    words.insert(words.begin(), "check");
    for (const auto& [name, text] : files) words.push_back(file(name, text));
    const Ran ran = lockstep_with(words);
    EXPECT_EQ(ran.code, expected_) << ran.out << ran.err;
  }

  Random random_{static_cast<std::uint64_t>(GetParam()), "an incident"};
  ExitCode expected_ = std::array{ExitCode::met, ExitCode::violation, ExitCode::undecided}.at(
      static_cast<std::size_t>(GetParam()) % 3);
  std::vector<Line> lines_;
};

TEST_P(CheckInvariance, RenamingHostsKeepsTheStatus) {
  auto names = std::to_array<std::string>({"amqp-1", "pmm-2", "Zulu", "UTC-worker", "GMTools",
                                           "account-svc", "lock-1", "leader-0", "10.0.0.7",
                                           "am.example.com", "EST-3", "db"});
  std::ranges::rotate(names,
                      names.begin() + static_cast<std::ptrdiff_t>(random_.below(names.size())));
  const std::pair<std::string, int> none("", 0);
  for (const bool file_per_host : {false, true}) {
    expect_same_status({.names = {names[0], names[1], names[2]},
                        .zones = {none, none, none},
                        .file_per_host = file_per_host});
  }
}

TEST_P(CheckInvariance, NeutralWordsAndLinesKeepTheStatus) {
  expect_same_status(
      {.suffix = pick(std::to_array<std::string>(
           {" for user bob, account 7", " (attempt=2)", " in 12 ms", " trace=4bf92f35", ", ok"}))});
  expect_same_status({.neutral_lines = 3});
}

TEST_P(CheckInvariance, TheNotationOfTimeZonesKeepsTheStatus) {
  const auto zones = std::to_array<std::pair<std::string, int>>(
      {{"Z", 0},
       {" UTC", 0},
       {"+01:00", 60},
       {" +0530", 330},
       {" GMT-0500", -300},
       {" CET", 60},
       {" UTC+2", 120},
       {" +0900 JST", 540},
       {" GMT+0100 (Central European Standard Time)", 60}});
  for (const bool file_per_host : {false, true}) {
    expect_same_status(
        {.zones = {pick(zones), pick(zones), pick(zones)}, .file_per_host = file_per_host});
  }
}

TEST_P(CheckInvariance, SplittingFilesKeepsTheStatus) {
  for (const bool file_per_host : {false, true}) {
    expect_same_status({.files = 2 + random_.below(5), .file_per_host = file_per_host});
  }
}

TEST_P(CheckInvariance, PaddingBeyondAMegabyteAndJsonKeepTheStatus) {
  expect_same_status({}, {"--json"});
  expect_same_status({.neutral_lines = 1000});
  expect_same_status({.neutral_lines = 1000}, {"--json"});
}

INSTANTIATE_TEST_SUITE_P(Seed, CheckInvariance,
                         testing::Range(0, static_cast<int>(tests::sample_of(6, 24))));

using CheckSize = ScratchFolder;

TEST_F(CheckSize, SLOW_ATieWithinOneSecondIsUndecidedInAHistoryOfAnySizeAndWithAnyOutput) {
  for (const int holds : {10, 4000}) {
    std::string text;
    const auto add = [&](int second, int process, const char* f) {
      for (const char* type : {"invoke", "ok"}) {
        text += fmt::format(
            R"({{"time_ns":{}000000000,"process":{},"type":"{}","f":"{}","key":"orders"}})"
            "\n",
            1'796'379'000 + second, process, type, f);
      }
    };
    for (int hold = 0; hold < holds; ++hold) {
      add(4 * hold, hold % 2, "acquire");
      add(4 * hold + 1, hold % 2, "release");
    }
    add(4 * holds, 0, "acquire");
    add(4 * holds + 1, 1, "acquire");
    add(4 * holds + 1, 0, "release");
    add(4 * holds + 2, 1, "release");
    const std::string path = file("history.jsonl", text);
    for (const char* option : {"--color=never", "--json", "--key=orders"}) {
      EXPECT_EQ(lockstep_with({"check", path, option}).code, ExitCode::undecided)
          << holds << option;
    }
  }
}

}  // namespace
}  // namespace lockstep
