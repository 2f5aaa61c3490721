// Prints one line of JSON for each of RUNS random scenarios and a few fixed ones: its file and the
// playground's output for it. tests/playground/compare_builds.mjs compares these with the browser
// build.
#include <fmt/core.h>

#include <cstdlib>
#include <string_view>

#include "formats/scenario/toml.hpp"
#include "formats/syntax/json_writer.hpp"
#include "playground/page_json.hpp"
#include "playground/preview.hpp"
#include "playground/scenarios.hpp"
#include "tests/digests/random_scenario.hpp"

namespace lockstep {
namespace {

/// Runs whose digest depends on the order in which a container closes its connections
/// (env/destruction_order.hpp). Random scenarios rarely put several connections into these.
constexpr std::string_view order_sensitive_scenarios[] = {
    R"(lock = "redis-watchdog-leak"
workload = "session-store"
clients = 2
duration = "8s"
lock_settings = {callback_delay = "200ms", lease = "600ms"}
workload_settings = {patience = "20ms"}
faults = [{kind = "state-loss", targets = ["redis-1"], at = "4s", lasts = "100ms"}])",
    R"(lock = "pg-session-pooler"
clients = 8
duration = "3s"
lock_settings = {pool_size = 1, min_pool_size = 1}
faults = [{kind = "pause", targets = ["pg-1"], at = "1ms", lasts = "2s"},
          {kind = "crash", targets = ["pgbouncer-1"], at = "500ms", lasts = "100ms"}])"};

void print_run(const Scenario& scenario) {
  JsonWriter json(0);
  json.object().field("file", write_scenario(scenario));
  json.field("outcome", playground::outcome_as_json(playground::run_in_full(scenario))).end();
  fmt::print("{}\n", json.text());
}

}  // namespace
}  // namespace lockstep

int main(int argc, char** argv) {
  using namespace lockstep;
  const std::uint64_t runs = argc == 2 ? std::strtoull(argv[1], nullptr, 10) : 0;
  if (runs == 0) {
    fmt::print(stderr, "usage: lockstep_native_runs RUNS\n");
    return 64;
  }
  for (std::uint64_t seed = 1; seed <= runs; ++seed) print_run(random_scenario(seed));
  for (const std::string_view text : order_sensitive_scenarios) {
    const auto scenario = playground::load_scenario(text);
    if (!scenario) {
      fmt::print(stderr, "{}\n", scenario.error().text);
      return 1;
    }
    print_run(*scenario);
  }
}
