// What a scenario file says about real programs.
#include <gmock/gmock.h>

#include "core/point.hpp"
#include "formats/scenario/program_options.hpp"
#include "formats/scenario/toml.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;

Scenario application() {
  Scenario scenario;
  scenario.lock = scenario.workload = deployment_lock;
  scenario.programs.file = "lockstep.toml";
  return scenario;
}

Scenario read_back(const Scenario& scenario) {
  return read_scenario(write_scenario(scenario)).value().scenario;
}

std::string refusal_of(const std::string& keys) {
  const FileResult<ScenarioFile> file = read_scenario("lock = 'deployment'\n" + keys);
  return file ? "" : to_text(file.error().at) + " " + file.error().text;
}

TEST(ProgramsInAScenario, OnlyWhatDiffersFromTheDefaultsIsWritten) {
  const std::vector<Parameter> parameters{{"lease", Duration(10s), ""}, {"retry", false, ""}};
  Scenario scenario;
  scenario.lock = scenario.workload = worker_lock;
  scenario.lock_settings.put("retry", true);
  scenario.lock_settings.fill(worker_lock, parameters);
  scenario.programs = {.command = "./job.py", .attempts = {{"job", {{"SETNX job"}}}}};
  scenario.faults = {{"crash",
                      {"self"},
                      {.step = "point: client sends EXPIRE job to redis-1, after SETNX job "
                               "returned a value"}}};
  EXPECT_EQ(write_scenario(scenario), R"(schema_version = 2
lock = "program"

[lock_settings]
retry = true

[programs]
command = "./job.py"
attempts.job = [{ request = "SETNX job" }]

[[faults]]
kind = "client-crash"
targets = ["self"]
point = { program = "client", sends = "EXPIRE job", to = "redis-1", after = "SETNX job", )"
                                      "returned = \"value\" }\n");
  EXPECT_EQ(read_back(scenario).faults, scenario.faults);
  scenario.lock = "another";
  EXPECT_THAT(write_scenario(scenario), HasSubstr("lease = \"10s\""));
}

TEST(ProgramsInAScenario, EveryKindOfPointIsSavedInParts) {
  for (const std::string name :
       {"app sends GET a to b to db-1", "app sends COMMIT to db-1, after UPDATE T returned no row",
        "app sends GET / to api-1, after POST / returned 503", "app answers a request",
        "client has reported a hold", "app makes sync 2 of a request",
        "client calls unlink f, after open f returned success",
        "app calls BEGIN, after 1 commit for POST /a", "app calls COMMIT, after 0 commits"}) {
    Scenario scenario = application();
    scenario.faults = {{"pause", {"self"}, {.step = "point: " + name}}};
    EXPECT_EQ(parts_of_point(name).program, name.substr(0, name.find(' ')));
    EXPECT_EQ(read_back(scenario), scenario) << name;
  }
  EXPECT_EQ(name_of(parts_of_point("any other text, after all")), "any other text, after all");
}

TEST(ProgramsInAScenario, AnOrderIsReadBackUnchanged) {
  const Order jobs{{"worker sends LPOP jobs to cache-1"},
                   {{"app-1", 7, 2, 3, 4}, {"worker"}, {"app-2", 8, 1, 1}, {"worker"}},
                   1,
                   {"worker sends COMMIT to db-1", 2},
                   1,
                   1500ms,
                   1s,
                   1000};
  const Order race{
      .units = {{"app-1", 1, 1, 1, 0, 1}, {"app-1", 1, 1, 1, 0, 2}, {"app-2", 1, 1, 1, 0, 2, true}},
      .stopped = 1,
      .stop = {"app sends INSERT to db-1", 1, true},
      .rivals = 1,
      .rival_stop = {"app sends COMMIT to db-1", 2},
      .compared_from = 1,
      .late_work = 0ms,
      .delay = 3s,
      .counters = {"0/next id"}};
  for (const Order& order : {jobs, race, Order()})
    EXPECT_TRUE(read_back(with_order(application(), order)).programs.order == order);
}

TEST(ProgramsInAScenario, AnOrderThatContradictsItselfIsRefused) {
  const std::string stop = "stops_before = { program = 'a', answers = true }";
  const auto refusal = [](const std::string& units) {
    return refusal_of("order.units = [" + units + "]");
  };
  EXPECT_EQ(refusal("{ node = 'a', " + stop + " }, { node = 'b', meanwhile = true }"), "");
  EXPECT_THAT(refusal("{ node = 'a', meanwhile = true }"), HasSubstr("unit 1 must follow"));
  EXPECT_THAT(refusal("{ node = 'a', request = 1 }"), HasSubstr("unit 1 needs"));
  EXPECT_THAT(refusal("{ node = 'a' }, { node = 'a', prepares = true }"), HasSubstr("unit 2"));
  EXPECT_THAT(refusal("{ node = 'a', " + stop + " }, { node = 'b', " + stop + " }"),
              HasSubstr("unit 2 cannot stop"));
  EXPECT_THAT(refusal("{ nod = 'a' }"), HasSubstr("2:18"));
}

TEST(ProgramsInAScenario, RecordedRequestsKeepTheirBytesAndLoseTheirResponses) {
  RecordedLoads loads{{{.number = 2,
                        .recording = 1,
                        .headers = {{"x", "1"}, {"x", "\xe9"}},
                        .body = std::string("\xff\0\n", 3),
                        .links = {{0, "csrf", "none"}},
                        .response = {{"secretword"}}}},
                      true};
  Scenario scenario = application();
  scenario.programs.recorded = SharedLoads(loads);
  EXPECT_EQ(read_back(scenario), scenario);
  EXPECT_EQ(scenario.programs.recorded->requests.at(0).response, std::nullopt);
  loads.requests[0].needs = {7};
  scenario.programs.recorded = SharedLoads(loads);
  EXPECT_FALSE(read_scenario(write_scenario(scenario)));
}

TEST(ProgramsInAScenario, TheDefinitionBecomesTablesAndKeepsTheOrderOfItsServices) {
  Scenario scenario = application();
  scenario.programs.definition =
      "duration = '4s' # short\n[services]\nzeta = 'redis'\nalpha.kind = 'postgres'\n"
      "[[load]]\npost = '/a'\nheaders = { 'X A' = \"1\\n\" }\nratio = 0.5\n";
  EXPECT_THAT(write_scenario(scenario), HasSubstr("[[definition.load]]\npost = \"/a\"\n"));
  EXPECT_EQ(read_back(scenario).programs.definition,
            "duration = \"4s\"\n\n[services]\nzeta = \"redis\"\nalpha = { kind = \"postgres\" }\n\n"
            "[[load]]\npost = \"/a\"\nheaders = { \"X A\" = \"1\\n\" }\nratio = 0.5\n");
}

TEST(ProgramsInAScenario, TheSettingsOfVersion1BecomeTypes) {
  const ScenarioFile file = read_scenario(R"(schema_version = 1
lock = "deployment"
resource = "RP2"
[lock_settings]
lease = "3s"
name = "lockstep.toml"
definition = "{file}"
env = "A=1 B='2 3'"
only_loads = "1,3"
active_loads = "all"
group_loads = false
traffic = "bursts"
attempt_hashes = "1f,2a job"
order = """
request 1 of load 2 from sender 1 to app-1
  stops before #2 app sends COMMIT to db-1
  meanwhile job of worker
"""
)")
                                .value();
  const ProgramRun expected{.file = "lockstep.toml",
                            .environment = {{"A", "1"}, {"B", "2 3"}},
                            .traffic = TrafficPattern::bursts,
                            .only_loads = {1, 3},
                            .order = Order{.units = {{"app-1", 1, 2, 1}, {"worker"}},
                                           .stop = {"app sends COMMIT to db-1", 2},
                                           .rivals = 1},
                            .attempts = {{"job", {{.hash = 0x1f}, {.hash = 0x2a}}}}};
  EXPECT_TRUE(file.scenario.programs == expected);
  EXPECT_TRUE(read_back(file.scenario).programs == expected);
  EXPECT_EQ(file.scenario.resource, ResourcePolicy::fence_all);
  EXPECT_EQ(file.lock_settings.size(), 1U);
  EXPECT_THAT(refusal_of("lock_settings.order = 'stops before x'"), HasSubstr("stops before x"));
  EXPECT_THAT(refusal_of("lock_settings.recorded = '{\"version\":1'"), HasSubstr("line 1"));
}

TEST(ProgramsInAScenario, Version2KnowsNoOldSpelling) {
  EXPECT_EQ(refusal_of("resource = 'RP0'"), "");
  EXPECT_THAT(refusal_of("schema_version = 2\nresource = 'RP0'"), HasSubstr("unfenced"));
}

TEST(ProgramOptions, EachIsAKeyAndRefusesAValueOfAnotherType) {
  ProgramRun programs;
  for (const std::string& name : program_options_of(application()))
    EXPECT_NO_THROW(std::ignore = set_program_option(programs, name, "1")) << name;
  EXPECT_TRUE(set_program_option(programs, "turns", "once"));
  EXPECT_EQ(programs.turns, LockTurns::once);
  EXPECT_THAT(set_program_option(programs, "traffic", "fast").error().text, HasSubstr("bursts"));
  EXPECT_FALSE(set_program_option(programs, "env", "A"));
  EXPECT_FALSE(set_program_option(programs, "only_loads", "1,x"));
}

}  // namespace
}  // namespace lockstep
