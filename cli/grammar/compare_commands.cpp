// The commands that measure locks: envelope, matrix and libraries.
#include "cli/grammar/shared_options.hpp"

namespace lockstep::grammar {
namespace {

OptionGroups bind_envelope(Request& request) {
  auto& envelope = request.verb.emplace<EnvelopeRequest>();
  return {
      {"Arguments", {lock_argument(envelope.scenario).required()}},
      {"Search",
       {
           Option{"--x", "NAME=RANGE", &envelope.x,
                  "The first fault or setting, such as pause=0..20s"}
               .required()
               .listed_in({"axes"}),
           Option{"--y", "NAME=RANGE", &envelope.y, "The second one, such as clock-drift=0..10%"}
               .required()
               .listed_in({"axes"}),
           Option{"-p,--property", "NAME", &envelope.property, "The only property that must pass"}
               .by_default("belief-exclusion, and undamaged data")
               .listed_in({"properties"}),
           Option{"-n,--runs", "N", &envelope.seeds,
                  "Random runs per point, besides those at the worst moments"}
               .range(1, 1'000'000),
           Option{"--columns", "N", &envelope.columns, "Number of values on the x axis"}.range(
               1, 1000),
       }},
      scenario_options(envelope.scenario),
      {"Output",
       {output_option(envelope.output,
                      "the chart, JSON, and a scenario on each side of the boundary")}},
      limit_options(envelope.scenario),
  };
}

OptionGroups bind_matrix(Request& request) {
  auto& matrix = request.verb.emplace<MatrixRequest>();
  return {
      {"Search",
       {
           Option{"-l,--locks", "LOCKS", &matrix.locks, "Locks to test"}
               .comma_separated()
               .by_default("all")
               .listed_in({"locks"}),
           Option{"-f,--faults", "FAULTS", &matrix.faults,
                  "Columns to test (see `lockstep list columns`). A fault's name selects all "
                  "columns that use it"}
               .comma_separated()
               .by_default("all")
               .listed_in({"matrix-faults"}),
           Option{"-n,--runs", "N", &matrix.runs,
                  "Runs per cell that is expected to pass. Only runs affected by the fault count"},
           Option{"--quiet-only", "", &matrix.quiet_only,
                  "Test only the cells that are expected to pass"},
           workers_option(&matrix.workers),
       }},
      {"Output", {output_option(matrix.output, "the HTML report")}},
  };
}

OptionGroups bind_libraries(Request& request) {
  auto& libraries = request.verb.emplace<LibrariesRequest>();
  return {
      {"Arguments",
       {Option{"", "NAME", &libraries.names, "Libraries to test, such as redis-py or redlock5"}
            .by_default("all")
            .listed_in({"libraries"})
            .variadic()}},
      {"Libraries",
       {
           Option{"--install", "", &libraries.install,
                  "Install the libraries and their servers instead of testing them"},
           Option{"--against", "VERSION", &libraries.against,
                  "Compare one npm library with another version of it, such as 5.5.0"},
           Option{"--in", "DIR", &libraries.folder,
                  "Directory with a test program for each library"}
               .by_default("./libraries, or the programs that come with Lockstep")
               .path(),
       }},
      {"Search",
       {
           Option{"-f,--faults", "FAULTS", &libraries.faults, "Faults to inject"}
               .comma_separated()
               .by_default("all")
               .listed_in({"library-faults"}),
           Option{"-n,--runs", "N", &libraries.runs, "Test each library with N seeds"},
           Option{"-s,--seed", "N", &libraries.seed, "The first seed"}.range(0, UINT64_MAX),
           budget_option(libraries.budget, "no limit"),
           workers_option(&libraries.workers),
       }},
      {"Output",
       {
           output_option(libraries.output, "the HTML report"),
           Option{"--resume", "", &libraries.resume,
                  "Keep the finished rows that the same test has saved in the output directory"},
       }},
  };
}

}  // namespace

CommandGroup compare_commands() {
  return {
      "Measure locks",
      {
          {"envelope",
           "Find the safe range of two parameters",
           "Each parameter is a setting, such as the lease length, or the size of a fault, "
           "such as the length of a pause.",
           {{"Find the longest safe pause for each lease length",
             "lockstep envelope redis-setpx --x pause=0..20s --y lease=1s..30s"},
            {"Combine two faults",
             "lockstep envelope redis-setpx --x pause=0..20s --y message-delay=0..5s"}},
           bind_envelope},
          {"matrix",
           "Check the built-in locks against their expected results",
           "Tests each lock under each targeted fault. To choose between locks, use "
           "`lockstep test A B` instead.",
           {{"Test one lock under every fault", "lockstep matrix --locks redis-setpx"},
            {"Check two locks, and save an HTML report",
             "lockstep matrix --locks redlock,zk-seq --faults pause,client-crash -o matrix"}},
           bind_matrix},
          {"libraries",
           "Test published lock libraries against real servers",
           "Runs `lockstep test` on each unmodified library. To install a library and its "
           "server first, run `lockstep libraries --install NAME`.",
           {{"Test one library under pauses", "lockstep libraries flock --faults pause"},
            {"Save an HTML report", "lockstep libraries flock --faults client-crash -o report"}},
           bind_libraries},
      },
      true};
}

}  // namespace lockstep::grammar
