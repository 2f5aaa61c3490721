// Comparing data up to the names of its generated values.
#include "harness/directed/expected_data.hpp"

#include <gmock/gmock.h>

#include <array>

#include "programs/deployment/directed/data_fields.hpp"

namespace lockstep::directed {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

std::vector<std::string> objects_differing_from(const ExpectedData& expected, const Data& actual,
                                                const std::optional<RunPeriod>& period = {}) {
  std::vector<std::string> objects;
  const std::vector<DataDifference> found = expected.differences(actual, period).value();
  for (const DataDifference& one : found) objects.push_back(one.object);
  return objects;
}

Data two_tokens(const char* first, const char* second) {
  return {{"tokens", {{"user", "a"}, {"token", first}}},
          {"tokens", {{"user", "b"}, {"token", second}}}};
}

TEST(ExpectedData, RandomTokensMayHaveAnyValueButMustStayDistinct) {
  const ExpectedData expected(two_tokens("Xk3-9_fa", "Lm0+q/Z="),
                              two_tokens("pQ81zzAb", "77aaBBc_"));
  EXPECT_THAT(objects_differing_from(expected, two_tokens("AAAbbb12", "CCCddd34")), IsEmpty());
  EXPECT_THAT(objects_differing_from(expected, two_tokens("AAAbbb12", "AAAbbb12")),
              ElementsAre("tokens"));
  EXPECT_THAT(expected.unexplained(), IsEmpty());
}

TEST(ExpectedData, AGeneratedIdMustLeadToTheSameRow) {
  const auto orders = [](const std::string& a, const std::string& b, const std::string& paid) {
    return Data{{"orders", {{"id", a}, {"user", "a"}}},
                {"orders", {{"id", b}, {"user", "b"}}},
                {"payments", {{"link", "/orders/" + paid + "/"}}}};
  };
  const ExpectedData expected(orders("1", "2", "1"), orders("1010", "1011", "1010"), {1009});
  EXPECT_THAT(objects_differing_from(expected, orders("2", "1", "2")), IsEmpty());
  EXPECT_THAT(objects_differing_from(expected, orders("1", "2", "2")), ElementsAre("payments"));
}

TEST(ExpectedData, ATimeInOneRowOrInAPartOfAValueHidesNothingElse) {
  const auto settings = [](const std::string& time, const std::string& credit,
                           const std::string& count) {
    return Data{{"settings", {{"name", "seen"}, {"value", count + " visits until " + time}}},
                {"settings", {{"name", "credit"}, {"value", credit}}}};
  };
  const ExpectedData expected(settings("2024-01-01T10:00:01.5", "20", "2"),
                              settings("2024-01-01T10:00:04.5", "20", "2"));
  EXPECT_THAT(objects_differing_from(expected, settings("2024-01-02T11:07:09.25", "20", "2")),
              IsEmpty());
  EXPECT_THAT(objects_differing_from(expected, settings("2024-01-01T10:00:01.5", "10", "2")),
              ElementsAre("settings"));
  EXPECT_THAT(objects_differing_from(expected, settings("2024-01-01T10:00:01.5", "20", "1")),
              ElementsAre("settings"));
}

TEST(ExpectedData, KeysWithRandomNamesAreCounted) {
  const auto voucher = [](const std::string& code) {
    return DataItem{"voucher:" + code, {{key_field, "voucher:" + code}, {"value", "ann"}}, 1, true};
  };
  const ExpectedData expected({voucher("aB-cD_eF")}, {voucher("Zy_xWv-U")});
  EXPECT_THAT(objects_differing_from(expected, {voucher("QQrrSStt")}), IsEmpty());
  EXPECT_THAT(objects_differing_from(expected, {voucher("QQrrSStt"), voucher("M-n-O-pq")}),
              ElementsAre("voucher:*"));
}

TEST(ExpectedData, ANumberThatVariesIsNamedAsUnexplained) {
  const ExpectedData expected({{"accounts", {{"balance", "20"}}}},
                              {{"accounts", {{"balance", "40"}}}}, {1009});
  EXPECT_THAT(expected.unexplained(), ElementsAre("accounts.balance"));
  EXPECT_THAT(expected.blind(), ElementsAre("accounts.balance"));
}

TEST(ExpectedData, ANumberThatFollowsASequenceMustNotRepeatAConstant) {
  const auto invoices = [](const char* first, const char* second, const char* number) {
    return Data{{"invoices", {{"id", first}, {"number", "1"}, {"customer", "a"}}},
                {"invoices", {{"id", second}, {"number", number}, {"customer", "b"}}}};
  };
  const ExpectedData expected(invoices("1", "2", "2"), invoices("1010", "1011", "1011"), {1009});
  EXPECT_THAT(objects_differing_from(expected, invoices("1", "2", "2")), IsEmpty());
  EXPECT_THAT(objects_differing_from(expected, invoices("2", "1", "1")), ElementsAre("invoices"));
}

/// A run of 50 ms that begins this many seconds after 2023-11-14 22:13:20 UTC.
RunPeriod period_after(int seconds) {
  const std::chrono::microseconds start = 1'700'000'000s;
  return {start, start + seconds * 1s, start + seconds * 1s + 50ms};
}

TEST(ExpectedData, ATimeMustKeepItsDistanceFromItsRunInEveryFormat) {
  // Each has the time 30 days after the runs at 10, 13 and 20 s, and then one that is a minute off.
  for (const std::array<const char*, 4>& times :
       {std::array{"2023-12-14T22:13:30.02Z", "2023-12-14T22:13:33.02Z", "2023-12-14T22:13:40.04Z",
                   "2023-12-14T22:14:40.04Z"},
        std::array{"1702592010", "1702592013", "1702592020", "1702592080"},
        std::array{"1702592010020", "1702592013020", "1702592020040", "1702592080040"},
        std::array{"Thu, 14 Dec 2023 22:13:30 GMT", "Thu, 14 Dec 2023 22:13:33 GMT",
                   "Thu, 14 Dec 2023 22:13:40 GMT", "Thu, 14 Dec 2023 22:14:40 GMT"}}) {
    const auto plan = [&](std::size_t i) { return Data{{"plans", {{"until", times.at(i)}}}}; };
    const ExpectedData expected(plan(0), plan(1), {0, period_after(10), period_after(13)});
    EXPECT_THAT(objects_differing_from(expected, plan(2), period_after(20)), IsEmpty()) << times[0];
    EXPECT_THAT(objects_differing_from(expected, plan(3), period_after(20)), ElementsAre("plans"));
    EXPECT_THAT(expected.blind(), IsEmpty());
  }
}

TEST(ExpectedData, ATimeJustAfterAShortRunIsTheCurrentTimeOfALongerOne) {
  const auto lease = [](std::string_view until) {
    return Data{{"leases", {{"until", std::string(until)}}}};
  };
  const ExpectedData expected(lease(current_time), lease(current_time),
                              {0, period_after(10), period_after(13)});
  EXPECT_THAT(objects_differing_from(expected, lease("1700000020070"), period_after(20)),
              IsEmpty());
  EXPECT_THAT(objects_differing_from(expected, lease("1700000020900"), period_after(20)),
              ElementsAre("leases"));
}

TEST(ExpectedData, AnOpaqueValueIsBlindUnlessItIsAUuidOrIsHandedOut) {
  const auto row = [](const std::string& state, const std::string& token, char digit) {
    const std::string uuid = std::string(8, digit) + "-aaaa-4aaa-8aaa-" + std::string(12, digit);
    return Data{{"carts", {{"state", state}, {"token", token}, {"version", uuid}}},
                {std::string(responses_object), {{"body", token}}}};
  };
  EXPECT_THAT(
      ExpectedData(row("gAAAAxY1", "Xk3-9_fa", 'b'), row("gAAAAq7Z", "pQ81zzAb", 'c')).blind(),
      ElementsAre("carts.state"));
}

TEST(ExpectedData, AComparisonThatGivesUpIsUndecided) {
  const auto rows = [](std::size_t first, bool has_duplicate) {
    Data data;
    for (std::size_t i = 0; i < 40; ++i)
      data.push_back(
          {"seats", {{"id", std::to_string(first + (has_duplicate && i == 39 ? 0 : i))}}});
    return data;
  };
  const ExpectedData expected(rows(1, false), rows(1010, false), {1009});
  EXPECT_THAT(objects_differing_from(expected, rows(7, false)), IsEmpty());
  EXPECT_FALSE(expected.differences(rows(7, true)));
}

TEST(DataDifferences, NameOnlyTheColumnsThatTheyShow) {
  const auto item = [](const char* views) {
    return Data{{"items", {{"id", "1"}, {"stock", "9"}, {"views", views}}}};
  };
  EXPECT_THAT(differences_between(item("2"), item("1")).at(0).names, ElementsAre("items.views"));
  EXPECT_THAT(differences_between({}, item("1")).at(0).names, ElementsAre("items"));
}

TEST(DataFields, AnEmptyObjectOrArrayIsAValue) {
  DataItem item;
  deployment::add_data_field(item, "team",
                             R"({"ann": {}, "bob": {"roles": []}, "all": [[1], []]})");
  EXPECT_THAT(item.fields,
              ElementsAre(testing::Pair("team.all", "[ 1 ] [ ]"), testing::Pair("team.ann", "{}"),
                          testing::Pair("team.bob.roles", "[]")));
}

TEST(DataFields, AnOptionalMemberBelongsToItsElement) {
  const auto fields_of = [](const char* json) {
    DataItem item;
    deployment::add_data_field(item, "album", json);
    return item.fields;
  };
  EXPECT_NE(fields_of(R"([{"name": "a", "cover": true}, {"name": "b"}])"),
            fields_of(R"([{"name": "a"}, {"name": "b", "cover": true}])"));
}

TEST(DataFilter, AnUpdateOfOnlyATimeIsNoChangeUnlessItWasNull) {
  const auto update = [](const char* before) {
    return DataFilter().changes_in({{"users", {{"id", "1"}, {"seen", before}}, -1},
                                    {"users", {{"id", "1"}, {"seen", std::string(current_time)}}}});
  };
  EXPECT_THAT(update("2020-01-01 00:00:00"), IsEmpty());
  EXPECT_EQ(update("null").size(), 2U);
}

}  // namespace
}  // namespace lockstep::directed
