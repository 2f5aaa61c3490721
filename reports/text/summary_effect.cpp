#include "reports/text/summary_effect.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <vector>

#include "reports/diagnosis/severity.hpp"
#include "reports/diagnosis/timeline_lanes.hpp"
#include "reports/html/picture/sentence.hpp"
#include "reports/text/violation_words.hpp"
#include "reports/wording/plain.hpp"

namespace lockstep::reports {
namespace {

/// Describes what `write` overwrote: "the update of client-2", "3 updates of others".
std::string overwritten_updates(const Record& record, const ResourceEvent& write) {
  std::vector<std::string> names;
  for (const ResourceEvent& event : record.resource) {
    const bool overwritten = event.access.write && event.access.accepted &&
                             event.access.resource == write.access.resource &&
                             event.access.version > write.access.based_on &&
                             event.access.version < write.access.version;
    const std::string name = client_name(record, event.process);
    if (overwritten && std::ranges::find(names, name) == names.end()) names.push_back(name);
  }
  const std::uint64_t lost = updates_lost_by(write);
  return fmt::format("{} of {}", lost == 1 ? "the update" : counted(lost, "update"),
                     names.size() == 1 ? names.front() : "others");
}

/// Says which client overwrote whose updates.
std::string lost_update(const Outcome& outcome, const Incident* incident, std::string_view cause) {
  const Record& record = outcome.record;
  const auto write = std::ranges::find_if(record.resource, loses_update);
  if (write == record.resource.end()) return "an update is lost";
  const std::string writer = client_name(record, write->process);
  const std::string lost = overwritten_updates(record, *write);
  if (incident == nullptr) return fmt::format("{} wiped out {}", writer, lost);
  const std::string second = client_name(record, incident->second->process);
  const bool names_second = cause.find(second) != std::string_view::npos;
  if (write->process == incident->first->process) {
    const bool writer_is_subject = cause.starts_with(writer + " ") && !names_second;
    return fmt::format(
        "{} wiped out {}",
        writer_is_subject ? std::string("its late write") : "the late write of " + writer, lost);
  }
  if (write->process == incident->second->process && !names_second) {
    return fmt::format("{} got the lock too and wiped out {}", writer, lost);
  }
  const bool is_second = write->process == incident->second->process;
  return fmt::format("{} were inside at once, and {} wiped out {}", is_second ? "two" : "several",
                     writer, lost);
}

}  // namespace

std::string describe_effect(const Outcome& outcome, const Incident* incident,
                            std::string_view cause) {
  const std::string worst = worst_harm(violated_by(outcome));
  if (worst == "no-lost-update") return lost_update(outcome, incident, cause);
  if (!worst.empty()) return describe_violation(worst);
  if (incident == nullptr) return "";
  const std::string first = client_name(outcome.record, incident->first->process);
  const std::string second = client_name(outcome.record, incident->second->process);
  if (cause.find(second) != std::string_view::npos) {
    const bool both = cause.find(first) != std::string_view::npos;
    return (both ? "both" : first + " and " + second) + " believed that they had it";
  }
  return fmt::format("{} got the lock while {} believed that it still had it", second, first);
}

}  // namespace lockstep::reports
