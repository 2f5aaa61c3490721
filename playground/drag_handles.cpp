#include "playground/drag_handles.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "backends/backend.hpp"
#include "core/fault_kinds.hpp"
#include "reports/html/picture/sentence.hpp"

namespace lockstep::playground {
namespace {

constexpr std::int64_t billion = 1'000'000'000;

std::string length_text(Duration length) {
  return format_rounded(std::chrono::round<std::chrono::milliseconds>(length));
}

std::string fault_label(const Fault& fault, const FaultSpan& span) {
  const std::string target = span.targets.empty() ? "" : span.targets.front();
  if (fault.kind == FaultKindId::pause) return target + " is paused";
  if (fault.kind == FaultKindId::partition) return "network partition";
  if (fault.kind == FaultKindId::message_delay) return "slow network";
  if (fault.kind.starts_with("crash") || fault.kind == FaultKindId::power_loss ||
      fault.kind == FaultKindId::state_loss) {
    return target + " is down";
  }
  return fault.kind;
}

/// Returns the simulated time in which a clock with a drift of `ppb` advances by `length`.
Duration elapsed_with_drift(Duration length, std::int64_t ppb) {
  const auto ten_nanoseconds = length.count() / 10;  // one day of these times a billion fits
  return Duration(ten_nanoseconds * 10 / (billion + ppb) * billion +
                  ten_nanoseconds * 10 % (billion + ppb) * billion / (billion + ppb));
}

std::optional<DragHandle> fault_handle(const Scenario& scenario, const FaultSpan& span,
                                       Duration lease) {
  const Fault& fault = scenario.faults[span.fault];
  const std::string path = fmt::format("faults[{}].", span.fault);
  const std::string target = span.targets.empty() ? "" : span.targets.front();
  DragHandle handle;
  handle.from = span.from;
  handle.to = span.from + fault.lasts;
  handle.lane = target;
  if (fault.kind == FaultKindId::clock_jump) {
    handle.path = path + "amount";
    handle.kind = DragHandle::Kind::jump;
    handle.name = target + "'s clock jumps";
    handle.text = (fault.amount < 0 ? "−" : "+") +
                  length_text(Duration(fault.amount < 0 ? -fault.amount : fault.amount));
    handle.to = span.from + Duration(fault.amount);
    return handle;
  }
  if (fault.kind == FaultKindId::clock_drift) {
    handle.path = path + "amount";
    handle.kind = DragHandle::Kind::drift;
    handle.name = fmt::format("{} on {}'s clock", format_rounded(lease), target);
    handle.text = fmt::format("{}{}%", fault.amount < 0 ? "−" : "+",
                              std::abs(fault.amount) / (billion / 100));
    handle.lease = lease;
    handle.to = span.from + elapsed_with_drift(lease, fault.amount);
    return handle;
  }
  if (fault.kind == FaultKindId::message_delay &&
      Duration(fault.amount) > fault.lasts) {  // a few very late messages
    handle.path = path + "amount";
    handle.kind = DragHandle::Kind::delay;
    handle.name = "message delay";
    handle.text = "up to " + length_text(Duration(fault.amount));
    handle.to = span.from + Duration(fault.amount);
    return handle;
  }
  if (fault.lasts <= Duration::zero()) return {};
  handle.path = path + "lasts";
  handle.name = fault_label(fault, span);
  handle.text = length_text(fault.lasts);
  return handle;
}

/// The handle for the lease that began with the last grant or renewal before the first fault.
std::optional<DragHandle> lease_handle(const Outcome& outcome, std::string_view setting,
                                       Duration lease) {
  const Record& record = outcome.record;
  const WorldTime first_fault = record.faults.empty() ? WorldTime() : record.faults.front().from;
  const ServiceEvent* lease_start = nullptr;
  for (const ServiceEvent& event : record.service) {
    const bool starts_lease =
        event.change == GrantChange::granted || event.change == GrantChange::renewed;
    if (starts_lease && (lease_start == nullptr || event.at <= first_fault)) lease_start = &event;
  }
  if (lease_start == nullptr) return {};
  return DragHandle{.path = fmt::format("lock_settings.{}", setting),
                    .name = std::string(setting),
                    .text = length_text(lease),
                    .lane = {},
                    .from = lease_start->at,
                    .to = lease_start->at + lease};
}

}  // namespace

std::vector<DragHandle> drag_handles_of(const Outcome& outcome) {
  constexpr std::size_t max_fault_handles = 6;
  const Backend* backend = find_backend(outcome.scenario.lock);
  const Settings& settings = outcome.scenario.lock_settings;
  const bool leased =
      backend != nullptr && !backend->lease.empty() && settings.contains(backend->lease);
  const Duration lease = leased ? settings.duration(backend->lease) : Duration::zero();
  std::vector<DragHandle> handles;
  std::vector<std::size_t> seen;
  for (const FaultSpan& span : outcome.record.faults) {
    if (std::ranges::find(seen, span.fault) != seen.end() || handles.size() == max_fault_handles)
      continue;
    seen.push_back(span.fault);
    if (auto handle = fault_handle(outcome.scenario, span, lease))
      handles.push_back(std::move(*handle));
  }
  if (lease > Duration::zero() && outcome.record.grants_expire) {
    if (auto handle = lease_handle(outcome, backend->lease, lease))
      handles.push_back(std::move(*handle));
  }
  return handles;
}

std::string value_for_drag(const DragHandle& handle, WorldTime end) {
  constexpr auto step = std::chrono::milliseconds(100);
  const std::int64_t tenths =
      (end - handle.from + (end < handle.from ? -step / 2 : step / 2)) / step;
  if (handle.kind == DragHandle::Kind::jump) {
    return std::to_string(Duration(step * (tenths == 0 ? 1 : tenths)).count());
  }
  const Duration length = step * std::max<std::int64_t>(tenths, 1);
  if (handle.kind == DragHandle::Kind::delay) return std::to_string(length.count());
  if (handle.kind == DragHandle::Kind::length) {
    return fmt::format("{}ms", length / std::chrono::milliseconds(1));
  }
  // Drift is set in whole percent, from -50% to +1000%.
  const std::int64_t percent = handle.lease * 100 / length - 100;
  const std::int64_t clamped = std::clamp<std::int64_t>(percent, -50, 1000);
  return std::to_string((clamped == 0 ? 1 : clamped) * (billion / 100));
}

}  // namespace lockstep::playground
