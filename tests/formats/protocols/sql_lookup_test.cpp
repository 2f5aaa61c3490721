// What a query looks for.
#include "formats/protocols/sql_lookup.hpp"

#include <gmock/gmock.h>

#include "formats/protocols/sql_statement.hpp"

namespace lockstep::protocols {
namespace {

Event lookup_event(const std::string& sql) {
  Event event = SqlStatement(sql, Protocol::postgres).event({}, WallTime());
  event.protocol = Protocol::postgres;
  event.statement = sql;
  return event;
}

TEST(SqlLookup, ABriefQueryLosesItsColumnsAndKeepsItsCondition) {
  EXPECT_EQ(brief_query(lookup_event(R"(SELECT "t"."id", "t"."date_added", "t"."date_modified"
                                        FROM "t" WHERE "t"."url" = 'a.b "c"')")),
            R"(SELECT … FROM t WHERE url = 'a.b "c"')");
}

TEST(SqlLookup, TheColumnsOfAConditionAreNeitherFunctionsNorTypes) {
  EXPECT_THAT(columns_in_condition(lookup_event(
                  "SELECT a FROM t WHERE UPPER(t.name::text) = UPPER('x') AND owner IN (1, 2) "
                  "ORDER BY b")),
              testing::ElementsAre("name", "owner"));
}

TEST(SqlLookup, EqualitiesAreAKeyAndANullCheckMakesItPartial) {
  const LookupKey key = key_of_lookup(lookup_event(
      R"(SELECT 1 FROM shop."tags" WHERE ("owner" = 1 AND lower(name) = 'a') AND gone IS NULL)"));
  EXPECT_EQ(key.table, R"(shop."tags")");
  EXPECT_EQ(key.text(), "(owner, lower(name)) WHERE gone IS NULL");
}

TEST(SqlLookup, AQueryThatExpectsSeveralRowsHasNoKey) {
  for (const char* sql :
       {"SELECT 1 FROM t WHERE a = 1 OR b = 2", "SELECT 1 FROM t WHERE a = 1 AND b > 2",
        "SELECT 1 FROM t WHERE a = 1 ORDER BY b", "SELECT 1 FROM t JOIN u USING (b) WHERE a = 1",
        "SELECT 1 FROM t WHERE a = b", "SELECT 1 FROM t"})
    EXPECT_THAT(key_of_lookup(lookup_event(sql)).parts, testing::IsEmpty()) << sql;
}

}  // namespace
}  // namespace lockstep::protocols
