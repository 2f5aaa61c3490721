// Sends the conversations in exchanges/ to the simulated Redis and to a real one, once in RESP2 and
// once in RESP3, and compares the replies byte for byte.
//
// An empty line starts a new conversation, with new connections and an empty server. A line is a
// command as redis-cli reads it. These prefixes change that:
//
//   # TEXT       a comment
//   2> COMMAND   sends it on connection 2 (or 3) instead of connection 1
//   ~ COMMAND    ignores the order within the reply, because Redis does not define it
//   lua CODE     EVAL CODE 1 k
//   raw "BYTES"  sends the bytes as they are
//   wait         lets short timeouts and TTLs expire
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>
#include <thread>

#include "backends/redis/text.hpp"
#include "tests/conformance/redis/servers.hpp"

namespace lockstep::redis {
namespace {

constexpr const char* exchanges_directory =
    LOCKSTEP_SOURCE_DIR "/tests/conformance/redis/exchanges";
constexpr int connections = 3;

bool take_prefix(std::string_view& line, std::string_view prefix) {
  if (!line.starts_with(prefix)) return false;
  line.remove_prefix(prefix.size());
  return true;
}

std::string request_bytes(std::string_view line) {
  const bool is_raw = take_prefix(line, "raw ");
  const auto command =
      take_prefix(line, "lua ") ? words("EVAL", line, 1, "k") : split_arguments(line);
  if (!command) throw std::invalid_argument("unbalanced quotes: " + std::string(line));
  if (is_raw) return command->front();
  std::string bytes;
  append_resp(bytes, *command);
  return bytes;
}

/// Hides the ID in the reply to HELLO, which counts the server's earlier connections.
std::string comparable(const Received& values, bool in_any_order) {
  std::vector<std::string> lines;
  for (const std::string& value : values) {
    std::istringstream in(value);
    for (std::string line; std::getline(in, line);) {
      const bool is_id =
          value.find("standalone") != std::string::npos && !lines.empty() && lines.back() == "id\r";
      lines.push_back(is_id ? ":ID\r" : line);
    }
  }
  if (in_any_order) std::ranges::sort(lines);
  std::string all;
  for (const std::string& line : lines) all += line + "\n";
  return all;
}

class Conversation {
 public:
  Conversation(RealServer& real, bool resp3) : real_(real), resp3_(resp3) { real_.reset(); }

  /// Returns how the servers differ after this line, or nothing.
  std::string play(std::string_view line) {
    if (line == "wait") {
      simulated_.pass(1s);
      std::this_thread::sleep_for(10ms);
      return compare(false);
    }
    int connection = 1;
    if (take_prefix(line, "2> ")) connection = 2;
    if (take_prefix(line, "3> ")) connection = 3;
    const bool in_any_order = take_prefix(line, "~ ");
    std::string difference;
    if (opened_.insert(connection).second && resp3_)
      difference = exchange(connection, "HELLO 3", false);
    return difference + exchange(connection, line, in_any_order);
  }

 private:
  std::string exchange(int connection, std::string_view line, bool in_any_order) {
    const std::string bytes = request_bytes(line);
    simulated_.send(connection, bytes);
    real_.send(connection, bytes);
    return compare(in_any_order);
  }

  std::string compare(bool in_any_order) {
    if (!simulated_.unsupported.empty()) return "unsupported: " + simulated_.unsupported.front();
    std::string difference;
    for (int connection = 1; connection <= connections; ++connection) {
      const Received simulated = simulated_.receive(connection);
      const Received real = real_.receive(connection, simulated.size());
      if (comparable(simulated, in_any_order) == comparable(real, in_any_order)) continue;
      difference += "\n  simulated: " + testing::PrintToString(simulated) +
                    "\n  real:      " + testing::PrintToString(real);
    }
    return difference;
  }

  RealServer& real_;
  SimulatedServer simulated_;
  bool resp3_;
  std::set<int> opened_;
};

struct NumberedLine {
  int number = 0;
  std::string text;
};

std::vector<std::vector<NumberedLine>> conversations_in(const std::string& path) {
  std::vector<std::vector<NumberedLine>> all(1);
  std::ifstream file(path);
  int number = 0;
  for (std::string line; std::getline(file, line);) {
    ++number;
    if (line.empty()) all.emplace_back();
    if (!line.empty() && !line.starts_with('#')) all.back().push_back({number, line});
  }
  std::erase_if(all, [](const auto& lines) { return lines.empty(); });
  return all;
}

std::set<std::string> exchange_files() {
  std::set<std::string> names;
  for (const auto& entry : std::filesystem::directory_iterator(exchanges_directory)) {
    names.insert(entry.path().stem().string());
  }
  return names;
}

class RedisConformance : public testing::TestWithParam<std::string> {};

TEST_P(RedisConformance, RepliesEqualThoseOfARealServerInBothProtocols) {
  if (!RedisProcess::installed()) GTEST_SKIP() << RedisProcess::how_to_install;
  const std::string path = std::string(exchanges_directory) + "/" + GetParam() + ".txt";
  const auto conversations = conversations_in(path);
  ASSERT_FALSE(conversations.empty());
  RealServer real;
  for (const auto& lines : conversations) {
    for (const bool resp3 : {false, true}) {
      SCOPED_TRACE(resp3 ? "RESP3" : "RESP2");
      Conversation conversation(real, resp3);
      for (const auto& [number, text] : lines) {
        const std::string difference = conversation.play(text);
        if (difference.empty()) continue;
        ADD_FAILURE_AT(path.c_str(), number) << text << " " << difference;
      }
      EXPECT_EQ(real.leftovers(), "")
          << "only the real server sent this, by line " << lines.back().number;
    }
  }
}

INSTANTIATE_TEST_SUITE_P(Exchanges, RedisConformance, testing::ValuesIn(exchange_files()),
                         [](const auto& file) { return file.param; });

}  // namespace
}  // namespace lockstep::redis
