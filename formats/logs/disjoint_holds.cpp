#include "formats/logs/disjoint_holds.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <map>

namespace lockstep {

void report_disjoint_holds(LockLog& log, std::span<const std::string> files) {
  const auto untimed = std::ranges::find_if(log.events, [](const LockEvent& event) {
    return event.act == LockAct::acquired && event.time == WorldTime{};
  });
  if (untimed != log.events.end()) {
    log.ambiguities.push_back(fmt::format(
        "line {} of {} has no time that can be read, and files are put in order by their times",
        untimed->at.line, files[untimed->at.file]));
  }
  std::map<std::string_view, std::string_view> first_host;  // by lock
  const LockEvent* one = nullptr;
  const LockEvent* other = nullptr;
  for (const LockEvent& event : log.events) {
    if (event.act != LockAct::acquired) continue;
    if (first_host.try_emplace(event.key, event.host).first->second != event.host) return;
    if (one == nullptr) one = &event;
    if (other == nullptr && event.host != one->host) other = &event;
  }
  if (other == nullptr) return;
  log.notes.push_back(fmt::format(
      "no lock was taken on two hosts: if {} and {} are one lock, say so with --word or --line",
      one->key, other->key));
}

}  // namespace lockstep
