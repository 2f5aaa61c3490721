#pragma once
// A request for `lockstep test`, checked.

#include <optional>
#include <string>
#include <vector>

#include "cli/requests.hpp"
#include "cli/support/complaint.hpp"
#include "harness/campaign/shard.hpp"
#include "harness/contained.hpp"
#include "harness/draw.hpp"

namespace lockstep {

/// Without a budget, the search for faults ends after this time.
constexpr Duration longest_test = 1h;
/// Decides how many runs a model gets without a budget.
constexpr Duration usual_model_budget = 60s;

struct TestJob {
  TestRequest request;
  DrawOptions options;
  Bounds bounds{};
  std::optional<Duration> budget{};
  std::string command{};  // runs the same test
  Shard shard{};
};

Checked<TestJob> test_job_of(const TestRequest& request);

/// The command line for the same test, without the options for output.
std::string test_command(const TestRequest& request, Duration budget);

bool accepts(const TestRequest& request, const std::string& risk);

}  // namespace lockstep
