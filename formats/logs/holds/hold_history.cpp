#include "formats/logs/holds/hold_history.hpp"

#include <utility>

#include "core/sorting.hpp"
#include "formats/logs/lock_event.hpp"

namespace lockstep {

std::int64_t HoldHistory::add_process(const std::string& host, const std::string& owner,
                                      const std::string& key) {
  processes_.push_back({host, owner, key});
  return static_cast<std::int64_t>(processes_.size() - 1);
}

bool HoldHistory::add(const LoggedHold& hold, bool matters) {
  constexpr std::size_t always_kept = 2000;
  Process& process = processes_[static_cast<std::size_t>(hold.process)];
  matters |= !std::exchange(hold.begin ? process.has_hold : process.has_attempt, true);
  // A handover within one second is undecided only if all times are whole seconds.
  for (const std::optional<LineMark>* mark : {&hold.request, &hold.begin, &hold.end}) {
    const bool is_fraction = *mark && nanos((*mark)->time) % 1'000'000'000 != 0;
    if (is_fraction) matters |= !std::exchange(has_fraction_, true);
  }
  if (matters || keep_all_ || kept_.size() < always_kept || !hold.end || hold.end_is_inferred) {
    kept_.push_back(hold);
    return true;
  }
  omitted_.events += hold.begin ? 4 : 2;
  omitted_.operations += hold.begin ? 2 : 1;
  omitted_.holds += hold.begin ? 1 : 0;
  return false;
}

void HoldHistory::restore(const LoggedHold& hold) {
  kept_.push_back(hold);
  omitted_.events -= 4;
  omitted_.operations -= 2;
  --omitted_.holds;
}

OmittedCounts HoldHistory::finish(HistoryFile& file) {
  struct Step {
    LineMark mark;
    const LoggedHold* hold;
    OpType type;
    bool is_release = false;
  };
  std::vector<Step> steps;
  for (const LoggedHold& hold : kept_) {
    steps.push_back(
        {hold.request.value_or(hold.begin.value_or(LineMark())), &hold, OpType::invoke});
    if (hold.begin) steps.push_back({*hold.begin, &hold, OpType::ok});
    if (!hold.end) continue;
    if (hold.begin) steps.push_back({*hold.end, &hold, OpType::invoke, true});
    const OpType result = !hold.begin            ? OpType::fail
                          : hold.end_is_inferred ? OpType::info
                                                 : OpType::ok;
    steps.push_back({*hold.end, &hold, result, hold.begin.has_value()});
  }
  // A line that ends one attempt and starts the next has the reply first.
  sort_stably_by(steps, [](const Step& step) {
    return std::tuple(step.mark.time, step.mark.order, step.type != OpType::fail);
  });
  file.history.reserve(steps.size());
  for (const Step& step : steps) {
    const Process& process = processes_[static_cast<std::size_t>(step.hold->process)];
    Op& op = file.history.emplace_back(
        Op{.time = step.mark.time, .process = step.hold->process, .type = step.type});
    op.f = step.is_release ? "release" : "acquire";
    op.key = process.key;
    op.owner = process.owner;
    if (step.type == OpType::ok && !step.is_release) op.token = step.hold->token;
    if (step.is_release && step.hold->end_is_inferred) op.error = unlogged_release;
    file.places.push_back(step.mark.at);
    if (!process.host.empty()) file.clocks.emplace(op.process, process.host);
  }
  return omitted_;
}

}  // namespace lockstep
