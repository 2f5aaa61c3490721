// Real programs as clients. Their protocol lines and requests are checked like those of any lock.
#include <gmock/gmock.h>

#include <algorithm>
#include <fstream>
#include <set>

#include "harness/contained.hpp"
#include "harness/draw.hpp"
#include "nemesis/fault_kind.hpp"
#include "tests/programs/workers/workers.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;

TEST_F(Workers, SimultaneousHoldersViolateExclusion) {
  const Outcome outcome = run_script(R"(
echo '{"holds": "job"}'
sleep 1
echo '{"releases": "job"}')");
  EXPECT_EQ(outcome.gave_up, "");
  EXPECT_EQ(verdict(outcome, "belief-exclusion").status, Status::violated);
}

TEST_F(Workers, ConsecutiveHoldersPass) {
  const Outcome outcome = run_script(R"(
[ "$LOCKSTEP_NODE" = client-1 ] || sleep 5
echo '{"holds": "job"}'
sleep 1
echo '{"releases": "job"}')");
  EXPECT_EQ(outcome.record.beliefs.size(), 2u);
  EXPECT_EQ(verdict(outcome, "belief-exclusion").status, Status::holds);
}

TEST_F(Workers, ABeliefEndsAtItsDeadline) {
  const Outcome outcome = run_script(R"(
[ "$LOCKSTEP_NODE" = client-1 ] || sleep 5
echo '{"holds": "job", "for": 4.5}'
sleep 9)");
  EXPECT_EQ(verdict(outcome, "belief-exclusion").status, Status::holds);
  EXPECT_EQ(outcome.record.beliefs.at(0).end, BeliefEnd::deadline);
}

TEST_F(Workers, ABeliefEndsWhenTheProcessExits) {
  const Outcome outcome = run_script(R"(
[ "$LOCKSTEP_NODE" = client-1 ] || sleep 5
echo '{"holds": "job"}')");
  EXPECT_EQ(verdict(outcome, "belief-exclusion").status, Status::holds);
  EXPECT_EQ(outcome.record.beliefs.at(0).end, BeliefEnd::crashed);
}

TEST_F(Workers, NoProtocolLineMakesTheRunInconclusive) {
  const Outcome outcome = run_script("echo 'no such module: redis' >&2; exit 3");
  ASSERT_EQ(outcome.program_errors.size(), 1u);
  EXPECT_TRUE(outcome.program_errors[0].fatal);
  EXPECT_THAT(outcome.program_errors[0].ending, HasSubstr("3"));
  EXPECT_THAT(outcome.gave_up, HasSubstr("no such module: redis"));
  for (const Verdict& each : outcome.verdicts) EXPECT_EQ(each.status, Status::unknown);
}

TEST_F(Workers, EachOutcomeOfAnOperationIsInTheHistory) {
  scenario.clients = 1;
  const Outcome outcome = run_script(R"(
echo '{"wants": "a"}'; echo '{"failed": "a"}'
echo '{"wants": "a"}'; echo '{"unsure": "a"}'
echo '{"wants": "a"}'; echo '{"holds": "a", "token": 7}'
echo '{"releases": "a"}'; echo '{"lost": "a"}')");
  std::string history;
  for (const Op& op : outcome.record.history) {
    history += op.f + " " + std::string(name_of(op.type)) + ", ";
  }
  EXPECT_EQ(history,
            "acquire invoke, acquire fail, acquire invoke, acquire info, acquire invoke, "
            "acquire ok, release invoke, release fail, ");
  EXPECT_EQ(outcome.record.beliefs.at(0).token, 7u);
}

TEST_F(Workers, JoinedAndPrefixedLinesAreParsed) {
  scenario.clients = 1;
  const Outcome outcome = run_script(R"(
echo 'INFO {"holds": "a"}{"holds": "b"}'
echo '{"releases": "a"} {"releases": "b"}')");
  EXPECT_EQ(outcome.record.beliefs.size(), 2u);
  EXPECT_EQ(outcome.record.beliefs.at(1).end, BeliefEnd::released);
}

TEST_F(Workers, EveryFaultHasATargetWithoutAService) {
  DrawOptions options;
  options.base = scenario;
  options.swarm = true;
  for (const FaultKind& kind : all_fault_kinds()) options.faults.emplace_back(kind.name);
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    for (const Fault& fault : draw(options, seed).faults) {
      EXPECT_FALSE(fault.targets.empty()) << fault.kind << ", seed " << seed;
      for (const std::string& target : fault.targets) EXPECT_NE(target, "") << fault.kind;
    }
  }
}

TEST_F(Workers, OtherOutputAppearsInTheTrace) {
  scenario.clients = 1;
  const std::string file = own_file();
  std::ofstream(file) << "echo 'begins'; echo '{\"holds\": \"a\"}'; echo 'is unwell' >&2";
  scenario.programs.command = "sh " + file;
  fill_defaults(scenario);
  const Outcome outcome = run(scenario, {.trace = true});
  std::string notes;
  for (const TraceEntry& entry : outcome.trace.entries) {
    if (entry.kind == TraceKind::note) notes += entry.text + ", ";
  }
  EXPECT_EQ(notes, "begins, is unwell, ");
}

class InvalidField : public Workers, public testing::WithParamInterface<const char*> {};

TEST_P(InvalidField, MakesTheRunInconclusive) {
  const Outcome outcome = run_script("cat <<'END'\n" + std::string(GetParam()) + "\nEND");
  EXPECT_THAT(outcome.gave_up, HasSubstr(GetParam()));
  for (const Verdict& each : outcome.verdicts) EXPECT_EQ(each.status, Status::unknown);
}
INSTANTIATE_TEST_SUITE_P(Line, InvalidField,
                         testing::Values(R"({"holds": "job", "for": "8"})",
                                         R"({"holds": "job", "token": -1})"));

TEST_F(Workers, AFailedWorkerIsRestarted) {
  scenario.clients = 1;
  scenario.duration = 10s;
  const Outcome outcome = run_script(R"(
echo '{"holds": "job"}'
sleep 1
exit 1)");
  EXPECT_GE(outcome.record.beliefs.size(), 4u);
  EXPECT_TRUE(std::ranges::any_of(outcome.record.nodes, [](const NodeSpan& span) {
    return span.node == "client-1" && span.state == "process dead";
  }));
}

TEST_F(Workers, AWorkerThatFailsBeforeAcquiringCompetesLater) {
  LOCKSTEP_NEEDS_A_DISK();
  scenario.clients = 2;
  scenario.duration = 10s;
  const Outcome outcome = run_script(R"(
mkdir /dev/shm/shared/lock || exit 1
echo '{"holds": "job"}'
sleep 1.5
rmdir /dev/shm/shared/lock
echo '{"releases": "job"}'
sleep 5)");
  std::set<std::int64_t> holders;
  for (const Belief& belief : outcome.record.beliefs) holders.insert(belief.process);
  EXPECT_EQ(holders.size(), 2u);
}

/// This is Python because a shell needs curl for HTTP, and curl may not be installed.
constexpr const char* two_writers = R"(
import os, time, urllib.request as web
def put(value, **headers):
    web.urlopen(web.Request("http://resource/x", b"%d" % value, headers, method="PUT"))
late = os.environ["LOCKSTEP_NODE"] == "client-2"
seen = int(web.urlopen("http://resource/x").read())
time.sleep(2 if late else 1)
put(seen + 1)
)";

TEST_F(Workers, ALostUpdateIsFoundWithoutProtocolLines) {
  const std::string file = own_file();
  std::ofstream(file) << two_writers;
  const Outcome outcome = run_program("/usr/bin/python3 " + file);
  EXPECT_EQ(outcome.gave_up, "");
  EXPECT_EQ(verdict(outcome, "no-lost-update").status, Status::violated);
}

/// Like PHP, this sends an HTTP/1.0 request and reads until the server closes the connection.
constexpr const char* until_the_end = R"(
import socket
resource = socket.create_connection(("resource", 80))
resource.sendall(b"GET /x HTTP/1.0\r\n\r\n")
while resource.recv(100):
    pass
print('{"holds": "job"}', flush=True)
)";

TEST_F(Workers, TheResourceClosesAnHttp10Connection) {
  scenario.clients = 1;
  const std::string file = own_file();
  std::ofstream(file) << until_the_end;
  const Outcome outcome = run_program("/usr/bin/python3 " + file);
  EXPECT_EQ(outcome.gave_up, "");
  EXPECT_EQ(outcome.record.beliefs.size(), 1u);
}

TEST_F(Workers, FlockOnASharedFileIsExclusive) {
  LOCKSTEP_NEEDS_A_DISK();
  const Outcome outcome = run_script(R"(
exec 9>/dev/shm/shared/job
flock 9
echo '{"holds": "job"}'
sleep 3
echo '{"releases": "job"}')");
  EXPECT_EQ(outcome.gave_up, "");
  EXPECT_EQ(outcome.record.beliefs.size(), 2u);
  EXPECT_EQ(verdict(outcome, "belief-exclusion").status, Status::holds);
}

}  // namespace
}  // namespace lockstep
