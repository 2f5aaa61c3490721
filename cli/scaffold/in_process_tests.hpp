#pragma once
// Finds the tests that call the application through a test client, within their own process.

#include <vector>

#include "cli/scaffold/http_tests.hpp"

namespace lockstep::drafting {

/// Each command runs only a few files that write, so that a first test finishes.
void add_in_process_tests(const ProjectTree& tree, std::vector<HttpTests>& suites);

}  // namespace lockstep::drafting
