#pragma once
// Carries out the faults of the kind "membership" as an operator would: one after the other, and
// each command until it succeeds.

#include <string>

#include "core/record.hpp"
#include "programs/deployment/nodes.hpp"
#include "programs/deployment/services/tool_runner.hpp"

namespace lockstep::deployment {

class MembershipChanges {
 public:
  MembershipChanges(const Nodes& nodes, ToolRunner& tools, const Record& record)
      : nodes_(nodes), tools_(tools), record_(record) {}

  /// The main coroutine of the operator's node.
  Task<void> run(Env& env);
  /// Whether the server may be no member, and so may refuse to run.
  bool is_outside(const std::string& server) const { return server == server_; }
  bool is_finished() const { return next_change() == record_.faults.size(); }
  /// The command that has not succeeded yet, and its last error.
  const std::string& obstacle() const { return obstacle_; }

 private:
  std::size_t next_change() const;
  Task<void> repeat(Env& env, const NodeGroup* group, const char* key, std::string command);

  const Nodes& nodes_;
  ToolRunner& tools_;
  const Record& record_;
  std::size_t done_ = 0;  // counts all faults of the record
  std::string server_;
  std::string obstacle_;
};

}  // namespace lockstep::deployment
