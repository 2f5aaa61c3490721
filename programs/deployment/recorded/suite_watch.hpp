#pragma once
// Records what a team's tests send to the application, and what they write to its stores.

#include <deque>
#include <memory>
#include <string>

#include "core/events.hpp"
#include "programs/deployment/config/deployment.hpp"
#include "programs/deployment/recorded/exchange.hpp"
#include "programs/deployment/services/tool_runner.hpp"

namespace lockstep::deployment {

class SuiteWatch {
 public:
  /// Wraps the tap of a connection from the tests to a program.
  std::unique_ptr<programs::Tap> watch(Env& tests, std::string group,
                                       std::unique_ptr<programs::Tap> tap);
  /// In the order in which they were sent. The statements come from the log. A request without a
  /// response has the status 0.
  Exchanges exchanges(const std::string& node, const EventLog& log,
                      const Deployment& deployment) const;

 private:
  struct Traffic {
    std::string node;
    std::string group;
    std::string unparsed{};
    std::vector<std::pair<WorldTime, protocols::WholeHttpMessage>> requests{};
    std::string received{};
  };
  class CopyingTap;

  std::deque<std::shared_ptr<Traffic>> connections_;
};

/// The body of the response to a recorded statement.
std::string rows_as_json(const std::vector<std::vector<Datum>>& rows);

/// The first lines of a test runner's output that name a failure.
Words failures_in(const ToolResult& tests);

}  // namespace lockstep::deployment
