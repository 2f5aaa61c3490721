// Clusters of real servers: groups, readiness, leaders, reported grants, and faults between them.
#include <fmt/core.h>

#include "harness/draw.hpp"
#include "harness/injection/cluster_faults.hpp"
#include "harness/run.hpp"
#include "tests/programs/deployment/deployments.hpp"

namespace lockstep {
namespace {

using testing::AllOf;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::StartsWith;

/// Shell scripts start much faster than Python. Only the first client takes the lock.
const std::string shell_client = R"toml(
[app]
command = """while :; do
  echo '{"holds": "job"}'; sleep 0.5; echo '{"releases": "job"}'; sleep 0.5
done"""
)toml";

/// The first node leads from the start, and the second after 4 s.
const std::string two_leaders = R"toml(
replicas = 2
command = """
[ {number} = 1 ] || sleep 4
echo "12:00 {name} leads in term 7"; exec sleep 999"""
)toml";

class Clusters : public Deployments {
 protected:
  Scenario scenario_with(const std::string& group, std::vector<Fault> faults = {},
                         const std::string& client = shell_client) const {
    const deployment::DeploymentSource source{"duration = \"6s\"\n[services.db]\n" + group + client,
                                              path("app")};
    const auto loaded = deployment::load_deployment(source);
    if (!loaded) throw std::invalid_argument(loaded.error().text);
    Scenario scenario = deployment::scenario_of(**loaded, source, "test");
    scenario.faults = std::move(faults);
    fill_defaults(scenario);
    return scenario;
  }

  std::string error_in(const std::string& group) const {
    return said_by({"run", file("app/lockstep.toml", "[services.db]\n" + group + shell_client)});
  }

  static Fault after_ready(std::string kind, std::string target, Duration lasts) {
    return {.kind = std::move(kind),
            .targets = {std::move(target)},
            .when = {.step = "ready", .after = 1s},
            .lasts = lasts};
  }

  static std::vector<std::string> lines_of(const Outcome& outcome, const std::string& server) {
    std::vector<std::string> lines;
    for (const ServerLine& line : outcome.record.cluster.lines) {
      if (line.server == server) lines.push_back(line.text);
    }
    return lines;
  }

  static Status status_of(const Outcome& outcome, const std::string& property) {
    return std::ranges::find(outcome.verdicts, property, &Verdict::property)->status;
  }

  /// The longest time between two notable lines of db-1.
  static Duration longest_silence(const Outcome& outcome, const std::string& text) {
    Duration longest{};
    std::optional<WorldTime> last;
    for (const ServerLine& line : outcome.record.cluster.lines) {
      if (line.server != "db-1" || line.text != text) continue;
      longest = std::max(longest, line.at - last.value_or(line.at));
      last = line.at;
    }
    return longest;
  }
};

TEST_F(Clusters, EachNodeKnowsItsNameAndItsPeersAndStartsAtItsOwnTime) {
  const Outcome outcome = run(scenario_with(R"toml(
replicas = 3
command = """name=shell
echo up {name} {number}/{replicas} {each:{name}:80} $LOCKSTEP_PEERS ${name}; sleep 999"""
notable = "up"
)toml"));
  EXPECT_THAT(lines_of(outcome, "db-2"),
              ElementsAre("up db-2 2/3 db-1:80,db-2:80,db-3:80 db-1,db-3 shell"));
  const std::vector<ServerLine>& lines = outcome.record.cluster.lines;
  ASSERT_EQ(lines.size(), 3u);
  EXPECT_GT(lines.back().at - lines.front().at, 5ms);
}

TEST_F(Clusters, ClientsAndTheDurationBeginWhenAllNodesAreReady) {
  const Outcome outcome = run(scenario_with(R"toml(
replicas = 2
command = "sleep {number}0; echo serving 5 clients; sleep 999"
ready = { matches = 'serving \d+ clients' }
)toml"));
  const Record& record = outcome.record;
  EXPECT_GT(record.cluster.ready_at, WorldTime{} + 20s);
  EXPECT_GT(record.beliefs.at(0).from, record.cluster.ready_at);
  EXPECT_EQ(record.healed_at, record.cluster.ready_at + 6s);
}

TEST_F(Clusters, OneThatNeverBecomesReadyIsUnknownWithEachNodesLastError) {
  EXPECT_THAT(error_in("replicas = 2\ncommand = 'echo error: no peer {number}; sleep 999'\n"
                       "ready = { port = 80 }\n"),
              AllOf(StartsWith("UNKNOWN"), HasSubstr("db-1 did not listen on TCP port 80"),
                    HasSubstr("db-1 printed: error: no peer 1. db-2 printed: error: no peer 2")));
}

TEST_F(Clusters, AServerThatKeepsFailingAtItsStartIsUnknown) {
  EXPECT_THAT(error_in("replicas = 2\ncommand = 'echo fatal: bad flag; exit 3'\n"),
              AllOf(StartsWith("UNKNOWN"), HasSubstr("exited with code 3"), HasSubstr("bad flag")));
}

TEST_F(Clusters, AServerThatFailsAfterAFaultIsRestartedAndItsErrorIsKept) {
  const std::string group = R"toml(
replicas = 2
command = """echo x >>{data}/starts; echo start $(wc -l <{data}/starts)
[ $(wc -l <{data}/starts) != 2 ] || { echo error: stale pid file; exit 1; }; sleep 999"""
notable = "start"
)toml";
  const Outcome outcome = run(scenario_with(group, {after_ready("crash", "db-1", 1s)}));
  EXPECT_THAT(lines_of(outcome, "db-1"), ElementsAre("start 1", "start 2", "start 3"));
  EXPECT_EQ(outcome.gave_up, "");
  ASSERT_EQ(outcome.program_errors.size(), 1u);
  EXPECT_THAT(outcome.program_errors.front().text, HasSubstr("stale pid file"));
  const Outcome without =
      run(scenario_with(group + "restart = 'never'\n", {after_ready("crash", "db-1", 1s)}));
  EXPECT_THAT(without.record.cluster.failure.value_or(ServerFailure{}).text,
              HasSubstr("stale pid file"));
}

TEST_F(Clusters, PreparedFilesAreThereInEveryRun) {
  const Outcome outcome = run(scenario_with(R"toml(
replicas = 2
prepare = "echo made for {name} >{data}/file"
command = "cat {data}/file; exec sleep 999"
notable = "made"
)toml"));
  EXPECT_THAT(lines_of(outcome, "db-2"), ElementsAre("made for db-2"));
}

TEST_F(Clusters, TwoLeadersAreAViolationOnlyIfTheClusterPromisesOne) {
  const std::string leader = R"(leader = { matches = 'leads in term (\d+)')";
  const Outcome promised = run(scenario_with(two_leaders + leader + ", unique = 'per term' }\n"));
  EXPECT_EQ(status_of(promised, "single-leader"), Status::violated);
  const Outcome other = run(scenario_with(two_leaders + leader + " }\n"));
  EXPECT_EQ(status_of(other, "single-leader"), Status::unknown);
  ASSERT_EQ(other.record.leaders.size(), 2u);
  EXPECT_EQ(other.record.leaders.front().to, other.record.leaders.back().from);
}

TEST_F(Clusters, OneProcessPausesWhileTheOthersOfItsNodeRun) {
  file("app/ticker", "#!/bin/sh\nwhile :; do echo tick; sleep 0.2; done\n");
  std::filesystem::permissions(path("app/ticker"), std::filesystem::perms::owner_all);
  Fault pause = after_ready("process-pause", "db-1", 3s);
  pause.detail = "ticker";
  const Outcome outcome = run(scenario_with(
      "command = './ticker & while :; do echo tock; sleep 0.2; done'\nnotable = 't.ck'\n",
      {pause}));
  EXPECT_GE(longest_silence(outcome, "tick"), 3s);
  EXPECT_LT(longest_silence(outcome, "tock"), 1s);
}

TEST_F(Clusters, ASlowDiskDelaysEachSync) {
  Fault slow = after_ready("slow-disk", "db-1", 1s);
  slow.amount = Duration(2s).count();
  const Outcome outcome = run(scenario_with(
      "command = 'while :; do sync; echo synced; sleep 0.2; done'\nnotable = 'synced'\n", {slow}));
  EXPECT_GE(longest_silence(outcome, "synced"), 2s);
  EXPECT_LT(longest_silence(outcome, "synced"), 3s);
}

TEST_F(Clusters, ARunEndsAtTheFirstHoldAfterTheFaults) {
  const Outcome outcome = run(
      scenario_with("replicas = 2\ncommand = 'sleep 999'\n", {after_ready("pause", "db:all", 0s)}));
  EXPECT_GT(outcome.record.beliefs.back().from, outcome.record.healed_at);
  EXPECT_LT(outcome.record.ended_at, outcome.record.healed_at + 2s);
}

TEST_F(Clusters, AGrantIsRepeatedOnlyAfterItsLeaseOrItsEnd) {
  const auto with_second_grant_after = [this](const std::string& between) {
    return run(scenario_with(fmt::format(R"toml(
replicas = 2
command = """[ {{number}} = 1 ] || sleep 999
echo '{{"grants": "other", "to": "a", "for": 2}}'; {}
echo '{{"grants": "other", "to": "b", "for": 2}}'; sleep 999"""
)toml",
                                         between)));
  };
  EXPECT_EQ(status_of(with_second_grant_after("sleep 1"), "service-exclusion"), Status::violated);
  const Outcome expired = with_second_grant_after("sleep 2");
  EXPECT_EQ(status_of(expired, "service-exclusion"), Status::holds);
  EXPECT_THAT(expired.program_warnings, Contains(HasSubstr("no server reported a grant")));
  const Outcome ended = with_second_grant_after(R"(echo '{"ends": "other", "to": "a"}')");
  EXPECT_EQ(status_of(ended, "service-exclusion"), Status::holds);
}

TEST_F(Clusters, AGrantThatItsHolderHasReleasedMayBeGrantedAgain) {
  const Outcome outcome = run(scenario_with(R"toml(
replicas = 2
command = """[ {number} = 1 ] || sleep 999
echo '{"leads": "main"}'; echo '{"grants": "job", "to": "a"}'
sleep 3; echo '{"grants": "job", "to": "b"}'; sleep 999"""
[nodes.once]
command = """echo '{"holds": "job"}'; echo '{"releases": "job"}'"""
)toml",
                                            {}, ""));
  EXPECT_EQ(status_of(outcome, "service-exclusion"), Status::holds);
}

TEST_F(Clusters, MistakesInTheDescriptionAreNamed) {
  const std::string group = "command = 'true'\n";
  EXPECT_THAT(error_in(group + "leader = { matches = '(' }\n"), HasSubstr("regular expression"));
  EXPECT_THAT(error_in(group + "leader = { matches = 'x', unique = 'at a time' }\n"),
              HasSubstr("add the key \"until\""));
  EXPECT_THAT(error_in(group + "restart = 'allways'\n"), HasSubstr("did you mean \"always\""));
  EXPECT_THAT(error_in("kind = 'redis-cluster:3'\n"), HasSubstr("needs 6 to 99 nodes"));
  EXPECT_THAT(
      error_in("replicas = 2\ncommand = \"echo '{\\\"grants\\\": \\\"job\\\"}'; sleep 9\"\n"),
      HasSubstr("\"to\" must name the owner"));
  const std::string worker = file("worker.sh", "#!/bin/sh\n");
  EXPECT_THAT(said_by({"run", worker, "--service", "etdc:3"}), HasSubstr("did you mean \"etcd\""));
  EXPECT_THAT(said_by({"run", worker, "--service", "3x ./absent.py"}),
              HasSubstr("\"./absent.py\" does not exist"));
  const Scenario scenario = scenario_with(two_leaders, {after_ready("crash", "db:boss", 1s)});
  EXPECT_THAT(problems_of(scenario).at(0).what, HasSubstr("leader, follower, minority"));
}

TEST_F(Clusters, ASweepDrawsEveryKindOfFaultAmongTheServers) {
  const Scenario base = scenario_with("replicas = 5\ncommand = 'true'\nprocess = 'x'\n");
  const DrawOptions options{base, cluster_fault_names(base)};
  std::set<std::string> drawn;
  for (std::uint64_t seed = 1; seed <= 400; ++seed) {
    const Scenario scenario = draw(options, seed);
    ASSERT_THAT(problems_of(scenario), testing::IsEmpty());
    for (const Fault& fault : scenario.faults) {
      if (fault.targets.front().starts_with("db")) drawn.insert(fault.kind + " " + fault.detail);
    }
  }
  EXPECT_THAT(drawn, testing::IsSupersetOf({"pause ", "crash ", "power-loss ", "partition ",
                                            "partition halves", "partition bridge-among",
                                            "partition ring-among", "partition inbound",
                                            "message-delay ", "packet-loss ", "clock-jump ",
                                            "clock-drift ", "slow-disk ", "process-pause x"}));
}

/// lockstep.toml has only the cluster, whose server is that of examples/lock_server.
class ClustersWithoutClients : public Clusters {
 protected:
  std::string with_server(const std::string& group, const std::string& server) const {
    file("app/server.py", server);
    return file("app/lockstep.toml",
                group + "\nreplicas = 3\ncommand = '/usr/bin/python3 -S server.py'\n");
  }

  const std::string example = content(LOCKSTEP_SOURCE_DIR "/examples/lock_server/server.py");
};

TEST_F(ClustersWithoutClients, SLOW_ACorrectElectionPassesAndOneWithoutAMajorityIsASplitBrain) {
  const std::string app = "[app]\ncluster = true";
  const auto test = [&](const std::string& server) {
    return lockstep_with(
        {"test", with_server(app, server), "--runs", "1", "--budget", "1h", "--json"});
  };
  EXPECT_EQ(test(example).code, ExitCode::met);
  EXPECT_EQ(lockstep_with({"run", with_server("[services.kv]", example)}).code, ExitCode::met);
  std::string broken = example;
  const std::string majority = "len(SERVERS) // 2 + 1";
  broken.replace(broken.find(majority), majority.size(), "1");
  const Ran ran = test(broken);
  EXPECT_EQ(ran.code, ExitCode::violation) << ran.err;
  EXPECT_THAT(ran.out, HasSubstr("\"split-brain\""));
}

TEST_F(ClustersWithoutClients, NoGeneratedFaultWaitsForAGrant) {
  const Scenario base = scenario_with("replicas = 3\ncommand = 'true'\n", {}, "");
  const DrawOptions options{base, cluster_fault_names(base)};
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    const Scenario scenario = draw(options, seed);
    ASSERT_THAT(problems_of(scenario), testing::IsEmpty());
    for (const Fault& fault : scenario.faults) EXPECT_NE(fault.when.step, "granted");
  }
}

TEST_F(ClustersWithoutClients, OneThatReportsNothingOrFailsIsUnknown) {
  const std::string app = "[app]\ncluster = true";
  const std::string leads = "import time\nprint('{\"leads\": \"main\", \"for\": 0.001}')\n";
  for (const std::string& server : {std::string("import time\ntime.sleep(999)\n"),
                                    std::string("exit(3)\n"), leads + "time.sleep(5)\n1 / 0\n"}) {
    EXPECT_EQ(lockstep_with({"run", with_server(app, server)}).code, ExitCode::undecided) << server;
  }
}

TEST_F(Clusters, AProgramWithAClusterKeyKnowsItsPeersAndKeepsItsData) {
  const std::string programs = R"toml(
[nodes.member]
replicas = 2
command = """echo x >>{data}/starts
echo up {number} $LOCKSTEP_PEERS $(wc -l <$LOCKSTEP_DATA/starts)
[ {number} = 1 ] || echo elected; exec sleep 999"""
leader = { matches = "elected" }
notable = "up"
[nodes.client]
replicas = 2
command = """echo '{"holds": "'$LOCKSTEP_SERVERS'"}'
echo '{"releases": "'$LOCKSTEP_SERVERS'"}'; sleep 999"""
)toml";
  Scenario scenario = scenario_with("command = 'sleep 999'\n",
                                    {after_ready("crash", "member:leader", 1s)}, programs);
  scenario.clients = 1;
  ASSERT_THAT(problems_of(scenario), testing::IsEmpty());
  EXPECT_THAT(node_names(scenario).clients, ElementsAre("member-1", "member-2", "client-1"));
  const Outcome outcome = run(scenario);
  EXPECT_THAT(lines_of(outcome, "member-1"), ElementsAre("up 1 member-2 1"));
  EXPECT_THAT(lines_of(outcome, "member-2"),
              ElementsAre("up 2 member-1 1", "elected", "up 2 member-1 2", "elected"));
  EXPECT_EQ(outcome.record.beliefs.at(0).lock, "member-1,member-2");
  EXPECT_GT(outcome.record.beliefs.at(0).from, outcome.record.cluster.ready_at);
}

TEST_F(Clusters, ASavedRunOfAProgramMovesToTheDirectoryThatHasTheProgram) {
  const std::filesystem::path before = std::filesystem::current_path();
  std::filesystem::current_path(LOCKSTEP_SOURCE_DIR "/tests/released/813cb53/lock-server");
  const Ran ran = lockstep_with({"run", "run/scenario.toml"});
  std::filesystem::current_path(before);
  EXPECT_EQ(ran.code, ExitCode::met) << ran.out << ran.err;
}

TEST_F(Clusters, SLOW_ASentinelFailoverLosesTheLockWithNoHandPlacedFault) {
  const std::string worker = LOCKSTEP_SOURCE_DIR "/examples/clusters/sentinel_worker.py";
  EXPECT_THAT(said_by({"run", worker, "--service", "redis-sentinel", "-c", "2", "--faults",
                       "partition,power-loss", "--seed", "4"}),
              AllOf(HasSubstr("The leader changed from redis-1 to redis-"),
                    HasSubstr("MASTER MODE enabled")));
}

}  // namespace
}  // namespace lockstep
