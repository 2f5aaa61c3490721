#include "playground/grips.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "backends/backend.hpp"
#include "reports/html/picture/sentence.hpp"

namespace lockstep::playground {
namespace {

constexpr std::int64_t billion = 1'000'000'000;

std::string length_text(Duration length) {
  return reports::spoken(std::chrono::round<std::chrono::milliseconds>(length));
}

std::string what_lasts(const Fault& fault, const FaultSpan& span) {
  const std::string who = span.targets.empty() ? "" : span.targets.front();
  if (fault.kind == "gc-pause") return who + " sleeps";
  if (fault.kind == "partition") return "the network is cut";
  if (fault.kind == "delay") return "messages are late";
  if (fault.kind.starts_with("crash") || fault.kind == "power-loss" || fault.kind == "state-loss") {
    return who + " is down";
  }
  return fault.kind;
}

/// How long a clock that runs so wrong takes for what it thinks is that length.
Duration told_by_drift(Duration length, std::int64_t ppb) {
  const auto ten_nanoseconds = length.count() / 10;  // a day times a billion fits
  return Duration(ten_nanoseconds * 10 / (billion + ppb) * billion +
                  ten_nanoseconds * 10 % (billion + ppb) * billion / (billion + ppb));
}

std::optional<DragHandle> grip_of(const Scenario& scenario, const FaultSpan& span, Duration lease) {
  const Fault& fault = scenario.faults[span.fault];
  const std::string place = fmt::format("faults[{}].", span.fault);
  const std::string who = span.targets.empty() ? "" : span.targets.front();
  DragHandle grip;
  grip.from = span.from;
  grip.to = span.from + fault.lasts;
  grip.lane = who;
  if (fault.kind == "clock-jump") {
    grip.place = place + "amount";
    grip.kind = DragHandle::Kind::jump;
    grip.name = "the clock of " + who + " jumps";
    grip.text = (fault.amount < 0 ? "−" : "+") +
                length_text(Duration(fault.amount < 0 ? -fault.amount : fault.amount));
    grip.to = span.from + Duration(fault.amount);
    return grip;
  }
  if (fault.kind == "clock-drift") {
    grip.place = place + "amount";
    grip.kind = DragHandle::Kind::drift;
    grip.name = fmt::format("{} by the clock of {}", reports::spoken(lease), who);
    grip.text = fmt::format("{}{} %", fault.amount < 0 ? "−" : "+",
                            std::abs(fault.amount) / (billion / 100));
    grip.lease = lease;
    grip.to = span.from + told_by_drift(lease, fault.amount);
    return grip;
  }
  if (fault.kind == "delay" && Duration(fault.amount) > fault.lasts) {  // a few, and very late
    grip.place = place + "amount";
    grip.kind = DragHandle::Kind::lateness;
    grip.name = "a message is late";
    grip.text = "up to " + length_text(Duration(fault.amount));
    grip.to = span.from + Duration(fault.amount);
    return grip;
  }
  if (fault.lasts <= Duration::zero()) return {};
  grip.place = place + "lasts";
  grip.name = what_lasts(fault, span);
  grip.text = length_text(fault.lasts);
  return grip;
}

/// The lease that the first fault is about: the last grant or renewal before it struck.
std::optional<DragHandle> lease_grip(const Outcome& outcome, std::string_view setting,
                                     Duration lease) {
  const Record& record = outcome.record;
  const WorldTime strikes = record.faults.empty() ? WorldTime() : record.faults.front().from;
  const ServiceEvent* begins = nullptr;
  for (const ServiceEvent& event : record.service) {
    const bool anew = event.change == GrantChange::granted || event.change == GrantChange::renewed;
    if (anew && (begins == nullptr || event.at <= strikes)) begins = &event;
  }
  if (begins == nullptr) return {};
  return DragHandle{.place = fmt::format("lock_settings.{}", setting),
                    .name = fmt::format("the {}", setting),
                    .text = length_text(lease),
                    .lane = {},
                    .from = begins->at,
                    .to = begins->at + lease};
}

}  // namespace

std::vector<DragHandle> drag_handles_of(const Outcome& outcome) {
  constexpr std::size_t most = 6;  // in one picture
  const Backend* backend = find_backend(outcome.scenario.lock);
  const Settings& settings = outcome.scenario.lock_settings;
  const bool leased =
      backend != nullptr && !backend->lease.empty() && settings.contains(backend->lease);
  const Duration lease = leased ? settings.duration(backend->lease) : Duration::zero();
  std::vector<DragHandle> grips;
  std::vector<std::size_t> seen;
  for (const FaultSpan& span : outcome.record.faults) {
    if (std::ranges::find(seen, span.fault) != seen.end() || grips.size() == most) continue;
    seen.push_back(span.fault);
    if (auto grip = grip_of(outcome.scenario, span, lease)) grips.push_back(std::move(*grip));
  }
  if (lease > Duration::zero() && outcome.record.grants_expire) {
    if (auto grip = lease_grip(outcome, backend->lease, lease)) grips.push_back(std::move(*grip));
  }
  return grips;
}

std::string pulled_to(const DragHandle& grip, WorldTime end) {
  constexpr auto step = std::chrono::milliseconds(100);
  const std::int64_t tenths = (end - grip.from + (end < grip.from ? -step / 2 : step / 2)) / step;
  if (grip.kind == DragHandle::Kind::jump) {
    return std::to_string(Duration(step * (tenths == 0 ? 1 : tenths)).count());
  }
  const Duration length = step * std::max<std::int64_t>(tenths, 1);
  if (grip.kind == DragHandle::Kind::lateness) return std::to_string(length.count());
  if (grip.kind == DragHandle::Kind::length) {
    return fmt::format("{}ms", length / std::chrono::milliseconds(1));
  }
  // In whole per cent: a clock runs by at most ten times too fast, and by half too slow.
  const std::int64_t percent = grip.lease * 100 / length - 100;
  const std::int64_t wrong = std::clamp<std::int64_t>(percent, -50, 1000);
  return std::to_string((wrong == 0 ? 1 : wrong) * (billion / 100));
}

}  // namespace lockstep::playground
