// Without a fault, no request fails because the database chose it as the victim of a deadlock. A
// program that retries the transaction, or that answers with a status below 500, has handled it.
#include <fmt/core.h>

#include "checker/properties/verdicts.hpp"
#include "checker/property.hpp"
#include "core/events.hpp"
#include "core/scenario.hpp"

namespace lockstep {
namespace {

/// PostgreSQL's deadlock_detected (appendix A of its manual), and MySQL's ER_LOCK_DEADLOCK.
bool is_deadlock_victim(const Event& event) {
  return (event.protocol == Protocol::postgres && event.result.code == "40P01") ||
         (event.protocol == Protocol::mysql && event.result.code == "1213");
}

/// The failed request that the statement belongs to. If it has no known request, that is the one
/// which its node answers next.
const Event* failed_request_of(const Event& statement, const EventLog& log) {
  const Event* request = statement.unit ? &log.events[*statement.unit] : nullptr;
  for (std::size_t i = 0; !statement.unit && i < statement.index; ++i) {
    const Event& other = log.events[i];
    const bool is_open = other.protocol == Protocol::http && other.server == statement.client &&
                         other.replied >= statement.answered && other.replied != never;
    if (is_open && other.result.code.starts_with('5') &&
        (request == nullptr || other.replied < request->replied)) {
      request = &other;
    }
  }
  const bool has_failed = request != nullptr && request->protocol == Protocol::http &&
                          request->result.code.starts_with('5');
  return has_failed ? request : nullptr;
}

Verdict check_database_deadlocks(const Case& tested_run) {
  const Record& record = tested_run.record;
  const WorldTime first_fault = record.faults.empty() ? never : record.faults.front().from;
  bool saw_statement = false;
  for (std::size_t i = 0; record.events && i < record.events->events.size(); ++i) {
    const Event& event = record.events->events[i];
    if (event.answered >= first_fault) continue;
    saw_statement |= event.protocol == Protocol::postgres || event.protocol == Protocol::mysql;
    if (!is_deadlock_victim(event)) continue;
    const Event* const request = failed_request_of(event, *record.events);
    if (request == nullptr) continue;
    return {.property = {},
            .status = Status::violated,
            .explanation = fmt::format("{} failed on {}, because {} reported a deadlock for {}",
                                       request->text, event.client, event.server, event.text),
            .witness = {{.at = event.sent, .who = event.client, .text = event.text},
                        {.at = event.replied, .who = event.server, .text = event.result.text},
                        {.at = request->replied,
                         .who = event.client,
                         .text = fmt::format("answers {} with {}", request->text,
                                             request->result.code)}},
            .at = event.replied};
  }
  if (!saw_statement) return not_tested(true, "no SQL statement was answered without a fault");
  return holds(true, "no request failed with a database deadlock before the first fault");
}

}  // namespace

Property properties::no_database_deadlock() {
  return {.name = "no-database-deadlock",
          .code = "A3",
          .summary = "without a fault, no request fails with a deadlock in the database",
          .question = Question::progress,
          .needs = "a deployment",
          .applies = [](const Case& tested_run) { return runs_deployment(tested_run.scenario); },
          .judge = check_database_deadlocks};
}

}  // namespace lockstep
