#pragma once
// A request for `lockstep test`, checked.

#include <string>
#include <vector>

#include "cli/requests.hpp"
#include "cli/support/complaint.hpp"
#include "harness/contained.hpp"
#include "harness/draw.hpp"

namespace lockstep {

struct TestJob {
  TestRequest request;
  DrawOptions options;
  Bounds bounds{};
  Duration budget{};
  std::string command{};  // runs the same test
};

Checked<TestJob> test_job_of(const TestRequest& request);

/// The command line for the same test, without the options for output.
std::string test_command(const TestRequest& request, Duration budget);

bool accepts(const TestRequest& request, const std::string& risk);

}  // namespace lockstep
