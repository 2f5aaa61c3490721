// Which recorded requests stand for each other, and what becomes of their entries in the ledger. No
// test runs a program.
#include <fmt/core.h>
#include <gmock/gmock.h>

#include <numeric>

#include "engine/recorded/endpoint_report.hpp"
#include "engine/recorded/need_hints.hpp"
#include "engine/recorded/replay_check.hpp"
#include "engine/recorded/request_cases.hpp"
#include "programs/deployment/recorded/shared_objects.hpp"

namespace lockstep {
namespace {

using testing::ElementsAre;

class RecordedChoice : public testing::Test {
 protected:
  /// A request that has succeeded, and has set the key `balance`.
  directed::ReplayedRequest& add(const std::string& body,
                                 const deployment::Variables& headers = {}) {
    recording.requests.push_back({.number = recording.requests.size() + 1,
                                  .recording = 1,
                                  .name = "POST /pay",
                                  .method = "POST",
                                  .target = "/pay",
                                  .headers = headers,
                                  .body = body,
                                  .status = 200});
    return recording.replayed.emplace_back(directed::ReplayedRequest{
        .summary = {.status = "200", .has_succeeded = true}, .changed = {"balance"}});
  }

  std::vector<RequestCase> cases() const {
    std::vector<std::size_t> all(recording.requests.size());
    std::iota(all.begin(), all.end(), 0);
    return cases_of(recording, all);
  }

  ReplayDifference::Kind difference() const {
    return differences_of(recording.requests, recording.replayed).back().kind;
  }

  ReplayedRecording recording;
};

TEST_F(RecordedChoice, ThousandsOfAlikeRequestsAreOneCaseWithTheLargestAmountNearTheFront) {
  for (int i = 1; i <= 2000; ++i) add(fmt::format(R"({{"amount": {}}})", i == 700 ? 9000 : i));
  const std::vector<RequestCase> all = cases();
  ASSERT_EQ(all.size(), 1U);
  EXPECT_EQ(all[0].choices.at(1), 699U);
}

TEST_F(RecordedChoice, AFailedReplayQuotesWhatWasNewInItsResponse) {
  directed::ReplayedRequest& replayed = add("{}");
  RecordedRequest& request = recording.requests.back();
  request.response = {"body", "paid"};
  replayed.response.terms = {"body", "declined", "a1b2"};
  EXPECT_EQ(evidence_of({ReplayDifference::Kind::response}, request, replayed),
            R"(with the new words "declined")");
  replayed.error = "name is taken";
  EXPECT_EQ(evidence_of({ReplayDifference::Kind::status}, request, replayed),
            R"(saying "name is taken")");
}

TEST_F(RecordedChoice, AFailedReplayNamesTheTokenThatWasNotRenewed) {
  const ReplayDifference refusal{ReplayDifference::Kind::status, "403 instead of 200"};
  add(fmt::format(R"({{"verifier": "c2VjcmV0LTEyMzQ1Njc4OTAx", "csrf": "{}1}}", "note": "hello"}})",
                  link_mark));
  const std::string remedy = obstacle_of(refusal, recording.requests.back(), true).remedy;
  EXPECT_THAT(remedy, testing::StartsWith("Lockstep found `verifier` in no earlier response, so"));
  EXPECT_THAT(remedy, testing::Not(testing::HasSubstr("c2Vj")));
  add(R"({"note": "hello"})");
  EXPECT_THAT(obstacle_of(refusal, recording.requests.back(), true).remedy,
              testing::StartsWith("Record from"));
  EXPECT_THAT(obstacle_of(refusal, recording.requests.back(), false).remedy,
              testing::StartsWith("If the test has a mock"));
}

TEST_F(RecordedChoice, AnotherHeaderIsAnotherChoiceButAnExactRepeatIsNot) {
  for (const char* key : {"k1", "k1", "k2"}) add("{}", {{"x-once", key}});
  EXPECT_THAT(cases().at(0).choices, ElementsAre(0, 2));
}

TEST_F(RecordedChoice, AnotherFlagSignSelectorOrEffectIsAnotherCase) {
  add(R"({"amount": 1, "mode": "fast", "all": false})");
  add(R"({"amount": 1, "mode": "fast", "all": true})");
  add(R"({"amount": -1, "mode": "fast", "all": false})");
  add(R"({"amount": 1, "mode": "slow", "all": false})");
  add(R"({"amount": 2, "mode": "fast", "all": false})").written = {{"balance ", "2"}};
  add(R"({"amount": 2, "mode": "fast", "all": false})").written = {{"balance ", "4"}};
  EXPECT_EQ(cases().size(), 6U);
}

TEST_F(RecordedChoice, ASessionComesFromTheLoginThatRenewedItsCookie) {
  for (const char* value : {"guest", "ann", "ann", ""}) add("").cookies = {{"sid", value}};
  add("");
  const directed::NeedHints hints = need_hints_of(recording.requests, recording.replayed, {});
  EXPECT_THAT(hints.session.at(4), ElementsAre(2));
  EXPECT_FALSE(hints.session.contains(5));
}

TEST_F(RecordedChoice, ACookieThatEachResponseChangesComesFromTheFirst) {
  for (int i = 0; i < 20; ++i) add("").cookies = {{"data", std::to_string(i)}};
  EXPECT_THAT(need_hints_of(recording.requests, recording.replayed, {}).session.at(20),
              ElementsAre(1));
}

TEST_F(RecordedChoice, WithoutItsRecordedContentOnlyAChangeShowsThatAPostWorked) {
  add("").response.terms = {"sorry"};
  EXPECT_EQ(difference(), ReplayDifference::Kind::none);
  recording.replayed[0].changed.clear();
  EXPECT_EQ(difference(), ReplayDifference::Kind::unrecorded);
}

TEST_F(RecordedChoice, APageInPlaceOfADownloadIsADifference) {
  add("").media_type = "text/html; charset=utf-8";
  recording.requests[0].media_type = "image/png";
  EXPECT_EQ(difference(), ReplayDifference::Kind::status);
  recording.replayed[0].media_type = "image/webp";
  EXPECT_EQ(difference(), ReplayDifference::Kind::none);
}

TEST_F(RecordedChoice, ARefusalThatNowSucceedsIsADifferenceUnlessItWasAnOutage) {
  add("");
  recording.requests[0].status = 409;
  EXPECT_EQ(difference(), ReplayDifference::Kind::status);
  recording.requests[0].status = 503;
  EXPECT_EQ(difference(), ReplayDifference::Kind::none);
}

TEST_F(RecordedChoice, ARivalsKeyHasTheFormatOfAHiddenOneButNoneOfItsDigits) {
  add("", {{"x-once", "{hidden:KEY}"}});
  deployment::SharedObjects shared(recording.requests, {"pay"},
                                   {{"hidden:KEY", "3f2b9c1e-7a4d-4e9b-b6c2-1d5e7f0a9c37"}});
  EXPECT_EQ(shared.at(shared.add_rivals(1).at(0)).headers.at(0).second,
            "88888888-8888-4888-8888-888888888881");
}

TEST(RecordedLedger, AWriterHoldsOnlyIfItsEndpointWasRacedAsAWriter) {
  const LedgerKey key{LedgerKey::Kind::request, "POST /pay (request 1)"};
  const auto status = [&](const directed::RaceResult& races, bool is_shard = false) {
    TestLedger ledger;
    settle_requests({.awaited = {{key, "POST /pay", true, true}}}, races, is_shard, ledger);
    return ledger.entries().at(key).status();
  };
  directed::RaceResult races;
  EXPECT_EQ(status(races), LedgerStatus::not_tested);
  races.experiments = 1;
  races.is_writer["POST /pay"] = true;
  EXPECT_EQ(status(races), LedgerStatus::not_tested);
  EXPECT_EQ(status(races, true), LedgerStatus::held);
  races.raced.insert("POST /pay");
  EXPECT_EQ(status(races), LedgerStatus::held);
  races.is_writer["POST /pay"] = false;
  EXPECT_EQ(status(races), LedgerStatus::not_tested);
}

TEST(RecordedLedger, ACaseThatFailsInTheSearchDoesNotHoldWithTheRestOfItsEndpoint) {
  deployment::Deployment chosen;
  chosen.loads.emplace_back().source.emplace();
  RecordingNotes notes;
  for (const std::size_t position : {1U, 2U}) {
    chosen.loads.emplace_back().recorded = RecordedRequest{
        .number = position + 1, .recording = 1, .position = position, .name = "POST /pay"};
    const LedgerKey key{LedgerKey::Kind::request, fmt::format("POST /pay (request {})", position)};
    notes.awaited.push_back({key, "POST /pay", true, true});
  }
  const directed::RaceResult races{.experiments = 1,
                                   .is_writer = {{"POST /pay", true}},
                                   .raced = {"POST /pay"},
                                   .writing_loads = {2}};
  TestLedger ledger;
  settle_requests(notes, races, false, ledger);
  note_lost_writers(notes, chosen, races, ledger);
  EXPECT_EQ(ledger.entries().at(notes.awaited[0].key).status(), LedgerStatus::held);
  EXPECT_EQ(ledger.entries().at(notes.awaited[1].key).status(), LedgerStatus::not_tested);
}

}  // namespace
}  // namespace lockstep
