// What SQL statements mean.
#include "formats/protocols/sql_statement.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace lockstep::protocols {
namespace {

constexpr WallTime client_clock(1'700'000'000s);  // 2023-11-14 22:13:20

Event meaning_of(const std::string& sql, Protocol dialect = Protocol::postgres) {
  return SqlStatement(sql, dialect).event({}, client_clock);
}

std::string lock_in(const std::string& sql, Protocol dialect = Protocol::postgres) {
  const Event event = meaning_of(sql, dialect);
  return event.locks.empty() ? "" : event.locks.front().lock;
}

TEST(SqlMeaning, ALockHasOneNameHoweverItIsWritten) {
  EXPECT_EQ(lock_in("select PG_ADVISORY_LOCK( '3'::bigint ), 1"), "advisory lock 3");
  EXPECT_EQ(lock_in("SELECT pg_catalog.pg_advisory_unlock(-3, 0)"), "advisory lock -3, 0");
  EXPECT_EQ(lock_in("SELECT pg_advisory_lock(HASHTEXT('a)'))"), "advisory lock hashtext('a)')");
  EXPECT_EQ(lock_in("DO GET_LOCK(\"it's\", 10)", Protocol::mysql), "it's");
  EXPECT_EQ(lock_in("SELECT n FROM public.\"t\" x\n WHERE x.id=1 LIMIT 1 FOR UPDATE"),
            "t WHERE id = 1");
  EXPECT_EQ(lock_in("SELECT `n` FROM `t` WHERE `id` = '1' LIMIT 0, 1 FOR UPDATE", Protocol::mysql),
            "t WHERE id = 1");
  EXPECT_EQ(lock_in("SELECT 'pg_advisory_lock(1)' -- FOR UPDATE"), "");
}

TEST(SqlMeaning, ALockFunctionIsFoundInAStatementThatWasCutShort) {
  EXPECT_EQ(lock_in("SELECT pg_advisory_lock(7), (SELECT"), "advisory lock 7");
}

TEST(SqlMeaning, ALockIsFoundInTheSyntaxOfPostgres16) {
  EXPECT_EQ(lock_in("SELECT pg_advisory_lock(0xCAFE)"), "advisory lock 51966");
  EXPECT_EQ(lock_in("SELECT id FROM t WHERE id = 1_000 FOR UPDATE"), "t WHERE id = 1000");
  EXPECT_TRUE(meaning_of("SELECT * FROM (SELECT a FROM t WHERE a IS JSON)").is_understood);
  EXPECT_FALSE(meaning_of("SELECT JSON_ARRAY(SELECT id FROM t FOR UPDATE)").is_understood);
}

TEST(SqlMeaning, ALockOnAColumnIsNotIdentifiedWithoutItsRows) {
  EXPECT_FALSE(meaning_of("SELECT pg_try_advisory_lock(id) FROM jobs").locks.at(0).is_identified);
}

TEST(SqlMeaning, OnlyTheStructureMakesAnUpdateRelative) {
  const auto kind_of = [](const char* sql) { return meaning_of(sql).accesses.at(0).kind; };
  EXPECT_EQ(kind_of("UPDATE t SET n=n+1, at = now()"), DataAccess::Kind::adjust);
  EXPECT_EQ(kind_of("UPDATE t SET n = 2 + 1, note = 'n - 1'"), DataAccess::Kind::overwrite);
  EXPECT_EQ(kind_of("WITH gone AS (DELETE FROM t RETURNING *) SELECT * FROM gone"),
            DataAccess::Kind::remove);
}

TEST(SqlMeaning, ADeadlineIsReadInEachUsualForm) {
  for (const auto& [dialect, time] :
       {std::pair(Protocol::postgres, "now() + interval '30 seconds'"),
        {Protocol::postgres, "CURRENT_TIMESTAMP + interval '0.5' minute"},
        {Protocol::postgres, "clock_timestamp() + make_interval(secs => 30)"},
        {Protocol::postgres, "timezone('utc', now()) + (30 || ' s')::interval"},
        {Protocol::postgres, "'2023-11-14T23:13:50+01:00'::timestamptz"},
        {Protocol::postgres, "extract(epoch from now()) * 1000 + 30000"},
        {Protocol::postgres, "now() - '-1 days +23:59:30'::interval"},
        {Protocol::postgres, "now() - '-00:00:30'::interval"},
        {Protocol::postgres, "1700000030"},
        {Protocol::mysql, "DATE_ADD(NOW(6), INTERVAL 30 SECOND)"},
        {Protocol::mysql, "TIMESTAMPADD(MICROSECOND, 30000000, UTC_TIMESTAMP(3))"}}) {
    const Event event = meaning_of(
        std::string("UPDATE t SET e = ") + time + " WHERE k = 1 AND (e IS NULL OR now() >= e)",
        dialect);
    const DataAccess& write = event.accesses.at(0);
    EXPECT_EQ(write.values.at(0).time, client_clock + 30s) << time;
    EXPECT_EQ(write.earlier_than.value_or(Field()).time, client_clock) << time;
  }
}

TEST(SqlMeaning, AComparisonIsSplitIntoItsSides) {
  const auto query_for = [](const char* sql) {
    return sides_of_comparison(sql, Protocol::postgres).value_or(ComparisonQuery()).query;
  };
  EXPECT_EQ(query_for("SELECT a >= (SELECT b FROM u WHERE c = 1) FROM t;"),
            "SELECT a, (SELECT b FROM u WHERE c = 1) FROM t");
  EXPECT_EQ(query_for("SELECT a = 1 AND b = 2 FROM t"), "");
}

TEST(SqlMeaning, AVeryDeepStatementIsReadWithoutItsTree) {
  std::string sql = "UPDATE t SET n = 1";
  while (sql.size() + 2 <= longest_parsed_statement) sql += "+1";
  EXPECT_EQ(meaning_of(sql).accesses.at(0).object, "t");
}

}  // namespace
}  // namespace lockstep::protocols
