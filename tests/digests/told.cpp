// Prints random scenarios with what this build tells of each, a line of JSON apiece: the browser's
// build is to tell the same.
#include <fmt/core.h>

#include <cstdlib>

#include "formats/scenario/toml.hpp"
#include "formats/syntax/json_writer.hpp"
#include "harness/run.hpp"
#include "playground/glance.hpp"
#include "playground/told.hpp"
#include "tests/digests/random_scenario.hpp"

int main(int argc, char** argv) {
  using namespace lockstep;
  const std::uint64_t runs = argc == 2 ? std::strtoull(argv[1], nullptr, 10) : 0;
  if (runs == 0) {
    fmt::print(stderr, "usage: lockstep_told RUNS\n");
    return 64;
  }
  for (std::uint64_t seed = 1; seed <= runs; ++seed) {
    const Scenario scenario = random_scenario(seed);
    JsonWriter json(0);
    json.object().field("file", write_scenario(scenario));
    json.field("told", playground::told_as_json(playground::run_at_rest(scenario))).end();
    fmt::print("{}\n", json.text());
  }
}
