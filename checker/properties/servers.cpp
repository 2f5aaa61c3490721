// The properties of real servers: they survive faults, and their messages come to an end.
#include <fmt/core.h>

#include "checker/properties/verdicts.hpp"
#include "checker/property.hpp"
#include "core/events.hpp"
#include "core/scenario.hpp"

namespace lockstep {
namespace {

Verdict check_server_survival(const Case& tested_run) {
  const Record& record = tested_run.record;
  const std::optional<ServerFailure>& failure = record.cluster.failure;
  const bool saw_traffic = record.events && !record.events->events.empty();
  if (!failure && !saw_traffic && record.cluster.groups.empty()) {
    return not_tested(true, "no server received a request");
  }
  if (!failure) return holds(true, "no server aborted or failed to restart");
  const std::string event = failure->ending + (failure->text.empty() ? "" : ": " + failure->text);
  return {.property = {},
          .status = Status::violated,
          .explanation =
              fmt::format("{} {}: it {}", failure->server,
                          failure->is_permanent ? "could not start again" : "aborted", event),
          .witness = {{.at = failure->at, .who = failure->server, .text = event}},
          .at = failure->at};
}

Verdict check_message_storm(const Case& tested_run) {
  if (tested_run.record.cluster.groups.empty()) return not_tested(true, "no cluster ran");
  const std::optional<MessageStorm>& storm = tested_run.record.cluster.storm;
  if (!storm) return holds(true, "no two servers exchanged messages without a break");
  const std::string what = fmt::format("{} messages with {} in {}", storm->messages, storm->second,
                                       length_text(storm->to - storm->from));
  return {.property = {},
          .status = Status::violated,
          .explanation =
              fmt::format("{} exchanged {}, although no fault was in force", storm->first, what),
          .witness = {{.at = storm->from, .who = storm->first, .text = "exchanges " + what}},
          .at = storm->to};
}

}  // namespace

Property properties::servers_survive() {
  return {.name = "servers-survive",
          .code = "A4",
          .summary = "no server aborts after a fault, and each can start again",
          .question = Question::progress,
          .needs = "a deployment",
          .applies = [](const Case& tested_run) { return runs_deployment(tested_run.scenario); },
          .judge = check_server_survival};
}

Property properties::no_message_storm() {
  return {
      .name = "no-message-storm",
      .code = "A5",
      .summary = "no two servers exchange messages without a break after a fault has ended",
      .question = Question::progress,
      .needs = "a cluster",
      .applies = [](const Case& tested_run) { return !tested_run.record.cluster.groups.empty(); },
      .judge = check_message_storm};
}

}  // namespace lockstep
