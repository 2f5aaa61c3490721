// Whatever a real server offers is either implemented or reported as unsupported.
#include <gmock/gmock.h>

#include <fstream>
#include <set>
#include <sstream>

#include "backends/redis/command.hpp"
#include "backends/redis/unsupported.hpp"
#include "tests/conformance/redis/servers.hpp"

namespace lockstep::redis {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::IsSubsetOf;
using testing::Not;

class RedisCoverage : public testing::Test {
 protected:
  void SetUp() override {
    if (!RedisProcess::installed()) GTEST_SKIP() << RedisProcess::how_to_install;
  }
};

std::vector<std::string> texts_of(const Reply& array) {
  std::vector<std::string> texts;
  for (const Reply& element : array.elements) texts.push_back(element.text);
  return texts;
}

std::vector<std::string> split_at(const std::string& text, char separator) {
  std::vector<std::string> parts;
  std::istringstream in(text);
  for (std::string part; std::getline(in, part, separator);) parts.push_back(part);
  return parts;
}

/// What the simulated server reports as unsupported when it gets these commands.
std::vector<std::string> unsupported_in(const std::vector<Words>& commands) {
  SimulatedServer simulated;
  for (const Words& command : commands) simulated.call(command);
  return simulated.unsupported;
}

TEST_F(RedisCoverage, NoRealCommandIsAnsweredAsUnknown) {
  RealServer real;
  const std::vector<std::string> names = texts_of(real.call({"COMMAND", "LIST"}));
  ASSERT_THAT(names, Contains("client|pause"));
  EXPECT_THAT(unsupported_commands(), IsSubsetOf(names));
  // This wording is Redis's own. The two assertions show that the matcher can match.
  const auto is_unknown = HasSubstr("ERR unknown ");
  ASSERT_THAT(SimulatedServer().call({"NOSUCH"}), is_unknown);
  ASSERT_THAT(SimulatedServer().call({"CLIENT", "NOSUCH"}), is_unknown);
  for (const std::string& name : names) {
    const Words command = split_at(name, '|');
    const bool listed = std::ranges::count(unsupported_commands(), name) > 0;
    SimulatedServer simulated;
    EXPECT_THAT(simulated.call(command), Not(is_unknown)) << name;
    EXPECT_EQ(!simulated.unsupported.empty(), listed) << name;
  }
}

TEST_F(RedisCoverage, ScriptsAndTransactionsDoNotHideAnUnsupportedCommand) {
  for (const std::string& name : unsupported_commands()) {
    const Words command = split_at(name, '|');
    Words script = {"EVAL", "pcall(redis.pcall, unpack(ARGV)) return 1", "0"};
    script.insert(script.end(), command.begin(), command.end());
    const auto names_it = ElementsAre(HasSubstr(uppercase(command.back())));
    EXPECT_THAT(unsupported_in({script}), names_it);
    EXPECT_THAT(unsupported_in({{"MULTI"}, command}), names_it);
  }
}

TEST_F(RedisCoverage, ImplementedCommandsHaveTheRealArityAndFlags) {
  RealServer real;
  for (const std::string& name : texts_of(real.call({"COMMAND", "LIST"}))) {
    const Command* const command = find_command(split_at(name, '|'));
    if (!command || command->has(container) || name.starts_with("cluster|")) continue;
    const Reply info = real.call({"COMMAND", "INFO", name}).elements.at(0);
    const std::vector<std::string> flags = texts_of(info.elements.at(2));
    const auto has = [&flags](const char* flag) { return std::ranges::count(flags, flag) > 0; };
    EXPECT_EQ(command->arity, info.elements.at(1).number) << name;
    EXPECT_EQ(command->has(writes), has("write")) << name;
    EXPECT_EQ(command->has(grows), has("denyoom")) << name;
    EXPECT_EQ(command->has(unscripted), has("noscript")) << name;
    EXPECT_EQ(command->has(before_auth), has("no_auth")) << name;
  }
}

TEST_F(RedisCoverage, EachRealParameterHasItsRealValueOrIsUnsupported) {
  RealServer real;
  const std::vector<std::string> all = texts_of(real.call({"CONFIG", "GET", "*"}));
  ASSERT_THAT(all, Contains("maxmemory"));
  for (std::size_t i = 0; i < all.size(); i += 2) {
    const std::string& name = all[i];
    SimulatedServer simulated;
    const std::string reply = simulated.call({"CONFIG", "GET", name});
    if (simulated.unsupported.empty()) {
      const std::string value = name == "port" ? "6379" : all[i + 1];
      EXPECT_EQ(reply, to_resp(strings_reply({name, value})));
    } else {
      EXPECT_THAT(unsupported_in({{"CONFIG", "SET", name, all[i + 1]}}),
                  ElementsAre("CONFIG SET " + name));
    }
  }
}

TEST_F(RedisCoverage, EachRealLuaFunctionExists) {
  const Words list_names = {"EVAL", R"(
    local names = {}
    for name, value in pairs(_G) do
      if name:sub(1, 1) ~= '_' then names[#names + 1] = name end
      for field in pairs(name ~= '_G' and type(value) == 'table' and value or {}) do
        if field:sub(1, 1) ~= '_' then names[#names + 1] = name .. '.' .. field end
      end
    end
    table.sort(names)
    return names)",
                            "0"};
  const Reply real = RealServer().call(list_names);
  ASSERT_THAT(texts_of(real), Contains("cjson.decode"));
  EXPECT_EQ(SimulatedServer().call(list_names), to_resp(real));
}

TEST_F(RedisCoverage, InfoAndClientInfoHaveOnlyRealFieldsWithRealValues) {
  const std::set<std::string> of_one_process = {
      "os",    "run_id", "tcp_port", "server_time_usec", "uptime_in_seconds", "id", "addr",
      "laddr", "age",    "idle"};
  RealServer real;
  SimulatedServer simulated;
  for (const Words& command : {Words{"SET", "k", "v"}, Words{"CLIENT", "SETNAME", "me"}}) {
    real.call(command);
    simulated.call(command);
  }
  for (const auto& [command, separator] :
       {std::pair(Words{"INFO"}, '\n'), std::pair(Words{"CLIENT", "LIST"}, ' ')}) {
    const std::vector<std::string> real_fields = split_at(real.call(command).text, separator);
    const std::string reply = simulated.call(command);
    const std::size_t start = reply.find('\n') + 1;
    const auto fields = split_at(reply.substr(start, reply.size() - start - 2), separator);
    EXPECT_GT(fields.size(), 10U);
    for (const std::string& field : fields) {
      const std::string name = field.substr(0, field.find_first_of(":="));
      if (of_one_process.contains(name)) {
        EXPECT_THAT(real_fields, Contains(testing::StartsWith(field.substr(0, name.size() + 1))));
      } else {
        EXPECT_THAT(real_fields, Contains(field));
      }
    }
  }
}

TEST_F(RedisCoverage, OptionsThatAreNotModeledAreReportedByName) {
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"INFO stats", "INFO stats"},
      {"CONFIG GET *", "CONFIG GET *"},
      {"CONFIG SET appendonly yes", "CONFIG SET appendonly"},
      {"CONFIG SET maxmemory 1mb", "CONFIG SET maxmemory"},
      {"CLIENT KILL TYPE normal", "CLIENT KILL"},
      {"CLIENT TRACKING on BCAST", "CLIENT TRACKING BCAST"},
      {"HELLO 3;CLIENT TRACKING on", "CLIENT TRACKING in RESP3"},
      {"CLIENT TRACKING on;HELLO 3", "CLIENT TRACKING in RESP3"},
      {"CLIENT REPLY OFF;SORT k", "SORT"},
      {"REPLICAOF other 6379", "REPLICAOF"},
      {"MULTI;HELLO 3;EXEC", "HELLO with another protocol"},
      {"MULTI;SUBSCRIBE a b;EXEC", "SUBSCRIBE of several channels"},
      {"XADD k * a b;XTRIM k MAXLEN ~ 0", "XTRIM with ~"},
      {"ZADD k 1 b 2 a;ZRANGEBYLEX k - +", "ZRANGEBYLEX"},
      {"SET k 1;OBJECT IDLETIME k", "OBJECT IDLETIME"},
      {"EVAL pcall(cjson.encode_max_depth,5) 0", "cjson.encode_max_depth"},
      {"EVAL pcall(redis.set_repl,0) 0", "redis.set_repl"},
      {"EVAL pcall(gcinfo) 0", "gcinfo"},
      {"EVAL 'pcall(function() while true do end end)' 0", "100 million Lua instructions"}};
  for (const auto& [lines, feature] : cases) {
    std::vector<Words> commands;
    for (const std::string& line : split_at(lines, ';')) {
      commands.push_back(split_arguments(line).value_or(Words()));
    }
    EXPECT_THAT(unsupported_in(commands), ElementsAre(HasSubstr(feature))) << lines;
  }
}

TEST_F(RedisCoverage, TheDocumentationListsExactlyTheImplementedCommands) {
  std::ostringstream page;
  page << std::ifstream(LOCKSTEP_SOURCE_DIR "/docs/simulated-redis.md").rdbuf();
  const std::size_t start = page.str().find("## Supported commands");
  ASSERT_NE(start, std::string::npos);
  const std::string section = page.str().substr(start, page.str().find("\n## ", start) - start);
  std::vector<std::string> wrong;
  for (std::string name : texts_of(RealServer().call({"COMMAND", "LIST"}))) {
    const Command* const command = find_command(split_at(name, '|'));
    if (name.starts_with("cluster|")) continue;
    std::ranges::replace(name, '|', ' ');
    const bool implemented = command && (!command->has(container) || name == "cluster");
    const bool listed = section.find("`" + uppercase(name) + "`") != std::string::npos;
    if (listed != implemented) wrong.push_back(name);
  }
  EXPECT_THAT(wrong, IsEmpty());
}

}  // namespace
}  // namespace lockstep::redis
