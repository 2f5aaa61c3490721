#include "programs/deployment/recorded/in_process_requests.hpp"

#include <fcntl.h>
#include <fmt/core.h>

#include <sstream>

#include "core/sorting.hpp"
#include "formats/history/detect.hpp"
#include "programs/deployment/hooks/language_hooks.hpp"
#include "programs/files/location.hpp"
#include "programs/kernel/clocks.hpp"
#include "programs/workers/command.hpp"
#include "sim/world.hpp"
#include "test_adapters.hpp"

namespace lockstep::deployment {
namespace {

constexpr const char* notes_file = "/tmp/lockstep-requests";

}  // namespace

void add_test_adapters(programs::Program& tests) {
  for (std::string& variable : variables_of({"adapters", test_adapters::python_clients_py,
                                             test_adapters::supertest_cjs, "supertest.cjs"}))
    workers::prepend_to_variable(tests, std::move(variable));
  tests.environment.push_back(fmt::format("LOCKSTEP_REQUESTS={}", notes_file));
}

InProcessCalls in_process_calls_in(std::string_view notes, WorldTime clock_start) {
  InProcessCalls calls;
  for (std::size_t end = notes.find('\n'); end != std::string_view::npos; end = notes.find('\n')) {
    std::int64_t from = 0;
    std::int64_t to = 0;
    std::size_t request_size = 0;
    std::size_t response_size = 0;
    std::istringstream head{std::string(notes.substr(0, end))};
    notes.remove_prefix(end + 1);
    // Tests that are killed may leave half a note.
    if (!(head >> from >> to >> request_size >> response_size) || request_size > notes.size() ||
        response_size > notes.size() - request_size)
      break;
    std::string sent(notes.substr(0, request_size));
    std::string_view received = notes.substr(request_size, response_size);
    notes.remove_prefix(request_size + response_size);
    calls.push_back({clock_start + Duration(from), clock_start + Duration(to)});
    const std::optional<protocols::WholeHttpMessage> request = protocols::take_http_request(sent);
    if (request && !request->method.empty())
      calls.back().exchange = {"", *request,
                               protocols::take_http_response(received, request->method)};
  }
  sort_stably_by(calls, &InProcessCall::from);
  return calls;
}

InProcessCalls in_process_calls_of(Env& tests, const programs::Run& run) {
  const programs::PathResolver* const files = run.files_of(tests.id());
  if (files == nullptr) return {};
  const programs::Descriptor file = files->open(notes_file, O_RDONLY | O_CLOEXEC);
  if (!file) return {};
  const Duration reading = tests.steady_now().time_since_epoch() + programs::Clocks::uptime;
  return in_process_calls_in(read_file(fmt::format("/proc/self/fd/{}", file.number())).value_or(""),
                             static_cast<sim::Node&>(tests).world().now() - reading);
}

}  // namespace lockstep::deployment
