// Prints one line of JSON for each of RUNS random scenarios: its file and the playground's output
// for it. tests/playground/compare_builds.mjs compares these with the browser build.
#include <fmt/core.h>

#include <cstdlib>

#include "formats/scenario/toml.hpp"
#include "formats/syntax/json_writer.hpp"
#include "playground/page_json.hpp"
#include "playground/preview.hpp"
#include "tests/digests/random_scenario.hpp"

int main(int argc, char** argv) {
  using namespace lockstep;
  const std::uint64_t runs = argc == 2 ? std::strtoull(argv[1], nullptr, 10) : 0;
  if (runs == 0) {
    fmt::print(stderr, "usage: lockstep_native_runs RUNS\n");
    return 64;
  }
  for (std::uint64_t seed = 1; seed <= runs; ++seed) {
    const Scenario scenario = random_scenario(seed);
    JsonWriter json(0);
    json.object().field("file", write_scenario(scenario));
    json.field("outcome", playground::outcome_as_json(playground::run_in_full(scenario))).end();
    fmt::print("{}\n", json.text());
  }
}
