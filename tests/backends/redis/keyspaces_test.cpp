// What a comparison of replies with a real server cannot show: cursors, random picks, and what the
// log and a snapshot keep of databases, sets, streams and functions.
#include <gmock/gmock.h>

#include <set>

#include "backends/redis/persistence.hpp"
#include "tests/backends/redis_play.hpp"

namespace lockstep::redis {
namespace {

TEST(RedisScan, ReturnsEachKeyThatExistedThroughoutAlthoughOthersAreDeleted) {
  Play redis;
  std::multiset<std::string> expected;
  for (int i = 0; i < 100; ++i) {
    expected.insert("key" + std::to_string(i));
    redis("SET key" + std::to_string(i) + " v");
  }
  std::multiset<std::string> seen;
  std::string cursor = "0";
  int calls = 0;
  do {
    const Reply page = redis.db.execute(redis.one, {"SCAN", cursor}, redis.now_us);
    cursor = page.elements.at(0).text;
    for (const Reply& key : page.elements.at(1).elements) {
      seen.insert(key.text);
      redis("DEL " + key.text);
    }
  } while (++calls < 100 && cursor != "0");
  EXPECT_EQ(seen, expected);
  EXPECT_EQ(calls, 10);
}

TEST(RedisScan, ReturnsALargeSetInSeveralCalls) {
  Play redis;
  for (int i = 0; i < 30; ++i) redis("SADD s member" + std::to_string(i));
  const Reply page = redis.db.execute(redis.one, {"SSCAN", "s", "0"}, redis.now_us);
  EXPECT_NE(page.elements.at(0).text, "0");
  EXPECT_EQ(page.elements.at(1).elements.size(), 10U);
}

TEST(RedisSets, TheSeedDecidesWhichMemberIsPopped) {
  const auto popped_with = [](std::uint64_t seed) {
    Play redis({.random = Random(seed, "redis")});
    redis("SADD s a b c");
    return redis("SPOP s");
  };
  std::set<std::string> popped;
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    popped.insert(popped_with(seed));
    EXPECT_EQ(popped_with(seed), popped_with(seed));
  }
  EXPECT_EQ(popped.size(), 3U);
}

TEST(RedisKeys, IdleTimeCountsFromTheLastReadButNotFromTheLastInspection) {
  Play redis;
  redis("SET k owner");
  redis.pass_ms(5000);
  redis("EXISTS k");
  redis("TTL k");
  EXPECT_EQ(redis("OBJECT IDLETIME k"), "5");
  redis("GET k");
  EXPECT_EQ(redis("OBJECT IDLETIME k"), "0");
}

TEST(RedisDatabases, EachPieceOfTheLogAndASnapshotRestoreTheSameState) {
  Play master({.random = Random(1, "master"), .keeps_log = true});
  Play replica({.random = Random(2, "replica")});
  replica.pass_ms(1234);
  const auto run = [&](const Words& command) {
    EXPECT_FALSE(master.db.execute(master.one, command, master.now_us).is_error()) << command[0];
    load_log(replica.db, master.db.take_log(), replica.now_us);
  };
  for (const char* line : {"SET a zero", "SELECT 3", "SET a three EX 100", "SADD s a b c d e f g h",
                           "SPOP s 4", "INCRBYFLOAT f 0.1", "XADD x * a b", "XADD x * c d",
                           "XADD empty MAXLEN 0 7 a b", "MOVE f 5", "COPY s t DB 0",
                           "RPUSH l a b c", "BLMOVE l m LEFT LEFT 0", "BLMPOP 0 2 none l RIGHT",
                           "SWAPDB 5 6", "SELECT 7", "SET gone v", "FLUSHDB", "SET short v PX 1"}) {
    run(Play::split(line));
  }
  run({"EVAL", "redis.call('select', 9) redis.call('set', 'a', 'nine')", "0"});
  run({"FUNCTION", "LOAD", "#!lua name=l\nredis.register_function('f', function() return 1 end)"});
  master.pass_ms(100);
  master.db.active_expire_cycle(master.now_us);
  load_log(replica.db, master.db.take_log(), replica.now_us);
  EXPECT_EQ(master("DBSIZE"), "0");
  EXPECT_EQ(commands_of(replica.db), commands_of(master.db));

  Play restarted;
  ASSERT_TRUE(load_snapshot(restarted.db, snapshot(master.db), master.now_us));
  EXPECT_EQ(commands_of(restarted.db), commands_of(master.db));
  EXPECT_EQ(restarted("GET a"), "\"zero\"");
  EXPECT_EQ(restarted("FCALL f 0"), "1");
  restarted("SELECT 3");
  EXPECT_EQ(restarted("SCARD s"), "4");
  EXPECT_THAT(restarted("XADD empty 7 a b"), testing::HasSubstr("equal or smaller"));
}

TEST(RedisDatabases, TheObserverSeesARenamedKeyLeaveAndArrive) {
  Play redis;
  redis("SELECT 2");
  redis("SET lock owner");
  std::vector<std::string> changes;
  redis.db.observe([&changes](const Change& change) {
    changes.push_back(std::to_string(change.db) + " " + change.key +
                      (change.after ? " set" : " gone"));
  });
  redis("RENAME lock broken");
  redis("MOVE broken 0");
  EXPECT_THAT(changes,
              testing::ElementsAre("2 lock gone", "2 broken set", "2 broken gone", "0 broken set"));
}

}  // namespace
}  // namespace lockstep::redis
