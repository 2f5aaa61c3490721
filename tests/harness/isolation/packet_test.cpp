#include "harness/isolation/packet.hpp"

#include <gtest/gtest.h>

#include <string>

#include "core/datagram_log.hpp"

namespace lockstep {
namespace {

Outcome sample_outcome() {
  Outcome outcome;
  outcome.failure = "crashed";
  outcome.digest = 0xfedcba9876543210U;
  outcome.stats = {.events = 7, .simulated = 3s, .uncontended = true};
  outcome.program_errors.push_back(
      {"client-1", false, "exited with code 1", "oops", WorldTime(1s)});
  Verdict& verdict = outcome.verdicts.emplace_back();
  verdict.property = "belief-exclusion";
  verdict.status = Status::violated;
  verdict.at = never;
  verdict.breach = {BreachKind::two_holds, 0, std::nullopt};
  verdict.witness.push_back({WorldTime(2s), "client-2", "acquires", -1, {Source::Of::belief, 4}});
  return outcome;
}

TEST(Packet, PreservesResultsAndCounts) {
  const Outcome sent = sample_outcome();
  const Outcome received = unpack_reply(packed(ChildReply{sent})).value().outcome;
  EXPECT_EQ(packed(ChildReply{received}), packed(ChildReply{sent}));
  EXPECT_EQ(received.digest, sent.digest);
  EXPECT_EQ(received.stats.simulated, 3s);
  EXPECT_EQ(received.program_errors.at(0).text, "oops");
  const Verdict& verdict = received.verdicts.at(0);
  EXPECT_EQ(verdict.at, never);
  EXPECT_EQ(verdict.breach.first, 0U);
  EXPECT_EQ(verdict.breach.second, std::nullopt);
  EXPECT_EQ(verdict.witness.at(0).op, -1);
  EXPECT_EQ(verdict.witness.at(0).source, sent.verdicts[0].witness[0].source);
}

TEST(Packet, ARequestGivesTheSameRunAndItsReplyTheSameRecord) {
  ChildRequest request;
  request.scenario.duration = 3s;
  request.scenario.faults = {{"pause", {"self"}, {.step = "granted"}, 20s}};
  fill_defaults(request.scenario);
  const Scenario received = unpack_request(packed(request)).value().scenario;
  EXPECT_EQ(received, request.scenario);
  Outcome outcome = run(received);
  outcome.record.datagrams = std::make_shared<DatagramLog>(
      DatagramLog{{{.from = "client-1", .to = "client-2", .kind = "vote", .transit = 1ms}}});
  const Record record = unpack_reply(packed(ChildReply{outcome})).value().outcome.record;
  EXPECT_FALSE(record.history.empty());
  EXPECT_EQ(record.history, outcome.record.history);
  EXPECT_EQ(record.faults.at(0).text, outcome.record.faults.at(0).text);
  EXPECT_EQ(record.claims.checks_lease, outcome.record.claims.checks_lease);
  EXPECT_EQ(record.datagrams->sent.at(0).transit, 1ms);
}

TEST(Packet, RejectsEveryTruncatedMessage) {
  const std::string bytes = packed(ChildReply{sample_outcome()});
  for (std::size_t size = 0; size < bytes.size(); ++size)
    EXPECT_FALSE(unpack_reply(bytes.substr(0, size))) << size;
}

}  // namespace
}  // namespace lockstep
