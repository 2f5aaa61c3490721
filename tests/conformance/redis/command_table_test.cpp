// The table of commands that the event log uses agrees with a real server.
#include <gmock/gmock.h>

#include "formats/protocols/redis_commands.hpp"
#include "tests/conformance/redis/servers.hpp"

namespace lockstep::redis {
namespace {

/// Argument lists of which each command with keys accepts at least one.
const std::vector<Words> sample_arguments = {{"GROUP", "g", "c", "STREAMS", "a", "b", "0", "0"},
                                             {"STREAMS", "a", "b", "0", "0"},
                                             {"CREATE", "a", "g", "0"},
                                             {"STREAM", "a"},
                                             {"ENCODING", "a"},
                                             {"2", "2", "a", "b", "c", "d", "e", "f"},
                                             {"2", "2", "a", "b", "c"},
                                             {"2", "2", "a", "b"},
                                             {"2", "2", "a"},
                                             {"2", "2"},
                                             {"2"}};

TEST(RedisCommandTable, HasTheKeysAndWritesOfTheRealServer) {
  if (!RedisProcess::installed()) GTEST_SKIP() << RedisProcess::how_to_install;
  RealServer real;
  for (const std::string_view view : protocols::redis_command_names()) {
    const std::string name(view);
    // These came with Redis 8.4 and Valkey 9.
    const bool is_recent = name == "DELEX" || name == "DELIFEQ" || name == "DIGEST";
    if (is_recent && real.call({"COMMAND", "INFO", name}).elements.at(0).is_nil()) continue;
    bool has_keys = false;
    for (Words words : sample_arguments) {
      words.insert(words.begin(), name);
      const lockstep::Event event = protocols::redis_event(words, {});
      has_keys = !event.accesses.empty() && !event.accesses.front().object.empty();
      words.insert(words.begin(), {"COMMAND", "GETKEYSANDFLAGS"});
      const Reply keys = real.call(words);
      if (keys.elements.empty()) continue;
      std::vector<std::string> theirs;
      for (const Reply& key : keys.elements) {
        // XREADGROUP changes its consumer group, but Redis 7.0 marks its keys as read-only.
        const bool is_read_only =
            key.elements.at(1).elements.at(0).text == "RO" && name != "XREADGROUP";
        theirs.push_back(key.elements[0].text + (is_read_only ? "" : " changes"));
      }
      std::vector<std::string> ours;
      for (const DataAccess& access : event.accesses) {
        // What a script does is observed, and PFCOUNT changes only a cache inside its key.
        const bool is_exempt =
            (!event.script.empty() && !name.ends_with("_RO")) || name == "PFCOUNT";
        ours.push_back(access.object + (access.writes() || is_exempt ? " changes" : ""));
      }
      if (name != "SPUBLISH" && !name.ends_with("SUBSCRIBE")) {
        EXPECT_THAT(ours, testing::UnorderedElementsAreArray(theirs)) << name;
      }
      has_keys = false;
      break;
    }
    EXPECT_FALSE(has_keys) << "the server found no keys in " << name;
  }
}

}  // namespace
}  // namespace lockstep::redis
