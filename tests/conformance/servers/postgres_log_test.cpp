// What a real PostgreSQL logs of advisory locks, however it is told to log and spoken to, is read
// as the holds that it granted.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <iterator>

#include "tests/conformance/servers/postgres_process.hpp"
#include "tests/conformance/servers/process.hpp"

namespace lockstep::sql {
namespace {

constexpr const char* turns_at_three_locks = R"(\set key 7
SELECT pg_advisory_lock(:key);
SELECT pg_advisory_lock(:key);
SELECT pg_advisory_unlock(:key);
\sleep 3 ms
SELECT pg_advisory_unlock(:key);
BEGIN;
SELECT pg_advisory_xact_lock(8);
\sleep 2 ms
commit;
SELECT pg_advisory_xact_lock(9);
)";

/// What `lockstep check` says of the log of three clients.
std::string answer_with(const std::vector<std::string>& settings, const std::string& protocol) {
  const PostgresProcess server(settings);
  const std::string script = server.log() + ".sql";
  const std::string answer = server.log() + ".answer";
  std::ofstream(script) << turns_at_three_locks;
  EXPECT_EQ(
      real::run({.words = {"pgbench", "-h", "127.0.0.1", "-p", std::to_string(server.port()), "-U",
                           "postgres", "-n", "-c", "3", "-t", "20", "-M", protocol, "-f", script}}),
      0);
  real::run({.words = {LOCKSTEP_PROGRAM, "check", server.log()}, .log = answer});
  std::ifstream said(answer);
  return {std::istreambuf_iterator<char>(said), {}};
}

class PostgresLog : public testing::TestWithParam<const char*> {
  void SetUp() override {
    if (!PostgresProcess::installed()) GTEST_SKIP() << PostgresProcess::how_to_install;
  }
};

TEST_P(PostgresLog, OfAllStatementsShowsThatNoTwoHeld) {
  for (const std::vector<std::string>& settings : std::vector<std::vector<std::string>>{
           {"log_min_duration_statement=0"},
           {"log_statement=all", "log_duration=on"},
           {"log_statement=all", "log_lock_waits=on", "deadlock_timeout=1ms"}}) {
    EXPECT_THAT(answer_with(settings, GetParam()), testing::StartsWith("no two held a lock"))
        << settings.back();
  }
}

TEST_P(PostgresLog, OfSlowStatementsAloneDecidesNothing) {
  EXPECT_THAT(answer_with({"log_min_duration_statement=2"}, GetParam()),
              testing::HasSubstr("lines are missing"));
}

INSTANTIATE_TEST_SUITE_P(Spoken, PostgresLog, testing::Values("simple", "extended", "prepared"));

}  // namespace
}  // namespace lockstep::sql
