#include "cli/grammar/shared_options.hpp"

namespace lockstep::grammar {

Option lock_argument(ScenarioRequest& scenario) {
  return Option{"", "LOCK", &scenario.lock,
                "A built-in lock or scenario (see `lockstep list`), a scenario file, your own "
                "program, or a lockstep.toml"}
      .listed_in({"locks", "scenarios"})
      .path();
}

OptionGroup basic_scenario_options(ScenarioRequest& scenario, std::string clients,
                                   std::string duration) {
  return {"Scenario",
          {
              Option{"-w,--workload", "NAME", &scenario.workload,
                     "What clients do while they hold the lock"}
                  .by_default("counter")
                  .listed_in({"workloads"})
                  .last_wins(),
              Option{"-r,--resource", "POLICY", &scenario.resource,
                     "What the protected resource checks: unfenced, fence-writes, fence-all, "
                     "compare-version or same-store"}
                  .by_default("unfenced")
                  .listed_in({"resources"})
                  .last_wins(),
              Option{"-c,--clients", "N", &scenario.clients, "Number of clients"}
                  .by_default(std::move(clients))
                  .last_wins(),
              Option{"-d,--duration", "DURATION", &scenario.duration,
                     "Simulated time in which clients start new work"}
                  .by_default(std::move(duration))
                  .last_wins(),
              Option{"-s,--seed", "N", &scenario.seed,
                     "Seed for all random choices, or the first seed if there are many"}
                  .by_default("1")
                  .last_wins(),
              Option{"--set", "NAME=VALUE", &scenario.settings,
                     "Change a setting of the lock or workload, such as lease=10s. See "
                     "`lockstep list locks NAME`"}
                  .variadic(),
          }};
}

OptionGroup scenario_options(ScenarioRequest& scenario) {
  OptionGroup group = basic_scenario_options(scenario);
  group.options.push_back(
      Option{"--service", "SERVICE", &scenario.services,
             "The server that your program connects to: a simulated one (redis, redis:5), a real "
             "one by name (postgres, etcd:3) or by command, or none"}
          .suggest({"none"})
          .listed_in({"services", "clusters"})
          .path());
  return group;
}

OptionGroup fault_options(ScenarioRequest& scenario, std::string default_faults) {
  return {"Faults",
          {
              Option{"-f,--faults", "FAULTS", &scenario.faults,
                     "Faults to inject (see `lockstep list faults`), or `none`, or `default` for "
                     "the default fault set"}
                  .comma_separated()
                  .by_default(std::move(default_faults))
                  .suggest({"none", "default", "pause"})
                  .listed_in({"faults"}),
              Option{"--fault-every", "DURATION", &scenario.fault_every,
                     "Average simulated time between faults"}
                  .by_default("15s")
                  .last_wins(),
          }};
}

OptionGroup limit_options(ScenarioRequest& scenario) {
  constexpr std::uint64_t one_day = 86'400;
  return {
      "Limits",
      {
          Option{"--max-events", "N", &scenario.max_events, "Abort a run as UNKNOWN after N events"}
              .by_default("5000000 with a plugin"),
          Option{"--max-cpu", "SECONDS", &scenario.max_cpu, "CPU time per run with a plugin"}.range(
              1, one_day),
          Option{"--max-wait", "SECONDS", &scenario.max_wait,
                 "Wall-clock time per run with a plugin, in case it sleeps or blocks"}
              .range(1, one_day),
          Option{"--max-memory", "MIB", &scenario.max_memory, "Memory per run with a plugin"}.range(
              1, 1 << 20),
      }};
}

OptionGroup exit_code_options(std::string& expect, Words& required) {
  return {
      "Exit code",
      {
          Option{"--require", "PROPERTIES", &required, "Only these properties decide the exit code"}
              .comma_separated()
              .by_default("the lock's guarantees, and undamaged data")
              .listed_in({"properties"}),
          expect_option(expect),
      }};
}

Option expect_option(std::string& expect) {
  return Option{"--expect", "RESULT", &expect,
                "The expected result. With `violation`, exit with 1 if none is found"}
      .one_of({"safe", "violation"});
}

Option workers_option(Target workers) {
  return Option{"-j,--workers", "N", std::move(workers), "Number of threads"}
      .by_default("one per core")
      .range(1, 1024);
}

Option budget_option(std::optional<std::string>& budget, std::string default_text) {
  return Option{"--budget", "DURATION", &budget, "Total wall-clock time to spend"}
      .by_default(std::move(default_text))
      .last_wins();
}

Option output_option(OutputFolder& output, const std::string& content) {
  return Option{"-o,--output", "DIR", &output,
                "Directory for " + content + ". Replaces an earlier result there"}
      .output_path();
}

Option junit_option(std::string& file) {
  return Option{"--junit", "FILE", &file, "Write a JUnit XML report"}.output_path();
}

Option export_option(Words& exports) {
  return Option{"--export", "KIND[=FILE]", &exports,
                "Export the result for another tool (see `lockstep list reports`). Without FILE, "
                "write to the output directory"}
      .listed_in({"reports"});
}

Option browser_option(bool& browser) {
  return Option{"--browser,!--no-browser", "", &browser,
                "Start a browser, or only print the address"}
      .by_default("--browser");
}

}  // namespace lockstep::grammar
