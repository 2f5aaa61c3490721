// What is judged while it is read is told word for word as if it had been looked at as a whole.
#include <fmt/core.h>

#include <array>

#include "core/random.hpp"
#include "formats/logs/lock_log.hpp"
#include "tests/cli/driver.hpp"

namespace lockstep {
namespace {

constexpr std::size_t long_enough = std::size_t{1}
                                    << 20;  // shorter files are read as a whole anyway

/// Clients of a few locks, which mostly do as they should.
class CheckLong : public ScratchFolder, public testing::WithParamInterface<int> {
 protected:
  struct Client {
    std::size_t lock = 0;
    bool has = false;
    bool asked = false;
  };

  /// One time in so many.
  bool rarely(std::uint64_t often) { return random_.below(often) == 0; }
  bool lock_is_free(std::size_t lock) const {
    return std::none_of(clients_.begin(), clients_.end(),
                        [&](const Client& one) { return one.has && one.lock == lock; });
  }

  /// `line` takes the time, the number of a client, and its words.
  std::string logged(std::string text, std::string_view line) {
    const std::uint64_t often = GetParam() % 3 == 0 ? 1'000'000'000 : 5'000;
    const bool says_releasing = GetParam() % 2 == 0;
    const auto put = [&](std::size_t client, const std::string& words) {
      now_ += static_cast<std::int64_t>(random_.below(4));
      const std::string time = fmt::format("2026-12-04 10:{:02}:{:02}.{:03}", now_ / 60'000 % 60,
                                           now_ / 1000 % 60, now_ % 1000);
      text += fmt::format(fmt::runtime(line), time, client, words);
    };
    while (text.size() < long_enough) {
      const std::size_t number = random_.below(clients_.size());
      Client& client = clients_[number];
      const std::string lock = fmt::format("lock-{}", client.lock);
      if (rarely(20)) put(number, "goes on with its work");
      if (client.has) {
        client.has = false;
        if (rarely(often)) continue;  // it never says so
        if (says_releasing) put(number, "releasing lock " + lock);
        put(number, "released lock " + lock);
      } else if (client.asked) {
        const bool granted = lock_is_free(client.lock) || rarely(often);
        if (!granted && !rarely(10)) continue;
        put(number, (granted ? "acquired lock " : "failed to acquire lock ") + lock);
        client.has = granted;
        client.asked = false;
      } else {
        client.lock = random_.below(3);
        put(number, fmt::format("waiting for lock lock-{}", client.lock));
        client.asked = true;
      }
    }
    return text;
  }

  void expect_the_same(const std::string& path) {
    const Ran running = lockstep_with({"check", path});
    const Ran whole = lockstep_with({"check", path, "--word", "nothing=nothing"});
    EXPECT_EQ(running.out, whole.out);
    EXPECT_EQ(running.err, whole.err);
    EXPECT_EQ(running.code, whole.code);
  }

  Random random_{static_cast<std::uint64_t>(GetParam()), "what clients do"};
  std::array<Client, 7> clients_{};
  std::int64_t now_ = 0;
};

TEST_P(CheckLong, AHistoryIsToldAsItWouldBeAsAWhole) {
  const std::uint64_t often = GetParam() % 3 == 0 ? 1'000'000'000 : 5'000;
  std::string text = "time_ns,process,type,f,key,owner\n";
  const auto put = [&](std::size_t client, const char* type, const char* f) {
    now_ += static_cast<std::int64_t>(random_.below(4)) * 500'000;
    text += fmt::format("{},{},{},{},lock-{},{}\n", now_, client, type, f, clients_[client].lock,
                        GetParam() % 2 == 0 ? fmt::format("client-{}", client) : "");
  };
  while (text.size() < long_enough) {
    const std::size_t number = random_.below(clients_.size());
    Client& client = clients_[number];
    if (client.has) {
      put(number, "invoke", "release");
      const bool fails = rarely(often);
      put(number, fails ? "fail" : rarely(often) ? "info" : "ok", "release");
      client.has = fails;
    } else if (client.asked) {
      const bool granted = lock_is_free(client.lock) || rarely(often);
      if (!granted && !rarely(10)) continue;
      put(number, granted ? "ok" : "fail", "acquire");
      client.has = granted;
      client.asked = false;
    } else {
      client.lock = random_.below(3);
      put(number, "invoke", "acquire");
      client.asked = true;
    }
  }
  expect_the_same(file("history.csv", text));
}

TEST_P(CheckLong, ALogIsToldAsItWouldBeAsAWhole) {
  expect_the_same(file("app.log", logged("", "{} INFO  [worker-{}] shop.Jobs - {}\n")));
}

TEST_P(CheckLong, ATableOfEventsIsReadPieceByPieceAndToldAsItWouldBeAsAWhole) {
  const std::string path =
      file("export.csv", logged("time,host,message\n", "{},worker-{},\"{}\"\n"));
  if (GetParam() % 3 == 0) {
    EXPECT_TRUE(read_long_log(path).has_value());
  }
  expect_the_same(path);
}

TEST_P(CheckLong, AListOfEventsIsReadPieceByPieceAndToldAsItWouldBeAsAWhole) {
  std::string list =
      logged("[", GetParam() % 2 == 0 ? R"({{"time": "{}", "host": "worker-{}", "message": "{}"}},)"
                                      : "\n  {{\n    \"time\": \"{}\",\n    \"host\": "
                                        "\"worker-{}\",\n    \"message\": \"{}\"\n  }},");
  list.back() = ']';
  const std::string path = file("export.json", list);
  if (GetParam() % 3 == 0) {
    EXPECT_TRUE(read_long_log(path).has_value());
  }
  expect_the_same(path);
}

TEST_P(CheckLong, ATableWhoseCellsHaveSeveralLinesIsReadAsAWhole) {
  EXPECT_FALSE(read_long_log(
      file("export.csv", logged("time,host,message\n", "{},worker-{},\"{}\nat last\"\n"))));
}

INSTANTIATE_TEST_SUITE_P(Seed, CheckLong, testing::Range(1, 13));

}  // namespace
}  // namespace lockstep
