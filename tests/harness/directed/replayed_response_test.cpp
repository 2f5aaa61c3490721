// Errors with the status of a success, in responses of many formats. No test runs a program.
#include "harness/directed/races/replayed_response.hpp"

#include <gtest/gtest.h>

#include "programs/deployment/directed/data_fields.hpp"
#include "programs/deployment/recorded/recorded_response.hpp"

namespace lockstep::directed {
namespace {

ResponseTerms terms_in(const std::string& text, const std::string& field = "body") {
  DataItem item;
  deployment::add_data_field(item, field, text);
  return terms_of_response(item.fields);
}

bool matches_body(const std::string& recorded, const ReplayedResponse& now,
                  ResponseRole role = ResponseRole::without_change) {
  const std::vector<std::string> terms =
      deployment::terms_of_recorded({.status = 200, .body = recorded}).value();
  return is_like_recorded(now, {terms.begin(), terms.end()}, role);
}

using BodyPairs = std::vector<std::pair<std::string, std::string>>;

TEST(ReplayedResponse, AnEmptyObjectSaysNoMoreThanAnEmptyBody) {
  EXPECT_EQ(terms_in("{}"), terms_of_response({}));
  EXPECT_NE(terms_in("{}", "body.errors"), terms_of_response({}));
}

TEST(ReplayedResponse, TheCurrentTimeIsNoErrorInAnyZone) {
  const WallTime now{1'700'000'000s};
  for (const std::string time : {"2023-11-14T22:13:20Z", "2023-11-14T22:13:20.000Z",
                                 "2023-11-14T23:13:20+01:00", "2023-11-14 22:13:20 UTC"}) {
    const std::string recorded = R"({"created": ")" + time + R"("})";
    std::string replayed = recorded;
    deployment::mark_current_times(replayed, now, now + 1s);
    ASSERT_NE(replayed, recorded);
    EXPECT_TRUE(matches_body(recorded, {terms_in(replayed)})) << time;
  }
}

TEST(ReplayedResponse, AnErrorIsNoticedInEachFormatAndRole) {
  const std::string menu = "<nav>Home Shop Cart Orders Account Help Contact Log in</nav>";
  const BodyPairs pairs{
      {R"({"data": {"buy": {"seat": 1}}})", R"({"data": null, "errors": [{"message": "no"}]})"},
      {R"({"data": {"buy": {"seat": 1}}})", R"({"data": {"buy": null}})"},
      {R"({"ok": true, "retry": false})", R"({"ok": false, "retry": true})"},
      {R"({"status": "done", "id": 7})", R"({"status": "denied", "id": 7})"},
      {R"({"text": "\u6210\u529f"})", R"({"text": "\u5931\u8d25"})"},
      {"<result><paid>true</paid></result>", "<result><paid>false</paid></result>"},
      {menu + "<p>Thank you.</p>", menu + "<p>Your session has expired.</p>"},
      {"result=approved&id=12", "result=declined&id=12"},
      {"OK", "E401"},
      {std::string("\x08\x01\x12\x04paid"), std::string("\x08\x10\x12\x07") + "expired"}};
  for (const auto& [recorded, now] : pairs) {
    for (const ResponseRole role : {ResponseRole::after_change, ResponseRole::without_change})
      EXPECT_FALSE(matches_body(recorded, {terms_in(now)}, role)) << now;
    EXPECT_TRUE(matches_body(recorded, {terms_in(recorded)})) << recorded;
  }
  EXPECT_FALSE(
      matches_body(menu + "Unsubscribed", {terms_in(menu + "Link expired")}, ResponseRole::page));
}

TEST(ReplayedResponse, ACodeIsNoticedButAnIdFromAStoreIsNot) {
  const BodyPairs pairs{{R"({"code": 0})", R"({"code": 40001})"},
                        {R"({"code": 200})", R"({"code": 401})"},
                        {R"({"seat": 3})", R"({"seat": -1})"},
                        {"1", "0"}};
  for (const auto& [recorded, now] : pairs) {
    for (const ResponseRole role : {ResponseRole::after_change, ResponseRole::without_change})
      EXPECT_FALSE(matches_body(recorded, {terms_in(now)}, role)) << now;
  }
  EXPECT_TRUE(matches_body(R"({"id": 417})", {terms_in(R"({"id": 1})"), {"id=1"}}));
  EXPECT_TRUE(
      matches_body(R"({"id": 417})", {terms_in(R"({"id": 1})")}, ResponseRole::after_change));
}

TEST(ReplayedResponse, TimesTokensAndHostsMayDiffer) {
  const BodyPairs pairs{
      {R"({"at": "2024-05-06T07:08:09Z", "n": 1714979289})",
       R"({"at": "2027-01-08T02:44:02Z", "n": 1799376242})"},
      {R"({"at": "Mon, 06 May 2024 07:08:09 GMT"})", R"({"at": "Fri, 08 Jan 2027 02:44:02 GMT"})"},
      {"<p>May 6, 2024, 7:08 a.m. (2 hours ago)</p>", "<p>Jan. 8, 2027, 2:44 p.m. (just now)</p>"},
      {R"({"token": "eyJhbGciOiJIUzI1NiJ9.eyJhIjoxfQ.ab/c+D="})",
       R"({"token": "eyJhbGciOiJIUzI1NiJ9.eyJiIjoyfQ.x/yz+W="})"},
      {"<a href='https://shop.example/cart'>", "<a href='http://localhost:8000/cart'>"}};
  for (const auto& [recorded, now] : pairs)
    EXPECT_TRUE(matches_body(recorded, {terms_in(now)})) << now;
}

TEST(ReplayedResponse, AWordMayDifferIfItIsRandomOrPreparedData) {
  const std::string recorded = R"({"name": "qzvbnm"})";
  const ResponseTerms now = terms_in(R"({"name": "kwplrt"})");
  EXPECT_TRUE(matches_body(recorded, {.terms = now, .varying = {"kwplrt"}}));
  EXPECT_TRUE(matches_body(recorded, {.terms = now, .prepared = {"kwplrt"}}));
  EXPECT_TRUE(
      matches_body(recorded, {.terms = terms_in(R"({"name": "kw7lrt"})"), .varying = {"kw7lrt"}}));
  // An error that waits in the session comes from a store too.
  EXPECT_FALSE(matches_body(recorded, {.terms = now, .stored = {"kwplrt"}}));
}

TEST(ReplayedResponse, OnlyAPageOrAWriterMaySayALittleLess) {
  const std::string form = "<form>Name <input> Amount <input><button>Pay</button></form>";
  EXPECT_TRUE(matches_body(form + "Paid", {terms_in(form)}, ResponseRole::page));
  EXPECT_FALSE(matches_body(form + "Paid", {terms_in(form)}));
  EXPECT_FALSE(matches_body(form, {}, ResponseRole::page));
}

TEST(ReplayedResponse, ARedirectIsComparedByItsTarget) {
  const std::vector<std::string> terms =
      deployment::terms_of_recorded(
          {.status = 302, .headers = {{"location", "https://shop.example/account/orders/417"}}})
          .value();
  const auto matches = [&](const std::string& target) {
    return is_like_recorded({terms_in(target, "location")}, {terms.begin(), terms.end()},
                            ResponseRole::after_change);
  };
  EXPECT_TRUE(matches("/account/orders/1"));
  EXPECT_FALSE(matches("/account/login/1"));
  EXPECT_FALSE(matches("/account/orders/1?error=stock"));
}

TEST(RecordedResponse, WithoutContentIsUnknownUnlessItWasEmpty) {
  EXPECT_FALSE(deployment::terms_of_recorded({.status = 200}));
  EXPECT_TRUE(deployment::terms_of_recorded({.status = 204}));
  EXPECT_TRUE(deployment::terms_of_recorded({.status = 200, .headers = {{"content-length", "0"}}}));
}

}  // namespace
}  // namespace lockstep::directed
