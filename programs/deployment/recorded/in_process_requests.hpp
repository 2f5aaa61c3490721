#pragma once
// The requests that tests pass to the application within their own process. The modules in
// adapters/ append a note for each to a file: a line with two readings of the monotonic clock in
// nanoseconds and two lengths, and then the HTTP request and its response.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "programs/deployment/recorded/exchange.hpp"
#include "programs/program.hpp"

namespace lockstep::deployment {

/// The statements that the tests' process sends in this period are no fixtures.
struct InProcessCall {
  WorldTime from{};
  WorldTime to{};
  std::optional<Exchange> exchange{};  // none for an adapter's own statements
};

using InProcessCalls = std::vector<InProcessCall>;

void add_test_adapters(programs::Program& tests);

/// In the order of their beginnings. The monotonic clock read zero at `clock_start`.
InProcessCalls in_process_calls_in(std::string_view notes, WorldTime clock_start);
/// The same for the file that the tests have left on their node.
InProcessCalls in_process_calls_of(Env& tests, const programs::Run& run);

}  // namespace lockstep::deployment
