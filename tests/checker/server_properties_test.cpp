#include <gtest/gtest.h>

#include <memory>

#include "checker/property.hpp"
#include "core/events.hpp"
#include "tests/checker/play.hpp"

namespace lockstep {
namespace {

Status status_of_property(std::string_view name, tests::Play& play) {
  return find_property(name)->judge(play.judged()).status;
}

/// One HTTP request, and one PostgreSQL statement that belongs to it.
Status deadlock_status(const std::string& sql_state, const std::string& http_status) {
  auto log = std::make_shared<EventLog>();
  log->events.resize(2);
  log->events[0].protocol = Protocol::http;
  log->events[0].result.code = http_status;
  Event& statement = log->events[1];
  statement.protocol = Protocol::postgres;
  statement.index = 1;
  statement.unit = 0;
  statement.answered = WorldTime{};
  statement.result.code = sql_state;
  tests::Play play;
  play.record.events = log;
  return status_of_property("no-database-deadlock", play);
}

TEST(ServerProperties, ADatabaseDeadlockIsAViolationOnlyIfItsRequestFails) {
  EXPECT_EQ(deadlock_status("40P01", "500"), Status::violated);
  EXPECT_EQ(deadlock_status("40P01", "200"), Status::holds);
  EXPECT_EQ(deadlock_status("23505", "500"), Status::holds);
}

TEST(ServerProperties, AFailedServerIsAViolation) {
  tests::Play play;
  play.record.cluster.groups.resize(1);
  EXPECT_EQ(status_of_property("servers-survive", play), Status::holds);
  play.record.cluster.failure.emplace();
  EXPECT_EQ(status_of_property("servers-survive", play), Status::violated);
}

TEST(ServerProperties, AMessageStormIsAViolation) {
  tests::Play play;
  play.record.cluster.groups.resize(1);
  EXPECT_EQ(status_of_property("no-message-storm", play), Status::holds);
  play.record.cluster.storm.emplace();
  EXPECT_EQ(status_of_property("no-message-storm", play), Status::violated);
}

}  // namespace
}  // namespace lockstep
