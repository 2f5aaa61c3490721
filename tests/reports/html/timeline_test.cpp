// The timeline is one page that needs nothing else, runs nothing that a run has named, and holds
// what the record says.
#include <gmock/gmock.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "findings/diagnosis/blame.hpp"
#include "findings/diagnosis/timeline_lanes.hpp"
#include "findings/diagnosis/traced.hpp"
#include "reports/html/timeline_data.hpp"
#include "reports/report.hpp"
#include "tests/reports/extract.hpp"
#include "tests/reports/story_fixture.hpp"
#include "tests/support/golden.hpp"

namespace lockstep::reports {
namespace {

using nlohmann::json;
using testing::ElementsAre;
using testing::HasSubstr;

std::string page_of(const Outcome& outcome) {
  return find_report("timeline")->write(outcome);
}

/// The data that the page will parse.
json data_of(const std::string& page) {
  const std::string start = "<script type=\"application/json\" id=\"data\">";
  const std::size_t from = page.find(start) + start.size();
  return json::parse(page.substr(from, page.find("</script>", from) - from));
}

TEST(Timeline, HostileNamesStayText) {
  const std::string tame = page_of(story_outcome());
  const std::string page = page_of(hostile_outcome());
  EXPECT_EQ(count_of(page, "<script"), count_of(tame, "<script"));
  EXPECT_EQ(count_of(page, "</script"), count_of(tame, "</script"));
  EXPECT_THAT(page, HasSubstr("&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;"));
  EXPECT_EQ(count_of(page, "<img"), count_of(tame, "<img"));
  EXPECT_EQ(count_of(page, "<!--"), count_of(tame, "<!--"));
  const json data = data_of(page);
  EXPECT_THAT(data["clients"][0].get<std::string>(), HasSubstr("</script><img src=x"));
}

TEST(Timeline, NamesOfPlacesInTheTemplateAreNotFilledInNames) {
  Outcome outcome = story_outcome();
  outcome.scenario.lock = "@DATA@ @SCRIPT@ @WORDS@";
  const json data = data_of(page_of(outcome));
  EXPECT_THAT(data["name"].get<std::string>(), HasSubstr("@DATA@ @SCRIPT@ @WORDS@"));
}

TEST(Timeline, DataSaysWhatTheRecordSays) {
  const json data = json::parse(timeline_data(story_outcome()));
  EXPECT_EQ(data["worst"], "violated");
  EXPECT_THAT(data["clients"], ElementsAre("client-1", "client-2"));
  EXPECT_THAT(data["servers"], ElementsAre("redis-1"));
  EXPECT_EQ(data["resourceNode"], "resource");
  EXPECT_EQ(data["beliefs"].size(), 2u);
  EXPECT_EQ(data["grants"][0]["how"], "expired");
  EXPECT_EQ(data["grants"][1]["to"], nullptr);
  EXPECT_EQ(data["accesses"][3]["lost"], true);
  EXPECT_EQ(data["accesses"][3]["late"], true);
  EXPECT_EQ(data["accesses"][2]["late"], false);
  EXPECT_EQ(data["messages"].size(), 6 * 12u);
}

TEST(Timeline, TheStoryOfThePageIsTheStoryInWords) {
  const json data = json::parse(timeline_data(story_outcome()));
  std::vector<std::string> marks;
  for (const json& step : data["story"]["steps"]) {
    if (step["mark"] != "") marks.push_back(step["mark"]);
  }
  EXPECT_THAT(marks, ElementsAre("two holders", "1 update lost"));
}

TEST(Timeline, ShowsTheFixThenTheEvidenceAndThenTheNeededFaults) {
  Outcome outcome = story_outcome();
  outcome.counterfactuals = {{.change = {},
                              .prevented = violated_by(outcome),
                              .left_out = fault_label(outcome, outcome.record.faults[0]),
                              .left_out_fault = 0}};
  const std::string section =
      all_between(page_of(outcome), "<section id=\"prevention\"", "</section>").at(0);
  expect_golden("reports/timeline/diagnosis", section);
}

TEST(Timeline, MarksAFixAsVerifiedOnlyIfItRemovedTheFailure) {
  Outcome outcome = story_outcome();
  const auto fixes = [&] {
    return all_between(page_of(outcome), "<ul class=\"fixes\">\n", "</ul>").at(0);
  };
  const std::string untried = fixes();
  outcome.counterfactuals = {{.change = "lockstep run fixed",
                              .violated = violated_by(outcome),
                              .fix = "Compare and delete in one step."}};
  EXPECT_EQ(fixes(), untried);
  std::swap(outcome.counterfactuals[0].violated, outcome.counterfactuals[0].prevented);
  expect_golden("reports/timeline/known_fix", fixes());
}

TEST(Timeline, ARunWithoutVerdictsIsUndecided) {
  EXPECT_EQ(json::parse(timeline_data(Outcome()))["worst"], "unknown");
}

TEST(Lanes, BeliefsOverlapFromTheSecondsBeginningToTheFirstsEnd) {
  const auto found = overlaps(story_outcome().record);
  ASSERT_EQ(found.size(), 1u);
  EXPECT_EQ(found[0].from, ms(19400));
  EXPECT_EQ(found[0].to, ms(22510));
  EXPECT_THAT(found[0].processes, ElementsAre(0, 1));
}

TEST(Lanes, BeliefsThatTouchDoNotOverlap) {
  Outcome outcome = story_outcome();
  outcome.record.beliefs[0].to = outcome.record.beliefs[1].from;
  EXPECT_THAT(overlaps(outcome.record), testing::IsEmpty());
}

TEST(Lanes, AMessageThatIsLostNeverArrives) {
  const Outcome outcome = story_outcome();
  const auto messages = traced_messages(outcome.trace);
  const auto lost = std::ranges::count_if(
      messages, [](const TracedMessage& message) { return message.received == nullptr; });
  EXPECT_EQ(lost, 1);
}

TEST(Lanes, AClockThatJumpsIsSampledOnBothSidesOfTheJump) {
  Trace trace;
  trace.nodes = {"client-1"};
  for (std::int64_t at = 0; at < 100; ++at) {
    TraceEntry entry;
    entry.at = ms(at);
    entry.wall = nanos(ms(at)) + (at >= 50 ? 7'000'000'000 : 0);
    entry.steady = nanos(ms(at));
    trace.entries.push_back(entry);
  }
  const auto samples = clock_samples(trace, 0);
  ASSERT_EQ(samples.size(), 4u);
  EXPECT_EQ(samples[1].at, ms(49));
  EXPECT_EQ(samples[1].wall_ahead, 0);
  EXPECT_EQ(samples[2].at, ms(50));
  EXPECT_EQ(samples[2].wall_ahead, 7'000'000'000);
}

/// etcd-1 leads and answers client-1, then etcd-2 does; in the end etcd-1 proposes something.
Outcome two_terms() {
  Outcome outcome = story_outcome();
  Trace& trace = outcome.trace;
  trace.nodes = {"etcd-1", "etcd-2", "client-1", "client-2"};
  trace.entries.clear();
  const auto say = [&](std::int64_t at, TraceKind kind, std::uint32_t node, std::uint32_t peer,
                       Gist gist) {
    trace.entries.push_back({ms(at), kind, node, peer, 0, at, at, "a message", gist});
  };
  using enum Gist::Kind;
  say(10, TraceKind::send, 0, 1, {leads, 1});
  say(20, TraceKind::send, 0, 2, {promises, 0xab, 10s});
  say(100, TraceKind::send, 1, 0, {leads, 2});
  say(110, TraceKind::send, 0, 1, {leads, 1});
  say(120, TraceKind::send, 1, 2, {promises, 0xab, 9s});
  say(125, TraceKind::send, 1, 2, {promises, 0xcd, 5s});
  say(130, TraceKind::send, 1, 2, {nothing});
  say(140, TraceKind::receive, 1, 0, {proposes});
  outcome.record.service = {{.at = ms(105),
                             .server = "etcd-1",
                             .lock = "lock-1",
                             .change = GrantChange::granted,
                             .owner = "a1",
                             .holder = 0,
                             .by = 0}};
  return outcome;
}

TEST(Traced, WhoeverSpokeInTheHighestTermLeads) {
  const Outcome outcome = two_terms();
  const Traced traced(outcome);
  EXPECT_EQ(traced.leader_at(ms(9)), nullptr);
  EXPECT_EQ(traced.name_of(*traced.leader_at(ms(99))), "etcd-1");
  EXPECT_EQ(traced.name_of(*traced.leader_at(ms(115))), "etcd-2") << "a deposed one still speaks";
  EXPECT_EQ(traced.entry_of(*traced.leader_at(ms(115))), 2u);
}

TEST(Traced, APromiseIsOfALeaseThatItsHolderKnewAndNotOfOneThatIsOver) {
  const Outcome outcome = two_terms();
  const Traced traced(outcome);
  const auto promise = traced.last_promise("client-1", ms(50), ms(200));
  ASSERT_TRUE(promise);
  EXPECT_EQ(promise->entry, 4u);
  EXPECT_EQ(promise->server, "etcd-2");
  EXPECT_EQ(promise->lasts, 9s);
  EXPECT_FALSE(traced.last_promise("client-1", ms(15), ms(200))) << "nothing was known before";
  EXPECT_FALSE(traced.last_promise("client-1", ms(50), ms(119)));
  EXPECT_FALSE(traced.last_promise("client-2", ms(50), ms(200)));
}

TEST(Traced, AProposalIsNamedWhenItIsTheOnlyOne) {
  Outcome outcome = two_terms();
  EXPECT_EQ(Traced(outcome).proposal_before(ms(142))->server, "etcd-1");
  EXPECT_FALSE(Traced(outcome).proposal_before(ms(170)));
  outcome.trace.entries.push_back(outcome.trace.entries.back());
  EXPECT_FALSE(Traced(outcome).proposal_before(ms(142)));
}

TEST(Traced, AGrantOfAReplicatedServiceStandsInTheRowOfItsLeader) {
  const Outcome outcome = two_terms();
  EXPECT_EQ(Traced(outcome).doer(outcome.record.service[0]), "etcd");
  EXPECT_EQ(data_of(page_of(outcome))["grants"][0]["server"], "etcd-2");
  EXPECT_EQ(data_of(page_of(story_outcome()))["grants"][0]["server"], "redis-1");
}

/// With so many lines that the program of client-1 wrote, one each 10 ms.
Outcome outspoken(int lines) {
  Outcome outcome = story_outcome();
  std::vector<TraceEntry>& entries = outcome.trace.entries;
  for (int i = 0; i < lines; ++i) {
    TraceEntry& entry = entries.emplace_back();
    entry.at = ms(10 * i);
    entry.kind = TraceKind::note;
    entry.node = entry.peer = 2;
    entry.text = "line " + std::to_string(i);
  }
  std::ranges::stable_sort(entries, {}, &TraceEntry::at);
  return outcome;
}

TEST(Output, OfAProgramIsOnThePage) {
  const json data = data_of(page_of(outspoken(2)));
  ASSERT_EQ(data["lines"].size(), 2u);
  EXPECT_EQ(data["lines"][1][0], 10'000'000);
  EXPECT_EQ(data["traceNodes"][data["lines"][1][1].get<std::size_t>()], "client-1");
  EXPECT_EQ(data["texts"][data["lines"][1][2].get<std::size_t>()], "line 1");
  EXPECT_EQ(data["linesLeftOut"], 0);
}

TEST(Output, OfManyLinesIsThoseAroundTheViolation) {
  const json data = json::parse(timeline_data(outspoken(6000)));  // for a minute
  ASSERT_EQ(data["lines"].size(), 1000u);
  EXPECT_EQ(data["linesLeftOut"], 5000);
  EXPECT_EQ(data["lines"][500][0], nanos(ms(22510)));  // the first line after the stale write
}

TEST(Output, IsInTheStoryAsFarAsItBelongsThere) {
  std::vector<std::string> said;
  const auto story = first_violation(outspoken(6000));
  for (const StoryStep& step : story->steps) {
    if (step.kind == StepKind::said) said.push_back(step.who + " " + step.text);
  }
  EXPECT_THAT(said, ElementsAre("client-1 prints \"line 2248\"", "client-1 prints \"line 2249\"",
                                "client-1 prints \"line 2250\""));
}

TEST(Timeline, IsNamedAfterTheProgramTheClusterOrTheApplication) {
  Outcome outcome = story_outcome();
  const auto title = [&] {
    return all_between(find_report("timeline")->write(outcome), "<title>", "</title>").at(0);
  };
  ProgramRun& programs = outcome.scenario.programs;
  outcome.scenario.lock = "program";
  programs.command = "./worker.py";
  EXPECT_THAT(title(), testing::EndsWith(": ./worker.py"));
  outcome.scenario.lock = "deployment";
  programs.directory = "/src/shop";
  programs.services = {"etcd:3"};
  EXPECT_THAT(title(), testing::EndsWith(": ./worker.py with etcd:3"));
  programs = {.file = "lockstep.toml", .directory = "/src/shop"};
  EXPECT_THAT(title(), testing::EndsWith(": shop"));
}

}  // namespace
}  // namespace lockstep::reports
