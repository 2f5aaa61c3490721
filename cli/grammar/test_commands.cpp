// The commands that test a lock: test, sweep and run.
#include "cli/grammar/shared_options.hpp"

namespace lockstep::grammar {
namespace {

OptionGroups bind_test(Request& request) {
  auto& test = request.verb.emplace<TestRequest>();
  return {
      {"Arguments",
       {Option{"", "TARGET", &test.targets,
               "A lockstep.toml, your own program, a built-in lock or scenario (see `lockstep "
               "list`), a scenario file, or a saved finding"}
            .by_default("lockstep.toml")
            .variadic()
            .listed_in({"locks", "scenarios"})
            .path()}},
      {"Search",
       {
           Option{"--quick", "", &test.quick,
                  "Go through the plan once, and stop at the first bug"},
           Option{"--serializable", "", &test.serializable,
                  "Also compare overlapping requests with their serial orders"},
           Option{"--incremental", "", &test.incremental,
                  "Race only the requests whose statements or results have changed since the last "
                  "test, and their rivals"},
           Option{"-f,--faults", "FAULTS", &test.scenario.faults,
                  "Try only these faults (see `lockstep list faults`), or `none`. `saved` repeats "
                  "only a scenario's own run"}
               .comma_separated()
               .by_default("all")
               .suggest({"none", "saved"})
               .listed_in({"risks"}),
           Option{"--dry-run", "", &test.dry_run,
                  "Make one run without faults, show what the programs did, and estimate the test"},
           budget_option(test.budget, "the whole plan, for up to 1h"),
           Option{"-n,--runs", "N", &test.runs,
                  "Make at least N runs, with other seeds if needed, and stop at the first bug"}
               .by_default("the whole plan"),
           Option{"--shard", "I/N", &test.shard,
                  "Run only part I of N of the plan, and `merge` the results. `auto` and `*/4` ask "
                  "the batch system. The name after -o may contain the placeholder {shard}"},
           workers_option(&test.workers),
       }},
      scenario_options(test.scenario),
      {"Exit code",
       {Option{"--accept", "RISKS", &test.accepted,
               "Do not fail for these risks (see `lockstep list risks`). `risks` accepts all, and "
               "`pause=4s` needs a margin of 4 s"}
            .comma_separated()
            .suggest({"risks"})
            .listed_in({"risks"})}},
      {"Output",
       {output_option(test.output, "the HTML report and the minimal failing cases"),
        Option{"--findings", "DIR", &test.findings,
               "Where findings are saved, to be tried first by later tests, or `none`"}
            .by_default("lockstep-findings, for your own code")
            .output_path(),
        junit_option(test.junit), export_option(test.exports)}},
      limit_options(test.scenario),
  };
}

OptionGroups bind_sweep(Request& request) {
  auto& sweep = request.verb.emplace<SweepRequest>();
  return {
      {"Arguments", {lock_argument(sweep.scenario).required()}},
      scenario_options(sweep.scenario),
      fault_options(sweep.scenario, "the default set, or a scenario's own faults"),
      {"Search",
       {
           Option{"-n,--runs", "N", &sweep.runs, "Number of runs"}.by_default(
               "1000, or as many as --budget allows"),
           budget_option(sweep.budget, "no limit"),
           Option{"--fail-fast", "", &sweep.stop_at_first, "Stop at the first bug or risk"},
           Option{"--shrink,!--no-shrink", "", &sweep.shrink,
                  "Reduce the failing run to a minimal case, or keep it unchanged"}
               .by_default("--shrink"),
           Option{"--strategy", "NAME", &sweep.strategy,
                  "How to choose faults (see `lockstep list strategies`)"}
               .by_default("adversary or swarm")
               .listed_in({"strategies"}),
           Option{"--max-faults", "N", &sweep.placed,
                  "Maximum faults per run with `--strategy exhaustive`"}
               .by_default("1")
               .range(1, max_injected_faults),
           workers_option(&sweep.workers),
       }},
      {"Campaign",
       {
           Option{
               "--campaign", "FILE", &sweep.campaign,
               "Record every run in this SQLite file. The name may contain the placeholder {shard}"}
               .output_path(),
           Option{"--resume", "", &sweep.resume, "Continue the campaign where it stopped"},
           Option{"--shard", "I/N", &sweep.shard,
                  "Run only part I of N of the seeds, such as 2/4. On Kubernetes, use `*/4`"}
               .by_default("detected from Slurm, MPI, AWS Batch or CI"),
       }},
      exit_code_options(sweep.expect, sweep.required),
      {"Output",
       {output_option(sweep.output, "the HTML report and the first failing run"),
        junit_option(sweep.junit), export_option(sweep.exports)}},
      limit_options(sweep.scenario),
  };
}

OptionGroups bind_run(Request& request) {
  auto& run = request.verb.emplace<RunRequest>();
  OptionGroup faults = fault_options(run.scenario);
  faults.options.push_back(
      {"--swarm", "", &run.scenario.swarm,
       "Choose a random subset of the faults and random latencies, as a sweep does"});
  return {
      {"Arguments", {lock_argument(run.scenario).required()}},
      scenario_options(run.scenario),
      faults,
      exit_code_options(run.expect, run.required),
      {"Output",
       {output_option(run.output, "the scenario, result, history and HTML timeline"),
        export_option(run.exports)}},
      limit_options(run.scenario),
  };
}

}  // namespace

CommandGroup test_commands() {
  return {
      "Test a lock",
      {
          {"test",
           "Find bugs and risks in one lock, or compare several",
           "Damaged data fails, and protected data passes. A bug is something that a correct lock "
           "of this type "
           "would not do. A risk is a condition that the lock's design cannot tolerate. Add -v "
           "to explain every finding and list what was tested.",
           {{"Compare two built-in locks under pauses",
             "lockstep test redlock zk-seq --quick --faults pause"},
            {"Test your own program, and save an HTML report",
             "lockstep test ./worker.py -o report"},
            {"Fail only on bugs", "lockstep test redis-setpx-lease --accept risks"}},
           bind_test},
          {"sweep",
           "Search random runs for a long time, or on many machines",
           "Start with `lockstep test`, which plans its faults. In a sweep, each run has its own "
           "seed, and a campaign file can record them all. The default fault set contains the "
           "faults that a "
           "correct lock of this type tolerates. With that set, the scenario options that you "
           "omit may vary between runs.",
           {{"Test a lock under the default fault set", "lockstep sweep redlock --runs 200"},
            {"Choose the faults, and save an HTML report",
             "lockstep sweep redis-setpx --faults pause,client-crash -o report"},
            {"Check that fencing tokens prevent lost updates",
             "lockstep sweep zk-seq -f pause -r fence-all --require no-lost-update"}},
           bind_sweep},
          {"run",
           "Run one simulation, and report each property",
           "The same options and seed always give the same run. Options override the values of "
           "a scenario. Add -v for all checks, all settings and the digest.",
           {{"Run a known bug", "lockstep run write-after-pause"},
            {"Inject pauses, and save the run in out/",
             "lockstep run redis-setpx --faults pause --seed 42 -o out"},
            {"Change the lease and the number of clients",
             "lockstep run redlock --set lease=5s --clients 5"}},
           bind_run},
          check_command(),
      }};
}

}  // namespace lockstep::grammar
