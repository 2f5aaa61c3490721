#include "programs/workers/resource_log.hpp"

#include <algorithm>
#include <tuple>

#include "core/lone_section.hpp"

namespace lockstep::workers {

void ResourceLog::add(ResourceRequest& request, std::optional<std::uint64_t> if_match,
                      Sender sender) {
  Stream& stream = streams_[{sender.process, request.resource}];
  const std::size_t index = entries_.size();
  request.section = first_lone_section + index;
  request.based_on = if_match.value_or(stream.newest.value_or(0));
  request.read_nothing = request.write && !if_match && !stream.newest;

  Entry entry{std::move(sender), request.resource, request.token, {}};
  entry.section = request.section;
  entry.access = {.write = request.write,
                  .value = request.value,
                  .version = stream.newest.value_or(0),
                  .if_match = request.write ? if_match : std::nullopt,
                  .applied = false,
                  .thread = entry.sender.thread};
  const auto abandoned = [this](std::size_t i) { return entries_[i].sender.connection.expired(); };
  if (request.write && !stream.observed.empty()) {
    const std::size_t last = stream.observed.back();
    const ObservedAccess& before = entries_[last].access;
    const bool gave_up = std::ranges::count(stream.unanswered, last) > 0 && abandoned(last);
    if (gave_up && before.write && before.value == request.value) entry.retry_of = last;
  }
  entry.access.concurrent = !std::ranges::all_of(stream.unanswered, abandoned);
  if (request.write && !entry.retry_of) stream.observed.push_back(index);
  stream.unanswered.push_back(index);
  entries_.push_back(std::move(entry));
}

void ResourceLog::answer(const ResourceRequest& request, const ResourceAnswer& answer) {
  const std::size_t index = request.section - first_lone_section;
  Entry& entry = entries_.at(index);
  Stream& stream = streams_[{entry.sender.process, entry.resource}];
  std::erase(stream.unanswered, index);
  if (!answer.accepted) return;
  stream.newest = std::max(stream.newest.value_or(0), answer.version);
  if (request.write) return;
  entry.access.value = answer.value;
  entry.access.version = answer.version;
  stream.observed.push_back(index);
  stream.has_read = true;
}

/// A process that holds several locks may hold them in different threads. An access belongs to the
/// hold whose token it carries, or else to the lock that is most often held during such accesses.
void ResourceLog::assign_holds() {
  std::map<std::pair<std::string, std::string>, std::size_t> times_held;  // by resource and lock
  for (const Entry& entry : entries_) {
    for (const OpenHold& hold : entry.sender.holds) ++times_held[{entry.resource, hold.lock}];
  }
  for (Entry& entry : entries_) {
    const auto fit = [&](const OpenHold& hold) {
      return std::tuple(entry.token != 0 && hold.token == entry.token, hold.lock == entry.resource,
                        times_held[{entry.resource, hold.lock}], hold.section);
    };
    if (!entry.sender.holds.empty()) {
      entry.section = entry.access.hold = std::ranges::max(entry.sender.holds, {}, fit).section;
    }
    if (entry.retry_of) entry.section = entries_[*entry.retry_of].section;
  }
}

/// A write that does not depend on the old value replaces it on purpose, and loses no update.
void ResourceLog::mark_blind_writes(const Stream& stream,
                                    std::span<const ObservedAccess> accesses) {
  for (const std::size_t index : find_blind_writes(accesses)) {
    ResourceEvent* const write = entries_[stream.observed[index]].event;
    if (write == nullptr || !write->access.accepted) continue;
    const std::uint64_t replaced = write->access.version - 1;
    write->basis_unknown = stream.has_read && write->access.based_on != replaced;
    write->access.based_on = replaced;
  }
}

void ResourceLog::mark_stale_writes(const Stream& stream) {
  std::vector<ObservedAccess> accesses;
  accesses.reserve(stream.observed.size());
  for (const std::size_t index : stream.observed) accesses.push_back(entries_[index].access);
  mark_blind_writes(stream, accesses);
  for (const StaleWrite& stale : find_stale_writes(accesses)) {
    ResourceEvent* const write = entries_[stream.observed[stale.write]].event;
    if (write == nullptr) continue;
    write->basis_unknown = !stale.read;
    if (!stale.read) continue;
    // The read and the write are the critical section of another thread or task.
    const std::size_t index = stream.observed[*stale.read];
    write->access.based_on = entries_[index].access.version;
    write->access.section = first_lone_section + index;
    if (ResourceEvent* const read = entries_[index].event) {
      read->access.section = write->access.section;
    }
  }
}

void ResourceLog::settle(Record& record) {
  assign_holds();
  for (ResourceEvent& event : record.resource) {
    if (event.access.section < first_lone_section) continue;  // a malformed request
    Entry& entry = entries_.at(event.access.section - first_lone_section);
    event.access.section = entry.section;
    entry.event = &event;
    entry.access.applied = event.access.accepted;
  }
  for (const auto& [name, stream] : streams_) mark_stale_writes(stream);
}

}  // namespace lockstep::workers
