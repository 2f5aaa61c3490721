#pragma once
// Evaluates an invariant by running its queries and commands as real programs.

#include <string>
#include <vector>

#include "core/application_log.hpp"
#include "programs/deployment/deployment.hpp"
#include "programs/deployment/tool_runner.hpp"

namespace lockstep::deployment {

class InvariantChecker {
 public:
  InvariantChecker(const Deployment& deployment, ToolRunner& tools,
                   const std::vector<LoadRequest>& requests)
      : deployment_(deployment), tools_(tools), requests_(requests) {}

  /// The result is unknown if a query fails or gives no value.
  Task<InvariantResult> check(Env& env, Invariant invariant);

 private:
  using Rows = std::vector<std::string>;

  /// The counts of requests, for {succeeded}, {failed} and {unknown}.
  Variables counts() const;
  programs::Program program_of(const Probe& probe, const Variables& counts) const;
  Task<Result<Rows>> rows_of(Env& env, Probe probe, Variables counts);
  Task<InvariantResult> check_exit_code(Env& env, Invariant invariant);
  Task<InvariantResult> check_truth(Env& env, Invariant invariant);
  Task<InvariantResult> check_comparisons(Env& env, Invariant invariant);
  Task<InvariantResult> check_items(Env& env, Invariant invariant);

  const Deployment& deployment_;
  ToolRunner& tools_;
  const std::vector<LoadRequest>& requests_;
};

}  // namespace lockstep::deployment
