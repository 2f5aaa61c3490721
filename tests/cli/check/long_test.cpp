// A file that is checked while it is read gives exactly the same output as one that is read whole.
#include <fmt/core.h>

#include <array>

#include "core/random.hpp"
#include "tests/cli/output_text.hpp"
#include "tests/support/sample.hpp"

namespace lockstep {
namespace {

// Smaller files are always read whole.
constexpr std::size_t min_streamed_size = (std::size_t{1} << 20) + 1000;

/// Generates logs and histories of clients that use a few locks, and rarely misbehave.
class CheckLong : public ScratchFolder, public testing::WithParamInterface<int> {
 protected:
  struct Client {
    std::size_t lock = 0;
    bool holds = false;
    bool asked = false;
  };

  /// True with a probability of 1 in `period`.
  bool rarely(std::uint64_t period) { return random_.below(period) == 0; }
  bool lock_is_free(std::size_t lock) const {
    return std::none_of(clients_.begin(), clients_.end(),
                        [&](const Client& one) { return one.holds && one.lock == lock; });
  }

  /// Appends lines to `text`. `line` is a format string for the time, the client and the message.
  std::string generate_log(std::string text, std::string_view line) {
    const std::uint64_t period = GetParam() % 3 == 0 ? 1'000'000'000 : 5'000;
    const bool says_releasing = GetParam() % 2 == 0;
    const auto put = [&](std::size_t client, const std::string& words) {
      now_ += static_cast<std::int64_t>(random_.below(4));
      const std::string time = fmt::format("2026-12-04 10:{:02}:{:02}.{:03}", now_ / 60'000 % 60,
                                           now_ / 1000 % 60, now_ % 1000);
      text += fmt::format(fmt::runtime(line), time, client, words);
    };
    while (text.size() < min_streamed_size) {
      const std::size_t number = random_.below(clients_.size());
      Client& client = clients_[number];
      const std::string lock = fmt::format("lock-{}", client.lock);
      if (rarely(20)) put(number, "goes on with its work");
      if (client.holds) {
        client.holds = false;
        if (rarely(period)) continue;  // the release is not logged
        if (says_releasing) put(number, "releasing lock " + lock);
        put(number, "released lock " + lock);
      } else if (client.asked) {
        const bool granted = lock_is_free(client.lock) || rarely(period);
        if (!granted && !rarely(10)) continue;
        put(number, (granted ? "acquired lock " : "failed to acquire lock ") + lock);
        client.holds = granted;
        client.asked = false;
      } else {
        client.lock = random_.below(3);
        put(number, fmt::format("waiting for lock lock-{}", client.lock));
        client.asked = true;
      }
    }
    return text;
  }

  void expect_same_as_whole(const std::string& path) {
    const Ran streamed = lockstep_with({"check", path});
    const Ran whole =
        lockstep_with({"check", path, "--encoding", "UTF-8", "--export", "edn=" + path + ".edn"});
    EXPECT_EQ(split_at(streamed.out, "lockstep check").front(),
              split_at(whole.out, "lockstep check").front());
    EXPECT_EQ(streamed.err, "");
    EXPECT_EQ(streamed.code, whole.code);
  }

  Random random_{static_cast<std::uint64_t>(GetParam()), "what clients do"};
  std::array<Client, 7> clients_{};
  std::int64_t now_ = 0;
};

TEST_P(CheckLong, AStreamedHistoryGivesTheSameOutput) {
  const std::uint64_t period = GetParam() % 3 == 0 ? 1'000'000'000 : 5'000;
  std::string text = "time_ns,process,type,f,key,owner\n";
  const auto put = [&](std::size_t client, const char* type, const char* f) {
    now_ += static_cast<std::int64_t>(random_.below(4)) * 500'000;
    text += fmt::format("{},{},{},{},lock-{},{}\n", now_, client, type, f, clients_[client].lock,
                        GetParam() % 2 == 0 ? fmt::format("client-{}", client) : "");
  };
  while (text.size() < min_streamed_size) {
    const std::size_t number = random_.below(clients_.size());
    Client& client = clients_[number];
    if (client.holds) {
      put(number, "invoke", "release");
      const bool fails = rarely(period);
      put(number, fails ? "fail" : rarely(period) ? "info" : "ok", "release");
      client.holds = fails;
    } else if (client.asked) {
      const bool granted = lock_is_free(client.lock) || rarely(period);
      if (!granted && !rarely(10)) continue;
      put(number, granted ? "ok" : "fail", "acquire");
      client.holds = granted;
      client.asked = false;
    } else {
      client.lock = random_.below(3);
      put(number, "invoke", "acquire");
      client.asked = true;
    }
  }
  expect_same_as_whole(file("history.csv", text));
}

TEST_P(CheckLong, AStreamedLogGivesTheSameOutput) {
  expect_same_as_whole(file("app.log", generate_log("", "{} INFO  [worker-{}] shop.Jobs - {}\n")));
}

TEST_P(CheckLong, AStreamedCsvExportGivesTheSameOutput) {
  const std::string path =
      file("export.csv", generate_log("time,host,message\n", "{},worker-{},\"{}\"\n"));
  expect_same_as_whole(path);
}

TEST_P(CheckLong, AStreamedJsonExportGivesTheSameOutput) {
  std::string list = generate_log(
      "[", GetParam() % 2 == 0 ? R"({{"time": "{}", "host": "worker-{}", "message": "{}"}},)"
                               : "\n  {{\n    \"time\": \"{}\",\n    \"host\": "
                                 "\"worker-{}\",\n    \"message\": \"{}\"\n  }},");
  list.back() = ']';
  const std::string path = file("export.json", list);
  expect_same_as_whole(path);
}

TEST_P(CheckLong, AStreamedTableWhoseCellsHaveSeveralLinesGivesTheSameOutput) {
  expect_same_as_whole(
      file("export.csv", generate_log("time,host,message\n", "{},worker-{},\"{}\nat last\"\n")));
}

INSTANTIATE_TEST_SUITE_P(Seed, CheckLong,
                         testing::Range(1, static_cast<int>(tests::sample_of(2, 13))));

}  // namespace
}  // namespace lockstep
