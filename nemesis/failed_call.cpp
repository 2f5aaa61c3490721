// A real program's next SQL statement or other call fails, while its connection stays up.

#include "core/fault_kinds.hpp"
#include "nemesis/node_trouble.hpp"

namespace lockstep {
namespace {

constexpr std::string_view timeout_detail = "timeout";

CallFailure call_failure_of(const Fault& fault) {
  if (fault.kind == FaultKindId::http_error) return CallFailure::http_error;
  if (fault.kind == FaultKindId::no_responders) return CallFailure::no_responders;
  return fault.detail == timeout_detail ? CallFailure::sql_timeout : CallFailure::sql_conflict;
}

Fault draw_sql_error(Random& random, const Cluster& cluster, Duration within) {
  Fault fault = draw_node_fault("sql-error", random, cluster.clients, within);
  if (random.below(2) == 0) fault.detail = timeout_detail;
  return fault;
}

Fault draw_http_error(Random& random, const Cluster& cluster, Duration within) {
  return draw_node_fault("http-error", random, cluster.clients, within);
}

Fault draw_no_responders(Random& random, const Cluster& cluster, Duration within) {
  return draw_node_fault("no-responders", random, cluster.clients, within);
}

Undo inject_failed_call(sim::World&, const Fault& fault, const std::vector<sim::Node*>& targets,
                        const Finish& finish) {
  sim::Node& node = *targets.front();
  if (node.hooks() == nullptr) {
    finish();
    return [] {};
  }
  const CallFailure failure = call_failure_of(fault);
  node.hooks()->fail_next_call(failure, finish);
  return [&node, failure] {
    if (node.hooks() != nullptr) node.hooks()->fail_next_call(failure, {});
  };
}

std::string describe_failed_call(const Fault& fault, const std::vector<sim::Node*>& targets) {
  switch (call_failure_of(fault)) {
    case CallFailure::sql_conflict: return names_of(targets) + "'s next SQL statement failed";
    case CallFailure::sql_timeout: return names_of(targets) + "'s next SQL statement timed out";
    case CallFailure::no_responders:
      return names_of(targets) + "'s next NATS request had no responders";
    case CallFailure::http_error: break;
  }
  return names_of(targets) + "'s next HTTP call took effect, but returned an error";
}

}  // namespace

FaultKind faults::sql_error() {
  return {.name = "sql-error",
          .summary = "a real program's next SQL statement fails with a lock conflict or a timeout",
          .amount = "",
          .details = {"", timeout_detail},
          .only_by_name = true,
          .draw = draw_sql_error,
          .tell = describe_failed_call,
          .inject = inject_failed_call,
          .needs_program = true};
}

FaultKind faults::http_error() {
  return {.name = "http-error",
          .summary =
              "a real program's next HTTP call takes effect, but returns 504 or its store's error",
          .amount = "",
          .only_by_name = true,
          .draw = draw_http_error,
          .tell = describe_failed_call,
          .inject = inject_failed_call,
          .needs_program = true};
}

FaultKind faults::no_responders() {
  return {.name = "no-responders",
          .summary = "a real program's next NATS request has no effect, and returns the status 503",
          .amount = "",
          .only_by_name = true,
          .draw = draw_no_responders,
          .tell = describe_failed_call,
          .inject = inject_failed_call,
          .needs_program = true};
}

}  // namespace lockstep
