#pragma once
// Records what a team's tests send to the application, and what they write to its stores.

#include <deque>
#include <map>
#include <memory>
#include <string>

#include "core/events.hpp"
#include "programs/deployment/config/deployment.hpp"
#include "programs/deployment/recorded/exchange.hpp"
#include "programs/deployment/recorded/in_process_requests.hpp"
#include "programs/deployment/services/tool_runner.hpp"

namespace lockstep::deployment {

class SuiteWatch {
 public:
  /// Wraps the tap of a connection from the tests to a program.
  std::unique_ptr<programs::Tap> watch(Env& tests, std::string group,
                                       std::unique_ptr<programs::Tap> tap);
  /// Call it when the tests have ended. `group` is the program that they have called.
  void add_in_process_calls(Env& tests, const programs::Run& run, const std::string& group);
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
  std::map<std::string, InProcessCalls> calls_;  // by node
};

/// The first lines of a test runner's output that name a failure.
Words failures_in(const ToolResult& tests);

}  // namespace lockstep::deployment
