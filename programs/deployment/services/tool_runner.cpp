#include "programs/deployment/services/tool_runner.hpp"

#include <algorithm>

#include "formats/protocols/output_line.hpp"
#include "programs/deployment/text.hpp"
#include "sim/world.hpp"

namespace lockstep::deployment {

bool ToolResult::has_started() const {
  // A shell exits with 126 or 127 if it cannot run a command.
  return succeeded() || (ending.status != 126 && ending.status != 127 &&
                         !protocols::reports_missing_dependency(last_words));
}

std::string ToolResult::describe() const {
  // Tests that pass end with their summary, and the lines before it are often warnings.
  const std::size_t last_line = succeeded() ? last_words.rfind(" | ") : std::string::npos;
  const std::string_view words =
      last_line == std::string::npos
          ? std::string_view(last_words)
          : stripped(std::string_view(last_words).substr(last_line), " |=");
  return ending.describe() + (words.empty() ? "" : ": ") + std::string(words);
}

Task<Result<ToolResult>> ToolRunner::run(Env& env, programs::Program program) {
  outputs_[env.id()] = {};
  const auto ended = co_await programs::run_program(env, run_, std::move(program));
  Output output = std::move(outputs_.extract(env.id()).mapped());
  if (!ended) {
    static_cast<sim::Node&>(env).world().stop();
    co_return fail(ended.error());
  }
  ToolResult result{*ended, std::move(output.lines), output.tail.error_message(),
                    std::move(output.errors)};
  co_return result;
}

void ToolRunner::expose(const Env& env) {
  if (std::ranges::count(run_.hosts(), env.id(), &programs::Host::node) == 0)
    run_.add_host({env.name(), env.id()});
}

std::string ToolRunner::last_error_of(NodeId node) const {
  const auto found = outputs_.find(node);
  const std::string error = found == outputs_.end() ? "" : found->second.tail.last_error();
  return error.empty() ? "" : ": " + error;
}

void ToolRunner::on_line(const programs::Line& line) {
  const auto found = outputs_.find(line.env.id());
  if (found == outputs_.end()) return;
  (line.is_error ? found->second.errors : found->second.lines).push_back(line.text);
  found->second.tail.add(
      {line.text, line.is_error, static_cast<sim::Node&>(line.env).world().now()});
}

}  // namespace lockstep::deployment
